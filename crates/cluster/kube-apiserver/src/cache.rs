//! The watch cache: all objects under `/registry/` and their latest changes
//! (`staging/src/k8s.io/apiserver/pkg/storage/cacher`). Only etcd's watch changes it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound;
use std::sync::Arc;

use etcd::rpc::KeyValue;
use json::Value;

use crate::codec::{Owner, has_other_format};
use crate::encryption::Encryption;
use crate::meta;
use crate::modes::Modes;
use crate::unreadable::{ReadError, Unreadable};
use kube_api::Object;
use kube_runtime::store::Store;

/// The prefix of the definitions of custom resources.
pub(super) const DEFINITIONS: &str = "/registry/apiextensions.k8s.io/customresourcedefinitions/";

/// The number of changes that are kept for watches that start at an earlier revision.
const MAX_CHANGES: usize = 4_096;

/// A change of an object.
#[derive(Clone, Debug)]
pub(super) struct Change {
    pub(super) revision: i64,
    pub(super) key: Arc<str>,
    /// The old state; `None` if the object is new.
    pub(super) before: Option<Object>,
    /// The new state; `None` if the object was deleted.
    pub(super) after: Option<Object>,
    /// See [`Cache::is_named`].
    pub(super) is_named: bool,
}

/// An object in a pending transaction. Several tasks can write the same object at a time; only one of them succeeds.
#[derive(Clone, Debug)]
struct PendingObject {
    task: u64,
    bytes: etcd::Bytes,
    object: Object,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Cache {
    objects: Store,
    /// The revision up to which the cache is complete.
    revision: i64,
    changes: VecDeque<Change>,
    /// Watches can start after this revision.
    oldest_revision: i64,
    /// The revision to which etcd's history was compacted. Earlier states cannot be listed any more.
    pub(super) compacted: i64,
    /// Objects that this server has written but not yet received from the watch, so that their JSON need not be parsed
    /// again.
    pending: BTreeMap<String, Vec<PendingObject>>,
    /// The roles that bindings grant to users, until a role or binding changes.
    granted: BTreeMap<String, Grants>,
    /// Whether the cache has held an object with each of the [`RARE`] prefixes since the last list.
    has_rare: [bool; RARE.len()],
    /// The enabled authorizers.
    pub(super) modes: Modes,
    encryption: Arc<Encryption>,
    /// Keys of objects that the server would encrypt or encode differently, so they are written even if they do not
    /// change.
    stale: BTreeSet<String>,
    /// These keys keep their last readable object.
    pub(super) unreadable: Unreadable,
    unnamed: BTreeSet<String>,
}

/// The maximum number of users with cached roles.
const MAX_CACHED_GRANTS: usize = 1_024;

/// Whether a key belongs to a role or binding.
fn is_policy(key: &str) -> bool {
    let folders = ["clusterroles/", "clusterrolebindings/", "roles/", "rolebindings/"];
    key.strip_prefix("/registry/").is_some_and(|rest| folders.iter().any(|folder| rest.starts_with(folder)))
}

/// The key prefixes of webhook configurations, admission policies and quotas. Most clusters have none, so their writes
/// need not search for one.
const RARE: [&str; 3] = ["/registry/mutating", "/registry/validating", "/registry/resourcequotas/"];

/// The key prefixes of what the creation of a Service and an eviction also store.
const SIDE_WRITES: [&str; 2] = ["/registry/ipaddresses/", "/registry/poddisruptionbudgets/"];

/// The roles that bindings grant to a user.
#[derive(Clone, Debug, Default)]
pub(crate) struct Grants {
    pub(super) roles: Vec<Object>,
    /// Missing roles of bindings, in the words of the error.
    pub(super) missing: Vec<String>,
}

impl Cache {
    /// An empty cache with these settings.
    pub(super) fn new(modes: Modes, encryption: Arc<Encryption>) -> Self {
        Self { modes, encryption, ..Self::default() }
    }

