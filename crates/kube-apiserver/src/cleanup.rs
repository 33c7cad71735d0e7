//! Deletes the objects of a CustomResourceDefinition that is being deleted, and then the definition
//! (`apiextensions-apiserver/pkg/controller/finalizer`). If no object has a finalizer, one transaction does all of that.

use etcd::rpc::{DeleteRangeRequest, RequestOp};
use json::{Value, json};

use crate::backend::range_end;
use crate::cache::Cache;
use crate::custom::DEFINITIONS;
use crate::server::{Out, Server};
use kube_api::{Object, Resource};
use kube_runtime::client::{Kind, kinds};

/// The finalizer of a definition that waits for its objects.
pub(super) const FINALIZER: &str = "customresourcecleanup.apiextensions.k8s.io";

fn prefix(definition: &Object) -> String {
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

impl Server {
    /// Continues the deletion of the definitions that wait. If one of them may be new, it deletes their objects.
    pub(super) fn clean_up_definitions(&mut self, may_be_new: bool, out: &mut Out) {
        let waits =
            |one: &&Object| one.is_terminating() && one.list("/metadata/finalizers").iter().any(|own| own == FINALIZER);
        let waiting: Vec<Object> =
            self.cache.range(DEFINITIONS, "").map(|(_, one)| one).filter(waits).cloned().collect();
        for definition in waiting {
            let objects: Vec<Object> = self.cache.range(&prefix(&definition), "").map(|(_, one)| one.clone()).collect();
            if objects.is_empty() {
                let others: Value =
                    definition.list("/metadata/finalizers").iter().filter(|own| *own != FINALIZER).cloned().collect();
                let done = definition.edit(|definition| definition["metadata"]["finalizers"] = others);
                self.start_own_task(kinds::CRDS.update(done), out);
            }
            let is_its = |one: &&Resource| one.custom && format!("{}/", one.prefix) == prefix(&definition);
            let Some(kind) = self.resources.iter().find(is_its).map(Kind::of).filter(|_| may_be_new) else { continue };
            for object in objects.iter().filter(|object| !object.is_terminating()) {
                self.start_own_task(kind.delete(object), out);
            }
        }
    }
}
