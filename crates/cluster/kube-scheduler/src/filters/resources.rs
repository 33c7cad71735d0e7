//! Sufficient resources (`noderesources/fit.go`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use crate::resources::Amounts;

pub(super) fn check(requests: &Amounts, node: &Node) -> Result<(), Rejection> {
    let mut reasons = Vec::new();
    let mut may_preempt = true;
    if node.pods.len() as i64 + 1 > node.allocatable.of("pods") {
        reasons.push("Too many pods".to_owned());
    }
    for (name, amount) in requests.iter() {
        if amount > 0 && amount > node.allocatable.of(name) - node.requested.of(name) {
            reasons.push(format!("Insufficient {name}"));
            // Preemption cannot help if the request exceeds the node's capacity.
            may_preempt &= amount <= node.allocatable.of(name);
        }
    }
    if reasons.is_empty() {
        return Ok(());
    }
    Err(Rejection { plugin: Plugin::NodeResourcesFit, reasons, may_preempt })
}
