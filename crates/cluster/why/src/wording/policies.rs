//! NetworkPolicies.

use super::notes;
use super::words::{describe, get, plain, title, within};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::policies::{Cause, Direction, Rule};
use json::Value;
use kube_api::{Object, selector};
use kube_types::{NetworkPolicyPeer, NetworkPolicyPort, Typed};
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::Allows(..) | Self::PeerLabels(_) | Self::PortOfPod { .. } => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::POD_NETWORK)
    }

    fn step(&self) -> Step {
        match self {
            Self::Dropped { client, server, port, is_udp, namespace } => {
                let protocol = if *is_udp { "UDP port" } else { "port" };
                dropped(client, &format!("{protocol} {port} of {}", title(server)), namespace)
            }
            Self::DroppedFromNode { node, server } => dropped(node, &title(server), server.namespace()),
            Self::Allows(policy, direction) => {
                let allowed = match rules(policy, *direction).as_slice() {
                    [] => format!("isolates the pod and allows no {} connections", way(*direction)),
                    rules => format!("only allows connections {}", rules.join(", and ")),
                };
                show(format!("{} {allowed}.", title(policy)), describe(policy))
            }
            Self::PeerLabels(peer) => {
                let (namespace, labels) = (peer.namespace(), own_labels(peer));
                let text = format!("{} is in the namespace {namespace} and has the labels {labels}.", title(peer));
                show(text, get(peer) + " --show-labels")
            }
            Self::PortOfPod { port, asked } => {
                say(format!("A policy sees the port of the pod, {port}, and not the port of the Service, {asked}."))
            }
        }
    }
}

/// What each rule of a policy allows.
pub fn rules(policy: &Object, direction: Direction) -> Vec<String> {
    direction.rules(policy).iter().map(|one| rule(one, direction, policy.namespace())).collect()
}

/// The labels of a pod or a namespace, without those that Kubernetes adds.
pub fn own_labels(object: &Object) -> String {
    let mut labels = object.object_meta().labels().json().clone();
    if let Some(labels) = labels.as_object_mut() {
        labels.retain(|name, _| !name.ends_with("-hash") && !name.ends_with("/metadata.name"));
    }
    selector::show_labels(&labels)
}

pub fn way(direction: Direction) -> &'static str {
    if direction == Direction::Ingress { "incoming" } else { "outgoing" }
}

fn dropped(from: &Object, to: &str, namespace: &str) -> Step {
    show(
        format!("The network plugin drops connections from {} to {to}, because no policy allows them.", title(from)),
        format!("kubectl get networkpolicies{}", within(namespace)),
    )
}

fn rule(rule: &Rule, direction: Direction, namespace: &str) -> String {
    let peers: Vec<String> = rule.peers.iter().map(|one| peer(one, namespace)).collect();
    let peers = if peers.is_empty() { "anywhere".to_owned() } else { peers.join(" or ") };
    let ports: Vec<String> = rule.ports.iter().map(port).collect();
    let ports = if ports.is_empty() { String::new() } else { format!(" on port {}", ports.join(" or ")) };
    format!("{} {peers}{ports}", if direction == Direction::Ingress { "from" } else { "to" })
}

fn port(port: NetworkPolicyPort) -> String {
    let number = if port.port().is_null() { "any".to_owned() } else { plain(port.port()) };
    let range = port.end_port().map_or_else(String::new, |end| format!("-{end}"));
    format!("{number}{range}/{}", port.protocol().unwrap_or("TCP"))
}

fn peer(peer: NetworkPolicyPeer, namespace: &str) -> String {
    if let Some(block) = peer.ip_block().if_set() {
        let except = block.except().iter().collect::<Vec<_>>().join(", ");
        return format!("{}{}{except}", block.cidr(), if except.is_empty() { "" } else { " except " });
    }
    let some = |plural: &str, labels: &Value| match labels.as_object().is_none_or(|labels| labels.is_empty()) {
        true => format!("all {plural}"),
        false => format!("{plural} with {}", selector::show(labels)),
    };
    let namespaces = match peer.namespace_selector().json() {
        Value::Null => format!("the namespace {namespace}"),
        labels => some("namespaces", labels),
    };
    format!("{} in {namespaces}", some("pods", peer.pod_selector().json()))
}
