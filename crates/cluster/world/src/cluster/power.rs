//! Whether a node has power.

use super::Cluster;
use machine_api::node::{ActiveState, Request, Response, Service};
use protocol::{Fault, Part};

impl Cluster {
    /// Whether a node is not switched off.
    pub fn has_power(&self, node: &str) -> bool {
        self.node(&format!("machine {node}")).is_none_or(|machine| self.sim.power(machine) != Some(sim::Power::Off))
    }

    /// Whether a node has power, and its systemd is waiting to start the kubelet for the first time.
    pub fn is_booting(&self, node: &str) -> bool {
        let answer = self.answer(&format!("systemd {node}"), &Request::Status(Service::Kubelet));
        matches!(answer, Some(Response::Status(unit)) if unit.state == ActiveState::Booting)
    }

    /// The node that a button switches on or off: Stop and Restart of the node, and Restart of a process that cannot run
    /// without it.
    pub fn switched_node(&self, component: &str, fault: Fault) -> Option<String> {
        let part = Part::from(component);
        let nodes = self.setup().nodes;
        let node = match self.find(component).filter(|_| nodes.is_plain()) {
            Some(member) => nodes.name(self.machine_of(member)),
            None => part.node()?.to_owned(),
        };

        let has_switch = self.setup().kubernetes && nodes.index(&node).is_some();
        let switches = if self.has_power(&node) {
            matches!((&part, fault), (Part::Node(_), Fault::Stop))
        } else {
            fault == Fault::Restart
        };
        (has_switch && switches).then_some(node)
    }
}
