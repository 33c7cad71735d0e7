//! API objects: JSON that is immutable once it is shared.

use json::{Map, Value};
use sim::Digest;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// An object as stored in etcd: JSON that all holders share. To change an object, make a changed copy with
/// [`Object::edit`].
#[derive(Clone)]
pub struct Object(Arc<(Value, Meta)>);

/// The metadata of an object, which components read far more often than they create objects.
#[derive(Clone, Default)]
struct Meta {
    fields: Map,
    /// The positions of the name, the namespace and the UID.
    places: [Option<u32>; 3],
    revision: i64,
    is_terminating: bool,
}

impl Meta {
    fn of(value: &Value) -> Self {
        let fields = value["metadata"].as_object().cloned().unwrap_or_default();
        Self {
            places: ["name", "namespace", "uid"].map(|name| u32::try_from(fields.position(name)?).ok()),
            revision: fields["resourceVersion"].as_str().and_then(|version| version.parse().ok()).unwrap_or(0),
            is_terminating: fields.contains_key("deletionTimestamp"),
            fields,
        }
    }

    fn text(&self, which: usize) -> &str {
        self.places[which].and_then(|at| self.fields.at(at as usize)?.as_str()).unwrap_or_default()
    }
}

impl From<Value> for Object {
    fn from(value: Value) -> Self {
        let meta = Meta::of(&value);
        Self(Arc::new((value, meta)))
    }
}

impl Deref for Object {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0.0
    }
}

impl PartialEq for Object {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl fmt::Debug for Object {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl Object {
    /// Returns a changed copy, which shares all unchanged parts with this object.
    #[must_use]
    pub fn edit(&self, change: impl FnOnce(&mut Value)) -> Self {
        let mut value = (**self).clone();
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
        let (value, meta) = Arc::make_mut(&mut self.0);
        // The metadata would be copied if it were still shared.
        *meta = Meta::default();
        change(value);
        *meta = Meta::of(value);
    }

    pub fn into_value(self) -> Value {
        Arc::unwrap_or_clone(self.0).0
    }

    /// Whether both are the same allocation, and so equal without a comparison.
    pub fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// The string at a JSON pointer such as `/metadata/name`; empty if there is none.
    pub fn text(&self, pointer: &str) -> &str {
        self.at(pointer).text()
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
        self.at(pointer).items()
    }

    /// The fields of the object at a JSON pointer; `None` if there is none.
    pub fn map(&self, pointer: &str) -> Option<&Map> {
        self.pointer(pointer).and_then(Value::as_object)
    }

    pub fn kind(&self) -> &str {
        self["kind"].text()
    }

    fn meta(&self) -> &Meta {
        &self.0.1
    }

    /// A field of the metadata.
    fn metadata(&self, name: &str) -> Option<&Value> {
        self.meta().fields.get(name)
    }

    pub fn name(&self) -> &str {
        self.meta().text(0)
    }

    /// The namespace; empty for a cluster-scoped object.
    pub fn namespace(&self) -> &str {
        self.meta().text(1)
    }

    pub fn uid(&self) -> &str {
        self.meta().text(2)
    }

    /// The etcd revision of its last change as a string; empty before it is stored.
    pub fn resource_version(&self) -> &str {
        self.metadata("resourceVersion").and_then(Value::as_str).unwrap_or_default()
    }

    /// The resource version as a number, 0 before it is stored. Only components that ship with the API server may rely
    /// on it being a number.
    pub fn revision(&self) -> i64 {
        self.meta().revision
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
        self.meta().is_terminating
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
            "" => walk(self, digest),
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

#[cfg(test)]
mod tests {
    use super::Object;
    use json::json;

    #[test]
    fn metadata_follows_a_change_and_other_holders_keep_theirs() {
        let read = |one: &Object| {
            format!("{} {} {} {} {}", one.namespace(), one.name(), one.uid(), one.revision(), one.is_terminating())
        };
        let old = Object::from(json!({ "metadata": { "name": "web", "namespace": "dev", "uid": "u1" } }));
        let mut new = old.clone();
        new.change(|value| {
            value["metadata"] = json!({ "uid": "u2", "resourceVersion": "7", "deletionTimestamp": "now", "name": "db" })
        });
        assert_eq!([read(&old), read(&new)], ["dev web u1 0 false", " db u2 7 true"]);
    }
}
