//! Roles and, with the same rules, ClusterRoles.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy { name: names::path_segment, check, columns: &[NAME, CREATED], ..PLAIN };

/// Checks the rules (`ValidatePolicyRule`).
fn check(role: &Value, faults: &mut Faults) {
    let (field, selectors) = ("aggregationRule.clusterRoleSelectors", &role["aggregationRule"]["clusterRoleSelectors"]);
    if role["aggregationRule"].is_object() && selectors.is_null() {
        faults.required(field, "at least one clusterRoleSelector required if aggregationRule is non-nil");
    }
    for (at, selector) in selectors.items().iter().enumerate() {
        names::selector(selector, &format!("{field}[{at}]"), faults);
    }
    for (at, rule) in role["rules"].items().iter().enumerate() {
        let field = |name: &str| format!("rules[{at}].{name}");
        let is_empty = |name: &str| rule[name].as_array().is_none_or(Vec::is_empty);
        if is_empty("verbs") {
            faults.required(&field("verbs"), "verbs must contain at least one value");
        }
        if !is_empty("nonResourceURLs") {
            let mut wrong = |why: &str| faults.invalid(&field("nonResourceURLs"), rule["nonResourceURLs"].clone(), why);
            if role["kind"] == "Role" {
                wrong("namespaced rules cannot apply to non-resource URLs");
            }
            if !["apiGroups", "resources", "resourceNames"].into_iter().all(is_empty) {
                wrong("rules cannot apply to both regular resources and non-resource URLs");
            }
            continue;
        }
        for (name, one) in [("apiGroups", "api group"), ("resources", "resource")] {
            if is_empty(name) {
                faults.required(&field(name), &format!("resource rules must supply at least one {one}"));
            }
        }
    }
}
