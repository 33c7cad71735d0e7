//! Creates objects.

use json::Value;

use super::{Plan, apply, body};
use crate::change::ChangeResponse;
use crate::context::Context;
use crate::{admission, authz, custom, meta, naming};
use kube_api::validate::{self, Faults};
use kube_api::{Object, Reason, Request, Resource, Status, defaults, schema, strategy};
use protocol::decisions::ApiStage;

pub(super) fn plan(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let value = prepared(context, request, resource)?;
    finish(context, request, resource, value)
}

/// Creates the object that the URL names. `managed` is the result of a server-side apply, with its managers.
pub(super) fn named(
    context: &mut Context,
    request: &Request,
    resource: &Resource,
    managed: Option<&Value>,
) -> Result<Plan, Status> {
    let mut value = prepared(context, request, resource)?;
    if value["metadata"]["name"] != request.name.as_ref() {
        let name = value["metadata"]["name"].text();
        let message = format!("the name of the object ({name}) does not match the name on the URL ({})", request.name);
        return Err(Status::new(Reason::BadRequest, message));
    }
    if let Some(managed) = managed {
        value["metadata"]["managedFields"] = managed["metadata"]["managedFields"].clone();
    }
    finish(context, request, resource, value)
}

fn finish(context: &mut Context, request: &Request, resource: &Resource, mut value: Value) -> Result<Plan, Status> {
    let name = value["metadata"]["name"].text().to_owned();
    if resource.custom && custom::definition(context.cache, resource).is_some_and(Object::is_terminating) {
        let why = "create not allowed while custom resource definition is terminating";
        return Err(admission::forbidden(&resource.qualified(), &name, why));
    }
    let key = resource.key(&request.namespace, &name);
    defaults::apply(resource, &mut value);
    let with_status = strategy::has_status(resource) || custom::has_subresource(context.cache, resource, "status");
    if value["metadata"].get("managedFields").is_none() {
        apply::track_creation(context, request, resource, with_status, &mut value);
    }
    strategy::prepare_create(resource, &mut value);
    if let Some(fields) = value.as_object_mut().filter(|_| with_status && resource.custom) {
        fields.remove("status");
    }
    authz::check_escalation(context.cache, request, resource, &value)?;
    context.mutate(&mut value, |context, value| admission::create(context, request, resource, value))?;
    let mut faults = Faults::about(request.body.as_ref());
    let mut allocated = admission::Allocation::default();
    if resource.is("", "services") {
        allocated = admission::allocate(context, &mut value, None, &mut faults)?;
    }
    if faults.is_empty() {
        validate::create(resource, &value, &mut faults);
        context.check_privileged(resource, &value, &mut faults);
    }
    if resource.custom {
        custom::check(context.cache, resource, &value, None, &mut faults, &mut context.warnings);
    }
    if resource.plural == "customresourcedefinitions" {
        // The real API server does this shortly after the creation.
        value["status"] = naming::status(context.cache, &value.clone().into(), &context.clock.stamp(context.now));
    }
    faults.into_result(resource, &name)?;
    context.warnings.extend(validate::warnings(resource, &value));
    let attributes = admission::AdmissionAttributes { request, resource, old: None, new: Some(&value) };
    admission::check(context, &attributes, None)?;
    let old = context.cache.get(&key);
    if old.is_some() || context.cache.unreadable.at(&key).is_some() {
        let mut status = Status::already_exists(&resource.qualified(), &name);
        if old.is_some_and(kube_api::Object::is_terminating) {
            status.message = format!("object is being deleted: {}", status.message);
        }
        return Err(status);
    }
    if resource.plural == "pods" {
        value["status"]["qosClass"] = kube_api::pods::quality_of_service(&value).into();
        value["spec"].shrink_to_fit();
    }
    Ok(Plan::store(key, 0, value, ChangeResponse::Stored).with(allocated.other_ops, allocated.other_revisions))
}

