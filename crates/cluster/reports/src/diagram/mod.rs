//! Reports on Kubernetes to the page: the components, nodes and pods of the diagram, and their panels.
//!
//! A driver only reaches it through [`Reporter`], so the wasm module for worlds with only etcd is linked without it.

pub(crate) mod deletions;
mod flows;
mod unreported;

use crate::insides::decisions;
use crate::members::panel;
use crate::objects;
use crate::stored::registry::Registry;
use crate::stored::routing::Rules;
use protocol::decisions::{Report, Target};
use protocol::{ComponentView, Details, Fact, Flow, KubernetesNews, Part, Power, Program, ServiceView};
use protocol::{mechanisms::Query, objects::Packed};
use sorted::SortedMap;
use unreported::Corrections;
use world::World;
use world::cluster::registry::store;
use world::cluster::{Cluster, view};
use world::records::history::Recorder;

/// Creates an observer that has not reported anything yet.
pub fn observer() -> Box<dyn Reporter> {
    Box::new(Observer::default())
}

/// What a page would show inside a component of a Kubernetes cluster now.
pub fn inside(world: &World, target: &Target) -> Report {
    let mut reporter = observer();
    reporter.changes(world);
    crate::insides::report(world, reporter.stored_objects(), target)
}

/// An observer that remembers what it has reported, so that only changes are sent.
pub trait Reporter {
    /// Changes since the last call; `None` if there are none.
    fn changes(&mut self, world: &World) -> Option<KubernetesNews>;

    /// The panel of a component, a node or a pod; `None` if it does not exist.
    fn details(&self, cluster: &Cluster, part: &Part) -> Option<Details>;

    /// The steady traffic, if a report is due. `wall` is the wall time since the last call.
    fn flows(&mut self, world: &World, wall: u64) -> Option<Vec<Flow>>;

    /// Notes which view the page shows.
    fn subscribe(&mut self, view: &protocol::Subscription);

    /// What collects the facts for a drawing; `None` without a query.
    fn recorder(&self, query: &Packed<Query>) -> Option<Box<dyn Recorder>>;

    /// Notes the earlier time that the page shows, or that it shows the present again.
    fn look_at(&mut self, past: Option<u64>);

    /// The objects as of the last call of [`Self::changes`].
    fn stored_objects(&self) -> &dyn crate::insides::Objects;

    /// The number of pods among those objects.
    fn pod_count(&self) -> usize;

    /// The view of the objects, if the page shows it and it has changed. `wall` is the wall time since the last call.
    fn objects(&mut self, world: &World, wall: u64, tells_causes: bool) -> Option<protocol::Inside>;
}

#[derive(Default)]
struct Observer {
    components: SortedMap<Part, ComponentView>,
    registry: Registry,
    viewer: objects::Viewer,
    flows: flows::Flows,
    unpowered: Vec<String>,
    booting: Vec<String>,
    containers: Vec<protocol::ContainerView>,
    corrections: Corrections,
    deletions: deletions::Deletions,
    deleted: Vec<protocol::PodView>,
    past: Option<u64>,
    rules: Rules,
    /// The Services as the page has them, and the version of the rules in them.
    services: Vec<ServiceView>,
    routed: u64,
}

impl Observer {
    fn read_rules(&mut self, world: &World) {
        self.rules.refresh(world.cluster(), world.history().zip(self.past));
    }

    /// Adds the pods that you have just deleted, and returns whether they are others than before.
    fn add_deleted(&mut self, world: &World, news: &mut KubernetesNews) -> bool {
        let ending = std::mem::take(&mut self.registry.ending);
        let prepared_at = world.history().map_or(0, |history| history.prepared_at);
        if self.past.is_none() {
            self.deletions.note(world.cluster(), prepared_at..=world.now(), ending);
        }

        // A later fault changes the subject.
        let time = self.past.unwrap_or(world.now());
        let mut marks = world.history().into_iter().flat_map(|history| &history.marks);
        let fault = marks.rfind(|mark| mark.at <= time && mark.event.is_input());
        news.deleted = self.deletions.between(fault.map_or(0, |fault| fault.at), time);
        std::mem::replace(&mut self.deleted, news.deleted.clone()) != self.deleted
    }

