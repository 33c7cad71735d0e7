//! Taints and tolerations (`tainttoleration`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use kube_api::Object;
use kube_runtime::client::pods;
use kube_types::{Taint, Toleration, Typed};

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if !node.has_taints {
        return Ok(());
    }
    let repels = |taint: &Taint| taint.effect() != "PreferNoSchedule" && !tolerates(pod, *taint);
    match node.object.as_node().spec().taints().iter().find(repels) {
        Some(_) => Err(Rejection::new(Plugin::TaintToleration, "node(s) had untolerated taint(s)")),
        None => Ok(()),
    }
}

/// Whether a pod tolerates a taint.
pub(in super::super) fn tolerates(pod: &Object, taint: Taint) -> bool {
    is_tolerated(pod.as_pod().spec().tolerations().iter(), taint)
}

/// Whether one of these tolerations matches a taint of a node or a device.
pub(in super::super) fn is_tolerated<'a>(mut tolerations: impl Iterator<Item = Toleration<'a>>, taint: Taint) -> bool {
    tolerations.any(|toleration| pods::tolerates(toleration, taint))
}
