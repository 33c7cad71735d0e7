//! The queue of unscheduled pods: those that are ready, those in back-off, and those that wait for a change in the
//! cluster (`pkg/scheduler/backend/queue`).

use crate::filters::{Hint, Plugin};
use calendar::micros::SECOND;
use kube_api::Object;
use kube_runtime::client::{Key, key};
use kube_types::Typed;
use sim::{Cause, Micros, Time};
use sorted::SortedSet;
use std::collections::{BTreeMap, BTreeSet};

/// The back-off starts at one second and doubles up to ten seconds.
const INITIAL_BACKOFF: u64 = SECOND;
const MAX_BACKOFF: u64 = 10 * SECOND;
/// An idle scheduler does not wait for the back-off of unschedulable pods (`SchedulerPopFromBackoffQ`). Attempts take no
/// time in the simulation, so this pause limits how many it makes.
const EARLY_PAUSE: Micros = Micros::millis(10);
/// Unschedulable pods are tried again after five minutes without a relevant change.
const MAX_UNSCHEDULABLE_TIME: Micros = Micros::secs(300);

#[derive(Clone, Debug)]
pub(super) struct QueuedPodInfo {
    pub(super) pod: Object,
    pub(super) cause: Cause,
    attempts: u32,
    /// The plugins that rejected it, and when.
    rejected_by: SortedSet<Plugin>,
    since: Time,
    /// Its latest place among the active pods.
    order: Option<QueueOrder>,
}

