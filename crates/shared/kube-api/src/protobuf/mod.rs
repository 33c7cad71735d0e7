//! Objects of the built-in kinds as a real API server stores them: Protobuf in an envelope that names the kind
//! (`staging/src/k8s.io/apimachinery/pkg/runtime/serializer/protobuf`). Like Go, this writes every field that is not a
//! pointer, even if it is empty.

mod messages;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use calendar::rfc3339;
use json::{Map, Value, json};
use protowire::read::{Raw, fields};
use protowire::write::{delimited, integer};

use crate::schema::Field;
use messages::Slot;

const MAGIC: &[u8] = b"k8s\0";
/// The last second of the year 9999.
const LATEST: i64 = 253_402_300_799;

/// Encodes an object; `None` if its kind is not stored as Protobuf.
pub fn write(object: &Value) -> Option<Vec<u8>> {
    let (version, kind) = (object["apiVersion"].as_str()?, object["kind"].as_str()?);
    let (mut names, mut out) = (Vec::new(), MAGIC.to_vec());
    delimited(1, version.as_bytes(), &mut names);
    delimited(2, kind.as_bytes(), &mut names);
    // `runtime.Unknown`, whose content encoding and content type are empty.
    let envelope = [names, write_message(messages::of_kind(version, kind)?, object), Vec::new(), Vec::new()];
    (1..).zip(envelope).for_each(|(number, content)| delimited(number, &content, &mut out));
    Some(out)
}

/// Decodes an object; `None` if the bytes are something else, or damaged.
pub fn read(stored: &[u8]) -> Option<Value> {
    let envelope = stored.strip_prefix(MAGIC)?;
    let name = |number| str::from_utf8(part(part(envelope, 1)?.2, number)?.2).ok();
    let (version, kind) = (name(1)?, name(2)?);
    let mut object = json!({ "kind": kind, "apiVersion": version });
    read_message(messages::of_kind(version, kind)?, part(envelope, 2)?.2, object.make_object())?;
    Some(object)
}

fn write_message(slots: &[(u64, Slot)], value: &Value) -> Vec<u8> {
    let mut out = Vec::new();
    for (number, slot) in slots {
        match slot {
            Slot::Inlined(inner) => delimited(*number, &write_message(inner, value), &mut out),
            Slot::Field(field) if value[field.name()].is_null() && (field.is_pointer() || field.kind() == "y") => {}
            Slot::Field(field) => write_value(*number, field.kind(), &value[field.name()], &mut out),
        }
    }
    out
}

/// Writes a value, whose type is in the notation of `facts.txt`.
fn write_value(number: u64, kind: &str, value: &Value, out: &mut Vec<u8>) {
    if let Some(kind) = kind.strip_prefix('[') {
        return value.items().iter().for_each(|item| write_value(number, kind, item, out));
    }
    if let Some(kind) = kind.strip_prefix('{') {
        let mut entries = value.as_object().cloned().unwrap_or_default();
        entries.sort_keys();
        return entries.iter().for_each(|(key, value)| delimited(number, &entry(key, kind, value), out));
    }
    let (text, mut inner) = (value.text(), Vec::new());
    match kind {
        "i" | "l" | "b" => return integer(number, value.as_i64().unwrap_or(i64::from(*value == true)), out),
        "s" => inner.extend(text.bytes()),
        "y" => inner = STANDARD.decode(text).unwrap_or_default(),
        "q" => delimited(1, value.as_str().unwrap_or("0").as_bytes(), &mut inner),
        "x" => {
            integer(1, value.is_string().into(), &mut inner);
            write_value(2, "i", value, &mut inner);
            write_value(3, "s", value, &mut inner);
        }
        "t" => {
            if let Some(micros) = rfc3339::parse_micros(text) {
                integer(1, micros.div_euclid(1_000_000), &mut inner);
                integer(2, micros.rem_euclid(1_000_000) * 1_000, &mut inner);
            }
        }
        _ => match messages::named(kind) {
            Some(slots) => inner = write_message(slots, value),
            None if value.is_null() => {}
            // `RawExtension` and `FieldsV1` wrap JSON text.
            None => delimited(1, value.to_text().as_bytes(), &mut inner),
        },
    }
    delimited(number, &inner, out);
}

