//! Decodes objects strictly, with the types of their fields and the messages of Go's decoder (`sigs.k8s.io/json`,
//! `k8s.io/apimachinery/pkg/runtime/serializer/json`).

mod openapi;
mod prune;
mod rules;
pub mod swagger;
mod types;
mod validations;
mod words;

use base64::Engine;
use json::{Map, Value};

use crate::path::Path;
use crate::{Reason, Resource, Status, quantity};

pub use openapi::document;
pub use prune::prune;
pub use rules::{check, check_lists};
pub(crate) use types::Field;
pub use types::{List, Place, Rules, Type, Types, is_cluster_scoped, key_of, merged, types};
pub use validations::check_rules;
pub use words::describe;

/// The findings of the decoder.
#[derive(Default)]
struct Found {
    unknown: Vec<String>,
    /// The error for the first value of a wrong type, which ends decoding.
    error: Option<String>,
}

/// Decodes an object of a kind. Quantities are converted to canonical form, and unknown fields are dropped.
/// Gives warnings for what the client wants to be warned of; `validation` is `fieldValidation` of the request.
/// The parts that the object shares with its `stored` version were decoded before; use null if there is none.
///
/// # Errors
/// `BadRequest` if a value has the wrong type, or if there are unknown fields and the client requested `Strict`.
pub fn decode(
    validation: &str,
    resource: &Resource,
    mut value: Value,
    stored: &Value,
) -> Result<(Value, Vec<String>), Status> {
    let mut found = Found::default();
    match (type_of(resource), value.get("metadata")) {
        (Some(name), _) => value = read(&value, stored, name, name, &Path::Top, &mut found).unwrap_or(value),
        // The schema of a custom resource describes all its fields except for these.
        (None, Some(metadata)) if resource.custom => {
            let place = Path::Field(&Path::Top, "metadata");
            if let Some(changed) = read(metadata, &stored["metadata"], "ObjectMeta", "ObjectMeta", &place, &mut found) {
                value["metadata"] = changed;
            }
        }
        _ => return Ok((value, Vec::new())),
    }
    let bad = |why: &str| {
        let (kind, version) = (&resource.kind, &resource.version);
        let message = format!("{kind} in version {version:?} cannot be handled as a {kind}: {why}");
        Status::new(Reason::BadRequest, message)
    };
    if let Some(error) = found.error {
        return Err(bad(&error));
    }
    // Clients send the fields in alphabetical order.
    found.unknown.sort();
    let words: Vec<String> = found.unknown.iter().map(|field| format!("unknown field \"{field}\"")).collect();
    match validation {
        "Strict" if !words.is_empty() => Err(bad(&format!("strict decoding error: {}", words.join(", ")))),
        "Ignore" => Ok((value, Vec::new())),
        _ => Ok((value, words)),
    }
}

/// The name of a resource's type; `None` for a custom resource.
pub(crate) fn type_of(resource: &Resource) -> Option<&'static str> {
    if resource.custom { None } else { types().name_of(&resource.group, &resource.kind) }
}

