//! Stored nodes, pods and Services, read directly from the memory of an etcd member.

use super::causes::EVENT_READERS_MAX;
use super::objects::{self, StoredPod};
use super::services::{self, ServiceEndpoints, ServiceSpec};
use etcd::{Bytes, rpc::KeyValue, store::Store};
use protocol::decisions::ObjectName;
use protocol::facts::Endpoint;
use protocol::{Election, KubernetesNews, NodeView, Part, PodState, PodView, Program, ServiceView, WORKERS_MAX};
use sorted::{SortedMap, SortedSet};
use std::net::{Ipv4Addr, SocketAddrV4};
use world::cluster::Cluster;
use world::cluster::registry::{self, read, read_at};

/// The most pods that are reported, besides those of the cluster itself.
const PODS_MAX: usize = 1_500;
/// The most nodes that are reported: all that a session can have.
const NODES_MAX: usize = WORKERS_MAX as usize + 3;

/// The most Services that are reported.
const SERVICES_MAX: usize = 60;

/// The key prefixes of the reported objects.
pub(crate) const FOLDERS: [&str; 5] = [
    "/registry/minions/",
    "/registry/pods/",
    "/registry/services/specs/",
    "/registry/endpointslices/",
    "/registry/replicasets/",
];

/// The contents of these prefixes, and the number of further pods.
pub(crate) type StoredObjects = ([Vec<KeyValue>; 5], u64);

/// The stored objects as last reported.
#[derive(Default)]
pub(crate) struct Registry {
    /// The store's revision at the last read.
    revision: i64,
    nodes: SortedMap<Bytes, (i64, NodeView)>,
    pods: SortedMap<Bytes, (i64, StoredPod)>,
    /// The revisions of the ReplicaSets.
    revisions: SortedMap<Bytes, (i64, u32)>,
    service_specs: SortedMap<Bytes, (i64, ServiceSpec)>,
    slices: SortedMap<Bytes, (i64, ServiceEndpoints)>,
    services: Vec<ServiceView>,
    /// The processes that hold a Lease, if there are several control plane nodes.
    leaders: Vec<Part>,
    pub more: u64,
    /// The images whose pods are no stand-ins, because they run as they are described.
    pub described_images: SortedSet<String>,
    /// The pods that have begun to terminate or have gone with the last update, as last seen.
    pub ending: Vec<PodView>,
}

/// The programs of which only one process is active.
const ELECTED: [Program; 2] = [Program::Scheduler, Program::ControllerManager];

/// The process that holds the Lease of a program. Its identity is its host name, an underscore and a UUID.
fn leader(store: &Store, program: Program) -> Option<Part> {
    let (found, _) = read(store, &format!("/registry/leases/kube-system/{}", program.name()), 1);
    let lease = registry::object(&found.first()?.value)?;
    Some(program.on(lease.text("/spec/holderIdentity").split_once('_')?.0))
}

/// The reported objects at a revision, or the current ones if the revision is 0 or compacted.
pub(crate) fn stored_objects(store: &Store, revision: i64) -> StoredObjects {
    let limits = [NODES_MAX, PODS_MAX, SERVICES_MAX, SERVICES_MAX, PODS_MAX];
    let mut pods = 0;
    let mut at = |index: usize| {
        let (kvs, count) = read_at(store, FOLDERS[index], limits[index], revision);
        pods = if index == 1 { count } else { pods };
        kvs
    };
    let mut all = [at(0), at(1), at(2), at(3), at(4)];
    if let Some(last) = all[1].get(PODS_MAX - 1).map(|kv| kv.key.clone()) {
        let (own, _) = read_at(store, "/registry/pods/kube-", PODS_MAX, revision);
        all[1].extend(own.into_iter().filter(|kv| kv.key > last));
    }
    let more = pods.saturating_sub(all[1].len() as u64);
    (all, more)
}

impl Registry {
    /// One that has not seen a store yet.
    pub fn new(described_images: SortedSet<String>) -> Self {
        Self { described_images, ..Self::default() }
    }

    pub fn pod_count(&self) -> usize {
        self.pods.len()
    }

    /// Whether it has not seen a store yet.
    pub fn is_unread(&self) -> bool {
        self.revision == 0
    }

