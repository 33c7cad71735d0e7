//! The cache of an informer: the objects of a kind, with indexes.

use super::Change;
use super::pods::Tally;
use crate::store::Store;
use kube_api::Object;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

/// `namespace/name`, or only the name of a cluster-scoped object.
pub type Key = Arc<str>;

/// The key of an object.
pub fn key(object: &Object) -> Key {
    join(object.namespace(), object.name())
}

/// The key of an object. `namespace` is empty for a cluster-scoped one.
pub fn join(namespace: &str, name: &str) -> Key {
    joined(namespace, name).into()
}

/// The text of a key, for a search.
fn joined<'a>(namespace: &str, name: &'a str) -> Cow<'a, str> {
    if namespace.is_empty() { name.into() } else { [namespace, "/", name].concat().into() }
}

/// Splits a key into namespace and name.
pub fn split(key: &str) -> (&str, &str) {
    key.split_once('/').unwrap_or(("", key))
}

type Index = BTreeMap<String, BTreeSet<Key>>;

/// The objects of a kind.
#[derive(Clone, Debug, Default)]
pub struct Cache {
    objects: Store,
    /// Whether it has the following indexes and tallies.
    is_indexed: bool,
    by_owner: Index,
    by_node: Index,
    /// The numbers of pods that each owner controls, by the owner's UID.
    tallies: BTreeMap<String, Vec<Tally>>,
    /// The UIDs of objects that a response reported as deleted before the watch did. Older events must not restore
    /// them.
    gone: BTreeMap<Key, String>,
}

impl Cache {
    /// An empty cache. Only an indexed one finds and counts objects by owner and node.
    pub(super) fn new(is_indexed: bool) -> Self {
        Self { is_indexed, ..Self::default() }
    }

    pub fn get(&self, namespace: &str, name: &str) -> Option<&Object> {
        // Most kinds have no objects.
        if self.is_empty() { None } else { self.by_key(&joined(namespace, name)) }
    }

    pub fn by_key(&self, key: &str) -> Option<&Object> {
        self.objects.get(key)
    }

    /// All objects, in the order of their keys.
    pub fn all(&self) -> impl Iterator<Item = &Object> {
        self.objects.iter().map(|(_, object)| object)
    }

    pub fn len(&self) -> usize {
        self.objects.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn in_namespace<'a>(&'a self, namespace: &'a str) -> impl Iterator<Item = &'a Object> + 'a {
        // An empty cache needs no allocation for the prefix.
        let prefix = if self.is_empty() { String::new() } else { [namespace, "/"].concat() };
        let later = self.objects.from(Bound::Included(&prefix));
        later.take_while(move |(key, _)| key.starts_with(&prefix)).map(|(_, object)| object)
    }

    /// Objects with this owner.
    pub fn owned_by(&self, uid: &str) -> impl Iterator<Item = &Object> {
        self.indexed(&self.by_owner, uid)
    }