/// Go's name for the type of a JSON value.
fn json_kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// The name of a type without its group.
fn short_name(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

/// Go's names for the types of some fields that are strings in the table.
const STRINGS: [(&str, &str); 8] = [
    ("accessModes", "PersistentVolumeAccessMode"),
    ("add", "Capability"),
    ("drop", "Capability"),
    ("ipFamilyPolicy", "IPFamilyPolicy"),
    ("policyTypes", "PolicyType"),
    ("restartPolicy", "RestartPolicy"),
    ("usages", "KeyUsage"),
    ("whenUnsatisfiable", "UnsatisfiableConstraintAction"),
];

/// Go's name for a type of the table.
fn go_type(kind: &str) -> String {
    let element = || go_type(kind.get(1..).unwrap_or_default());
    match kind.as_bytes().first() {
        Some(b'[') => format!("[]{}", element()),
        Some(b'{') => format!("map[string]{}", element()),
        _ => match kind {
            "s" | "y" => "string".into(),
            "i" => "int32".into(),
            "l" => "int64".into(),
            "n" => "float64".into(),
            "b" => "bool".into(),
            "t" => "time.Time".into(),
            other => format!("v1.{}", short_name(other)),
        },
    }
}

/// Decodes `value` as `kind`. `place` is its path, and `of` the type that contains the field. Returns the decoded value
/// only if it differs, so that everything else stays shared.
fn read(value: &Value, stored: &Value, kind: &'static str, of: &str, place: &Path, found: &mut Found) -> Option<Value> {
    let is_stored = value.as_object().zip(stored.as_object()).is_some_and(|(new, old)| new.is(old));
    if value.is_null() || is_stored || found.error.is_some() {
        return None;
    }
    if kind.len() == 1 {
        return scalar(value, kind, of, place, found);
    }
    let inner = kind.get(1..).unwrap_or_default();
    let mut changed: Option<Value> = None;
    match (kind.as_bytes().first(), value) {
        (Some(b'['), Value::Array(items)) => {
            for (at, item) in items.iter().enumerate() {
                if let Some(item) = read(item, &stored[at], inner, of, &Path::Item(place, at), found) {
                    changed.get_or_insert_with(|| value.clone())[at] = item;
                }
            }
        }
        (Some(b'{'), Value::Object(fields)) => {
            for (name, item) in fields {
                if let Some(item) = read(item, &stored[name], inner, of, &Path::Field(place, name), found) {
                    changed.get_or_insert_with(|| value.clone())[name] = item;
                }
            }
        }
        (Some(b'[' | b'{'), _) => found.error = Some(mismatch(value, kind, of, place)),
        _ => match (types().get(kind), value) {
            (Some(known), Value::Object(fields)) => return object(fields, stored, known, kind, place, found),
            (Some(_), _) => found.error = Some(mismatch(value, kind, of, place)),
            (None, _) => return scalar(value, kind, of, place, found),
        },
    }
    changed
}

fn object(fields: &Map, stored: &Value, known: &Type, kind: &str, place: &Path, found: &mut Found) -> Option<Value> {
    let mut decoded = fields.clone();
    let mut dropped = Map::new();
    for (name, value) in fields {
        let at = Path::Field(place, name);
        match known.field(name) {
            // This is the most common case by far.
            Some(field) if value.is_string() && matches!(field.kind(), "s" | "t") => continue,
            Some(field) if !is_omitted(value, field, kind) => {
                // Only objects can be shared.
                let stored = if value.is_object() || value.is_array() { &stored[name] } else { &Value::Null };
                if let Some(value) = read(value, stored, field.kind(), kind, &at, found) {
                    decoded.insert(name, value);
                }
                continue;
            }
            // An empty list is an error where a map belongs.
            Some(field) => drop(read(value, &Value::Null, field.kind(), kind, &at, found)),
            None => found.unknown.push(at.to_string()),
        }
        dropped.insert(name, Value::Null);
    }
    if !dropped.is_empty() {
        decoded.retain(|name, _| !dropped.contains_key(name));
    }
    (!decoded.is(fields)).then(|| decoded.into())
}

/// Whether Go leaves out the field of a type because its list or map is empty (`omitempty`).
fn is_omitted(value: &Value, field: &Field, of: &str) -> bool {
    // These types have optional lists without `omitempty`.
    let is_written =
        ["ClusterRole", "CustomResourceDefinitionStatus", "EndpointSlice", "ProjectedVolumeSource", "Role"];
    let is_empty = match value {
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty() && field.kind().starts_with('{'),
        _ => false,
    };
    is_empty && field.kind() != "?" && !field.is_required() && !is_written.contains(&of)
}

fn scalar(value: &Value, kind: &str, of: &str, place: &Path, found: &mut Found) -> Option<Value> {
    let fits = match kind {
        "s" | "t" => value.is_string(),
        "i" => value.as_i64().is_some_and(|number| i32::try_from(number).is_ok()),
        "l" => value.as_i64().is_some(),
        "n" => value.is_number(),
        "b" => value.is_boolean(),
        "q" => return read_quantity(value, found),
        "y" => return read_base64(value, kind, of, place, found),
        _ => true,
    };
    if !fits {
        found.error = Some(mismatch(value, kind, of, place));
    }
    None
}

fn read_quantity(value: &Value, found: &mut Found) -> Option<Value> {
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    match quantity::canonical(&text) {
        Some(text) => (*value != text).then(|| text.into()),
        None => {
            let unit = text.trim_start_matches(['+', '-']).trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
            let has_unit = unit.len() < text.trim_start_matches(['+', '-']).len()
                && unit.chars().all(|c| c.is_ascii_digit() || "eEinumkKMGTP+-".contains(c));
            found.error = Some(match has_unit {
                true => "unable to parse quantity's suffix".to_owned(),
                false => {
                    let pattern = "'^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
                    format!("quantities must match the regular expression {pattern}")
                }
            });
            None
        }
    }
}

fn read_base64(value: &Value, kind: &str, of: &str, place: &Path, found: &mut Found) -> Option<Value> {
    let Some(text) = value.as_str() else {
        found.error = Some(mismatch(value, kind, of, place));
        return None;
    };
    // Line breaks are not stored.
    let whole = text.replace(['\n', '\r'], "");
    if base64::engine::general_purpose::STANDARD.decode(&whole).is_err() {
        let letter = |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '/');
        // If only padding is missing, the error is at the last group of four characters.
        let at = text.find(|c: char| !letter(c)).unwrap_or(text.len() / 4 * 4);
        found.error = Some(format!("illegal base64 data at input byte {at}"));
    }
    (whole.len() < text.len()).then(|| whole.into())
}

