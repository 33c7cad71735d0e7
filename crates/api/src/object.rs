//! API objects: JSON that is immutable once it is shared.

use json::{Map, Value};
use sim::Digest;
use std::ops::Deref;
use std::sync::Arc;

/// An object as stored in etcd: JSON that all holders share. To change an object, make a changed copy with
/// [`Object::edit`].
#[derive(Clone, Debug, PartialEq)]
pub struct Object(Arc<Value>);

impl From<Value> for Object {
    fn from(value: Value) -> Self {
        Self(Arc::new(value))
    }
}

impl Deref for Object {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0
    }
}

impl Object {
    /// Returns a changed copy, which shares all unchanged parts with this object.
    #[must_use]
    pub fn edit(&self, change: impl FnOnce(&mut Value)) -> Self {
        let mut value = (*self.0).clone();
        change(&mut value);
        Self::from(value)
    }

    /// Returns a copy with a new value in one field, which is appended if the object has no such field.
    #[must_use]
    pub fn with(&self, field: &str, value: Value) -> Self {
        self.edit(|object| object[field] = value)
    }

    /// Changes this holder's object. Other holders keep the old one.
    pub fn change(&mut self, change: impl FnOnce(&mut Value)) {
        change(Arc::make_mut(&mut self.0));
    }

    pub fn into_value(self) -> Value {
        Arc::unwrap_or_clone(self.0)
    }

    /// Whether both are the same allocation, and so equal without a comparison.
    pub fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// The string at a JSON pointer such as `/metadata/name`; empty if there is none.
    pub fn text(&self, pointer: &str) -> &str {
        self.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    /// The number at a JSON pointer; `None` if there is none.
    pub fn number(&self, pointer: &str) -> Option<i64> {
        self.pointer(pointer).and_then(Value::as_i64)
    }

    /// Whether the value at a JSON pointer is `true`.
    pub fn flag(&self, pointer: &str) -> bool {
        self.pointer(pointer) == Some(&Value::Bool(true))
    }

    /// The list at a JSON pointer; empty if there is none.
    pub fn list(&self, pointer: &str) -> &[Value] {
        self.pointer(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    /// The fields of the object at a JSON pointer; `None` if there is none.
    pub fn map(&self, pointer: &str) -> Option<&Map> {
        self.pointer(pointer).and_then(Value::as_object)
    }

    pub fn kind(&self) -> &str {
        self.0["kind"].as_str().unwrap_or_default()
    }

    /// A field of the metadata. These are read much more often than other fields, so this does not parse a pointer.
    fn metadata(&self, name: &str) -> Option<&Value> {
        self.0.get("metadata")?.get(name)
    }

    fn metadata_text(&self, name: &str) -> &str {
        self.metadata(name).and_then(Value::as_str).unwrap_or_default()
    }

    pub fn name(&self) -> &str {
        self.metadata_text("name")
    }

    /// The namespace; empty for a cluster-scoped object.
    pub fn namespace(&self) -> &str {
        self.metadata_text("namespace")
    }

    pub fn uid(&self) -> &str {
        self.metadata_text("uid")
    }

    /// The etcd revision of its last change as a string; empty before it is stored.
    pub fn resource_version(&self) -> &str {
        self.metadata_text("resourceVersion")
    }

    /// The resource version as a number, 0 before it is stored. Only components that ship with the API server may rely
    /// on it being a number.
    pub fn revision(&self) -> i64 {
        self.resource_version().parse().unwrap_or(0)
    }

    /// The value of a label.
    pub fn label(&self, key: &str) -> Option<&str> {
        self.metadata("labels")?.get(key)?.as_str()
    }

    /// The value of an annotation.
    pub fn annotation(&self, key: &str) -> Option<&str> {
        self.metadata("annotations")?.get(key)?.as_str()
    }

    /// Whether it is being deleted. It exists until its finalizers are removed and its grace period has ended.
    pub fn is_terminating(&self) -> bool {
        self.metadata("deletionTimestamp").is_some()
    }

    /// The owner that manages it (`controller: true`).
    pub fn controller(&self) -> Option<&Value> {
        let owners = self.metadata("ownerReferences").and_then(Value::as_array);
        owners.into_iter().flatten().find(|owner| owner["controller"] == Value::Bool(true))
    }

    /// The name in the diagram: `Pod default/web`.
    pub fn title(&self) -> String {
        match self.namespace() {
            "" => format!("{} {}", self.kind(), self.name()),
            namespace => format!("{} {namespace}/{}", self.kind(), self.name()),
        }
    }

    pub fn digest(&self, digest: &mut Digest) {
        // The revision identifies the content of a stored object. An object that is not stored yet is hashed
        // completely.
        match self.resource_version() {
            "" => walk(&self.0, digest),
            version => [self.uid(), self.name(), version].iter().for_each(|text| digest.str(text)),
        }
    }
}

/// Hashes every part of a value. Serializing it first would cost more than all other processing of a message.
fn walk(value: &Value, digest: &mut Digest) {
    match value {
        Value::Null => digest.u8(0),
        Value::Bool(is_true) => digest.u8(1 + u8::from(*is_true)),
        Value::Number(number) => match number.as_i64() {
            Some(number) => digest.i64(number),
            None => digest.str(&number.to_string()),
        },
        Value::String(text) => digest.str(text),
        Value::Array(items) => {
            digest.u64(items.len() as u64);
            items.iter().for_each(|item| walk(item, digest));
        }
        Value::Object(fields) => {
            digest.u64(fields.len() as u64);
            for (name, value) in fields {
                digest.str(name);
                walk(value, digest);
            }
        }
    }
}

/// The type of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    Added,
    Modified,
    /// The object was deleted; the event contains its last state.
    Deleted,
    /// There are no further events up to the revision of this object, which has no other content.
    Bookmark,
}

impl EventKind {
    /// The name in the watch API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Added => "ADDED",
            Self::Modified => "MODIFIED",
            Self::Deleted => "DELETED",
            Self::Bookmark => "BOOKMARK",
        }
    }
}
