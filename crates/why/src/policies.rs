//! NetworkPolicies. The nodes decide whether a connection is blocked, and these rules put the policies into words.

use crate::case::{Case, Fault};
use crate::routes::route;
use crate::words::{describe, items, kubectl, plain, text, texts, title};
use json::Value;
use kube_api::{Object, selector};
use kube_runtime::network_policy::{Traffic, isolates};

/// The most policies that are described.
const POLICIES_MAX: usize = 3;

/// The policies that isolate a pod for `Ingress` or `Egress`.
pub fn isolating(case: &Case, pod: &Object, direction: &str) -> Vec<Object> {
    case.select("NetworkPolicy", pod.namespace(), &|policy| isolates(policy, pod, direction))
}

/// The direction in which policies block a connection between two pods.
pub fn blocked(case: &Case, client: &Object, server: &Object, port: u16, is_udp: bool) -> Option<&'static str> {
    let (source, to) = (client.text("/status/podIP"), server.text("/status/podIP"));
    // No node knows a pod that does not exist yet.
    if source.is_empty() {
        let ends = [("Egress", client, server, to), ("Ingress", server, client, source)];
        return ends.into_iter().find_map(|(direction, own, peer, address)| {
            let namespace = case.get("Namespace", "", peer.namespace());
            let (peer, namespace, receiver) = (Some(peer), namespace.as_ref(), Some(server));
            let traffic = Traffic { direction, address, peer, namespace, receiver, port, udp: is_udp };
            (!traffic.is_allowed(own, case.list("NetworkPolicy", own.namespace()).iter())).then_some(direction)
        });
    }
    let on = |pod: &Object| route(case, pod.text("/spec/nodeName"), source, (to, port), is_udp);
    if on(client).blocks_egress { Some("Egress") } else { on(server).blocks_ingress.then_some("Ingress") }
}

/// Explains why policies block a connection between two pods, if they do. `asked` is the port of the Service.
pub fn connection(case: &mut Case, client: &Object, server: &Object, (asked, port): (u16, u16), is_udp: bool) -> Fault {
    let direction = blocked(case, client, server, port, is_udp)?;
    let (own, peer) = if direction == "Ingress" { (server, client) } else { (client, server) };
    let policies = isolating(case, own, direction);
    let protocol = if is_udp { "UDP port" } else { "port" };
    let sentence = format!(
        "The network plugin drops connections from the pod {} to {protocol} {port} of the pod {}, because no policy allows them.",
        client.name(),
        server.name()
    );
    case.show(&sentence, &format!("kubectl get networkpolicies{}", crate::words::within(own.namespace())));
    explain(case, &policies, direction);
    let rules = || policies.iter().flat_map(|policy| policy.list(&format!("/spec/{}", direction.to_lowercase())));
    if rules().any(|rule| rule["from"].is_array() || rule["to"].is_array()) {
        let mut labels = peer["metadata"]["labels"].clone();
        if let Some(labels) = labels.as_object_mut() {
            labels.retain(|name, _| !name.ends_with("-hash"));
        }
        let labels = selector::show_labels(&labels);
        let sentence = format!("{} is in the namespace {} and has the labels {labels}.", title(peer), peer.namespace());
        case.show(&sentence, &(kubectl("get", peer) + " --show-labels"));
    }
    if asked != port && rules().flat_map(|rule| items(rule, "/ports")).any(|one| one["port"] == asked) {
        case.say(&format!("A policy sees the port of the pod, {port}, and not the port of the Service, {asked}."));
    }
    policies.iter().take(POLICIES_MAX).for_each(|policy| case.blame(policy, "/spec"));
    Some(String::new())
}

/// Explains that policies block the connections from a node to a pod on another one.
pub fn from_node(case: &mut Case, node: &Object, server: &Object) {
    let policies = isolating(case, server, "Ingress");
    let sentence = format!(
        "The network plugin drops connections from {} to {}, because no policy allows them.",
        title(node),
        title(server)
    );
    case.show(&sentence, &format!("kubectl get networkpolicies{}", crate::words::within(server.namespace())));
    explain(case, &policies, "Ingress");
    policies.iter().take(POLICIES_MAX).for_each(|policy| case.blame(policy, "/spec"));
}

/// Says what these policies allow.
pub fn explain(case: &mut Case, policies: &[Object], direction: &str) {
    let (way, peers) = if direction == "Ingress" { ("incoming", "from") } else { ("outgoing", "to") };
    for policy in policies.iter().take(POLICIES_MAX) {
        let rules = policy.list(&format!("/spec/{}", direction.to_lowercase()));
        let rules: Vec<String> = rules.iter().map(|one| rule(one, peers, policy.namespace())).collect();
        let allowed = match rules.as_slice() {
            [] => format!("isolates the pod and allows no {way} connections"),
            rules => format!("only allows connections {}", rules.join(", and ")),
        };
        case.show(&format!("{} {allowed}.", title(policy)), &describe(policy));
    }
}

fn rule(rule: &Value, peers: &str, namespace: &str) -> String {
    let all: Vec<String> = items(rule, &format!("/{peers}")).iter().map(|one| peer(one, namespace)).collect();
    let port = |one: &Value| {
        let range = if one["endPort"].is_null() { String::new() } else { format!("-{}", one["endPort"]) };
        let number = if one["port"].is_null() { "any".to_owned() } else { plain(&one["port"]) };
        format!("{number}{range}/{}", text(one, "/protocol"))
    };
    let ports: Vec<String> = items(rule, "/ports").iter().map(port).collect();
    let ports = if ports.is_empty() { String::new() } else { format!(" on port {}", ports.join(" or ")) };
    format!("{peers} {}{ports}", if all.is_empty() { "anywhere".to_owned() } else { all.join(" or ") })
}

fn peer(peer: &Value, namespace: &str) -> String {
    if peer["ipBlock"].is_object() {
        let except = texts(peer, "/ipBlock/except").join(", ");
        return format!("{}{}{except}", text(peer, "/ipBlock/cidr"), if except.is_empty() { "" } else { " except " });
    }
    let some = |plural: &str, labels: &Value| match labels.as_object().is_none_or(|labels| labels.is_empty()) {
        true => format!("all {plural}"),
        false => format!("{plural} with {}", selector::show(labels)),
    };
    let namespaces = match &peer["namespaceSelector"] {
        Value::Null => format!("the namespace {namespace}"),
        labels => some("namespaces", labels),
    };
    format!("{} in {namespaces}", some("pods", &peer["podSelector"]))
}
