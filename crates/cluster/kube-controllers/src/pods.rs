//! Functions for pods that several controllers use (`pkg/controller/controller_utils.go`, `pkg/api/v1/pod`).

use crate::controller::View;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::Kind;
pub(super) use kube_runtime::client::pods::{is, is_active, is_done, tolerates};
use kube_types::{Condition, ContainerStatus, PodTemplateSpec, ReplicaSetSpec, Typed};
use sim::Micros;

/// A condition of any object, with the fields that the conditions of all kinds have.
pub(super) fn condition<'a>(object: &'a Object, kind: &str) -> Option<Condition<'a>> {
    kube_runtime::client::pods::condition(object, kind).map(Condition::of)
}

/// The spec of any workload. Where the other kinds have a field of a ReplicaSet, it has the same name.
pub(super) fn workload_spec(workload: &Object) -> ReplicaSetSpec<'_> {
    workload.as_replica_set().spec()
}

/// The statuses of the containers, followed by those of the init containers.
pub(super) fn container_statuses(pod: &Object) -> impl Iterator<Item = ContainerStatus<'_>> {
    let status = pod.as_pod().status();
    status.container_statuses().iter().chain(status.init_container_statuses())
}

/// Whether the pod can receive requests.
pub(super) fn is_ready(pod: &Object) -> bool {
    is(pod, "Ready")
}

/// When the pod became ready; empty if it is not.
pub(super) fn ready_since(pod: &Object) -> &str {
    condition(pod, "Ready").filter(|ready| ready.status() == "True").map_or("", Condition::last_transition_time)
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
    let template = PodTemplateSpec::of(template);
    let own = template.metadata();
    for (field, value) in [
        ("labels", own.labels().json()),
        ("annotations", own.annotations().json()),
        ("finalizers", own.finalizers().json()),
    ] {
        if !value.is_null() {
            metadata[field] = value.clone();
        }
    }
    metadata["ownerReferences"] = json!([owner(kind, object)]);
    json!({ "kind": "Pod", "apiVersion": "v1", "metadata": metadata, "spec": template.spec() })
}
