//! Binds pods to nodes (`pkg/registry/core/pod/storage/storage.go`, `BindingREST`).

use json::{Map, Value, json};

use super::{Plan, body, current};
use crate::change::ChangeResponse;
use crate::context::Context;
use crate::meta;
use kube_api::{Object, Reason, Request, Resource, Status};

/// Binds a pod to a node.
pub(super) fn bind(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let old = current(context, request, resource)?;
    let binding = body(request)?;
    let node = binding.text("/target/name");
    if node.is_empty() {
        return Err(Status::new(Reason::Unknown, "target.name: Required value"));
    }
    let conflict = |why: String| {
        let message = format!("Operation cannot be fulfilled on pods/binding \"{}\": {why}", request.name);
        Status::of(Reason::Conflict, "pods/binding", &request.name, message)
    };
    let wanted = binding.uid();
    if !wanted.is_empty() && wanted != old.uid() {
        return Err(Status::conflict("pods", old.name()));
    }
    if old.is_terminating() {
        return Err(conflict(format!("pod {} is being deleted, cannot be assigned to a host", old.name())));
    }
    let assigned = old.text("/spec/nodeName");
    if !assigned.is_empty() {
        return Err(conflict(format!("pod {} is already assigned to node \"{assigned}\"", old.name())));
    }
    if !old.list("/spec/schedulingGates").is_empty() {
        return Err(conflict(format!("pod {} has non-empty .spec.schedulingGates", old.name())));
    }
    let mut new: Value = (*old).clone();
    new["spec"]["nodeName"] = node.into();
    new["spec"].shrink_to_fit();
    let metadata = meta::of(&mut new);
    metadata.remove("resourceVersion");
    for field in ["labels", "annotations"] {
        for (key, value) in binding.map(&format!("/metadata/{field}")).into_iter().flatten() {
            metadata.get_or_insert(field, json!({}))[key] = value.clone();
        }
    }
    // Binding a pod does not change its desired state, so the generation stays the same.
    set_scheduled(&mut new, &context.clock.stamp(context.now));
    let response = ChangeResponse::Other(success());
    let key = resource.key(&request.namespace, &request.name);
    Ok(Plan::store(key, old.revision(), new, response))
}

fn set_scheduled(pod: &mut Value, now: &str) {
    let generation = pod["metadata"]["generation"].clone();
    let scheduled = Map::of_present([
        Some(("type", "PodScheduled".into())),
        (!generation.is_null()).then_some(("observedGeneration", generation)),
        Some(("status", "True".into())),
        Some(("lastProbeTime", Value::Null)),
        Some(("lastTransitionTime", now.into())),
    ]);
    if !pod["status"]["conditions"].is_array() {
        pod["status"]["conditions"] = json!([]);
    }
    if let Some(conditions) = pod["status"]["conditions"].as_array_mut() {
        conditions.retain(|condition| condition["type"] != "PodScheduled");
        conditions.push(scheduled.into());
    }
}

/// The `Status` of a successful request without a result.
fn success() -> Object {
    json!({ "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "code": 201 }).into()
}
