//! The recorded writes that belong to the story of a command, and whether more are to come.

use super::super::objects::{object, pod_state, pod_status};
use crate::writes::{ClusterWrites, Origin, RuleUpdate, Write};
use calendar::micros::SECOND;
use etcd::{Bytes, store::Store};
use kube_api::Object;
use protocol::decisions::ObjectName;
use protocol::{CommandState, CommandView, PodState, StepWrite};
use sorted::SortedMap;

/// The most writes that are examined. A story shows the effects of the first ones.
const WRITES_MAX: usize = 2_000;
/// A story ends after this long without a write, unless an object still waits for something. kube-proxy can take a second.
const QUIET: u64 = 3 * SECOND / 2;
/// What a story waits for, without a component.
pub(super) const REACTION: &str = "Waiting for the cluster to react";

/// A write through an API server.
pub(super) struct EtcdWrite<'a> {
    pub recorded: &'a Write,
    pub origin: &'a Origin,
    /// `None` if the write has deleted the key, or its value is encrypted.
    pub object: Option<Object>,
}

impl EtcdWrite<'_> {
    pub fn summary(&self) -> StepWrite {
        let object = self.object.as_ref().map(|object| ObjectName::new(object.namespace(), object.name()));
        StepWrite { at: self.origin.answered_at, revision: self.recorded.revision, object }
    }

    /// The changes of rules that have followed it while its story lasted.
    pub fn rule_updates(&self) -> impl Iterator<Item = &RuleUpdate> {
        let updates = self.recorded.rule_updates.iter();
        updates.filter(|update| update.at <= self.recorded.at + QUIET && self.recorded.description().is_telling)
    }
}

/// The writes of a story, in order.
pub(super) struct Course<'a> {
    pub writes: Vec<EtcdWrite<'a>>,
    /// See [`protocol::Story::awaits`].
    pub awaits: Option<&'static str>,
}

/// What a command has led to. Whatever comes after the end of its story, such as the restarts of a crashing container, is
/// left out, so that the story stays the same.
pub(super) fn of<'a>(record: &'a ClusterWrites, command: &CommandView, now: u64) -> Course<'a> {
    let mut writes = Vec::new();
    let mut waiting: SortedMap<&Bytes, &'static str> = SortedMap::new();
    let mut active_at = if let CommandState::Ended { at, .. } = command.state { at } else { now };

    let later = record.iter().filter(|write| write.at >= command.started_at);
    for write in later.filter(|write| !write.is_routine()) {
        let origin = write.origin.as_ref().filter(|origin| origin.command == command.id && origin.server.is_some());
        if origin.is_none() && !waiting.contains_key(&&write.key) {
            continue;
        }
        if writes.len() == WRITES_MAX || waiting.is_empty() && write.at > active_at + QUIET {
            return Course { writes, awaits: None };
        }

        active_at = active_at.max(write.at);
        let object = write.after.as_ref().and_then(|value| object(value));
        match object.as_ref().and_then(awaited) {
            Some(words) => waiting.insert(&write.key, words),
            None => waiting.remove(&&write.key),
        };
        writes.extend(origin.map(|origin| EtcdWrite { recorded: write, origin, object }));
    }

    let pause = match command.state {
        CommandState::Running => Some("Waiting for your command to end"),
        CommandState::Ended { .. } => (now <= active_at + QUIET).then_some(REACTION),
    };
    Course { writes, awaits: waiting.values().next().copied().or(pause) }
}

/// What an object waits for; `None` if it has reached a state in which it can stay.
fn awaited(object: &Object) -> Option<&'static str> {
    let number = |field| object.number(field).unwrap_or(0);
    match object.kind() {
        "Pod" => match pod_state(object, &pod_status(object)) {
            PodState::Terminating => Some("Waiting for a kubelet to stop its pod"),
            PodState::Starting if object.text("/spec/nodeName").is_empty() => {
                Some("Waiting for a scheduler to pick a node")
            }
            PodState::Starting => Some("Waiting for a kubelet to start its pod"),
            PodState::NotReady => Some("Waiting for a pod to become ready"),
            PodState::Ready if object.controller().is_some_and(|owner| owner["kind"] == "Job") => {
                Some("Waiting for the pod of a Job to end")
            }
            _ => None,
        },
        _ if object.is_terminating() => Some("Waiting for a controller to finish the deletion"),
        "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet"
            if number("/metadata/generation") > number("/status/observedGeneration") =>
        {
            Some("Waiting for a controller to see the change")
        }
        "ReplicaSet" if number("/status/readyReplicas") > number("/status/availableReplicas") => {
            Some("Waiting for a pod to stay ready for minReadySeconds")
        }
        _ => None,
    }
}

/// A copy of a store with the objects as they were before a revision. The record has what etcd may have compacted.
pub(super) fn store_before(store: &Store, record: &ClusterWrites, revision: i64) -> Store {
    let mut earlier: SortedMap<&Bytes, Option<&Bytes>> = SortedMap::new();
    for write in record.since(revision).filter(|write| !write.is_heartbeat()) {
        earlier.entry(&write.key).or_insert(write.before.as_ref());
    }

    let mut store = store.clone();
    let mut txn = store.write();
    for (key, value) in earlier {
        match value {
            Some(value) => _ = txn.put(key, value.clone(), 0),
            None => _ = txn.delete_range(&etcd::store::KeyRange::single(key)),
        }
    }
    txn.end();
    store
}
