//! The subresource `scale`, which reads and sets only the number of replicas
//! (`pkg/registry/apps/deployment/storage/storage.go`, `ScaleREST`).

use json::{Value, json};

use super::{Context, Plan, apply, body, current, update};
use crate::cache::Cache;
use crate::task::ChangeResponse;
use crate::{custom, patch, strategy};
use kube_api::{Object, Patch, Reason, Request, Resource, Status, Verb};

/// JSON pointers to the desired replicas, the current replicas and the selector.
#[derive(Clone, Debug)]
pub(in super::super) struct Paths {
    replicas: String,
    status: String,
    selector: String,
}

impl Paths {
    /// The paths of a resource; `None` if it cannot be scaled. The paths of a custom resource are in its definition.
    pub(in super::super) fn of(cache: &Cache, resource: &Resource) -> Option<Self> {
        let (replicas, status) = ("/spec/replicas", "/status/replicas");
        if strategy::has_scale(resource) {
            return Some(Self { replicas: replicas.into(), status: status.into(), selector: "/spec/selector".into() });
        }
        let paths = custom::subresource(cache, resource, "scale")?;
        let pointer = |field: &str| paths[field].as_str().unwrap_or_default().replace('.', "/");
        let selector = pointer("labelSelectorPath");
        Some(Self { replicas: pointer("specReplicasPath"), status: pointer("statusReplicasPath"), selector })
    }
}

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

/// The `Scale` of an object.
pub(in super::super) fn scale_of(object: &Object, paths: &Paths) -> Object {
    let selector = object.pointer(&paths.selector).filter(|_| !paths.selector.is_empty());
    let labels = match selector.map(|selector| selector.get("matchLabels").unwrap_or(selector)) {
        Some(Value::String(text)) => text.to_string(),
        Some(Value::Object(labels)) => {
            let pairs: Vec<_> =
                labels.iter().map(|(key, value)| format!("{key}={}", value.as_str().unwrap_or_default())).collect();
            pairs.join(",")
        }
        _ => String::new(),
    };
    let mut metadata = json!({
        "name": object.name(), "namespace": object.namespace(), "uid": object.uid(),
        "resourceVersion": object.resource_version(),
    });
    metadata["creationTimestamp"] = object.text("/metadata/creationTimestamp").into();
    json!({
        "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": metadata,
        "spec": { "replicas": object.number(&paths.replicas).unwrap_or(0) },
        "status": { "replicas": object.number(&paths.status).unwrap_or(0), "selector": labels },
    })
    .into()
}
