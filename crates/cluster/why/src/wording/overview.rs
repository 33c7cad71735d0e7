//! A whole cluster or namespace.

use super::words::{count, within};
use super::{say, show};
use crate::case::Link;
use crate::overview::{Cause, Scope};
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        match self {
            Self::MoreFaults => show(
                "Yes. Fix the faults above and ask again, or ask about one object.",
                "kubectl get events -A --field-selector type=Warning",
            ),
            Self::ClusterFine => show(
                format!("Kubarium finds no fault in what it has examined: {}.", examined(Scope::Kubernetes)),
                "kubectl get nodes,pods -A",
            ),
            Self::ExpectationUnknown => say(
                "It has not checked what your programs answer or who may do what, and does not know what you expect. \
                 Ask about an object or a request: why --help shows how.",
            ),
            Self::NamespaceFine { name, examined } => show(
                format!(
                    "Kubarium finds no fault in the namespace {name}, where it has examined {}.",
                    count(examined, "object")
                ),
                format!("kubectl get all{}", within(name)),
            ),
        }
    }
}

pub fn examined(scope: Scope) -> &'static str {
    match scope {
        Scope::Etcd => "the members, their leader, their alarms and your units",
        Scope::Kubernetes => {
            "etcd, the control plane, the nodes, DNS, the workloads and their pods, the claims, the Services and routes"
        }
        Scope::Subject => "the current state of what you have asked about",
    }
}
