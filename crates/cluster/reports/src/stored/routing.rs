//! Where the connections to a Service really go. The rules in a node's kernel decide that, and they only follow the API
//! while kube-proxy works.

use super::registry::Registry;
use kube_runtime::netfilter::Ruleset;
use protocol::decisions::{Decisions, ObjectName};
use protocol::facts::Endpoint;
use protocol::{Destination, Nodes, Power, Program, Receiver, Routing, ServiceView};
use sim::NodeId;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use world::cluster::Cluster;
use world::records::history::History;
use world::traffic::load_sender;

/// The sorted addresses to which the Services lead, by namespace and name. One that leads nowhere is left out.
type Backends = BTreeMap<(String, String), Vec<Ipv4Addr>>;

/// The rules of the nodes that have power.
#[derive(Default)]
pub(crate) struct Rules {
    nodes: BTreeMap<NodeId, NodeRules>,
    /// The number of all nodes, and the host that plays the visitors.
    node_count: u32,
    sender: Option<NodeId>,
    /// The earlier time that they are from.
    past: Option<u64>,
    /// Changes whenever they do.
    pub version: u64,
}

struct NodeRules {
    name: String,
    /// What they were read from, unless that is the history.
    source: Option<Arc<Ruleset>>,
    backends: Backends,
}

/// The pods by their addresses.
pub(crate) struct Addresses {
    pub pods: BTreeMap<Ipv4Addr, ObjectName>,
    /// Whether the cluster has further pods.
    pub is_partial: bool,
}

/// The hosts with the names of their nodes.
fn hosts(cluster: &Cluster) -> impl Iterator<Item = (NodeId, &str)> {
    let components = cluster.components().iter();
    let hosts = components.filter_map(|actor| Some((actor.node, actor.name.strip_prefix(kube_cluster::MACHINE)?)));
    hosts.filter(|(host, _)| world::cluster::view::power(cluster, *host) != Power::Stopped)
}

fn collect<'a>(ports: impl Iterator<Item = (&'a str, &'a str, Vec<Ipv4Addr>)>) -> Backends {
    let mut backends = Backends::new();
    for (namespace, name, addresses) in ports.filter(|(.., addresses)| !addresses.is_empty()) {
        let all = backends.entry((namespace.to_owned(), name.to_owned())).or_default();
        all.extend(addresses);
        all.sort_unstable();
        all.dedup();
    }
    backends
}

impl Rules {
    /// The rules as they are now.
    pub fn of(cluster: &Cluster) -> Self {
        let mut rules = Self::default();
        rules.refresh(cluster, None);
        rules
    }

    /// Reads the rules that have changed, or those of an earlier time.
    pub fn refresh(&mut self, cluster: &Cluster, past: Option<(&History, u64)>) {
        // Until the record begins, nothing has changed on the nodes.
        let past = past.filter(|(history, _)| history.nodes.has_begun());
        let sender = load_sender(cluster);
        let time = past.map(|(_, time)| time);
        let has_moved = (self.sender, self.past) != (sender, time);
        self.sender = sender;
        self.past = time;
        self.node_count = cluster.setup().nodes.count();

        let has_changed = match past {
            Some((history, time)) if has_moved => self.read_past(cluster, history, time),
            Some(_) => false,
            None => self.read_present(cluster),
        };
        self.version += u64::from(has_moved || has_changed);
    }

    fn read_present(&mut self, cluster: &Cluster) -> bool {
        let mut before = std::mem::take(&mut self.nodes);
        let mut has_changed = false;

        for (host, name) in hosts(cluster) {
            let Some(rules) = cluster.sim.actor(host).and_then(|actor| actor.component()?.rules()) else { continue };
            let known = before.remove(&host);
            let node = match known {
                Some(same) if same.source.as_ref().is_some_and(|source| Arc::ptr_eq(source, rules)) => same,
                other => {
                    let backends = collect(rules.services().map(|entry| {
                        (entry.namespace, entry.name, entry.backends().iter().map(|to| *to.ip()).collect())
                    }));
                    has_changed |= other.is_none_or(|old| old.backends != backends);
                    NodeRules { name: name.to_owned(), source: Some(Arc::clone(rules)), backends }
                }
            };
            self.nodes.insert(host, node);
        }
        has_changed || !before.is_empty()
    }

