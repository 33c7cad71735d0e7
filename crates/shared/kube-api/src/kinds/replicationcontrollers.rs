//! ReplicationControllers.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["rc"],
    directory: "controllers",
    categories: &["all"],
    has_generation: true,
    first_status: |_| json!({ "replicas": 0 }),
    defaults,
    check: |value, faults| replication_controller(&value["spec"], faults),
    check_status: counts,
    columns: &[
        NAME,
        shown("Desired", wanted),
        shown("Current", count!("/status/replicas")),
        shown("Ready", count!("/status/readyReplicas")),
        AGE,
        CONTAINERS,
        IMAGES,
        wide("Selector", |object, _| labels(object, "/spec/selector")),
    ],
    ..PLAIN
};

/// The default selector of a ReplicationController is the labels of its template.
fn defaults(value: &mut Value) {
    let labels = value["spec"]["template"]["metadata"]["labels"].clone();
    set(&mut value["spec"], "replicas", || 1.into());
    if labels.is_object() {
        set(&mut value["spec"], "selector", || labels.clone());
        set(&mut value["metadata"], "labels", || labels);
    }
    defaults::template(value);
}

fn replication_controller(spec: &Value, faults: &mut Faults) {
    let selector = spec["selector"].as_object();
    if selector.is_none_or(json::Map::is_empty) {
        faults.required("spec.selector", "");
    }
    ["replicas", "minReadySeconds"].into_iter().for_each(|name| at_least_zero(spec, name, "spec", faults));
    if spec["template"].is_null() {
        return faults.required("spec.template", "");
    }
    let labels = &spec["template"]["metadata"]["labels"];
    if selector.into_iter().flatten().any(|(key, value)| labels.get(key) != Some(value)) {
        faults.invalid("spec.template.metadata.labels", labels.clone(), "`selector` does not match template `labels`");
    }
    template(&spec["template"], "spec.template", faults);
    let pod = &spec["template"]["spec"];
    faults.one_of("spec.template.spec.restartPolicy", &pod["restartPolicy"], &["Always"]);
    if !pod["activeDeadlineSeconds"].is_null() {
        let why = "activeDeadlineSeconds in ReplicationController is not Supported";
        faults.forbidden("spec.template.spec.activeDeadlineSeconds", why);
    }
}