impl QueuedPodInfo {
    fn backoff_end(&self) -> Time {
        self.since + Micros((INITIAL_BACKOFF << self.attempts.saturating_sub(1).min(10)).min(MAX_BACKOFF))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct QueueOrder {
    /// Higher priorities come first.
    priority: std::cmp::Reverse<i64>,
    number: u64,
}

/// The pods without a node.
#[derive(Clone, Debug, Default)]
pub(super) struct Queue {
    pods: BTreeMap<Key, QueuedPodInfo>,
    active: BTreeMap<QueueOrder, Key>,
    /// The pods in back-off, by its end: those that were unschedulable, and those whose binding has failed.
    backoff: BTreeSet<(Time, Key)>,
    error_backoff: BTreeSet<(Time, Key)>,
    /// When the next pod can leave its back-off early.
    next_early: Time,
    unschedulable: BTreeSet<Key>,
    /// The unschedulable pods by their waiting time.
    unschedulable_since: BTreeSet<(Time, Key)>,
    /// The number of the last turn, which orders pods with the same priority.
    number: u64,
}

impl Queue {
    /// Adds or updates a pod.
    pub(super) fn add(&mut self, now: Time, pod: &Object, cause: Cause) {
        let key = key(pod);
        if let Some(pod_info) = self.pods.get_mut(&key) {
            let (old, new) = (pod_info.pod.as_pod(), pod.as_pod());
            let has_changed = !pod_info.pod.is(pod)
                && (old.spec() != new.spec() || old.metadata().labels() != new.metadata().labels());
            pod_info.pod = pod.clone();
            if has_changed && self.unschedulable.contains(&key) {
                self.activate(now, key);
            }
            return;
        }
        let pod_info = QueuedPodInfo {
            pod: pod.clone(),
            cause,
            attempts: 0,
            rejected_by: SortedSet::new(),
            since: now,
            order: None,
        };
        self.pods.insert(key.clone(), pod_info);
        self.push(key);
    }

    pub(super) fn remove(&mut self, key: &Key) {
        let Some(pod_info) = self.pods.remove(key) else { return };
        if let Some(order) = pod_info.order {
            self.active.remove(&order);
        }
        self.backoff.retain(|(_, queued)| queued != key);
        self.error_backoff.retain(|(_, queued)| queued != key);
        self.unschedulable.remove(key);
        self.unschedulable_since.remove(&(pod_info.since, key.clone()));
    }

    /// Takes the next pod to schedule.
    pub(super) fn pop(&mut self, now: Time) -> Option<QueuedPodInfo> {
        self.flush_due(now);
        if self.active.is_empty()
            && self.next_early <= now
            && let Some((_, key)) = self.backoff.pop_first()
        {
            self.next_early = now + EARLY_PAUSE;
            self.push(key);
        }
        let (_, key) = self.active.pop_first()?;
        let pod_info = self.pods.get_mut(&key)?;
        pod_info.attempts += 1;
        Some(pod_info.clone())
    }

    /// Records that no node is feasible. The pod waits for a relevant change.
    pub(super) fn add_unschedulable(&mut self, now: Time, key: Key, by: SortedSet<Plugin>) {
        let Some(pod_info) = self.pods.get_mut(&key) else { return };
        self.unschedulable_since.remove(&(pod_info.since, key.clone()));
        (pod_info.rejected_by, pod_info.since) = (by, now);
        self.unschedulable_since.insert((now, key.clone()));
        self.unschedulable.insert(key);
    }

    /// Schedules another attempt after a failed binding.
    pub(super) fn add_backoff(&mut self, now: Time, key: Key) {
        if let Some(pod_info) = self.pods.get(&key) {
            self.error_backoff.insert((pod_info.backoff_end().max(now), key));
        }
    }

    /// Retries the pods for which a change can help.
    pub(super) fn retry_pods(&mut self, now: Time, hint: Hint) {
        let helped = |key: &&Key| {
            let by = self.pods.get(*key).map(|pod_info| &pod_info.rejected_by);
            by.is_some_and(|by| by.is_empty() || by.iter().any(|plugin| plugin.queueing_hint(hint)))
        };
        let keys: Vec<Key> = self.unschedulable.iter().filter(helped).cloned().collect();
        keys.into_iter().for_each(|key| self.activate(now, key));
    }

    /// The numbers of pods that are ready, in back-off, and waiting for a change.
    pub(super) fn lengths(&self) -> [usize; 3] {
        [self.active.len(), self.backoff.len() + self.error_backoff.len(), self.unschedulable.len()]
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        let backoff = self.backoff.first().map(|(at, _)| self.next_early.min(*at));
        let error_backoff = self.error_backoff.first().map(|(at, _)| *at);
        let unschedulable_since = self.unschedulable_since.first().map(|(since, _)| *since + MAX_UNSCHEDULABLE_TIME);
        [backoff, error_backoff, unschedulable_since].into_iter().flatten().min()
    }

    fn activate(&mut self, now: Time, key: Key) {
        self.unschedulable.remove(&key);
        let Some(pod_info) = self.pods.get(&key) else { return };
        self.unschedulable_since.remove(&(pod_info.since, key.clone()));
        let until = pod_info.backoff_end();
        if until <= now {
            self.push(key);
        } else {
            self.backoff.insert((until, key));
        }
    }

    fn push(&mut self, key: Key) {
        let Some(pod_info) = self.pods.get_mut(&key) else { return };
        let priority = std::cmp::Reverse(pod_info.pod.as_pod().spec().priority().unwrap_or(0));
        self.number += 1;
        let order = QueueOrder { priority, number: self.number };
        if let Some(earlier) = pod_info.order.replace(order) {
            self.active.remove(&earlier);
        }
        self.active.insert(order, key);
    }

    fn flush_due(&mut self, now: Time) {
        let due = |queue: &mut BTreeSet<(Time, Key)>| {
            queue.first().filter(|(at, _)| *at <= now)?;
            queue.pop_first()
        };
        while let Some((_, key)) = due(&mut self.backoff).or_else(|| due(&mut self.error_backoff)) {
            self.push(key);
        }
        let old = self.unschedulable_since.iter().take_while(|(since, _)| *since + MAX_UNSCHEDULABLE_TIME <= now);
        let old: Vec<Key> = old.map(|(_, key)| key.clone()).collect();
        old.into_iter().for_each(|key| self.activate(now, key));
    }
}
