//! DaemonSets.

use super::prelude::*;
use crate::path::Path;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["ds"],
    categories: &["all"],
    has_generation: true,
    first_status: |_| {
        json!({
            "currentNumberScheduled": 0, "numberMisscheduled": 0, "desiredNumberScheduled": 0, "numberReady": 0,
        })
    },
    defaults,
    prepare_create: |value| set_template_generation(value, 1),
    prepare_update,
    check,
    check_change: same_selector,
    check_status: counts,
    columns: &[
        NAME,
        shown("Desired", count!("/status/desiredNumberScheduled")),
        shown("Current", count!("/status/currentNumberScheduled")),
        shown("Ready", count!("/status/numberReady")),
        shown("Up-to-date", count!("/status/updatedNumberScheduled")),
        shown("Available", count!("/status/numberAvailable")),
        shown("Node Selector", |object, _| labels(object, "/spec/template/spec/nodeSelector")),
        AGE,
        CONTAINERS,
        IMAGES,
        SELECTOR,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    daemon_set(&mut value["spec"]);
    defaults::template(value);
}

fn daemon_set(spec: &mut Value) {
    set(spec, "updateStrategy", || json!({}));
    set(&mut spec["updateStrategy"], "type", || "RollingUpdate".into());
    if spec["updateStrategy"]["type"] == "RollingUpdate" {
        set(&mut spec["updateStrategy"], "rollingUpdate", || json!({}));
        set(&mut spec["updateStrategy"]["rollingUpdate"], "maxUnavailable", || 1.into());
        set(&mut spec["updateStrategy"]["rollingUpdate"], "maxSurge", || 0.into());
    }
    set(spec, "revisionHistoryLimit", || 10.into());
}

fn check(value: &Value, faults: &mut Faults) {
    let spec = &value["spec"];
    workload("daemonset", spec, faults);
    spec_fields("DaemonSetSpec", spec, faults);
    let update = &spec["updateStrategy"]["rollingUpdate"];
    match spec["updateStrategy"]["type"].as_str() {
        Some("RollingUpdate") => {}
        Some("OnDelete") => return,
        _ => {
            let shown = internal("DaemonSetUpdateStrategy", &spec["updateStrategy"]);
            return faults.unsupported("spec.updateStrategy", shown, &["RollingUpdate", "OnDelete"]);
        }
    }
    let is_zero = |field: &str| validate::workloads::is_zero(&update[field]);
    let field = "spec.updateStrategy.rollingUpdate";
    validate::fields::check("RollingUpdateDaemonSet", update, &Path::Field(&Path::Top, field), faults);
    match (is_zero("maxUnavailable"), is_zero("maxSurge")) {
        (false, false) => {
            let why = "may not be set when maxUnavailable is non-zero";
            faults.invalid(&format!("{field}.maxSurge"), update["maxSurge"].clone(), why);
        }
        (true, true) => faults.required(&format!("{field}.maxUnavailable"), "cannot be 0 when maxSurge is 0"),
        _ => {}
    }
}

fn prepare_update(subresource: &str, new: &mut Value, old: &Value) {
    if subresource.is_empty() {
        let count = &old["metadata"]["annotations"]["deprecated.daemonset.template.generation"];
        let count: i64 = count.as_str().and_then(|count| count.parse().ok()).unwrap_or(0);
        let changed = new["spec"]["template"] != old["spec"]["template"];
        set_template_generation(new, count + i64::from(changed));
    }
}

/// A DaemonSet counts the changes of its template in an annotation that is older than `metadata.generation`
/// (`pkg/apis/apps/v1/conversion.go`).
fn set_template_generation(value: &mut Value, generation: i64) {
    value["metadata"]["annotations"]["deprecated.daemonset.template.generation"] = generation.to_string().into();
}
