//! The power of a node. Without it, all its processes end at once, and nobody is told.

use crate::World;
use protocol::{Fault, Nodes, Program};

/// The processes of a node besides its control plane, each named after the node. Their supervisor comes first.
pub(crate) const SERVICES: [&str; 5] =
    ["systemd", "kubelet", "container runtime", "kube-proxy", "another kube-scheduler"];

const SUDDEN_END: &str = "Kubarium cuts a machine's power at once, while a real one first stops its services; on the \
    site, the switch before the node's name in the diagram turns it on again.";
const STAYS_ON: &str = "This cluster is from an earlier release of Kubarium, so a command cannot switch its machines \
    off; use the switch before the node's name in the diagram.";

impl World {
    /// The first node, on which scripts run, if it has no power.
    pub fn unpowered_first_node(&self) -> Option<String> {
        Some(self.cluster.setup().nodes.name(0)).filter(|node| !self.cluster.has_power(node))
    }

    /// Switches a node off, or boots one that is off.
    pub(crate) fn switch(&mut self, node: &str, fault: Fault) {
        self.records.journal.press(self.now(), &format!("machine {node}"), fault);
        crate::traffic::keep_traffic(self, &|world| world.switch_processes(node, fault));
    }

    /// Switches a node off for one of its programs.
    pub(crate) fn shut_down(&mut self, node: &str) {
        if self.cluster.setup().revision.keeps(protocol::Quirk::PoweroffIsIgnored) {
            return self.machine.notice(STAYS_ON.to_owned());
        }

        self.machine.notice(SUDDEN_END.to_owned());
        self.records.journal.control(self.now(), &format!("machine {node}"), Fault::Stop);
        crate::traffic::keep_traffic(self, &|world| world.switch_processes(node, Fault::Stop));
    }

    fn switch_processes(&mut self, node: &str, fault: Fault) {
        let (machine, is_on) = (format!("machine {node}"), fault == Fault::Restart);
        self.cluster.run_until(self.now());

        let mut processes = SERVICES.map(|service| format!("{service} {node}")).to_vec();
        let nodes = self.cluster.setup().nodes;
        let spares_workers = self.cluster.setup().revision.keeps(protocol::Quirk::WorkerShellsOutlivePower);
        if !spares_workers || nodes.is_plain() || Nodes::is_control_plane(node) {
            let members = self.cluster.members().iter();
            let members = members.filter(|member| nodes.name(self.cluster.machine_of(member)) == node);
            processes.extend(Program::CONTROL_PLANE.map(|program| self.process_of(program, node)));
            processes.extend(members.map(|member| member.name.clone()));
            self.machine.set_power(node, is_on);
        }

        let contained =
            self.cluster.contained.iter().filter(|member| nodes.name(self.cluster.machine_of(member)) == node);
        for name in contained.map(|member| member.name.clone()).collect::<Vec<_>>() {
            self.kill(&name);
        }

        // The services are cut off, because the network would refuse a message to a process that has merely ended.
        for name in processes {
            let Some(node) = self.cluster.node(&name) else { continue };
            if !is_on {
                self.cluster.fault(&sim::Fault::CutOff { node });
                self.kill(&name);
            } else if !self.cluster.condition_mut(node).is_some_and(|own| own.cut_incoming && own.cut_outgoing) {
                self.cluster.fault(&sim::Fault::Reconnect { node });
            }
        }
        if is_on {
            self.reboot(node);
        } else if let Some(node) = self.cluster.node(&machine) {
            self.cluster.fault(&sim::Fault::PowerOff { node });
            self.refresh_network();
        }
    }
}
