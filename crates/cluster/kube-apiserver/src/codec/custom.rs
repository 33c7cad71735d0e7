//! Decodes a custom resource, which has to be JSON (`apiextensions-apiserver/pkg/apiserver`, `schemaCoercingDecoder`).

use json::{Value, json};

use super::{DecodeError, RESOURCES, parse_json, split_version};
use kube_api::json_words::kind_of;
use kube_api::{Object, defaults, schema};

pub(super) fn decode(group: &str, definition: Option<&Object>, bytes: &[u8]) -> Result<Value, DecodeError> {
    let mut value = parse_json(bytes).map_err(DecodeError::Malformed)?;
    if !value.is_object() && !value.is_null() {
        let why = format!("json: cannot unmarshal {} into Go value of type map[string]interface {{}}", kind_of(&value));
        return Err(DecodeError::Malformed(why));
    }

    let (kind, api_version) = (value["kind"].text(), value["apiVersion"].text());
    let Some((own_group, version)) = split_version(api_version).filter(|_| !kind.is_empty()) else {
        return Err(DecodeError::MissingKind(String::from_utf8_lossy(bytes).into_owned()));
    };
    if own_group != group {
        let wanted = format!("{group}/{}", definition.map_or("v1", |it| it.text("/spec/versions/0/name")));
        return Err(DecodeError::OtherGroup { found: format!("{own_group}/{version}, Kind={kind}"), wanted });
    }

    if let Some(definition) = definition {
        let versions = definition.list("/spec/versions");
        let Some(version) = versions.iter().find(|known| known["name"] == version) else {
            return Err(DecodeError::UndefinedVersion(api_version.into()));
        };
        if kind == definition.text("/spec/names/kind") {
            schema::prune(&mut value, &version["schema"]["openAPIV3Schema"], "");
            if value["metadata"].is_object() {
                value["metadata"] = coerced(&value["metadata"]);
                defaults::set(&mut value["metadata"], "generation", || 1.into());
            }
        }
    }
    with_metadata(value)
}

fn with_metadata(mut value: Value) -> Result<Value, DecodeError> {
    defaults::set(&mut value, "metadata", || json!({}));
    let found = match &value["metadata"] {
        Value::Object(_) => return Ok(value),
        Value::Number(_) => "int64",
        Value::Array(_) => "[]interface {}",
        other => kind_of(other),
    };
    Err(DecodeError::Malformed(format!("invalid metadata: expected object, got {found}")))
}

/// Metadata without the fields that are unknown or have the wrong type.
fn coerced(metadata: &Value) -> Value {
    // All kinds have the same metadata.
    let Some(any) = RESOURCES.iter().find(|resource| resource.is("", "configmaps")) else { return metadata.clone() };

    let mut kept = json!({});
    for (name, field) in metadata.as_object().into_iter().flatten() {
        let mut single = json!({});
        single["metadata"][name] = field.clone();
        if let Ok((decoded, _)) = schema::decode("Ignore", any, single, &Value::Null)
            && let Some(field) = decoded["metadata"].get(name)
        {
            kept[name] = field.clone();
        }
    }
    kept
}
