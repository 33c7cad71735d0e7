//! Removes the fields that the schema of a custom resource does not have
//! (`apiextensions-apiserver/pkg/apiserver/schema/pruning`).

use json::Value;

/// Removes the unknown fields of the value at `place`, which is empty for a whole object. Returns their paths.
pub fn prune(value: &mut Value, schema: &Value, place: &str) -> Vec<String> {
    let mut unknown = Vec::new();
    remove_unknown(value, schema, place, &mut unknown);
    unknown
}

fn remove_unknown(value: &mut Value, schema: &Value, place: &str, unknown: &mut Vec<String>) {
    match value {
        Value::Object(fields) => {
            let keeps = schema["x-kubernetes-preserve-unknown-fields"] == true;
            let more = &schema["additionalProperties"];
            for name in fields.keys().cloned().collect::<Vec<_>>() {
                let at = if place.is_empty() { name.to_string() } else { format!("{place}.{name}") };
                let is_object = place.is_empty() || schema["x-kubernetes-embedded-resource"] == true;
                let root = is_object && matches!(name.as_str(), "apiVersion" | "kind" | "metadata");
                let known = &schema["properties"][&name];
                match fields.get_mut(&name) {
                    _ if root => {}
                    Some(inner) if known.is_object() => remove_unknown(inner, known, &at, unknown),
                    Some(inner) if more.is_object() => remove_unknown(inner, more, &at, unknown),
                    _ if keeps || more == true => {}
                    _ => {
                        fields.remove(&name);
                        unknown.push(at);
                    }
                }
            }
        }
        Value::Array(items) => {
            for (at, item) in items.iter_mut().enumerate() {
                remove_unknown(item, &schema["items"], &format!("{place}[{at}]"), unknown);
            }
        }
        _ => {}
    }
}
