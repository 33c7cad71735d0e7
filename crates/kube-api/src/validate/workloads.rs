//! Validates workloads (`pkg/apis/apps/validation`).

use json::Value;

use super::{Faults, fields, names, pods};
use crate::path::Path;
use crate::selector::selects;

pub(crate) fn at_least_zero(spec: &Value, name: &str, field: &str, faults: &mut Faults) {
    if spec[name].as_i64().is_some_and(|number| number < 0) {
        faults.invalid(&format!("{field}.{name}"), spec[name].clone(), "must be greater than or equal to 0");
    }
}

/// Validates replicas, selector and pod template of a workload; `kind` is its name upstream.
pub(crate) fn workload(kind: &str, spec: &Value, faults: &mut Faults) {
    if kind != "daemonset" {
        at_least_zero(spec, "replicas", "spec", faults);
    }
    let selector = &spec["selector"];
    let labels = &spec["template"]["metadata"]["labels"];
    let mismatch = "`selector` does not match template `labels`";
    if selector.is_null() {
        if kind != "daemonset" {
            faults.required("spec.selector", "");
        }
        // A missing selector matches no labels.
        faults.invalid("spec.template.metadata.labels", labels.clone(), mismatch);
    } else {
        let before = faults.count();
        names::selector(selector, "spec.selector", faults);
        if faults.count() > before {
            faults.invalid("spec.selector", selector.clone(), "invalid label selector");
            // The template is not checked without a selector to compare it with.
            return;
        }
        if selector.as_object().is_none_or(json::Map::is_empty) {
            faults.invalid("spec.selector", selector.clone(), &format!("empty selector is invalid for {kind}"));
        } else if !selects(selector, labels.as_object()) {
            faults.invalid("spec.template.metadata.labels", labels.clone(), mismatch);
        }
    }
    template(spec, &["Always"], "spec", faults);
    if !spec["template"]["spec"]["activeDeadlineSeconds"].is_null() {
        let kind = match kind {
            "daemonset" => "DaemonSet",
            "statefulset" => "StatefulSet",
            _ => "ReplicaSet",
        };
        let why = format!("activeDeadlineSeconds in {kind} is not Supported");
        faults.forbidden("spec.template.spec.activeDeadlineSeconds", &why);
    }
}

/// Checks the fields of a `spec` of this type.
pub(crate) fn spec_fields(name: &str, spec: &Value, faults: &mut Faults) {
    fields::check(name, spec, &Path::Field(&Path::Top, "spec"), faults);
}

/// Validates a pod template that must have one of these restart policies.
pub(crate) fn template(spec: &Value, policies: &[&str], field: &str, faults: &mut Faults) {
    let template = &spec["template"];
    names::labels(&template["metadata"]["labels"], &format!("{field}.template.labels"), faults);
    pods::spec(&template["spec"], &format!("{field}.template.spec"), faults);
    let policy = &template["spec"]["restartPolicy"];
    let known = ["Always", "OnFailure", "Never"].contains(&policy.as_str().unwrap_or("Always"));
    if known {
        faults.one_of(&format!("{field}.template.spec.restartPolicy"), policy, policies);
    }
}
