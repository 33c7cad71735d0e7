//! Node selectors and required node affinity (`nodeaffinity`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use json::Map;
use kube_api::Object;
use kube_runtime::client::{expression, matches};
use kube_types::{NodeSelector, NodeSelectorTerm, Typed};

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if matches_node(pod, &node.object) {
        return Ok(());
    }
    Err(Rejection::new(Plugin::NodeAffinity, "node(s) didn't match Pod's node affinity/selector"))
}

/// The names of the nodes, if a pod selects nodes only by name.
pub(in super::super) fn node_names(pod: &Object) -> Vec<&str> {
    let by_name = |term: NodeSelectorTerm| {
        let fields = term.match_fields();
        fields.iter().any(|field| field.key() == "metadata.name" && field.operator() == "In")
    };
    let terms = required(pod).node_selector_terms();
    if !terms.iter().all(by_name) {
        return Vec::new();
    }
    terms.iter().flat_map(|term| term.match_fields()).flat_map(|field| field.values()).collect()
}

fn required(pod: &Object) -> NodeSelector<'_> {
    pod.as_pod().spec().affinity().node_affinity().required_during_scheduling_ignored_during_execution()
}

/// Whether a pod has a node selector or required node affinity.
pub(super) fn has_node_affinity(pod: &Object) -> bool {
    let spec = pod.as_pod().spec();
    !spec.node_selector().is_empty() || spec.affinity().node_affinity().is_set()
}

/// Whether a node matches them.
pub(super) fn matches_node(pod: &Object, node: &Object) -> bool {
    let selector = pod.as_pod().spec().node_selector().json();
    if !matches(selector, node.label_map()) {
        return false;
    }
    let Some(required) = required(pod).if_set() else { return true };
    required.node_selector_terms().iter().any(|term| term_matches(term, node))
}

/// Whether a node matches a term. An empty term matches no node.
pub(in super::super) fn term_matches(term: NodeSelectorTerm, node: &Object) -> bool {
    let labels = term.match_expressions();
    let fields = term.match_fields();
    let name: Map = [("metadata.name".to_owned(), node.name().into())].into_iter().collect();
    !(labels.is_empty() && fields.is_empty())
        && labels.iter().all(|label| expression(label.json(), node.label_map()))
        && fields.iter().all(|field| expression(field.json(), Some(&name)))
}
