//! The metadata of objects: names, UIDs and timestamps (`staging/src/k8s.io/apiserver/pkg/registry/rest`).

use json::{Map, Value};
use sim::{Actor, Random, Sim};

use crate::api::Request;

/// The fields of `metadata` in storage order.
const ORDER: [&str; 15] = [
    "name",
    "generateName",
    "namespace",
    "selfLink",
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "labels",
    "annotations",
    "ownerReferences",
    "finalizers",
    "managedFields",
];

/// The characters of generated names. Without vowels, they form no words
/// (`staging/src/k8s.io/apimachinery/pkg/util/rand/rand.go`).
const LETTERS: &[u8; 27] = b"bcdfghjklmnpqrstvwxz2456789";

/// The `metadata` of an object, which is created if it is missing.
pub(super) fn of(value: &mut Value) -> &mut Map {
    value["metadata"].make_object()
}

/// Sorts the fields like real objects: `kind`, `apiVersion` and `metadata` first, and the metadata in storage order.
pub(super) fn order(value: Value) -> Value {
    let Value::Object(mut fields) = value else { return value };
    // Stored objects are usually sorted already.
    let first = fields.keys().map(json::Key::as_str).zip(["kind", "apiVersion", "metadata"]);
    let is_ordered = first.filter(|(name, expected)| name == expected).count() == 3
        && fields.get("metadata").and_then(Value::as_object).is_some_and(is_in_order);
    if is_ordered {
        return Value::Object(fields);
    }
    let mut ordered = Map::new();
    for name in ["kind", "apiVersion", "metadata"] {
        if let Some(value) = fields.remove(name) {
            let value = if name == "metadata" { order_metadata(value) } else { value };
            ordered.insert(name, value);
        }
    }
    ordered.extend(fields);
    Value::Object(ordered)
}

/// Sets the resource version, at its place in the storage order.
pub(super) fn set_resource_version(metadata: &mut Map, revision: i64) {
    let version = Value::from(revision.to_string());
    if let Some(old) = metadata.get_mut("resourceVersion") {
        *old = version;
        return;
    }
    let earlier = ORDER.iter().take_while(|name| **name != "resourceVersion");
    let at = earlier.filter(|name| metadata.contains_key(name)).count();
    metadata.insert_at(at, "resourceVersion", version);
}

fn is_in_order(metadata: &Map) -> bool {
    let mut order = ORDER.iter();
    metadata.iter().all(|(name, value)| !is_empty(value) && order.any(|one| one == name))
}

fn order_metadata(value: Value) -> Value {
    let Value::Object(mut fields) = value else { return value };
    let taken = ORDER.iter().filter_map(|name| Some((*name, fields.remove(name)?))).collect::<Vec<_>>();
    let mut ordered: Map = taken.into_iter().filter(|(_, value)| !is_empty(value)).collect();
    ordered.extend(fields);
    Value::Object(ordered)
}

/// Whether Go omits the value in JSON (`omitempty`).
fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
        _ => false,
    }
}

/// The owner of the random numbers for an object's name, UID and address: the object itself, or all objects with the
/// same `generateName`.
pub(super) fn owner(request: &Request) -> String {
    let text = |field: &str| request.body.as_ref().map_or("", |body| body.text(field)).to_owned();
    match text("/metadata/name") {
        name if name.is_empty() => text("/metadata/generateName"),
        name => format!("{}/{}/{name}", request.resource, request.namespace),
    }
}

/// The generated suffixes of names with this `generateName`, the oldest first.
pub fn generated<A: Actor>(sim: &Sim<A>, owner: &str) -> Vec<String> {
    let name = |(mut chance, given): (Random, Option<String>)| given.unwrap_or_else(|| suffix(&mut || chance.bits()));
    sim.made_up(owner).map(name).collect()
}

/// A random UUID, version 4.
pub(super) fn uid(random: &mut dyn FnMut() -> u64) -> String {
    let (high, low) = (random(), random());
    let bits = |word: u64, shift: u32, digits: u32| (word >> shift) & ((1 << (4 * digits)) - 1);
    let (version, variant) = (bits(high, 0, 3) | 0x4000, bits(low, 48, 4) & 0x3fff | 0x8000);
    let (first, second, last) = (bits(high, 32, 8), bits(high, 16, 4), bits(low, 0, 12));
    format!("{first:08x}-{second:04x}-{version:04x}-{variant:04x}-{last:012x}")
}

/// The five random characters after a `generateName`.
pub(super) fn suffix(random: &mut dyn FnMut() -> u64) -> String {
    let mut bits = random();
    let mut letter = || {
        let at = usize::try_from(bits % 27).unwrap_or(0);
        bits /= 27;
        char::from(LETTERS[at])
    };
    (0..5).map(|_| letter()).collect()
}