    pub(super) fn revision(&self) -> i64 {
        self.revision
    }

    /// Records that there are no further changes up to `revision`.
    pub(super) fn advance(&mut self, revision: i64) {
        self.revision = self.revision.max(revision);
    }

    pub(super) fn get(&self, key: &str) -> Option<&Object> {
        self.objects.get(key)
    }

    /// `false` if there is certainly no webhook and no admission policy.
    pub(super) fn may_have_dynamic_admission(&self) -> bool {
        matches!(self.has_rare, [true, _, _] | [_, true, _])
    }

    /// `false` if there is certainly no ResourceQuota.
    pub(super) fn may_have_quotas(&self) -> bool {
        matches!(self.has_rare, [_, _, true])
    }

    fn note_rare(&mut self, key: &str) {
        self.has_rare.iter_mut().zip(RARE).for_each(|(has, prefix)| *has |= key.starts_with(prefix));
    }

    /// The cached roles of a user.
    pub(super) fn grants(&self, key: &str) -> Option<&Grants> {
        self.granted.get(key)
    }

    /// Caches the roles of a user.
    pub(super) fn set_grants(&mut self, key: String, grants: Grants) {
        if self.granted.len() >= MAX_CACHED_GRANTS {
            self.granted.clear();
        }
        self.granted.insert(key, grants);
    }

    /// The objects whose keys begin with `prefix`, in order, beginning after the key `after`.
    pub(super) fn range<'a, 'b>(
        &'a self,
        prefix: &'b str,
        after: &'b str,
    ) -> impl Iterator<Item = (&'a str, &'a Object)> + use<'a, 'b> {
        let from = if after.is_empty() { Bound::Included(prefix) } else { Bound::Excluded(after) };
        let pairs = self.objects.from(from).map(|(key, object)| (&**key, object));
        pairs.take_while(move |(key, _)| key.starts_with(prefix))
    }

    /// The objects whose keys begin with `prefix`, as they were at `revision`; `None` if that revision was compacted.
    pub(super) fn at<'a>(&'a self, revision: i64, prefix: &str) -> Option<BTreeMap<&'a str, &'a Object>> {
        let changes: Vec<&Change> =
            self.changes_since(revision, prefix).filter(|_| revision >= self.compacted)?.collect();
        let mut objects: BTreeMap<&str, &Object> = self.range(prefix, "").collect();
        for change in changes.into_iter().rev() {
            match &change.before {
                Some(before) => objects.insert(&change.key, before),
                None => objects.remove(&*change.key),
            };
        }
        Some(objects)
    }

