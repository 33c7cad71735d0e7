//! The power of a worker node. Without it, all its processes end at once, and nobody is told.

use crate::{World, cluster::Cluster};
use protocol::{Fault, Part};

/// The actors that make up a worker, each named after its node.
const ACTORS: [&str; 6] =
    ["machine", "systemd", "kubelet", "container runtime", "kube-proxy", "another kube-scheduler"];

impl Cluster {
    /// Whether a node is not switched off.
    pub fn has_power(&self, node: &str) -> bool {
        self.node(&format!("machine {node}")).is_none_or(|machine| self.sim.power(machine) != Some(sim::Power::Off))
    }

    /// The worker that a button switches on or off: Stop and Restart of the node, and Restart of a process that cannot run
    /// without it.
    pub fn switched_node(&self, component: &str, fault: Fault) -> Option<String> {
        let part = Part::from(component);
        let node = part.node()?;
        let nodes = self.setup().nodes;
        let is_worker = self.setup().kubernetes && nodes.index(node)? >= u32::from(nodes.control_planes);
        let switches = if self.has_power(node) {
            matches!((&part, fault), (Part::Node(_), Fault::Stop))
        } else {
            fault == Fault::Restart
        };
        (is_worker && switches).then(|| node.to_owned())
    }
}

impl World {
    /// Switches a worker off, or boots one that is off.
    pub(crate) fn switch(&mut self, node: &str, fault: Fault) {
        self.journal.press(self.now(), &format!("machine {node}"), fault);
        if fault == Fault::Restart {
            return self.reboot(node);
        }
        self.cluster.run_until(self.now());
        for actor in ACTORS {
            if let Some(node) = self.cluster.node(&format!("{actor} {node}")) {
                self.cluster.fault(&sim::Fault::PowerOff { node });
            }
        }
        self.refresh_network();
    }
}
