//! Which node has the address of a pod. The network plugin shares this between the nodes. On plain machines, you add the
//! routes yourself.

use super::{ENFORCERS, Host};
use cidr::is_in;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use sim::NodeId;

impl Host {
    /// Stores the range of a node. The other hosts learn that of this node.
    pub(super) fn learn_range(&mut self, node: String, range: String, out: &mut Out) {
        if node == self.config.ip {
            for route in self.config.routes.iter().filter(|route| route.ip != node) {
                out.send(route.host, Msg::from(HostMsg::Range { node: node.clone(), range: range.clone() }));
            }
        }
        // A node that has left the cluster may have had the range before.
        self.ranges.retain(|_, known| *known != range);
        self.ranges.insert(node, range);
    }

    fn node_of_range(&self, address: &str) -> Option<&str> {
        self.ranges.iter().find(|(_, range)| is_in(address, range)).map(|(node, _)| node.as_str())
    }

    /// Whether an address is for the pods of this node.
    pub(super) fn is_for_pods(&self, address: &str) -> bool {
        self.node_of_range(address).map_or(address.starts_with(&self.config.network), |node| node == self.config.ip)
    }

    /// The host that has an address, or a pod with it.
    pub(super) fn host_of(&self, address: &str) -> Option<NodeId> {
        let node = self.node_of_range(address).unwrap_or(address);
        let route = self.config.routes.iter().find(|route| route.ip == node || node.starts_with(&route.network));
        route.filter(|route| route.ip == address || self.leads_to(address, &route.ip)).map(|route| route.host)
    }

    fn is_plain(&self) -> bool {
        self.config.disk.is_some_and(|(nodes, ..)| nodes.is_plain())
    }

    /// Whether the packets for a pod are sent to the node with this address.
    fn leads_to(&self, pod: &str, node: &str) -> bool {
        let is_plugin = |image: &str| ENFORCERS.iter().chain(&["flannel"]).any(|name| image.contains(name));
        if !self.is_plain() || self.containers.values().any(|container| is_plugin(&container.spec.spec.image)) {
            return true;
        }
        let length = |range: &str| cidr::parse_v4_or_host(range).map(|range| range.prefix_len());
        let matching = self.added_routes.iter().filter(|(range, _)| range == pod || is_in(pod, range));
        matching.max_by_key(|(range, _)| length(range)).is_some_and(|(_, gateway)| gateway == node)
    }

    /// Takes note of an API server that you have started on a node.
    pub(super) fn learn_server(&mut self, process: NodeId, address: &str) {
        if self.is_plain() {
            self.config.server = process;
        }
        let servers = &mut self.config.servers;
        if process != self.config.server && servers.iter().all(|(_, known)| *known != process) {
            *servers = servers.iter().cloned().chain([(address.to_owned(), process)]).collect();
        }
    }
}
