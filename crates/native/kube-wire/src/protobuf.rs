//! Request bodies in Protobuf (`k8s.io/apimachinery/pkg/runtime/serializer/protobuf`), written as Go writes the decoded
//! object in JSON.

use std::collections::BTreeMap;

use base64::Engine;
use calendar::rfc3339;
use json::Value;
use protowire::read::{self, Message, Raw};

use crate::messages::{self, Kind, Written};

const MAGIC: &[u8] = b"k8s\0";
/// How deeply messages can nest. Only the schema in a CustomResourceDefinition has no limit of its own.
const MAX_DEPTH: usize = 100;
/// Two bytes of an empty message can take hundreds in JSON. A real server accepts bodies of 3 MiB.
const MAX_OUTPUT: usize = 16 << 20;
/// The seconds of the years 1 to 9999. The first is Go's zero time.
const YEARS: std::ops::RangeInclusive<i64> = -62_135_596_800..=253_402_300_799;

/// Converts a request body of the media type `application/vnd.kubernetes.protobuf` to the JSON that a Go client would
/// have sent, with `apiVersion` and `kind`. Like a real server, it drops fields that this release does not have.
///
/// # Errors
/// If the body is damaged, its kind is not built in, or it nests too deeply or grows too large.
pub fn protobuf_to_json(body: &[u8]) -> Result<Vec<u8>, String> {
    let envelope = body
        .strip_prefix(MAGIC)
        .ok_or("provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]")?;
    // `runtime.Unknown`
    let envelope = Message::of(&[Raw::Delimited(envelope)])?;
    let meta = Message::of(&envelope.get(1))?;
    let (api_version, kind) = (read::bytes(&meta.get(1))?, read::bytes(&meta.get(2))?);
    let (api_version, kind) = (String::from_utf8_lossy(api_version), String::from_utf8_lossy(kind));
    let name = messages::of_kind(&api_version, &kind)
        .ok_or_else(|| format!("no kind {kind:?} is registered for version {api_version:?}"))?;
    let mut writer = Writer::default();
    writer.push("{\"kind\":");
    writer.text(&kind);
    writer.push(",\"apiVersion\":");
    writer.text(&api_version);
    writer.fields(name, &Message::of(&[Raw::Delimited(read::bytes(&envelope.get(2))?)])?)?;
    writer.push("}");
    Ok(writer.json)
}

/// Writes text instead of building a [`Value`], whose objects are slow with very many fields.
#[derive(Default)]
struct Writer {
    json: Vec<u8>,
    depth: usize,
}

impl Writer {
    fn push(&mut self, json: &str) {
        self.json.extend_from_slice(json.as_bytes());
    }

    fn text(&mut self, text: &str) {
        Value::from(text).with_text(|json| self.json.extend_from_slice(json));
    }

    fn comma(&mut self) {
        if !matches!(self.json.last(), Some(b'{' | b'[')) {
            self.push(",");
        }
    }

    fn key(&mut self, name: &str) {
        self.comma();
        self.text(name);
        self.push(":");
    }

    /// The fields of a message, without braces.
    fn fields(&mut self, name: &str, message: &Message) -> Result<(), String> {
        for field in messages::fields(name) {
            let values = message.get(field.number);
            match (&field.kind, field.written) {
                (Kind::Message(inner), _) if field.name.is_empty() => self.fields(inner, &Message::of(&values)?)?,
                (_, Written::UnlessMissing) if values.is_empty() => {}
                (_, Written::NullIfMissing) if values.is_empty() => {
                    self.key(field.name);
                    self.push("null");
                }
                (kind, written) => {
                    let before = self.json.len();
                    self.key(field.name);
                    let start = self.json.len();
                    self.value(kind, &values)?;
                    if is_left_out(kind, written, &self.json[start..]) {
                        self.json.truncate(before);
                    }
                }
            }
        }
        Ok(())
    }

    /// Writes what the `values` of one field amount to. Without any, that is Go's zero value.
    fn value(&mut self, kind: &Kind, values: &[Raw]) -> Result<(), String> {
        match kind {
            Kind::Bytes | Kind::List(_) | Kind::Map(_) if values.is_empty() => self.push("null"),
            Kind::Text => self.text(&String::from_utf8_lossy(read::bytes(values)?)),
            Kind::Int32 => self.push(&(read::integer(values)? as i32).to_string()),
            Kind::Int64 => self.push(&read::integer(values)?.to_string()),
            Kind::Bool => self.push(if read::integer(values)? == 0 { "false" } else { "true" }),
            Kind::Double => self.double(read::double(values)?)?,
            Kind::Bytes => self.text(&base64::engine::general_purpose::STANDARD.encode(read::bytes(values)?)),
            Kind::Time | Kind::MicroTime => self.time(kind, read::bytes(values)?)?,
            Kind::Quantity => match Message::of(values)?.get(1).as_slice() {
                [] => self.text("0"),
                text => self.value(&Kind::Text, text)?,
            },
            Kind::IntOrString => {
                let either = Message::of(values)?;
                match read::integer(&either.get(1))? {
                    0 => self.value(&Kind::Int32, &either.get(2))?,
                    1 => self.value(&Kind::Text, &either.get(3))?,
                    _ => return Err("impossible IntOrString.Type".into()),
                }
            }
            Kind::Json => self.embedded(read::bytes(&Message::of(values)?.get(1))?)?,
            Kind::List(item) => self.list(item, values)?,
            Kind::Map(value) => self.map(value, values)?,
            Kind::Message(name) => self.message(name, &Message::of(values)?)?,
        }
        if self.json.len() > MAX_OUTPUT { Err("the object is too large".into()) } else { Ok(()) }
    }