    /// New objects in pending transactions whose keys begin with `prefix`.
    pub(super) fn pending_objects<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = &'a Object> {
        let from = (Bound::Included(prefix), Bound::Unbounded);
        let sent = self.pending.range::<str, _>(from).take_while(move |(key, _)| key.starts_with(prefix));
        let new = sent.filter(|(key, _)| self.objects.get(key).is_none());
        new.filter_map(|(_, all)| all.first()).map(|pending| &pending.object)
    }

    /// Records the object of a pending transaction.
    pub(super) fn add_pending(&mut self, key: &str, task: u64, bytes: etcd::Bytes, object: Object) {
        self.pending.entry(key.to_owned()).or_default().push(PendingObject { task, bytes, object });
    }

    /// Removes the object of a failed transaction.
    pub(super) fn remove_pending(&mut self, key: &str, task: u64) {
        self.take_pending(key, |pending| pending.task == task);
    }

    fn take_pending(&mut self, key: &str, which: impl Fn(&PendingObject) -> bool) -> Option<PendingObject> {
        let all = self.pending.get_mut(key)?;
        let found = all.iter().position(which).map(|index| all.remove(index));
        if all.is_empty() {
            self.pending.remove(key);
        }
        found
    }

    /// The object that a task has stored at `revision`, even if the watch has not sent it yet.
    pub(super) fn written_object(&mut self, key: &str, task: u64, revision: i64) -> Object {
        if let Some(object) = self.objects.get(key).filter(|object| object.revision() == revision) {
            return object.clone();
        }
        let mut written = self.pending.get_mut(key).into_iter().flatten();
        if let Some(pending) = written.find(|pending| pending.task == task) {
            set_resource_version(&mut pending.object, revision);
            return pending.object.clone();
        }
        // The watch has already sent a later change of another client.
        let mut changes = self.changes.iter().rev();
        let found = changes.find(|change| change.revision == revision && *change.key == *key);
        found.and_then(|change| change.after.clone()).unwrap_or_else(|| Value::Null.into())
    }

    /// Replaces the content with a list at `revision`.
    pub(super) fn replace(&mut self, kvs: &[KeyValue], revision: i64) {
        self.stale.clear();
        self.unreadable = Unreadable::default();
        self.unnamed.clear();
        self.objects = Store::default();
        self.has_rare = Default::default();
        // Custom resources are decoded with their definitions.
        let (definitions, others): (Vec<_>, Vec<_>) =
            kvs.iter().partition(|kv| kv.key.starts_with(DEFINITIONS.as_bytes()));
        for kv in definitions.into_iter().chain(others) {
            let (key, Some(object)) = (kv.key.to_lossy(), self.read(kv)) else { continue };
            self.note_rare(&key);
            self.objects.insert(&key, object);
        }
        self.changes.clear();
        self.pending.clear();
        self.granted.clear();
        self.revision = revision;
        self.oldest_revision = revision;
    }

    /// Applies an event from etcd. Returns the change, or `None` if the value is not an object.
    pub(super) fn apply(&mut self, event: &etcd::rpc::Event) -> Option<Change> {
        let kv = &event.kv;
        self.advance(kv.mod_revision);
        let key = String::from_utf8_lossy(&kv.key);
        self.unreadable.remove(&key);
        if is_policy(&key) {
            self.granted.clear();
        }
        let change = if event.r#type == etcd::rpc::EventType::Delete {
            let (key, before) = self.objects.remove(&key)?;
            self.stale.remove(&*key);
            let is_named = !self.unnamed.remove(&*key);
            Change { revision: kv.mod_revision, key, before: Some(before), after: None, is_named }
        } else {
            let known = self.take_pending(&key, |pending| pending.bytes == kv.value);
            let after = match known {
                Some(pending) => {
                    self.stale.remove(&*key);
                    with_resource_version(pending.object, kv.mod_revision)
                }
                None => {
                    let object = self.read(kv)?;
                    if matches!(Owner::of(&key), Some(Owner::BuiltIn(resource)) if has_other_format(resource, &kv.value))
                    {
                        self.stale.insert(key.to_string());
                    }
                    object
                }
            };
            let (key, before) = self.objects.insert(&key, after.clone());
            if before.is_none() {
                self.note_rare(&key);
            }
            Change { revision: kv.mod_revision, is_named: self.is_named(&key), key, before, after: Some(after) }
        };
        if self.changes.len() == MAX_CHANGES
            && let Some(forgotten) = self.changes.pop_front()
        {
            self.oldest_revision = forgotten.revision;
        }
        self.changes.push_back(change.clone());
        Some(change)
    }

    /// The changes after `revision` to keys that begin with `prefix`. Returns `None` if some of them are no longer
    /// kept.
    pub(super) fn changes_since<'a, 'b>(
        &'a self,
        revision: i64,
        prefix: &'b str,
    ) -> Option<impl Iterator<Item = &'a Change> + use<'a, 'b>> {
        if revision < self.oldest_revision {
            return None;
        }
        let first = self.changes.partition_point(|change| change.revision <= revision);
        Some(self.changes.range(first..).filter(move |change| change.key.starts_with(prefix)))
    }

    /// Replaces the encryption configuration. Returns whether that may change which values can be read.
    pub(super) fn set_encryption(&mut self, encryption: Arc<Encryption>) -> bool {
        let keys = self.range("/registry/", "").map(|(key, _)| key);
        let stale: Vec<String> =
            keys.filter(|key| !self.encryption.writes_like(&encryption, key)).map(str::to_owned).collect();
        self.stale.extend(stale);

        let loses_key = self.stale.iter().any(|key| !encryption.reads_all_of(&self.encryption, key));
        self.encryption = encryption;
        loses_key || !self.unreadable.is_empty()
    }

    /// Whether the server would now store an object differently.
    pub(super) fn is_stale(&self, key: &str) -> bool {
        self.stale.contains(key)
    }

    /// Whether an object has a name, and a namespace if it needs one. The real cache drops the others, so no watch
    /// gets them.
    pub(super) fn is_named(&self, key: &str) -> bool {
        !self.unnamed.contains(key)
    }

    fn read(&mut self, kv: &KeyValue) -> Option<Object> {
        let key = kv.key.to_lossy();
        let object = match Owner::of(&key) {
            Some(owner) => {
                self.decode(owner, &key, &kv.value).map_err(|error| self.unreadable.add(key.clone(), error)).ok()?
            }
            // The servers' own keys, by which they find each other.
            None => kube_api::stored::read(&kv.value).filter(Value::is_object)?.into(),
        };
        Some(with_resource_version(object, kv.mod_revision))
    }

    fn decode(&mut self, owner: Owner, key: &str, stored: &[u8]) -> Result<Object, ReadError> {
        let (bytes, is_stale) = match self.encryption.decrypt(key, stored) {
            // The server does not encrypt what it writes along with another object.
            Err(_)
                if SIDE_WRITES.iter().any(|prefix| key.starts_with(prefix))
                    && kube_api::stored::deferred(stored).is_some() =>
            {
                (stored.into(), true)
            }
            result => result.map_err(ReadError::Decrypt)?,
        };
        let definition = match owner {
            Owner::Custom { group, plural } => self.get(&format!("{DEFINITIONS}{plural}.{group}")),
            Owner::BuiltIn(_) => None,
        };
        let object = Object::from(owner.decode(&bytes, definition).map_err(ReadError::Decode)?);

        let (namespace, _) = owner.names_in(key);
        let is_unnamed = object.name().is_empty() || object.namespace().is_empty() && !namespace.is_empty();
        for (keys, belongs) in [(&mut self.stale, is_stale), (&mut self.unnamed, is_unnamed)] {
            if belongs {
                keys.insert(key.to_owned());
            } else {
                keys.remove(key);
            }
        }
        Ok(object)
    }

    /// The oldest revision after which a watch can start.
    pub(super) fn oldest_revision(&self) -> i64 {
        self.oldest_revision
    }
}

/// Sets the resource version of an object. It is etcd's revision, so it is not part of the stored JSON.
pub(super) fn with_resource_version(mut object: Object, revision: i64) -> Object {
    set_resource_version(&mut object, revision);
    object
}

fn set_resource_version(object: &mut Object, revision: i64) {
    if object.revision() != revision {
        object.change(|value| {
            if let Some(metadata) = value.get_mut("metadata").and_then(Value::as_object_mut) {
                meta::set_resource_version(metadata, revision);
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::Cache;
    use json::json;

    #[test]
    fn response_to_a_write_contains_the_object_of_that_request() {
        let mut cache = Cache::default();
        for (task, replicas) in [(1, 3), (2, 4)] {
            let object = json!({ "metadata": { "name": "web" }, "spec": { "replicas": replicas } });
            cache.add_pending("/registry/x/web", task, object.to_string().into(), object.into());
        }
        let won = cache.written_object("/registry/x/web", 1, 7);
        assert_eq!((won.number("/spec/replicas"), won.revision()), (Some(3), 7));
        cache.remove_pending("/registry/x/web", 2);
        cache.remove_pending("/registry/x/web", 1);
        assert!(cache.pending.is_empty(), "what is over is forgotten");
    }
}
