//! The multi-version store: every change of a key creates a new version with a new revision, and superseded versions
//! are kept until a compaction drops them (etcd: server/mvcc).
//!
//! The real server has an index from keys to revisions in memory, and the rows by revision in a database file. Here,
//! the index contains the number of a row, which is a [`Record`]. So a read needs only one search, copying the store
//! only increments a few reference counts, and values are never copied.

mod hash;
mod heads;
mod history;
mod key_range;
mod log;
mod range;
mod record;
mod size;
mod snapshot;
mod tree;
mod txn;
pub mod watch;

pub use hash::{KvHash, crc32c};
pub use key_range::KeyRange;
pub use range::{RangeOptions, RangeResult};
pub use record::{Change, ChangeId, Record};
pub(crate) use snapshot::Preamble;
pub use txn::WriteTxn;
pub use watch::{Delivery, WatchHub};

use crate::rpc::{Status, errors};
use log::Log;
use size::Size;
use tree::Tree;

/// All versions of all keys. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct Store {
    index: Tree,
    log: Log,
    current_revision: i64,
    compact_revision: i64,
    compaction_hashes: Vec<KvHash>,
    size: Size,
}

impl Default for Store {
    /// Creates an empty store, at revision 1 and without any compaction.
    fn default() -> Self {
        Store {
            index: Tree::default(),
            log: Log::default(),
            current_revision: 1,
            compact_revision: -1,
            compaction_hashes: Vec::new(),
            size: Size::default(),
        }
    }
}

impl Store {
    /// The revision of the last change.
    pub fn revision(&self) -> i64 {
        self.current_revision
    }

    /// The revision of the last compaction; -1 if never.
    pub fn compact_revision(&self) -> i64 {
        self.compact_revision
    }

    /// The number of existing keys.
    pub fn key_count(&self) -> u64 {
        self.index.live()
    }

    /// The number of kept versions including deletions, which is the number of rows in the real database.
    pub fn version_count(&self) -> usize {
        self.log.len()
    }

    /// The revision of the last row: the newest kept version, including deletions and a bump; 0 if there is none.
    pub fn last_row_revision(&self) -> i64 {
        if self.is_bumped() { self.current_revision } else { self.last_record_revision() }
    }

    /// Whether the revision is that of [`Store::bump_revision`]. A real database has an empty row for it. Here it has
    /// none, and nothing else leaves the current revision without a row.
    pub fn is_bumped(&self) -> bool {
        self.current_revision > self.last_record_revision().max(1) && self.current_revision == self.compact_revision
    }

    fn last_record_revision(&self) -> i64 {
        self.log.iter().last().map_or(0, |record| record.kv.mod_revision)
    }

    /// The size of the database file in bytes.
    pub fn db_size(&self) -> i64 {
        self.size.file() as i64
    }

    /// The size of the database file at the last commit, in bytes. The quota applies to this size, so a few more writes
    /// can succeed when the file is full, as on a real server.
    pub fn committed_size(&self) -> i64 {
        self.size.committed() as i64
    }

    /// The used bytes of the database file.
    pub fn db_size_in_use(&self) -> i64 {
        self.size.in_use() as i64
    }

    /// Frees the unused pages of the file.
    pub fn defragment(&mut self) {
        self.size.defragment();
    }

    /// Increases the revision by `by` above the last row, and compacts the history up to the new one (etcd:
    /// etcdutl/snapshot/v3_snapshot.go, `modifyLatestRevision`).
    pub fn bump_revision(&mut self, by: i64) {
        if by > 0 {
            self.current_revision = self.last_row_revision().saturating_add(by).max(self.current_revision);
            // This cannot fail: the revision exists, and nothing can have been compacted beyond the last one.
            let _ = self.compact(self.current_revision);
        }
    }

    /// Drops everything that no read at `revision` or later can see (etcd: server/mvcc/kvstore.go, `Compact`). The real
    /// server removes the rows in the background; here, they are removed at once.
    ///
    /// # Errors
    /// `compacted` if it was already compacted, `future_rev` if the revision does not exist yet.
    pub fn compact(&mut self, revision: i64) -> Result<(), Status> {
        if revision <= self.compact_revision {
            return Err(errors::compacted());
        }
        if revision > self.current_revision {
            return Err(errors::future_rev());
        }
        self.note_compaction_hash(revision);
        // Only keys that were changed or deleted since the last compaction can have rows to drop.
        let mut keys: Vec<&Record> = self
            .log
            .since(self.compact_revision)
            .take_while(|r| r.kv.mod_revision <= revision)
            .filter(|r| r.tombstone || r.kv.version > 1)
            .collect();
        keys.sort_unstable_by(|a, b| a.kv.key.cmp(&b.kv.key));
        keys.dedup_by(|a, b| a.kv.key == b.kv.key);
        let mut dropped = Vec::new();
        for record in keys {
            self.index.compact_key(&self.log, &record.kv.key, revision, &mut dropped);
        }
        self.size.commit();
        for row in dropped.iter().filter_map(|row| self.log.get(*row)) {
            self.size.remove(hash::row_len(&row.record));
        }
        dropped.sort_unstable();
        self.log.remove(&dropped);
        self.compact_revision = revision;
        Ok(())
    }

    /// A change of a transaction, unless it was compacted since.
    pub fn change(&self, id: ChangeId) -> Option<Change<'_>> {
        let record = |row| Some(&self.log.get(row)?.record);
        Some(Change { record: record(id.row)?, prev: id.prev.and_then(record) })
    }

    /// Combines a record with the previous version.
    pub fn change_of<'a>(&'a self, record: &'a Record) -> Change<'a> {
        Change { record, prev: self.before(record) }
    }

    /// The key just before a change, if it existed and is still available (etcd: server/etcdserver/api/v3rpc/watch.go,
    /// `sendLoop`).
    fn before(&self, record: &Record) -> Option<&Record> {
        let before = record.kv.mod_revision - 1;
        if before < self.compact_revision {
            return None;
        }
        self.index.get(&self.log, &record.kv.key)?.at(before)
    }
}
