//! What components need to record and report their decisions. A record is never part of the trace, and nothing in the
//! cluster reads it.

use json::Value;
use protocol::decisions::{Component, FieldChange};
use sim::Time;
use std::collections::VecDeque;

/// The most changes of an object that are listed, and the most characters of a value.
const CHANGES_MAX: usize = 12;
const VALUE_MAX: usize = 48;

/// Fields that change along with others and explain nothing.
const BOOKKEEPING: [&str; 8] = [
    "managedFields",
    "resourceVersion",
    "generation",
    "lastTransitionTime",
    "lastUpdateTime",
    "lastHeartbeatTime",
    "kubectl.kubernetes.io/last-applied-configuration",
    "endpoints.kubernetes.io/last-change-trigger-time",
];

/// A request for the decisions of a component.
pub struct Inquiry {
    /// Some actors hold the state of two components.
    pub component: Component,
    /// A component that keeps a record leaves out what it has decided after this time.
    pub now: Time,
}

/// Appends a record, and drops the oldest beyond `limit`.
pub fn remember<T>(records: &mut VecDeque<T>, limit: usize, record: T) {
    if records.len() >= limit {
        records.pop_front();
    }
    records.push_back(record);
}

/// Whether a key in etcd is one that even an idle cluster keeps writing, or an Event.
pub fn is_routine_key(key: &[u8]) -> bool {
    let prefixes = [
        "/registry/leases/",
        "/registry/events/",
        "/registry/masterleases/",
        "/registry/peerserverleases/",
        "compact_rev_key",
    ];
    prefixes.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
}

/// The first fields that differ between two versions of an object.
pub fn field_changes(before: &Value, after: &Value) -> Vec<FieldChange> {
    let mut changes = Vec::new();
    compare(&mut Vec::new(), before, after, &mut changes);
    changes
}

fn compare(path: &mut Vec<String>, before: &Value, after: &Value, changes: &mut Vec<FieldChange>) {
    if changes.len() >= CHANGES_MAX || before == after {
        return;
    }

    let mut descend = |name: String, before: &Value, after: &Value| {
        path.push(name);
        compare(path, before, after, changes);
        path.pop();
    };

    if let (Some(old), Some(new)) = (before.as_object(), after.as_object()) {
        let removed = old.keys().filter(|name| !new.contains_key(name.as_str()));
        for name in new.keys().chain(removed).map(|name| name.as_str()).filter(|name| !BOOKKEEPING.contains(name)) {
            descend(name.to_owned(), &before[name], &after[name]);
        }
    } else if before.is_array() && after.is_array() && before.items().len() == after.items().len() {
        for (index, (old, new)) in before.items().iter().zip(after.items()).enumerate() {
            let name = new["name"].as_str().or(new["type"].as_str());
            descend(name.map_or_else(|| index.to_string(), str::to_owned), old, new);
        }
    } else {
        changes.push(FieldChange { path: path.clone(), before: abbreviate(before), after: abbreviate(after) });
    }
}

fn abbreviate(value: &Value) -> Option<String> {
    let text = match (value.as_str(), value.as_array().map(Vec::len)) {
        _ if value.is_null() => return None,
        _ if value.is_object() => "{…}".to_owned(),
        (Some(text), _) => text.to_owned(),
        (_, Some(1)) => "1 item".to_owned(),
        (_, Some(count)) => format!("{count} items"),
        _ => value.to_string(),
    };

    Some(match text.char_indices().nth(VALUE_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    })
}
