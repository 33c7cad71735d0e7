//! What the diagram says about each pod of a node, besides its name and its status.

use super::is_own;
use crate::diagram::Sight;
use crate::layout::{Room, TWO_LINES};
use crate::objects::look::Mark;
use crate::press::Fold;
use crate::records::{Tint, Tints};
use crate::state::State;
use lesson::spotlight::{Detail, Target};
use protocol::facts::Facts;
use protocol::naming::Naming;
use protocol::objects::{Card, Health, LinkState};
use protocol::{CauseKind, ContainerView, Part, PodPhase, PodState, PodView, Program, ServiceView};
use std::sync::Arc;

/// With more pods on a node, no tile has room for notes, so none are looked up.
const NOTED_MAX: usize = 12;

/// What a tile stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Pod,
    /// A pod that you have just deleted, and that is gone.
    Trace,
    /// A container that the API does not know.
    Container,
}

/// Something that has a tile on a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Occupant {
    pub pod: Arc<PodView>,
    pub kind: Kind,
    pub mark: Mark,
    pub tint: Option<Tint>,
    /// What is wrong with it, which stays when its tile shrinks.
    pub alarm: Option<(String, Health)>,
    /// Further lines, for a large tile.
    pub notes: Vec<(String, Health)>,
    /// The latest revision of its workload; 0 if all of its pods have the same one.
    pub latest_revision: u32,
    /// Whether the name of another workload begins with the same word, as those of one chart do.
    pub shares_prefix: bool,
    pub naming: Naming,
    /// Whether a NetworkPolicy selects it.
    pub is_fenced: bool,
    /// Whether a caption is about this very pod.
    pub is_named: bool,
}

/// Everything that determines the content of a room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Contents {
    pub occupants: Vec<Occupant>,
    /// All system pods, also those among the occupants.
    pub system: Vec<Arc<PodView>>,
    pub is_unfolded: bool,
    /// The number of omitted pods, if this room shows it.
    pub more: u64,
    /// What is wrong with the node or with one of its components.
    pub cause: Option<String>,
    /// The states of [`Program::ON_EVERY_NODE`], if they are folded with the system pods.
    pub folded_agents: Vec<State>,
}

/// What all rooms need to know about the whole cluster.
pub struct Census<'a> {
    sight: &'a Sight<'a>,
    /// The Service whose lines are drawn.
    lead: Option<&'a ServiceView>,
    tints: &'a Tints,
    /// For each workload, its pod with the highest revision.
    workloads: Vec<&'a PodView>,
    /// A pod of each workload that has several revisions.
    rolling: Vec<&'a PodView>,
    /// The pods that a policy selects, with its name.
    fenced: Vec<(&'a str, &'a str, &'a str)>,
}

fn are_siblings(one: &PodView, other: &PodView) -> bool {
    one.workload == other.workload && one.namespace == other.namespace
}

fn waits_for_node(pod: &PodView) -> bool {
    pod.cause.as_ref().is_some_and(|cause| matches!(cause.kind, CauseKind::Unclaimed | CauseKind::NodeLost))
}

impl<'a> Census<'a> {
    pub fn of(sight: &'a Sight<'a>, lead: Option<&'a ServiceView>, tints: &'a Tints) -> Self {
        let (mut workloads, mut rolling): (Vec<&PodView>, Vec<&PodView>) = Default::default();
        // Pods are sorted by name, so siblings are almost always neighbors.
        for pod in sight.scene.known.pods.iter().filter(|pod| !is_own(pod)) {
            match workloads.iter_mut().rev().take(NOTED_MAX).find(|other| are_siblings(other, pod)) {
                Some(other) if other.revision != pod.revision => {
                    if !rolling.iter().any(|known| are_siblings(known, pod)) {
                        rolling.push(pod);
                    }
                    if other.revision < pod.revision {
                        *other = pod;
                    }
                }
                Some(_) => {}
                None => workloads.push(pod),
            }
        }

        let mut fenced = Vec::new();
        for card in sight.cards() {
            if let Facts::Policy(policy) = &card.facts {
                let (namespace, name) = (card.subject.namespace.as_str(), card.subject.name.as_str());
                fenced.extend(policy.pods.iter().map(|pod| (namespace, pod.as_str(), name)));
            }
        }
        Self { sight, lead, tints, workloads, rolling, fenced }
    }

