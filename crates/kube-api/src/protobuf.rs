//! Secrets as etcd holds them: Protobuf in an envelope that names the kind
//! (`staging/src/k8s.io/apimachinery/pkg/runtime/serializer/protobuf`). Their data is not in base64 there, so a password
//! is readable in etcd. All other kinds are stored as JSON.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use calendar::rfc3339;
use json::{Map, Value, json};

const MAGIC: &[u8] = b"k8s\0";

/// The fields of a message in the order of JSON, each with its number in `generated.proto`.
type Message = &'static [(&'static str, u64, Kind)];

#[derive(Clone, Copy)]
enum Kind {
    /// Written even if it is empty.
    Text,
    /// Written even if it is 0.
    Count,
    Number,
    Flag,
    Time,
    /// Base64 in JSON.
    Bytes,
    /// A message whose only field is a text in JSON.
    Json,
    Nested(Message),
    List(&'static Kind),
    Entries(&'static Kind),
}

use Kind::{Bytes, Count, Entries, Flag, Json, List, Nested, Number, Text, Time};

const ENVELOPE: Message = &[
    ("type", 1, Nested(&[("apiVersion", 1, Text), ("kind", 2, Text)])),
    ("object", 2, Nested(SECRET)),
    ("contentEncoding", 3, Text),
    ("contentType", 4, Text),
];
const SECRET: Message =
    &[("metadata", 1, Nested(METADATA)), ("immutable", 5, Flag), ("data", 2, Entries(&Bytes)), ("type", 3, Text)];
const METADATA: Message = &[
    ("name", 1, Text),
    ("generateName", 2, Text),
    ("namespace", 3, Text),
    ("selfLink", 4, Text),
    ("uid", 5, Text),
    ("resourceVersion", 6, Text),
    ("generation", 7, Count),
    ("creationTimestamp", 8, Time),
    ("deletionTimestamp", 9, Time),
    ("deletionGracePeriodSeconds", 10, Number),
    ("labels", 11, Entries(&Text)),
    ("annotations", 12, Entries(&Text)),
    ("ownerReferences", 13, List(&Nested(OWNER))),
    ("finalizers", 14, List(&Text)),
    ("managedFields", 17, List(&Nested(MANAGER))),
];
const OWNER: Message = &[
    ("apiVersion", 5, Text),
    ("kind", 1, Text),
    ("name", 3, Text),
    ("uid", 4, Text),
    ("controller", 6, Flag),
    ("blockOwnerDeletion", 7, Flag),
];
const MANAGER: Message = &[
    ("manager", 1, Text),
    ("operation", 2, Text),
    ("apiVersion", 3, Text),
    ("time", 4, Time),
    ("fieldsType", 6, Text),
    ("fieldsV1", 7, Json),
    ("subresource", 8, Text),
];
const TIME: Message = &[("seconds", 1, Count), ("nanos", 2, Count)];

/// The stored form of a Secret.
pub fn secret(secret: &Value) -> Vec<u8> {
    let envelope = json!({ "type": { "apiVersion": "v1", "kind": "Secret" }, "object": secret });
    [MAGIC, &message(ENVELOPE, &envelope)].concat()
}

/// The Secret in a stored value; `None` if it is something else, or damaged.
pub fn read(stored: &[u8]) -> Option<Value> {
    let envelope = read_message(ENVELOPE, stored.strip_prefix(MAGIC)?)?;
    let mut secret = json!({ "kind": "Secret", "apiVersion": "v1" });
    secret.make_object().extend(envelope["object"].as_object()?.iter().map(|(name, value)| (name, value.clone())));
    (envelope["type"]["kind"] == "Secret").then_some(secret)
}

fn message(fields: Message, value: &Value) -> Vec<u8> {
    let (mut fields, mut out) = (fields.to_vec(), Vec::new());
    fields.sort_by_key(|(_, number, _)| *number);
    fields.into_iter().for_each(|(name, number, kind)| write(number, kind, &value[name], &mut out));
    out
}

fn write(number: u64, kind: Kind, value: &Value, out: &mut Vec<u8>) {
    let text = value.as_str().unwrap_or_default();
    let mut inner = Vec::new();
    match kind {
        Text => inner.extend(text.bytes()),
        Number | Flag | Time | Json | Nested(_) if value.is_null() => return,
        Count | Number | Flag => {
            let whole = value.as_i64().unwrap_or(i64::from(*value == true));
            return [number << 3, whole.cast_unsigned()].into_iter().for_each(|part| varint(part, out));
        }
        Time => inner = message(TIME, &json!({ "seconds": rfc3339::parse(text).unwrap_or(0) })),
        Bytes => inner = STANDARD.decode(text).unwrap_or_default(),
        Json => write(1, Text, &value.to_string().into(), &mut inner),
        Nested(fields) => inner = message(fields, value),
        List(kind) => return value.as_array().into_iter().flatten().for_each(|item| write(number, *kind, item, out)),
        Entries(kind) => {
            let mut entries = value.as_object().cloned().unwrap_or_default();
            entries.sort_keys();
            for (key, value) in &entries {
                write(1, Text, &key.as_str().into(), &mut inner);
                write(2, *kind, value, &mut inner);
                delimited(number, &std::mem::take(&mut inner), out);
            }
            return;
        }
    }
    delimited(number, &inner, out);
}

fn delimited(number: u64, content: &[u8], out: &mut Vec<u8>) {
    varint(number << 3 | 2, out);
    varint(content.len() as u64, out);
    out.extend(content);
}

fn varint(mut number: u64, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn read_varint(bytes: &mut &[u8]) -> Option<u64> {
    let length = bytes.iter().take(10).position(|byte| *byte < 0x80)? + 1;
    let (own, rest) = bytes.split_at(length);
    *bytes = rest;
    Some(own.iter().rev().fold(0, |number, byte| number << 7 | u64::from(byte & 0x7f)))
}

/// A field on the wire: its number, and its integer or its bytes.
type Part<'a> = (u64, u64, &'a [u8]);

fn parts(mut bytes: &[u8]) -> Option<Vec<Part<'_>>> {
    let mut parts = Vec::new();
    while !bytes.is_empty() {
        let (tag, whole) = (read_varint(&mut bytes)?, read_varint(&mut bytes)?);
        let length = match tag & 7 {
            0 => 0,
            2 => usize::try_from(whole).ok()?,
            _ => return None,
        };
        let (content, rest) = bytes.split_at_checked(length)?;
        parts.push((tag >> 3, whole, content));
        bytes = rest;
    }
    Some(parts)
}

fn read_message(fields: Message, bytes: &[u8]) -> Option<Value> {
    let (parts, mut object) = (parts(bytes)?, Map::new());
    for (name, number, kind) in fields {
        for part in parts.iter().filter(|(own, ..)| own == number) {
            let value = read_value(*kind, *part)?;
            match kind {
                List(_) => object.get_or_insert(name, json!([])).as_array_mut()?.push(value),
                Entries(_) => object.get_or_insert(name, json!({}))[value[0].as_str()?] = value[1].clone(),
                Text | Count if value == "" || value == 0 => {}
                _ => *object.get_or_insert(name, Value::Null) = value,
            }
        }
    }
    Some(object.into())
}

/// A value, an item of a list, or the key and the value of an entry.
fn read_value(kind: Kind, part: Part) -> Option<Value> {
    let (_, whole, bytes) = part;
    let field =
        |wanted: u64| Some(parts(bytes)?.into_iter().find(|(number, ..)| *number == wanted).unwrap_or_default());
    Some(match kind {
        Text => String::from_utf8_lossy(bytes).into(),
        Count | Number => whole.cast_signed().into(),
        Flag => (whole != 0).into(),
        // The last second of the year 9999.
        Time => rfc3339::seconds(field(1)?.1.min(253_402_300_799).cast_signed()).into(),
        Bytes => STANDARD.encode(bytes).into(),
        Json => json::from_slice(field(1)?.2).ok()?,
        Nested(fields) => read_message(fields, bytes)?,
        List(kind) => read_value(*kind, part)?,
        Entries(kind) => vec![read_value(Text, field(1)?)?, read_value(*kind, field(2)?)?].into(),
    })
}

#[cfg(test)]
mod tests {
    use json::json;

    #[test]
    fn a_secret_is_stored_with_its_data_in_the_clear() {
        let metadata = json!({ "name": "db", "creationTimestamp": "2026-12-26T19:57:54Z", "labels": { "a": "" } });
        let secret = json!({ "kind": "Secret", "apiVersion": "v1", "metadata": metadata, "immutable": false,
            "data": { "pass": "aHVzaA==" }, "type": "Opaque" });
        let stored = super::secret(&secret);
        assert!(stored.starts_with(b"k8s\0\n\x0c\n\x02v1\x12\x06Secret\x12"));
        assert!(stored.ends_with(b"\x12\x0c\n\x04pass\x12\x04hush\x1a\x06Opaque(\0\x1a\0\"\0"));
        assert_eq!(super::read(&stored), Some(secret));
        assert_eq!(super::read(&stored[..stored.len() - 7]), None);
    }
}
