//! Admission: changes or rejects objects after they are decoded and before they are stored (`plugin/pkg/admission`, in
//! the order of `--enable-admission-plugins`).

mod certificates;
mod classes;
mod limits;
mod mutations;
mod nodes;
mod plugins;
mod pods;
mod policies;
mod quota;
mod security;
mod services;
#[cfg(test)]
mod tests;

use json::Value;

use crate::context::Context;
use kube_api::{Object, Reason, Request, Resource, Status};

pub(super) use policies::{
    AdmissionAttributes, ExpressionVariables, admission_request, check as check_policies, conditions_hold,
    matches_request,
};
pub(super) use services::{Allocation, allocate, first_address, release};

/// Admits a new object, and may change it.
pub(super) fn create(
    context: &mut Context,
    request: &Request,
    resource: &Resource,
    value: &mut Value,
) -> Result<(), Status> {
    let config = context.config;
    let has = |name: &str| config.plugins.is_enabled(name);
    match (resource.group.as_ref(), resource.plural.as_ref()) {
        ("", "pods") => {
            if has("ServiceAccount") {
                pods::set_service_account(context, value)?;
            }
            if has("Priority") {
                pods::set_priority(context, value)?;
            }
            if has("DefaultTolerationSeconds") {
                pods::add_default_tolerations(config, value);
            }
            classes::apply_runtime_class(context, value)?;
            plugins::admit_pod(context, value)?;
            if has("LimitRanger") {
                limits::apply(context, resource, value)?;
            }
            if has("NodeRestriction") {
                nodes::check_mirror_pod(request, value)?;
            }
        }
        ("", "nodes") => {
            if has("TaintNodesByCondition") {
                nodes::taint_until_ready(value);
            }
            if has("NodeRestriction") {
                nodes::check(request, None, value)?;
            }
        }
        ("", "services") => plugins::admit_service(context, value)?,
        ("", "persistentvolumeclaims") => {
            if has("DefaultStorageClass") {
                classes::set_storage_class(context, value);
            }
            if has("LimitRanger") {
                limits::apply(context, resource, value)?;
            }
            if has("StorageObjectInUseProtection") {
                protect(value, "kubernetes.io/pvc-protection");
            }
        }
        ("networking.k8s.io", "ingresses") if has("DefaultIngressClass") => classes::set_ingress_class(context, value),
        ("", "persistentvolumes") if has("StorageObjectInUseProtection") => {
            protect(value, "kubernetes.io/pv-protection")
        }
        ("certificates.k8s.io", "certificatesigningrequests") => {
            let user = &request.user;
            value["spec"]["username"] = user.name.as_str().into();
            value["spec"]["groups"] = json::json!(user.groups);
            if !user.uid.is_empty() {
                value["spec"]["uid"] = user.uid.as_str().into();
            }
            if !user.extra.is_empty() {
                value["spec"]["extra"] = user.extra();
            }
        }
        _ => {}
    }
    mutations::mutate(context, request, resource, None, value)
}

/// Runs the plugins that only accept or refuse an object, after its validation.
pub(super) fn check(
    context: &mut Context,
    attributes: &AdmissionAttributes,
    old: Option<&Object>,
) -> Result<(), Status> {
    let AdmissionAttributes { request, resource, new, .. } = attributes;
    let plugins = &context.config.plugins;
    let (has_security, has_quota) = (plugins.is_enabled("PodSecurity"), plugins.is_enabled("ResourceQuota"));
    let value = new.filter(|_| request.subresource != "status");
    if let Some(value) = value.filter(|_| has_security) {
        security::check(context, &request.user.name, resource, old, value)?;
    }
    if resource.group == "certificates.k8s.io" && resource.plural == "certificatesigningrequests" {
        certificates::check(context, attributes)?;
    }
    check_policies(context, attributes)?;
    let grows = matches!(resource.plural.as_ref(), "persistentvolumeclaims" | "services" | "pods");
    match value.filter(|_| has_quota && (old.is_none() || grows)) {
        Some(value) => quota::check(context, resource, old, value),
        None => Ok(()),
    }
}

/// Objects in use are not deleted until they are unused (`plugin/pkg/admission/storage/storageobjectinuseprotection`).
fn protect(value: &mut Value, finalizer: &str) {
    let mut finalizers = value["metadata"]["finalizers"].as_array().cloned().unwrap_or_default();
    if !finalizers.iter().any(|known| known == finalizer) {
        finalizers.push(finalizer.into());
        value["metadata"]["finalizers"] = finalizers.into();
    }
}

/// Admits a changed object.
pub(super) fn update(
    context: &mut Context,
    request: &Request,
    resource: &Resource,
    old: &Object,
    value: &mut Value,
) -> Result<(), Status> {
    let config = context.config;
    let has = |name: &str| config.plugins.is_enabled(name);
    if resource.plural == "pods" && resource.group.is_empty() && request.subresource.is_empty() {
        if has("DefaultTolerationSeconds") {
            pods::add_default_tolerations(config, value);
        }
        if has("Priority") {
            pods::keep_priority(old, value);
        }
    }
    mutations::mutate(context, request, resource, Some(old), value)?;
    if resource.plural == "nodes" && has("NodeRestriction") {
        nodes::check(request, Some(old), value)?;
    }
    if request.subresource == "status" {
        return Ok(());
    }
    if resource.plural == "persistentvolumeclaims" && has("PersistentVolumeClaimResize") {
        classes::check_expansion(context, old, value)?;
    }
    Ok(())
}

/// Admits a deletion. Some namespaces cannot be deleted (`plugin/namespace/lifecycle`), nor can the priority classes of
/// system components (`pkg/registry/scheduling/priorityclass/storage`).
pub(super) fn delete(resource: &Resource, old: &Object) -> Result<(), Status> {
    let (plural, why) = match (resource.plural.as_ref(), old.name()) {
        ("namespaces", "default" | "kube-system" | "kube-public") => {
            ("namespaces", "this namespace may not be deleted")
        }
        ("priorityclasses", "system-node-critical" | "system-cluster-critical") => {
            ("priorityclasses.scheduling.k8s.io", "this is a system priority class and cannot be deleted")
        }
        _ => return Ok(()),
    };
    Err(forbidden(plural, old.name(), why))
}

/// `pods "web" is forbidden: why`
pub(super) fn forbidden(resource: &str, name: &str, why: &str) -> Status {
    Status::of(Reason::Forbidden, resource, name, format!("{resource} {name:?} is forbidden: {why}"))
}
