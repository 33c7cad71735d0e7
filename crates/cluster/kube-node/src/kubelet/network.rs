//! The addresses of a node's pods, as its network plugin assigns them (`containernetworking/plugins`, `host-local`).

use super::actor::Kubelet;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use std::net::Ipv4Addr;

/// The first address of a range such as `10.244.1.0/24`, and the number of its addresses.
pub(super) fn parse(range: &str) -> Option<(u32, u32)> {
    let range = cidr::parse_v4(range)?;
    Some((range.network().into(), cidr::size(range)?))
}

impl Kubelet {
    /// Chooses the address of a new sandbox.
    ///
    /// # Errors
    /// The message of the network plugin.
    pub(super) fn assign_address(&mut self, out: &mut Out) -> Result<String, String> {
        let initial = format!("{}0/24", self.config.network);
        // A node that was set up has a configuration with its initial range. Add-ons use the range of the Node.
        let configured = super::cni::add(&self.setup.disk, &|plugin| self.has_agent(plugin))?;
        let assigned = self.node.node().map(|node| node.text("/spec/podCIDR")).filter(|range| parse(range).is_some());
        let range = configured.or(assigned.map(str::to_owned)).unwrap_or_else(|| initial.clone());
        let (network, size) = parse(&range).unwrap_or_default();
        // In a cluster that somebody has set up by hand, another node may have had this node's initial range.
        let known = self.runtime.announced.as_ref().or(self.config.is_set_up.then_some(&initial));
        if let Some(host) = self.config.host.filter(|_| known != Some(&range)) {
            out.send(host, Msg::from(HostMsg::Range { node: self.config.ip.clone(), range: range.clone() }));
            self.runtime.announced = Some(range);
        }
        self.runtime.free_ip((network, size)).ok_or_else(|| {
            let [first, last] = [1, size.saturating_sub(2)].map(|at| Ipv4Addr::from(network.saturating_add(at)));
            let why = format!("no IP addresses available in range set: {first}-{last}");
            format!("plugin type=\"bridge\" failed (add): failed to allocate for range 0: {why}")
        })
    }
}
