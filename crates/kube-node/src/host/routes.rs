//! Which node has the address of a pod. The network plugin shares this between the nodes.

use super::Host;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use kube_runtime::netfilter::is_in;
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
        route.map(|route| route.host)
    }
}
