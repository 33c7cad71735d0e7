//! The watches of clients, with an index to find those that a change affects.

use std::collections::BTreeMap;
use std::sync::Arc;

use sim::{Cause, Micros, NodeId, Time};

use crate::backend::REGISTRY;
use crate::cache::{Change, with_resource_version};
use crate::task::Caller;
use crate::view::View;
use kube_api::selector::Selector;
use kube_api::{EventKind, Object, Request};

/// Fields with an index, because many clients watch a single object or the pods of one node (the triggers and indexers
/// of the cacher).
const TRIGGERS: [(&str, &str); 2] = [("metadata.name", "/metadata/name"), ("spec.nodeName", "/spec/nodeName")];

/// A client's watch.
#[derive(Clone, Debug)]
pub(super) struct Watcher {
    pub(super) caller: Caller,
    pub(super) agent: kube_api::Words,
    /// The prefix of the watched keys.
    pub(super) prefix: String,
    pub(super) selector: Selector,
    /// Changes up to this revision were already sent.
    pub(super) since: i64,
    /// The request that opened it.
    pub(super) cause: Cause,
    /// The format of its events.
    pub(super) view: View,
    /// A bookmark of its kind.
    pub(super) bookmark: Object,
    /// When the watch ends, if the client has set a timeout.
    pub(super) until: Option<Time>,
    /// If a webhook converts the objects that are stored in other versions: the request, and its API version.
    pub(super) converted: Option<(Arc<Request>, String)>,
}

impl Watcher {
    /// The index and the value of the indexed field in its selector.
    fn trigger(&self) -> Option<(usize, &str)> {
        let fields = TRIGGERS.iter().enumerate();
        fields.into_iter().find_map(|(field, (path, _))| Some((field, self.selector.required(path)?)))
    }

    /// When to send the next bookmark: after a minute, and two seconds before the end (`storage/cacher`,
    /// `nextBookmarkTime`).
    pub(super) fn next_bookmark(&self, now: Time) -> Time {
        let regular = now + Micros::secs(60);
        let last = self.until.map(|until| until.before(Micros::secs(2))).filter(|last| *last > now);
        last.map_or(regular, |last| last.min(regular))
    }

    /// Whether the object of an event has to go through a conversion webhook.
    pub(super) fn needs_webhook(&self, object: &Object) -> bool {
        self.converted.as_ref().is_some_and(|(_, version)| object["apiVersion"] != *version)
    }

    /// The event for this watcher. A change can move an object into or out of its selection.
    pub(super) fn event_for(&self, change: &Change) -> Option<(EventKind, Object)> {
        if change.revision <= self.since || !change.is_named {
            return None;
        }
        let matched = |object: &Option<Object>| object.as_ref().filter(|object| self.selector.matches(object)).cloned();
        match (matched(&change.before), matched(&change.after)) {
            (None, Some(after)) => Some((EventKind::Added, after)),
            (Some(_), Some(after)) => Some((EventKind::Modified, after)),
            (Some(before), None) => Some((EventKind::Deleted, with_resource_version(before, change.revision))),
            (None, None) => None,
        }
    }
}

/// The watchers of a key prefix, by the value of an indexed field or without one.
#[derive(Clone, Debug, Default)]
struct Group {
    any: Vec<u64>,
    by_field: [BTreeMap<String, Vec<u64>>; TRIGGERS.len()],
}

impl Group {
    fn insert(&mut self, watcher: &Watcher, number: u64) {
        match watcher.trigger() {
            Some((field, value)) => self.by_field[field].entry(value.to_owned()).or_default().push(number),
            None => self.any.push(number),
        }
    }