    /// Changes since the last call; `None` if there are none.
    pub fn changes(&mut self, cluster: &Cluster, store: &Store) -> Option<KubernetesNews> {
        if store.revision() == self.revision {
            return None;
        }
        self.revision = store.revision();
        if cluster.setup().nodes.control_planes != 1 {
            self.leaders = ELECTED.into_iter().filter_map(|program| leader(store, program)).collect();
        }
        self.update(stored_objects(store, 0), store, 0)
    }

    /// Changes since the last call, given the objects that are stored now. Events are read at the revision.
    pub fn update(&mut self, stored: StoredObjects, store: &Store, revision: i64) -> Option<KubernetesNews> {
        let ([nodes, pods, service_specs, slices, replica_sets], more) = stored;
        let (nodes, gone_nodes) = update_views(&mut self.nodes, nodes, objects::node);
        let (mut pods, gone_pods) = update_views(&mut self.pods, pods, objects::stored_pod);
        let gone = gone_nodes.iter().map(NodeView::part).chain(gone_pods.iter().map(|pod| pod.view.part())).collect();
        // A rollback gives an earlier ReplicaSet a new revision, and does not change its pods.
        if !update_views(&mut self.revisions, replica_sets, objects::revision).0.is_empty() {
            pods = self.pods.values().map(|(_, pod)| pod.clone()).collect();
        }
        let explained = self.read_events(store, revision);
        pods.retain(|pod| explained.iter().all(|other| other.view != pod.view));
        let pods: Vec<PodView> = pods.into_iter().chain(explained).map(|pod| self.completed(pod)).collect();
        let terminating = pods.iter().filter(|pod| pod.state == PodState::Terminating).cloned();
        self.ending = terminating.chain(gone_pods.into_iter().map(|pod| self.completed(pod))).collect();
        let mut changes = KubernetesNews { nodes, pods, gone, more, ..KubernetesNews::default() };
        let specs = update_views(&mut self.service_specs, service_specs, services::parse_service);
        let slices = update_views(&mut self.slices, slices, services::parse_slice);
        let has_other_pods = !(changes.pods.is_empty() && changes.gone.is_empty());
        if has_other_pods || !(specs.0.is_empty() && specs.1.is_empty() && slices.0.is_empty() && slices.1.is_empty()) {
            self.update_services(&mut changes);
        }
        let more = std::mem::replace(&mut self.more, changes.more);
        (changes != KubernetesNews { more, ..KubernetesNews::default() }).then_some(changes)
    }

    /// The pods whose causes have changed with their events.
    fn read_events(&mut self, store: &Store, revision: i64) -> Vec<StoredPod> {
        let readers = self.pods.values_mut().map(|(_, pod)| pod).filter(|pod| pod.diagnosis.needs_events());
        let readers = readers.take(EVENT_READERS_MAX);
        readers.filter_map(|pod| pod.diagnosis.refresh(store, revision).then(|| pod.clone())).collect()
    }

    fn completed(&self, StoredPod { view, missing_programs, diagnosis, replica_set, .. }: StoredPod) -> PodView {
        let key = format!("/registry/replicasets/{}/{replica_set}", view.namespace);
        let revision = self.revisions.get(key.as_bytes()).map_or(0, |(_, revision)| *revision);
        let is_stand_in = missing_programs.iter().any(|image| !self.described_images.contains(image));
        PodView { revision, cause: diagnosis.cause, is_stand_in, ..view }
    }

    /// Whether one of several schedulers or controller managers is the active one.
    pub fn election(&self, part: &Part) -> Option<Election> {
        let is_candidate = matches!(part, Part::Process(program, Some(_)) if ELECTED.contains(program));
        // Without a Lease, there is no election, or it has not begun.
        let has_lease = self.leaders.iter().any(|leader| leader.program() == part.program());
        (is_candidate && has_lease)
            .then(|| if self.leaders.contains(part) { Election::Active } else { Election::Waits })
    }

    /// The name of the pod with an address.
    pub fn pod_at(&self, ip: Ipv4Addr) -> Option<&str> {
        self.pods.values().find(|(_, pod)| pod.ip == Some(ip)).map(|(_, pod)| pod.view.name.as_str())
    }

