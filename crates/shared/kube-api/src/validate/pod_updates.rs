//! What an update can change in a pod (`pkg/apis/core/validation`, `ValidatePodUpdate`).

use json::{Value, json};

use super::internal::{difference, shown};
use super::{Faults, without};
use crate::defaults::{items, tidy};

/// Only images, the deadline, additional tolerations and the removal of scheduling gates can change. While a pod has a
/// gate, the choice of its nodes can become narrower.
pub(crate) fn check(spec: &Value, before: &Value, faults: &mut Faults) {
    if spec == before {
        return;
    }
    for name in ["containers", "initContainers"] {
        if spec[name].items().len() != before[name].items().len() {
            return faults.forbidden(&format!("spec.{name}"), "pod updates may not add or remove containers");
        }
    }
    let (field, deadline) = ("spec.activeDeadlineSeconds", |spec: &Value| spec["activeDeadlineSeconds"].as_i64());
    match (deadline(spec), deadline(before)) {
        (Some(new), Some(old)) if new > old => {
            return faults.invalid(field, new.into(), "must be less than or equal to previous value");
        }
        (None, Some(_)) => faults.invalid(field, Value::Null, "must not update from a positive integer to nil value"),
        _ => {}
    }
    let lasting = |toleration: &Value| without(toleration, &["tolerationSeconds"]);
    let tolerations: Vec<Value> = spec["tolerations"].items().iter().map(lasting).collect();
    if !before["tolerations"].items().iter().all(|old| tolerations.contains(&lasting(old))) {
        faults.forbidden("spec.tolerations", "existing toleration can not be modified except its tolerationSeconds");
    }
    let gates = before["schedulingGates"].items();
    for (at, gate) in spec["schedulingGates"].items().iter().enumerate().filter(|(_, gate)| !gates.contains(gate)) {
        let why = format!("only deletion is allowed, but found new scheduling gate '{}'", gate["name"].text());
        faults.forbidden(&format!("spec.schedulingGates[{at}].name"), &why);
    }
    // Fields that can change keep their old value, so that the message only shows the others.
    let mut rest = spec.clone();
    if !gates.is_empty() {
        narrower(spec, before, faults);
        keep_nodes(&mut rest, before);
    }
    for name in ["containers", "initContainers"] {
        for (at, container) in items(&mut rest, name).enumerate() {
            container["image"] = before[name][at]["image"].clone();
        }
    }
    let mut given = faults.as_given("spec", &rest);
    for field in ["activeDeadlineSeconds", "tolerations", "schedulingGates"] {
        rest[field] = before[field].clone();
        given[field] = before[field].clone();
    }
    tidy(&mut rest);
    if rest != *before {
        let why = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";
        faults.forbidden("spec", &format!("{why}\n{}", difference("PodSpec", before, &given)));
    }
}

/// Gives a pod the node selector and node affinity that it had before.
pub(super) fn keep_nodes(spec: &mut Value, before: &Value) {
    spec["nodeSelector"] = before["nodeSelector"].clone();
    let (new, old) = (&spec["affinity"], &before["affinity"]);
    if new["nodeAffinity"] != old["nodeAffinity"] {
        if old.is_null() && without(new, &["nodeAffinity"]) == json!({}) {
            spec["affinity"] = Value::Null;
        } else {
            spec["affinity"]["nodeAffinity"] = old["nodeAffinity"].clone();
        }
    }
}

/// Checks that the node selector and the required node affinity only get more conditions.
fn narrower(spec: &Value, before: &Value, faults: &mut Faults) {
    const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
    let selector = &spec["nodeSelector"];
    if before["nodeSelector"].as_object().into_iter().flatten().any(|(key, value)| selector[key] != *value) {
        let why = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
        faults.invalid("spec.nodeSelector", shown("", selector), why);
    }
    let field = format!("spec.affinity.nodeAffinity.{REQUIRED}.nodeSelectorTerms");
    let [new, old] = [spec, before].map(|spec| &spec["affinity"]["nodeAffinity"][REQUIRED]);
    let given = faults.as_given(&field, &new["nodeSelectorTerms"]);
    let [new, old] = [new, old].map(|required| required["nodeSelectorTerms"].items());
    if !old.is_empty() && new.len() != old.len() {
        let why = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
        return faults.invalid(&field, shown("[NodeSelectorTerm", &given), why);
    }
    for (at, (new, old)) in new.iter().zip(old).enumerate() {
        if !["matchExpressions", "matchFields"].into_iter().all(|name| new[name].items().starts_with(old[name].items()))
        {
            let why = "only additions are allowed (no mutations or deletions)";
            faults.invalid(&format!("{field}[{at}]"), shown("NodeSelectorTerm", &given[at]), why);
        }
    }
}
