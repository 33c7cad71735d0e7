//! ValidatingAdmissionPolicies.

use super::prelude::*;
use crate::cel;

pub static STRATEGY: Strategy = Strategy {
    categories: &["api-extensions"],
    has_generation: true,
    defaults,
    check: check_policy,
    columns: &[
        NAME,
        shown("Validations", |object, _| object.list("/spec/validations").len().into()),
        shown("ParamKind", param_kind),
        AGE,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    let spec = &mut value["spec"];
    set(spec, "failurePolicy", || "Fail".into());
    spec.get_mut("matchConstraints").into_iter().for_each(constraints);
}

/// Sets the defaults of the constraints that select requests.
pub(super) fn constraints(rules: &mut Value) {
    if rules.is_object() {
        set(rules, "matchPolicy", || "Equivalent".into());
        set(rules, "namespaceSelector", || json!({}));
        set(rules, "objectSelector", || json!({}));
        for list in ["resourceRules", "excludeResourceRules"] {
            items(rules, list).for_each(|rule| set(rule, "scope", || "*".into()));
        }
    }
}

/// The kind of a policy's parameters, for its column.
pub(super) fn param_kind(object: &Object, _: i64) -> Value {
    match object.text("/spec/paramKind/kind") {
        "" => "<unset>".into(),
        kind => format!("{}/{kind}", object.text("/spec/paramKind/apiVersion")).into(),
    }
}

/// The variables of a policy's expressions.
pub(super) const NAMES: [&str; 7] =
    ["object", "oldObject", "request", "params", "namespaceObject", "authorizer", "variables"];

/// Validates an expression.
pub(super) fn check_expression(text: &Value, field: &str, names: &[&str], needs_bool: bool, faults: &mut Faults) {
    let text = text.as_str().unwrap_or_default();
    if text.trim().is_empty() {
        faults.required(field, "expression is not specified");
    } else if let Err(why) = cel::check(text, names, needs_bool) {
        faults.invalid(field, text.into(), &why);
    }
}

/// Validates the expressions of the list at `place`.
pub(super) fn check_expressions(list: &Value, place: &str, needs_bool: bool, faults: &mut Faults) {
    for (at, one) in list.as_array().into_iter().flatten().enumerate() {
        check_expression(&one["expression"], &format!("{place}[{at}].expression"), &NAMES, needs_bool, faults);
    }
}

/// Validates a policy.
fn check_policy(policy: &Value, faults: &mut Faults) {
    let mut spec = policy["spec"].clone();
    // A validation that is only a variable has the variable's type.
    let variables = spec["variables"].as_array().cloned().unwrap_or_default();
    for validation in items(&mut spec, "validations") {
        let name = validation["expression"].as_str().and_then(|text| text.trim().strip_prefix("variables."));
        if let Some(variable) = variables.iter().find(|variable| name.is_some_and(|name| variable["name"] == name)) {
            validation["expression"] = variable["expression"].clone();
        }
    }
    for (list, needs_bool) in [("matchConditions", true), ("variables", false), ("validations", true)] {
        check_expressions(&spec[list], &format!("spec.{list}"), needs_bool, faults);
    }
    let is_empty = |list: &str| spec[list].as_array().is_none_or(Vec::is_empty);
    require_rules(&spec, faults);
    for list in ["validations", "auditAnnotations"]
        .into_iter()
        .filter(|_| is_empty("validations") && is_empty("auditAnnotations"))
    {
        faults.required(&format!("spec.{list}"), "validations or auditAnnotations must contain at least one item");
    }
}

/// A policy must say to which resources it applies.
pub(super) fn require_rules(spec: &Value, faults: &mut Faults) {
    match &spec["matchConstraints"] {
        Value::Null => faults.required("spec.matchConstraints", ""),
        given if given["resourceRules"].is_null() => faults.required("spec.matchConstraints.resourceRules", ""),
        _ => {}
    }
}
