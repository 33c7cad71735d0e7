//! What a NetworkPolicy means (<https://kubernetes.io/docs/concepts/services-networking/network-policies/>).

use crate::client::selects;
use cidr::is_in;
use json::Value;
use kube_api::Object;

/// A connection, as the policies of the pod at one of its ends see it.
pub struct Traffic<'a> {
    /// `Ingress` or `Egress`.
    pub direction: &'a str,
    /// The other end: its address, and its pod and that pod's Namespace if it is a pod.
    pub address: &'a str,
    pub peer: Option<&'a Object>,
    pub namespace: Option<&'a Object>,
    pub receiver: Option<&'a Object>,
    pub port: u16,
    pub udp: bool,
}

impl Traffic<'_> {
    /// Whether a pod may have this connection, given the policies of its namespace.
    pub fn is_allowed<'p>(&self, pod: &Object, policies: impl Iterator<Item = &'p Object>) -> bool {
        let (rules, peers) =
            if self.direction == "Ingress" { ("/spec/ingress", "from") } else { ("/spec/egress", "to") };
        let fits = |rule: &Value| {
            let list = |field: &str| rule[field].as_array().filter(|list| !list.is_empty());
            list(peers).is_none_or(|list| list.iter().any(|peer| is_peer(peer, pod.namespace(), self)))
                && list("ports").is_none_or(|list| list.iter().any(|port| is_port(port, self)))
        };
        let mut isolating = policies.filter(|policy| isolates(policy, pod, self.direction)).peekable();
        isolating.peek().is_none() || isolating.any(|policy| policy.list(rules).iter().any(fits))
    }
}

/// Whether a policy limits the connections of a pod in its namespace, for `Ingress` or `Egress`.
pub fn isolates(policy: &Object, pod: &Object, direction: &str) -> bool {
    policy.pointer("/spec/podSelector").is_none_or(|selector| selects(selector, pod.map("/metadata/labels")))
        && policy.list("/spec/policyTypes").iter().any(|kind| kind == direction)
}

fn is_peer(peer: &Value, namespace: &str, traffic: &Traffic) -> bool {
    let address = traffic.address;
    if let Some(range) = peer["ipBlock"]["cidr"].as_str() {
        let except = peer["ipBlock"]["except"].as_array();
        let is_out = |range: &Value| is_in(address, range.text());
        return is_in(address, range) && !except.is_some_and(|list| list.iter().any(is_out));
    }
    let Some(pod) = traffic.peer else { return false };
    let fits = |selector: &Value, object: Option<&Object>| {
        selects(selector, object.and_then(|object| object.map("/metadata/labels")))
    };
    let in_namespace = match &peer["namespaceSelector"] {
        Value::Null => pod.namespace() == namespace,
        selector => fits(selector, traffic.namespace),
    };
    in_namespace && (peer["podSelector"].is_null() || fits(&peer["podSelector"], Some(pod)))
}

fn is_port(port: &Value, traffic: &Traffic) -> bool {
    let protocol = |of: &Value| of["protocol"].as_str() == Some("UDP");
    if protocol(port) != traffic.udp || port["protocol"] == "SCTP" {
        return false;
    }
    let number = u64::from(traffic.port);
    match &port["port"] {
        Value::Null => true,
        // A container of the receiving pod defines the port's name.
        Value::String(name) => traffic.receiver.is_some_and(|pod| {
            let containers = ["/spec/containers", "/spec/initContainers"].into_iter().flat_map(|list| pod.list(list));
            let mut ports = containers.filter_map(|container| container["ports"].as_array()).flatten();
            ports.any(|port| {
                port["name"] == name.as_str() && port["containerPort"] == number && protocol(port) == traffic.udp
            })
        }),
        first => {
            let first = first.as_u64().unwrap_or_default();
            (first..=port["endPort"].as_u64().unwrap_or(first)).contains(&number)
        }
    }
}
