//! The record behind the timeline. The world is sampled at fixed times of its own clock, so a replay finds the same marks
//! however it is pumped. Nothing in the world depends on the record.

mod nodes;

use crate::World;
use crate::cluster::moment::Moment;
use crate::cluster::{Cluster, MIRROR, view};
use calendar::micros::SECOND;
use etcd::server::Server;
use protocol::timeline::{Event, Mark, Requests};
use protocol::{Fault, Input, Power, RaftView, Role};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;

/// The time between two samples, in microseconds.
pub const SAMPLE: u64 = 250_000;
/// Pods of a workload that change alike within this time share a mark.
const TOGETHER: u64 = 3 * SECOND;
const MARKS_MAX: usize = 200;
const MOMENTS_MAX: usize = 240;
/// The most bytes of etcd's data that only the moments keep alive, because etcd has compacted or reloaded them.
const OUTDATED_MAX: i64 = 48 << 20;

/// Finds the consequences in Kubernetes. Worlds with only etcd are linked without it.
pub trait Witness {
    /// Adds the events since the last call. Returns whether anything but a Lease has been stored.
    fn events(&mut self, cluster: &Cluster, events: &mut Vec<Event>) -> bool;

    /// The number of pods at the last call of [`Self::events`].
    fn pods(&self) -> usize;

    /// Updates the counts of the latest requests, and of those among them that are [visits](History::visits).
    fn count(
        &mut self,
        cluster: &Cluster,
        now: u64,
        requests: &mut VecDeque<Requests>,
        visits: &mut VecDeque<Requests>,
    );
}

/// Creates a witness that has not seen anything yet.
pub type NewWitness = fn() -> Box<dyn Witness>;

/// Collects the facts for the drawing of a mechanism. Worlds with only etcd are linked without it.
pub trait Recorder {
    /// Whether it reports on the moment that the page looks at, so that the page needs no record of it.
    fn reads_past(&self) -> bool;

    /// Is called with each sample, so that a fast clock leaves no gaps.
    fn sample(&mut self, world: &World, at: u64);

    /// What is new, if a report is due. `wall` is the wall time since the last call.
    fn report(&mut self, world: &World, past: Option<u64>, wall: u64) -> Option<protocol::Inside>;
}

/// What has happened since the preparation of a world.
pub struct History {
    /// All marks but those of commands, which the terminals remember.
    pub marks: VecDeque<Mark>,
    pub requests: VecDeque<Requests>,
    /// See [`protocol::timeline::Timeline::visits`].
    pub visits: VecDeque<Requests>,
    /// When you have started and stopped the traffic to each namespace and Service, oldest first.
    pub traffic: sorted::SortedMap<(String, String), Vec<(u64, bool)>>,
    /// The number of consequences so far, including those without a mark.
    pub consequences: u64,
    /// The time of the next sample.
    pub due: u64,
    pub nodes: nodes::NodeRecord,
    /// When the preparation ended. What came before is not your work.
    pub prepared_at: u64,
    /// The time of your first command or fault, whether there was a fault, and whether anything was stored since.
    pub acted_at: Option<u64>,
    pub has_fault: bool,
    pub has_effect: bool,
    /// Oldest first, and never empty.
    moments: VecDeque<Arc<Moment>>,
    /// When each process was first seen running.
    first_runs: sorted::SortedMap<sim::NodeId, u64>,
    witness: Option<Box<dyn Witness>>,
    /// Only while the page draws a mechanism. It reads the world that holds it.
    pub recorder: Option<RefCell<Box<dyn Recorder>>>,
    /// Whether the world is a lab's, whose faults you are meant to find yourself.
    pub is_lab: bool,
    /// What a moment keeps of the Raft view.
    still_raft: fn(&Cluster) -> RaftView,
    pulse: Vec<Pulse>,
    leader: Option<String>,
    /// The time of the last input, and whether it came after the last sample.
    input_at: u64,
    has_input: bool,
}

/// What is cheap to read of a member, and changes with its state: its power, its timeout, which Raft draws again for each
/// role and term, and its revision.
type Pulse = (Power, Option<(u64, i64)>);

