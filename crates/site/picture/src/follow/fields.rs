//! Compares two stored versions of an object field by field, and keeps the few that teach something.

use crate::store::json;

/// What says most about a new object, in this order. Each is the beginning of a [`Field::shape`].
const OF_NEW_OBJECT: [&str; 10] = [
    "spec.replicas",
    "spec.containers[].image.",
    "spec.template.spec.containers[].image.",
    "spec.nodeName",
    "status.phase",
    "spec.clusterIP.",
    "spec.selector",
    "spec.ports[].port",
    "endpoints[].conditions.ready",
    "data",
];
/// Everything below these is bookkeeping, except for [`TELLING`].
const BOOKKEEPING: [&str; 5] = ["apiVersion.", "kind.", "metadata.", "status.", "endpoints"];
const TELLING: [&str; 8] = [
    "metadata.labels",
    "metadata.deletionTimestamp",
    "status.phase",
    "status.podIP.",
    "status.containerStatuses[].ready",
    "status.containerStatuses[].state.waiting.reason",
    "status.containerStatuses[].state.terminated.reason",
    "endpoints[].conditions.ready",
];
/// Where there is room, these are shown even if they stay as they are, so that you see them arrive.
const OF_EVERY_POD: [&str; 2] = ["spec.nodeName", "status.phase"];
/// The fields by which an item of a list is recognized when its index changes.
const IDENTITIES: [&str; 3] = ["name", "type", "addresses"];

/// A field before and after a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Such as `spec.containers[db].image`.
    pub name: String,
    pub before: Option<String>,
    pub after: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Segment {
    Key(String),
    Item(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Field {
    /// As in a [`Line`].
    name: String,
    /// The name with empty brackets and a final dot.
    shape: String,
    value: String,
}

/// The plain values in an object. It is empty if etcd's value is encrypted, or too long to be reported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Object(Vec<Field>);

impl Object {
    pub fn read(text: &str) -> Self {
        let leaves = leaves(text);
        let identity = |item: &[Segment]| {
            let named = |wanted: &&str| {
                let is_wanted = |path: &[Segment]| match path.strip_prefix(item) {
                    Some([Segment::Key(key)] | [Segment::Key(key), Segment::Item(0)]) => key == wanted,
                    _ => false,
                };
                leaves.iter().find(|(path, value)| is_wanted(path) && !value.is_empty())
            };
            IDENTITIES.iter().find_map(named).map(|(_, value)| value.clone())
        };

        let mut fields = Vec::new();
        for (path, value) in &leaves {
            let (mut name, mut shape) = (String::new(), String::new());
            for (depth, segment) in path.iter().enumerate() {
                match segment {
                    Segment::Key(key) => {
                        let piece = if depth == 0 { key.clone() } else { format!(".{key}") };
                        name += &piece;
                        shape += &piece;
                    }
                    Segment::Item(index) => {
                        name += &format!("[{}]", identity(&path[..=depth]).unwrap_or_else(|| index.to_string()));
                        shape += "[]";
                    }
                }
            }
            fields.push(Field { name, shape: shape + ".", value: value.clone() });
        }
        Self(fields)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|field| field.name == name).map(|field| field.value.as_str())
    }

    pub fn kind(&self) -> &str {
        self.get("kind").unwrap_or_default()
    }

    pub fn owner_kind(&self) -> Option<&str> {
        self.below("metadata.ownerReferences[].kind").next().map(|field| field.value.as_str())
    }

    pub fn is_ending(&self) -> bool {
        self.get("metadata.deletionTimestamp").is_some()
    }

    /// Whether the two are the same but for their status and their bookkeeping.
    pub fn wants_the_same(&self, other: &Self) -> bool {
        let is_same = |shape| self.below(shape).eq(other.below(shape));
        is_same("spec.") && is_same("metadata.labels") && is_same("metadata.deletionTimestamp")
    }

    fn below(&self, shape: &'static str) -> impl Iterator<Item = &Field> {
        self.0.iter().filter(move |field| field.shape.starts_with(shape))
    }

    fn telling(&self) -> impl Iterator<Item = &Field> {
        let is_in = |shapes: &[&str], field: &Field| shapes.iter().any(|shape| field.shape.starts_with(shape));
        let ordinary = self.0.iter().filter(move |field| !is_in(&BOOKKEEPING, field));
        ordinary.chain(TELLING.into_iter().flat_map(|shape| self.below(shape)))
    }
}

/// Each number, string and boolean of a JSON text, with its path.
fn leaves(text: &str) -> Vec<(Vec<Segment>, String)> {
    let mut leaves = Vec::new();
    let mut path = Vec::new();

    for line in json::laid_out(text.trim()).unwrap_or_default() {
        let mut value = line.trim().trim_end_matches(',');
        if let Some(Segment::Key(current)) = path.last_mut()
            && let Some((key, rest)) = value.split_once("\": ")
        {
            key.trim_start_matches('"').clone_into(current);
            value = rest;
        }

        match value {
            "{" => path.push(Segment::Key(String::new())),
            "[" => path.push(Segment::Item(0)),
            "}" | "]" => _ = path.pop(),
            "{}" | "[]" | "null" => {}
            _ => {
                let unquoted = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
                leaves.push((path.clone(), unquoted.unwrap_or(value).to_owned()));
            }
        }
        if let Some(Segment::Item(index)) = path.last_mut().filter(|_| line.ends_with(',')) {
            *index += 1;
        }
    }
    leaves
}

/// The lines to show, the most telling first. `old` is empty for a new object.
pub(super) fn compare(old: &Object, new: &Object) -> Vec<Line> {
    let mut fields: Vec<&Field> = Vec::new();
    if old.is_empty() {
        fields.extend(OF_NEW_OBJECT.into_iter().flat_map(|shape| new.below(shape)));
        // A workload's selector only repeats the labels of its template.
        fields.retain(|field| !field.shape.starts_with("spec.selector.matchLabels"));
    }
    if fields.is_empty() {
        fields.extend(new.telling().chain(old.telling()).filter(|field| old.get(&field.name) != new.get(&field.name)));
    }

    let mut names: Vec<&str> = fields.iter().map(|field| field.name.as_str()).collect();
    if new.kind() == "Pod" && (old.get("spec.nodeName").is_none() || names.len() < 2) {
        names.retain(|name| !OF_EVERY_POD.contains(name));
        names.extend(OF_EVERY_POD);
    }

    let mut lines: Vec<Line> = Vec::new();
    for name in names {
        if lines.iter().all(|line| line.name != name) {
            let [before, after] = [old, new].map(|object| object.get(name).map(str::to_owned));
            lines.push(Line { name: name.to_owned(), before, after });
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_that_only_moves_has_not_changed() {
        let endpoint = |address| format!(r#"{{"addresses":["{address}"],"conditions":{{"ready":true}}}}"#);
        let old = Object::read(&format!(r#"{{"endpoints":[{},{}]}}"#, endpoint("a"), endpoint("b")));
        let new = Object::read(&format!(r#"{{"endpoints":[{}]}}"#, endpoint("b")));

        let gone = Line { name: "endpoints[a].conditions.ready".into(), before: Some("true".into()), after: None };
        assert_eq!(compare(&old, &new), [gone]);
    }

    #[test]
    fn a_value_that_is_encrypted_or_cut_has_no_fields() {
        for text in ["k8s:enc:aescbc:v1", r#"{"data":{"a":"b"#, ""] {
            assert!(Object::read(text).is_empty(), "{text}");
        }
    }
}
