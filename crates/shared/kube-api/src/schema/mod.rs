//! Decodes objects strictly, with the types of their fields and the messages of Go's decoder (`sigs.k8s.io/json`,
//! `k8s.io/apimachinery/pkg/runtime/serializer/json`).

mod decoder;
mod notation;
mod openapi;
mod prune;
mod rules;
pub mod swagger;
mod types;
mod validations;
mod words;

use json::Value;

use crate::path::Path;
use crate::{Reason, Resource, Status};
use decoder::Decoder;

pub use notation::{Field, Type, Types};
pub use openapi::document;
pub use prune::prune;
pub use rules::{check, check_lists};
pub use types::{List, Place, Rules, is_cluster_scoped, key_of, merged, types};
pub use validations::check_rules;
pub use words::{describe, describe_kind};

/// Decodes an object of a kind. Quantities get their canonical form; unknown and empty fields are dropped.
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
    let mut found = Decoder::default();
    match (type_of(resource), value.get("metadata")) {
        (Some(name), _) => value = found.object(&value, stored, name, &Path::Top).unwrap_or(value),
        // The schema of a custom resource describes all its fields except for these.
        (None, Some(metadata)) if resource.custom => {
            let place = Path::Field(&Path::Top, "metadata");
            if let Some(changed) = found.object(metadata, &stored["metadata"], "ObjectMeta", &place) {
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
    fn empty_values_are_unset_unless_go_has_a_pointer() {
        let resources = built_in();
        let services = resources.iter().find(|known| known.plural == "services").expect("a resource");
        let spec =
            json!({ "type": "", "publishNotReadyAddresses": false, "internalTrafficPolicy": "", "ports": [null] });
        let given = json!({ "metadata": { "annotations": { "a": null } }, "spec": spec });
        let spec = json!({ "internalTrafficPolicy": "", "ports": [{}] });
        let expected = json!({ "metadata": { "annotations": { "a": "" } }, "spec": spec });
        assert_eq!(decode("Strict", services, given, &Value::Null).expect("it is valid").0, expected);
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
