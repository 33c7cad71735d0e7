//! Host ports (`nodeports`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use kube_api::Object;
use kube_types::{Typed, non_empty};

/// Whether a pod needs host ports.
pub(super) fn uses_host_ports(pod: &Object) -> bool {
    !ports(pod).is_empty()
}

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    let wanted = ports(pod);
    let clash = |port: &Port, other: &Port| {
        port.0 == other.0 && port.1 == other.1 && (port.2 == other.2 || port.2 == "0.0.0.0" || other.2 == "0.0.0.0")
    };
    let is_taken = node.pods().flat_map(ports).any(|taken| wanted.iter().any(|port| clash(port, &taken)));
    if is_taken {
        return Err(Rejection::unless_preempted(
            Plugin::NodePorts,
            "node(s) didn't have free ports for the requested pod ports",
        ));
    }
    Ok(())
}

type Port<'a> = (i64, &'a str, &'a str);

fn ports(pod: &Object) -> Vec<Port<'_>> {
    let spec = pod.as_pod().spec();
    let sidecars = spec.init_containers().iter().filter(|container| container.restart_policy() == Some("Always"));
    let ports = spec.containers().iter().chain(sidecars).flat_map(|container| container.ports());
    ports
        .filter(|port| port.host_port() > 0)
        .map(|port| {
            let protocol = non_empty(port.protocol()).unwrap_or("TCP");
            (port.host_port(), protocol, non_empty(port.host_ip()).unwrap_or("0.0.0.0"))
        })
        .collect()
}
