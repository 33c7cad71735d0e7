//! The roles and bindings of a new cluster, from a table.

use json::{Value, json};

use super::RequiredObject;

const TABLE: &str = include_str!("rbac.txt");
const GROUP: &str = "rbac.authorization.k8s.io";

#[derive(Default)]
struct Entry<'a> {
    kind: &'a str,
    namespace: &'a str,
    name: &'a str,
    /// Its own aggregation labels, such as `aggregate-to-edit`.
    carries: Vec<&'a str>,
    /// The labels of the roles that it aggregates.
    collects: Vec<&'a str>,
    /// For a binding: the kind and name of its role, then its subjects.
    binds: Vec<&'a str>,
    rules: Vec<Value>,
}

/// All roles and bindings.
pub(crate) fn objects() -> Vec<RequiredObject> {
    let entries = entries();
    entries.iter().map(|entry| object(entry, &entries)).collect()
}

fn entries() -> Vec<Entry<'static>> {
    let mut entries: Vec<Entry> = Vec::new();
    for line in TABLE.lines().filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.split_whitespace().collect();
        match (line.starts_with("  "), words.as_slice()) {
            (true, [verbs, groups, resources, names, urls]) => {
                if let Some(entry) = entries.last_mut() {
                    entry.rules.push(rule([verbs, groups, resources, names, urls]));
                }
            }
            (false, [kind, namespace, name, rest @ ..]) => {
                let marked = |mark: char| rest.iter().filter_map(|word| word.strip_prefix(mark)).collect();
                let binds = if kind.ends_with("Binding") { rest.to_vec() } else { Vec::new() };
                let (carries, collects) = (marked('+'), marked('='));
                entries.push(Entry { kind, namespace, name, carries, collects, binds, rules: Vec::new() });
            }
            _ => {}
        }
    }
    entries
}

fn rule(columns: [&str; 5]) -> Value {
    let mut rule = json!({});
    for (field, words) in
        ["verbs", "apiGroups", "resources", "resourceNames", "nonResourceURLs"].into_iter().zip(columns)
    {
        if words != "-" {
            rule[field] = words.split(',').map(|word| word.trim_matches('"')).collect();
        }
    }
    rule
}

/// The rules of a role, including those that it aggregates.
fn rules(entry: &Entry, all: &[Entry]) -> Vec<Value> {
    let mut rules = entry.rules.clone();
    for label in &entry.collects {
        for other in all.iter().filter(|other| other.carries.contains(label)) {
            for rule in self::rules(other, all) {
                if !rules.contains(&rule) {
                    rules.push(rule);
                }
            }
        }
    }
    rules
}

fn object(entry: &Entry, all: &[Entry]) -> RequiredObject {
    let mut labels = json!({ "kubernetes.io/bootstrapping": "rbac-defaults" });
    for label in &entry.carries {
        labels[format!("{GROUP}/{label}")] = "true".into();
    }
    let metadata = json!({
        "name": entry.name, "labels": labels, "annotations": { "rbac.authorization.kubernetes.io/autoupdate": "true" },
    });
    let namespace = if entry.namespace == "-" { String::new() } else { entry.namespace.to_owned() };
    let plural = match entry.kind {
        "ClusterRole" => "clusterroles",
        "Role" => "roles",
        "ClusterRoleBinding" => "clusterrolebindings",
        _ => "rolebindings",
    };
    let mut body = json!({ "metadata": metadata });
    if let [kind, role, subjects @ ..] = entry.binds.as_slice() {
        body["subjects"] = subjects.iter().map(|subject| self::subject(subject)).collect();
        body["roleRef"] = json!({ "apiGroup": GROUP, "kind": kind, "name": role });
    } else {
        body["rules"] = rules(entry, all).into();
        if !entry.collects.is_empty() {
            let selector = |label: &&str| json!({ "matchLabels": { (format!("{GROUP}/{label}")): "true" } });
            body["aggregationRule"] =
                json!({ "clusterRoleSelectors": entry.collects.iter().map(selector).collect::<Vec<_>>() });
        }
    }
    (GROUP, plural, namespace, body)
}

/// Parses a subject such as `ServiceAccount|kube-system|coredns`.
fn subject(text: &str) -> Value {
    let mut parts = text.splitn(3, '|');
    let mut next = || parts.next().unwrap_or_default();
    let (kind, namespace, name) = (next(), next(), next());
    match kind {
        "ServiceAccount" => json!({ "kind": kind, "name": name, "namespace": namespace }),
        _ => json!({ "kind": kind, "apiGroup": GROUP, "name": name }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_roles_and_bindings_are_complete() {
        let objects = objects();
        let of = |plural: &str| objects.iter().filter(|(_, known, ..)| *known == plural).count();
        assert_eq!((of("clusterroles"), of("clusterrolebindings"), of("roles"), of("rolebindings")), (69, 50, 7, 7));
        let rules = |name: &str| {
            let found = objects.iter().find(|(.., body)| body["metadata"]["name"] == name);
            found.and_then(|(.., body)| body["rules"].as_array()).map_or(0, Vec::len)
        };
        assert!(rules("view") > 0 && rules("edit") > rules("view") && rules("admin") > rules("edit"));
    }
}