/// An entry of a map. A map cannot hold lists, so a message wraps each of them.
fn entry(key: &str, kind: &str, value: &Value) -> Vec<u8> {
    let (mut out, mut list) = (Vec::new(), Vec::new());
    delimited(1, key.as_bytes(), &mut out);
    if kind.starts_with('[') {
        write_value(1, kind, value, &mut list);
        delimited(2, &list, &mut out);
    } else {
        write_value(2, kind, value, &mut out);
    }
    out
}

/// A field on the wire: its number, and its integer or its bytes. Stored kinds have no other types.
type Part<'a> = (u64, u64, &'a [u8]);

fn parts(message: &[u8]) -> Option<Vec<Part<'_>>> {
    let parts = fields(message).map(|field| match field.ok()? {
        (number, Raw::Varint(value)) => Some((number, value, &[][..])),
        (number, Raw::Delimited(bytes)) => Some((number, 0, bytes)),
        _ => None,
    });
    parts.collect()
}

/// A field of a message, which is empty if the message lacks it.
fn part(message: &[u8], wanted: u64) -> Option<Part<'_>> {
    Some(parts(message)?.into_iter().find(|(number, ..)| *number == wanted).unwrap_or_default())
}

/// Adds the fields of a message to an object. No message contains itself, so the depth is bounded.
fn read_message(slots: &[(u64, Slot)], bytes: &[u8], object: &mut Map) -> Option<()> {
    for own in parts(bytes)? {
        match slots.iter().find(|(number, _)| *number == own.0) {
            None => {}
            Some((_, Slot::Inlined(inner))) => read_message(inner, own.2, object)?,
            Some((_, Slot::Field(field))) => read_field(field, own, object)?,
        }
    }
    Some(())
}

fn read_field(field: &Field, own: Part, object: &mut Map) -> Option<()> {
    let name = field.name();
    if let Some(kind) = field.kind().strip_prefix('[') {
        object.get_or_insert(name, json!([])).as_array_mut()?.push(read_value(field, kind, own)?);
    } else if let Some(kind) = field.kind().strip_prefix('{') {
        let key = str::from_utf8(part(own.2, 1)?.2).ok()?;
        object.get_or_insert(name, json!({}))[key] = read_value(field, kind, part(own.2, 2)?)?;
    } else {
        let value = read_value(field, field.kind(), own)?;
        let is_empty = field.kind() != "x" && (value == "" || value == 0 || value == false);
        if !(value.is_null() || is_empty && field.omits_empty()) {
            object.insert(name, value);
        }
    }
    Some(())
}

fn read_value(field: &Field, kind: &str, (_, whole, bytes): Part) -> Option<Value> {
    if let Some(kind) = kind.strip_prefix('[') {
        return parts(bytes)?.into_iter().map(|item| read_value(field, kind, item)).collect();
    }
    Some(match kind {
        "i" | "l" => whole.cast_signed().into(),
        "b" => (whole != 0).into(),
        "s" => String::from_utf8_lossy(bytes).into(),
        "y" => STANDARD.encode(bytes).into(),
        "q" => read_value(field, "s", part(bytes, 1)?)?,
        "x" if part(bytes, 1)?.1 == 0 => read_value(field, "i", part(bytes, 2)?)?,
        "x" => read_value(field, "s", part(bytes, 3)?)?,
        "t" | "?" if bytes.is_empty() => Value::Null,
        "t" => {
            let seconds = part(bytes, 1)?.1.cast_signed().clamp(0, LATEST);
            let micros = (part(bytes, 2)?.1 / 1_000 % 1_000_000).cast_signed();
            let is_precise = field.go_name() == "MicroTime";
            if is_precise { rfc3339::micros(seconds * 1_000_000 + micros) } else { rfc3339::seconds(seconds) }.into()
        }
        _ => {
            let Some(slots) = messages::named(kind) else { return json::from_slice(part(bytes, 1)?.2).ok() };
            let mut object = Map::new();
            read_message(slots, bytes, &mut object)?;
            object.into()
        }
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
        let stored = super::write(&secret).unwrap();
        assert!(stored.starts_with(b"k8s\0\n\x0c\n\x02v1\x12\x06Secret\x12"));
        assert!(stored.ends_with(b"\x12\x0c\n\x04pass\x12\x04hush\x1a\x06Opaque(\0\x1a\0\"\0"));
        assert_eq!(super::read(&stored), Some(secret));
        assert_eq!(super::read(&stored[..stored.len() - 7]), None);
    }
}
