//! The subresource `scale`, which reads and sets only the number of replicas
//! (`pkg/registry/apps/deployment/storage/storage.go`, `ScaleREST`).

use json::{Value, json};

use super::{Plan, apply, body, current, update};
use crate::change::ChangeResponse;
use crate::context::Context;
use crate::scale::{Paths, scale_of};
use kube_api::{Object, Patch, Reason, Request, Resource, Status, Verb, patch};

pub(super) fn plan(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let missing = || Status::new(Reason::NotFound, "the server could not find the requested resource");
    let paths = Paths::of(context.cache, resource).ok_or_else(missing)?;
    let old = current(context, request, resource)?;
    let scale = match request.verb {
        Verb::Patch(kind) => {
            let mut scale = scale_of(&old, &paths).into_value();
            match kind {
                Patch::Json => patch::json(&mut scale, body_of_patch(request)?)
                    .map_err(|message| Status::new(Reason::BadRequest, message))?,
                _ => patch::merge(&mut scale, body_of_patch(request)?),
            }
            scale
        }
        _ => (**body(request)?).clone(),
    };
    let mut new: Value = (*old).clone();
    let replicas = scale["spec"]["replicas"].as_i64().unwrap_or(0);
    if replicas < 0 {
        let message = format!(
            "Scale.autoscaling \"{}\" is invalid: spec.replicas: Invalid value: {replicas}: must be greater than or equal to 0",
            old.name()
        );
        return Err(Status::of(Reason::Invalid, "Scale.autoscaling", old.name(), message));
    }
    let (parent, field) = paths.replicas.rsplit_once('/').unwrap_or(("", "replicas"));
    if let Some(parent) = new.pointer_mut(parent) {
        parent[field] = replicas.into();
    }
    if matches!(request.verb, Verb::Patch(Patch::Apply { .. })) && !body(request)?["spec"]["replicas"].is_null() {
        // The manager of a Scale owns the replicas of its object (`managedfields/scalehandler.go`).
        let mut config = json!({ "apiVersion": resource.api_version(), "kind": resource.kind });
        *paths.replicas.split('/').skip(1).fold(&mut config, |value, field| &mut value[field]) = replicas.into();
        let request = Request { body: Some(config.into()), ..request.clone() };
        new = apply::applied(context, &request, resource, Some(&old))?;
    }
    if let Some(version) = scale["metadata"].get("resourceVersion") {
        new["metadata"]["resourceVersion"] = version.clone();
    }
    // The change applies to the object itself, including its generation.
    let request = Request { subresource: "".into(), ..request.clone() };
    update::replace(context, &request, resource, &old, new, ChangeResponse::Scale(paths))
}

fn body_of_patch(request: &Request) -> Result<&Object, Status> {
    request.body.as_ref().ok_or_else(|| Status::new(Reason::BadRequest, "the body of the request was empty"))
}
