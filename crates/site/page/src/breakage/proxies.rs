//! Stop and Restart for kube-proxy. A kubelet restarts the process of a pod, so only its DaemonSet can keep it down.

use crate::cluster::Known;
use protocol::{Fault, Nodes, Part, PodState, Program};

const STOP: &str = concat!(
    r#"kubectl -n kube-system patch daemonset kube-proxy -p '{"spec":{"template":{"spec":{"nodeSelector":{"stopped":"yes"}}}}}'"#,
    "  # no node has this label, so kube-proxy stops on all of them",
);
pub(super) const START: &str = r#"kubectl -n kube-system patch daemonset kube-proxy -p '{"spec":{"template":{"spec":{"nodeSelector":{"stopped":null}}}}}'"#;

/// Whether a part is a kube-proxy whose pod is gone or going from a node with power.
pub(super) fn lacks_pod(cluster: &Known, part: &Part) -> bool {
    let mut pods = cluster.pods.iter().filter(|pod| part.node() == Some(pod.node.as_str()));
    part.program() == Some(Program::KubeProxy)
        && !cluster.is_off(part)
        && !pods.any(|pod| {
            pod.workload == Program::KubeProxy.name()
                && !matches!(pod.state, PodState::Terminating | PodState::Completed)
        })
}

/// The command that a button runs instead of imposing its fault, if it has one.
pub fn command_for(fault: Fault, part: &Part, nodes: Nodes, cluster: &Known) -> Option<&'static str> {
    match fault {
        _ if nodes.is_plain() => None,
        Fault::Stop if part.program() == Some(Program::KubeProxy) => Some(STOP),
        Fault::Restart if lacks_pod(cluster, part) => Some(START),
        _ => None,
    }
}
