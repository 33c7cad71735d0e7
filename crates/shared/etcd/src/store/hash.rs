//! The hash of the store that `etcdctl endpoint hashkv` prints. It is the same on every member with the same data, and
//! equal to the real server's, because it hashes what the real server's database would contain.

use protowire::write::varint_len;
use protowire::{Encoder, ToWire};

use super::Store;
use super::record::Record;
use crate::rpc::{Status, errors};

/// The number of hashes of past compactions that are kept (etcd: server/mvcc/hash.go, `hashStorageMaxSize`).
pub(super) const KEPT_HASHES: usize = 10;

/// A compaction computes the hash of the dropped data only up to this many bytes. The real server always does, but here
/// a store of gigabytes would block the page for a number that is rarely needed.
const MAX_HASHED_AT_COMPACTION: u64 = 16 << 20;

/// The hash of the key-value store up to a revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KvHash {
    /// The CRC-32C of the rows.
    pub hash: u32,
    /// The revision up to which the history was compacted; -1 if never.
    pub compact_revision: i64,
    /// The last hashed revision.
    pub revision: i64,
}

impl Store {
    /// Hashes everything up to `revision`, 0 for the current one (etcd: server/mvcc/hash.go, `HashByRev`).
    pub fn hash_kv(&self, revision: i64) -> Result<KvHash, Status> {
        if let Some(kept) = self.compaction_hashes.iter().find(|h| h.revision == revision) {
            return Ok(*kept);
        }
        if revision > 0 && revision < self.compact_revision {
            return Err(errors::compacted());
        }
        if revision > self.current_revision {
            return Err(errors::future_rev());
        }
        let revision = if revision <= 0 { self.current_revision } else { revision };
        let mut hasher = Hasher::new(self.compact_revision, revision);
        let any_live = self.log.iter().any(|r| {
            r.kv.mod_revision <= revision
                && self.index.get(&self.log, &r.kv.key).is_some_and(|v| v.at(revision).is_some())
        });
        for record in self.log.iter() {
            let is_kept = || {
                self.index
                    .get(&self.log, &record.kv.key)
                    .and_then(|v| v.at(revision))
                    .is_some_and(|at| core::ptr::eq(at, record))
            };
            hasher.write(record, |_| !any_live || is_kept());
        }
        Ok(hasher.finish())
    }

    /// The hash that the last compaction has computed.
    pub fn last_compaction_hash(&self) -> Option<&KvHash> {
        self.compaction_hashes.last()
    }

    /// Hashes the whole database, for `Hash` of the Maintenance service. The real server's value differs, because it
    /// also covers the metadata in its database file.
    pub fn hash_all(&self) -> u32 {
        let mut hasher = Hasher::new(i64::MIN / 2, i64::MAX - 1);
        for record in self.log.iter() {
            hasher.write(record, |_| true);
        }
        hasher.finish().hash
    }

    /// Computes the hash that remains valid after a compaction at `revision`, for later calls of [`Store::hash_kv`].
    /// Call this before anything is dropped.
    pub(super) fn note_compaction_hash(&mut self, revision: i64) {
        if self.size.row_bytes() > MAX_HASHED_AT_COMPACTION {
            return;
        }
        let kept = |record: &Record| {
            self.index
                .get(&self.log, &record.kv.key)
                .and_then(|v| v.version_at(revision))
                .is_some_and(|at| core::ptr::eq(at, record) && (!at.tombstone || at.kv.mod_revision == revision))
        };
        let mut hasher = Hasher::new(self.compact_revision, revision);
        let any_kept = self.log.iter().take_while(|r| r.kv.mod_revision <= revision).any(kept);
        for record in self.log.iter().take_while(|r| r.kv.mod_revision <= revision) {
            hasher.write(record, |r| !any_kept || kept(r));
        }
        let hash = hasher.finish();
        self.compaction_hashes.push(hash);
        if self.compaction_hashes.len() > KEPT_HASHES {
            self.compaction_hashes.remove(0);
        }
    }
}

/// Selects and encodes the rows to hash (etcd: server/mvcc/hash.go, `kvHasher`).
struct Hasher {
    crc: Crc32c,
    tables: Box<Tables>,
    compact_revision: i64,
    revision: i64,
    row: Vec<u8>,
}