    /// Replaces the Services in the news with those whose endpoints or rules have changed.
    fn route_services(&mut self, world: &World, has_stored: bool, news: &mut KubernetesNews) {
        if self.registry.services().is_empty() {
            return self.services.clear();
        }
        self.read_rules(world);

        let has_new_rules = std::mem::replace(&mut self.routed, self.rules.version) != self.rules.version;
        if has_new_rules || has_stored || !news.pods.is_empty() || !news.gone.is_empty() {
            let services = self.rules.services(&self.registry, &self.corrections.addresses);
            news.services = services.iter().filter(|service| !self.services.contains(service)).cloned().collect();
            self.services = services;
        }
    }

    /// Takes the pods of nodes that cannot report from those nodes. The history only has what was stored.
    fn correct_pods(&mut self, world: &World, news: &mut KubernetesNews) {
        let cluster = world.cluster();
        let works = |view: &ComponentView| view.power == Power::Running && !view.cut_off;
        let members = cluster.members().iter().filter(|member| view::power(cluster, member.node) == Power::Running);
        let has_api = 2 * members.count() > cluster.members().len()
            && self.components.values().any(|view| view.part.program() == Some(Program::ApiServer) && works(view));

        let is_silent = |node: &&str| {
            let has_kubelet = self.components.get(&Program::Kubelet.on(node)).is_some_and(works);
            !(has_api && has_kubelet && self.registry.is_node_ready(node)) && cluster.has_power(node)
        };
        let is_present = cluster.past.is_none() && world.history().is_some();
        let machines = cluster.components().iter().filter_map(|actor| actor.name.strip_prefix(kube_cluster::MACHINE));
        let silent: Vec<&str> = machines.filter(|node| is_present && is_silent(node)).collect();

        if !silent.is_empty() || !self.corrections.is_empty() {
            let is_listed = |node: &str| has_api && self.components.contains_key(&Program::Kubelet.on(node));
            let next = Corrections::find(cluster, sim::Time(world.now()), &self.registry, &silent, &is_listed);
            self.corrections.replace(next, &self.registry, news);
        }
    }
}

impl Reporter for Observer {
    fn subscribe(&mut self, view: &protocol::Subscription) {
        self.viewer.subscribe(view);
        self.flows.refresh();
    }

    fn recorder(&self, query: &Packed<Query>) -> Option<Box<dyn Recorder>> {
        Some(Box::new(objects::Record::new(query.open()?)))
    }

    fn look_at(&mut self, past: Option<u64>) {
        self.past = past;
    }

    fn objects(&mut self, world: &World, wall: u64, tells_causes: bool) -> Option<protocol::Inside> {
        if !self.viewer.is_due(wall) {
            self.viewer.keep_up(world);
            return None;
        }
        self.read_rules(world);
        self.viewer.report(world, &self.rules, &self.corrections.addresses, tells_causes).map(protocol::Inside::Objects)
    }

    fn stored_objects(&self) -> &dyn crate::insides::Objects {
        &self.registry
    }

    fn flows(&mut self, world: &World, wall: u64) -> Option<Vec<Flow>> {
        self.flows.report(world, &self.registry, wall)
    }

    fn pod_count(&self) -> usize {
        self.registry.pod_count()
    }

