//! The way of a connection through the nodes: the rules of kube-proxy, and the ports that programs have opened.

use crate::case::Case;
use crate::fields::{field, node_ip, node_of, pod_ip};
use crate::processes::{Component, KUBE_PROXY, imposed};
use crate::services::Endpoint;
use crate::{calls, control_plane, pods, processes, units};
use json::Value;
use kube_api::Object;
use kube_types::Typed;
use machine_api::node::{Request, Response};
use machine_api::why::{Connection, Route};
use protocol::Fault as Press;

/// What a node does with a connection.
pub enum Cause {
    Closed { pod: Object, port: u16, open: Vec<u16>, is_local: bool },
    Forwarded { pod: Object, port: u16 },
    Rules { node: String, service: Object, flaw: Flaw },
    ProxyRuns(Component),
}

/// What is wrong with a node's rules for a Service.
pub enum Flaw {
    Stale { address: String },
    LocalOnly,
    Missing { port: u16 },
}

/// What a node would do with a connection.
pub fn route(case: &Case, node: &str, source: &str, (to, port): (&str, u16), is_udp: bool) -> Route {
    let connection = Connection { source: source.to_owned(), to: to.to_owned(), port, is_udp };
    match case.ask(node, &Request::Route(connection)) {
        Some(Response::Route(route)) => route,
        _ => Route::default(),
    }
}

/// The number of a pod's port that a probe gives by its number or its name.
pub fn number(pod: &Object, port: &Value) -> Option<u16> {
    let named = || {
        let mut ports = pod.as_pod().spec().containers().iter().flat_map(|container| container.ports());
        Some(ports.find(|one| *port == one.name())?.container_port())
    };
    u16::try_from(port.as_i64().or_else(named)?).ok()
}

/// Whether a connection to a port of a pod finds a program. On the node's network, programs outside of containers
/// listen, too.
pub fn listens(case: &Case, pod: &Object, port: u16, is_udp: bool) -> bool {
    pod.as_pod().spec().host_network() || route(case, node_of(pod), pod_ip(pod), (pod_ip(pod), port), is_udp).listens
}

/// The address and port to which the rules of a node send a connection to a Service.
pub fn destination(case: &Case, node: &Object, service: &Object, (port, is_udp): (u16, bool)) -> Option<(String, u16)> {
    route(case, node.name(), node_ip(node), (service.as_service().spec().cluster_ip(), port), is_udp).translated
}

/// Says that nothing in a pod listens on a port, and returns whether that is so.
pub fn closed(case: &mut Case, pod: &Object, port: u16, is_udp: bool) -> bool {
    if listens(case, pod, port, is_udp) {
        return false;
    }
    let route = route(case, node_of(pod), pod_ip(pod), (pod_ip(pod), port), is_udp);
    case.add(Cause::Closed { pod: pod.clone(), port, open: route.ports, is_local: route.local_ports.contains(&port) });
    true
}

/// Explains why the rules of a node lead from a Service to none of its endpoints, and returns whether that is so.
pub fn stale(
    case: &mut Case,
    node: &Object,
    service: &Object,
    (port, is_udp): (u16, bool),
    ready: &[Endpoint],
) -> bool {
    let spec = service.as_service().spec();
    let flaw = match destination(case, node, service, (port, is_udp)) {
        Some((address, _)) if ready.iter().any(|endpoint| endpoint.address == address) => return false,
        Some((address, _)) => Flaw::Stale { address },
        None if spec.internal_traffic_policy() == Some("Local") => Flaw::LocalOnly,
        None => Flaw::Missing { port },
    };
    let is_intended = matches!(flaw, Flaw::LocalOnly);
    case.add(Cause::Rules { node: node.name().into(), service: service.clone(), flaw });
    if is_intended {
        case.blame(service, field!(Service.spec.internal_traffic_policy));
    } else {
        proxy(case, node.name());
    }
    true
}

/// Explains why a node's kube-proxy does not update its rules.
fn proxy(case: &mut Case, node: &str) {
    let proxy = case.component(KUBE_PROXY, node);
    if imposed(case, &proxy) {
        return;
    }
    if case.works(&proxy) {
        if control_plane::api(case).is_none() && !calls::hinders(case, &proxy, "", &["nodes"]) {
            case.add(Cause::ProxyRuns(proxy));
        }
        return;
    }
    case.about(&proxy, processes::Cause::NotRunning);
    if units::down(case, &proxy) {
        return;
    }
    let own =
        case.select("Pod", "kube-system", &|pod| pod.label("k8s-app") == Some("kube-proxy") && node_of(pod) == node);
    let is_known = case.blame_fault(&proxy, &[Press::Stop, Press::Kill])
        || pods::worst(case, &own).is_some()
        || match case.get("DaemonSet", "kube-system", "kube-proxy") {
            Some(set) => case.blame_since(&set, field!(DaemonSet.spec.template), &|version| {
                version.as_daemon_set().spec() == set.as_daemon_set().spec()
            }),
            None => case.blame_deletion("DaemonSet", "kube-system", "kube-proxy"),
        };
    if !is_known {
        case.give_up();
    }
}
