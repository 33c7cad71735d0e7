//! The network plugin's enforcement of NetworkPolicies
//! (<https://kubernetes.io/docs/concepts/services-networking/network-policies/>).

use super::process::{StartOptions, account, rejection};
use kube_api::{Object, User};
use kube_runtime::Msg;
use kube_runtime::client::{Cache, Client, Notification, Out, kinds};
use kube_runtime::host::Container;
use kube_runtime::network_policy::{Traffic, isolates};
use sim::{Input, Time};

/// A connection between addresses, after Services have been resolved.
#[derive(Clone, Copy, Debug)]
pub(super) struct Connection<'a> {
    pub(super) source: &'a str,
    pub(super) to: &'a str,
    pub(super) port: u16,
    pub(super) udp: bool,
}

/// The plugin's process on a node. It only watches pods if there are policies.
#[derive(Clone, Debug)]
pub(super) struct Plugin {
    client: Client,
    /// The id of its container; `None` for the plugin of a ready cluster, which has no pod.
    container: Option<String>,
}

impl Plugin {
    /// Starts the process, in a container or as a part of the node.
    pub(super) fn start(options: &StartOptions, container: Option<&Container>, out: &mut Out) -> Self {
        let of_node = || User::new("system:network-plugin", vec!["system:masters".into()]);
        let mut client = options.client("network-plugin", container.map_or_else(of_node, account));
        client.watch(options.now, kinds::NETWORK_POLICIES, "", out);
        Self { client, container: container.map(|container| container.id.clone()) }
    }

    /// Continues in a new container, with the policies that are in effect.
    pub(super) fn move_to(&mut self, container: &Container) {
        if let Some(id) = &mut self.container {
            id.clone_from(&container.id);
            self.client.act_as(account(container));
        }
    }

    /// Handles an input. Returns the id of its container with a line for the log.
    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> Option<(String, String)> {
        let line = rejection(&self.client, now, input);
        let notifications = self.client.handle(now, input, out);
        let is_changed = notifications.iter().any(|notification| matches!(notification, Notification::Changed(_)));
        if is_changed && !self.client.watches(&kinds::PODS) && !self.client.cache(&kinds::NETWORK_POLICIES).is_empty() {
            self.client.watch(now, kinds::PODS, "", out);
            self.client.watch(now, kinds::NAMESPACES, "", out);
        }
        line.and_then(|line| Some((self.container.clone()?, line)))
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        self.client.next_wakeup()
    }

    /// Whether the policies allow a connection: those of the receiving pod for `Ingress`, those of the sending pod for
    /// `Egress`.
    pub(super) fn allows(&self, connection: &Connection, direction: &str) -> bool {
        let [policies, pods, namespaces] =
            [kinds::NETWORK_POLICIES, kinds::PODS, kinds::NAMESPACES].map(|kind| self.client.cache(&kind));
        policies.is_empty() || allows(policies, pods, namespaces, connection, direction)
    }

    /// The namespace of the pod with an address, and the names of the policies that isolate it in a direction.
    pub(super) fn isolating(&self, address: &str, direction: &str) -> (String, Vec<String>) {
        let Some(pod) = pod_at(self.client.cache(&kinds::PODS), address) else { return Default::default() };
        let policies = self.client.cache(&kinds::NETWORK_POLICIES).in_namespace(pod.namespace());
        let names = policies.filter(|policy| isolates(policy, pod, direction)).map(|policy| policy.name().to_owned());
        (pod.namespace().to_owned(), names.collect())
    }
}

fn pod_at<'a>(pods: &'a Cache, ip: &str) -> Option<&'a Object> {
    pods.all().find(|pod| {
        pod.text("/status/podIP") == ip
            && !pod.flag("/spec/hostNetwork")
            && !matches!(pod.text("/status/phase"), "Succeeded" | "Failed")
    })
}