    /// Objects in a namespace without a controller.
    pub fn free_in<'a>(&'a self, namespace: &'a str) -> impl Iterator<Item = &'a Object> + 'a {
        self.owned_by("").filter(move |object| object.namespace() == namespace)
    }

    /// Pods on a node. An empty name stands for pods without a node.
    pub fn on_node(&self, node: &str) -> impl Iterator<Item = &Object> {
        self.indexed(&self.by_node, node)
    }

    /// The numbers of pods that an object controls, for each set of labels.
    pub fn tally(&self, controller: &str) -> &[Tally] {
        debug_assert!(self.is_indexed || self.is_empty());
        self.tallies.get(controller).map_or(&[], Vec::as_slice)
    }

    fn indexed<'a>(&'a self, index: &'a Index, of: &str) -> impl Iterator<Item = &'a Object> + 'a {
        debug_assert!(self.is_indexed || self.is_empty());
        index.get(of).into_iter().flatten().filter_map(|key| self.objects.get(key))
    }

    /// Updates an object, unless a newer state is known. If the object replaces another one with the same name, this
    /// returns two changes: a deletion, which the watch may have missed, and an addition. Upstream, each controller
    /// compares the UIDs (`pkg/controller/replicaset`, `updateRS`).
    pub(super) fn put(&mut self, kind: usize, object: Object) -> Vec<Change> {
        let key = joined(object.namespace(), object.name());
        // The response to a write and its event contain the same object.
        let is_known =
            |old: &Object| old.is(&object) || (old.revision() >= object.revision() && old.uid() == object.uid());
        if self.objects.get(&key).is_some_and(is_known) || self.gone.get(&*key).is_some_and(|uid| uid == object.uid()) {
            return Vec::new();
        }
        let (key, old) = self.objects.insert(&key, object.clone());
        self.reindex(&key, old.as_ref(), Some(&object));
        if old.as_ref().is_some_and(|old| old.uid() != object.uid()) {
            return vec![Change { kind, old, new: None }, Change { kind, old: None, new: Some(object) }];
        }
        vec![Change { kind, old, new: Some(object) }]
    }

    /// Removes an object after a watch event.
    pub(super) fn remove(&mut self, kind: usize, object: Object) -> Option<Change> {
        let key = key(&object);
        self.gone.remove(&key);
        let known = self.objects.get(&key)?;
        if known.uid() != object.uid() {
            return None;
        }
        self.take_out(&key);
        Some(Change { kind, old: Some(object), new: None })
    }

    /// Removes an object after a response. The watch will also report the deletion.
    pub(super) fn removed_by_answer(&mut self, kind: usize, key: &Key) -> Option<Change> {
        let old = self.take_out(key)?;
        self.gone.insert(key.clone(), old.uid().to_owned());
        Some(Change { kind, old: Some(old), new: None })
    }

    /// Removes all objects that are not in a new list.
    pub(super) fn keep_only(&mut self, kind: usize, seen: &BTreeSet<Key>) -> Vec<Change> {
        self.gone.clear();
        let lost: Vec<Key> =
            self.objects.iter().map(|(key, _)| key).filter(|key| !seen.contains(*key)).cloned().collect();
        let gone = lost.iter().filter_map(|key| self.take_out(key));
        gone.map(|old| Change { kind, old: Some(old), new: None }).collect()
    }

    fn take_out(&mut self, key: &Key) -> Option<Object> {
        let (_, old) = self.objects.remove(key)?;
        self.reindex(key, Some(&old), None);
        Some(old)
    }

    /// Updates the indexes after a change. Most changes affect none of them, and the others usually only one.
    fn reindex(&mut self, key: &Key, old: Option<&Object>, new: Option<&Object>) {
        if !self.is_indexed {
            return;
        }
        let differs =
            |part: &str, field: &str| old.zip(new).is_none_or(|(old, new)| old[part][field] != new[part][field]);
        let is_pod = old.or(new).is_some_and(|object| object.kind() == "Pod");
        let has_other_owners = differs("metadata", "ownerReferences");
        let has_other_node = is_pod && differs("spec", "nodeName");
        let counts_alike = || old.zip(new).is_some_and(|(old, new)| Tally::counts_alike(old, new));
        let has_other_counts = is_pod && (has_other_owners || differs("metadata", "labels") || !counts_alike());
        for (object, is_in) in [(old, false), (new, true)] {
            let Some(object) = object else { continue };
            if has_other_owners {
                self.index_by_owner(key, object, is_in);
            }
            if has_other_node {
                enter(&mut self.by_node, object.text("/spec/nodeName"), key, is_in);
            }
            if has_other_counts {
                self.count(object, is_in);
            }
        }
    }

    fn index_by_owner(&mut self, key: &Key, object: &Object, is_in: bool) {
        let owners = object.list("/metadata/ownerReferences");
        for owner in owners.iter().filter_map(|owner| owner["uid"].as_str()) {
            enter(&mut self.by_owner, owner, key, is_in);
        }
        if object.controller().is_none() {
            enter(&mut self.by_owner, "", key, is_in);
        }
    }

    fn count(&mut self, pod: &Object, is_in: bool) {
        let Some(owner) = pod.controller().and_then(|owner| owner["uid"].as_str()) else { return };
        let tallies = self.tallies.entry(owner.to_owned()).or_default();
        Tally::count(tallies, pod, is_in);
        if tallies.is_empty() {
            self.tallies.remove(owner);
        }
    }
}

fn enter(index: &mut Index, of: &str, key: &Key, is_in: bool) {
    match (index.get_mut(of), is_in) {
        (Some(keys), true) => drop(keys.insert(key.clone())),
        (None, true) => drop(index.entry(of.to_owned()).or_default().insert(key.clone())),
        (Some(keys), false) => {
            keys.remove(key);
            if keys.is_empty() {
                index.remove(of);
            }
        }
        (None, false) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn pod(name: &str, version: u64, node: &str) -> Object {
        json!({ "kind": "Pod", "metadata": { "name": name, "namespace": "dev", "uid": format!("u-{name}"),
            "resourceVersion": version.to_string(), "ownerReferences": [{ "uid": "owner", "controller": true }] },
            "spec": { "nodeName": node } })
        .into()
    }

    #[test]
    fn indexes_and_counts_follow_changes_of_objects() {
        let mut cache = Cache::new(true);
        cache.put(0, pod("a", 1, ""));
        cache.put(0, pod("b", 2, "n1"));
        cache.put(0, pod("a", 3, "n1"));
        let names = |objects: Vec<&Object>| objects.iter().map(|object| object.name().to_owned()).collect::<Vec<_>>();
        assert_eq!(names(cache.on_node("n1").collect()), ["a", "b"]);
        assert_eq!(cache.on_node("").count(), 0);
        assert_eq!(names(cache.owned_by("owner").collect()), ["a", "b"]);
        let all = |cache: &Cache| cache.tally("owner").iter().map(|tally| (tally.all, tally.ready)).collect::<Vec<_>>();
        assert_eq!(all(&cache), [(2, 0)]);
        cache.remove(0, pod("a", 4, "n1"));
        assert_eq!(all(&cache), [(1, 0)]);
        assert_eq!(names(cache.in_namespace("dev").collect()), ["b"]);
        assert_eq!(cache.in_namespace("de").count(), 0);
    }

    #[test]
    fn outdated_events_do_not_change_the_cache() {
        let mut cache = Cache::default();
        assert_eq!(cache.put(0, pod("a", 5, "n1")).len(), 1);
        assert!(cache.put(0, pod("a", 5, "n1")).is_empty());
        assert!(cache.put(0, pod("a", 4, "")).is_empty());
        assert!(cache.removed_by_answer(0, &"dev/a".into()).is_some());
        assert!(cache.put(0, pod("a", 6, "n1")).is_empty(), "it was deleted already");
        assert!(cache.remove(0, pod("a", 7, "n1")).is_none());
        assert_eq!(cache.put(0, pod("a", 9, "n1")).len(), 1, "another one of the same name");
    }
}
