//! Validates resource names and quantities: those of containers, ResourceQuotas and LimitRanges.

use json::{Value, json};

use super::{Faults, internal, names};
use crate::quantity;

/// Objects and other things that a quota counts, beside compute resources.
const COUNTED: [&str; 12] = [
    "pods",
    "services",
    "replicationcontrollers",
    "resourcequotas",
    "secrets",
    "configmaps",
    "persistentvolumeclaims",
    "services.nodeports",
    "services.loadbalancers",
    "requests.storage",
    "storage",
    "ephemeral-storage",
];

fn is_compute(name: &str) -> bool {
    matches!(name, "cpu" | "memory" | "ephemeral-storage") || name.starts_with("hugepages-")
}

/// Whether a name without a prefix is a resource: `cpu`, `requests.cpu`, `pods`.
fn is_standard(name: &str) -> bool {
    let bare = name.strip_prefix("requests.").or_else(|| name.strip_prefix("limits.")).unwrap_or(name);
    is_compute(bare) || COUNTED.contains(&name)
}

/// Whether a quota with this scope can limit a resource (`IsResourceQuotaScopeValidForResource`). Names with a prefix,
/// such as `count/jobs.batch`, have no restrictions.
fn has_scope(name: &str, scope: &str) -> bool {
    let compute = ["cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"];
    match scope {
        _ if !is_standard(name) => true,
        "BestEffort" => name == "pods",
        "VolumeAttributesClass" => matches!(name, "persistentvolumeclaims" | "requests.storage"),
        _ => name == "pods" || compute.contains(&name),
    }
}

/// Checks the name of a resource, which is `allowed` here.
fn resource_name(name: &str, field: &str, allowed: bool, place: &str, faults: &mut Faults) {
    let wrong = names::qualified(name);
    wrong.iter().for_each(|why| faults.invalid(field, json!(name), why));
    if !name.contains('/') {
        if wrong.is_empty() && !is_standard(name) {
            faults.invalid(field, json!(name), "must be a standard resource type or fully qualified");
        }
        if !allowed {
            faults.invalid(field, json!(name), &format!("must be a standard resource for {place}"));
        }
    }
}

fn amount(value: &Value) -> i128 {
    value.as_str().and_then(quantity::milli).unwrap_or(0)
}

/// Validates the `resources` of a container (`ValidateContainerResourceRequirements`).
pub(super) fn container(resources: &Value, field: &str, faults: &mut Faults) {
    let (mut has_pages, mut has_others) = (false, false);
    for which in ["limits", "requests"] {
        for (name, given) in resources[which].as_object().into_iter().flatten() {
            let field = format!("{field}.{which}[{name}]");
            resource_name(name, &field, is_compute(name), "containers", faults);
            if amount(given) < 0 {
                faults.invalid(&field, given.clone(), "must be greater than or equal to 0");
            }
            if name.contains('/') && !name.contains("kubernetes.io/") && amount(given) % 1_000 != 0 {
                faults.invalid(&field, given.clone(), "must be an integer");
            }
            let size = name.strip_prefix("hugepages-").map_or(0, |size| quantity::milli(size).unwrap_or(0));
            if size > 0 && amount(given) % size != 0 {
                let why = format!("{} is not positive integer multiple of {name}", given.text());
                faults.invalid(&field, given.clone(), &why);
            }
            has_pages |= size > 0;
            has_others |= matches!(name.as_str(), "cpu" | "memory");
        }
    }
    for (name, request) in resources["requests"].as_object().into_iter().flatten() {
        // Only these resources can be overcommitted.
        let is_flexible = !name.starts_with("hugepages-") && (!name.contains('/') || name.contains("kubernetes.io/"));
        match resources["limits"][name].as_str() {
            Some(limit) => {
                let (less, equal) =
                    (amount(request) <= amount(&json!(limit)), amount(request) == amount(&json!(limit)));
                let what = if is_flexible { "less than or equal to" } else { "equal to" };
                if !less || !is_flexible && !equal {
                    let why = format!("must be {what} {name} limit of {limit}");
                    faults.invalid(&format!("{field}.requests"), request.clone(), &why);
                }
            }
            None if !is_flexible => {
                faults.required(&format!("{field}.limits"), "Limit must be set for non overcommitable resources");
            }
            None => {}
        }
    }
    if has_pages && !has_others {
        faults.forbidden(field, "HugePages require cpu or memory");
    }
}

