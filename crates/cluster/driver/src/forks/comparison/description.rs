//! Reads a thing of a world as a set of facts, and says how two versions of it differ.

use etcd::Bytes;
use fnv1a::Fnv64;
use json::Value;
use kube_api::Object;
use protocol::comparison::{Difference, Fate, Sort, Thing};
use std::collections::BTreeSet;
use world::World;
use world::records::effects::comes_back;

/// The fields that tools and servers fill in, at any depth of an object.
const FILLED_FIELDS: [&str; 3] = ["annotations", "creationTimestamp", "nodeName"];
/// The most bytes of a file whose lines are compared, and of one that is read at all.
const TEXT_MAX: usize = 64 << 10;
const READ_MAX: u64 = 8 << 20;
/// A longer value is only compared by its hash.
const VALUE_MAX: usize = 120;

/// Enough of a thing to see that it is unchanged. Most are, so only the others are read and parsed.
#[derive(PartialEq)]
pub(super) enum Content {
    /// The value of a key or an object.
    Stored(Bytes),
    File {
        path: String,
        size: u64,
        modified: i64,
    },
    Known(Described),
}

/// A thing as it is compared.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Described {
    pub kind: String,
    /// What tells it from a new thing of the same name.
    pub identity: String,
    pub facts: BTreeSet<String>,
    /// Whether it is an object that cannot be read, as after its encryption.
    pub is_opaque: bool,
    /// Whether the cluster or a tool would bring it back.
    pub is_derived: bool,
    /// See [`Difference::was_in_use`].
    pub is_in_use: bool,
}

/// `None` if nothing that counts has changed.
pub(super) fn difference(thing: &Thing, old: Option<Described>, new: Option<Described>) -> Option<Difference> {
    let fate = match (&old, &new) {
        (None, None) => return None,
        (_, Some(new)) if new.is_derived => return None,
        (Some(old), None) if old.is_derived => return None,
        (Some(_), None) => Fate::Removed,
        (Some(old), Some(new)) if old.is_opaque || new.is_opaque => return None,
        (Some(old), Some(new)) if !old.is_derived && old.identity != new.identity => Fate::Replaced,
        (Some(old), Some(_)) if !old.is_derived => Fate::Changed,
        (_, Some(_)) => Fate::Added,
    };

    let (old, new) = (old.filter(|_| fate != Fate::Added).unwrap_or_default(), new.unwrap_or_default());
    let lost: Vec<String> = old.facts.difference(&new.facts).cloned().collect();
    let gained: Vec<String> = new.facts.difference(&old.facts).cloned().collect();
    if fate == Fate::Changed && lost.is_empty() && gained.is_empty() && thing.sort != Sort::DataFile {
        return None;
    }

    let kept = old.facts.len() - lost.len();
    let kind = if old.kind.is_empty() { new.kind } else { old.kind };
    Some(Difference { thing: thing.clone(), kind, fate, lost, gained, kept, was_in_use: old.is_in_use })
}

impl Content {
    /// `None` for an object that is terminating.
    pub fn describe(&self, thing: &Thing, world: &World) -> Option<Described> {
        let facts = match self {
            Self::Known(described) => return Some(described.clone()),
            Self::Stored(value) if thing.sort == Sort::Object => return describe_object(value),
            Self::Stored(value) => [short(value)].into(),
            Self::File { path, .. } if thing.sort == Sort::DataFile => {
                let is_in_use = world.network().held.iter().any(|data_dir| path.starts_with(&format!("{data_dir}/")));
                return Some(Described { is_in_use, ..Described::default() });
            }
            Self::File { size, modified, .. } if *size > READ_MAX => [format!("{size} bytes at {modified}")].into(),
            Self::File { path, .. } => facts_of_file(&world.machine().read(path)?),
        };
        Some(Described { facts, ..Described::default() })
    }
}

/// The lines of a text without their indentation, or else the whole content.
fn facts_of_file(content: &[u8]) -> BTreeSet<String> {
    match str::from_utf8(content) {
        Ok(text) if text.len() <= TEXT_MAX && !text.contains('\0') => {
            text.lines().map(str::trim).filter(|line| !line.is_empty()).map(|line| short(line.as_bytes())).collect()
        }
        _ => [short(content)].into(),
    }
}

fn describe_object(value: &[u8]) -> Option<Described> {
    let Some(stored) = kube_api::stored::read(value).filter(|stored| stored["metadata"].is_object()) else {
        return Some(Described { is_opaque: true, ..Described::default() });
    };

    let mut facts = BTreeSet::new();
    add_facts("metadata.labels", &stored["metadata"]["labels"], &mut facts);
    for (field, value) in stored.as_object()?.iter() {
        if !["apiVersion", "kind", "metadata", "status"].contains(&field.as_str()) {
            add_facts(field, value, &mut facts);
        }
    }

    let object = Object::from(stored);
    if object.kind() == "Node" {
        // A node that is cordoned or tainted has lost something, although it has more fields.
        facts.retain(|fact| !fact.starts_with("spec.taints"));
        facts.insert(format!("spec.unschedulable={}", object.flag("/spec/unschedulable")));
        let taints = object.list("/spec/taints").iter().map(|taint| taint["key"].text());
        let own: Vec<&str> = taints.filter(|key| !key.starts_with("node.kubernetes.io/")).collect();
        facts.insert(format!("spec.taints={}", own.join(",")));
    }

    let is_derived = comes_back(&object) || object.text("/type") == "helm.sh/release.v1";
    let (kind, identity) = (object.kind().to_owned(), object.uid().to_owned());
    let is_in_use = kind == "ReplicaSet" && !facts.contains("spec.replicas=0");
    (!object.is_terminating()).then_some(Described { kind, identity, facts, is_opaque: false, is_derived, is_in_use })
}

/// Adds a fact for each value in a field. The items of a list have no position, because that shifts.
fn add_facts(path: &str, value: &Value, facts: &mut BTreeSet<String>) {
    match value {
        Value::Null => {}
        Value::Object(fields) => {
            for (field, value) in fields.iter().filter(|(field, _)| !FILLED_FIELDS.contains(&field.as_str())) {
                add_facts(&format!("{path}.{field}"), value, facts);
            }
        }
        Value::Array(items) => {
            // The volume with a pod's token has a generated name.
            for item in items.iter().filter(|item| !item["name"].text().starts_with("kube-api-access-")) {
                add_facts(path, item, facts);
            }
        }
        Value::String(_) => _ = facts.insert(format!("{path}={}", short(value.text().as_bytes()))),
        Value::Bool(_) | Value::Number(_) => _ = facts.insert(format!("{path}={value}")),
    }
}

pub(super) fn short(value: &[u8]) -> String {
    match str::from_utf8(value) {
        Ok(text) if text.len() <= VALUE_MAX => text.to_owned(),
        _ => format!("#{:x}", Fnv64::of(value)),
    }
}
