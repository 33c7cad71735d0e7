//! One version of a key.

use super::log::RowId;
use crate::rpc::{Event, EventType, KeyValue};

/// One version of a key: the content of a row in the real server's database.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The version. For a deletion, only `key` and `mod_revision` are set, as in a watch event.
    pub kv: KeyValue,
    /// The position among the changes of the same revision.
    pub sub: u32,
    /// Whether this version deletes the key.
    pub tombstone: bool,
}

impl Record {
    /// The revision and the position in it, which determine the order of all changes.
    pub fn revision(&self) -> (i64, u32) {
        (self.kv.mod_revision, self.sub)
    }
}

/// A change in an applied transaction, as a reference into the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChangeId {
    /// The key after the change.
    pub(super) row: RowId,
    /// The key before it, if it existed.
    pub(super) prev: Option<RowId>,
}

/// One change.
#[derive(Clone, Copy, Debug)]
pub struct Change<'a> {
    /// The key after the change.
    pub record: &'a Record,
    /// The key before it, if it existed.
    pub prev: Option<&'a Record>,
}

impl Change<'_> {
    /// The event for watchers.
    pub fn event(&self, prev_kv: bool) -> Event {
        Event {
            r#type: if self.record.tombstone { EventType::Delete } else { EventType::Put },
            kv: self.record.kv.clone(),
            prev_kv: if prev_kv { self.prev.map(|p| p.kv.clone()) } else { None },
        }
    }
}
