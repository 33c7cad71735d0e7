//! PriorityClasses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["pc"],
    has_generation: true,
    defaults: |value| set(value, "preemptionPolicy", || "PreemptLowerPriority".into()),
    check,
    check_new: check_policy,
    check_change,
    columns: &[
        NAME,
        shown("Value", count!("/value")),
        shown("Global-Default", |object, _| word(object, "/globalDefault")),
        AGE,
        shown("PreemptionPolicy", text!("/preemptionPolicy")),
    ],
    ..PLAIN
};

fn check(value: &Value, faults: &mut Faults) {
    let name = value["metadata"]["name"].text();
    let number = value["value"].as_i64().unwrap_or(0);
    if number > 1_000_000_000 && !name.starts_with("system-") {
        faults.forbidden("value", "maximum allowed value of a user defined priority is 1000000000");
    } else if name.starts_with("system-") && number < 2_000_000_000 {
        let why = format!(
            "priority class names with 'system-' prefix are reserved for system use only. error: {name} is not a known \
             system priority class"
        );
        faults.forbidden("metadata.name", &why);
    }
}

fn check_policy(class: &Value, faults: &mut Faults) {
    match &class["preemptionPolicy"] {
        policy if *policy == "" => faults.required("preemptionPolicy", ""),
        policy => faults.one_of("preemptionPolicy", policy, &["PreemptLowerPriority", "Never"]),
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    if new["value"] != old["value"] {
        faults.forbidden("value", "may not be changed in an update.");
    }
    if new["preemptionPolicy"] != old["preemptionPolicy"] {
        faults.invalid("preemptionPolicy", new["preemptionPolicy"].clone(), IMMUTABLE);
    }
}
