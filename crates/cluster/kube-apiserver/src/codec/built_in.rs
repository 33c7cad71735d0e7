//! Decodes a built-in kind from Protobuf, JSON or YAML (`k8s.io/apimachinery/pkg/runtime/serializer/recognizer`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Value, json};

use super::{DecodeError, RESOURCES, envelope, internal_type, parse_json, split_version};
use kube_api::json_words::{base64_error, kind_of};
use kube_api::{Resource, defaults, protobuf, schema, stored};

const PROTOBUF: &[u8] = b"k8s\0";
const TYPE_META: &str =
    r#"struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }"#;
/// The kinds that were in the group `extensions`.
const EXTENSIONS: [&str; 5] = ["DaemonSet", "Deployment", "Ingress", "NetworkPolicy", "ReplicaSet"];

pub(super) fn decode(resource: &Resource, bytes: &[u8]) -> Result<Value, DecodeError> {
    let result = decode_plain(resource, bytes);
    // The conversion to the key's kind comes after the choice of a format.
    if matches!(result, Ok(_) | Err(DecodeError::OtherKind { .. }))
        || bytes.starts_with(PROTOBUF)
        || is_json(bytes)
        || stored::JSON_GROUPS.contains(&&*resource.group)
    {
        return result;
    }

    // The last attempt is base64, in which etcd 2 held binary values. Its error hides that of YAML.
    let text = String::from_utf8_lossy(bytes);
    match STANDARD.decode(text.replace(['\n', '\r'], "")) {
        Ok(inner) => decode_plain(resource, &inner),
        Err(_) => Err(DecodeError::Malformed(base64_error(&text).unwrap_or_default())),
    }
}

/// Whether a value names another API version than the one in which its resource is stored.
pub(crate) fn has_other_version(resource: &Resource, bytes: &[u8]) -> bool {
    let value = stored::read(bytes).or_else(|| parse_yaml(bytes).ok());
    value.is_some_and(|value| value["apiVersion"].as_str().is_some_and(|version| version != resource.api_version()))
}

/// Whether a value is JSON or YAML although the server writes its resource as Protobuf.
pub(crate) fn has_other_format(resource: &Resource, bytes: &[u8]) -> bool {
    stored::deferred(bytes).is_none() && !bytes.starts_with(b"k8s") && !stored::JSON_GROUPS.contains(&&*resource.group)
}

fn is_json(bytes: &[u8]) -> bool {
    bytes.trim_ascii_start().starts_with(b"{")
}

fn decode_plain(resource: &Resource, bytes: &[u8]) -> Result<Value, DecodeError> {
    if let Some(envelope) = bytes.strip_prefix(PROTOBUF) {
        let [api_version, kind] = envelope::type_meta(envelope)?;
        check_type(resource, &api_version, &kind)?;
        return complete(resource, protobuf::read(bytes).ok_or_else(envelope::truncated)?);
    }

    let value = if is_json(bytes) { parse_json(bytes).map_err(DecodeError::NoTypeMeta)? } else { parse_yaml(bytes)? };
    let api_version = type_field(&value, "apiVersion")?;
    let kind = type_field(&value, "kind")?.unwrap_or(&resource.kind);
    if api_version.is_none() && kind == resource.kind {
        // Go reads it into the internal type, whose fields have other names, so nothing is left.
        return Ok(blank(resource));
    }

    if api_version.is_none()
        && let Some(other) = RESOURCES.iter().find(|known| known.kind == kind && known.group == resource.group)
    {
        return Err(DecodeError::OtherKind { found: internal_type(other), wanted: internal_type(resource) });
    }

    check_type(resource, api_version.unwrap_or_default(), kind)?;
    complete(resource, value)
}