    fn double(&mut self, number: f64) -> Result<(), String> {
        if !number.is_finite() {
            return Err(format!("json: unsupported value: {number}"));
        }
        let is_plain = number == 0.0 || (1e-6..1e21).contains(&number.abs());
        self.push(&if is_plain { number.to_string() } else { format!("{number:e}") });
        Ok(())
    }

    fn time(&mut self, kind: &Kind, timestamp: &[u8]) -> Result<(), String> {
        let parts = Message::of(&[Raw::Delimited(timestamp)])?;
        let seconds = if timestamp.is_empty() { *YEARS.start() } else { read::integer(&parts.get(1))? };
        let micros = if *kind == Kind::Time { 0 } else { read::integer(&parts.get(2))? as i32 / 1000 };
        match kind {
            _ if !YEARS.contains(&seconds) => return Err("a time is outside of the years 1 to 9999".into()),
            _ if (seconds, micros) == (*YEARS.start(), 0) => self.push("null"),
            Kind::Time => self.text(&rfc3339::seconds(seconds)),
            _ => self.text(&rfc3339::micros(seconds * 1_000_000 + i64::from(micros))),
        }
        Ok(())
    }

    /// Copies JSON text. It must be exactly one value, or it could add fields to the object around it.
    fn embedded(&mut self, text: &[u8]) -> Result<(), String> {
        let text = if text.is_empty() { b"null" } else { text };
        json::from_slice(text).map_err(|error| format!("an embedded value is not JSON: {error}"))?;
        self.json.extend_from_slice(text);
        Ok(())
    }

    fn list(&mut self, item: &Kind, values: &[Raw]) -> Result<(), String> {
        let can_be_packed = matches!(item, Kind::Int32 | Kind::Int64 | Kind::Bool);
        self.push("[");
        for value in if can_be_packed { read::unpacked(values)? } else { values.to_vec() } {
            self.comma();
            self.value(item, &[value])?;
        }
        self.push("]");
        Ok(())
    }

    fn map(&mut self, kind: &Kind, entries: &[Raw]) -> Result<(), String> {
        let mut sorted = BTreeMap::new();
        for entry in entries {
            let entry = Message::of(&[*entry])?;
            sorted.insert(String::from_utf8_lossy(read::bytes(&entry.get(1))?), read::bytes(&entry.get(2))?);
        }
        self.push("{");
        for (key, value) in sorted {
            self.key(&key);
            // No map of the API has numbers as values.
            let value = [Raw::Delimited(value)];
            match kind {
                // A map cannot hold lists, so a message wraps each of them (`ExtraValue`).
                Kind::List(item) => self.list(item, &Message::of(&value)?.get(1))?,
                _ => self.value(kind, &value)?,
            }
        }
        self.push("}");
        Ok(())
    }

    fn message(&mut self, name: &str, message: &Message) -> Result<(), String> {
        if self.depth == MAX_DEPTH {
            return Err("the object nests too deeply".into());
        }
        self.depth += 1;
        if name.starts_with("apiextensions.v1.JSONSchemaPropsOr") {
            self.schema_or_other(name, message)?;
        } else {
            self.push("{");
            self.fields(name, message)?;
            self.push("}");
        }
        self.depth -= 1;
        Ok(())
    }

    /// Writes one of two fields in place of the message. In each of these messages, the second one takes precedence
    /// (`k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1/marshal.go`).
    fn schema_or_other(&mut self, name: &str, message: &Message) -> Result<(), String> {
        for field in messages::fields(name).iter().rev() {
            let values = message.get(field.number);
            if !values.is_empty() || field.kind == Kind::Bool {
                return self.value(&field.kind, &values);
            }
        }
        self.push("null");
        Ok(())
    }
}

/// Whether Go leaves out a field whose value is `json`.
fn is_left_out(kind: &Kind, written: Written, json: &[u8]) -> bool {
    match (written, kind) {
        (Written::UnlessNull, _) => json == b"null",
        (Written::UnlessEmpty, Kind::Text | Kind::Bytes | Kind::List(_) | Kind::Map(_)) => {
            matches!(json, b"\"\"" | b"[]" | b"null")
        }
        (Written::UnlessEmpty, Kind::Int32 | Kind::Int64 | Kind::Double | Kind::Bool) => {
            matches!(json, b"0" | b"false")
        }
        // The other types are structures in Go.
        _ => false,
    }
}
