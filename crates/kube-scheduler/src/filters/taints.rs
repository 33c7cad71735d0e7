//! Taints and tolerations (`tainttoleration`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use json::Value;
use kube_api::Object;

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if !node.has_taints {
        return Ok(());
    }
    let repels = |taint: &&Value| taint["effect"] != "PreferNoSchedule" && !tolerates(pod, taint);
    match node.object.list("/spec/taints").iter().find(repels) {
        Some(_) => Err(Rejection::new(Plugin::TaintToleration, "node(s) had untolerated taint(s)")),
        None => Ok(()),
    }
}

/// Whether a pod tolerates a taint (`ToleratesTaint`).
pub(in super::super) fn tolerates(pod: &Object, taint: &Value) -> bool {
    is_tolerated(pod.list("/spec/tolerations"), taint)
}

/// Whether one of these tolerations matches a taint of a node or a device.
pub(in super::super) fn is_tolerated(tolerations: &[Value], taint: &Value) -> bool {
    tolerations.iter().any(|toleration| {
        let field = |name: &str| toleration[name].as_str().unwrap_or_default();
        let effect = field("effect");
        let key = field("key");
        (effect.is_empty() || taint["effect"] == effect)
            && (key.is_empty() || taint["key"] == key)
            && match field("operator") {
                "Exists" => true,
                "" | "Equal" => !key.is_empty() && taint["value"].as_str().unwrap_or_default() == field("value"),
                _ => false,
            }
    })
}