impl Hasher {
    fn new(compact_revision: i64, revision: i64) -> Self {
        let mut crc = Crc32c::new();
        crc.write(b"key");
        Hasher { crc, tables: tables(), compact_revision, revision, row: Vec::new() }
    }

    /// Adds a row. `kept` returns whether a row from before the compaction is still needed.
    fn write<'a>(&mut self, record: &'a Record, kept: impl FnOnce(&'a Record) -> bool) {
        let main = record.kv.mod_revision;
        if main > self.revision
            || (main <= self.compact_revision && !kept(record))
            || (main == self.compact_revision && record.tombstone)
        {
            return;
        }
        self.row.clear();
        self.row.extend_from_slice(&main.to_be_bytes());
        self.row.push(b'_');
        self.row.extend_from_slice(&i64::from(record.sub).to_be_bytes());
        if record.tombstone {
            self.row.push(b't');
        }
        let row = Encoder::after(std::mem::take(&mut self.row));
        self.row = if record.tombstone { row.bytes(1, &record.kv.key) } else { record.kv.fields(row) }.finish();
        self.crc.write_long(&self.row, &self.tables);
    }

    fn finish(self) -> KvHash {
        KvHash { hash: self.crc.finish(), compact_revision: self.compact_revision, revision: self.revision }
    }
}

/// The size of a record in protobuf's encoding, which is the size of its row in the real database.
pub(super) fn row_len(record: &Record) -> u64 {
    let kv = &record.kv;
    let field = |len: usize| if len == 0 { 0 } else { 1 + varint_len(len as u64) + len as u64 };
    let number = |n: i64| if n == 0 { 0 } else { 1 + varint_len(n as u64) };
    if record.tombstone {
        // The row of a deletion contains only the key.
        return field(kv.key.len());
    }
    field(kv.key.len())
        + number(kv.create_revision)
        + number(kv.mod_revision)
        + number(kv.version)
        + field(kv.value.len())
        + number(kv.lease)
}

/// CRC-32 with Castagnoli's polynomial, using a table of 256 entries.
struct Crc32c(u32);

const TABLE: [u32; 256] = {
    let mut table = [0; 256];
    let mut i = 0;
    while i < 256 {
        let mut crc = i as u32;
        let mut bit = 0;
        while bit < 8 {
            crc = if crc & 1 == 1 { (crc >> 1) ^ 0x82f6_3b78 } else { crc >> 1 };
            bit += 1;
        }
        table[i] = crc;
        i += 1;
    }
    table
};

/// For a byte that is followed by one, two or three others: its effect on the checksum.
type Tables = [[u32; 256]; 3];

/// The tables are computed for each hash of a store, which takes no time compared with the hash. As constants, they
/// would make the program larger.
fn tables() -> Box<Tables> {
    let mut tables = Box::new([[0; 256]; 3]);
    let mut before = TABLE;
    for table in tables.iter_mut() {
        before = before.map(|crc| TABLE[usize::from(crc as u8)] ^ (crc >> 8));
        *table = before;
    }
    tables
}

impl Crc32c {
    fn new() -> Self {
        Crc32c(!0)
    }

    fn write(&mut self, bytes: &[u8]) {
        for b in bytes {
            self.0 = TABLE[usize::from(self.0 as u8 ^ b)] ^ (self.0 >> 8);
        }
    }

    /// Like [`Crc32c::write`], four bytes at a time.
    fn write_long(&mut self, bytes: &[u8], [one, two, three]: &Tables) {
        let (words, rest) = bytes.as_chunks::<4>();
        for word in words {
            let [a, b, c, d] = (self.0 ^ u32::from_le_bytes(*word)).to_le_bytes().map(usize::from);
            self.0 = three[a] ^ two[b] ^ one[c] ^ TABLE[d];
        }
        self.write(rest);
    }

    fn finish(self) -> u32 {
        !self.0
    }
}

/// The checksum of bytes, as in the records of a write-ahead log.
pub fn crc32c(bytes: &[u8]) -> u32 {
    let mut crc = Crc32c::new();
    crc.write(bytes);
    crc.finish()
}
