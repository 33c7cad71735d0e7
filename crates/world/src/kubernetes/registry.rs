//! Stored nodes, pods and Services, read directly from the memory of an etcd member.

use super::{
    objects::{self, StoredPod},
    services::{self, ServiceEndpoints, ServiceSpec},
};
use crate::cluster::Cluster;
use etcd::{
    Bytes,
    rpc::KeyValue,
    server::Server,
    store::{KeyRange, RangeOptions, Store},
};
use protocol::{KubernetesNews, NodeView, PodPhase, PodView, ServiceView, WORKERS_MAX};
use sorted::SortedMap;

/// The most pods that are reported; the diagram has no room for more.
const PODS_MAX: usize = 240;
/// The most nodes that are reported: all that a session can have.
const NODES_MAX: usize = WORKERS_MAX as usize + 3;

/// The most Services that are reported.
const SERVICES_MAX: usize = 60;

/// The key prefixes of the reported objects.
pub(super) const FOLDERS: [&str; 5] = [
    "/registry/minions/",
    "/registry/pods/",
    "/registry/services/specs/",
    "/registry/endpointslices/",
    "/registry/replicasets/",
];

/// The contents of these prefixes, and the number of pods.
pub(super) type StoredObjects = ([Vec<KeyValue>; 5], u64);

/// The stored objects as last reported.
#[derive(Default)]
pub(super) struct Registry {
    /// The store's revision at the last read.
    revision: i64,
    nodes: SortedMap<Bytes, (i64, NodeView)>,
    pods: SortedMap<Bytes, (i64, StoredPod)>,
    /// The revisions of the ReplicaSets.
    revisions: SortedMap<Bytes, (i64, u32)>,
    service_specs: SortedMap<Bytes, (i64, ServiceSpec)>,
    slices: SortedMap<Bytes, (i64, ServiceEndpoints)>,
    services: Vec<ServiceView>,
    more: u64,
}

/// The store of the most advanced member.
pub(crate) fn store(cluster: &Cluster) -> Option<&Store> {
    let inside = |member: &crate::cluster::Member| cluster.server(member.node).and_then(Server::inside);
    let stores = cluster.members().iter().filter_map(inside).map(|inside| inside.store);
    stores.max_by_key(|store| store.revision())
}

/// The reported objects at a revision, or the current ones if the revision is 0 or compacted.
pub(super) fn stored_objects(store: &Store, revision: i64) -> StoredObjects {
    let limits = [NODES_MAX, PODS_MAX, SERVICES_MAX, SERVICES_MAX, PODS_MAX];
    let mut pods = 0;
    let mut at = |index: usize| {
        let (kvs, count) = read_at(store, FOLDERS[index], limits[index], revision);
        pods = if index == 1 { count } else { pods };
        kvs
    };
    let all = [at(0), at(1), at(2), at(3), at(4)];
    (all, pods)
}

/// The first keys with a prefix, and the number of all of them.
pub(super) fn read(store: &Store, folder: &str, limit: usize) -> (Vec<KeyValue>, u64) {
    read_at(store, folder, limit, 0)
}

fn read_at(store: &Store, folder: &str, limit: usize, revision: i64) -> (Vec<KeyValue>, u64) {
    let mut end = folder.as_bytes().to_vec();
    if let Some(last) = end.last_mut() {
        *last += 1;
    }
    let range = KeyRange::new(&Bytes::from(folder), &Bytes::from(end));
    let options = RangeOptions { limit: limit as i64, ..RangeOptions::default() };
    let then = store.range(&range, RangeOptions { revision, ..options });
    let found = then.or_else(|_| store.range(&range, options)).unwrap_or_default();
    (found.kvs, found.count.unsigned_abs())
}

/// The keys with a prefix, and their values.
pub(crate) fn stored(cluster: &Cluster, folder: &str) -> Vec<KeyValue> {
    store(cluster).map(|store| read(store, folder, 0).0).unwrap_or_default()
}

/// The revision of the store that [`stored`] reads; 0 while no member runs.
pub(crate) fn stored_revision(cluster: &Cluster) -> i64 {
    store(cluster).map_or(0, Store::revision)
}

/// Whether every node is ready, the Service `kubernetes` has every API server as an endpoint, and every Deployment has
/// its pods.
pub(super) fn is_ready(cluster: &Cluster) -> bool {
    let Some(store) = store(cluster) else { return false };
    let count = |folder, holds: fn(&[u8]) -> bool| {
        let found = read(store, folder, 0).0;
        found.iter().all(|kv| holds(&kv.value)).then_some(found.len())
    };
    let nodes = count("/registry/minions/", |value| objects::node(value).is_some_and(|node| node.status == "Ready"));
    let pods = count("/registry/pods/", |value| {
        objects::pod(value).is_some_and(|pod| pod.phase == PodPhase::Running && pod.ready.0 == pod.ready.1)
    });
    let deployments = count("/registry/deployments/", objects::is_available);
    let found = read(store, "/registry/endpointslices/default/kubernetes", 1).0;
    let servers = found.first().map_or(0, |slice| objects::endpoints(&slice.value));
    let planned = cluster.setup().nodes;
    nodes == Some(planned.count() as usize)
        && servers == usize::from(planned.control_planes)
        && pods.is_some()
        && deployments.is_some_and(|count| count > 0)
}