fn allows(policies: &Cache, pods: &Cache, namespaces: &Cache, connection: &Connection, direction: &str) -> bool {
    let (sender, receiver) = (pod_at(pods, connection.source), pod_at(pods, connection.to));
    let (own, peer, address) = match direction {
        "Ingress" => (receiver, sender, connection.source),
        _ => (sender, receiver, connection.to),
    };
    let namespace = peer.and_then(|pod| namespaces.get("", pod.namespace()));
    let traffic = Traffic { direction, address, peer, namespace, receiver, port: connection.port, udp: connection.udp };
    own.is_none_or(|own| traffic.is_allowed(own, policies.in_namespace(own.namespace())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::{Value, json};
    use kube_runtime::client::testing::cache;

    fn pod(namespace: &str, name: &str, ip: &str) -> Value {
        json!({ "kind": "Pod", "metadata": { "name": name, "namespace": namespace, "labels": { "app": name } },
            "spec": { "containers": [{ "ports": [{ "name": "web", "containerPort": 8080 }] }] },
            "status": { "podIP": ip, "phase": "Running" } })
    }

    fn namespace(name: &str) -> Value {
        json!({ "kind": "Namespace", "metadata": { "name": name, "labels": { "team": name } } })
    }

    /// Checks whether `source` can reach `app` in the namespace `shop` (10.244.1.1) at `port` under a policy for it.
    #[track_caller]
    fn check(spec: Value, source: &str, port: u16, expected: bool) {
        let pods = cache([
            pod("shop", "app", "10.244.1.1"),
            pod("shop", "friend", "10.244.1.2"),
            pod("bank", "friend", "10.244.2.1"),
            pod("bank", "clerk", "10.244.2.2"),
        ]);
        let policy = json!({ "kind": "NetworkPolicy", "metadata": { "name": "p", "namespace": "shop" }, "spec": spec });
        let connection = Connection { source, to: "10.244.1.1", port, udp: false };
        let namespaces = cache([namespace("shop"), namespace("bank")]);
        let is_open = allows(&cache([policy]), &pods, &namespaces, &connection, "Ingress");
        assert_eq!(is_open, expected, "{source} to {port}: {spec}");
    }

    fn ingress(rules: Value) -> Value {
        json!({ "podSelector": { "matchLabels": { "app": "app" } }, "policyTypes": ["Ingress"], "ingress": rules })
    }

    #[test]
    fn network_policy_isolates_the_pods_that_it_selects() {
        let all = ["10.244.1.2", "10.244.2.1", "172.18.0.1"];
        for source in all {
            check(ingress(json!([])), source, 80, false);
            check(ingress(json!([{}])), source, 80, true);
            check(json!({ "podSelector": {}, "policyTypes": ["Egress"] }), source, 80, true);
            check(json!({ "podSelector": {}, "policyTypes": ["Ingress"] }), source, 80, false);
            check(
                json!({ "podSelector": { "matchLabels": { "app": "x" } }, "policyTypes": ["Ingress"] }),
                source,
                80,
                true,
            );
        }
    }

    #[test]
    fn network_policy_selects_peers_by_labels_namespaces_and_addresses() {
        let friend = json!({ "matchLabels": { "app": "friend" } });
        let bank = json!({ "matchLabels": { "team": "bank" } });
        let from = |peers: Value| ingress(json!([{ "from": peers }]));
        for (peers, friend_here, friend_there, clerk) in [
            (json!([{ "podSelector": friend }]), true, false, false),
            (json!([{ "namespaceSelector": bank }]), false, true, true),
            (json!([{ "namespaceSelector": bank, "podSelector": friend }]), false, true, false),
            (json!([{ "namespaceSelector": bank }, { "podSelector": friend }]), true, true, true),
            (json!([{ "namespaceSelector": {}, "podSelector": friend }]), true, true, false),
            (json!([{ "ipBlock": { "cidr": "10.244.0.0/16", "except": ["10.244.2.0/31"] } }]), true, false, true),
        ] {
            check(from(peers.clone()), "10.244.1.2", 80, friend_here);
            check(from(peers.clone()), "10.244.2.1", 80, friend_there);
            check(from(peers), "10.244.2.2", 80, clerk);
        }
    }

    #[test]
    fn network_policy_ports_are_numbers_names_or_ranges() {
        let ports = |ports: Value| ingress(json!([{ "ports": ports }]));
        for (list, port, expected) in [
            (json!([{ "port": 80 }]), 80, true),
            (json!([{ "port": 80 }]), 81, false),
            (json!([{ "port": 80, "protocol": "UDP" }]), 80, false),
            (json!([{ "port": "web" }]), 8080, true),
            (json!([{ "port": "web" }]), 80, false),
            (json!([{ "port": 8000, "endPort": 8100 }]), 8080, true),
            (json!([{ "port": 8000, "endPort": 8100 }]), 8101, false),
            (json!([{ "protocol": "TCP" }]), 9, true),
        ] {
            check(ports(list), "10.244.2.2", port, expected);
        }
    }
}
