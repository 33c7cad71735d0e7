//! Reads a value as Go reads it into the types of the API and writes it again. Each method returns the result only if it
//! differs, so that everything else stays shared.

use json::{Map, Value, json};

use super::{Field, types};
use crate::path::Path;
use crate::quantity;

/// The findings so far.
#[derive(Default)]
pub(super) struct Decoder {
    pub(super) unknown: Vec<String>,
    /// The error for the first value of a wrong type, which ends decoding.
    pub(super) error: Option<String>,
    /// Controllers compare a stored status with the one that they compute, so it stays as they write it.
    is_in_status: bool,
}

/// A field, and the name of the type that has it.
type Owner<'a> = (&'a str, &'a Field);

impl Decoder {
    /// Decodes an object of a type. What it shares with `stored` was decoded before.
    pub(super) fn object(&mut self, value: &Value, stored: &Value, kind: &str, place: &Path) -> Option<Value> {
        let (fields, known) = (value.as_object()?, types().get(kind)?);
        let mut decoded = fields.clone();
        let mut dropped = Map::new();
        for (name, value) in fields {
            let at = Path::Field(place, name);
            if matches!(place, Path::Top) {
                self.is_in_status = name == "status";
            }
            match known.field(name) {
                // This is the most common case by far.
                Some(field) if field.kind() == "s" && value.as_str().is_some_and(|text| !text.is_empty()) => continue,
                Some(field) => {
                    // Only objects can be shared.
                    let stored = if value.is_object() || value.is_array() { &stored[name] } else { &Value::Null };
                    let changed = self.read(value, stored, field.kind(), (kind, field), &at);
                    if !self.is_omitted(value, field, kind) {
                        if let Some(value) = changed {
                            decoded.insert(name, value);
                        }
                        continue;
                    }
                }
                None => self.unknown.push(at.to_string()),
            }
            dropped.insert(name, Value::Null);
        }
        if !dropped.is_empty() {
            decoded.retain(|name, _| !dropped.contains_key(name));
        }
        (!decoded.is(fields)).then(|| decoded.into())
    }

    /// Whether Go leaves out the field of a type because it is empty (`omitempty`).
    fn is_omitted(&self, value: &Value, field: &Field, of: &str) -> bool {
        // These types have optional lists without `omitempty`.
        let is_written =
            ["ClusterRole", "CustomResourceDefinitionStatus", "EndpointSlice", "ProjectedVolumeSource", "Role"];
        let is_optional = || field.kind() != "?" && !field.is_required() && !is_written.contains(&of);
        let is_plain =
            || field.omits_empty() && !self.is_in_status && matches!(field.kind(), "s" | "y" | "i" | "l" | "b");
        match value {
            Value::Array(items) => items.is_empty() && is_optional(),
            Value::Object(fields) => fields.is_empty() && field.kind().starts_with('{') && is_optional(),
            Value::String(text) => text.is_empty() && is_plain(),
            Value::Number(number) => number.as_i64() == Some(0) && is_plain(),
            Value::Bool(is_true) => !is_true && is_plain(),
            Value::Null => false,
        }
    }

    fn read(&mut self, value: &Value, stored: &Value, kind: &str, of: Owner, place: &Path) -> Option<Value> {
        let is_stored = value.as_object().zip(stored.as_object()).is_some_and(|(new, old)| new.is(old));
        if value.is_null() || is_stored || self.error.is_some() {
            return None;
        }
        if kind.len() == 1 {
            return self.scalar(value, kind, of, place);
        }
        let inner = kind.get(1..).unwrap_or_default();
        let mut changed: Option<Value> = None;
        match (kind.as_bytes().first(), value) {
            (Some(b'['), Value::Array(items)) => {
                for (at, item) in items.iter().enumerate() {
                    if let Some(item) = self.item(item, &stored[at], inner, of, &Path::Item(place, at)) {
                        changed.get_or_insert_with(|| value.clone())[at] = item;
                    }
                }
            }
            (Some(b'{'), Value::Object(fields)) => {
                for (name, item) in fields {
                    if let Some(item) = self.item(item, &stored[name], inner, of, &Path::Key(place, name)) {
                        changed.get_or_insert_with(|| value.clone())[name] = item;
                    }
                }
            }
            (Some(b'[' | b'{'), _) => self.refuse(value, kind, of, place),
            (_, Value::Object(_)) => return self.object(value, stored, kind, place),
            _ if kind == "FieldsV1" => {}
            _ => self.refuse(value, kind, of, place),
        }
        changed
    }

    /// Decodes an item of a list or map, where `null` is the empty value of the type.
    fn item(&mut self, value: &Value, stored: &Value, kind: &str, of: Owner, place: &Path) -> Option<Value> {
        if !value.is_null() {
            return self.read(value, stored, kind, of, place);
        }
        match kind {
            "s" | "y" => Some("".into()),
            "q" => Some("0".into()),
            "i" | "l" => Some(0.into()),
            _ => types().get(kind).map(|_| json!({})),
        }
    }

