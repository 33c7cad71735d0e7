//! ValidatingAdmissionPolicies.

use super::prelude::*;
use crate::cel;
use crate::path::Path;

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
    let text = text.text();
    if text.trim().is_empty() {
        faults.required(field, "expression is not specified");
    } else if let Err(why) = cel::check(text, names, needs_bool) {
        faults.invalid(field, text.into(), &why);
    }
}

/// Validates the expressions of the list at `place`.
pub(super) fn check_expressions(list: &Value, place: &str, needs_bool: bool, faults: &mut Faults) {
    for (at, one) in list.items().iter().enumerate() {
        check_expression(&one["expression"], &format!("{place}[{at}].expression"), &NAMES, needs_bool, faults);
    }
}

/// Validates the conditions under which a policy or webhook applies. Their expressions can use these names.
pub(super) fn check_conditions(owner: &Value, place: &str, known: &[&str], faults: &mut Faults) {
    for (at, one) in owner["matchConditions"].items().iter().enumerate() {
        let field = format!("{place}.matchConditions[{at}]");
        match one["expression"].text().trim() {
            "" => faults.required(&format!("{field}.expression"), ""),
            _ => check_expression(&one["expression"], &format!("{field}.expression"), known, true, faults),
        }
        match one["name"].text() {
            "" => faults.required(&format!("{field}.name"), ""),
            name => faults.name(&format!("{field}.name"), name, names::qualified),
        }
    }
    validate::rules::unique(owner, ("matchConditions", "name"), &Path::Field(&Path::Top, place), faults);
}

/// Validates the variables of a policy, and returns the names of those with an expression.
fn check_variables<'a>(variables: &'a [Value], faults: &mut Faults) -> Vec<&'a str> {
    let mut declared = Vec::new();
    for (at, variable) in variables.iter().enumerate() {
        let (field, name) = (format!("spec.variables[{at}]"), variable["name"].text());
        let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
        if name.trim().is_empty() {
            faults.required(&format!("{field}.name"), "name is not specified");
        } else if name.starts_with(|c: char| c.is_ascii_digit()) || !name.chars().all(is_part) {
            faults.invalid(&format!("{field}.name"), name.into(), "must be a valid CEL identifier");
        }
        check_expression(&variable["expression"], &format!("{field}.expression"), &NAMES, false, faults);
        declared.extend(Some(name).filter(|_| !variable["expression"].text().trim().is_empty()));
    }
    declared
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
    check_conditions(&spec, "spec", &NAMES, faults);
    let declared = check_variables(&variables, faults);
    // The name `variables` is the last one.
    let known = &NAMES[..NAMES.len() - usize::from(variables.is_empty())];
    let check = |expression: &Value, field: String, needs_bool: bool, faults: &mut Faults| {
        let text = expression.text();
        match cel::check_fields(text, "variables.", &declared) {
            Err(why) if !variables.is_empty() => faults.invalid(&field, text.into(), &why),
            _ => check_expression(expression, &field, known, needs_bool, faults),
        }
    };
    for (at, one) in spec["validations"].items().iter().enumerate() {
        check(&one["expression"], format!("spec.validations[{at}].expression"), true, faults);
        if one["messageExpression"].is_string() {
            check(&one["messageExpression"], format!("spec.validations[{at}].messageExpression"), false, faults);
        }
        if one["message"].text().trim().contains('\n') {
            let field = format!("spec.validations[{at}].message");
            faults.invalid(&field, one["message"].clone(), "must not contain line breaks");
        }
    }
    for (at, one) in spec["auditAnnotations"].items().iter().enumerate() {
        let (field, key) = (format!("spec.auditAnnotations[{at}]"), one["key"].text());
        faults.name(&format!("{field}.key"), &format!("{}/{key}", policy["metadata"]["name"].text()), names::qualified);
        match one["valueExpression"].text().trim() {
            "" => faults.required(&format!("{field}.valueExpression"), "valueExpression is not specified"),
            _ => check(&one["valueExpression"], format!("{field}.valueExpression"), false, faults),
        }
    }
    validate::rules::unique(&spec, ("auditAnnotations", "key"), &Path::Field(&Path::Top, "spec"), faults);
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