    #[inline(never)] // It stays out of the first download.
    fn read_past(&mut self, cluster: &Cluster, history: &History, time: u64) -> bool {
        let recorded = |(host, name): (NodeId, &str)| {
            let Decisions::Proxy(rules) = history.nodes.state_at(host, Program::KubeProxy, time)? else { return None };
            let backends = collect(rules.ports.iter().map(|port| {
                let addresses = port.backends.iter().filter_map(|backend| backend.address.parse().ok());
                (port.service.namespace.as_str(), port.service.name.as_str(), addresses.collect())
            }));
            Some((host, NodeRules { name: name.to_owned(), source: None, backends }))
        };
        self.nodes = hosts(cluster).filter_map(recorded).collect();
        true
    }

    /// Whether the kube-proxy of the visitors' node cannot follow the API.
    pub fn are_frozen(&self, cluster: &Cluster) -> bool {
        let Some(node) = self.sender.and_then(|sender| self.nodes.get(&sender)) else { return false };
        let name = Program::KubeProxy.on(&node.name).to_string();

        !cluster.components().iter().any(|proxy| {
            let is_connected = !proxy.condition.cut_incoming && !proxy.condition.cut_outgoing;
            proxy.name == name && is_connected && world::cluster::view::power(cluster, proxy.node) == Power::Running
        })
    }

    /// Where a Service with a cluster IP leads from the visitors' node; `None` if that node's rules are not known.
    pub fn routing(&self, service: &ObjectName, endpoints: &[Endpoint], addresses: &Addresses) -> Option<Routing> {
        let sender = self.nodes.get(&self.sender?)?;
        let key = (service.namespace.clone(), service.name.clone());
        let backends = sender.backends.get(&key);

        let destination = |address: &Ipv4Addr| Destination {
            address: address.to_string(),
            receiver: addresses.receiver(*address, &service.namespace, endpoints, self.node_count),
        };
        let differing = self.nodes.values().filter(|node| node.backends.get(&key) != backends);
        Some(Routing {
            node: sender.name.clone(),
            destinations: backends.into_iter().flatten().map(destination).collect(),
            differing_nodes: differing.map(|node| node.name.clone()).collect(),
        })
    }

    /// The Services of a registry, with their routing and with the trouble that follows from it.
    pub fn services(&self, registry: &Registry, unstored: &[(Ipv4Addr, ObjectName)]) -> Vec<ServiceView> {
        let pods = unstored.iter().cloned().chain(registry.addresses()).collect();
        let addresses = Addresses { pods, is_partial: registry.more > 0 };

        let route = |service: &ServiceView| {
            let name = ObjectName::new(&service.namespace, &service.name);
            let endpoints = registry.routed_endpoints(service);
            let routing = endpoints.and_then(|endpoints| self.routing(&name, &endpoints, &addresses));

            let trouble = match &routing {
                Some(routing) if service.pods.is_empty() && leads_somewhere(routing) => None,
                Some(routing) => trouble(routing, service.trouble.is_empty() && !service.pods.is_empty())
                    .or_else(|| Some(service.trouble.clone())),
                None => Some(service.trouble.clone()),
            };
            ServiceView { routing, trouble: trouble.unwrap_or_default(), ..service.clone() }
        };
        registry.services().iter().map(route).collect()
    }
}

/// Whether some connections reach a pod or another server.
pub(super) fn leads_somewhere(routing: &Routing) -> bool {
    routing.destinations.iter().any(|destination| destination.receiver != Receiver::Gone)
}

/// Why the rules let no connection arrive. If the API has no ready endpoint either, they are not to blame.
pub(crate) fn trouble(routing: &Routing, has_ready_endpoint: bool) -> Option<String> {
    match routing.destinations.len() {
        _ if leads_somewhere(routing) => None,
        0 => has_ready_endpoint.then(|| format!("no rule on {}", routing.node)),
        1 => Some("the rules lead to a pod that is gone".into()),
        _ => Some("the rules lead to pods that are gone".into()),
    }
}

impl Addresses {
    fn receiver(&self, address: Ipv4Addr, namespace: &str, endpoints: &[Endpoint], node_count: u32) -> Receiver {
        if let Some(pod) = self.pods.get(&address) {
            return Receiver::Pod(pod.clone());
        }

        let text = address.to_string();
        let is_node = (0..node_count).any(|index| Nodes::address(index) == text);
        // An endpoint outlives its pod while its controller is down.
        let may_exist = is_node || self.is_partial;
        match endpoints.iter().find(|endpoint| endpoint.address == text).map(|endpoint| &endpoint.pod) {
            Some(Some(pod)) if may_exist => Receiver::Pod(ObjectName::new(namespace, pod)),
            Some(None) => Receiver::Other,
            _ if may_exist || !address.is_private() => Receiver::Other,
            _ => Receiver::Gone,
        }
    }
}
