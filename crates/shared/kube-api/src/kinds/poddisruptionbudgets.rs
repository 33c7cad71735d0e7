//! PodDisruptionBudgets.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["pdb"],
    has_generation: true,
    name: names::path_segment,
    first_status: |_| json!({ "disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0, "expectedPods": 0 }),
    check,
    columns: &[
        NAME,
        shown("Min Available", |object, _| budget(object, "minAvailable")),
        shown("Max Unavailable", |object, _| budget(object, "maxUnavailable")),
        shown("Allowed Disruptions", count!("/status/disruptionsAllowed")),
        AGE,
    ],
    ..PLAIN
};

fn check(value: &Value, faults: &mut Faults) {
    let spec = &value["spec"];
    if !spec["minAvailable"].is_null() && !spec["maxUnavailable"].is_null() {
        let shown = internal("PodDisruptionBudgetSpec", spec);
        faults.invalid("spec", shown, "minAvailable and maxUnavailable cannot be both set");
    }
}

/// A number or percentage, or `N/A`.
fn budget(object: &Object, field: &str) -> Value {
    match object.pointer(&format!("/spec/{field}")) {
        Some(Value::String(text)) => text.as_str().into(),
        Some(Value::Number(number)) => number.to_string().into(),
        _ => "N/A".into(),
    }
}
