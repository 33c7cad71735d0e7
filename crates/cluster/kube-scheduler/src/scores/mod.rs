//! Scores for feasible nodes, one plugin per file. Each score is between 0 and 100 and has a weight
//! (`pkg/scheduler/apis/config/v1/default_plugins.go`).

mod affinity;
mod allocated;
mod balanced;
mod node_affinity;
mod spread;
mod taints;

use crate::nodes::{Node, Nodes};
use crate::profiles::Profile;
use kube_api::Object;

/// The name of a plugin, its weight, and its scoring function.
type Plugin = (&'static str, i64, fn(&Object, &[&Node], &Nodes, &Profile) -> Vec<i64>);

const PLUGINS: &[Plugin] = &[
    ("TaintToleration", 3, |pod, nodes, world, _| taints::score(pod, nodes, world)),
    ("NodeAffinity", 2, |pod, nodes, world, _| node_affinity::score(pod, nodes, world)),
    ("NodeResourcesFit", 1, |pod, nodes, _, profile| allocated::score(pod, nodes, &profile.strategy)),
    ("PodTopologySpread", 2, |pod, nodes, world, _| spread::score(pod, nodes, world)),
    ("InterPodAffinity", 2, |pod, nodes, world, _| affinity::score(pod, nodes, world)),
    ("NodeResourcesBalancedAllocation", 1, |pod, nodes, world, _| balanced::score(pod, nodes, world)),
];

/// The weighted scores of a plugin for each node.
pub(super) struct Scores {
    pub(super) plugin: &'static str,
    pub(super) of_nodes: Vec<i64>,
}

pub(super) fn all(pod: &Object, nodes: &[&Node], world: &Nodes, profile: &Profile) -> Vec<Scores> {
    let weighted = |(plugin, weight, score): &Plugin| {
        let weight = profile.weight(plugin, *weight)?;
        let of_nodes = score(pod, nodes, world, profile).into_iter().map(|score| score * weight).collect();
        Some(Scores { plugin, of_nodes })
    };
    PLUGINS.iter().filter_map(weighted).collect()
}

/// Scales scores to a maximum of 100. With `reverse`, the lowest score becomes the best (`DefaultNormalizeScore`).
fn normalize(raw: Vec<i64>, reverse: bool) -> Vec<i64> {
    let most = raw.iter().copied().max().unwrap_or(0);
    let scaled = |score: i64| match (most, reverse) {
        (0, false) => 0,
        (0, true) => 100,
        (_, false) => score * 100 / most,
        (_, true) => 100 - score * 100 / most,
    };
    raw.into_iter().map(scaled).collect()
}
