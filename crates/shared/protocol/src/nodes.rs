//! The nodes of a Kubernetes cluster: their number, names and addresses.

use crate::{MachineNames, Part, Program};

/// The number of nodes of each kind. Control plane nodes come first in the order of nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Nodes {
    /// The number of control plane nodes, each with an etcd member: 1 or 3.
    pub control_planes: u8,
    pub workers: u16,
    /// Empty unless these are [plain machines](Self::plain), which all count as workers.
    pub names: MachineNames,
}

/// The most workers in a session: more than anyone can follow, and still within the memory of a browser tab.
pub const WORKERS_MAX: u16 = 100;

impl Nodes {
    /// A control plane node and two workers, as in the notes.
    pub const FEW: Self = Self::new(1, 2);
    /// Three control plane nodes with stacked etcd, and two workers.
    pub const HIGHLY_AVAILABLE: Self = Self::new(3, 2);

    /// The name of the first control plane node.
    pub const FIRST: &str = "controlplane";

    /// The nodes of a cluster in kubeadm's layout.
    pub const fn new(control_planes: u8, workers: u16) -> Self {
        Self { control_planes, workers, names: MachineNames::NONE }
    }

    /// Whether a node of some cluster has this name.
    pub fn is_name(name: &str) -> bool {
        let of_worker = name.strip_prefix("worker").or(name.strip_prefix("node0"));
        let number = name.strip_prefix(Self::FIRST).or(of_worker.filter(|rest| !rest.is_empty()));
        number.is_some_and(|number| number.bytes().all(|byte| byte.is_ascii_digit()))
    }

    /// Whether the node with this name belongs to the control plane.
    pub fn is_control_plane(name: &str) -> bool {
        name.starts_with(Self::FIRST)
    }

    /// The number of nodes of both kinds.
    pub fn count(self) -> u32 {
        u32::from(self.control_planes) + u32::from(self.workers)
    }

    /// Whether there are several API servers, and so a load balancer in front of them.
    pub fn is_highly_available(self) -> bool {
        self.control_planes > 1
    }

    /// A node's name: `controlplane`, `controlplane2`, `worker1`.
    pub fn name(self, index: u32) -> String {
        let control_planes = u32::from(self.control_planes);
        match index {
            _ if self.is_plain() => self.names.list().split(',').nth(index as usize).unwrap_or_default().to_owned(),
            0 => Self::FIRST.to_owned(),
            index if index < control_planes => format!("controlplane{}", index + 1),
            index if self.names.is_killercoda => format!("node0{index}"),
            index => format!("worker{}", index + 1 - control_planes),
        }
    }

    /// A node's address. Addresses are consecutive.
    pub fn address(index: u32) -> String {
        let low = 10 + index;
        format!("172.18.{}.{}", low / 256, low % 256)
    }

    /// The node with this name.
    pub fn index(self, name: &str) -> Option<u32> {
        (0..self.count()).find(|index| self.name(*index) == name)
    }

    /// The name of a control plane process on a node. On the only control plane node, it is the program's name.
    pub fn process(self, program: &str, node: &str) -> String {
        if self.control_planes == 1 && node == Self::FIRST { program.to_owned() } else { format!("{program} {node}") }
    }

    /// The process of a program on a node.
    pub fn part(self, program: Program, node: &str) -> Part {
        let is_single = self.control_planes == 1 && Program::CONTROL_PLANE.contains(&program);
        if is_single { program.all() } else { program.on(node) }
    }

    /// The host at which clients outside the control plane reach an API server (`--control-plane-endpoint`), without
    /// the port.
    pub fn endpoint(self) -> String {
        if self.is_highly_available() { Self::BALANCER.to_owned() } else { Self::address(0) }
    }

    /// The load balancer's address.
    pub const BALANCER: &str = "172.18.0.9";

    /// Whether the world can build it.
    ///
    /// # Errors
    /// Describes what is wrong.
    pub fn check(self) -> Result<(), String> {
        if !matches!(self.control_planes, 1 | 3) && !self.is_plain() {
            return Err(format!("a cluster has 1 or 3 control plane nodes, not {}", self.control_planes));
        }
        if !(u16::from(!self.names.is_killercoda)..=WORKERS_MAX).contains(&self.workers) {
            return Err(format!("a cluster has 1 to {WORKERS_MAX} workers, not {}", self.workers));
        }
        Ok(())
    }
}

impl Default for Nodes {
    fn default() -> Self {
        Self::FEW
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(nodes: Nodes, expected: &[(&str, &str)]) {
        let found: Vec<_> = (0..nodes.count()).map(|index| (nodes.name(index), Nodes::address(index))).collect();
        let found: Vec<_> = found.iter().map(|(name, address)| (name.as_str(), address.as_str())).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn workers_follow_the_control_plane_in_names_and_addresses() {
        check(Nodes::FEW, &[("controlplane", "172.18.0.10"), ("worker1", "172.18.0.11"), ("worker2", "172.18.0.12")]);
        check(Nodes::killercoda(1), &[("controlplane", "172.18.0.10"), ("node01", "172.18.0.11")]);
        check(
            Nodes { workers: 1, ..Nodes::HIGHLY_AVAILABLE },
            &[
                ("controlplane", "172.18.0.10"),
                ("controlplane2", "172.18.0.11"),
                ("controlplane3", "172.18.0.12"),
                ("worker1", "172.18.0.13"),
            ],
        );
    }

    #[test]
    fn a_program_is_called_after_its_node_where_there_are_several() {
        let name = |nodes: Nodes| nodes.process("kube-scheduler", "controlplane");
        assert_eq!(name(Nodes::FEW), "kube-scheduler");
        assert_eq!(name(Nodes::HIGHLY_AVAILABLE), "kube-scheduler controlplane");
        assert_eq!(Nodes::HIGHLY_AVAILABLE.index("worker2"), Some(4));
    }
}
