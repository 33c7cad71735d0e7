//! Compares two versions of an object field by field, and keeps the few that teach something.

use json::Value;
use protocol::writes::Line;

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
/// What says most about a write that has changed none of these.
const OF_STATUS: [&str; 3] = ["status.replicas.", "status.readyReplicas.", "status.conditions[].status."];
/// These change along with others, and explain nothing even if there is nothing else to show.
const NOISE: [&str; 4] = ["managedFields", "generation", "lastTransitionTime", "lastUpdateTime"];
/// Where there is room, these are shown even if they stay as they are, so that you see them arrive.
const OF_EVERY_POD: [&str; 2] = ["spec.nodeName", "status.phase"];
/// The fields by which an item of a list is recognized when its index changes.
const IDENTITIES: [&str; 3] = ["/name", "/type", "/addresses/0"];
/// The most fields of an object that are compared, and the most characters of a name or a value.
const FIELDS_MAX: usize = 1_000;
const LETTERS_MAX: usize = 80;

struct Field {
    /// As in a [`Line`].
    name: String,
    /// The name with empty brackets and a final dot.
    shape: String,
    value: String,
}

/// The numbers, strings and booleans in an object.
#[derive(Default)]
pub(super) struct Fields(Vec<Field>);

impl Fields {
    pub fn of(object: &Value) -> Self {
        let mut fields = Self::default();
        fields.add(object, "", "");
        fields
    }

    fn add(&mut self, value: &Value, name: &str, shape: &str) {
        if let Some(entries) = value.as_object() {
            let dot = if name.is_empty() { "" } else { "." };
            for key in entries.keys().map(|key| key.as_str()).filter(|key| !NOISE.contains(key)) {
                self.add(&value[key], &format!("{name}{dot}{key}"), &format!("{shape}{dot}{key}"));
            }
        } else if let Some(items) = value.as_array() {
            for (index, item) in items.iter().enumerate() {
                let identity = IDENTITIES.iter().map(|field| item.at(field).text()).find(|text| !text.is_empty());
                let identity = identity.map_or_else(|| index.to_string(), str::to_owned);
                self.add(item, &format!("{name}[{identity}]"), &format!("{shape}[]"));
            }
        } else if !value.is_null() && self.0.len() < FIELDS_MAX {
            let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            self.0.push(Field { name: name.to_owned(), shape: format!("{shape}."), value });
        }
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|field| field.name == name).map(|field| field.value.as_str())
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

/// The beginning of a long text.
pub(super) fn cut(text: &str) -> String {
    text.char_indices().nth(LETTERS_MAX).map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

/// The lines to show, the most telling first. `old` is empty for a new object.
pub(super) fn compare(old: &Fields, new: &Fields) -> Vec<Line> {
    let differs = |field: &&Field| old.get(&field.name) != new.get(&field.name);
    let mut fields: Vec<&Field> = Vec::new();
    if old.0.is_empty() {
        fields.extend(OF_NEW_OBJECT.into_iter().flat_map(|shape| new.below(shape)));
        // A workload's selector only repeats the labels of its template.
        fields.retain(|field| !field.shape.starts_with("spec.selector.matchLabels"));
    }
    if fields.is_empty() {
        fields.extend(new.telling().chain(old.telling()).filter(differs));
    }
    if fields.is_empty() && !old.0.is_empty() {
        // A condition has its type in its name.
        fields.extend(new.0.iter().chain(&old.0).filter(differs).filter(|field| !field.shape.ends_with("[].type.")));
        fields.sort_by_key(|field| !OF_STATUS.iter().any(|shape| field.shape == *shape));
    }

    let mut names: Vec<&str> = fields.iter().map(|field| field.name.as_str()).collect();
    if new.get("kind") == Some("Pod") && (old.get("spec.nodeName").is_none() || names.len() < 2) {
        names.retain(|name| !OF_EVERY_POD.contains(name));
        names.extend(OF_EVERY_POD);
    }

    let mut lines: Vec<Line> = Vec::new();
    for (index, name) in names.iter().enumerate() {
        if !names[..index].contains(name) {
            let [before, after] = [old, new].map(|fields| fields.get(name).map(cut));
            lines.push(Line { name: cut(name), before, after });
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn an_item_that_only_moves_has_not_changed() {
        let endpoint = |address| json!({ "addresses": [address], "conditions": { "ready": true } });
        let old = Fields::of(&json!({ "endpoints": [endpoint("a"), endpoint("b")] }));
        let new = Fields::of(&json!({ "endpoints": [endpoint("b")] }));

        let gone = Line { name: "endpoints[a].conditions.ready".into(), before: Some("true".into()), after: None };
        assert_eq!(compare(&old, &new), [gone]);
    }
}