    /// The contents of a room with these pods. A system pod has a tile if you ask for it, or if it fails on a worker.
    pub fn contents(&self, room: &Room, pods: Vec<Arc<PodView>>) -> Contents {
        let known = &self.sight.scene.known;
        let is_unfolded = self.sight.unfolded.contains(&Fold::SystemPods(room.node.clone())) && room.fold.is_some();
        let cause = self.sight.cause(&Part::Node(room.node.clone())).map(str::to_owned);
        let has_room = room.fold.is_none() || room.pods.h >= TWO_LINES;
        let stands_out =
            |pod: &&Arc<PodView>| has_room && (self.sight.names(&pod.part()) || pod.state == PodState::Failing);

        let (system, mut shown): (Vec<_>, Vec<_>) = pods.into_iter().partition(|pod| is_own(pod));
        shown.extend(system.iter().filter(|pod| room.node.is_empty() || is_unfolded || stands_out(pod)).cloned());
        let has_notes = shown.len() <= NOTED_MAX;
        let mut occupants: Vec<Occupant> = shown.into_iter().map(|pod| self.occupant(pod, has_notes)).collect();

        // A trace keeps the place that its pod had.
        let is_trace = |pod: &&PodView| pod.node == room.node && known.pod(&pod.namespace, &pod.name).is_none();
        for pod in known.deleted.iter().filter(is_trace).filter(|_| has_notes) {
            let is_later = |other: &Occupant| {
                is_own(&other.pod) || (&other.pod.namespace, &other.pod.name) > (&pod.namespace, &pod.name)
            };
            let at = occupants.iter().position(is_later).unwrap_or(occupants.len());
            let alarm = Some((DELETED.into(), Health::Bad));
            occupants.insert(at, Occupant { alarm, ..Occupant::plain(pod.clone().into(), Kind::Trace, Mark::Missing) });
        }
        occupants.extend(known.containers_on(&room.node).iter().map(|it| Occupant::of_container(it, self.sight)));

        let more = if room.node.is_empty() { known.more } else { 0 };
        Contents { occupants, system, is_unfolded, cause, more, folded_agents: Vec::new() }
    }

    fn occupant(&self, pod: Arc<PodView>, has_notes: bool) -> Occupant {
        let is_off = self.sight.scene.known.unpowered.contains(&pod.node);
        let mark = match pod.state {
            _ if self.is_deleted(&pod) => Mark::Leaving,
            PodState::Ready if is_off || waits_for_node(&pod) => Mark::Unready,
            _ => Mark::of_pod(&pod),
        };
        let latest = self.workloads.iter().find(|other| are_siblings(other, &pod)).map_or(0, |latest| latest.revision);
        let first_word = |pod: &PodView| pod.workload.split('-').next().map(str::to_owned);
        let is_namesake = |other: &&PodView| {
            other.namespace == pod.namespace && other.workload != pod.workload && first_word(other) == first_word(&pod)
        };

        Occupant {
            tint: self.tints.of(&pod.namespace, &pod.workload),
            alarm: self.alarm(&pod, is_off),
            notes: if has_notes { self.notes(&pod) } else { Vec::new() },
            latest_revision: if self.rolling.iter().any(|other| are_siblings(other, &pod)) { latest } else { 0 },
            shares_prefix: has_notes && self.workloads.iter().any(is_namesake),
            naming: self.sight.naming,
            is_named: self.sight.is_step && self.sight.spotlight.targets.contains(&Target::Part(pod.part())),
            is_fenced: self.policy_of(&pod).is_some(),
            ..Occupant::plain(pod.clone(), Kind::Pod, mark)
        }
    }

    /// Whether you have deleted a pod that is still ending. A StatefulSet's next pod has the same name.
    fn is_deleted(&self, pod: &PodView) -> bool {
        let is_it = |other: &PodView| other.name == pod.name && other.namespace == pod.namespace;
        let is_ending =
            pod.state == PodState::Terminating || matches!(pod.phase, PodPhase::Succeeded | PodPhase::Failed);
        is_ending && self.sight.scene.known.deleted.iter().any(is_it)
    }

