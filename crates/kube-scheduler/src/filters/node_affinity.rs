//! Node selectors and required node affinity (`nodeaffinity`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use json::{Map, Value};
use kube_api::Object;
use kube_runtime::client::{expression, matches};

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if matches_node(pod, &node.object) {
        return Ok(());
    }
    Err(Rejection::new(Plugin::NodeAffinity, "node(s) didn't match Pod's node affinity/selector"))
}

/// The names of the nodes, if a pod selects nodes only by name.
pub(in super::super) fn node_names(pod: &Object) -> Vec<&str> {
    let by_name = |term: &'_ Value| {
        let fields = term["matchFields"].as_array().map_or(&[][..], Vec::as_slice);
        fields.iter().any(|field| field["key"] == "metadata.name" && field["operator"] == "In")
    };
    let terms = pod.list(TERMS);
    if !terms.iter().all(by_name) {
        return Vec::new();
    }
    let fields = terms.iter().filter_map(|term| term["matchFields"].as_array()).flatten();
    fields.filter_map(|field| field["values"].as_array()).flatten().filter_map(Value::as_str).collect()
}

const TERMS: &str = "/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms";

/// Whether a pod has a node selector or required node affinity.
pub(super) fn has_node_affinity(pod: &Object) -> bool {
    ["/spec/nodeSelector", "/spec/affinity/nodeAffinity"].iter().any(|pointer| pod.pointer(pointer).is_some())
}

/// Whether a node matches them.
pub(super) fn matches_node(pod: &Object, node: &Object) -> bool {
    let selector = pod.pointer("/spec/nodeSelector").unwrap_or(&Value::Null);
    if !matches(selector, node.map("/metadata/labels")) {
        return false;
    }
    let required = "/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution";
    let Some(required) = pod.pointer(required).filter(|required| !required.is_null()) else { return true };
    required["nodeSelectorTerms"].as_array().into_iter().flatten().any(|term| term_matches(term, node))
}

/// Whether a node matches a term. An empty term matches no node.
pub(in super::super) fn term_matches(term: &Value, node: &Object) -> bool {
    let labels = term["matchExpressions"].as_array().map_or(&[][..], Vec::as_slice);
    let fields = term["matchFields"].as_array().map_or(&[][..], Vec::as_slice);
    let name: Map = [("metadata.name".to_owned(), node.name().into())].into_iter().collect();
    !(labels.is_empty() && fields.is_empty())
        && labels.iter().all(|label| expression(label, node.map("/metadata/labels")))
        && fields.iter().all(|field| expression(field, Some(&name)))
}
