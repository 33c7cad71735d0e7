//! Snapshots of the whole state at an index, for members that lag too far behind and for backups.

use core::fmt;

use etcd_api::{Feature, Series};
use serde::{Deserialize, Serialize};

use super::StateMachine;
use super::alarm::Alarms;
use crate::auth::Auth;
use crate::rpc::AlarmType;
use crate::store::{Preamble, Store};

/// The size of a database page in bytes.
const PAGE: usize = 4_096;

/// What keeps bbolt from reading a database file (bbolt: db.go, `Open` and `mmap`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    /// It does not begin like a database.
    NoDatabase,
    /// It ends within its two meta pages.
    TooSmall,
    /// Later pages are missing or overwritten. bbolt opens such a file, and crashes when it reads them.
    Pages,
}

impl fmt::Display for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoDatabase => "invalid database",
            Self::TooSmall => "file size too small",
            Self::Pages => "freepages: failed to get all reachable pages (page 0: invalid type: unknown<00>)",
        })
    }
}

/// A snapshot of the state. Creating one is cheap, because it shares the store's content.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last applied log index.
    pub index: u64,
    /// The term of that entry.
    pub term: u64,
    pub(crate) store: Store,
    /// Id, time to live, and remaining time at the last checkpoint.
    leases: Vec<(i64, i64, i64)>,
    auth: Auth,
    alarms: Alarms,
    cluster_version: String,
    v2: crate::v2::Store,
    /// The number of rows in the buckets of members: current and removed ones.
    member_rows: u64,
}

impl Snapshot {
    /// Its users and roles.
    pub fn auth(&self) -> &Auth {
        &self.auth
    }

    /// The largest database whose file has its full size. Unused pages take memory in the browser.
    pub const FILE_MAX: i64 = 32 << 20;

    /// What fills the pages of a saved snapshot after the encoding. A real database has data there, so overwriting them
    /// with zeros has to change the file.
    pub const FILLER: u8 = 0xff;

    /// The content of `member/snap/db`: the encoding, and zeros up to the size that the member reports.
    pub fn to_file(&self) -> Vec<u8> {
        let mut file = self.encode();
        file.resize(self.file_size(file.len(), Self::FILE_MAX), 0);
        file
    }

    /// The database in the file of `etcdctl snapshot save`, which always has its full size. `filler` is
    /// [`Snapshot::FILLER`], or 0 as in earlier releases.
    pub fn to_saved_file(&self, filler: u8) -> Vec<u8> {
        let mut file = self.encode();
        file.resize(self.file_size(file.len(), i64::MAX), filler);
        file
    }

    /// The size of a file with an encoding of this length, and with unused pages up to a limit.
    fn file_size(&self, encoded: usize, limit: i64) -> usize {
        let pages = usize::try_from(self.store.db_size().min(limit)).unwrap_or(0);
        encoded.max(pages).next_multiple_of(PAGE)
    }

    /// Reads a database file, which has to have all its pages. Like bbolt, it ignores what follows them, and does not
    /// notice a changed byte within a value.
    ///
    /// # Errors
    /// If the file is cut short or overwritten.
    pub fn from_file(file: &[u8]) -> Result<Snapshot, Damage> {
        if !Self::begins_like_database(file) {
            return Err(Damage::NoDatabase);
        }

        match postcard::take_from_bytes::<Snapshot>(file) {
            Ok((snapshot, rest)) if snapshot.is_whole(file.len() - rest.len(), rest) => Ok(snapshot),
            _ if file.len() < PAGE => Err(Damage::NoDatabase),
            _ if file.len() < 2 * PAGE => Err(Damage::TooSmall),
            _ => Err(Damage::Pages),
        }
    }

    /// Whether a file begins like a database. A member has always applied at least one entry.
    pub fn begins_like_database(file: &[u8]) -> bool {
        postcard::from_bytes::<(u64, u64, Preamble)>(file)
            .is_ok_and(|(index, term, store)| index > 0 && term > 0 && store.is_plausible())
    }

    /// Whether the rest of a file, after an encoding of this length, is as it was written.
    fn is_whole(&self, encoded: usize, rest: &[u8]) -> bool {
        // Releases before 0.4 wrote a member's database without unused pages.
        let Some(&filler) = rest.first() else { return true };
        let limit = if filler == Self::FILLER { i64::MAX } else { Self::FILE_MAX };

        let pages = rest.get(..self.file_size(encoded, limit) - encoded);
        matches!(filler, 0 | Self::FILLER) && pages.is_some_and(|pages| pages.iter().all(|byte| *byte == filler))
    }