    fn policy_of(&self, pod: &PodView) -> Option<&str> {
        let found = self.fenced.iter().find(|(namespace, name, _)| *namespace == pod.namespace && *name == pod.name);
        found.map(|(.., policy)| *policy)
    }

    fn alarm(&self, pod: &PodView, is_off: bool) -> Option<(String, Health)> {
        let scene = self.sight.scene;
        if is_off && pod.state == PodState::Ready {
            return Some((SILENT.into(), Health::Bad));
        }

        // The words from a pod's own status are shorter.
        if pod.cause.is_none()
            && let Some(words) = self.sight.cause(&pod.part())
        {
            return Some((words.into(), Health::Busy));
        }
        if self.is_deleted(pod) {
            return Some((DELETED.into(), Health::Bad));
        }

        // An alarm would replace the word `Terminating`, and the node shows its own trouble.
        if pod.state == PodState::Terminating && waits_for_node(pod) {
            return None;
        }

        let cause = pod.cause.as_ref().filter(|_| self.sight.tells_causes)?;
        // Every new pod waits a moment for the scheduler and for its kubelet. That only matters if they do not work.
        let is_usual = match cause.kind {
            CauseKind::Unseen => self.sight.has_scheduler(),
            CauseKind::Unclaimed => State::of(&Program::Kubelet.on(&pod.node), scene) == State::Running,
            CauseKind::Restarted | CauseKind::Init => true,
            _ => false,
        };
        let is_bad = matches!(pod.state, PodState::Failing | PodState::Unschedulable);
        (!is_usual).then(|| (cause.words.clone(), if is_bad { Health::Bad } else { Health::Busy }))
    }

    fn notes(&self, pod: &PodView) -> Vec<(String, Health)> {
        let mut notes = Vec::new();
        if let Some(cause) = pod
            .cause
            .as_ref()
            .filter(|cause| self.sight.tells_causes && matches!(cause.kind, CauseKind::Restarted | CauseKind::Init))
        {
            notes.push((cause.words.clone(), Health::Busy));
        }
        if self.is_unruled(pod) {
            notes.push(("not in the rules".into(), Health::Busy));
        }
        if self.is_only_in_rules(pod) {
            notes.push(("still in the rules".into(), Health::Busy));
        }
        notes.extend(self.policy_of(pod).map(|policy| (format!("policy {policy}"), Health::Plain)));

        let Some(card @ Card { facts: Facts::Pod(facts), .. }) = self.sight.card(&pod.part()) else { return notes };
        notes.extend(self.call(card));
        notes.extend(facts.claims.first().map(|claim| (format!("mounts {claim}"), Health::Plain)));
        let is_compared = self.lead.is_some_and(|service| self.needs_labels(service, pod));
        let [has_address, has_label] = match self.sight.cast() {
            Some(cast) => [cast.has(Detail::Addresses), cast.has(Detail::Labels)],
            // Only the captions of a followed request name addresses.
            None if self.sight.is_step && self.sight.scene.known.leg.is_none() => [false; 2],
            None => [self.sight.tells_labels && (self.is_subject(pod) || is_compared); 2],
        };

        let address = facts.address.iter().filter(|_| has_address);
        let mut words: Vec<String> = address.chain(facts.labels.first().filter(|_| has_label)).cloned().collect();
        // A small tile only has the first, and a Service without endpoints is a matter of labels.
        if self.lead.is_some_and(|service| service.pods.is_empty()) {
            words.reverse();
        }
        let words = words.join(BETWEEN);
        notes.extend((!words.is_empty()).then_some((words, Health::Plain)));
        notes
    }

    /// Whether the spotlight is on a pod itself, and not on its owner.
    fn is_subject(&self, pod: &PodView) -> bool {
        self.sight.spotlight.targets.iter().any(|target| match target {
            Target::Objects(objects) => objects.kind == "Pod" && target.contains(&pod.part()),
            Target::Part(part) => matches!(part, Part::Pods(_)),
            Target::File(_) | Target::Keys(_) => false,
        })
    }

    /// Whether the reader has to compare a pod with the selector and the endpoints of a Service.
    fn needs_labels(&self, service: &ServiceView, pod: &PodView) -> bool {
        let is_subject = self.sight.names(&service.part()) || service.pods.is_empty();
        is_subject && service.namespace == pod.namespace
    }