/// Validates the resources of a pod as a whole, which bound those of its containers (`validatePodResources`).
pub(super) fn pod(spec: &Value, place: &str, faults: &mut Faults) {
    let (whole, field) = (&spec["resources"], format!("{place}.resources"));
    container(whole, &field, faults);
    let containers = spec["containers"].items();
    for (name, request) in whole["requests"].as_object().into_iter().flatten() {
        let asked = containers.iter().filter_map(|container| container["resources"]["requests"][name].as_str());
        let sum = asked.map(quantity::Amount::of).fold(quantity::Amount::default(), quantity::Amount::plus);
        if sum.milli() > amount(request) {
            let why = format!("must be greater than or equal to aggregate container requests of {sum}");
            faults.invalid(&format!("{field}.requests[{name}]"), request.clone(), &why);
        }
    }
    for (at, container) in containers.iter().enumerate() {
        for (name, limit) in container["resources"]["limits"].as_object().into_iter().flatten() {
            if let Some(most) = whole["limits"][name].as_str().filter(|most| amount(limit) > amount(&json!(most))) {
                let why = format!("must be less than or equal to pod limits of {most}");
                faults.invalid(&format!("{field}.containers[{at}][{name}].limits"), limit.clone(), &why);
            }
        }
    }
}

/// Validates the limits and scopes of a ResourceQuota (`ValidateResourceQuotaSpec`).
pub(super) fn quota(spec: &Value, faults: &mut Faults) {
    for (name, hard) in spec["hard"].as_object().into_iter().flatten() {
        let field = format!("spec.hard[{name}]");
        resource_name(name, &field, is_standard(name) && name != "storage", "quota", faults);
        if amount(hard) < 0 {
            faults.invalid(&field, hard.clone(), "must be greater than or equal to 0");
        }
        let is_count = COUNTED[..9].contains(&name.as_str()) || name.starts_with("count/");
        if is_count && amount(hard) % 1_000 != 0 {
            faults.invalid(&field, hard.clone(), "must be an integer");
        }
    }
    let scopes = spec["scopes"].items();
    if scopes.iter().any(|scope| !is_scope(scope)) {
        faults.invalid("spec.scopes", spec["scopes"].clone(), "unsupported scope");
    }
    combination(spec, scopes.iter(), ("spec.scopes", &spec["scopes"]), faults);
    let (selector, field) = (&spec["scopeSelector"], "spec.scopeSelector.matchExpressions");
    let expressions = selector["matchExpressions"].items();
    expressions.iter().for_each(|one| scope_expression(one, field, faults));
    let scopes = expressions.iter().map(|one| &one["scopeName"]);
    combination(spec, scopes, (field, &internal::shown("ScopeSelector", selector)), faults);
}

const SCOPES: [&str; 7] = [
    "Terminating",
    "NotTerminating",
    "BestEffort",
    "NotBestEffort",
    "PriorityClass",
    "CrossNamespacePodAffinity",
    "VolumeAttributesClass",
];

fn is_scope(scope: &Value) -> bool {
    scope.as_str().is_some_and(|scope| SCOPES.contains(&scope))
}

/// Checks that scopes fit each other and the resources of a quota. Errors show the value of `field`.
fn combination<'a>(
    spec: &Value,
    scopes: impl Iterator<Item = &'a Value>,
    (field, shown): (&str, &Value),
    faults: &mut Faults,
) {
    let scopes: Vec<&str> = scopes.filter(|scope| is_scope(scope)).filter_map(Value::as_str).collect();
    let limited = || spec["hard"].as_object().into_iter().flatten();
    if scopes.iter().any(|scope| limited().any(|(name, _)| !has_scope(name, scope))) {
        faults.invalid(field, shown.clone(), "unsupported scope applied to resource");
    }
    for pair in [["BestEffort", "NotBestEffort"], ["Terminating", "NotTerminating"]] {
        if pair.iter().all(|scope| scopes.contains(scope)) {
            faults.invalid(field, spec["scopes"].clone(), "conflicting scopes");
        }
    }
}