    fn scalar(&mut self, value: &Value, kind: &str, of: Owner, place: &Path) -> Option<Value> {
        let is_small = || value.as_i64().is_some_and(|number| i32::try_from(number).is_ok());
        let fits = match (kind, value.as_str()) {
            ("t", Some(text)) => {
                self.error = time_error(text, of.1);
                true
            }
            ("y", Some(text)) => return self.base64(text),
            ("s" | "x", Some(_)) => true,
            ("s" | "t" | "y", _) => false,
            ("i" | "x", _) => is_small(),
            ("l", _) => value.as_i64().is_some(),
            ("n", _) => value.is_number(),
            ("b", _) => value.is_boolean(),
            ("q", _) => return self.quantity(value, of.1),
            _ if of.0 == "JSONSchemaProps" && matches!(of.1.name(), "items" | "additionalProperties") => {
                return self.inner_schema(value, of, place);
            }
            _ => true,
        };
        if !fits {
            self.refuse(value, kind, of, place);
        }
        None
    }

    /// The schemas of items have a decoder of their own, which drops unknown fields silently.
    fn inner_schema(&mut self, value: &Value, of: Owner, place: &Path) -> Option<Value> {
        let before = self.unknown.len();
        let mut changed = None;
        match (value, of.1.name()) {
            (Value::Object(_), _) => changed = self.object(value, &Value::Null, of.0, place),
            (Value::Array(items), "items") => {
                if let Some(item) = items.iter().find(|item| !item.is_object()) {
                    self.refuse(item, of.0, of, place);
                }
            }
            (Value::Bool(_), _) | (_, "items") => {}
            _ => self.error = Some("boolean or JSON schema expected".into()),
        }
        self.unknown.truncate(before);
        changed
    }

    fn quantity(&mut self, value: &Value, field: &Field) -> Option<Value> {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        if let Some(mut text) = quantity::canonical(text.trim()) {
            // `SetDefaults_ResourceList` rounds up to thousandths.
            if text.ends_with(['n', 'u']) && field.go_name() == "ResourceList" {
                text = quantity::show("cpu", quantity::milli(&text).unwrap_or(0));
            }
            return (*value != text).then(|| text.into());
        }
        let unsigned = text.trim_start_matches(['+', '-']);
        let unit = unsigned.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        let has_unit =
            unit.len() < unsigned.len() && unit.chars().all(|c| c.is_ascii_digit() || "eEinumkKMGTP+-".contains(c));
        let why = match has_unit {
            true => "unable to parse quantity's suffix",
            false => "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
        };
        self.error = Some(why.into());
        None
    }

    fn base64(&mut self, text: &str) -> Option<Value> {
        // Line breaks are not stored.
        let whole = text.replace(['\n', '\r'], "");
        if let Some(error) = crate::json_words::base64_error(text) {
            self.error = Some(error);
        }
        (whole.len() < text.len()).then(|| whole.into())
    }

    /// `json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32`
    fn refuse(&mut self, value: &Value, kind: &str, (of, field): Owner, place: &Path) {
        let what = match value {
            Value::Number(number) if matches!(kind, "i" | "l" | "x") => &format!("number {number}"),
            other => crate::json_words::kind_of(other),
        };
        let (of, path, kind) = (short_name(of), place.fields(), go_type(kind, field));
        self.error = Some(format!("json: cannot unmarshal {what} into Go struct field {of}.{path} of type {kind}"));
    }
}

/// Go's error for a text that does not look like a time. Most objects have several times, so only their shape is checked.
fn time_error(text: &str, field: &Field) -> Option<String> {
    if text.len() >= 20 && matches!(text.as_bytes(), [b'0'..=b'9', _, _, _, b'-', _, _, b'-', _, _, b'T', ..]) {
        return None;
    }
    let fraction = if field.go_name() == "MicroTime" { ".000000" } else { "" };
    let mut rest = text;
    let parts = ["2006", "-", "01", "-", "02", "T", "15", ":", "04", ":", "05"];
    let wanted = parts.into_iter().find(|part| {
        let fits = |start: &&str| start == part || part.len() > 1 && start.bytes().all(|byte| byte.is_ascii_digit());
        let start = rest.get(..part.len()).filter(fits);
        rest = &rest[start.map_or(0, str::len)..];
        start.is_none()
    });
    let wanted = wanted.unwrap_or(if fraction.is_empty() { "Z07:00" } else { fraction });
    Some(format!(
        "parsing time {text:?} as \"2006-01-02T15:04:05{fraction}Z07:00\": cannot parse {rest:?} as {wanted:?}"
    ))
}

/// The name of a type without its group.
pub(super) fn short_name(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

/// Go's name for the type of a field, or for that of its items.
fn go_type(kind: &str, field: &Field) -> String {
    let own = field.go_name();
    // Maps can have a name as a whole, and so has one list.
    let names_whole = field.kind().starts_with('{') || own == "ValidationRules";
    let is_named = if names_whole { kind == field.kind() } else { !kind.starts_with('[') };
    let element = || go_type(kind.get(1..).unwrap_or_default(), field);
    match kind {
        "t" => "string".into(),
        _ if is_named && own.contains('.') => own.into(),
        _ if is_named && !own.is_empty() => format!("v1.{own}"),
        _ if kind.starts_with('[') => format!("[]{}", element()),
        _ if kind.starts_with('{') => format!("map[string]{}", element()),
        "s" => "string".into(),
        "y" => "[]uint8".into(),
        "i" | "x" => "int32".into(),
        "l" => "int64".into(),
        "n" => "float64".into(),
        "b" => "bool".into(),
        other => format!("v1.{}", short_name(other)),
    }
}