    fn changes(&mut self, world: &World) -> Option<KubernetesNews> {
        let cluster = world.cluster();
        // Pods keep running without etcd. A page that opens during the outage gets the last stored state.
        let store = store(cluster).or_else(|| world.history().filter(|_| self.registry.is_unread())?.last_store());
        self.registry.described_images.clone_from(world.described_images());
        let stored = store.and_then(|store| self.registry.changes(cluster, store));
        let was_silent = stored.is_none();
        let mut changes = stored.unwrap_or(KubernetesNews { more: self.registry.more, ..KubernetesNews::default() });
        for component in cluster.components() {
            let machine = component.name.strip_prefix(kube_cluster::MACHINE);
            let off = machine.filter(|_| view::power(cluster, component.node) == Power::Stopped);
            changes.unpowered.extend(off.map(str::to_owned));
            // The history does not record the state of systemd.
            let booting = machine.filter(|node| cluster.past.is_none() && cluster.is_booting(node));
            changes.booting.extend(booting.map(str::to_owned));

            // Other actors are not on the diagram.
            let part @ (Part::Process(..) | Part::Balancer) = component.name.as_str().into() else { continue };
            let power = view::power(cluster, component.node);
            let waits = power == Power::Running
                && cluster.past.is_none()
                && decisions::lacks_lease(cluster, component.node, &part);
            let view = ComponentView {
                election: if waits { Some(protocol::Election::Waits) } else { self.registry.election(&part) },
                part,
                power,
                cut_off: component.condition.cut_outgoing || component.condition.cut_incoming,
            };
            // A component that has never run does not exist yet.
            let shown_time = cluster.past.as_ref().map_or(world.now(), |moment| moment.at);
            let has_run = view.power != Power::Stopped
                || cluster.past.is_none() && cluster.by_hand.contains(&component.node)
                || world.history().is_some_and(|history| history.has_run(component.node, shown_time));
            if self.components.get(&view.part).map_or(has_run, |known| *known != view) {
                self.components.insert(view.part.clone(), view.clone());
                changes.components.push(view);
            }
        }

        // The history does not record Podman's containers.
        if cluster.past.is_none() {
            changes.containers = world.podman_containers().to_vec();
        }
        let containers_changed = self.containers != changes.containers;
        self.containers.clone_from(&changes.containers);

        let has_switched = self.unpowered != changes.unpowered || self.booting != changes.booting;
        self.unpowered.clone_from(&changes.unpowered);
        self.booting.clone_from(&changes.booting);

        self.correct_pods(world, &mut changes);
        self.route_services(world, !was_silent, &mut changes);
        let has_objects = !changes.pods.is_empty() || !changes.gone.is_empty() || !changes.services.is_empty();
        let has_deletions = self.add_deleted(world, &mut changes);
        (!was_silent
            || has_objects
            || has_deletions
            || has_switched
            || containers_changed
            || !changes.components.is_empty())
        .then_some(changes)
    }

    fn details(&self, cluster: &Cluster, part: &Part) -> Option<Details> {
        let mut details = component(cluster, part).or_else(|| crate::stored::objects::details(cluster, part))?;
        if let Some(service) = self.services.iter().find(|service| service.part() == *part) {
            let fact = |name: &str, value: String| Fact { name: name.into(), value };
            details
                .facts
                .push(fact("Endpoints", if service.pods.is_empty() { "none".into() } else { service.pods.join(", ") }));
            if !service.trouble.is_empty() {
                details.facts.insert(0, fact("Why no traffic arrives", service.trouble.clone()));
            }
        }
        Some(details)
    }
}

/// The panel of a component.
fn component(cluster: &Cluster, part: &Part) -> Option<Details> {
    let name = part.to_string();
    let component = cluster.components().iter().find(|component| component.name == name)?;
    let summary = cluster.component_summary(component.node)?;
    let fact = |(name, value)| Fact { name, value };
    let mut facts = vec![fact(("Process".into(), panel::process(cluster, component.node, component.condition)))];
    // A dead process has no status, but its log is still on the disk.
    if view::power(cluster, component.node) == Power::Stopped {
        let is_own = cluster.setup().nodes.is_plain() && cluster.by_hand.contains(&component.node);
        let plan = if is_own {
            Some("when you or its unit start it again".into())
        } else {
            cluster.restart_plan(component.node)
        };
        facts.extend(plan.map(|after| fact(("Comes back".into(), after))));
    } else {
        facts.extend(summary.facts.into_iter().map(fact));
    }
    let flags = match part.program() {
        Some(protocol::Program::Kubelet) if summary.command_line.is_empty() => {
            world::nodes::node_requests::KUBELET_LINE.split(' ').skip(1).map(str::to_owned).collect()
        }
        _ => summary.command_line.into_iter().skip(1).collect(),
    };
    let earlier = summary.log.len().saturating_sub(panel::LINES_MAX);
    let lines = summary.log.into_iter().skip(earlier).collect();
    Some(Details { component: part.clone(), facts, flags, lines })
}
