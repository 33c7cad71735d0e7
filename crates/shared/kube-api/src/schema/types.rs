//! The types of the API: their fields, and how patches merge them.

use std::sync::OnceLock;

use json::Value;

use super::notation::{Field, Types};
use crate::facts::FACTS;

/// All types, for the API server.
pub fn types() -> &'static Types {
    static TYPES: OnceLock<Types> = OnceLock::new();
    TYPES.get_or_init(|| Types::read(FACTS).with_go(include_str!("go.txt")))
}

/// The subset for strategic merge patches, which `build.rs` extracts for `kubectl`.
pub fn merged() -> &'static Types {
    static TYPES: OnceLock<Types> = OnceLock::new();
    TYPES.get_or_init(|| Types::read(include_str!(concat!(env!("OUT_DIR"), "/lists.txt"))))
}

/// Whether a built-in kind is cluster-scoped. `kubectl` uses this when it has no server to ask.
pub fn is_cluster_scoped(kind: &str) -> bool {
    include_str!(concat!(env!("OUT_DIR"), "/cluster.txt")).split(' ').any(|known| known == kind)
}

/// How a list is merged with another one.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum List<'a> {
    /// The new list replaces it.
    Atomic,
    /// It is a set of scalar values.
    Set,
    /// Items with equal values in these fields are merged. The field names are separated by commas.
    By(&'static str),
    /// The same in a custom resource (`x-kubernetes-list-map-keys`).
    Map(&'a [Value]),
}

impl<'a> List<'a> {
    fn of(keys: &'static str) -> Self {
        if keys.is_empty() { Self::Set } else { Self::By(keys) }
    }

    /// The fields that identify an item.
    pub fn keys(self) -> impl Iterator<Item = &'a str> {
        let keys = if let Self::By(keys) = self { keys } else { "" };
        let custom = if let Self::Map(keys) = self { keys } else { &[] };
        keys.split(',').filter(|key| !key.is_empty()).chain(custom.iter().filter_map(Value::as_str))
    }

    /// Whether two items have the same key.
    pub fn is_same(self, a: &Value, b: &Value) -> bool {
        match self {
            Self::By(_) | Self::Map(_) => {
                self.keys().all(|key| a[key] == b[key] || key == "protocol" && key_of(a, key) == key_of(b, key))
            }
            _ => a == b,
        }
    }
}

/// The value of an item's key. The default protocol of a port is TCP.
pub fn key_of(item: &Value, key: &str) -> Value {
    match &item[key] {
        Value::Null if key == "protocol" => "TCP".into(),
        value => value.clone(),
    }
}

/// Which rules determine how values are merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rules {
    /// Those of strategic merge patches.
    Patch,
    /// Those of server-side apply.
    Apply,
}

/// A place in an object, which determines its types and how its lists are merged.
#[derive(Clone, Copy, Debug)]
pub struct Place<'a> {
    types: &'static Types,
    rules: Rules,
    /// The type in the notation of the table; empty if it is unknown, as in custom resources.
    kind: &'static str,
    /// The schema of this place in a custom resource.
    schema: Option<&'a Value>,
    /// Whether the value here is set as a whole.
    pub is_atomic: bool,
}

impl<'a> Place<'a> {
    /// A value of this type. If the type is empty, nothing is known about its fields.
    pub fn new(types: &'static Types, rules: Rules, kind: &'static str) -> Self {
        Self { types, rules, kind, schema: None, is_atomic: false }
    }

    /// An object, by its own `apiVersion` and `kind`. Its type is unknown unless the kind is built in.
    pub fn of_object(types: &'static Types, rules: Rules, object: &Value) -> Self {
        let text = |field: &str| object[field].text();
        let group = text("apiVersion").split_once('/').map_or("", |(group, _)| group);
        let is_built_in = !group.contains('.') || group.ends_with(".k8s.io");
        let kind = types.name_of(group, text("kind")).filter(|_| is_built_in);
        Self::new(types, rules, kind.unwrap_or_default())
    }

    /// The same object with the schema of its definition, if it is a custom resource.
    #[must_use]
    pub fn with_schema(self, schema: Option<&'a Value>) -> Self {
        Self { schema, kind: if schema.is_some() { "" } else { self.kind }, ..self }
    }

    /// Which rules merge the values here.
    pub fn rules(&self) -> Rules {
        self.rules
    }

