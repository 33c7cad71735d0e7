//! A whole cluster or namespace.

use super::words::{count, within};
use super::{say, show};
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
                "Kubarium finds no fault in etcd, the control plane, the nodes, DNS, the workloads, \
                 the claims and the Services.",
                "kubectl get nodes,pods -A",
            ),
            Self::ExpectationUnknown => {
                say("It does not know what you expect. Ask about an object or a request: why --help shows how.")
            }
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
