//! Preferred node affinity (`nodeaffinity`).

use super::normalize;
use crate::filters::term_matches;
use crate::nodes::{Node, Nodes};
use kube_api::Object;
use kube_types::Typed;

pub(super) fn score(pod: &Object, nodes: &[&Node], _: &Nodes) -> Vec<i64> {
    let terms = pod.as_pod().spec().affinity().node_affinity().preferred_during_scheduling_ignored_during_execution();
    if terms.is_empty() {
        return vec![0; nodes.len()];
    }
    let liked = |node: &&Node| {
        let fits = terms.iter().filter(|term| term_matches(term.preference(), &node.object));
        fits.map(|term| term.weight()).sum()
    };
    normalize(nodes.iter().map(liked).collect(), false)
}
