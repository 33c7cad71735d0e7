//! Untolerated `PreferNoSchedule` taints (`tainttoleration`).

use super::normalize;
use crate::filters::tolerates;
use crate::nodes::{Node, Nodes};
use kube_api::Object;
use kube_types::Typed;

pub(super) fn score(pod: &Object, nodes: &[&Node], _: &Nodes) -> Vec<i64> {
    let unwelcome = |node: &&Node| {
        if !node.has_taints {
            return 0;
        }
        let taints = node.object.as_node().spec().taints().iter();
        taints.filter(|taint| taint.effect() == "PreferNoSchedule" && !tolerates(pod, *taint)).count() as i64
    };
    normalize(nodes.iter().map(unwelcome).collect(), true)
}
