//! The values of objects in etcd.
//!
//! A real API server stores the built-in kinds as Protobuf. Almost no value is ever read by a person, so the encoding is
//! deferred: the value is JSON after a mark, and becomes Protobuf when a client other than an API server reads it. Secrets
//! are encoded at once, because people also search the files of etcd for them.

use json::Value;

use crate::protobuf;

/// The built-in groups that a real API server stores as JSON, like custom resources.
pub const JSON_GROUPS: [&str; 2] = ["apiextensions.k8s.io", "apiregistration.k8s.io"];
/// The beginning of a deferred value. It is white space that no printer of JSON begins with.
const DEFERRED: &[u8] = b"\r\t";

/// The value for an object at this key.
pub fn write(key: &str, object: &Value) -> Vec<u8> {
    let folder = key.split('/').nth(2).unwrap_or_default();
    let encoded = if folder == "secrets" { protobuf::write(object) } else { None };
    // Exactly the keys of the kinds in JSON begin with their group.
    let mark = if folder.contains('.') { &[] } else { DEFERRED };
    encoded.unwrap_or_else(|| object.with_text(|text| [mark, text].concat()))
}

/// The object in a value of any format; `None` if it is encrypted or damaged.
pub fn read(value: &[u8]) -> Option<Value> {
    protobuf::read(value).or_else(|| json::from_slice(value).ok())
}

/// The JSON text of a deferred value; `None` for other values.
pub fn deferred(value: &[u8]) -> Option<&[u8]> {
    value.strip_prefix(DEFERRED)
}

/// The Protobuf that a deferred value stands for; `None` for other values.
pub fn encoded(value: &[u8]) -> Option<Vec<u8>> {
    protobuf::write(&json::from_slice(deferred(value)?).ok()?)
}
