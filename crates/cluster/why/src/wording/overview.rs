//! A whole cluster or namespace.

use super::show;
use super::words::{count, within};
use crate::case::Link;
use crate::overview::Cause;
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        match self {
            Self::MoreFaults => show(
                "Yes. Fix the faults above and ask again, or ask about one object.",
                "kubectl get events -A --field-selector type=Warning",
            ),
            Self::ClusterFine => show(
                "Kubarium has checked the state of etcd, the control plane, the nodes, DNS, the workloads and their \
                 pods, the claims, the Services and the routes, without a finding.",
                "kubectl get nodes,pods -A",
            ),
            Self::ExpectationUnknown => show(
                "That does not cover what your programs answer, or who may do what. To go on, read the latest events, \
                 or ask about an object or a request: why --help shows how.",
                "kubectl get events -A --sort-by=.lastTimestamp",
            ),
            Self::NamespaceFine { name, examined } => show(
                format!(
                    "Kubarium has examined {} in the namespace {name}, without a finding.",
                    count(examined, "object")
                ),
                format!("kubectl get all{}", within(name)),
            ),
        }
    }
}
