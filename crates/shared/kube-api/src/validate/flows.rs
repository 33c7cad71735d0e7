//! Validates the rules of FlowSchemas (`pkg/apis/flowcontrol/validation`).

use json::Value;

use super::{Faults, fields, internal, names};
use crate::path::Path;

const VERBS: [&str; 9] = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

/// How a schema divides requests into flows.
pub(super) fn method(spec: &Value, place: &Path, faults: &mut Faults) {
    let (method, known) = (&spec["distinguisherMethod"], ["ByNamespace", "ByUser"]);
    if method.is_object() && !known.contains(&method["type"].text()) {
        let shown = internal::shown("FlowDistinguisherMethod", method);
        faults.unsupported(&format!("{place}.distinguisherMethod.type"), shown, &known);
    }
}

/// Who sends the requests of a rule, and what they are for.
pub(super) fn rules(rule: &Value, place: &Path, faults: &mut Faults) {
    let all = Path::Field(place, "subjects");
    rule["subjects"].items().iter().enumerate().for_each(|(at, one)| subject(one, &Path::Item(&all, at), faults));
    if rule["resourceRules"].items().is_empty() && rule["nonResourceRules"].items().is_empty() {
        faults.required(&place.to_string(), "at least one of resourceRules and nonResourceRules has to be non-empty");
    }
    for (at, one) in rule["resourceRules"].items().iter().enumerate() {
        let field = format!("{place}.resourceRules[{at}]");
        verbs(one, &field, faults);
        values(one, ("apiGroups", "api groups"), "resource rules must supply at least one api group", &field, faults);
        values(one, ("resources", "resources"), "resource rules must supply at least one resource", &field, faults);
        let missing = "resource rules that are not cluster scoped must supply at least one namespace";
        let is_checked = one["clusterScope"] != true || !one["namespaces"].items().is_empty();
        if is_checked && values(one, ("namespaces", "namespaces"), missing, &field, faults) {
            for (at, name) in one["namespaces"].items().iter().enumerate() {
                for why in names::label_1123(name.text()) {
                    let why = format!("each member of this list must be '*' or a DNS-1123 label; {why}");
                    faults.invalid(&format!("{field}.namespaces[{at}]"), name.clone(), &why);
                }
            }
        }
    }
    for (at, one) in rule["nonResourceRules"].items().iter().enumerate() {
        let field = format!("{place}.nonResourceRules[{at}]");
        verbs(one, &field, faults);
        let missing = "nonResourceURLs must contain at least one value";
        values(one, ("nonResourceURLs", "non-resource URLs"), missing, &field, faults);
    }
}

fn subject(subject: &Value, place: &Path, faults: &mut Faults) {
    const KINDS: [(&str, &str); 3] = [("Group", "group"), ("ServiceAccount", "serviceAccount"), ("User", "user")];
    let kind = subject["kind"].text();
    if KINDS.iter().all(|(known, _)| *known != kind) {
        return faults.unsupported(&format!("{place}.kind"), kind.into(), &KINDS.map(|(kind, _)| kind));
    }
    for (known, name) in KINDS {
        let place = Path::Field(place, name);
        match (known == kind, &subject[name]) {
            (true, Value::Null) => {
                faults.required(&place.to_string(), &format!("{name} is required when subject kind is '{known}'"));
            }
            (true, value) => fields::check(&format!("{known}Subject"), value, &place, faults),
            (false, Value::Null) => {}
            (false, _) => {
                faults
                    .forbidden(&place.to_string(), &format!("{name} is forbidden when subject kind is not '{known}'"));
            }
        }
    }
}

fn verbs(rule: &Value, field: &str, faults: &mut Faults) {
    let is_known = |verb: &Value| VERBS.iter().any(|known| verb == *known);
    if values(rule, ("verbs", "verbs"), "verbs must contain at least one value", field, faults)
        && !rule["verbs"].items().iter().all(is_known)
    {
        faults.unsupported(&format!("{field}.verbs"), rule["verbs"].clone(), &VERBS);
    }
}

/// Checks that a list has either only `*` or other values. Returns whether it has other values.
fn values(rule: &Value, (name, what): (&str, &str), missing: &str, field: &str, faults: &mut Faults) -> bool {
    let (all, field) = (rule[name].items(), format!("{field}.{name}"));
    let has_any = all.iter().any(|one| one == "*");
    if all.is_empty() {
        faults.required(&field, missing);
    } else if has_any && all.len() > 1 {
        faults.invalid(&field, rule[name].clone(), &format!("if '*' is present, must not specify other {what}"));
    }
    !all.is_empty() && !has_any
}