    fn property(&self, name: &str) -> Option<&'a Value> {
        let schema = self.schema.filter(|_| name != "metadata")?;
        schema["properties"].get(name).or_else(|| schema.get("additionalProperties"))
    }

    fn look(&self, name: &str) -> Option<&'static Field> {
        self.types.get(self.kind)?.field(name)
    }

    /// The field of this name, or the items if it is a list.
    #[must_use]
    pub fn field(&self, name: &str) -> Self {
        if let Some(schema) = self.property(name) {
            let is_atomic = schema["x-kubernetes-map-type"] == "atomic";
            return Self { schema: schema.get("items").or(Some(schema)), is_atomic, ..*self };
        }
        let field = self.look(name);
        let kind = match (self.kind.strip_prefix('{'), field) {
            (Some(inner), _) => inner,
            (_, Some(field)) => field.kind(),
            // All objects have it, so the table of lists omits it.
            _ if name == "metadata" => "ObjectMeta",
            _ => "",
        };
        let (kind, is_list) = kind.strip_prefix('[').map_or((kind, false), |items| (items, true));
        let marks = field.map_or("", Field::marks);
        let is_atomic = self.rules == Rules::Apply
            && !is_list
            && (marks.contains('*') || !marks.contains('+') && self.types.get(kind).is_some_and(|kind| kind.is_atomic));
        Self { kind, schema: None, is_atomic, ..*self }
    }

    /// Whether an object always has the field of this name, even if it is empty.
    pub fn is_required(&self, name: &str) -> bool {
        self.look(name).is_some_and(Field::is_required)
    }

    /// How the list of this name is merged.
    pub fn list(&self, name: &str) -> List<'a> {
        if let Some(schema) = self.property(name) {
            return match (schema["x-kubernetes-list-type"].as_str(), schema["x-kubernetes-list-map-keys"].as_array()) {
                (Some("set"), _) => List::Set,
                (Some("map"), Some(keys)) => List::Map(keys),
                _ => List::Atomic,
            };
        }
        let Some(field) = self.look(name) else {
            // Nearly all custom resources merge conditions by type.
            return if self.kind.is_empty() && name == "conditions" { List::By("type") } else { List::Atomic };
        };
        let own = if self.rules == Rules::Apply { field.mark('@') } else { None };
        match own.or_else(|| field.mark('~')) {
            None | Some("-") => List::Atomic,
            Some(keys) => List::of(keys),
        }
    }

    /// Whether a patch names all remaining fields of this value (`retainKeys`).
    pub fn retains_keys(&self, name: &str) -> bool {
        self.look(name).is_some_and(|field| field.marks().contains('^'))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(rules: Rules, kind: &str, path: &str, expected: List) {
        let object = json!({ "apiVersion": kind.rsplit_once('/').map_or("v1", |(api, _)| api),
            "kind": kind.rsplit('/').next() });
        let (parent, name) = path.rsplit_once('.').unwrap_or(("", path));
        let walk = |types: &'static Types| {
            let top = Place::of_object(types, rules, &object);
            parent.split('.').filter(|part| !part.is_empty()).fold(top, |place, part| place.field(part)).list(name)
        };
        assert_eq!(walk(types()), expected, "{kind} {path}");
        if rules == Rules::Patch {
            assert_eq!(walk(merged()), expected, "{kind} {path} for kubectl");
        }
    }

    #[test]
    fn lists_are_merged_as_the_types_say() {
        use Rules::{Apply, Patch};
        let ports = "spec.template.spec.containers.ports";
        check(Patch, "apps/v1/Deployment", ports, List::By("containerPort"));
        check(Apply, "apps/v1/Deployment", ports, List::By("containerPort,protocol"));
        check(Patch, "Service", "spec.ports", List::By("port"));
        check(Patch, "Pod", "metadata.finalizers", List::Set);
        check(Patch, "Pod", "spec.tolerations", List::Atomic);
        check(Patch, "admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration", "webhooks", List::By("name"));
        // The ports of an ingress rule have a type of their own.
        check(Patch, "networking.k8s.io/v1/NetworkPolicy", "spec.ingress.ports", List::Atomic);
        check(Apply, "batch/v1/Job", "status.conditions", List::Atomic);
        check(Patch, "example.com/v1/Service", "spec.ports", List::Atomic);
        check(Apply, "example.com/v1/Service", "metadata.ownerReferences", List::By("uid"));
    }

    #[test]
    fn the_table_of_go_types_has_a_mark_for_each_field() {
        for (name, marks) in include_str!("go.txt").lines().skip(3).filter_map(|line| line.split_once(' ')) {
            let fields = types().get(name).map(|known| known.fields.len());
            assert_eq!(fields, Some(marks.matches(['*', '-', '!']).count()), "{name}: run `cargo xtask codegen --go`");
        }
    }

    #[test]
    fn kubectl_knows_which_kinds_are_in_no_namespace() {
        let is_known = |one: &crate::Resource| is_cluster_scoped(&one.kind) != one.is_namespaced();
        assert!(crate::built_in().iter().all(is_known));
        assert!(!is_cluster_scoped("Ship"));
    }

    #[test]
    fn values_that_are_set_as_a_whole_are_known() {
        let pod = Place::of_object(types(), Rules::Apply, &json!({ "apiVersion": "v1", "kind": "Pod" }));
        assert!(pod.field("spec").field("nodeSelector").is_atomic);
        assert!(!pod.field("metadata").field("labels").is_atomic);
        let volume =
            Place::of_object(types(), Rules::Apply, &json!({ "apiVersion": "v1", "kind": "PersistentVolume" }));
        assert!(!volume.field("spec").field("claimRef").is_atomic, "a reference whose fields have owners of their own");
    }
}
