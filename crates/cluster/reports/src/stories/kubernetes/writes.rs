//! The recorded writes that belong to the story of a command, and whether more are to come.

use super::progress::Progress;
use crate::stored::objects::summary;
use calendar::micros::SECOND;
use etcd::{Bytes, store::Store};
use kube_api::Object;
use protocol::decisions::ObjectName;
use protocol::{CommandState, CommandView, StepWrite, WorkState};
use sorted::{SortedMap, SortedSet};
use world::cluster::registry::object;
use world::records::writes::{ClusterWrites, Origin, RuleUpdate, Trigger, Write};

/// A story ends after this long without a write, unless an object still waits for something. kube-proxy can take a second.
const QUIET: u64 = 3 * SECOND / 2;
/// Without a probe, a pod is ready as soon as it runs. If it fails within this time after the end of its story, it has never
/// really started, and the story goes on.
const PROBATION: u64 = 10 * SECOND;
/// After this long without a write, a story that still waits gets a last step that says so.
const PAUSE: u64 = 20 * SECOND;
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

/// An object that a story has written, as it is at the end of that story.
pub(super) struct Touched {
    pub object: Object,
    pub progress: Progress,
    written_at: u64,
    /// The time of the first write with which it has been stuck ever since.
    stuck_since: Option<u64>,
    /// Whether the story has created it or changed its spec. A workload that has only updated its status may lack pods
    /// for other reasons.
    is_goal: bool,
}

impl Touched {
    fn is_new_pod(&self) -> bool {
        self.is_goal && self.object.kind() == "Pod"
    }

    /// Takes into account how long it has been as it is.
    fn review(&mut self, now: u64) {
        let idle = now.saturating_sub(self.written_at);
        if self.progress.is_open() {
            self.progress = match self.stuck_since {
                // A pod can be unschedulable for a moment, as while its claim is bound.
                Some(since) if now <= since + QUIET => Progress::Moving(REACTION),
                _ => Progress::of(&self.object, idle),
            };
        } else if self.stuck_since.is_some() && self.object.text("/status/phase") == "Running" && idle <= PROBATION {
            self.progress = Progress::Stuck("has just restarted".into());
        }
    }
}

fn has_restarted(object: &Object) -> bool {
    object.kind() == "Pod" && summary(object).restarts > 0
}

/// The writes of a story, and what has become of their objects.
#[derive(Default)]
pub(super) struct Course<'a> {
    /// Oldest first.
    pub writes: Vec<EtcdWrite<'a>>,
    /// By key, without those that are gone.
    pub objects: SortedMap<&'a Bytes, Touched>,
    /// The keys of those that can still change.
    open: SortedSet<&'a Bytes>,
    revisions: SortedSet<i64>,
    is_superseded: bool,
    /// See [`protocol::Story::is_final`].
    pub is_final: bool,
    /// The time since its last write, and what it waits for if no object does. Both are only set until it has ended.
    idle: u64,
    pause: Option<&'static str>,
}

impl<'a> Course<'a> {
    /// What a command has led to. Whatever comes after the end of its story, such as the crash of a container after an
    /// hour, is left out, so that the story stays the same.
    pub fn of(record: &'a ClusterWrites, command: &CommandView, now: u64) -> Self {
        let mut course = Self { is_final: true, ..Self::default() };
        let mut active_at = if let CommandState::Ended { at, .. } = command.state { at } else { now };

        for write in record.iter().filter(|write| write.at >= command.started_at && !write.is_routine()) {
            if course.open.is_empty() && write.at > active_at + QUIET {
                if write.at > active_at + PROBATION {
                    return course;
                } else if !course.is_failure_of_new_pod(write) {
                    continue;
                }
            }
            let origin = write.origin.as_ref().filter(|it| it.server.is_some() && course.includes(write, command.id));
            if origin.is_none() && !course.open.contains(&&write.key) {
                continue;
            }

            let object = write.after.as_ref().and_then(|value| object(value));
            let is_new_goal = course.is_new_goal(write, object.as_ref());
            if origin.is_none() && write.is_yours() && is_new_goal {
                course.is_superseded = true;
                return course;
            }
            active_at = active_at.max(write.at);
            course.touch(write, object.clone(), is_new_goal);
            if let Some(origin) = origin {
                course.revisions.insert(write.revision);
                course.writes.push(EtcdWrite { recorded: write, origin, object });
            }
        }

        for touched in course.objects.values_mut() {
            touched.review(now);
        }
        course.idle = now.saturating_sub(active_at);
        course.pause = match command.state {
            CommandState::Running => Some("Waiting for your command to end"),
            CommandState::Ended { .. } => (course.idle <= QUIET).then_some(REACTION),
        };
        let is_on_probation = course.idle <= PROBATION && course.objects.values().any(Touched::is_new_pod);
        course.is_final = !matches!(course.state(), WorkState::GoesOn | WorkState::Stuck) && !is_on_probation;
        course
    }

