//! ValidatingAdmissionPolicyBindings.

use super::prelude::*;
use super::validatingadmissionpolicies::constraints;

pub static STRATEGY: Strategy = BINDING;

/// The strategy for the bindings of validating and mutating policies.
pub(super) const BINDING: Strategy = Strategy {
    categories: &["api-extensions"],
    has_generation: true,
    defaults: |value| value.pointer_mut("/spec/matchResources").into_iter().for_each(constraints),
    check: |value, faults| {
        let actions = &value["spec"]["validationActions"];
        let has = |action: &str| actions.items().iter().any(|one| one == action);
        let mut is_repeated = validate::repeats();
        for (at, action) in actions.items().iter().enumerate().filter(|(_, one)| is_repeated(one)) {
            faults.duplicate(&format!("spec.validationActions[{at}]"), action.clone());
        }
        if has("Deny") && has("Warn") {
            let why = "must not contain both Deny and Warn (repeating the same validation failure information in the \
                       API response and headers serves no purpose)";
            faults.invalid("spec.validationActions", actions.clone(), why);
        }
    },
    columns: &[
        NAME,
        shown("PolicyName", text!("/spec/policyName")),
        shown("ParamRef", |object, _| match object.text("/spec/paramRef/name") {
            "" => "<unset>".into(),
            name => match object.text("/spec/paramRef/namespace") {
                "" => format!("*/{name}").into(),
                namespace => format!("{namespace}/{name}").into(),
            },
        }),
        AGE,
    ],
    ..PLAIN
};