impl History {
    /// Begins with the current state, which gets no marks.
    fn begin(
        world: &World,
        mut witness: Option<Box<dyn Witness>>,
        still_raft: fn(&Cluster) -> RaftView,
        is_lab: bool,
    ) -> Self {
        if let Some(witness) = &mut witness {
            witness.events(&world.cluster, &mut Vec::new());
        }
        let first = Moment::of(&world.cluster, world.now(), still_raft(&world.cluster), None);
        Self {
            marks: VecDeque::new(),
            requests: VecDeque::new(),
            visits: VecDeque::new(),
            traffic: sorted::SortedMap::new(),
            consequences: 0,
            nodes: nodes::NodeRecord::default(),
            due: (world.now() / SAMPLE + 1) * SAMPLE,
            prepared_at: world.now(),
            acted_at: None,
            has_fault: false,
            has_effect: false,
            leader: leader(&first),
            first_runs: first.running().map(|process| (process, first.at)).collect(),
            moments: [Arc::new(first)].into(),
            witness,
            recorder: None,
            is_lab,
            still_raft,
            pulse: Vec::new(),
            input_at: 0,
            has_input: false,
        }
    }

    /// The earliest time that can be shown.
    pub fn since(&self) -> u64 {
        self.moments[0].at
    }

    /// The state at a time, before the inputs of that instant.
    pub fn moment(&self, at: u64) -> Arc<Moment> {
        Arc::clone(&self.moments[self.moments.partition_point(|moment| moment.at <= at).saturating_sub(1)])
    }

    /// The store of the last member that was running.
    pub fn last_store(&self) -> Option<&etcd::store::Store> {
        self.moments.back()?.store.as_ref()
    }

    /// The last store that a member has had up to a time.
    pub fn store_until(&self, member: sim::NodeId, time: u64) -> Option<&etcd::store::Store> {
        self.moments.iter().rev().filter(|moment| moment.at <= time).find_map(|moment| moment.stores.get(&member))
    }

    /// Whether a member was the leader at the last sample.
    pub fn is_leader(&self, member: &str) -> bool {
        self.leader.as_deref() == Some(member)
    }

    /// Takes the sample that is due. Nothing happens in the world from then until `next`.
    fn sample(&mut self, cluster: &Cluster, next: u64) {
        let at = std::mem::replace(&mut self.due, next.next_multiple_of(SAMPLE));
        let mut events = Vec::new();
        let mut has_changed = std::mem::take(&mut self.has_input);
        if let Some(witness) = &mut self.witness {
            let have_objects_changed = witness.events(cluster, &mut events);
            has_changed |= have_objects_changed;
            self.has_effect |= have_objects_changed && self.acted_at.is_some();
            witness.count(cluster, at, &mut self.requests, &mut self.visits);

            let may_differ = !events.is_empty() || has_changed && self.nodes.has_begun();
            if may_differ || self.nodes.is_follow_up_due(at) {
                self.nodes.record(cluster, at, witness.pods(), may_differ);
            }
        }
        let pulse = pulse(cluster, self.witness.is_none());
        if !has_changed && events.is_empty() && pulse == self.pulse {
            return;
        }
        self.pulse = pulse;
        self.keep(cluster, at);
        let moment = self.moment(at);
        let leader = leader(&moment);

        // A single member has no election worth a mark.
        if std::mem::replace(&mut self.leader, leader.clone()) != leader && moment.members.len() > 1 {
            events.push(Event::Leader(leader));
        }
        events.into_iter().for_each(|event| self.add_consequence(at, event));
    }

    /// Notes an input that is about to take effect.
    fn note(&mut self, cluster: &Cluster, at: u64, input: &Input) {
        let event = match input {
            Input::Submit { .. } => None,
            Input::Link { .. } => {
                self.has_input = true;
                None
            }
            Input::Fault { component, fault } => Some(match cluster.switched_node(component, *fault) {
                Some(node) => Event::Power { node, is_on: *fault == Fault::Restart },
                None => Event::Fault { component: component.as_str().into(), fault: *fault },
            }),
            Input::Drop { .. } => Some(Event::Message { is_dropped: true }),
            Input::Delay { .. } => Some(Event::Message { is_dropped: false }),
            Input::Traffic { .. } | Input::TrafficRate { .. } => {
                self.has_input = true;
                return;
            }
            _ => return,
        };
        if self.moment(at).at < at {
            self.keep(cluster, at);
        }
        if let Some(witness) = self.witness.as_ref().filter(|_| self.nodes.has_begun() || nodes::begins_record(input)) {
            self.nodes.record(cluster, at, witness.pods(), self.nodes.has_begun());
        }
        self.input_at = at;
        self.acted_at.get_or_insert(at);
        if let Some(event) = event {
            self.has_fault = true;
            self.has_input = true;
            self.add(Mark { at, event });
        }
    }

