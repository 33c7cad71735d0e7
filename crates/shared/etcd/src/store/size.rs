//! Models the size of the database file.
//!
//! The real server stores its rows in bbolt, a B+ tree of 4 KiB pages in one file. The file only grows: later writes
//! reuse the pages that a compaction has freed, and only a defragmentation returns them to the file system. The quota,
//! `endpoint status` and the lesson on defragmentation depend on these rules, so they are modeled; the exact layout is
//! not.

use serde::{Deserialize, Serialize};

/// The size of a page in bytes.
const PAGE: u64 = 4096;

/// The pages of a new database: two meta pages, the free list, and the root pages of the buckets. Recorded: 20 kB.
const EMPTY_PAGES: u64 = 5;

/// The used pages of a new database. Recorded: 16 kB.
const EMPTY_USED: u64 = 4;

/// The header of a row in its page, plus the row's key, which is the revision (etcd: server/mvcc/revision.go, 17
/// bytes).
const ROW_OVERHEAD: u64 = 16 + 17;

/// Small rows are appended, in which case etcd fills pages to nine tenths (etcd: server/mvcc/backend/batch_tx.go,
/// `UnsafeSeqPut`).
const FILL: (u64, u64) = (9, 10);

/// bbolt never writes in place. Each commit writes the changed pages to free places and frees the old ones; the last
/// leaf and the root pages change with every commit.
const COPY_ON_WRITE_PAGES: u64 = 2;

/// The size in bytes from which on a row makes its leaf larger than a page.
const LARGE_ROW: u64 = PAGE / 4;

/// The most large rows in a leaf before it is split (bbolt: `splitTwo`, twice the minimum number of keys per page).
const MAX_LARGE_ROWS: u64 = 4;

/// The server commits ten times a second (etcd: server/mvcc/backend/backend.go, `defaultBatchInterval`), and
/// uncommitted data is not in the file. In the recorded shell sessions, commands follow each other in about 31 ms, so
/// there are 3.2 writes per commit. Counting writes instead of time makes the quota independent of the speed of a
/// world's clients.
const WRITES_IN_TEN_COMMITS: u64 = 32;

/// The size of the rows in bytes, and the pages of the file.
///
/// Small rows need only their own size. Large rows show how bbolt works: each commit rewrites the last leaf, which
/// contains up to four of them. The old pages can only be reused by the commit after the next, since a reader may still
/// use them until then. So a file with a few large values is much larger than the values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Size {
    small_bytes: u64,
    large_bytes: u64,
    /// Uncommitted large rows.
    waiting: Leaf,
    /// The last leaf of large rows.
    tail: Leaf,
    /// The pages ever allocated for large rows.
    large_pages: u64,
    /// Free pages among them, and those that will be free after the next two commits.
    free: [u64; 3],
    /// Writes since the last commit, in tenths.
    writes: u64,
    /// The pages of the file at the last commit, minus those of an empty one.
    grown: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Leaf {
    rows: u64,
    bytes: u64,
}

impl Size {
    /// Whether writes can have led to it, so that computing with it cannot overflow.
    pub fn is_plausible(&self) -> bool {
        let [waiting, tail] = [self.waiting, self.tail];
        let amounts = [self.small_bytes, self.large_bytes, self.large_pages, self.grown];
        let mut all = amounts.into_iter().chain(self.free).chain([waiting.bytes, tail.bytes]);

        self.writes < WRITES_IN_TEN_COMMITS
            && waiting.rows.max(tail.rows) <= WRITES_IN_TEN_COMMITS
            && all.all(|amount| amount < 1 << 40)
    }

    pub fn add(&mut self, encoded_len: u64) {
        let row = encoded_len + ROW_OVERHEAD;
        if row < LARGE_ROW {
            self.small_bytes += row;
        } else {
            self.large_bytes += row;
            self.waiting.rows += 1;
            self.waiting.bytes += row;
        }
        self.writes += 10;
        if self.writes >= WRITES_IN_TEN_COMMITS {
            let rest = self.writes - WRITES_IN_TEN_COMMITS;
            self.commit();
            self.writes = rest;
        }
    }

    pub fn remove(&mut self, encoded_len: u64) {
        let row = encoded_len + ROW_OVERHEAD;
        if row < LARGE_ROW {
            self.small_bytes = self.small_bytes.saturating_sub(row);
        } else {
            self.large_bytes = self.large_bytes.saturating_sub(row);
            self.free[2] += row / PAGE;
        }
    }

    /// Commits pending rows, as a compaction does.
    pub fn commit(&mut self) {
        if self.writes == 0 {
            return;
        }
        self.writes = 0;
        if self.waiting.rows > 0 {
            let leaf = Leaf { rows: self.tail.rows + self.waiting.rows, bytes: self.tail.bytes + self.waiting.bytes };
            let [now, next, later] = self.free;
            let available = now + next;
            let needed = leaf.bytes.div_ceil(PAGE);
            self.large_pages += needed.saturating_sub(available);
            self.free = [available.saturating_sub(needed), later, self.tail.bytes.div_ceil(PAGE)];
            // A leaf that is too large is split after every two rows.
            let split = leaf.rows.saturating_sub(MAX_LARGE_ROWS).div_ceil(2) * 2;
            let rows = leaf.rows - split;
            self.tail = Leaf { rows, bytes: leaf.bytes * rows / leaf.rows };
            self.waiting = Leaf::default();
        }
        let pages = self.small_pages() + self.large_pages;
        if pages > 0 {
            self.grown = self.grown.max(pages - 1 + COPY_ON_WRITE_PAGES);
        }
    }

    /// Frees the unused pages.
    pub fn defragment(&mut self) {
        let large_pages = self.large_bytes.div_ceil(PAGE);
        let (small_bytes, large_bytes) = (self.small_bytes, self.large_bytes);
        *self = Size { small_bytes, large_bytes, large_pages, ..Size::default() };
        self.grown = self.used();
    }

    /// The size of the file once everything is committed, in bytes, which is what a user sees a moment after the last
    /// write.
    pub fn file(&self) -> u64 {
        let mut committed = *self;
        committed.commit();
        committed.committed()
    }

    /// The size of the file at the last commit, in bytes, to which the quota applies.
    pub fn committed(&self) -> u64 {
        (EMPTY_PAGES + self.grown) * PAGE
    }

    /// The size of the used pages in bytes.
    pub fn in_use(&self) -> u64 {
        ((EMPTY_USED + self.used()) * PAGE).min(self.file())
    }

    /// The size of the rows in bytes.
    pub fn row_bytes(&self) -> u64 {
        self.small_bytes + self.large_bytes
    }

    /// The pages that contain rows, minus the one that an empty database has for them.
    fn used(&self) -> u64 {
        (self.small_pages() + self.large_bytes.div_ceil(PAGE)).saturating_sub(1)
    }

    fn small_pages(&self) -> u64 {
        (self.small_bytes * FILL.1).div_ceil(PAGE * FILL.0)
    }
}
