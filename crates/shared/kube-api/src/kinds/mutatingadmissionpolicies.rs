//! MutatingAdmissionPolicies.

use super::prelude::*;
use super::validatingadmissionpolicies::{
    NAMES, check_conditions, check_expression, check_expressions, constraints, param_kind, require_rules,
};

pub static STRATEGY: Strategy = Strategy {
    categories: &["api-extensions"],
    has_generation: true,
    defaults,
    check: check_policy,
    columns: &[
        NAME,
        shown("Mutations", |object, _| object.list("/spec/mutations").len().into()),
        shown("ParamKind", param_kind),
        AGE,
    ],
    ..PLAIN
};

/// The kinds of mutations, each with the field that contains its expression.
const PATCHES: [(&str, &str); 2] = [("ApplyConfiguration", "applyConfiguration"), ("JSONPatch", "jsonPatch")];

fn defaults(value: &mut Value) {
    let spec = &mut value["spec"];
    set(spec, "failurePolicy", || "Fail".into());
    set(spec, "reinvocationPolicy", || "Never".into());
    constraints(&mut spec["matchConstraints"]);
}

/// Validates the operations of a policy or a binding. `DELETE` is invalid, because there is no new object to change.
pub(super) fn check_operations(rules: &Value, field: &str, faults: &mut Faults) {
    let rules = rules["resourceRules"].items().iter();
    for operation in rules.flat_map(|rule| rule["operations"].items()) {
        faults.one_of(&format!("{field}.resourceRules.operations"), operation, &["*", "CREATE", "UPDATE"]);
    }
}

/// Validates a policy (`pkg/apis/admissionregistration/validation`).
fn check_policy(policy: &Value, faults: &mut Faults) {
    let spec = &policy["spec"];
    require_rules(spec, faults);
    check_operations(&spec["matchConstraints"], "spec.matchConstraints", faults);
    check_conditions(spec, "spec", &NAMES, faults);
    check_expressions(&spec["variables"], "spec.variables", false, faults);
    let mutations = spec["mutations"].items();
    if mutations.is_empty() {
        faults.required("spec.mutations", "mutations must contain at least one item");
    }
    let names: Vec<&str> = NAMES.into_iter().chain(["Object", "JSONPatch"]).collect();
    for (at, mutation) in mutations.iter().enumerate() {
        let place = format!("spec.mutations[{at}]");
        let Some((sort, field)) = PATCHES.into_iter().find(|(sort, _)| mutation["patchType"] == *sort) else {
            let place = format!("{place}.patchType");
            match &mutation["patchType"] {
                Value::Null => faults.required(&place, ""),
                other => faults.one_of(&place, other, &PATCHES.map(|(sort, _)| sort)),
            }
            continue;
        };
        if mutation[field].is_null() {
            faults.required(&format!("{place}.{field}"), &format!("must be specified when patchType is {sort}"));
        } else {
            let expression = &mutation[field]["expression"];
            check_expression(expression, &format!("{place}.{field}.expression"), &names, false, faults);
        }
        let others = PATCHES.into_iter().map(|(_, other)| other).filter(|other| *other != field);
        for other in others.filter(|other| !mutation[*other].is_null()) {
            let why = format!("must not be specified when patchType is {sort}");
            faults.invalid(&format!("{place}.{other}"), format!("{{{other}}}").into(), &why);
        }
    }
    faults.one_of("spec.reinvocationPolicy", &spec["reinvocationPolicy"], &["IfNeeded", "Never"]);
}
