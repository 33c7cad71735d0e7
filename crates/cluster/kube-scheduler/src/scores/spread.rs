//! Preferred topology spread constraints (`podtopologyspread/scoring.go`).

use crate::filters::{by_default, selector};
use crate::nodes::{Counter, Node, Nodes};
use kube_api::Object;
use kube_types::{TopologySpreadConstraint, Typed};
use sorted::SortedMap;

const HOSTNAME: &str = "kubernetes.io/hostname";

pub(super) fn score(pod: &Object, nodes: &[&Node], world: &Nodes) -> Vec<i64> {
    let own = pod.as_pod().spec().topology_spread_constraints();
    let mut constraints = own.filtered(|constraint| constraint.when_unsatisfiable() == "ScheduleAnyway");
    let is_default = own.is_empty();
    let labels = pod.object_meta().labels();
    if is_default && !labels.is_empty() && pod.controller().is_some() {
        constraints = by_default(labels.json());
    }
    if constraints.is_empty() {
        return vec![0; nodes.len()];
    }
    let mut totals = vec![0_i64; nodes.len()];
    for constraint in constraints.iter().map(TopologySpreadConstraint::of) {
        let key = constraint.topology_key();
        let selector = selector(pod, constraint);
        let mut counter = Counter::new(pod.namespace(), &selector);
        // The domain of each node, and the number of matching pods in each domain.
        let places: Vec<Option<&str>> = nodes.iter().map(|node| node.label(key)).collect();
        let mut domains: SortedMap<&str, i64> = SortedMap::new();
        let mut number = places.iter().flatten().count();
        if key != HOSTNAME && number > 0 {
            domains.extend(places.iter().flatten().map(|value| (*value, 0)));
            number = domains.len();
            for node in world.all() {
                if let Some(there) = node.label(key).and_then(|value| domains.get_mut(value)) {
                    *there += counter.count(node);
                }
            }
        }
        let weight = logarithm(number as i64 + 2);
        let skew = constraint.max_skew() - 1;
        for ((total, node), place) in totals.iter_mut().zip(nodes).zip(places) {
            if let Some(value) = place {
                // Each node is its own domain, so only the feasible nodes have to be counted.
                let there =
                    if key == HOSTNAME { counter.count(node) } else { domains.get(value).copied().unwrap_or(0) };
                *total += there * weight + skew * 1_000;
            }
        }
    }
    let (least, most) = (totals.iter().copied().min().unwrap_or(0), totals.iter().copied().max().unwrap_or(0));
    totals.into_iter().map(|total| if most == 0 { 100 } else { 100 * (most + least - total) / most }).collect()
}

/// The natural logarithm in thousandths. It is interpolated between powers of two with integers, so the result is the
/// same on every machine.
fn logarithm(number: i64) -> i64 {
    let power = i64::from(number.max(1).ilog2());
    let rest = (number - (1 << power)) * 1_000 / (1 << power);
    (power * 1_000 + rest) * 693 / 1_000
}
