//! The way of a connection through the nodes: the rules of kube-proxy, and the ports that programs have opened.

use crate::case::{Case, Fault};
use crate::words::{items, listed, on_node, within};
use crate::{control_plane, pods, processes};
use json::Value;
use kube_api::Object;
use machine_api::node::{Request, Response};
use machine_api::why::{Connection, Route};

/// What a node would do with a connection.
pub fn route(case: &Case, node: &str, source: &str, (to, port): (&str, u16), is_udp: bool) -> Route {
    let connection = Connection { source: source.to_owned(), to: to.to_owned(), port, is_udp };
    match case.scene.ask(node, &Request::Route(connection)) {
        Some(Response::Route(route)) => route,
        _ => Route::default(),
    }
}

/// The number of a pod's port that is given by its number or its name.
pub fn number(pod: &Object, port: &Value) -> Option<u16> {
    let named = || {
        let mut ports = pod.list("/spec/containers").iter().flat_map(|container| items(container, "/ports"));
        ports.find(|one| one["name"] == *port)?["containerPort"].as_u64()
    };
    u16::try_from(port.as_u64().or_else(named)?).ok()
}

/// Says that nothing in a pod listens on a port, and returns whether that is so.
pub fn closed(case: &mut Case, pod: &Object, port: u16, is_udp: bool) -> bool {
    let (name, address) = (pod.name(), pod.text("/status/podIP"));
    let route = route(case, pod.text("/spec/nodeName"), address, (address, port), is_udp);
    // On the node's network, programs outside of containers listen, too.
    if route.listens || pod.flag("/spec/hostNetwork") {
        return false;
    }
    let open: Vec<String> = route.ports.iter().map(u16::to_string).collect();
    let sentence = match open.as_slice() {
        _ if route.local_ports.contains(&port) => {
            format!(
                "The program in the pod {name} listens on port {port} of 127.0.0.1 only, which nothing outside the pod can reach."
            )
        }
        [] => format!("No program in the pod {name} listens on port {port}, or on any other."),
        open => format!("No program in the pod {name} listens on port {port}. It listens on {}.", listed(open)),
    };
    let shown = format!("kubectl debug {name}{} -it --image=busybox -- netstat -ltn", within(pod.namespace()));
    case.show(&sentence, &shown);
    true
}

/// Explains why the rules of a node do not lead from a Service to one of its endpoints, if they do not.
pub fn rules(case: &mut Case, node: &Object, service: &Object, port: &Value, endpoints: &[&str]) -> Fault {
    let (name, address) = (node.name(), service.text("/spec/clusterIP"));
    let number = u16::try_from(port["port"].as_u64()?).ok()?;
    let translated =
        route(case, name, node.text("/status/addresses/0/address"), (address, number), port["protocol"] == "UDP")
            .translated;
    let shown = on_node(name, &format!("iptables-save | grep {}/{}", service.namespace(), service.name()));
    match translated {
        Some((to, _)) if endpoints.contains(&to.as_str()) => return None,
        Some((to, _)) => case.show(
            &format!("The rules on {name} still send its requests to {to}, which is no longer an endpoint."),
            &shown,
        ),
        None if service.text("/spec/internalTrafficPolicy") == "Local" => {
            case.show(&format!("Its internalTrafficPolicy is Local, and {name} has none of its pods."), &shown);
            case.blame(service, "/spec/internalTrafficPolicy");
            return Some(String::new());
        }
        None => case
            .show(&format!("the node {name} has no rule that leads from {address}:{number} to an endpoint."), &shown),
    }
    proxy(case, name);
    Some(String::new())
}

/// Explains why a node's kube-proxy does not update its rules.
fn proxy(case: &mut Case, node: &str) {
    let (process, title) = (format!("kube-proxy {node}"), format!("the kube-proxy of {node}"));
    let shown = "kubectl get pods -n kube-system -l k8s-app=kube-proxy -o wide";
    if processes::imposed(case, &process, &title, shown) {
        return;
    }
    if case.scene.process(&process).is_some_and(|process| process.works()) {
        if control_plane::api(case).is_none() {
            case.show("kube-proxy runs there, and updates the rules within a second. If this lasts, Kubarium does not know why.", shown);
        }
        return;
    }
    case.show(&format!("kube-proxy writes these rules, but it is not running on {node}."), shown);
    if crate::units::down(case, "kube-proxy", node, (&process, &title)) {
        return;
    }
    let is_it = |pod: &Object| pod.label("k8s-app") == Some("kube-proxy") && pod.text("/spec/nodeName") == node;
    let own = case.select("Pod", "kube-system", &is_it);
    let is_known = case.blame_fault(&process, &title, &[protocol::Fault::Stop, protocol::Fault::Kill])
        || pods::worst(case, &own).is_some()
        || match case.get("DaemonSet", "kube-system", "kube-proxy") {
            Some(set) => case.blame_since(&set, "/spec/template", &|version| version["spec"] == set["spec"]),
            None => case.blame_deletion("DaemonSet", "kube-system", "kube-proxy"),
        };
    if !is_known {
        case.give_up();
    }
}
