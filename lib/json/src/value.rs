//! A JSON value, and how to read its parts.

use std::borrow::Cow;

use crate::{Index, Map, Number};

/// A string that cannot be changed. Up to 23 bytes need no allocation, and the copies of a longer one share it.
pub type Text = smol_str::SmolStr;

/// A JSON value. Indexing a field or an item that does not exist gives [`Value::Null`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Value {
    #[default]
    Null,
    Bool(bool),
    Number(Number),
    String(Text),
    Array(Vec<Value>),
    Object(Map),
}

impl Value {
    /// A field of an object, or an item of an array.
    pub fn get(&self, index: impl Index) -> Option<&Value> {
        index.find(self)
    }

    pub fn get_mut(&mut self, index: impl Index) -> Option<&mut Value> {
        index.find_mut(self)
    }

    /// The value at a JSON pointer such as `/spec/containers/0` (RFC 6901).
    pub fn pointer(&self, pointer: &str) -> Option<&Value> {
        // Components read most fields like this, and their pointers have no escapes.
        let (mut value, mut rest) = (self, pointer);
        while let Some(path) = rest.strip_prefix('/') {
            let end = path.bytes().position(|byte| matches!(byte, b'/' | b'~')).unwrap_or(path.len());
            let (part, after) = path.split_at_checked(end)?;
            if after.starts_with('~') {
                return parts(rest)?.try_fold(value, |value, part| value.part(&part));
            }
            (value, rest) = (value.part(part)?, after);
        }
        rest.is_empty().then_some(value)
    }

    /// Like [`pointer`](Self::pointer), but null if there is no such value.
    pub fn at(&self, pointer: &str) -> &Value {
        self.pointer(pointer).unwrap_or(&Value::Null)
    }

    pub fn pointer_mut(&mut self, pointer: &str) -> Option<&mut Value> {
        // Without this check, the maps on the way to a missing field would be copied.
        self.pointer(pointer)?;
        parts(pointer)?.try_fold(self, |value, part| match value {
            Self::Array(items) => items.get_mut(position(&part)?),
            other => other.get_mut(&*part),
        })
    }

    fn part(&self, part: &str) -> Option<&Value> {
        match self {
            Self::Object(fields) => fields.get(part),
            Self::Array(items) => items.get(position(part)?),
            _ => None,
        }
    }

    /// Returns the value and leaves null in its place.
    pub fn take(&mut self) -> Value {
        std::mem::take(self)
    }

    /// Replaces each object in this value with the one at the same place in `other`, if both are written alike. The
    /// value stays the same, but takes less memory and is quicker to compare. Returns whether all of it is alike.
    pub fn share(&mut self, other: &Self) -> bool {
        match (self, other) {
            (Self::Object(fields), Self::Object(other)) => fields.share(other),
            (Self::Array(items), Self::Array(other)) => {
                let shared = items.iter_mut().zip(other).map(|(item, other)| item.share(other));
                shared.filter(|is_shared| *is_shared).count() == items.len() && items.len() == other.len()
            }
            (value, other) => value == other,
        }
    }

    /// Frees the spare capacity of all parts that no other value shares, for a value that is kept for long.
    pub fn shrink_to_fit(&mut self) {
        match self {
            Self::Object(fields) => fields.shrink_to_fit(),
            Self::Array(items) => {
                items.shrink_to_fit();
                items.iter_mut().for_each(Self::shrink_to_fit);
            }
            _ => {}
        }
    }

