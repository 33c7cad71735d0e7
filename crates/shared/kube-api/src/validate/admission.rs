//! The rules of admission webhooks and policies (`pkg/apis/admissionregistration/validation`).

use json::Value;

use super::Faults;
use crate::path::Path;

/// Validates the operations and resources to which a webhook or a policy applies.
pub(super) fn rule(rule: &Value, place: &Path, faults: &mut Faults) {
    for (name, what) in [("operations", "operations"), ("apiGroups", "API groups"), ("apiVersions", "API versions")] {
        let (field, all) = (format!("{place}.{name}"), rule[name].items());
        if all.is_empty() {
            faults.required(&field, "");
        } else if all.len() > 1 && all.iter().any(|one| one == "*") {
            faults.invalid(&field, rule[name].clone(), &format!("if '*' is present, must not specify other {what}"));
        }
        for (at, _) in all.iter().enumerate().filter(|(_, one)| name == "apiVersions" && **one == "") {
            faults.required(&format!("{field}[{at}]"), "");
        }
        for (at, operation) in all.iter().enumerate().filter(|_| name == "operations") {
            faults.one_of(&format!("{field}[{at}]"), operation, &["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]);
        }
    }
    let field = format!("{place}.resources");
    let resources: Vec<&str> = rule["resources"].texts().collect();
    if resources.is_empty() {
        faults.required(&field, "");
    }
    for (at, _) in resources.iter().enumerate().filter(|(_, resource)| resource.is_empty()) {
        faults.required(&format!("{field}[{at}]"), "");
    }
    if resources.len() > 1 && resources.contains(&"*/*") {
        faults.invalid(&field, rule["resources"].clone(), "if '*/*' is present, must not specify other resources");
    }
    if resources.contains(&"*") && resources.iter().any(|one| !one.is_empty() && *one != "*" && !one.contains('/')) {
        let why = "if '*' is present, must not specify other resources without subresources";
        faults.invalid(&field, rule["resources"].clone(), why);
    }
}

/// The parameters of a binding are selected in one way.
pub(super) fn parameters(reference: &Value, place: &Path, faults: &mut Faults) {
    match (reference["name"].as_str().is_some_and(|name| !name.is_empty()), reference["selector"].is_object()) {
        (false, false) => faults.required(&place.to_string(), "one of name or selector must be specified"),
        (true, true) => {
            for name in ["name", "selector"] {
                faults.forbidden(&format!("{place}.{name}"), "name and selector are mutually exclusive");
            }
        }
        _ => {}
    }
}