    /// Whether a file is a database of the real etcd: its first page has the magic number of bbolt.
    pub fn is_foreign(file: &[u8]) -> bool {
        file.get(16..20) == Some(&0xED0C_DAED_u32.to_le_bytes())
    }

    /// Encodes the snapshot in the format of `etcdctl snapshot save`.
    pub fn encode(&self) -> Vec<u8> {
        // Encoding to memory cannot fail: every type here has a known shape.
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Decodes a snapshot; `None` if the bytes are invalid or damaged.
    pub fn decode(bytes: &[u8]) -> Option<Snapshot> {
        postcard::from_bytes(bytes).ok()
    }

    /// The store with its keys.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// The version of the database's layout; empty before 3.6, the first release that stores it.
    pub fn storage_version(&self) -> &str {
        if self.series().has(Feature::StorageVersion) { &self.cluster_version } else { "" }
    }

    /// The release whose layout the database has.
    fn series(&self) -> Series {
        Series::new(&self.cluster_version)
    }

    /// The cluster version in the database, which all members support.
    pub fn cluster_version(&self) -> &str {
        &self.cluster_version
    }

    /// Stores the cluster version.
    pub fn set_cluster_version(&mut self, version: &str) {
        version.clone_into(&mut self.cluster_version);
    }

    /// Frees the unused pages of the database.
    pub fn defragment(&mut self) {
        self.store.defragment();
    }

    /// Sets the number of rows that the cluster's members have in the database.
    pub(crate) fn with_member_rows(self, member_rows: u64) -> Snapshot {
        Snapshot { member_rows, ..self }
    }

    /// Increases the revision, and compacts up to the new one.
    pub(crate) fn bump_revision(&mut self, by: i64) {
        self.store.bump_revision(by);
    }

    /// The number of rows in all buckets of the database file, not only in the one with keys (etcd:
    /// server/mvcc/buckets/bucket.go). `etcdutl snapshot status` counts all of them as keys.
    pub fn row_count(&self) -> u64 {
        // The index of the last entry; since 3.5, also its term and the voters.
        let meta = if self.series().has(Feature::VotersInDatabase) { 3 } else { 1 };
        // The scheduled and the finished compaction.
        let compaction = if self.store.compact_revision() > 0 { 2 } else { 0 };
        let cluster_version = u64::from(!self.cluster_version.is_empty());
        let keys = self.store.version_count() as u64 + u64::from(self.store.is_bumped());
        let alarms = self.alarms.list(AlarmType::None).len() as u64;
        let leases = self.leases.len() as u64;
        meta + compaction + cluster_version + keys + alarms + leases + self.auth.row_count() + self.member_rows
    }

    /// The size of the database in bytes, as sent to a member that receives the snapshot.
    pub fn size(&self) -> u64 {
        self.store.db_size_in_use().unsigned_abs()
    }
}

impl StateMachine {
    /// Takes a snapshot of the current state.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot {
            index: self.index,
            term: self.term,
            store: self.store.clone(),
            leases: self.lessor.export(),
            auth: self.auth.clone(),
            alarms: self.alarms.clone(),
            cluster_version: self.cluster_version.clone(),
            v2: self.v2.clone(),
            member_rows: 0,
        }
    }

    /// Replaces the state with a snapshot. Tokens are lost, and the leases do not expire because the member is not the
    /// leader. Call [`crate::store::WatchHub::restore`] so that watchers catch up.
    pub fn restore(&mut self, snapshot: Snapshot) {
        self.index = snapshot.index;
        self.term = snapshot.term;
        self.store = snapshot.store;
        self.auth = snapshot.auth;
        self.auth.restart();
        self.alarms = snapshot.alarms;
        self.cluster_version = snapshot.cluster_version;
        self.v2 = snapshot.v2;
        self.lessor.import(snapshot.leases);
        for (lease, key) in self.store.leased_keys() {
            self.lessor.attach(lease, &key);
        }
    }

    /// Resets the state to what survives a restart of the process: everything on its disk. Tokens and leadership are
    /// lost.
    pub fn restart(&mut self) {
        self.auth.restart();
        self.lessor.demote();
    }
}
