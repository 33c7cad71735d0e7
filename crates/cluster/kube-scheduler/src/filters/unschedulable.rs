//! Cordoned nodes (`nodeunschedulable`).

use super::{Plugin, Rejection, tolerates};
use crate::nodes::Node;
use json::json;
use kube_api::Object;
use kube_types::Taint;

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if !node.unschedulable {
        return Ok(());
    }
    let taint = json!({ "key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule" });
    if tolerates(pod, Taint::of(&taint)) {
        return Ok(());
    }
    Err(Rejection::new(Plugin::NodeUnschedulable, "node(s) were unschedulable"))
}
