//! The stored objects of the kinds in the view. An object is only parsed again when it has changed.

use crate::stored::causes::{Diagnosis, EVENT_READERS_MAX};
use etcd::{Bytes, rpc::KeyValue, store::Store};
use json::json;
use kube_api::{Object, built_in};
use protocol::Subject;
use sorted::SortedSet;
use world::cluster::registry::{object, read_at};

const DEFINITION: &str = "CustomResourceDefinition";
/// The built-in kinds that the view reads.
const KINDS: &str = "Namespace Node Pod ReplicaSet Deployment StatefulSet DaemonSet Job CronJob ReplicationController \
    Service EndpointSlice Ingress IngressClass NetworkPolicy ConfigMap Secret PersistentVolumeClaim PersistentVolume \
    StorageClass HorizontalPodAutoscaler PodDisruptionBudget ResourceQuota LimitRange ServiceAccount Role RoleBinding \
    ClusterRole ClusterRoleBinding PriorityClass CustomResourceDefinition";
/// The most objects of a kind that are read.
const OBJECTS_MAX: usize = 20_000;

/// An object with its place in etcd.
pub(super) struct Stored {
    pub subject: Subject,
    pub key: Bytes,
    /// The revisions of its creation and of its last change.
    pub created: i64,
    pub revision: i64,
    pub object: Object,
    /// Whether its value is encrypted, so that only its name is known.
    pub is_encrypted: bool,
    /// Empty, except for a pod.
    pub diagnosis: Diagnosis,
}

/// The objects of a kind.
pub(super) struct Folder {
    pub kind: String,
    /// Its name for `kubectl`.
    pub resource: String,
    /// Its name in a request.
    pub plural: String,
    pub is_custom: bool,
    /// With the slash at the end.
    prefix: String,
    /// Sorted by key.
    all: Vec<Stored>,
}

/// The objects as of the last refresh.
#[derive(Default)]
pub(crate) struct Stock {
    revision: i64,
    folders: Vec<Folder>,
    /// The built-in kinds that it reads besides the usual ones.
    further_kinds: Vec<String>,
    /// The servers that programs say they depend on, by the uids of their pods.
    pub peers: Vec<(String, net::Peer)>,
    /// The images whose pods are no stand-ins, because they run as they are described.
    pub described_images: SortedSet<String>,
}

impl Stock {
    pub fn with_kinds(further_kinds: Vec<String>) -> Self {
        Self { further_kinds, ..Self::default() }
    }

    /// Reads the store, and returns whether an object has changed.
    pub fn refresh(&mut self, store: &Store) -> bool {
        if std::mem::replace(&mut self.revision, store.revision()) == store.revision() {
            return false;
        }
        self.read(store, 0)
    }

    /// The objects at a revision, or the present ones if that is 0 or compacted.
    pub fn at(store: &Store, revision: i64) -> Self {
        let mut stock = Self::default();
        stock.read(store, revision);
        stock
    }

    /// The present objects of one built-in kind.
    pub fn of_kind(store: &Store, kind: &str) -> Self {
        let mut stock = Self::default();
        stock.add_built_in(&|other| other == kind);
        for folder in &mut stock.folders {
            folder.refresh(store, 0);
        }
        stock
    }

    /// Applies a write to etcd, which has no value if it is a deletion.
    pub fn put(&mut self, key: &Bytes, value: Option<&Bytes>, revision: i64) {
        let has_key = |folder: &&mut Folder| key.as_slice().starts_with(folder.prefix.as_bytes());
        let Some(folder) = self.folders.iter_mut().find(has_key) else { return };

        let place = folder.all.binary_search_by(|stored| stored.key.cmp(key));
        let create_revision = place.map_or(revision, |at| folder.all.remove(at).created);
        let written = value.cloned().and_then(|value| {
            folder.parse(KeyValue {
                key: key.clone(),
                value,
                create_revision,
                mod_revision: revision,
                ..KeyValue::default()
            })
        });
        if let (Some(stored), Ok(at) | Err(at)) = (written, place) {
            folder.all.insert(at, stored);
        }
    }

    fn read(&mut self, store: &Store, revision: i64) -> bool {
        if self.folders.is_empty() {
            let further = std::mem::take(&mut self.further_kinds);
            let kinds = || KINDS.split(' ').chain(further.iter().map(String::as_str));
            self.add_built_in(&|kind| kinds().any(|wanted| wanted == kind));
        }
        let mut has_changed = false;
        for at in 0..self.folders.len() {
            let Some(folder) = self.folders.get_mut(at).filter(|folder| !folder.is_custom) else { break };
            let is_new = folder.refresh(store, revision);
            has_changed |= is_new;
            if is_new && folder.kind == DEFINITION {
                self.define();
            }
        }
        let custom = self.folders.iter_mut().filter(|folder| folder.is_custom);
        custom.fold(has_changed, |has_changed, folder| folder.refresh(store, revision) | has_changed)
    }

    fn add_built_in(&mut self, is_wanted: &dyn Fn(&str) -> bool) {
        for resource in built_in().into_iter().filter(|one| is_wanted(&one.kind)) {
            let (kind, prefix) = (resource.kind.to_string(), format!("{}/", resource.prefix));
            let (plural, resource) = (resource.plural.to_string(), resource.singular);
            self.add(Folder { kind, resource, plural, is_custom: false, prefix, all: Vec::new() });
        }
    }

