//! Deletes the objects of a CustomResourceDefinition that is being deleted, and then the definition
//! (`apiextensions-apiserver/pkg/controller/finalizer`). If no object has a finalizer, one transaction does all of that.

use etcd::rpc::{DeleteRangeRequest, RequestOp};
use json::{Value, json};

use crate::backend::range_end;
use crate::cache::Cache;
use kube_api::Object;

/// The finalizer of a definition that waits for its objects.
pub(super) const FINALIZER: &str = "customresourcecleanup.apiextensions.k8s.io";

pub(super) fn prefix(definition: &Object) -> String {
    format!("/registry/{}/{}/", definition.text("/spec/group"), definition.text("/spec/names/plural"))
}

/// Deletes the objects of a definition together with it.
pub(super) fn objects_of(definition: &Object) -> Vec<RequestOp> {
    let prefix = prefix(definition);
    let delete =
        DeleteRangeRequest { key: prefix.as_str().into(), range_end: range_end(&prefix), ..Default::default() };
    vec![RequestOp::DeleteRange(delete)]
}

/// Whether the deletion of a definition has to wait for the finalizers of its objects.
pub(super) fn has_to_wait(cache: &Cache, definition: &Object) -> bool {
    cache.range(&prefix(definition), "").any(|(_, object)| !object.list("/metadata/finalizers").is_empty())
}

/// Adds the condition of a definition that waits.
pub(super) fn mark(definition: &mut Value, now: &str) {
    let condition = json!({ "type": "Terminating", "status": "True", "lastTransitionTime": now,
        "reason": "InstanceDeletionInProgress", "message": "CustomResource deletion is in progress" });
    if let Some(conditions) = definition["status"]["conditions"].as_array_mut() {
        conditions.push(condition);
    }
}
