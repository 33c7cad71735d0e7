//! The pods that a workload does not have, where their absence is the point.

use super::{Reader, Stored};
use kube_runtime::client::pods::is;
use protocol::mechanisms::Missing;

/// The most workloads, and the most pods that are named for one.
const SHOWN_MAX: usize = 3;

pub(super) fn of(reader: &Reader) -> Vec<Missing> {
    let mut missing = Vec::new();
    for workload in ["Deployment", "StatefulSet"].into_iter().flat_map(|kind| reader.named(kind)) {
        if workload.object.number("/spec/replicas") == Some(0) {
            missing.push(Missing::ScaledToZero { workload: workload.subject.name.clone() });
        } else if workload.object.text("/spec/podManagementPolicy") == "OrderedReady" {
            missing.extend(in_line(reader, workload));
        }
    }
    missing.truncate(SHOWN_MAX);
    missing
}

fn in_line(reader: &Reader, set: &Stored) -> Option<Missing> {
    let first = set.object.number("/spec/ordinals/start").unwrap_or(0);
    let ordinals = first..first.saturating_add(set.object.number("/spec/replicas")?);
    let mut names = ordinals.map(|ordinal| format!("{}-{ordinal}", set.subject.name));
    let pod = |name: &str| reader.stock.get("Pod", &set.subject.namespace, name);

    let behind = names.find(|name| pod(name).is_none_or(|pod| !is(&pod.object, "Ready")))?;
    let pods: Vec<String> = names.filter(|name| pod(name).is_none()).take(SHOWN_MAX).collect();
    (!pods.is_empty()).then_some(Missing::InLine { pods, behind })
}
