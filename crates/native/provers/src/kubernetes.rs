//! Worlds with a Kubernetes cluster.

use protocol::{EtcdRelease, Nodes};
use world::{Maker, World, WorldSetup};

/// A cluster in kubeadm's layout with a control plane node and two workers, whose processes have just started.
pub fn world(seed: u64) -> World {
    of_nodes(seed, Nodes::FEW)
}

/// A cluster with these nodes.
pub fn of_nodes(seed: u64, nodes: Nodes) -> World {
    of_nodes_on(seed, nodes, None, &machine::maker())
}

/// The same with other machines, for a session that may name its release of etcd.
pub fn of_nodes_on(seed: u64, nodes: Nodes, release: Option<EtcdRelease>, machines: &Maker) -> World {
    placed(seed, &WorldSetup::of_nodes(nodes).with_etcd(release), kube_cluster::Layout::of(nodes), machines)
}

/// The nodes of such a cluster before `kubeadm` has run.
pub fn bare_nodes(seed: u64, nodes: Nodes, release: Option<EtcdRelease>, machines: &Maker) -> World {
    let setup = WorldSetup::bare_nodes(nodes).with_etcd(release);
    let mut world = World::new(seed, &setup, machines);
    let layout = kube_cluster::Layout { set_up: false, ..kube_cluster::Layout::of(nodes) };
    world.place(kube_cluster::placed(&world.etcd(), setup.epoch, layout));
    world
}

/// A cluster with these nodes, in which three pods of the Deployment `web` are running.
///
/// # Errors
/// If it does not become idle.
pub fn at_work(seed: u64, nodes: Nodes) -> Result<World, String> {
    World::at_work(seed, nodes, &machine::maker(), world::Kubernetes::kubeadm())
}

/// Like [`at_work`], with a Service.
pub fn serving(seed: u64, nodes: Nodes) -> Result<World, String> {
    World::serving(seed, nodes, &machine::maker(), world::Kubernetes::kubeadm())
}

/// A cluster with one control plane node and `workers` workers.
pub fn with_workers(seed: u64, workers: u32) -> World {
    placed(
        seed,
        &WorldSetup::of_nodes(Nodes::FEW),
        kube_cluster::Layout { workers, ..kube_cluster::Layout::of(Nodes::FEW) },
        &machine::maker(),
    )
}

fn placed(seed: u64, setup: &WorldSetup, layout: kube_cluster::Layout, machines: &Maker) -> World {
    let mut world = World::new(seed, setup, machines);
    world.wait_until_settled(30_000_000);
    world.place(kube_cluster::placed(&world.etcd(), setup.epoch, layout));
    world
}
