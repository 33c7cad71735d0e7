//! What the rules of roles cover.

use json::Value;

/// Whether a list in a rule, such as `verbs`, has a value or `*`.
pub fn has(rule: &Value, field: &str, wanted: &str) -> bool {
    let values = rule[field].items();
    values.iter().any(|value| value == wanted || value == "*")
}

/// Whether a rule names a resource, or one of its subresources if `subresource` is not empty.
pub fn covers_resource(rule: &Value, resource: &str, subresource: &str) -> bool {
    let resources = rule["resources"].items();
    resources.iter().filter_map(Value::as_str).any(|known| match (known.split_once('/'), subresource) {
        _ if known == "*" => true,
        (None, "") => known == resource,
        (Some((of, part)), subresource) => {
            (of == "*" || of == resource) && part == subresource && !subresource.is_empty()
        }
        _ => false,
    })
}

/// Whether the rules of a user cover every part of a rule to grant
/// (`pkg/registry/rbac/validation/policy_comparator.go`).
pub fn covers(owned: &[Value], wanted: &Value) -> bool {
    let each = |rule: &Value, field: &str| -> Vec<String> {
        let values = rule[field].items();
        values.iter().filter_map(Value::as_str).map(str::to_owned).collect()
    };
    let contains = |rule: &Value, field: &str, value: &str| has(rule, field, value);
    let (urls, names) = (each(wanted, "nonResourceURLs"), each(wanted, "resourceNames"));
    let verbs = each(wanted, "verbs");
    let url_owned = |url: &str, verb: &str| {
        owned.iter().any(|rule| {
            let fits = |known: &String| match known.strip_suffix('*') {
                Some(beginning) => url.starts_with(beginning),
                None => known == url,
            };
            contains(rule, "verbs", verb) && each(rule, "nonResourceURLs").iter().any(fits)
        })
    };
    let owned_one = |verb: &str, group: &str, resource: &str, name: &str| {
        owned.iter().any(|rule| {
            let (resource, part) = resource.split_once('/').unwrap_or((resource, ""));
            let names = each(rule, "resourceNames");
            contains(rule, "verbs", verb)
                && contains(rule, "apiGroups", group)
                && covers_resource(rule, resource, part)
                && (names.is_empty() || names.iter().any(|known| known == name))
        })
    };
    verbs.iter().all(|verb| urls.iter().all(|url| url_owned(url, verb)))
        && verbs.iter().all(|verb| {
            each(wanted, "apiGroups").iter().all(|group| {
                each(wanted, "resources").iter().all(|resource| {
                    if names.is_empty() {
                        owned_one(verb, group, resource, "")
                    } else {
                        names.iter().all(|name| owned_one(verb, group, resource, name))
                    }
                })
            })
        })
}

#[cfg(test)]
mod tests {
    use super::covers_resource;
    use json::json;

    #[test]
    fn a_rule_for_a_resource_does_not_cover_its_subresources() {
        for (known, resource, subresource, covered) in [
            ("pods", "pods", "", true),
            ("pods", "pods", "log", false),
            ("pods", "services", "", false),
            ("pods/log", "pods", "log", true),
            ("pods/log", "pods", "", false),
            ("pods/log", "pods", "exec", false),
            ("pods/log", "jobs", "log", false),
            ("*/scale", "deployments", "scale", true),
            ("*/scale", "deployments", "status", false),
            ("*/scale", "deployments", "", false),
            ("*", "pods", "", true),
            ("*", "pods", "exec", true),
        ] {
            let rule = json!({ "resources": ["secrets", known] });
            assert_eq!(covers_resource(&rule, resource, subresource), covered, "{known}: {resource}/{subresource}");
        }
    }
}
