//! The metadata of objects: names, UIDs and timestamps (`staging/src/k8s.io/apiserver/pkg/registry/rest`).

use json::{Map, Value};
use sim::{Actor, Random, Sim};

use kube_api::Request;

/// The first fields of an object.
const HEAD: [&str; 3] = ["kind", "apiVersion", "metadata"];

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
    let has_head = fields.keys().take(HEAD.len()).eq(HEAD);
    let is_ordered = has_head && fields.get("metadata").and_then(Value::as_object).is_some_and(is_in_order);
    if is_ordered {
        return Value::Object(fields);
    }
    if let Some(metadata) = fields.get_mut("metadata").and_then(Value::as_object_mut) {
        *metadata = ordered(metadata, &ORDER, |value| !is_empty(value));
    }
    Value::Object(if has_head { fields } else { ordered(&mut fields, &HEAD, |_| true) })
}

/// Takes the fields of an object: first those with these names, if they are `kept`, then the others. It has room for one
/// more, the resource version.
fn ordered(fields: &mut Map, names: &[&str], kept: fn(&Value) -> bool) -> Map {
    let (mut ordered, mut others) = (Map::with_capacity(fields.len() + 1), fields.len());
    for name in names {
        if let Some(value) = fields.get_mut(name).map(Value::take) {
            others -= 1;
            ordered.extend(kept(&value).then_some((name, value)));
        }
    }
    let rest = fields.iter_mut().filter(|(name, _)| !names.contains(&name.as_str())).take(others);
    ordered.extend(rest.map(|(name, value)| (name, value.take())));
    ordered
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
    let text = |field: &str| request.body.as_ref().map_or("", |body| body.text(field));
    match text("/metadata/name") {
        "" => text("/metadata/generateName").to_owned(),
        name => [&request.resource, "/", &request.namespace, "/", name].concat(),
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
    let (high, low) = (high & !0xf000 | 0x4000, low & u64::MAX >> 2 | 1 << 63);
    let mut uid = String::with_capacity(36);
    for at in 0..32 {
        if matches!(at, 8 | 12 | 16 | 20) {
            uid.push('-');
        }
        let digit = [high, low][at / 16] >> (60 - at % 16 * 4) & 0xf;
        uid.push(char::from(b"0123456789abcdef"[digit as usize]));
    }
    uid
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
