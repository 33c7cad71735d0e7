//! Watches a kind of objects and caches them (`client-go/tools/cache`, `Reflector`). The first watch starts with the
//! existing objects. Further ones continue at the last revision, or start over if that was compacted.

use super::{Cache, Key, Kind, key};
use calendar::micros::SECOND;
use kube_api::{EventKind, Object, Options, Request, Status, Verb, Words};
use sim::{Micros, Time};
use std::collections::BTreeSet;

/// A change of a watched object.
#[derive(Clone, Debug)]
pub struct Change {
    /// The index of the client's watched kind.
    pub kind: usize,
    /// The previous state; for a deletion, the last one.
    pub old: Option<Object>,
    /// The new state; `None` for a deletion.
    pub new: Option<Object>,
}

impl Change {
    /// The new state, or the last one of a deleted object.
    pub fn object(&self) -> Option<&Object> {
        self.new.as_ref().or(self.old.as_ref())
    }
}

/// The back-off between failed watches: it starts at 0.8 s, doubles up to 30 s, and is randomly extended by up to its
/// length.
const FIRST_PAUSE: u64 = 800_000;
const LONGEST_PAUSE: u64 = 30 * SECOND;

#[derive(Clone, Debug)]
enum State {
    Off,
    Pause(Time),
    Open(u64),
}

#[derive(Clone, Debug)]
pub(super) struct Informer {
    pub(super) kind: Kind,
    field_selector: Words,
    pub(super) cache: Cache,
    state: State,
    revision: String,
    /// When it last asked for all objects. Later watches only continue from there.
    listed_at: Time,
    /// The objects received since the start of an initial watch, until its bookmark.
    initial: Option<BTreeSet<Key>>,
    pub(super) synced: bool,
    tries: u32,
}

impl Informer {
    pub(super) fn new(kind: Kind, field_selector: Words, cache: Cache) -> Self {
        Self {
            kind,
            field_selector,
            cache,
            state: State::Off,
            revision: String::new(),
            listed_at: Time::ZERO,
            initial: None,
            synced: false,
            tries: 0,
        }
    }

    /// The id of the call that opened its watch.
    pub(super) fn watch(&self) -> Option<u64> {
        match self.state {
            State::Open(id) => Some(id),
            _ => None,
        }
    }

    /// When it last asked for all objects; `None` unless its watch is open.
    pub(super) fn listed_at(&self) -> Option<Time> {
        self.watch().map(|_| self.listed_at)
    }

    /// What it watches: `the pods of worker1`, `all EndpointSlices`.
    pub(super) fn scope(&self) -> String {
        let Kind { kind, plural, .. } = &self.kind;
        // The plural takes its capitals from the kind.
        let same = kind.bytes().zip(plural.bytes()).take_while(|(one, other)| one.eq_ignore_ascii_case(other)).count();
        let objects = match (&**kind, kind.get(..same).zip(plural.get(same..))) {
            ("Pod" | "Node" | "Namespace", _) | (_, None) => plural.to_string(),
            (_, Some((stem, ending))) => format!("{stem}{ending}"),
        };

        match self.field_selector.strip_prefix("spec.nodeName=") {
            Some(node) => format!("the {objects} of {node}"),
            None if self.field_selector.is_empty() => format!("all {objects}"),
            None => format!("the {objects} with {}", self.field_selector),
        }
    }

    pub(super) fn is_stopped(&self) -> bool {
        matches!(self.state, State::Off)
    }

    /// Ends the watch and returns the deletions of all objects.
    pub(super) fn end(&mut self, index: usize) -> Vec<Change> {
        let gone = self.cache.keep_only(index, &BTreeSet::new());
        *self = Self { synced: true, ..Self::new(self.kind.clone(), self.field_selector.clone(), Cache::default()) };
        gone
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        match self.state {
            State::Pause(until) => Some(until),
            _ => None,
        }
    }

    pub(super) fn wants_watch(&self, now: Time) -> bool {
        matches!(self.state, State::Pause(until) if until <= now)
    }

    /// Returns the request for a watch with this id.
    pub(super) fn open(&mut self, now: Time, id: u64) -> Request {
        let mut request = self.kind.request(Verb::Watch, "", "");
        let from_nothing = self.revision.is_empty();
        request.options = Options {
            field_selector: self.field_selector.clone(),
            resource_version: self.revision.clone().into(),
            send_initial_events: from_nothing,
            ..Options::default()
        };
        if from_nothing {
            self.listed_at = now;
        }
        self.initial = from_nothing.then(BTreeSet::new);
        self.state = State::Open(id);
        request
    }

    /// Handles a watch that was rejected or interrupted.
    pub(super) fn failed(&mut self, now: Time, status: Option<&Status>, chance: u64) {
        if status.is_some_and(|status| status.reason.code() == 410) {
            self.revision.clear();
            self.state = State::Pause(now);
            return;
        }
        let pause = (FIRST_PAUSE << self.tries.min(6)).min(LONGEST_PAUSE);
        self.tries += 1;
        self.initial = None;
        self.state = State::Pause(now + Micros(pause + chance % pause));
    }

    /// Continues at the last revision after the regular end of a watch.
    pub(super) fn watch_closed(&mut self, now: Time) {
        self.state = State::Pause(now);
    }

    /// Handles an event of the watch.
    pub(super) fn event(&mut self, index: usize, what: EventKind, object: Object) -> Vec<Change> {
        self.tries = 0;
        let version = object.resource_version();
        if self.initial.is_none() && !version.is_empty() {
            version.clone_into(&mut self.revision);
        }
        match what {
            EventKind::Added | EventKind::Modified => {
                if let Some(seen) = &mut self.initial {
                    seen.insert(key(&object));
                }
                self.cache.put(index, object)
            }
            EventKind::Deleted => {
                if let Some(seen) = &mut self.initial {
                    seen.remove(&key(&object));
                }
                self.cache.remove(index, object).into_iter().collect()
            }
            EventKind::Bookmark => {
                object.resource_version().clone_into(&mut self.revision);
                self.synced = true;
                let Some(seen) = self.initial.take() else { return Vec::new() };
                self.cache.keep_only(index, &seen)
            }
        }
    }

    /// Schedules the first watch.
    pub(super) fn start(&mut self, now: Time) {
        self.state = State::Pause(now);
    }
}