    /// Returns whether the group is empty afterwards.
    fn remove(&mut self, watcher: &Watcher, number: u64) -> bool {
        match watcher.trigger() {
            Some((field, value)) => {
                if let Some(numbers) = self.by_field[field].get_mut(value) {
                    numbers.retain(|other| *other != number);
                    if numbers.is_empty() {
                        self.by_field[field].remove(value);
                    }
                }
            }
            None => self.any.retain(|other| *other != number),
        }
        self.any.is_empty() && self.by_field.iter().all(BTreeMap::is_empty)
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Watchers {
    last: u64,
    all: BTreeMap<u64, Watcher>,
    /// By key prefix.
    groups: BTreeMap<String, Group>,
    by_caller: BTreeMap<(NodeId, u64), u64>,
}

impl Watchers {
    pub(super) fn insert(&mut self, watcher: Watcher) {
        self.last += 1;
        if let Some(address) = watcher.caller.address() {
            self.by_caller.insert(address, self.last);
        }
        self.groups.entry(watcher.prefix.clone()).or_default().insert(&watcher, self.last);
        self.all.insert(self.last, watcher);
    }

    pub(super) fn remove(&mut self, node: NodeId, id: u64) -> Option<Watcher> {
        let number = self.by_caller.remove(&(node, id))?;
        let watcher = self.all.remove(&number)?;
        if self.groups.get_mut(&watcher.prefix).is_some_and(|group| group.remove(&watcher, number)) {
            self.groups.remove(&watcher.prefix);
        }
        Some(watcher)
    }

    /// The watch of a request.
    pub(super) fn get(&self, address: (NodeId, u64)) -> Option<&Watcher> {
        self.all.get(self.by_caller.get(&address)?)
    }

    /// Removes the watches of a client's process.
    pub(super) fn forget(&mut self, node: NodeId) {
        let calls: Vec<_> = self.by_caller.range((node, 0)..=(node, u64::MAX)).map(|((_, id), _)| *id).collect();
        for id in calls {
            self.remove(node, id);
        }
    }

    /// Removes and returns all watchers, because the server cannot continue their watches.
    pub(super) fn take_all(&mut self) -> Vec<Watcher> {
        let all = std::mem::take(&mut self.all).into_values().collect();
        *self = Self { last: self.last, ..Self::default() };
        all
    }

    /// Removes and returns the watchers of the keys with a prefix.
    pub(super) fn take_below(&mut self, prefix: &str) -> Vec<Watcher> {
        let below = self.all.values().filter(|watcher| watcher.prefix.starts_with(prefix));
        let addresses: Vec<_> = below.filter_map(|watcher| watcher.caller.address()).collect();
        addresses.into_iter().filter_map(|(node, id)| self.remove(node, id)).collect()
    }

    /// The watchers that a change may affect, in the order of their creation.
    pub(super) fn affected_by(&self, change: &Change) -> Vec<&Watcher> {
        let mut numbers = Vec::new();
        let objects = [&change.before, &change.after];
        for group in prefixes(&change.key).filter_map(|prefix| self.groups.get(prefix)) {
            numbers.extend_from_slice(&group.any);
            for ((_, pointer), by_value) in TRIGGERS.into_iter().zip(&group.by_field) {
                for object in objects.into_iter().flatten().filter(|_| !by_value.is_empty()) {
                    numbers.extend(by_value.get(object.text(pointer)).into_iter().flatten());
                }
            }
        }
        numbers.sort_unstable();
        numbers.dedup();
        numbers.iter().filter_map(|number| self.all.get(number)).collect()
    }

    /// The number of open watches.
    pub(super) fn len(&self) -> usize {
        self.all.len()
    }
}

/// The prefixes of a key such as `/registry/pods/dev/web`, the longest first: `/registry/pods/dev/` and
/// `/registry/pods/`.
fn prefixes(key: &str) -> impl Iterator<Item = &str> {
    let mut rest = key;
    std::iter::from_fn(move || {
        rest = rest.strip_suffix('/').unwrap_or(rest);
        rest = &rest[..=rest.bytes().rposition(|byte| byte == b'/')?];
        (rest.len() > REGISTRY.len()).then_some(rest)
    })
}