/// Checks an expression of a scope selector (`validateScopedResourceSelectorRequirement`).
fn scope_expression(one: &Value, field: &str, faults: &mut Faults) {
    let (scope, operator) = (one["scopeName"].text(), one["operator"].text());
    if !is_scope(&one["scopeName"]) {
        faults.invalid(&format!("{field}.scopeName"), json!(scope), "unsupported scope");
    } else if !matches!(scope, "PriorityClass" | "VolumeAttributesClass") && operator != "Exists" {
        let why = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, \
                   ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or \
                   ResourceQuotaScopeCrossNamespacePodAffinity";
        faults.invalid(&format!("{field}.operator"), json!(operator), why);
    }
    match (operator, one["values"].items().len()) {
        ("In" | "NotIn", 0) => {
            let why = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
            faults.required(&format!("{field}.values"), why);
        }
        ("Exists" | "DoesNotExist", 1..) => {
            let why = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
            faults.invalid(&format!("{field}.values"), one["values"].clone(), why);
        }
        ("In" | "NotIn" | "Exists" | "DoesNotExist", _) => {}
        _ => faults.invalid(&format!("{field}.operator"), json!(operator), "not a valid selector operator"),
    }
}

/// Validates a LimitRange (`ValidateLimitRange`).
pub(super) fn limits(spec: &Value, faults: &mut Faults) {
    // The first amount must not exceed the second; each with its name in messages. Then follow the field of the error,
    // and the index of the amount that it shows.
    const ORDER: [(&str, &str, &str, &str, &str, usize); 6] = [
        ("min", "min value", "max", "max value", "min", 0),
        ("min", "min value", "defaultRequest", "default request value", "defaultRequest", 1),
        ("defaultRequest", "default request value", "max", "max value", "defaultRequest", 0),
        ("defaultRequest", "default request value", "default", "default limit value", "defaultRequest", 0),
        ("min", "min value", "default", "default value", "default", 0),
        ("default", "default value", "max", "max value", "default", 1),
    ];
    let limits = spec["limits"].items();
    for (at, limit) in limits.iter().enumerate() {
        let (field, kind) = (format!("spec.limits[{at}]"), limit["type"].text());
        let wrong = names::qualified(kind);
        wrong.iter().for_each(|why| faults.invalid(&format!("{field}.type"), json!(kind), why));
        if wrong.is_empty() && !matches!(kind, "Pod" | "Container" | "PersistentVolumeClaim") && !kind.contains('/') {
            let why = "must be a standard limit type or fully qualified";
            faults.invalid(&format!("{field}.type"), json!(kind), why);
        }
        if limits[..at].iter().any(|other| other["type"] == kind) {
            faults.duplicate(&format!("{field}.type"), json!(kind));
        }
        for name in ["default", "defaultRequest"] {
            if kind == "Pod" && !limit[name].is_null() {
                faults.forbidden(&format!("{field}.{name}"), "may not be specified when `type` is 'Pod'");
            }
        }
        if kind == "PersistentVolumeClaim" && limit["min"]["storage"].is_null() && limit["max"]["storage"].is_null() {
            let why = "either minimum or maximum storage value is required, but neither was provided";
            faults.required(&format!("{field}.limits"), why);
        }
        for part in ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] {
            for name in limit[part].as_object().into_iter().flat_map(json::Map::keys) {
                let allowed = is_compute(name) || !matches!(kind, "Pod" | "Container");
                resource_name(name, &format!("{field}.{part}[{name}]"), allowed, "containers", faults);
            }
        }
        for (low, low_name, high, high_name, blamed, shown) in ORDER {
            for (resource, least) in limit[low].as_object().into_iter().flatten() {
                let most = &limit[high][resource];
                if !most.is_null() && amount(least) > amount(most) {
                    let [least, most] = [least, most].map(|amount| amount.text());
                    let why = format!("{low_name} {least} is greater than {high_name} {most}");
                    faults.invalid(&format!("{field}.{blamed}[{resource}]"), json!([least, most][shown]), &why);
                }
            }
        }
        for (resource, ratio) in limit["maxLimitRequestRatio"].as_object().into_iter().flatten() {
            if amount(ratio) < 1_000 {
                let why = format!("ratio {} is less than 1", ratio.text());
                faults.invalid(&format!("{field}.maxLimitRequestRatio[{resource}]"), ratio.clone(), &why);
            }
            let [least, most] = ["min", "max"].map(|part| &limit[part][resource]);
            let widest = amount(most) as f64 / amount(least) as f64;
            if !least.is_null() && !most.is_null() && amount(ratio) as f64 > widest * 1_000.0 {
                let why = format!("ratio {} is greater than max/min = {widest:.6}", ratio.text());
                faults.invalid(&format!("{field}.maxLimitRequestRatio[{resource}]"), ratio.clone(), &why);
            }
        }
    }
}
