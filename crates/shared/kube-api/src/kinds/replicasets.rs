//! ReplicaSets.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["rs"],
    categories: &["all"],
    has_generation: true,
    first_status: |_| json!({ "replicas": 0 }),
    defaults,
    // Upstream validates a ReplicaSet as a Deployment, so its messages name that.
    check: |value, faults| {
        at_least_zero(&value["spec"], "minReadySeconds", "spec", faults);
        workload("deployment", &value["spec"], faults);
    },
    check_change: same_selector,
    check_status: counts,
    columns: &[
        NAME,
        shown("Desired", wanted),
        shown("Current", count!("/status/replicas")),
        shown("Ready", count!("/status/readyReplicas")),
        AGE,
        CONTAINERS,
        IMAGES,
        SELECTOR,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    set(&mut value["spec"], "replicas", || 1.into());
    defaults::template(value);
}
