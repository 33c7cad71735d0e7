//! Host ports (`nodeports`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use kube_api::Object;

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
    let sidecars = pod.list("/spec/initContainers").iter().filter(|container| container["restartPolicy"] == "Always");
    let ports =
        pod.list("/spec/containers").iter().chain(sidecars).filter_map(|container| container["ports"].as_array());
    ports
        .flatten()
        .filter_map(|port| {
            let number = port["hostPort"].as_i64().filter(|number| *number > 0)?;
            let protocol = port["protocol"].as_str().unwrap_or("TCP");
            let ip = port["hostIP"].as_str().filter(|ip| !ip.is_empty()).unwrap_or("0.0.0.0");
            Some((number, protocol, ip))
        })
        .collect()
}
