//! Functions for pods that several controllers use (`pkg/controller/controller_utils.go`, `pkg/api/v1/pod`).

use crate::controller::View;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::Kind;
pub(super) use kube_runtime::client::pods::{condition, is, is_active, is_done};
use sim::Micros;

/// Whether the pod can receive requests.
pub(super) fn is_ready(pod: &Object) -> bool {
    is(pod, "Ready")
}

/// When the pod became ready; empty if it is not.
pub(super) fn ready_since(pod: &Object) -> &str {
    condition(pod, "Ready")
        .filter(|ready| ready["status"] == "True")
        .and_then(|ready| ready["lastTransitionTime"].as_str())
        .unwrap_or_default()
}

/// Whether the pod has been ready for `min_ready_seconds`. `Err` contains the remaining time if it is ready.
pub(super) fn availability(view: &View, pod: &Object, min_ready_seconds: i64) -> Result<(), Option<Micros>> {
    if !is_ready(pod) {
        return Err(None);
    }
    match view.remaining(ready_since(pod), min_ready_seconds) {
        Some(remaining) if min_ready_seconds > 0 => Err(Some(remaining)),
        _ => Ok(()),
    }
}

/// The owner reference to a controller.
pub(super) fn owner(kind: &Kind, object: &Object) -> Value {
    json!({ "apiVersion": kind.api_version(), "kind": kind.kind, "name": object.name(), "uid": object.uid(),
        "controller": true, "blockOwnerDeletion": true })
}

/// A pod from a template, controlled by `object`.
pub(super) fn from_template(template: &Value, kind: &Kind, object: &Object) -> Value {
    let mut metadata = json!({ "generateName": format!("{}-", object.name()), "namespace": object.namespace() });
    for field in ["labels", "annotations", "finalizers"] {
        if let Some(value) = template.pointer(&format!("/metadata/{field}")) {
            metadata[field] = value.clone();
        }
    }
    metadata["ownerReferences"] = json!([owner(kind, object)]);
    json!({ "kind": "Pod", "apiVersion": "v1", "metadata": metadata, "spec": template["spec"] })
}
