//! Pods that specify the name of their node (`nodename`).

use super::{Plugin, Rejection};
use crate::nodes::Node;
use kube_api::Object;
use kube_types::Typed;

pub(super) fn check(pod: &Object, node: &Node) -> Result<(), Rejection> {
    if pod.as_pod().spec().node_name() == node.name() {
        return Ok(());
    }
    Err(Rejection::new(Plugin::NodeName, "node(s) didn't match the requested node name"))
}