/// Prepares the object of a request: decodes it and sets its metadata.
fn prepared(context: &mut Context, request: &Request, resource: &Resource) -> Result<Value, Status> {
    let given = body(request)?;
    check_type(given, resource)?;
    let (mut value, warnings) =
        schema::decode(&request.options.field_validation, resource, (**given).clone(), &Value::Null)?;
    context.warnings.extend(warnings);
    if resource.custom {
        let warnings = custom::decode(context.cache, request, resource, &mut value)?;
        context.warnings.extend(warnings);
    }
    value["kind"] = resource.kind.as_ref().into();
    value["apiVersion"] = resource.api_version().into();
    let drawn = meta::suffix(context.random);
    let (uid, now) = (meta::uid(context.random), context.clock.stamp(context.now));
    let metadata = meta::of(&mut value);
    // Room for the name or the namespace, the UID, the timestamp and the generation.
    metadata.reserve(4);
    fn text(value: Option<&Value>) -> &str {
        value.and_then(Value::as_str).unwrap_or_default()
    }
    // The storage only refuses what it can read as a version (`storage/etcd3/store.go`, `Create`).
    if text(metadata.get("resourceVersion")).parse::<u64>().is_ok_and(|version| version != 0) {
        let message = "resourceVersion should not be set on objects to be created";
        return Err(Status::new(Reason::Unknown, message));
    }
    if resource.is_namespaced() {
        let namespace = text(metadata.get("namespace"));
        if !namespace.is_empty() && namespace != request.namespace {
            let message = "the namespace of the provided object does not match the namespace sent on the request";
            return Err(Status::new(Reason::BadRequest, message));
        }
        metadata.insert("namespace", request.namespace.as_ref().into());
        namespace_is_open(context, request, resource, text(metadata.get("name")))
            .inspect_err(|_| context.progress.stage = ApiStage::Mutation)?;
    } else {
        metadata.remove("namespace");
    }
    let generate = text(metadata.get("generateName"));
    if text(metadata.get("name")).is_empty() && !generate.is_empty() {
        // A name has at most 63 characters, five of which are generated.
        let kept: String = generate.chars().take(58).collect();
        metadata.insert("name", format!("{kept}{}", context.name.take().unwrap_or(drawn)).into());
    }
    if text(metadata.get("name")).is_empty() && resource.is("", "limitranges") {
        // `pkg/registry/core/limitrange/strategy.go`
        metadata.insert("name", uid.as_str().into());
    }
    if text(metadata.get("name")).is_empty() {
        let mut faults = Faults::default();
        faults.required("metadata.name", "name or generateName is required");
        faults.into_result(resource, "")?;
    }
    for field in ["deletionTimestamp", "deletionGracePeriodSeconds", "selfLink", "managedFields", "resourceVersion"] {
        metadata.remove(field);
    }
    metadata.insert("uid", uid.into());
    metadata.insert("creationTimestamp", now.into());
    if strategy::has_generation(resource) || resource.custom {
        metadata.insert("generation", 1.into());
    }
    Ok(value)
}

/// Checks that kind and API version of the body match the URL.
pub(super) fn check_type(value: &Value, resource: &Resource) -> Result<(), Status> {
    let text = |name: &str| value[name].text();
    let (kind, version) = (text("kind"), text("apiVersion"));
    let expected = resource.api_version();
    if !version.is_empty() && version != expected {
        let message =
            format!("the API version in the data ({version}) does not match the expected API version ({expected})");
        return Err(Status::new(Reason::BadRequest, message));
    }
    if !kind.is_empty() && kind != resource.kind {
        let (known, group) = (&resource.kind, resource.api_version());
        let message = format!(
            "{kind} in version {:?} cannot be handled as a {known}: no kind {kind:?} is registered for version {group:?} in scheme \"pkg/runtime/scheme.go:111\"",
            resource.version
        );
        return Err(Status::new(Reason::BadRequest, message));
    }
    Ok(())
}

/// Checks that the namespace exists and is not being deleted
/// (`staging/src/k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle`).
fn namespace_is_open(context: &Context, request: &Request, resource: &Resource, name: &str) -> Result<(), Status> {
    let namespace = request.namespace.as_ref();
    let found = context.cache.get(&["/registry/namespaces/", namespace].concat());
    let found = found.ok_or_else(|| Status::not_found("namespaces", namespace))?;
    if !found.is_terminating() {
        return Ok(());
    }
    let resource = resource.qualified();
    let why = format!("unable to create new content in namespace {namespace} because it is being terminated");
    let mut status = Status::of(Reason::Forbidden, &resource, name, format!("{resource} {name:?} is forbidden: {why}"));
    status.details["causes"] = json::json!([
        { "reason": "NamespaceTerminating", "message": format!("namespace {namespace} is being terminated"), "field": "metadata.namespace" },
    ]);
    Err(status)
}
