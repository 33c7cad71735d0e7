//! Groups the writes of a story into steps, by component and action.
//!
//! A write belongs to a later step than the write that has caused it, and never to an earlier one than the previous write
//! to the same object. A write that would need a second step with the same component and action begins another round, as
//! with the second pod of a rollout. It belongs to the *rest*, with all that follows from it.

use super::words::{self, Action, ObjectChange};
use super::writes::EtcdWrite;
use etcd::Bytes;
use protocol::naming::Naming;
use protocol::{Program, WRITE_STEPS_MAX};
use sorted::SortedMap;
use world::cluster::registry::object;
use world::cluster::{Cluster, LEARNER_NAME};

/// The most groups. Your first request takes two steps, and kube-proxy and the summary take one each.
const DRAFTS_MAX: usize = WRITE_STEPS_MAX - 3;

/// Writes that form one step.
pub(super) struct StepDraft {
    /// The component without its node, and its controller or user agent.
    pub actor: (String, String),
    action: Action,
    pub changes: Vec<ObjectChange>,
    pub nodes: Vec<String>,
    /// Its writes, and whether the caption mentions them. The others only change the diagram.
    pub writes: Vec<(usize, bool)>,
}

/// The writes of a story by step. Each write is given by its index.
#[derive(Default)]
pub(super) struct Grouping {
    pub drafts: Vec<StepDraft>,
    /// The writes without a step of their own, in order.
    pub rest: Vec<usize>,
}

/// Where a write is shown.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Step(usize),
    Rest,
}

impl StepDraft {
    /// Whether it has shown an action of its component. A ReplicaSet that is created with replicas has been scaled up.
    fn has_shown(&self, action: Action) -> bool {
        let has_replicas = |change: &ObjectChange| change.kind == "ReplicaSet" && change.detail != "0";
        self.action == action
            || (self.action, action) == (Action::Creates, Action::ScalesUp) && self.changes.iter().all(has_replicas)
    }
}

impl Grouping {
    pub fn of(cluster: &Cluster, writes: &[EtcdWrite], naming: Naming) -> Self {
        let mut grouping = Self::default();
        // The place of each revision, and that of the last write to each key.
        let mut places: SortedMap<i64, Option<Place>> = SortedMap::default();
        let mut objects: SortedMap<&Bytes, Option<Place>> = SortedMap::default();

        for (index, write) in writes.iter().enumerate() {
            let touched = objects.get(&&write.recorded.key).copied().flatten();
            let cause = write.recorded.cause().and_then(|cause| *places.get(&cause)?);
            let sender = cluster.name_of(write.origin.sender);
            let is_kubelet = sender.starts_with(Program::Kubelet.name());

            let mut place = cause.max(touched);
            let mut is_told = false;
            if place != Some(Place::Rest) {
                let old = write.recorded.before.as_ref().and_then(|value| object(value));
                if let Some(change) = words::compare(old.as_ref(), write.object.as_ref(), is_kubelet, naming) {
                    place = Some(grouping.place(sender, write, change, cause, touched));
                    is_told = true;
                }
            }

            match place.unwrap_or(Place::Step(0)) {
                Place::Rest => grouping.rest.push(index),
                Place::Step(step) if let Some(draft) = grouping.drafts.get_mut(step) => {
                    draft.writes.push((index, is_told))
                }
                Place::Step(_) => {}
            }
            places.entry(write.recorded.revision).or_insert(place);
            objects.insert(&write.recorded.key, place);
        }
        grouping
    }

    /// The place of a write that a caption can mention, which may be a new step.
    fn place(
        &mut self,
        sender: &str,
        write: &EtcdWrite,
        change: ObjectChange,
        cause: Option<Place>,
        touched: Option<Place>,
    ) -> Place {
        let (program, node) = sender.split_once(' ').unwrap_or((sender, ""));
        let actor = (program.to_owned(), write.origin.name.to_string());
        let fits = |draft: &StepDraft| draft.actor == actor && draft.action == change.action;

        let after_cause = match cause {
            // A component that continues the same work with another object stays in the same step.
            Some(Place::Step(step)) if self.drafts.get(step).is_some_and(fits) => step,
            Some(Place::Step(step)) => step + 1,
            _ => 0,
        };
        let earliest = if let Some(Place::Step(step)) = touched { step.max(after_cause) } else { after_cause };
        let is_repeat = program != LEARNER_NAME
            && self.drafts.iter().any(|draft| draft.actor == actor && draft.has_shown(change.action));

        let step = match (earliest..self.drafts.len()).find(|step| fits(&self.drafts[*step])) {
            Some(step) => step,
            None if is_repeat || self.drafts.len() == DRAFTS_MAX => return Place::Rest,
            None => {
                let (changes, nodes, writes) = (Vec::new(), Vec::new(), Vec::new());
                self.drafts.push(StepDraft { actor, action: change.action, changes, nodes, writes });
                self.drafts.len() - 1
            }
        };

        let draft = &mut self.drafts[step];
        draft.changes.push(change);
        if program == Program::Kubelet.name() && !draft.nodes.iter().any(|other| other == node) {
            draft.nodes.push(node.to_owned());
            draft.nodes.sort_unstable();
        }
        Place::Step(step)
    }
}