    /// Whether a pod is a ready endpoint that the rules do not list, although they list others.
    fn is_unruled(&self, pod: &PodView) -> bool {
        let is_endpoint =
            |service: &&ServiceView| service.namespace == pod.namespace && service.pods.contains(&pod.name);
        let routing = self.lead.filter(is_endpoint).and_then(|service| service.routing.as_ref());
        routing.filter(|routing| !routing.destinations.is_empty()).is_some_and(|routing| {
            let proxy = State::of(&Program::KubeProxy.on(&routing.node), self.sight.scene);
            proxy != State::Running && routing.pods().all(|listed| listed.name != pod.name)
        })
    }

    /// Whether the rules lead to a pod that is no longer a ready endpoint.
    fn is_only_in_rules(&self, pod: &PodView) -> bool {
        let has_left = |service: &&ServiceView| service.namespace == pod.namespace && !service.pods.contains(&pod.name);
        let routing = self.lead.filter(has_left).and_then(|service| service.routing.as_ref());
        routing.is_some_and(|routing| routing.pods().any(|listed| listed.name == pod.name))
    }

    /// The pod's latest request, if it was a moment ago.
    fn call(&self, card: &Card) -> Option<(String, Health)> {
        let (callee, state) = self.sight.call_of(card)?;
        let name = &callee.subject.name;
        Some(match state {
            LinkState::Blocked => (format!("calls {name}: blocked"), Health::Bad),
            LinkState::Broken => (format!("calls {name}: fails"), Health::Bad),
            _ => (format!("calls {name}"), Health::Plain),
        })
    }
}

/// What separates the facts of one note.
pub(super) const BETWEEN: &str = " · ";
const SILENT: &str = "no answer";
pub(super) const DELETED: &str = "you deleted it";

impl Occupant {
    fn plain(pod: Arc<PodView>, kind: Kind, mark: Mark) -> Self {
        let (alarm, notes) = Default::default();
        Self {
            pod,
            kind,
            mark,
            tint: None,
            alarm,
            notes,
            latest_revision: 0,
            shares_prefix: false,
            naming: Naming::Plain,
            is_fenced: false,
            is_named: false,
        }
    }

    fn of_container(container: &ContainerView, sight: &Sight) -> Self {
        let (mark, status) =
            if container.is_running { (Mark::Ready, "container, up") } else { (Mark::Failing, "container, down") };
        let (name, namespace) = (container.name.clone(), "default".into());
        let pod = PodView { workload: name.clone(), name, namespace, status: status.into(), ..PodView::default() };

        let mut notes = Vec::new();
        if sight.cast().is_some_and(|cast| cast.has(Detail::Images)) {
            notes.extend(container.image.rsplit('/').next().map(|name| (format!("image {name}"), Health::Plain)));
        }
        if sight.cast().is_some_and(|cast| cast.has(Detail::Ports)) {
            notes.extend(container.ports.iter().map(|(from, to)| (format!("port {from} → {to}"), Health::Plain)));
        }
        Self { notes, ..Self::plain(pod.into(), Kind::Container, mark) }
    }

    /// `None` unless it is a pod that exists.
    pub fn part(&self) -> Option<Part> {
        (self.kind == Kind::Pod).then(|| self.pod.part())
    }

    /// Whether it has only stopped being ready because of its node, which shows its own trouble.
    pub(super) fn is_stranded(&self) -> bool {
        let is_silent = self.alarm.as_ref().is_some_and(|(words, _)| words == SILENT);
        self.mark == Mark::Unready && (is_silent || (self.pod.state == PodState::NotReady && waits_for_node(&self.pod)))
    }

    /// The first thing that is wrong with it.
    pub(super) fn trouble(&self) -> Option<&(String, Health)> {
        self.alarm.iter().chain(&self.notes).find(|(_, health)| *health != Health::Plain)
    }

    /// Whether its status is left out. `kubectl` calls a deleted pod `Completed` for a moment, which sounds like a success.
    pub(super) fn is_gone(&self) -> bool {
        self.kind == Kind::Trace || (self.mark == Mark::Leaving && self.alarm.is_some())
    }

    pub(super) fn is_sibling_of(&self, other: &Self) -> bool {
        are_siblings(&self.pod, &other.pod) && self.kind == other.kind
    }
}
