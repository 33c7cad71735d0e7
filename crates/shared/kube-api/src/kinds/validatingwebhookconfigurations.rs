//! ValidatingWebhookConfigurations.

use super::prelude::*;
use super::validatingadmissionpolicies::{check_conditions, constraints};
use crate::path::Path;
use crate::validate::{fields, webhooks};

pub static STRATEGY: Strategy = Strategy { defaults, ..CONFIGURATION };

/// The strategy for the configurations of validating and mutating webhooks.
pub(super) const CONFIGURATION: Strategy = Strategy {
    categories: &["api-extensions"],
    has_generation: true,
    check: check_webhooks,
    columns: &[NAME, shown("Webhooks", |object, _| object.list("/webhooks").len().into()), AGE],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    items(value, "webhooks").for_each(webhook);
}

/// Sets the defaults of an admission webhook (`pkg/apis/admissionregistration/v1/defaults.go`).
pub(super) fn webhook(hook: &mut Value) {
    constraints(hook);
    set(hook, "failurePolicy", || "Fail".into());
    set(hook, "timeoutSeconds", || 10.into());
    items(hook, "rules").for_each(|rule| set(rule, "scope", || "*".into()));
    webhooks::default_port(hook);
}

/// Validates the webhooks of a configuration (`pkg/apis/admissionregistration/validation`).
fn check_webhooks(value: &Value, faults: &mut Faults) {
    let mut is_repeated = validate::repeats();
    for (at, hook) in value["webhooks"].items().iter().enumerate() {
        let field = |name: &str| format!("webhooks[{at}].{name}");
        let name = hook["name"].text();
        if name.is_empty() {
            faults.required(&field("name"), "");
        } else if !names::subdomain_1123(name).is_empty() {
            faults.invalid(&field("name"), name.into(), &names::subdomain_1123(name).join(","));
        } else if name.split('.').count() < 3 {
            let why = "should be a domain with at least three segments separated by dots";
            faults.invalid(&field("name"), name.into(), why);
        }
        // A mutating webhook has all fields of a validating one.
        fields::check("MutatingWebhook", hook, &Path::Item(&Path::Field(&Path::Top, "webhooks"), at), faults);
        match &hook["sideEffects"] {
            Value::Null => faults.required(&field("sideEffects"), "must specify one of None, NoneOnDryRun"),
            effects => faults.one_of(&field("sideEffects"), effects, &["None", "NoneOnDryRun"]),
        }
        let seconds = &hook["timeoutSeconds"];
        if !seconds.as_i64().is_none_or(|seconds| (1..=30).contains(&seconds)) {
            faults.invalid(
                &field("timeoutSeconds"),
                seconds.clone(),
                "the timeout value must be between 1 and 30 seconds",
            );
        }
        webhooks::client_config(&hook["clientConfig"], &field("clientConfig"), faults);
        let (versions, missing) = (&hook["admissionReviewVersions"], "must specify one of v1, v1beta1");
        webhooks::review_versions(versions, &field("admissionReviewVersions"), missing, faults);
        check_conditions(hook, &format!("webhooks[{at}]"), &["object", "oldObject", "request", "authorizer"], faults);
        if !name.is_empty() && is_repeated(&hook["name"]) {
            faults.duplicate(&field("name"), name.into());
        }
    }
}