/// `json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32`
fn mismatch(value: &Value, kind: &str, of: &str, place: &Path) -> String {
    let place = place.to_string();
    // Items of lists and maps are omitted.
    let path: String =
        place.split('.').map(|part| part.split('[').next().unwrap_or_default()).collect::<Vec<_>>().join(".");
    let map = types().get(of).into_iter().flat_map(|of| &of.fields).find(|field| {
        field.kind().starts_with('{') && path.rsplit('.').nth(1).is_some_and(|parent| parent == field.name())
    });
    let path = match map {
        Some(_) => path.rsplit_once('.').map_or(path.clone(), |(parent, _)| parent.to_owned()),
        None => path,
    };
    let what = match value {
        Value::Number(number) if matches!(kind, "i" | "l") => format!("number {number}"),
        other => json_kind(other).to_owned(),
    };
    let own = STRINGS.iter().find(|(field, _)| path.rsplit('.').next() == Some(field));
    let kind = match own.filter(|_| kind.ends_with('s')) {
        Some((_, own)) => format!("{}v1.{own}", go_type(kind).trim_end_matches("string")),
        None => go_type(kind),
    };
    format!("json: cannot unmarshal {what} into Go struct field {}.{path} of type {kind}", short_name(of))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::built_in;
    use json::json;

    fn check(plural: &str, object: Value, expected: Result<&[&str], &str>) {
        let validation = if expected.is_err() { "Strict" } else { "" };
        let resources = built_in();
        let resource = resources.iter().find(|known| known.plural == plural).expect("a resource");
        match (decode(validation, resource, object, &Value::Null), expected) {
            (Ok((_, warnings)), Ok(expected)) => assert_eq!(warnings, expected),
            (Err(status), Err(expected)) => {
                let words =
                    status.message.split_once(&format!("as a {}: ", resource.kind)).map(|(_, words)| words.to_owned());
                assert_eq!(words.as_deref(), Some(expected));
            }
            (other, _) => panic!("{other:?}"),
        }
    }

    #[test]
    fn unknown_fields_are_named_with_their_place() {
        check(
            "deployments",
            json!({ "spec": { "replica": 2 } }),
            Err("strict decoding error: unknown field \"spec.replica\""),
        );
        check(
            "pods",
            json!({ "spec": { "containers": [{ "img": "x", "name": "c" }], "foo": 1 } }),
            Ok(&["unknown field \"spec.containers[0].img\"", "unknown field \"spec.foo\""]),
        );
        check("pods", json!({ "metadata": { "labels": { "any": "thing" } } }), Ok(&[]));
    }

    #[test]
    fn values_of_another_type_are_refused_as_go_does() {
        check(
            "deployments",
            json!({ "spec": { "replicas": "two" } }),
            Err("json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32"),
        );
        check(
            "configmaps",
            json!({ "data": { "n": 5 } }),
            Err("json: cannot unmarshal number into Go struct field ConfigMap.data of type string"),
        );
        check("secrets", json!({ "data": { "a": "notbase64!" } }), Err("illegal base64 data at input byte 9"));
        check(
            "pods",
            json!({ "spec": { "containers": [{ "resources": { "limits": { "cpu": "lots" } } }] } }),
            Err("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"),
        );
    }

    #[test]
    fn empty_lists_and_maps_are_left_out_as_go_does() {
        let resources = built_in();
        let decoded = |plural: &str, value: Value| {
            let resource = resources.iter().find(|known| known.plural == plural).expect("a resource");
            decode("Strict", resource, value, &Value::Null).expect("it is valid").0
        };
        let pod =
            json!({ "spec": { "containers": [{ "args": [], "name": "c", "resources": {} }], "nodeSelector": {} } });
        assert_eq!(decoded("pods", pod), json!({ "spec": { "containers": [{ "name": "c", "resources": {} }] } }));
        assert_eq!(decoded("roles", json!({ "rules": [] })), json!({ "rules": [] }));
    }
}
