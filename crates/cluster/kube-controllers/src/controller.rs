//! The interface of controllers.

use crate::options::{Monitoring, Ranges};
use kube_api::{Object, Request, Status, Words};
use kube_runtime::Clock;
use kube_runtime::client::{Change, Client, EventSpec, Key, Kind, join};
use kube_types::OwnerReference;
use protocol::decisions::{Comparison, ObjectName};
use sim::{Micros, Time};
use std::collections::BTreeMap;

/// A controller.
pub(super) struct Controller {
    /// The name of its ServiceAccount in `kube-system`.
    pub(super) account: &'static str,
    /// The kind of the objects that its keys name, unless a plan has a [`Plan::subject`].
    pub(super) kind: &'static str,
    /// The number of keys that it processes concurrently.
    pub(super) workers: usize,
    /// Initial keys, for periodic work.
    pub(super) seeds: &'static [&'static str],
    /// Determines the keys to process after a change, with their delays.
    pub(super) enqueue: fn(&View, &Change, &mut Enqueued),
    /// Plans the requests for a key.
    pub(super) sync: fn(&mut View, &str) -> Plan,
}

/// Keys to process, each after a delay.
pub(super) type Enqueued = Vec<(Key, Micros)>;

/// The state that a controller can read.
pub(super) struct View<'a> {
    pub(super) client: &'a Client,
    pub(super) now: Time,
    /// What the controller remembers between calls, such as the time of an observation.
    pub(super) memory: &'a mut BTreeMap<Key, Memory>,
    /// The error of the key's last attempt; empty after a success.
    pub(super) error: &'a str,
    /// The cluster's CA certificate in PEM format.
    pub(super) trust: &'a crate::options::Trust,
    pub(super) ranges: Ranges,
    pub(super) monitoring: Monitoring,
}

/// What a controller remembers about a key.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    pub(super) at: Time,
    pub(super) text: String,
}

impl View<'_> {
    pub(super) fn clock(&self) -> Clock {
        self.client.clock()
    }

    /// The current time as a timestamp.
    pub(super) fn stamp(&self) -> String {
        self.clock().stamp(self.now)
    }

    /// The time until `seconds` after a timestamp; `None` if that has passed.
    pub(super) fn remaining(&self, stamp: &str, seconds: i64) -> Option<Micros> {
        let at = self.clock().time_of(stamp)? + Micros::secs(seconds.max(0).unsigned_abs());
        (at > self.now).then(|| at - self.now)
    }
}

/// The steps that bring an object to its desired state.
#[derive(Clone, Debug, Default)]
pub(super) struct Plan {
    pub(super) steps: Vec<Step>,
    /// Process the key again after this time.
    pub(super) requeue_after: Option<Micros>,
    /// Events to record even if a step fails.
    pub(super) events: Vec<EventSpec>,
    /// Whether the attempt failed, so that the key is retried with a back-off.
    pub(super) failed: bool,
    /// How long the worker is busy. Changes during this time are handled together.
    pub(super) takes: Micros,
    /// The numbers that the plan follows from. They are only shown.
    pub(super) comparison: Option<Comparison>,
    /// What it has gone by besides those numbers, which is also only shown.
    pub(super) reason: Option<String>,
    /// The kind and the name to show, for a controller that works on several kinds.
    pub(super) subject: Option<(Words, ObjectName)>,
}

/// The number of objects that a worker processes in a millisecond.
const SCANS_PER_MILLISECOND: usize = 50;

/// Requests that are sent concurrently. The next step waits for all responses.
#[derive(Clone, Debug, Default)]
pub(super) struct Step {
    pub(super) calls: Vec<Call>,
    /// Run this step even if an earlier one failed.
    pub(super) always: bool,
}

/// A request and the events for its result.
#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) request: Request,
    /// The event after a success. `{name}` in its message is replaced with the name of the returned object.
    pub(super) done: Option<EventSpec>,
    /// The event after a failure. `{error}` in its message is replaced with the error.
    pub(super) failed: Option<EventSpec>,
    /// Whether an error counts as a success.
    pub(super) ignores: fn(&Status) -> bool,
    /// The key under which the controller remembers the response: the object as text, or `!` and the error.
    pub(super) remember_as: Option<Key>,
}

impl Call {
    pub(super) fn new(request: Request) -> Self {
        Self { request, done: None, failed: None, ignores: is_gone, remember_as: None }
    }

    pub(super) fn remember_as(mut self, key: Key) -> Self {
        self.remember_as = Some(key);
        self
    }

    pub(super) fn with_events(mut self, done: EventSpec, failed: EventSpec) -> Self {
        (self.done, self.failed) = (Some(done), Some(failed));
        self
    }
}

/// Whether the object no longer exists or its namespace is being deleted, so that nothing is left to do.
fn is_gone(status: &Status) -> bool {
    status.reason.code() == 404
        || (status.reason.code() == 403 && status.message.ends_with("because it is being terminated"))
}

impl Plan {
    pub(super) fn about(&mut self, kind: &Kind, object: &Object) {
        self.subject = Some((kind.kind.clone(), ObjectName::new(object.namespace(), object.name())));
    }

    /// Records the desired and the current number of what the controller manages.
    pub(super) fn compared(&mut self, desired: usize, current: usize) {
        self.comparison = Some(Comparison { desired, current });
    }

    /// Adds a step with one request.
    pub(super) fn then(&mut self, request: Request) {
        self.step(vec![Call::new(request)]);
    }

    /// Adds a step with one request, which runs even if an earlier step fails.
    pub(super) fn then_always(&mut self, request: Request) {
        self.steps.push(Step { calls: vec![Call::new(request)], always: true });
    }

    /// Adds a step with concurrent requests.
    pub(super) fn step(&mut self, calls: Vec<Call>) {
        if !calls.is_empty() {
            self.steps.push(Step { calls, always: false });
        }
    }

    /// Makes the worker busy for as long as a real controller needs to read this number of objects. The time is
    /// negligible for a few objects. For thousands, it makes a controller handle many changes at once, so it can read
    /// all objects each time.
    pub(super) fn scanned(&mut self, count: usize) {
        self.takes = self.takes.max(Micros::millis((count / SCANS_PER_MILLISECOND) as u64));
    }

    /// Processes the key again after this time, or after an earlier one that was already set.
    pub(super) fn requeue_after(&mut self, after: Micros) {
        self.requeue_after = Some(self.requeue_after.map_or(after, |before| before.min(after)));
    }
}

/// Adds steps for many similar requests: first one, then two, then four, so that a persistent failure does not repeat
/// for all of them (`pkg/controller/replicaset`, `slowStartBatch`).
pub(super) fn slow_start(plan: &mut Plan, calls: Vec<Call>) {
    let mut size = 1;
    let mut calls = calls.into_iter();
    loop {
        let batch: Vec<Call> = calls.by_ref().take(size).collect();
        if batch.is_empty() {
            return;
        }
        plan.step(batch);
        size *= 2;
    }
}

/// The key of an object's controller, if it is of this kind.
pub(super) fn controller_key(object: &Object, kind: &str) -> Option<Key> {
    let owner = OwnerReference::of(object.controller()?);
    (owner.kind() == kind).then(|| join(object.namespace(), owner.name()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn worker_is_busy_in_proportion_to_the_scanned_objects() {
        let takes = |count: usize| {
            let mut plan = Plan::default();
            plan.scanned(count);
            plan.takes
        };
        assert_eq!([3, 49, 500, 5_000].map(takes), [0, 0, 10, 100].map(Micros::millis));
    }
}
