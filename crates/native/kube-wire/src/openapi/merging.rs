//! Adds to the schemas of built-in types how patches merge their fields. The rules are those that the simulated server
//! applies, so a client and the server agree.

use json::{Value, json};
use kube_api::schema::{List, Place, Rules, types};

/// Adds the missing rules to the schema of a type. `name` is its name in the facts of the API.
pub fn add_rules(name: &'static str, schema: &mut Value) {
    let Some(known) = types().get(name) else { return };
    let (patch, apply) = (Place::new(types(), Rules::Patch, name), Place::new(types(), Rules::Apply, name));
    for field in &known.fields {
        let name = field.name();
        let Some(property) = schema.get_mut("properties").and_then(|all| all.get_mut(name)) else { continue };
        let mut strategies = Vec::new();
        if field.kind().starts_with('[') {
            if patch.list(name) != List::Atomic {
                strategies.push("merge");
            }
            if let List::By(key) = patch.list(name) {
                add(property, "x-kubernetes-patch-merge-key", key.into());
            }
            match apply.list(name) {
                List::Atomic => add(property, "x-kubernetes-list-type", "atomic".into()),
                List::Set => add(property, "x-kubernetes-list-type", "set".into()),
                by @ (List::By(_) | List::Map(_)) => {
                    add(property, "x-kubernetes-list-type", "map".into());
                    add(property, "x-kubernetes-list-map-keys", by.keys().collect());
                }
            }
        } else if apply.field(name).is_atomic {
            add(property, "x-kubernetes-map-type", "atomic".into());
        }
        if patch.retains_keys(name) {
            strategies.push("retainKeys");
        }
        if !strategies.is_empty() {
            add(property, "x-kubernetes-patch-strategy", strategies.join(",").into());
        }
    }
}

fn add(schema: &mut Value, key: &str, value: Value) {
    // Readers ignore everything beside a reference.
    if schema.get("$ref").is_some() {
        *schema = json!({ "allOf": [schema.take()] });
    }
    if let Some(fields) = schema.as_object_mut() {
        fields.get_or_insert(key, value);
    }
}
