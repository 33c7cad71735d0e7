//! Deployments.

use super::prelude::*;
use crate::path::Path;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["deploy"],
    categories: &["all"],
    has_generation: true,
    defaults,
    check,
    check_change: same_selector,
    check_status: counts,
    columns: &[
        NAME,
        shown("Ready", ready_of_wanted),
        shown("Up-to-date", count!("/status/updatedReplicas")),
        shown("Available", count!("/status/availableReplicas")),
        AGE,
        CONTAINERS,
        IMAGES,
        SELECTOR,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    deployment(&mut value["spec"]);
    defaults::template(value);
}

fn deployment(spec: &mut Value) {
    set(spec, "replicas", || 1.into());
    set(spec, "strategy", || json!({}));
    set(&mut spec["strategy"], "type", || "RollingUpdate".into());
    if spec["strategy"]["type"] == "RollingUpdate" {
        set(&mut spec["strategy"], "rollingUpdate", || json!({}));
        set(&mut spec["strategy"]["rollingUpdate"], "maxUnavailable", || "25%".into());
        set(&mut spec["strategy"]["rollingUpdate"], "maxSurge", || "25%".into());
    }
    set(spec, "revisionHistoryLimit", || 10.into());
    set(spec, "progressDeadlineSeconds", || 600.into());
}

fn check(value: &Value, faults: &mut Faults) {
    workload("deployment", &value["spec"], faults);
    strategy(&value["spec"], faults);
    spec_fields("DeploymentSpec", &value["spec"], faults);
    let deadline = &value["spec"]["progressDeadlineSeconds"];
    if deadline.as_i64().is_some_and(|deadline| deadline <= value["spec"]["minReadySeconds"].as_i64().unwrap_or(0)) {
        faults.invalid("spec.progressDeadlineSeconds", deadline.clone(), "must be greater than minReadySeconds");
    }
}

fn strategy(spec: &Value, faults: &mut Faults) {
    let strategy = &spec["strategy"];
    match strategy["type"].text() {
        "Recreate" => {
            if strategy["rollingUpdate"].is_object() {
                let why = "may not be specified when strategy `type` is 'Recreate'";
                faults.forbidden("spec.strategy.rollingUpdate", why);
            }
        }
        "RollingUpdate" => {
            let place = Path::Field(&Path::Top, "spec.strategy.rollingUpdate");
            validate::fields::check("RollingUpdateDeployment", &strategy["rollingUpdate"], &place, faults);
            let zero = |field: &str| validate::workloads::is_zero(&strategy["rollingUpdate"][field]);
            if zero("maxSurge") && zero("maxUnavailable") {
                let why = "may not be 0 when `maxSurge` is 0";
                faults.invalid(
                    "spec.strategy.rollingUpdate.maxUnavailable",
                    strategy["rollingUpdate"]["maxUnavailable"].clone(),
                    why,
                );
            }
        }
        // Messages use the field names of the internal type.
        _ => {
            faults.unsupported(
                "spec.strategy",
                internal("DeploymentStrategy", strategy),
                &["Recreate", "RollingUpdate"],
            );
        }
    }
}