    fn add(&mut self, folder: Folder) {
        if self.folder(&folder.kind).is_none() {
            self.folders.push(folder);
        }
    }

    /// Replaces the folders of the custom kinds.
    fn define(&mut self) {
        self.folders.retain(|folder| !folder.is_custom);
        let definitions: Vec<Object> = self.all(DEFINITION).iter().map(|stored| stored.object.clone()).collect();
        for definition in definitions {
            let [group, kind, plural] =
                ["/spec/group", "/spec/names/kind", "/spec/names/plural"].map(|field| definition.text(field));
            let kind = if self.folder(kind).is_some() { format!("{kind}.{group}") } else { kind.to_owned() };
            let (resource, prefix) = (definition.name().to_owned(), format!("/registry/{group}/{plural}/"));
            self.add(Folder { kind, resource, plural: plural.into(), is_custom: true, prefix, all: Vec::new() });
        }
    }

    pub(super) fn folders(&self) -> &[Folder] {
        &self.folders
    }

    pub(super) fn folder(&self, kind: &str) -> Option<&Folder> {
        self.folders.iter().find(|folder| folder.kind == kind)
    }

    /// The object that was written to a key at a revision, if it has been deleted since.
    pub(super) fn deleted_since(&self, key: &str, revision: i64) -> Option<Subject> {
        let subject = self.folders.iter().find_map(|folder| folder.subject_at(key))?;
        (revision <= self.revision && self.get(&subject.kind, &subject.namespace, &subject.name).is_none())
            .then_some(subject)
    }

    /// All objects of a kind.
    pub(super) fn all(&self, kind: &str) -> &[Stored] {
        self.folder(kind).map_or(&[], |folder| &folder.all)
    }

    /// The objects of a kind in a namespace, oldest first; the cluster-scoped ones for an empty name.
    pub(super) fn of(&self, kind: &str, namespace: &str) -> Vec<&Stored> {
        let Some(folder) = self.folder(kind) else { return Vec::new() };
        // The keys of a namespace follow each other.
        let prefix = format!("{}{namespace}{}", folder.prefix, if namespace.is_empty() { "" } else { "/" });
        let first = folder.all.partition_point(|stored| stored.key.as_slice() < prefix.as_bytes());
        let below =
            folder.all[first..].iter().take_while(|stored| stored.key.as_slice().starts_with(prefix.as_bytes()));

        let mut all: Vec<&Stored> = below.filter(|one| one.subject.namespace == namespace).collect();
        all.sort_by_key(|stored| stored.created);
        all
    }

    pub(super) fn get(&self, kind: &str, namespace: &str, name: &str) -> Option<&Stored> {
        let folder = self.folder(kind)?;
        let key = format!("{}{namespace}{}{name}", folder.prefix, if namespace.is_empty() { "" } else { "/" });
        let at = folder.all.binary_search_by(|stored| stored.key.as_slice().cmp(key.as_bytes())).ok()?;
        folder.all.get(at)
    }
}

impl Folder {
    fn refresh(&mut self, store: &Store, revision: i64) -> bool {
        let mut before = std::mem::take(&mut self.all).into_iter().peekable();
        let mut has_changed = false;
        for kv in read_at(store, &self.prefix, OBJECTS_MAX, revision).0 {
            while before.next_if(|old| old.key < kv.key).is_some() {
                has_changed = true;
            }
            let same = before.next_if(|old| old.key == kv.key && old.revision == kv.mod_revision);
            let is_same = same.is_some();
            if let Some(stored) = same.or_else(|| self.parse(kv)) {
                has_changed |= !is_same;
                self.all.push(stored);
            }
        }

        let readers = self.all.iter_mut().filter(|stored| stored.diagnosis.needs_events());
        for pod in readers.take(EVENT_READERS_MAX) {
            has_changed |= pod.diagnosis.refresh(store, revision);
        }
        has_changed || before.next().is_some()
    }

    fn subject_at(&self, key: &str) -> Option<Subject> {
        let path = key.strip_prefix(&self.prefix)?;
        let (namespace, name) = path.split_once('/').unwrap_or(("", path));
        Some(Subject { kind: self.kind.clone(), namespace: namespace.into(), name: name.into() })
    }

    /// `None` for data written by hand that is not an object.
    fn parse(&self, kv: KeyValue) -> Option<Stored> {
        let subject = self.subject_at(std::str::from_utf8(kv.key.as_slice()).ok()?)?;
        let (namespace, name) = (subject.namespace.as_str(), subject.name.as_str());
        let is_encrypted = kv.value.as_slice().starts_with(b"k8s:enc:");
        let named = || Object::from(json!({ "metadata": { "name": name, "namespace": namespace } }));
        let object = if is_encrypted { named() } else { object(&kv.value)? };
        let (created, revision) = (kv.create_revision, kv.mod_revision);
        let is_pod = self.kind == "Pod" && !is_encrypted;
        let diagnosis = if is_pod { Diagnosis::of(&object) } else { Diagnosis::default() };
        Some(Stored { subject, key: kv.key, created, revision, object, is_encrypted, diagnosis })
    }
}