impl Registry {
    /// Changes since the last call; `None` if there are none or no member is available.
    pub fn changes(&mut self, cluster: &Cluster) -> Option<KubernetesNews> {
        let store = store(cluster)?;
        if store.revision() == self.revision {
            return None;
        }
        self.revision = store.revision();
        self.update(stored_objects(store, 0))
    }

    /// Changes since the last call, given the objects that are stored now.
    pub fn update(&mut self, stored: StoredObjects) -> Option<KubernetesNews> {
        let ([nodes, pods, service_specs, slices, replica_sets], count) = stored;
        let mut changes = KubernetesNews::default();
        changes.nodes = update_views(&mut self.nodes, nodes, objects::node, NodeView::part, &mut changes.gone);
        let mut pods =
            update_views(&mut self.pods, pods, objects::stored_pod, |pod| pod.view.part(), &mut changes.gone);
        let mut unnamed = Vec::new();
        // A rollback gives an earlier ReplicaSet a new revision, and does not change its pods.
        if !update_views(&mut self.revisions, replica_sets, objects::revision, |_| String::new(), &mut unnamed)
            .is_empty()
        {
            pods = self.pods.values().map(|(_, pod)| pod.clone()).collect();
        }
        changes.pods = pods.into_iter().map(|pod| self.with_revision(pod)).collect();
        let service_specs = update_views(
            &mut self.service_specs,
            service_specs,
            services::parse_service,
            |_| String::new(),
            &mut unnamed,
        );
        let slices = update_views(&mut self.slices, slices, services::parse_slice, |_| String::new(), &mut unnamed);
        if !(service_specs.is_empty() && slices.is_empty() && unnamed.is_empty()) {
            self.update_services(&mut changes);
        }
        changes.more = count.saturating_sub(PODS_MAX as u64);
        let more = std::mem::replace(&mut self.more, changes.more);
        (changes != KubernetesNews { more, ..KubernetesNews::default() }).then_some(changes)
    }

    fn with_revision(&self, StoredPod { view, replica_set, .. }: StoredPod) -> PodView {
        let key = format!("/registry/replicasets/{}/{replica_set}", view.namespace);
        PodView { revision: self.revisions.get(key.as_bytes()).map_or(0, |(_, revision)| *revision), ..view }
    }

    /// Finds a Service by its name on the diagram.
    pub fn service(&self, part: &str) -> Option<&ServiceView> {
        self.services.iter().find(|service| service.part() == part)
    }

    /// Combines the Services with the endpoints in their EndpointSlices.
    fn update_services(&mut self, changes: &mut KubernetesNews) {
        let declared = |namespace: &str, name: &str| {
            let of = self.pods.get(format!("/registry/pods/{namespace}/{name}").as_bytes());
            of.map_or_else(Vec::new, |(_, pod)| pod.ports.clone())
        };
        let all = self
            .service_specs
            .values()
            .map(|(_, spec)| services::view(spec, self.slices.values().map(|(_, slice)| slice), declared));
        let now: Vec<ServiceView> = all.collect();
        changes.services = now.iter().filter(|view| !self.services.contains(view)).cloned().collect();
        let is_gone = |old: &&ServiceView| !now.iter().any(|view| view.part() == old.part());
        changes.gone.extend(self.services.iter().filter(is_gone).map(ServiceView::part));
        self.services = now;
    }
}

/// Rebuilds the views of changed keys and returns those that differ. Adds the names of removed ones to the list.
fn update_views<V: Clone + PartialEq>(
    known: &mut SortedMap<Bytes, (i64, V)>,
    now: Vec<KeyValue>,
    view: fn(&[u8]) -> Option<V>,
    part: fn(&V) -> String,
    gone: &mut Vec<String>,
) -> Vec<V> {
    let mut changes = Vec::new();
    let mut before = std::mem::take(known);
    for kv in now {
        let old = before.remove(&kv.key);
        if let Some(old) = old.as_ref().filter(|(revision, _)| *revision == kv.mod_revision) {
            known.insert(kv.key, old.clone());
            continue;
        }
        // Data written by hand that is not a valid object is skipped.
        match view(&kv.value) {
            Some(view) => {
                if old.is_none_or(|(_, old)| old != view) {
                    changes.push(view.clone());
                }
                known.insert(kv.key, (kv.mod_revision, view));
            }
            None => gone.extend(old.map(|(_, old)| part(&old))),
        }
    }
    gone.extend(before.iter().map(|(_, (_, view))| part(view)));
    changes
}
