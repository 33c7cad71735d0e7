//! A cluster that kubeadm has installed without its add-ons, and whose components were then switched off. The world does
//! this itself, because a script would have to download `kubectl`, `etcdctl` and more before the first prompt.

use super::kubernetes::place;
use crate::World;
use crate::cluster::registry::{stored, stored_revision};
use crate::processes::supervised::PARKED;
use etcd::rpc::{CompactionRequest, DeleteRangeRequest, Request};
use kube_cluster::Layout;
use machine_api::MANIFESTS;
use machine_api::node::UnitVerb;
use protocol::{Fault, Nodes};

/// The steps that bring such a cluster about.
pub(crate) struct SwitchedOff {
    pub install: crate::Components,
    pub is_installed: fn(&World) -> bool,
    /// In order, each with the seconds that it needs to take effect.
    pub shutdown: &'static [(crate::Components, u64)],
}

impl SwitchedOff {
    pub const KUBEADM: Self = Self {
        install,
        is_installed,
        shutdown: &[
            (stop_kubernetes, 10),
            (forget_processes, 1),
            (compact, 1),
            (stop_etcd, 10),
            (stop_last_kubelet, 1),
        ],
    };
}

fn install(world: &mut World, nodes: Nodes) {
    place(world, Layout { has_addons: false, ..Layout::of(nodes) });

    for addon in kube_cluster::addons(world.cluster.setup().revision) {
        let path = format!("{PARKED}/{}.yaml", addon["metadata"]["name"].text());
        world.machine.write(&path, yaml::write(&addon).as_bytes());
    }
}

/// Whether the controllers have done all that a pod needs, so that pods can run without them.
fn is_installed(world: &World) -> bool {
    let accepts_pods = |value: &[u8]| {
        let Some(node) = kube_api::stored::read(value) else { return false };
        let mut taints = node["spec"]["taints"].as_array().into_iter().flatten();
        !node["spec"]["podCIDR"].is_null() && !taints.any(|taint| taint["key"].text() == "node.kubernetes.io/not-ready")
    };
    let nodes = stored(&world.cluster, "/registry/minions/");
    let needed = ["/registry/serviceaccounts/default/default", "/registry/configmaps/default/kube-root-ca.crt"];

    world.running("kubeadm").is_none()
        && nodes.len() == world.cluster.setup().nodes.count() as usize
        && nodes.iter().all(|node| accepts_pods(&node.value))
        && needed.iter().all(|key| !stored(&world.cluster, key).is_empty())
}

/// Stops everything but etcd and its kubelet.
fn stop_kubernetes(world: &mut World, nodes: Nodes) {
    for worker in 1..nodes.count() {
        stop_kubelet(world, &nodes.name(worker));
    }
    park(world, &["kube-scheduler", "kube-controller-manager", "kube-apiserver"]);
}

/// Removes the mirror pods, and the Leases for which the next scheduler and controller manager would wait.
fn forget_processes(world: &mut World, _: Nodes) {
    for folder in ["/registry/pods/", "/registry/leases/kube-system/kube-"] {
        for found in stored(&world.cluster, folder) {
            send_to_etcd(world, DeleteRangeRequest { key: found.key, ..DeleteRangeRequest::default() }.into());
        }
    }
}

fn compact(world: &mut World, _: Nodes) {
    let revision = stored_revision(&world.cluster);
    send_to_etcd(world, CompactionRequest { revision, physical: false }.into());
}

fn stop_etcd(world: &mut World, _: Nodes) {
    park(world, &["etcd"]);
}

fn stop_last_kubelet(world: &mut World, _: Nodes) {
    stop_kubelet(world, Nodes::FIRST);
}

fn stop_kubelet(world: &mut World, node: &str) {
    let kubelet = format!("kubelet {node}");
    world.records.journal.control(world.now(), &kubelet, Fault::Stop);
    world.systemctl(&kubelet, UnitVerb::Stop);
}

/// Takes manifests out of the kubelet's folder, as `mv` would, so that the kubelet ends their pods.
fn park(world: &mut World, programs: &[&str]) {
    for program in programs {
        world.move_file(&format!("{MANIFESTS}/{program}.yaml"), &format!("{PARKED}/{program}.yaml"));
    }

    let remaining = world.manifests(Nodes::FIRST, MANIFESTS);
    world.note_manifests(Some(world.now()), Nodes::FIRST, &remaining);
    world.manifests_changed(Nodes::FIRST, MANIFESTS, remaining);
}

/// No program waits for the response.
fn send_to_etcd(world: &mut World, request: Request) {
    let Some(member) = world.cluster.node(Nodes::FIRST) else { return };
    world.cluster.send_to(member, net::Message::Call { id: 0, token: None, request: request.into() }.into());
}
