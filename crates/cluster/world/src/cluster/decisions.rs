//! Asks a component for its decisions, which changes nothing in it.

use super::Cluster;
use kube_runtime::decisions::Inquiry;
use protocol::Program;
use protocol::decisions::{Component, Decisions};
use sim::{NodeId, Time};

/// The answer of an actor, which may hold the state of two components.
pub fn ask(cluster: &Cluster, actor: NodeId, component: Component, now: u64) -> Option<Decisions> {
    let inquiry = Inquiry::new(component, Time(now));
    cluster.sim.actor(actor)?.component()?.decisions(&inquiry)
}

/// The actor that holds the state of one of the programs on every node.
pub fn state_holder(cluster: &Cluster, program: Program, node: &str) -> Option<NodeId> {
    match program {
        Program::KubeProxy => cluster.node(&format!("{}{node}", kube_cluster::MACHINE)),
        _ => cluster.node(&Program::Kubelet.on(node).to_string()),
    }
}