    fn add_consequence(&mut self, at: u64, event: Event) {
        let recent = self.marks.iter_mut().rev().take_while(|mark| mark.at + TOGETHER > at && mark.at >= self.input_at);
        for mark in recent {
            match (&mut mark.event, &event) {
                (Event::Pods(known), Event::Pods(new))
                    if (&known.change, &known.namespace, &known.workload)
                        == (&new.change, &new.namespace, &new.workload) =>
                {
                    known.count += new.count;
                    return;
                }
                // The button's own mark says it.
                (Event::Fault { component, .. }, Event::Process { process, .. })
                    if component == process && mark.at + SAMPLE >= at =>
                {
                    return;
                }
                _ => {}
            }
        }
        self.consequences += 1;
        // A process that keeps starting gives its fault away as well.
        if !(self.is_lab && (event.is_trouble() || matches!(event, Event::Process { .. }) || self.input_at == 0)) {
            self.add(Mark { at, event });
        }
    }

    fn add(&mut self, mark: Mark) {
        if self.marks.len() == MARKS_MAX {
            self.marks.pop_front();
        }
        self.marks.push_back(mark);
    }

    /// Keeps the present state as the moment at a time, with the timers of etcd and its messages in flight.
    fn keep_exactly(&mut self, cluster: &Cluster, at: u64, raft: RaftView) {
        self.add_moment(Moment::of(cluster, at, raft, self.moments.back().map(Arc::as_ref)));
    }

    fn keep(&mut self, cluster: &Cluster, at: u64) {
        self.keep_exactly(cluster, at, (self.still_raft)(cluster));
    }

    /// Whether a process has run between the end of the preparation and a world time.
    pub fn has_run(&self, process: sim::NodeId, until: u64) -> bool {
        self.first_runs.get(&process).is_some_and(|at| *at <= until)
    }

    fn add_moment(&mut self, moment: Moment) {
        for process in moment.running() {
            self.first_runs.entry(process).or_insert(moment.at);
        }

        self.moments.push_back(Arc::new(moment));
        let mut outdated: i64 = self.moments.iter().skip(1).map(|moment| moment.outdates).sum();
        while self.moments.len() > MOMENTS_MAX || outdated > OUTDATED_MAX {
            self.moments.pop_front();
            outdated -= self.moments[0].outdates;
        }
    }
}

/// In Kubernetes, the revision says nothing, because Leases change it all the time.
fn pulse(cluster: &Cluster, with_revision: bool) -> Vec<Pulse> {
    let of = |member: &crate::cluster::Member| {
        let inside = cluster.server(member.node).and_then(Server::inside);
        let state = inside.map(|inside| (inside.patience.0, if with_revision { inside.store.revision() } else { 0 }));
        (view::power(cluster, member.node), state)
    };
    cluster.members().iter().map(of).collect()
}

/// The running leader with the latest term.
fn leader(moment: &Moment) -> Option<String> {
    let running = moment.members.iter().filter(|member| member.power == Power::Running && member.name != MIRROR);
    let leader = running.filter(|member| member.role == Role::Leader).max_by_key(|member| member.term);
    leader.map(|member| member.name.clone())
}

impl World {
    /// Begins the record for the timeline, unless it has begun.
    pub fn begin_history(&mut self, witness: Option<NewWitness>, still_raft: fn(&Cluster) -> RaftView, is_lab: bool) {
        if self.records.history.is_none() {
            self.records.history = Some(History::begin(self, witness.map(|new| new()), still_raft, is_lab));
        }
    }

    /// Keeps the present state as a moment, with this Raft view.
    pub fn keep_moment(&mut self, raft: RaftView) {
        let now = self.now();
        if let Some(history) = &mut self.records.history {
            history.keep_exactly(&self.cluster, now, raft);
        }
    }

    /// Notes an input that is about to take effect.
    pub(crate) fn note_input(&mut self, input: &Input) {
        let now = self.now();
        if let Some(history) = &mut self.records.history {
            history.note(&self.cluster, now, input);
        }
    }

    /// Takes the sample that is due before a time until which nothing happens.
    pub(crate) fn sample_history(&mut self, time: u64) {
        if let Some(history) = self.history().filter(|history| history.due < time)
            && let Some(recorder) = &history.recorder
        {
            recorder.borrow_mut().sample(self, history.due);
        }
        if let Some(history) = self.records.history.as_mut().filter(|history| history.due < time) {
            history.sample(&self.cluster, time);
        }
    }
}
