//! For whom a Service fails. A finding on one node or pod is only said of the cluster if it holds for all of them.

use crate::case::Case;
use crate::fields::{is_headless, node_of, pod_ip};
use crate::services::{self, Endpoint};
use crate::{nodes, routes};
use kube_api::Object;
use kube_types::ServicePort;

/// Which connections to a port of a Service fail, given that the rules have found a fault of it.
#[derive(Clone)]
pub enum Extent {
    All,
    /// Those from some nodes, of which this is the first.
    FromNode(String),
    /// Those that go to some endpoints, of which this pod is the first.
    ToPod(Object),
    /// None yet, because every node still has its old rules, which lead to a program that answers.
    Nothing,
}

/// The nodes on which a client can run: they have a machine, and it has power.
pub fn client_nodes(case: &Case) -> Vec<Object> {
    case.select("Node", "", &|node| !nodes::is_only_object(case, node) && nodes::has_power(case, node.name()))
}

pub fn of(case: &Case, service: &Object, port: ServicePort) -> Extent {
    let ready = services::endpoints(case, service, port.name());
    let (number, is_udp) = (port.port() as u16, port.protocol() == "UDP");
    let listens =
        |pod: &Object, port: u16| nodes::has_power(case, node_of(pod)) && routes::listens(case, pod, port, is_udp);

    let is_silent = |endpoint: &&Endpoint| endpoint.pod.as_ref().is_some_and(|pod| !listens(pod, endpoint.port));
    let silent: Vec<&Endpoint> = ready.iter().filter(is_silent).collect();
    if let Some(pod) = silent.first().and_then(|endpoint| endpoint.pod.clone()) {
        return if silent.len() == ready.len() { Extent::All } else { Extent::ToPod(pod) };
    }
    if is_headless(service) {
        return Extent::All;
    }

    let all = client_nodes(case);
    let is_served = |node: &&Object| {
        let Some((address, port)) = routes::destination(case, node, service, (number, is_udp)) else { return false };
        ready.iter().any(|endpoint| endpoint.address == address)
            || case
                .select("Pod", service.namespace(), &|pod| pod_ip(pod) == address)
                .iter()
                .any(|pod| listens(pod, port))
    };
    let (served, failing): (Vec<&Object>, Vec<&Object>) = all.iter().partition(is_served);
    match failing.first() {
        Some(node) if !served.is_empty() => Extent::FromNode(node.name().to_owned()),
        None if ready.is_empty() && !served.is_empty() => Extent::Nothing,
        _ => Extent::All,
    }
}