/// The first document, or null.
fn parse_yaml(bytes: &[u8]) -> Result<Value, DecodeError> {
    let malformed = |why: &str| DecodeError::Malformed(format!("yaml: {}", why.trim_start_matches("yaml: ")));
    let text = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    if text.contains(|letter: char| letter.is_control() && !matches!(letter, '\t' | '\n' | '\r' | '\u{85}')) {
        return Err(malformed("control characters are not allowed"));
    }

    let rest = &bytes[text.len()..];
    if let Some(first) = rest.first() {
        return Err(malformed(match first.leading_ones() as usize {
            width @ 2..=4 if width > rest.len() => "incomplete UTF-8 octet sequence",
            2..=4 => "invalid trailing UTF-8 octet",
            _ => "invalid leading UTF-8 octet",
        }));
    }

    let (documents, error) = yaml::stream(text);
    match (documents.into_iter().next(), error) {
        (None, Some(why)) => Err(malformed(&why)),
        (first, _) => Ok(first.unwrap_or_default()),
    }
}

/// The kind or the API version, unless it is missing or empty.
fn type_field<'a>(value: &'a Value, name: &str) -> Result<Option<&'a str>, DecodeError> {
    let mistyped = |found: &Value, place: String| {
        DecodeError::NoTypeMeta(format!("json: cannot unmarshal {} into Go {place}", kind_of(found)))
    };
    if !value.is_object() && !value.is_null() {
        return Err(mistyped(value, format!("value of type {TYPE_META}")));
    }

    let field = &value[name];
    if !field.is_string() && !field.is_null() {
        return Err(mistyped(field, format!("struct field .{name} of type string")));
    }
    Ok(field.as_str().filter(|text| !text.is_empty()))
}

fn check_type(resource: &Resource, api_version: &str, kind: &str) -> Result<(), DecodeError> {
    let (group, version) = split_version(api_version).ok_or_else(|| DecodeError::InvalidVersion(api_version.into()))?;
    let is_served =
        RESOURCES.iter().any(|known| known.kind == kind && known.group == group && known.version == version);
    // The server still decodes versions that it no longer serves.
    let had_group = !group.is_empty() && group == resource.group || group == "extensions" && EXTENSIONS.contains(&kind);
    if kind == resource.kind && (is_served || had_group && version.contains("beta")) {
        return Ok(());
    }

    if is_served || api_version == "v1" && matches!(kind, "List" | "Status") {
        return Err(DecodeError::OtherKind { found: format!("{version}.{kind}"), wanted: internal_type(resource) });
    }
    Err(DecodeError::NotRegistered { kind: kind.into(), api_version: api_version.into() })
}

/// An object with Go's zero values, which Protobuf spells out.
fn blank(resource: &Resource) -> Value {
    let head = json!({ "kind": resource.kind, "apiVersion": resource.api_version(), "metadata": {} });
    protobuf::write(&head).and_then(|bytes| protobuf::read(&bytes)).unwrap_or(head)
}

/// Checks the types of the fields, drops unknown ones, and sets the defaults.
fn complete(resource: &Resource, value: Value) -> Result<Value, DecodeError> {
    let (mut value, _) = schema::decode("Ignore", resource, value, &Value::Null).map_err(|status| {
        // The first part of the message is about a request.
        DecodeError::Malformed(status.message.split_once(": ").map_or("", |(_, why)| why).to_owned())
    })?;
    value["kind"] = resource.kind.as_ref().into();
    value["apiVersion"] = resource.api_version().into();

    let blank = blank(resource);
    for part in ["metadata", "spec", "status"] {
        if let Some(empty) = blank.get(part) {
            defaults::set(&mut value, part, || empty.clone());
        }
    }

    // The defaults remove nulls, but controllers expect a status as they have written it.
    let status = value.get("status").cloned();
    defaults::apply(resource, &mut value);
    if let Some(status) = status {
        value["status"] = status;
    }
    if resource.is("", "namespaces") {
        defaults::set(&mut value["status"], "phase", || "Active".into());
    }
    Ok(value)
}