    /// Whether both are equal, also in the order of their fields.
    pub(crate) fn is_identical(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Object(fields), Self::Object(other)) => fields.is_identical(other),
            (Self::Array(items), Self::Array(other)) => {
                items.len() == other.len() && items.iter().zip(other).all(|(item, other)| item.is_identical(other))
            }
            _ => self == other,
        }
    }

    /// Sorts the fields of all objects in this value by name.
    pub fn sort_all_objects(&mut self) {
        match self {
            Self::Object(fields) => {
                fields.sort_keys();
                fields.values_mut().for_each(Self::sort_all_objects);
            }
            Self::Array(items) => items.iter_mut().for_each(Self::sort_all_objects),
            _ => {}
        }
    }

    #[inline]
    pub fn as_object(&self) -> Option<&Map> {
        if let Self::Object(fields) = self { Some(fields) } else { None }
    }

    pub fn as_object_mut(&mut self) -> Option<&mut Map> {
        if let Self::Object(fields) = self { Some(fields) } else { None }
    }

    /// The fields of this value, which first becomes an empty object if it is anything else.
    pub fn make_object(&mut self) -> &mut Map {
        match self {
            Self::Object(fields) => fields,
            other => {
                *other = Self::Object(Map::new());
                other.make_object()
            }
        }
    }

    #[inline]
    pub fn as_array(&self) -> Option<&Vec<Value>> {
        if let Self::Array(items) = self { Some(items) } else { None }
    }

    pub fn as_array_mut(&mut self) -> Option<&mut Vec<Value>> {
        if let Self::Array(items) = self { Some(items) } else { None }
    }

    /// The items of an array; none if the value is anything else, like a slice that Go has omitted.
    pub fn items(&self) -> &[Value] {
        self.as_array().map_or(&[], Vec::as_slice)
    }

    /// The strings among the [`items`](Self::items).
    pub fn texts(&self) -> impl DoubleEndedIterator<Item = &str> + Clone {
        self.items().iter().filter_map(Value::as_str)
    }

    /// The string; empty if the value is anything else, like a string that Go has omitted. For a field that is required,
    /// use [`as_str`](Self::as_str) and report its absence.
    pub fn text(&self) -> &str {
        self.as_str().unwrap_or_default()
    }

    /// Takes the [`items`](Self::items).
    pub fn into_items(self) -> Vec<Value> {
        if let Self::Array(items) = self { items } else { Vec::new() }
    }

    #[inline]
    pub fn as_str(&self) -> Option<&str> {
        if let Self::String(text) = self { Some(text) } else { None }
    }

    pub fn as_bool(&self) -> Option<bool> {
        if let Self::Bool(is_true) = self { Some(*is_true) } else { None }
    }

    pub fn as_number(&self) -> Option<&Number> {
        if let Self::Number(number) = self { Some(number) } else { None }
    }

    /// The number, if it is written as an integer and fits.
    pub fn as_i64(&self) -> Option<i64> {
        self.as_number()?.as_i64()
    }

    /// The number, if it is written as an integer and is not negative.
    pub fn as_u64(&self) -> Option<u64> {
        self.as_number()?.as_u64()
    }

    pub fn as_f64(&self) -> Option<f64> {
        self.as_number()?.as_f64()
    }

    #[inline]
    pub fn is_null(&self) -> bool {
        matches!(self, Self::Null)
    }

    pub fn is_boolean(&self) -> bool {
        matches!(self, Self::Bool(_))
    }

    pub fn is_number(&self) -> bool {
        matches!(self, Self::Number(_))
    }

    pub fn is_i64(&self) -> bool {
        self.as_i64().is_some()
    }

    pub fn is_u64(&self) -> bool {
        self.as_u64().is_some()
    }

    #[inline]
    pub fn is_string(&self) -> bool {
        matches!(self, Self::String(_))
    }

    #[inline]
    pub fn is_array(&self) -> bool {
        matches!(self, Self::Array(_))
    }

    #[inline]
    pub fn is_object(&self) -> bool {
        matches!(self, Self::Object(_))
    }
}

/// The parts of a pointer; `None` if it does not begin with a slash.
fn parts(pointer: &str) -> Option<impl Iterator<Item = Cow<'_, str>>> {
    let mut parts = pointer.split('/');
    parts.next().filter(|before| before.is_empty())?;
    Some(
        parts.map(
            |part| if part.contains('~') { part.replace("~1", "/").replace("~0", "~").into() } else { part.into() },
        ),
    )
}

/// The position in an array. A pointer writes it without a sign or leading zeros.
fn position(part: &str) -> Option<usize> {
    if part.starts_with('+') || (part.starts_with('0') && part.len() > 1) { None } else { part.parse().ok() }
}
