//! Pods.

use super::prelude::*;
use crate::pods::{has_condition, quality_of_service, summary};

pub static STRATEGY: Strategy = Strategy {
    short_names: &["po"],
    categories: &["all"],
    has_generation: true,
    first_status: |_| json!({ "phase": "Pending" }),
    defaults,
    prepare_create,
    prepare_update,
    check: |value, faults| validate::pods::spec(&value["spec"], "spec", faults),
    check_new: |pod, faults| {
        if !pod["spec"]["ephemeralContainers"].is_null() {
            faults.forbidden("spec.ephemeralContainers", "cannot be set on create");
        }
    },
    check_change,
    columns: &[
        NAME,
        shown("Ready", ready),
        shown("Status", status),
        shown("Restarts", restarts),
        AGE,
        wide("IP", address),
        wide("Node", text!("/spec/nodeName", "<none>")),
        wide("Nominated Node", text!("/status/nominatedNodeName", "<none>")),
        wide("Readiness Gates", gates),
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    let spec = &mut value["spec"];
    defaults::pods::spec(spec);
    defaults::pods::host_ports(spec);
    defaults::pods::requests(spec);
    set(spec, "enableServiceLinks", || true.into());
}

fn prepare_create(value: &mut Value) {
    if value["spec"]["schedulingGates"].as_array().is_some_and(|gates| !gates.is_empty()) {
        value["status"]["conditions"] = json!([{
            "type": "PodScheduled", "status": "False", "lastProbeTime": null, "lastTransitionTime": null,
            "reason": "SchedulingGated", "message": "Scheduling is blocked due to non-empty scheduling gates",
        }]);
    }
}

/// Limits an update through a subresource to the fields of that subresource.
fn prepare_update(subresource: &str, new: &mut Value, old: &Value) {
    match subresource {
        // Only ephemeral containers change (`pkg/registry/core/pod/strategy.go`, `podEphemeralContainersStrategy`).
        "ephemeralcontainers" => {
            let added = new["spec"]["ephemeralContainers"].clone();
            *new = old.clone();
            new["spec"]["ephemeralContainers"] = added;
            defaults::pods::ephemeral_containers(&mut new["spec"]);
        }
        // Only the resources of containers change (`dropNonResizeUpdates`).
        "resize" => {
            let given = new["spec"].take();
            *new = old.clone();
            for list in ["containers", "initContainers"] {
                for container in items(&mut new["spec"], list) {
                    let mut same = given[list].as_array().into_iter().flatten();
                    if let Some(same) = same.find(|one| one["name"] == container["name"]) {
                        container["resources"] = same["resources"].clone();
                    }
                }
            }
        }
        _ => {}
    }
}

fn check_change(subresource: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let (spec, before) = (&new["spec"], &old["spec"]);
    match subresource {
        "ephemeralcontainers" => ephemeral_containers(spec, before, faults),
        "resize" => resize(new, old, faults),
        _ => pod(spec, before, faults),
    }
}

/// Ephemeral containers can be added, but not changed or removed (`ValidatePodEphemeralContainersUpdate`).
fn ephemeral_containers(spec: &Value, before: &Value, faults: &mut Faults) {
    let list = |spec: &Value| spec["ephemeralContainers"].as_array().cloned().unwrap_or_default();
    let now = list(spec);
    for old in list(before) {
        let name = old["name"].as_str().unwrap_or_default();
        let field = "spec.ephemeralContainers";
        match now.iter().find(|one| one["name"] == name) {
            None => faults.forbidden(field, &format!("existing ephemeral containers {name:?} may not be removed\n")),
            Some(one) if *one != old => {
                faults.forbidden(field, &format!("existing ephemeral containers {name:?} may not be changed\n"));
            }
            Some(_) => {}
        }
    }
}

/// Only images, the deadline, additional tolerations and the removal of scheduling gates can change in a pod.
fn pod(spec: &Value, before: &Value, faults: &mut Faults) {
    let count = |spec: &Value, list: &str| spec[list].as_array().map_or(0, Vec::len);
    for list in ["containers", "initContainers"] {
        if count(spec, list) != count(before, list) {
            return faults.forbidden(&format!("spec.{list}"), "pod updates may not add or remove containers");
        }
    }
    // Fields that can change keep their old value, so that the message only shows the others.
    let gated = count(before, "schedulingGates") > 0;
    let mut rest = spec.clone();
    let free = ["activeDeadlineSeconds", "tolerations", "schedulingGates"];
    let gated_free = ["nodeSelector", "affinity"].into_iter().filter(|_| gated);
    for field in free.into_iter().chain(gated_free) {
        rest[field] = before[field].clone();
    }
    for list in ["containers", "initContainers"] {
        for (at, container) in items(&mut rest, list).enumerate() {
            container["image"] = before[list][at]["image"].clone();
        }
    }
    defaults::tidy(&mut rest);
    let deadline = |spec: &Value| spec["activeDeadlineSeconds"].as_i64();
    match (deadline(spec), deadline(before)) {
        (Some(new), Some(old)) if new > old => {
            faults.invalid("spec.activeDeadlineSeconds", new.into(), "must be less than or equal to previous value");
        }
        (None, Some(_)) => faults.invalid(
            "spec.activeDeadlineSeconds",
            Value::Null,
            "must not update from a positive integer to nil value",
        ),
        _ => {}
    }
    let kept = before["tolerations"].as_array().into_iter().flatten();
    let tolerations = spec["tolerations"].as_array().map_or(&[][..], Vec::as_slice);
    let fine = kept.into_iter().all(|toleration| tolerations.contains(toleration));
    if rest != *before || !fine {
        let why = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";
        faults.forbidden("spec", &format!("{why}\n{}", difference("PodSpec", before, &rest)));
    }
}

/// CPU and memory can change, but not the pod's QoS class (`ValidatePodResize`).
fn resize(new: &Value, old: &Object, faults: &mut Faults) {
    let quality = quality_of_service(new);
    if quality != quality_of_service(old) {
        let before = old.text("/status/qosClass").to_owned();
        faults.invalid("spec", before.into(), "Pod QOS Class may not change as a result of resizing");
    }
    let others = |pod: &Value| -> Vec<Value> {
        let containers = pod["spec"]["containers"].as_array().into_iter().flatten();
        let lists = containers.flat_map(|container| ["requests", "limits"].map(|which| &container["resources"][which]));
        let rest = lists.map(|amounts| without(amounts, &["cpu", "memory"]));
        rest.filter(|rest| rest.as_object().is_some_and(|rest| !rest.is_empty())).collect()
    };
    if others(new) != others(old) {
        faults.forbidden("spec", "only cpu and memory resources are mutable");
    }
}

fn ready(object: &Object, _: i64) -> Value {
    let found = summary(object);
    format!("{}/{}", found.ready, found.total).into()
}

fn status(object: &Object, _: i64) -> Value {
    summary(object).reason.into()
}

fn restarts(object: &Object, unix: i64) -> Value {
    let found = summary(object);
    match found.last_restart {
        Some(at) if found.restarts > 0 => format!("{} ({} ago)", found.restarts, human(unix - at)).into(),
        _ => found.restarts.to_string().into(),
    }
}

fn gates(object: &Object, _: i64) -> Value {
    let gates = object.list("/spec/readinessGates");
    if gates.is_empty() {
        return "<none>".into();
    }
    let holds =
        gates.iter().filter(|gate| has_condition(object, gate["conditionType"].as_str().unwrap_or_default())).count();
    format!("{holds}/{}", gates.len()).into()
}

fn address(object: &Object, _: i64) -> Value {
    match object.list("/status/podIPs").first() {
        Some(first) => first["ip"].clone(),
        None => text_or(object, "/status/podIP", "<none>"),
    }
}