    /// Whether a kubelet reports that a pod which the story has created or changed is no longer ready.
    fn is_failure_of_new_pod(&self, write: &Write) -> bool {
        let is_open = |value: &Bytes| object(value).is_some_and(|pod| Progress::of(&pod, 0).is_open());
        write.origin.as_ref().is_some_and(|origin| origin.trigger == Trigger::Node)
            && self.objects.get(&&write.key).is_some_and(Touched::is_new_pod)
            && write.after.as_ref().is_some_and(is_open)
    }

    /// Whether a write belongs to the story of a command. The record cannot see the reasons of a program in a pod, such
    /// as a provisioner, and a controller that handles several changes at once only keeps the first as its cause. So the
    /// story also has what no later command has done to its objects.
    fn includes(&self, write: &Write, command: u64) -> bool {
        let continues_story = || write.cause().is_some_and(|cause| self.revisions.contains(&cause));
        match write.command() {
            0 => self.objects.contains_key(&&write.key) || continues_story(),
            earlier if earlier < command => !write.is_yours() && (self.open.contains(&&write.key) || continues_story()),
            other => other == command,
        }
    }

    /// Whether a write creates or deletes its object, or changes its spec.
    fn is_new_goal(&self, write: &Write, after: Option<&Object>) -> bool {
        let known = self.objects.get(&&write.key).map(|touched| touched.object.clone());
        let before = known.or_else(|| object(write.before.as_ref()?));
        let generation = |object: &Object| object.number("/metadata/generation");
        before.as_ref().map(generation) != after.map(generation)
    }

    fn touch(&mut self, write: &'a Write, object: Option<Object>, is_new_goal: bool) {
        let earlier = self.objects.remove(&&write.key);
        self.open.remove(&&write.key);
        let Some(object) = object else { return };

        let is_goal = is_new_goal || earlier.as_ref().is_some_and(|earlier| earlier.is_goal);
        let progress = match Progress::of(&object, 0) {
            Progress::Incomplete | Progress::Failed if !is_goal => Progress::Settled,
            progress => progress,
        };
        if progress.is_open() {
            self.open.insert(&write.key);
        }
        let since = earlier.and_then(|earlier| earlier.stuck_since).unwrap_or(write.at);
        let stuck_since =
            (matches!(progress, Progress::Stuck(_)) || is_goal && has_restarted(&object)).then_some(since);
        self.objects.insert(&write.key, Touched { object, progress, written_at: write.at, stuck_since, is_goal });
    }

    fn moving(&self) -> Option<&'static str> {
        self.objects.values().find_map(|touched| match touched.progress {
            Progress::Moving(words) => Some(words),
            _ => None,
        })
    }

    pub fn state(&self) -> WorkState {
        let has = |test: fn(&Progress) -> bool| self.objects.values().any(|touched| test(&touched.progress));
        if self.is_superseded {
            WorkState::Superseded
        } else if has(|it| matches!(it, Progress::Stuck(_))) && self.moving().is_none() {
            WorkState::Stuck
        } else if !self.open.is_empty() || self.pause.is_some() {
            WorkState::GoesOn
        } else if has(|it| *it == Progress::Failed) {
            WorkState::Failed
        } else {
            WorkState::Done
        }
    }

    /// See [`protocol::Story::awaits`].
    pub fn awaits(&self) -> Option<&'static str> {
        (self.state() == WorkState::GoesOn).then(|| self.moving().or(self.pause).unwrap_or(REACTION))
    }

    /// Whether its steps alone would not show how it stands.
    pub fn needs_summary(&self) -> bool {
        match self.state() {
            WorkState::Done => false,
            WorkState::GoesOn => self.idle > PAUSE,
            WorkState::Stuck | WorkState::Failed | WorkState::Superseded => true,
        }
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
