//! Serializes the store, for sending it to a lagging member or writing it to a file. Only the rows are stored, and the
//! index is rebuilt from them, as in the real server when it opens its database (etcd: server/mvcc/kvstore.go,
//! `restore`).

use serde::de::Error;
use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::hash::KEPT_HASHES;
use super::record::Record;
use super::size::Size;
use super::{KvHash, Store};
use crate::rpc::KeyValue;

/// A row. Deletions have version 0.
#[derive(Serialize, Deserialize)]
struct Row {
    kv: KeyValue,
    sub: u32,
}

/// What comes before the rows of an encoded store.
#[derive(Deserialize)]
pub(crate) struct Preamble {
    current_revision: i64,
    compact_revision: i64,
    hashes: Vec<(u32, i64, i64)>,
    size: Size,
}

impl Preamble {
    /// Whether a store can have written it. Almost any bytes decode as one.
    pub(crate) fn is_plausible(&self) -> bool {
        self.compact_revision <= self.current_revision && self.hashes.len() <= KEPT_HASHES && self.size.is_plausible()
    }
}

struct Rows<'a>(&'a Store);

impl Serialize for Rows<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut seq = serializer.serialize_seq(Some(self.0.log.len()))?;
        for record in self.0.log.iter() {
            seq.serialize_element(&(&record.kv, record.sub))?;
        }
        seq.end()
    }
}

impl Serialize for Store {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let hashes: Vec<(u32, i64, i64)> =
            self.compaction_hashes.iter().map(|h| (h.hash, h.compact_revision, h.revision)).collect();
        (self.current_revision, self.compact_revision, hashes, self.size, Rows(self)).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Store {
    /// Reads untrusted bytes: rows that are out of order or have no key are refused.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (image, rows) = <(Preamble, Vec<Row>)>::deserialize(deserializer)?;
        let mut store = Store {
            current_revision: image.current_revision.max(1),
            compact_revision: image.compact_revision,
            ..Store::default()
        };
        let rows = rows.into_iter().map(|Row { kv, sub }| (kv, sub)).collect();
        if !store.fill(rows) {
            return Err(D::Error::custom("the rows of the snapshot are not in the order of their revisions"));
        }
        store.size = image.size;
        store.compaction_hashes = image
            .hashes
            .into_iter()
            .map(|(hash, compact_revision, revision)| KvHash { hash, compact_revision, revision })
            .collect();
        Ok(store)
    }
}

impl Store {
    /// All kept versions, in the order of their revisions.
    pub fn rows(&self) -> impl Iterator<Item = &Record> {
        self.log.iter()
    }

    /// A store with the same revisions and size, but no rows.
    pub(crate) fn without_rows(&self) -> Store {
        Store { index: Default::default(), log: Default::default(), ..self.clone() }
    }

    /// Adds rows, each with its position in its revision, to a store that has none; `false` if they are invalid.
    pub(crate) fn fill(&mut self, rows: Vec<(KeyValue, u32)>) -> bool {
        let mut last = (0, 0);
        for (kv, sub) in rows {
            let revision = (kv.mod_revision, sub);
            if kv.key.is_empty() || (last != (0, 0) && revision <= last) || kv.mod_revision > self.current_revision {
                return false;
            }
            last = revision;
            let tombstone = kv.version == 0;
            self.index.write(&mut self.log, &kv.key, &mut |prev| {
                let key = prev.map_or(&kv.key, |prev| &prev.kv.key).clone();
                Record { kv: KeyValue { key, ..kv.clone() }, sub, tombstone }
            });
        }
        true
    }
}
