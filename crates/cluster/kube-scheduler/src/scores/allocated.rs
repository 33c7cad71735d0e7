//! Resource usage (`noderesources/least_allocated.go`, `most_allocated.go`). Most profiles prefer nodes with more free
//! resources; others prefer fuller ones.

use crate::nodes::Node;
use crate::profiles::Strategy;
use crate::resources::assumed_requests;
use kube_api::Object;

pub(super) fn score(pod: &Object, nodes: &[&Node], strategy: &Strategy) -> Vec<i64> {
    let wanted = assumed_requests(pod);
    let resources: Vec<(&str, i64, i64)> =
        strategy.resources.iter().map(|(name, weight)| (name.as_str(), *weight, wanted.of(name))).collect();
    let total: i64 = strategy.resources.iter().map(|(_, weight)| weight).sum();
    let of_node = |node: &&Node| {
        let share = |name: &str, wanted: i64| {
            let (all, used) = (node.allocatable.of(name), node.assumed.of(name) + wanted);
            if all == 0 || used > all {
                return 0;
            }
            let counts = if strategy.packs { used } else { all - used };
            match counts.checked_mul(100) {
                Some(counts) => counts / all,
                None => (i128::from(counts) * 100 / i128::from(all)) as i64,
            }
        };
        resources.iter().map(|(name, weight, wanted)| share(name, *wanted) * weight).sum::<i64>() / total.max(1)
    };
    nodes.iter().map(of_node).collect()
}
