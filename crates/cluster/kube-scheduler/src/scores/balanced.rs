//! Balance between CPU and memory usage with the pod (`noderesources/balanced_allocation.go`).

use crate::nodes::{Node, Nodes};
use crate::resources::{Amounts, requests};
use kube_api::Object;

const WHOLE: i128 = 1_000_000;

pub(super) fn score(pod: &Object, nodes: &[&Node], _: &Nodes) -> Vec<i64> {
    let wanted = requests(pod);
    // A pod without requests does not change the balance.
    if wanted.iter().next().is_none() {
        return vec![0; nodes.len()];
    }
    // The result is between 50 and 100, and 75 if the pod does not change the balance.
    let change = |node: &&Node| 50 + (50 + balance(node, &wanted) - balance(node, &Amounts::default())) / 2;
    nodes.iter().map(change).collect()
}

/// The balance of a node's resources with additional requests, from 50 to 100.
fn balance(node: &Node, more: &Amounts) -> i64 {
    let part = |name: &str| {
        let (all, used) = (node.allocatable.of(name), node.requested.of(name) + more.of(name));
        if all == 0 { WHOLE } else { (i128::from(used) * WHOLE / i128::from(all)).min(WHOLE) }
    };
    // The standard deviation of two values is half their difference.
    ((WHOLE - (part("cpu") - part("memory")).abs() / 2) * 100 / WHOLE) as i64
}