    /// Finds a pod.
    pub fn pod(&self, part: &Part) -> Option<PodView> {
        let Part::Pod { namespace, name } = part else { return None };
        let (_, pod) = self.pods.get(format!("/registry/pods/{namespace}/{name}").as_bytes())?;
        Some(self.completed(pod.clone()))
    }

    /// The pods that are bound to a node.
    pub fn pods_on(&self, node: &str) -> Vec<PodView> {
        let bound = self.pods.values().filter(|(_, pod)| pod.view.node == node);
        bound.map(|(_, pod)| self.completed(pod.clone())).collect()
    }

    /// Whether a node is registered and ready.
    pub fn is_node_ready(&self, name: &str) -> bool {
        self.nodes.values().any(|(_, node)| node.name == name && node.is_ready())
    }

    /// The Services as the API has them, without their routing.
    pub fn services(&self) -> &[ServiceView] {
        &self.services
    }

    /// The Service whose visitors go to this address.
    pub fn service_at(&self, address: SocketAddrV4) -> Option<ObjectName> {
        self.service_specs.values().find_map(|(_, spec)| spec.name_at(address))
    }

    /// The endpoints of a Service; `None` if it has no cluster IP, and so no rules.
    pub fn routed_endpoints(&self, service: &ServiceView) -> Option<Vec<Endpoint>> {
        let key = format!("/registry/services/specs/{}/{}", service.namespace, service.name);
        let (_, spec) = self.service_specs.get(key.as_bytes())?;
        spec.routed_endpoints(self.slices.values().map(|(_, slice)| slice))
    }

    /// The pods that have addresses of their own.
    pub fn addresses(&self) -> impl Iterator<Item = (Ipv4Addr, ObjectName)> {
        let owners = self.pods.values().map(|(_, pod)| pod).filter(|pod| pod.owns_ip);
        owners.filter_map(|pod| Some((pod.ip?, ObjectName::new(&pod.view.namespace, &pod.view.name))))
    }

    /// Combines the Services with the endpoints in their EndpointSlices.
    fn update_services(&mut self, changes: &mut KubernetesNews) {
        let declared = |namespace: &str, name: &str| {
            let of = self.pods.get(format!("/registry/pods/{namespace}/{name}").as_bytes());
            of.map_or_else(Vec::new, |(_, pod)| pod.ports.clone())
        };
        let pod_at = |address: &str| {
            let address: Ipv4Addr = address.parse().ok()?;
            self.addresses().find(|(own, _)| *own == address).map(|(_, pod)| pod)
        };
        let all = self.service_specs.values().map(|(written, spec)| {
            services::view(spec, *written, self.slices.values().map(|(_, slice)| slice), declared, pod_at)
        });
        let now: Vec<ServiceView> = all.collect();
        changes.services = now.iter().filter(|view| !self.services.contains(view)).cloned().collect();
        let is_gone = |old: &&ServiceView| !now.iter().any(|view| view.part() == old.part());
        changes.gone.extend(self.services.iter().filter(is_gone).map(ServiceView::part));
        self.services = now;
    }
}

/// Rebuilds the views of changed keys, which are in order. Returns the views that differ, and those that are gone.
fn update_views<V: Clone + PartialEq>(
    known: &mut SortedMap<Bytes, (i64, V)>,
    now: Vec<KeyValue>,
    view: fn(&[u8]) -> Option<V>,
) -> (Vec<V>, Vec<V>) {
    let (mut changes, mut gone) = (Vec::new(), Vec::new());
    let mut before = std::mem::take(known).into_iter().peekable();
    for kv in now {
        while let Some((_, (_, old))) = before.next_if(|(key, _)| *key < kv.key) {
            gone.push(old);
        }
        let mut old = before.next_if(|(key, _)| *key == kv.key).map(|(_, old)| old);
        if let Some(same) = old.take_if(|(revision, _)| *revision == kv.mod_revision) {
            known.insert(kv.key, same);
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
            None => gone.extend(old.map(|(_, old)| old)),
        }
    }
    gone.extend(before.map(|(_, (_, old))| old));
    (changes, gone)
}
