//! Namespaces.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["ns"],
    name: names::label_1123,
    first_status: |_| json!({ "phase": "Active" }),
    prepare_create: prepare_namespace,
    prepare_update,
    defaults: |value| value["metadata"]["labels"]["kubernetes.io/metadata.name"] = value["metadata"]["name"].clone(),
    check: |value, faults| {
        for name in value["spec"]["finalizers"].texts() {
            faults.name("spec.finalizers", name, names::qualified);
            faults.name("spec.finalizers", name, names::finalizer);
        }
        // Upstream checks them during admission, which an invalid object does not reach.
        if faults.is_empty() {
            check_labels(&value["metadata"]["labels"], faults);
        }
    },
    columns: &[NAME, shown("Status", text!("/status/phase")), AGE],
    ..PLAIN
};

fn prepare_namespace(value: &mut Value) {
    let mut finalizers = value["spec"]["finalizers"].items().to_vec();
    if !finalizers.iter().any(|name| name == "kubernetes") {
        finalizers.push("kubernetes".into());
    }
    let status = value.as_object_mut().and_then(|fields| fields.remove("status"));
    value["spec"] = json!({ "finalizers": finalizers });
    value["status"] = status.unwrap_or_else(|| json!({ "phase": "Active" }));
}

/// Finalizers only change through their own subresource.
fn prepare_update(subresource: &str, new: &mut Value, old: &Value) {
    if subresource != "finalize"
        && let Some(value) = old.get("spec").and_then(|spec| spec.get("finalizers"))
    {
        new["spec"]["finalizers"] = value.clone();
    }
}

/// The prefix of the labels for Pod Security Admission (`staging/src/k8s.io/pod-security-admission/api`).
pub const POD_SECURITY_LABELS: &str = "pod-security.kubernetes.io/";
/// The Pod Security Standards, the strictest last.
pub const POD_SECURITY_LEVELS: [&str; 3] = ["privileged", "baseline", "restricted"];

/// Checks the labels of a namespace.
fn check_labels(labels: &Value, faults: &mut Faults) {
    for mode in ["enforce", "audit", "warn"] {
        let mut check = |label: String, why: &str, fits: &dyn Fn(&str) -> bool| {
            if let Some(value) = labels.get(&label).filter(|value| !value.as_str().is_some_and(fits)) {
                faults.invalid(&format!("metadata.labels[{label}]"), value.clone(), why);
            }
        };
        let levels = format!("must be one of {}", POD_SECURITY_LEVELS.join(", "));
        check(format!("{POD_SECURITY_LABELS}{mode}"), &levels, &|value| POD_SECURITY_LEVELS.contains(&value));
        let is_version =
            |value: &str| value == "latest" || value.strip_prefix("v1.").is_some_and(|n| n.parse::<u16>().is_ok());
        check(format!("{POD_SECURITY_LABELS}{mode}-version"), "must be \"latest\" or \"v1.x\"", &is_version);
    }
}
