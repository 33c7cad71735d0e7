//! Limits what a kubelet may write to nodes and pods (`plugin/pkg/admission/noderestriction`), and taints new nodes.

use json::{Value, json};

use super::forbidden;
use kube_api::{Object, Request, Status};

/// Labels in the domain `kubernetes.io` that a kubelet may set on its node.
const ALLOWED: [&str; 8] = [
    "kubernetes.io/hostname",
    "kubernetes.io/arch",
    "kubernetes.io/os",
    "beta.kubernetes.io/arch",
    "beta.kubernetes.io/os",
    "beta.kubernetes.io/instance-type",
    "node.kubernetes.io/instance-type",
    "node.kubernetes.io/windows-build",
];

fn is_restricted(label: &str) -> bool {
    let prefix = label.split_once('/').map_or("", |(prefix, _)| prefix);
    if label.starts_with("topology.kubernetes.io/") || label.starts_with("failure-domain.beta.kubernetes.io/") {
        return false;
    }
    if prefix.ends_with("node-restriction.kubernetes.io") {
        return true;
    }
    let ours =
        ["kubernetes.io", "k8s.io"].iter().any(|known| prefix == *known || prefix.ends_with(&format!(".{known}")));
    let kubelets = ["kubelet.kubernetes.io", "node.kubernetes.io"]
        .iter()
        .any(|known| prefix == *known || prefix.ends_with(&format!(".{known}")));
    ours && !kubelets && !ALLOWED.contains(&label)
}

/// Rejects labels that only administrators may set, because they affect scheduling.
pub(super) fn check(request: &Request, old: Option<&Object>, node: &Value) -> Result<(), Status> {
    let Some(node_name) = request.user.name.strip_prefix("system:node:") else { return Ok(()) };
    let name = node["metadata"]["name"].text();
    if name != node_name {
        return Err(forbidden("nodes", name, &format!("node {node_name:?} is not allowed to modify node {name:?}")));
    }
    let before = old.and_then(|old| old.map("/metadata/labels"));
    let empty = json::Map::new();
    let after = node["metadata"]["labels"].as_object().unwrap_or(&empty);
    let before = before.unwrap_or(&empty);
    let mut changed: Vec<&str> = after
        .iter()
        .filter(|(key, value)| before.get(key) != Some(*value))
        .map(|(key, _)| key.as_str())
        .chain(before.keys().filter(|key| !after.contains_key(key)).map(json::Key::as_str))
        .filter(|key| is_restricted(key))
        .collect();
    changed.sort_unstable();
    changed.dedup();
    if changed.is_empty() {
        return Ok(());
    }
    let why = match old {
        Some(_) => format!("is not allowed to modify labels: {}", changed.join(", ")),
        None => format!("node {node_name:?} is not allowed to set the following labels: {}", changed.join(", ")),
    };
    Err(forbidden("nodes", name, &why))
}

/// Allows a kubelet to create only mirror pods of its own static pods.
pub(super) fn check_mirror_pod(request: &Request, pod: &Value) -> Result<(), Status> {
    let Some(node_name) = request.user.name.strip_prefix("system:node:") else { return Ok(()) };
    let name = pod["metadata"]["name"].text();
    if pod["metadata"]["annotations"].get("kubernetes.io/config.mirror").is_none() {
        let why = format!(
            "pod does not have \"kubernetes.io/config.mirror\" annotation, node {node_name:?} can only create mirror pods"
        );
        return Err(forbidden("pods", name, &why));
    }
    if pod["spec"]["nodeName"] != node_name {
        let why = format!("node {node_name:?} can only create pods with spec.nodeName set to itself");
        return Err(forbidden("pods", name, &why));
    }
    Ok(())
}

/// Keeps pods away from a new node until the controller for nodes has seen it (`plugin/pkg/admission/nodetaint`). Upstream
/// also taints a node that is ready, for a moment.
pub(super) fn taint_until_ready(node: &mut Value) {
    let taint = json!({ "key": "node.kubernetes.io/not-ready", "effect": "NoSchedule" });
    let mut conditions = node["status"]["conditions"].items().iter();
    let is_ready = conditions.any(|condition| condition["type"] == "Ready" && condition["status"] == "True");
    let mut taints = node["spec"]["taints"].as_array().cloned().unwrap_or_default();
    if !is_ready && !taints.iter().any(|known| known["key"] == taint["key"] && known["effect"] == taint["effect"]) {
        taints.push(taint);
        node["spec"]["taints"] = taints.into();
    }
}
