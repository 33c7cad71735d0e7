//! Validates workloads (`pkg/apis/apps/validation`).

use json::Value;

use super::{Faults, fields, internal, names, pods};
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
            if kind != "daemonset" {
                let why = if kind == "statefulset" { "" } else { "invalid label selector" };
                // The template is not checked without a selector to compare it with.
                return faults.invalid("spec.selector", internal::shown("LabelSelector", selector), why);
            }
        } else if selector.as_object().is_none_or(json::Map::is_empty) {
            faults.invalid("spec.selector", selector.clone(), &format!("empty selector is invalid for {kind}"));
        } else if !selects(selector, labels.as_object()) {
            faults.invalid("spec.template.metadata.labels", labels.clone(), mismatch);
        }
    }
    template(&spec["template"], "spec.template", faults);
    faults.one_of("spec.template.spec.restartPolicy", &spec["template"]["spec"]["restartPolicy"], &["Always"]);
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

/// Validates the pod template in a field.
pub(crate) fn template(template: &Value, field: &str, faults: &mut Faults) {
    names::labels(&template["metadata"]["labels"], &format!("{field}.labels"), faults);
    names::annotations(&template["metadata"]["annotations"], &format!("{field}.annotations"), faults);
    pods::spec(&template["spec"], &format!("{field}.spec"), faults);
    if template["spec"]["ephemeralContainers"].is_array() {
        let why = "ephemeral containers not allowed in pod template";
        faults.forbidden(&format!("{field}.spec.ephemeralContainers"), why);
    }
}

/// The selector of a workload cannot change.
pub(crate) fn same_selector(_: &str, new: &Value, old: &crate::Object, faults: &mut Faults) {
    super::unchanged_as("LabelSelector", "spec.selector", &new["spec"]["selector"], &old["spec"]["selector"], faults);
}

/// Checks that no number in a status is negative.
pub(crate) fn counts(status: &Value, faults: &mut Faults) {
    status.as_object().into_iter().flatten().for_each(|(name, _)| at_least_zero(status, name, "status", faults));
}

/// Whether a number or percentage counts as zero, as an invalid one does (`getIntOrPercentValue`).
pub(crate) fn is_zero(amount: &Value) -> bool {
    let parsed =
        |text: &str| text.strip_suffix('%').filter(|_| names::is_percentage(text)).unwrap_or(text).parse().ok();
    amount.as_i64().or_else(|| amount.as_str().and_then(parsed)).unwrap_or(0) == 0
}
