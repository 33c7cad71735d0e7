//! Creates the components of a world with Kubernetes.
//!
//! Only [`Kubernetes`] refers to them, so the wasm module for worlds with only etcd is linked without them.

use super::switched_off::SwitchedOff;
use crate::World;
use crate::cluster::Cluster;
use crate::cluster::quiet::written;
use crate::cluster::registry::{object, read, store};
use kube_api::{Object, pods};
use protocol::{Nodes, PodPhase};

/// Adds the components of a cluster with these nodes to a world that already has their etcd members.
pub type Components = fn(&mut World, Nodes);

/// The functions needed for a world with Kubernetes.
#[derive(Clone, Copy)]
pub struct Kubernetes {
    pub(crate) components: Components,
    /// The components on nodes that are not set up yet.
    pub(crate) bare: Components,
    /// Adds the components without starting them. Returns the names and addresses of those that would have started.
    pub(crate) stopped_components: fn(&mut World) -> Vec<(String, sim::NodeId)>,
    pub(crate) switched_off: &'static SwitchedOff,
    /// Creates the initial workload of a cluster.
    pub(crate) workload: Components,
    /// Creates the initial workload with a Service.
    pub(crate) exposed_workload: Components,
    /// Whether every node is ready and all containers are running.
    pub(crate) is_ready: fn(&World) -> bool,
    /// The time of the last write to the cluster after a record of the trace. Advances the record.
    pub last_write: fn(&World, &mut u64) -> Option<u64>,
}

impl Kubernetes {
    /// Clusters in kubeadm's layout.
    pub fn kubeadm() -> Self {
        Self {
            components: |world, nodes| place(world, kube_cluster::Layout::of(nodes)),
            bare: |world, nodes| {
                place(world, kube_cluster::Layout { set_up: false, ..kube_cluster::Layout::of(nodes) })
            },
            stopped_components: place_stopped,
            switched_off: &SwitchedOff::KUBEADM,
            workload: |world, nodes| world.place(kube_cluster::workload(world.cluster.epoch(), nodes, false)),
            exposed_workload: |world, nodes| world.place(kube_cluster::workload(world.cluster.epoch(), nodes, true)),
            is_ready: |world| is_ready(&world.cluster),
            last_write: |world, record| written(&world.cluster, record),
        }
    }
}

pub(super) fn place(world: &mut World, layout: kube_cluster::Layout) {
    let layout = kube_cluster::Layout { revision: world.cluster.setup().revision, ..layout };
    world.place(kube_cluster::placed(&world.etcd(), world.cluster.epoch(), layout));
}

fn place_stopped(world: &mut World) -> Vec<(String, sim::NodeId)> {
    let setup = world.cluster.setup();
    let layout =
        kube_cluster::Layout { set_up: !setup.bare, revision: setup.revision, ..kube_cluster::Layout::of(setup.nodes) };
    let mut placed = kube_cluster::placed(&world.etcd(), setup.epoch, layout);

    let starting = placed.iter().filter(|one| one.starts).map(|one| (one.name.clone(), one.node)).collect();
    placed.iter_mut().for_each(|one| one.starts = false);
    world.place(placed);
    starting
}

/// Whether every node is ready, the Service `kubernetes` has every API server as an endpoint, and every Deployment has
/// its pods.
fn is_ready(cluster: &Cluster) -> bool {
    let Some(store) = store(cluster) else { return false };
    let count = |folder, holds: fn(&Object) -> bool| {
        let found = read(store, folder, 0).0;
        found.iter().all(|kv| object(&kv.value).as_ref().is_some_and(holds)).then_some(found.len())
    };
    let nodes =
        count("/registry/minions/", |node| pods::has_condition(node, "Ready") && !node.flag("/spec/unschedulable"));
    let pods = count("/registry/pods/", |pod| {
        let summary = pods::summary(pod);
        PodPhase::of(pod.text("/status/phase")) == PodPhase::Running && summary.ready == summary.total
    });
    let deployments =
        count("/registry/deployments/", |it| it.number("/spec/replicas") == it.number("/status/availableReplicas"));
    let found = read(store, "/registry/endpointslices/default/kubernetes", 1).0;
    let servers =
        found.first().and_then(|slice| object(&slice.value)).map_or(0, |slice| slice.list("/endpoints").len());
    let planned = cluster.setup().nodes;
    nodes == Some(planned.count() as usize)
        && servers == usize::from(planned.control_planes)
        && pods.is_some()
        && deployments.is_some_and(|count| count > 0)
}
