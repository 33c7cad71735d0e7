//! Classes that objects name or get by default (`plugin/pkg/admission/storage/storageclass/setdefault`,
//! `network/defaultingressclass`, `runtimeclass`, `storage/persistentvolume/resize`).

use json::Value;

use super::forbidden;
use crate::context::Context;
use kube_api::{Object, Status, quantity};

/// The class that is marked as the default. If there are several, the newest one wins.
fn default_class(context: &Context, folder: &str, mark: &str) -> Option<String> {
    let classes = context.cache.range(folder, "").map(|(_, class)| class);
    let marked = classes.filter(|class| class.annotation(mark) == Some("true"));
    let newest =
        marked.max_by_key(|class| (class.text("/metadata/creationTimestamp"), std::cmp::Reverse(class.name())));
    newest.map(|class| class.name().to_owned())
}

/// Sets the default storage class of a claim, unless the claim sets a class or an empty one.
pub(super) fn set_storage_class(context: &Context, claim: &mut Value) {
    if claim["spec"]["storageClassName"].is_null()
        && let Some(class) =
            default_class(context, "/registry/storageclasses/", "storageclass.kubernetes.io/is-default-class")
    {
        claim["spec"]["storageClassName"] = class.into();
    }
}

/// Sets the default class of an Ingress.
pub(super) fn set_ingress_class(context: &Context, ingress: &mut Value) {
    let named = !ingress["metadata"]["annotations"]["kubernetes.io/ingress.class"].is_null();
    if !named
        && ingress["spec"]["ingressClassName"].is_null()
        && let Some(class) =
            default_class(context, "/registry/ingressclasses/", "ingressclass.kubernetes.io/is-default-class")
    {
        ingress["spec"]["ingressClassName"] = class.into();
    }
}

/// Applies the overhead and scheduling constraints of a pod's RuntimeClass.
pub(super) fn apply_runtime_class(context: &Context, pod: &mut Value) -> Result<(), Status> {
    let pod_name = pod["metadata"]["name"].text().to_owned();
    let refused = |why: &str| Err(forbidden("pods", &pod_name, why));
    let name = pod["spec"]["runtimeClassName"].text().to_owned();
    let class = context.cache.get(&format!("/registry/runtimeclasses/{name}")).filter(|_| !name.is_empty());
    if class.is_none() && !name.is_empty() {
        return refused(&format!("pod rejected: RuntimeClass {name:?} not found"));
    }
    let given = &pod["spec"]["overhead"];
    match class.and_then(|class| class.pointer("/overhead/podFixed")) {
        None if !given.is_null() => {
            return refused("pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
        }
        Some(overhead) if !given.is_null() && given != overhead => {
            return refused("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
        }
        Some(overhead) => pod["spec"]["overhead"] = overhead.clone(),
        None => {}
    }
    let Some(class) = class else { return Ok(()) };
    for (label, value) in class.map("/scheduling/nodeSelector").into_iter().flatten() {
        let given = &pod["spec"]["nodeSelector"][label];
        if !given.is_null() && given != value {
            let [value, given] = [value, given].map(|value| value.text());
            let of_class = format!("runtimeClass.scheduling.nodeSelector[{label}] = {value}");
            return refused(&format!("conflict: {of_class}; pod.spec.nodeSelector[{label}] = {given}"));
        }
        pod["spec"]["nodeSelector"][label] = value.clone();
    }
    let mut tolerations = pod["spec"]["tolerations"].as_array().cloned().unwrap_or_default();
    let more = class.list("/scheduling/tolerations").iter().filter(|one| !tolerations.contains(one)).cloned();
    let more: Vec<Value> = more.collect();
    if !more.is_empty() {
        tolerations.extend(more);
        pod["spec"]["tolerations"] = tolerations.into();
    }
    Ok(())
}

/// Checks that the storage class of a growing claim allows volume expansion.
pub(super) fn check_expansion(context: &Context, old: &Object, claim: &Value) -> Result<(), Status> {
    let size = |claim: &Value| {
        claim.pointer("/spec/resources/requests/storage").and_then(Value::as_str).and_then(quantity::milli)
    };
    let class = format!("/registry/storageclasses/{}", old.text("/spec/storageClassName"));
    let may_grow = context.cache.get(&class).is_some_and(|class| class.flag("/allowVolumeExpansion"));
    if size(claim) <= size(old) || may_grow || old.text("/status/phase") != "Bound" {
        return Ok(());
    }
    let why = "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";
    Err(forbidden("persistentvolumeclaims", old.name(), why))
}
