//! Reads and writes JSON text.

use std::fmt;

use serde::de::{self, Deserialize, Deserializer, MapAccess, SeqAccess};
use serde::{Serialize, Serializer};

use crate::{Error, Key, Map, Value, writer};

/// Reads one value.
///
/// # Errors
/// If the text is not JSON, or nests more than 128 levels. The message names line and column.
pub fn from_slice(text: &[u8]) -> Result<Value, Error> {
    serde_json::from_slice(text)
}

/// Like [`from_slice`].
pub fn from_str(text: &str) -> Result<Value, Error> {
    from_slice(text.as_bytes())
}

/// Reads values that follow each other, up to the first error.
pub fn sequence(text: &[u8]) -> impl Iterator<Item = Result<Value, Error>> {
    serde_json::Deserializer::from_slice(text).into_iter()
}

impl Value {
    /// The value as text without spaces.
    pub fn to_text(&self) -> String {
        // It only consists of whole strings.
        self.with_text(|text| String::from_utf8(text.to_vec()).unwrap_or_default())
    }

    /// Passes the bytes of [`Value::to_text`] to `read`, without allocating them.
    pub fn with_text<T>(&self, read: impl FnOnce(&[u8]) -> T) -> T {
        writer::write(self, read)
    }

    /// The value as text with a line for each field and item, indented by two spaces.
    pub fn to_pretty_text(&self) -> String {
        // Writing only fails for names that are not strings.
        serde_json::to_string_pretty(self).unwrap_or_default()
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&if f.alternate() { self.to_pretty_text() } else { self.to_text() })
    }
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Null => out.serialize_unit(),
            Self::Bool(is_true) => out.serialize_bool(*is_true),
            Self::Number(number) => number.serialize(out),
            Self::String(text) => out.serialize_str(text),
            Self::Array(items) => items.serialize(out),
            Self::Object(fields) => out.collect_map(fields),
        }
    }
}

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        input.deserialize_any(Visitor)
    }
}

struct Visitor;

impl<'de> de::Visitor<'de> for Visitor {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str("any valid JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, is_true: bool) -> Result<Value, E> {
        Ok(is_true.into())
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_str<E>(self, text: &str) -> Result<Value, E> {
        Ok(text.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut input: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = input.next_element()? {
            items.push(item);
        }
        Ok(Value::Array(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut input: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((name, value)) = input.next_entry::<Key, Value>()? {
            fields.insert(name, value);
        }
        Ok(Value::Object(fields))
    }
}
