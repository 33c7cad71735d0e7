//! Standing faults on stored disks. Those that are files or objects need nothing here.

use crate::World;
use crate::cluster::{Cluster, LEARNER_NAME};
use kube_cluster::{BALANCER, MACHINE, RUNTIME};
use machine_api::LEARNER;
use machine_api::node::{ActiveState, Request, Response, Service, UnitVerb};
use protocol::{Fault, Nodes};
use sim::Power;

/// The processes that a new cluster starts, and that nothing starts again.
const UNSUPERVISED: [&str; 2] = ["kubeadm", BALANCER];

/// The buttons that give a newly started cluster the faults of this one.
pub(super) fn standing(cluster: &Cluster) -> Vec<(String, Fault)> {
    let mut faults = Vec::new();
    for (node, condition) in cluster.conditions() {
        let name = cluster.name_of(node);
        let is_off = name.strip_prefix(MACHINE).is_some_and(|machine| !cluster.has_power(machine));
        let candidates = [
            (Fault::CutOff, condition.cut_outgoing && condition.cut_incoming),
            (Fault::CutOutgoing, condition.cut_outgoing && !condition.cut_incoming),
            (Fault::CutIncoming, condition.cut_incoming && !condition.cut_outgoing),
            (Fault::SlowDisk, condition.slow_disk),
            (Fault::StopClock, condition.stopped_clock),
            (Fault::Pause, cluster.sim.power(node) == Some(Power::Paused)),
            (Fault::Kill, UNSUPERVISED.contains(&name) && !cluster.is_running(node)),
            (Fault::Stop, is_off || is_stopped_service(cluster, name)),
        ];
        faults.extend(candidates.into_iter().filter(|(_, stands)| *stands).map(|(fault, _)| (name.to_owned(), fault)));
    }
    faults
}

/// The service that a process is, and its node.
fn service(name: &str) -> Option<(Service, &str)> {
    let kubelet = name.strip_prefix("kubelet ").map(|node| (Service::Kubelet, node));
    kubelet.or_else(|| name.strip_prefix(RUNTIME).map(|node| (Service::Containerd, node)))
}

fn is_stopped_service(cluster: &Cluster, name: &str) -> bool {
    let Some((service, node)) = service(name).filter(|(_, node)| cluster.has_power(node)) else { return false };
    let status = cluster.answer(&format!("systemd {node}"), &Request::Status(service));
    matches!(status, Some(Response::Status(status)) if status.state == ActiveState::Inactive)
}

pub(super) fn cuts(cluster: &Cluster) -> Vec<(String, String)> {
    let name = |node| cluster.name_of(node).to_owned();
    cluster.sim.network().cuts().map(|(from, to)| (name(from), name(to))).collect()
}

pub(crate) fn restore_cuts(cluster: &mut Cluster, cuts: &[(String, String)]) {
    for (from, to) in cuts {
        let address = |name: &str| if name == LEARNER_NAME { Some(LEARNER) } else { cluster.node(name) };
        if let Some((from, to)) = address(from).zip(address(to)) {
            cluster.fault(&sim::Fault::Cut { from, to });
        }
    }
}

/// Whether a fault has to wait during the start. Only a running process can be paused, and the static pods that have
/// outlived the kubelet of a control plane need it to start again.
pub(crate) fn must_wait(world: &World, name: &str, fault: Fault) -> bool {
    service(name).is_some_and(|(_, node)| Nodes::is_control_plane(node))
        || matches!(fault, Fault::Pause | Fault::StopClock) && world.running(name).is_none()
}

pub(crate) fn restore(world: &mut World, name: &str, fault: Fault) {
    match (fault, name.strip_prefix(MACHINE).zip(world.supervision)) {
        // The process has not been started.
        (Fault::Kill, _) => {}
        (Fault::Stop, Some((node, supervision))) => (supervision.switch)(world, node, fault),
        (Fault::Stop, None) => {
            world.records.journal.press(world.now(), name, fault);
            world.systemctl(name, UnitVerb::Stop);
        }
        _ => world.press(name, fault),
    }
}
