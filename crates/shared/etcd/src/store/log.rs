//! All kept versions in the order in which they were written, like the rows of the real server's database. The key
//! index refers to them. Watchers that start in the past, hashes and snapshots read them sequentially.

use core::num::NonZeroU32;
use std::sync::Arc;

use super::record::Record;
use crate::Bytes;

/// Rows per chunk. Copies of the store share chunks; the first write after a copy clones one chunk.
const CHUNK: usize = 256;

/// The number of a row, in the order in which rows are written. The index identifies versions by it, so copying the
/// index copies only numbers. The real server's index refers to rows by revision, but a number needs no search. Four
/// bytes are enough for more rows than fit into a browser's memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowId(NonZeroU32);

impl RowId {
    fn chunk(self) -> usize {
        (self.0.get() - 1) as usize / CHUNK
    }

    fn place(self) -> usize {
        (self.0.get() - 1) as usize % CHUNK
    }
}

#[derive(Clone, Debug)]
pub(super) struct Row {
    id: RowId,
    /// The row of the key's previous version. If it has been removed, so have all earlier ones.
    pub before: Option<RowId>,
    /// The version.
    pub record: Record,
}

#[derive(Clone, Debug, Default)]
struct Chunk {
    /// The revision of the first row it ever contained.
    first_revision: i64,
    /// The rows. Initially each is at its own index; after removals, the others have moved up.
    rows: Vec<Row>,
}

impl Chunk {
    fn get(&self, id: RowId) -> Option<&Row> {
        let place = id.place();
        match self.rows.get(place) {
            Some(row) if row.id == id => Some(row),
            _ => self.rows.binary_search_by_key(&id, |row| row.id).ok().map(|at| &self.rows[at]),
        }
    }
}

/// The rows, shared between copies of the store.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    full: Arc<Vec<Arc<Chunk>>>,
    tail: Arc<Chunk>,
    last: u32,
    len: usize,
}

impl Log {
    /// Adds a row.
    pub fn push(&mut self, record: Record, before: Option<RowId>) -> RowId {
        let id = RowId(NonZeroU32::MIN.saturating_add(self.last));
        self.last += 1;
        self.len += 1;
        if id.place() == 0 {
            let (first_revision, rows) = (record.kv.mod_revision, Vec::with_capacity(CHUNK));
            let full = core::mem::replace(&mut self.tail, Arc::new(Chunk { first_revision, rows }));
            if id.chunk() > 0 {
                Arc::make_mut(&mut self.full).push(full);
            }
        }
        Arc::make_mut(&mut self.tail).rows.push(Row { id, before, record });
        id
    }

    /// Returns a row, unless it was removed.
    pub fn get(&self, id: RowId) -> Option<&Row> {
        self.full.get(id.chunk()).unwrap_or(&self.tail).get(id)
    }

    /// The key of a row; empty if the row was removed.
    pub fn key(&self, id: RowId) -> &[u8] {
        self.get(id).map_or(&[], |row| &row.record.kv.key)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Record> {
        self.since(i64::MIN)
    }

    /// The records from revision `from` on.
    pub fn since(&self, from: i64) -> impl Iterator<Item = &Record> {
        // The last chunk that begins before `from` may contain later records, too.
        let first = self.full.partition_point(|chunk| chunk.first_revision < from).saturating_sub(1);
        let chunks = self.full[first..].iter().chain(core::iter::once(&self.tail));
        let records = chunks.flat_map(|chunk| chunk.rows.iter().map(|row| &row.record));
        records.skip_while(move |record| record.kv.mod_revision < from)
    }

    /// The number of rows.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Removes rows, given in order. Unaffected chunks stay shared.
    pub fn remove(&mut self, dropped: &[RowId]) {
        for dropped in dropped.chunk_by(|one, next| one.chunk() == next.chunk()) {
            let chunk = match dropped[0].chunk() {
                full if full < self.full.len() => &mut Arc::make_mut(&mut self.full)[full],
                _ => &mut self.tail,
            };
            let rows = &mut Arc::make_mut(chunk).rows;
            let before = rows.len();
            let mut dropped = dropped.iter().peekable();
            rows.retain(|row| dropped.next_if(|id| **id == row.id).is_none());
            self.len -= before - rows.len();
            if rows.capacity() >= 2 * rows.len() {
                rows.shrink_to_fit();
            }
        }
    }
}

/// All kept versions of a key, newest first. etcd has a list of generations for each key (server/mvcc/key_index.go);
/// here, a tombstone in the list ends a generation, which is equivalent.
#[derive(Clone, Copy)]
pub(super) struct Versions<'a> {
    log: &'a Log,
    newest: &'a Row,
}

impl<'a> Versions<'a> {
    /// The versions of the key with this newest row.
    pub fn of(log: &'a Log, newest: RowId) -> Option<Versions<'a>> {
        Some(Versions { log, newest: log.get(newest)? })
    }

    pub fn newest(self) -> &'a Record {
        &self.newest.record
    }

    pub fn key(self) -> &'a Bytes {
        &self.newest.record.kv.key
    }

    /// Whether the key currently exists.
    pub fn is_live(self) -> bool {
        !self.newest.record.tombstone
    }

    fn rows(self) -> impl Iterator<Item = &'a Row> {
        core::iter::successors(Some(self.newest), move |row| self.log.get(row.before?))
    }

    /// The kept versions, including deletions, newest first.
    pub fn iter(self) -> impl Iterator<Item = &'a Record> {
        self.rows().map(|row| &row.record)
    }

    /// The version at a revision, which may be a tombstone.
    pub fn version_at(self, revision: i64) -> Option<&'a Record> {
        self.iter().find(|record| record.kv.mod_revision <= revision)
    }

    /// The key at a revision, if it existed.
    pub fn at(self, revision: i64) -> Option<&'a Record> {
        self.version_at(revision).filter(|record| !record.tombstone)
    }

    /// Adds every row that no read at `revision` or later can see to `dropped`. Returns whether any row is left. A
    /// deletion at exactly `revision` is kept until the next compaction, so that a watch from that revision on receives
    /// it (etcd: server/mvcc/key_index.go, `compact`).
    pub fn superseded(self, revision: i64, dropped: &mut Vec<RowId>) -> bool {
        let (mut found, mut left) = (false, false);
        for Row { id, record, .. } in self.rows() {
            let needed = if record.kv.mod_revision > revision {
                true
            } else if found {
                false
            } else {
                found = true;
                !record.tombstone || record.kv.mod_revision == revision
            };
            if needed { left = true } else { dropped.push(*id) }
        }
        left
    }
}
