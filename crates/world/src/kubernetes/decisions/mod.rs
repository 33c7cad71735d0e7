//! Asks a component for its decisions while the page shows its inside.

mod network;
mod revisions;

use super::registry::Registry;
use crate::{World, cluster::Cluster, view};
use calendar::micros::SECOND;
use kube_runtime::decisions::Inquiry;
use protocol::decisions::{Component, Decisions, Process, Report, Target};
use protocol::objects::Packed;
use protocol::{Election, Nodes, Part, Power, Program, Subscription};
use sim::{NodeId, Time};

/// The shortest interval between two reports, in microseconds of wall time.
const INTERVAL: u64 = 200_000;

/// Reports an inside when it changes.
#[derive(Default)]
pub(super) struct Inspector {
    target: Option<Target>,
    /// The wall time since the last look.
    waited: u64,
    sent: Option<Report>,
}

impl Inspector {
    pub fn subscribe(&mut self, view: &Subscription) {
        let target = if let Subscription::Decisions(target) = view { Some(target.clone()) } else { None };
        *self = Self { target, waited: INTERVAL, sent: None };
    }

    /// `wall` is the wall time since the last call.
    pub fn report(&mut self, world: &World, registry: &Registry, wall: u64) -> Option<Packed<Report>> {
        let target = self.target.as_ref()?;
        self.waited = self.waited.saturating_add(wall);
        if self.waited < INTERVAL {
            return None;
        }
        self.waited = 0;

        let now = world.cluster.past.as_ref().map_or(world.now(), |past| past.at);
        let report = Reader { cluster: &world.cluster, registry, component: target.component, now }.report(target);
        (self.sent.as_ref() != Some(&report)).then(|| Packed::of(&*self.sent.insert(report)))
    }
}

/// Reads the state of one component, and cannot change it.
struct Reader<'a> {
    cluster: &'a Cluster,
    registry: &'a Registry,
    component: Component,
    now: u64,
}

impl Reader<'_> {
    fn report(&self, target: &Target) -> Report {
        let processes = self.processes();
        let chosen = match &target.instance {
            Some(instance) => processes.iter().find(|(_, process)| process.instance == *instance),
            None => processes.iter().rev().max_by_key(|(actor, process)| self.relevance(*actor, process)),
        };

        let decisions = match self.component {
            Component::Dns => Some(Decisions::Dns(self.name_service())),
            _ => chosen.and_then(|(actor, process)| self.decisions(*actor, &process.instance)),
        };
        let is_past = self.cluster.past.is_some();

        Report {
            target: target.clone(),
            now: self.now.next_multiple_of(SECOND),
            is_past,
            instances: processes.iter().map(|(_, process)| process.instance.clone()).collect(),
            process: chosen.map(|(_, process)| process.clone()),
            decisions: if is_past { decisions.and_then(|decisions| rewind(decisions, self.now)) } else { decisions },
        }
    }

    fn processes(&self) -> Vec<(NodeId, Process)> {
        let members = self.cluster.members().iter().map(|it| (it.node, Part::Member(it.name.clone()), it.condition));
        let others = self.cluster.components().iter().map(|it| (it.node, Part::from(it.name.as_str()), it.condition));
        let candidates: Vec<_> = match self.component {
            Component::Etcd => members.collect(),
            Component::Program(program) => others.filter(|(_, part, _)| part.program() == Some(program)).collect(),
            Component::Dns => Vec::new(),
        };

        let processes = candidates.into_iter().filter_map(|(actor, part, condition)| {
            let instance = part.member().or(part.node())?.to_owned();
            let is_cut_off = condition.cut_incoming || condition.cut_outgoing;
            Some((actor, Process { part, instance, power: view::power(self.cluster, actor), is_cut_off }))
        });
        processes.collect()
    }

    /// Ranks the processes of a component by how much they have to show.
    fn relevance(&self, actor: NodeId, process: &Process) -> (bool, u64) {
        let rank = match process.part.program() {
            Some(Program::Kubelet | Program::Runtime) => u64::from(!Nodes::is_control_plane(&process.instance)),
            Some(Program::ApiServer) => match self.ask(actor) {
                Some(Decisions::ApiServer(log)) => {
                    log.requests.last().filter(|last| last.client == Part::Learner).map_or(0, |last| last.at)
                }
                _ => 0,
            },
            _ => u64::from(self.registry.election(&process.part) == Some(Election::Active)),
        };
        (process.power == Power::Running, rank)
    }

    fn decisions(&self, actor: NodeId, node: &str) -> Option<Decisions> {
        match self.component {
            Component::Etcd => self.revisions(actor).map(Decisions::Etcd),
            Component::Program(Program::KubeProxy) => self.service_rules(node).map(Decisions::Proxy),
            Component::Program(Program::Runtime) => {
                self.ask(self.cluster.node(&Program::Kubelet.on(node).to_string())?)
            }
            _ => self.ask(actor),
        }
    }

    fn ask(&self, actor: NodeId) -> Option<Decisions> {
        let inquiry = Inquiry { component: self.component, now: Time(self.now), part_at: &|actor| self.part_at(actor) };
        self.cluster.sim.actor(actor)?.component()?.decisions(&inquiry)
    }

    fn part_at(&self, actor: NodeId) -> Part {
        let name = self.cluster.name_of(actor);
        // A node's host makes the connections of its pods.
        name.strip_prefix(kube_cluster::MACHINE).map_or_else(|| name.into(), |node| Part::Pods(Some(node.into())))
    }
}

/// The decisions up to an earlier time; `None` if the component remembers none of them, or only has its present state.
fn rewind(mut decisions: Decisions, until: u64) -> Option<Decisions> {
    let is_known = match &mut decisions {
        Decisions::Etcd(_) => true,
        Decisions::ApiServer(log) => {
            log.requests.retain(|request| request.at <= until);
            !log.requests.is_empty()
        }
        Decisions::Scheduler(scheduling) => {
            scheduling.cycles.retain(|cycle| cycle.at <= until);
            !scheduling.cycles.is_empty()
        }
        Decisions::Dns(names) => {
            names.queries.retain(|query| query.at <= until);
            !names.queries.is_empty()
        }
        Decisions::Controllers(_) | Decisions::Kubelet(_) | Decisions::Runtime(_) | Decisions::Proxy(_) => false,
    };
    is_known.then_some(decisions)
}
