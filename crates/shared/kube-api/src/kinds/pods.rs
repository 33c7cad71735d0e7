//! Pods.

use super::prelude::*;
use crate::path::Path;
use crate::pods::{has_condition, quality_of_service, summary};

pub static STRATEGY: Strategy = Strategy {
    short_names: &["po"],
    categories: &["all"],
    has_generation: true,
    first_status: |_| json!({ "phase": "Pending" }),
    defaults,
    prepare_create,
    prepare_update,
    check: |pod, faults| {
        validate::pods::spec(&pod["spec"], "spec", faults);
        validate::pods::images(&pod["spec"], faults);
    },
    check_status: |status, faults| {
        for name in
            ["podIP", "hostIP"].into_iter().filter(|name| status[*name].as_str().is_some_and(|ip| !ip.is_empty()))
        {
            let field = if name == "podIP" { "status.podIPs[0]" } else { "status.hostIPs[0]" };
            validate::fields::value_at("ip", &status[name], &Path::Field(&Path::Top, field), faults);
        }
    },
    check_new: |pod, faults| {
        if !pod["spec"]["ephemeralContainers"].is_null() {
            faults.forbidden("spec.ephemeralContainers", "cannot be set on create");
        }
        if pod["spec"]["schedulingGates"].is_array() && pod["spec"]["nodeName"].is_string() {
            faults.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared");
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
    if spec["terminationGracePeriodSeconds"].as_i64().is_some_and(|seconds| seconds < 0) {
        spec["terminationGracePeriodSeconds"] = 1.into();
    }
    set(spec, "enableServiceLinks", || true.into());
}

fn prepare_create(value: &mut Value) {
    if value["spec"]["schedulingGates"].as_array().is_some_and(|gates| !gates.is_empty()) {
        let now = value["metadata"]["creationTimestamp"].clone();
        value["status"]["conditions"] = json!([{
            "type": "PodScheduled", "status": "False", "lastProbeTime": null, "lastTransitionTime": now,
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
        // Only the resources of the pod and its containers change (`dropNonResizeUpdates`).
        "resize" => {
            let given = new["spec"].take();
            *new = old.clone();
            if given["resources"].is_object() {
                new["spec"]["resources"] = given["resources"].clone();
            }
            for list in ["containers", "initContainers"] {
                for container in items(&mut new["spec"], list) {
                    let mut same = given[list].items().iter();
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
        _ => validate::pod_updates::check(spec, before, faults),
    }
}

/// Ephemeral containers can be added, but not changed or removed (`ValidatePodEphemeralContainersUpdate`).
fn ephemeral_containers(spec: &Value, before: &Value, faults: &mut Faults) {
    let list = |spec: &Value| spec["ephemeralContainers"].as_array().cloned().unwrap_or_default();
    let now = list(spec);
    for old in list(before) {
        let name = old["name"].text();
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

/// CPU and memory can change, but not the pod's QoS class (`ValidatePodResize`).
fn resize(new: &Value, old: &Object, faults: &mut Faults) {
    let quality = quality_of_service(new);
    if quality != quality_of_service(old) {
        let before = old.text("/status/qosClass").to_owned();
        faults.invalid("spec", before.into(), "Pod QOS Class may not change as a result of resizing");
    }
    let others = |pod: &Value| -> Vec<Value> {
        let containers = pod["spec"]["containers"].items().iter();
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
    let holds = gates.iter().filter(|gate| has_condition(object, gate["conditionType"].text())).count();
    format!("{holds}/{}", gates.len()).into()
}

fn address(object: &Object, _: i64) -> Value {
    match object.list("/status/podIPs").first() {
        Some(first) => first["ip"].clone(),
        None => text_or(object, "/status/podIP", "<none>"),
    }
}
