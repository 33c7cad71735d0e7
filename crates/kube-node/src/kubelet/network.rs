//! The addresses of a node's pods, as its network plugin assigns them (`containernetworking/plugins`, `host-local`),
//! and the start of Flannel (`flannel-io/flannel`, `pkg/subnet/kube`).

use super::actor::Kubelet;
use super::config::Source;
use super::volumes::keys;
use super::worker::PodWorker;
use cidr::is_in;
use json::Value;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use kube_runtime::{Log, Msg};
use sim::Time;
use std::net::Ipv4Addr;

/// The first address of a range such as `10.244.1.0/24`, and the number of its addresses.
pub(super) fn parse(range: &str) -> Option<(u32, u32)> {
    let range = cidr::parse_v4(range)?;
    Some((range.network().into(), cidr::size(range)?))
}

pub(super) fn is_flannel(container: &Value) -> bool {
    container["command"][0].as_str().is_some_and(|program| container_api::base_name(program) == "flanneld")
}

/// Why Flannel cannot get the range of its node, if it cannot.
fn flannel_error(worker: &PodWorker, node: &str) -> Option<String> {
    let range = worker.read.get(&(Source::Node, node.to_owned()))?.as_ref()?.text("/spec/podCIDR");
    let Some((first, _)) = range.split_once('/') else { return Some(format!("node {node:?} pod cidr not assigned")) };
    let mut files = worker.pod.list("/spec/volumes").iter().flat_map(|volume| keys(&worker.read, volume, 0));
    let config: Value = json::from_slice(&files.find(|file| file.path == "net-conf.json")?.content).ok()?;
    let network = config["Network"].as_str().filter(|network| !is_in(first, network))?;
    Some(format!(
        "subnet {network:?} specified in the flannel net config doesn't contain {range:?} PodCIDR of the {node:?} node"
    ))
}

impl Kubelet {
    /// Chooses the address of a new sandbox.
    ///
    /// # Errors
    /// The message of the network plugin.
    pub(super) fn assign_address(&mut self, out: &mut Out) -> Result<String, String> {
        let initial = format!("{}0/24", self.config.network);
        // A node that was set up has a configuration with its initial range. Add-ons use the range of the Node.
        let configured = super::cni::add(&self.setup.disk)?;
        if configured.is_none() && self.runtime.lacks_subnet {
            let why =
                "failed to load flannel 'subnet.env' file: open /run/flannel/subnet.env: no such file or directory";
            return Err(format!(
                "plugin type=\"flannel\" failed (add): {why}. Check the flannel pod log for this node."
            ));
        }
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

    /// Ends a container of Flannel that has just started if the node has no suitable range.
    pub(super) fn start_flannel(&mut self, now: Time, uid: &str, name: &str) {
        let worker = self.workers.get(uid).filter(|worker| worker.container(name).is_some_and(is_flannel));
        let Some(worker) = worker else { return };
        let error = flannel_error(worker, &self.config.name);
        if std::mem::replace(&mut self.runtime.lacks_subnet, error.is_some()) {
            // The Node may have got its range just now.
            self.node.sync_now(now);
        }
        let Some(why) = error else { return };
        let mut log = Log::new(self.client.clock());
        log.error(now, "main.go:367", &format!("Error registering network: failed to acquire lease: {why}"));
        self.runtime.exit_at_once(now, uid, name, log.lines());
    }
}
