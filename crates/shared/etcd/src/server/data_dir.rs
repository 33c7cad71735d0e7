//! A member's data directory, which survives its process (etcd: server/storage, the `member` directory).

use core::fmt;
use std::sync::Arc;

use raft::{ConfState, EntryId, HardState};
use serde::{Deserialize, Serialize};

use super::image::Image;
use super::members::{MemberId, Members};
use super::wal::Wal;
use crate::apply;
use crate::rpc::KeyValue;
use crate::store::{Store, crc32c};

/// The member's identity, as recorded in its write-ahead log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) member: MemberId,
    pub(crate) cluster: u64,
}

/// The content of a data directory.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct DataDir {
    pub(crate) identity: Option<Identity>,
    pub(crate) wal: Wal,
    /// The database when the process died. It avoids applying the log again, and is lost if unsynced writes are.
    #[serde(skip)]
    pub(crate) backend: Option<Arc<Image>>,
    /// Whether a restore has left the members of the old cluster in the database.
    #[serde(skip)]
    pub has_old_members: bool,
}

/// The flags of `etcdutl snapshot restore`, which creates a data directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestoreOptions {
    /// `--name`: the name of this member.
    pub name: String,
    /// `--initial-cluster`: names and peer URLs.
    pub initial_cluster: Vec<(String, String)>,
    /// `--initial-cluster-token`.
    pub initial_cluster_token: String,
    /// `--initial-advertise-peer-urls`.
    pub advertise_peer_urls: Vec<String>,
    /// `--bump-revision`: how much to increase the revision, so that no client sees it decrease. Earlier revisions are
    /// then marked as compacted. 0 for no increase.
    pub bump_revision: i64,
}

/// Why a data directory could not be created or read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RestoreError {
    /// The bytes are not a snapshot.
    NotASnapshot,
    /// The bytes are not a data directory.
    NotADataDir,
    /// The bytes of the log were changed.
    CrcMismatch,
    /// The database is older than the last snapshot of the log.
    OutdatedDatabase,
    /// The member is not in the initial cluster.
    NotInCluster(String),
    /// Its URLs there differ from those it advertises.
    UrlMismatch(String),
}

impl fmt::Display for RestoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RestoreError::NotASnapshot => f.write_str("snapshot file is damaged or no snapshot"),
            RestoreError::NotADataDir => f.write_str("data directory is damaged or no data directory"),
            RestoreError::CrcMismatch => f.write_str("walpb: crc mismatch"),
RestoreError::OutdatedDatabase => f.write_str("failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)"),
            RestoreError::NotInCluster(name) => {
                write!(f, "couldn't find local name \"{name}\" in the initial cluster configuration")
            }
            RestoreError::UrlMismatch(name) => write!(
                f,
                "--initial-cluster has {name} but missing from --initial-advertise-peer-urls or the other way round"
            ),
        }
    }
}

impl core::error::Error for RestoreError {}

impl DataDir {
    /// Whether no member has ever written to it.
    pub fn is_empty(&self) -> bool {
        self.identity.is_none() && self.wal.is_empty()
    }

    /// The ids of the member and the cluster, if they exist.
    pub fn ids(&self) -> Option<(MemberId, u64)> {
        self.identity.map(|identity| (identity.member, identity.cluster))
    }

    /// The revision of its data, if it comes from a restore and no member has run with it since.
    pub fn restored_revision(&self) -> Option<i64> {
        let is_untouched = self.wal.hard_state().term == 1 && self.wal.log().is_empty();
        self.wal.image().filter(|_| is_untouched).map(|image| image.state.store().revision())
    }

    /// The minimum cluster version that the log's entries require: older releases cannot read them (etcd:
    /// server/storage/wal/version.go).
    pub fn log_version(&self) -> Option<String> {
        let newest_first = self.wal.log().iter().rev().filter_map(|entry| apply::Command::decode_shared(&entry.data));
        let mut versions = newest_first.filter_map(|command| match command.op {
            apply::Op::ClusterVersionSet { version } => Some(version),
            _ => None,
        });
        versions.next()
    }

    /// Encodes the content for storage in files.
    pub fn to_bytes(&self) -> Vec<u8> {
        // The database is newer than the log's image; it is stored as the image.
        let mut whole = self.clone();
        if let Some(backend) = whole.backend.take() {
            whole.wal.checkpoint(backend, u64::MAX);
        }
        let is_downgrading = whole.wal.image().is_some_and(|image| image.members.is_downgrading);
        // Encoding to memory cannot fail.
        let mut bytes = postcard::to_vec(&(&whole, &whole.wal.snapshots, is_downgrading)).unwrap_or_default();
        bytes.extend(self.has_old_members.then_some(1));
        let crc = crc32c(&bytes);
        bytes.extend_from_slice(&crc.to_le_bytes());
        bytes
    }

    /// Decodes the content.
    ///
    /// # Errors
    /// If the bytes are damaged.
    pub fn from_bytes(bytes: &[u8]) -> Result<DataDir, RestoreError> {
        let (content, crc) = bytes.split_last_chunk::<4>().ok_or(RestoreError::NotADataDir)?;
        if crc32c(content).to_le_bytes() != *crc {
            return Err(RestoreError::CrcMismatch);
        }
        let (mut disk, rest) = postcard::take_from_bytes::<DataDir>(content).map_err(|_| RestoreError::NotADataDir)?;
        // The files of earlier releases end before these.
        let ((snapshots, is_downgrading), rest): ((Vec<EntryId>, bool), _) =
            postcard::take_from_bytes(rest).unwrap_or_default();
        disk.has_old_members = rest.first() == Some(&1);
        snapshots.into_iter().for_each(|at| disk.wal.note_snapshot(at));
        if is_downgrading {
            disk.backend = disk.wal.image().cloned();
            disk.backend.iter_mut().for_each(|image| Arc::make_mut(image).members.is_downgrading = true);
        }
        Ok(disk)
    }

    /// Separates the keys from the rest, which is encoded like [`DataDir::to_bytes`]. Applied entries are dropped, so
    /// the rest is small.
    pub fn split(mut self) -> (Vec<u8>, Store) {
        let Some(mut image) = self.take_image() else { return (self.to_bytes(), Store::default()) };
        let store = image.state.store.clone();

        image.state.store = store.without_rows();
        self.wal.checkpoint(Arc::new(image), 0);
        (self.to_bytes(), store)
    }

    /// Reverses [`DataDir::split`], with the [rows](Store::rows) of its store.
    ///
    /// # Errors
    /// If either is damaged.
    pub fn join(rest: &[u8], rows: Vec<(KeyValue, u32)>) -> Result<DataDir, RestoreError> {
        let mut disk = DataDir::from_bytes(rest)?;
        if let Some(mut image) = disk.take_image() {
            if image.state.store.version_count() > 0 || !image.state.store.fill(rows) {
                return Err(RestoreError::NotADataDir);
            }
            disk.wal.checkpoint(Arc::new(image), 0);
        }
        Ok(disk)
    }

    /// Takes the database, or else copies the log's image.
    fn take_image(&mut self) -> Option<Image> {
        self.backend.take().or_else(|| self.wal.image().cloned()).map(Arc::unwrap_or_clone)
    }

    /// The names and contents of the snapshot files. As in etcd, they contain the members but no keys.
    pub fn snapshot_files(&self) -> Vec<(String, Vec<u8>)> {
        let members = self.wal.image().map(|image| &image.members);
        let file = |at: &EntryId| {
            (format!("{:016x}-{:016x}.snap", at.term, at.index), postcard::to_vec(&(at, members)).unwrap_or_default())
        };
        self.wal.snapshots.iter().map(file).collect()
    }

    /// Replaces the database, as when `member/snap/db` was replaced by hand. The log is applied from the end of that
    /// database.
    ///
    /// # Errors
    /// If the log no longer reaches back to it (etcd: server/etcdserver/backend.go, `recoverSnapshotBackend`).
    pub fn replace_database(&mut self, state: apply::Snapshot) -> Result<(), RestoreError> {
        let Some(known) = self.backend.as_ref().or(self.wal.image()) else { return Ok(()) };
        let is_recent = self.wal.snapshots.last().is_none_or(|last| last.index <= state.index);
        let applied = self.wal.position(state.index.min(known.applied.index)).filter(|_| is_recent);
        let applied = applied.ok_or(RestoreError::OutdatedDatabase)?;
        self.backend = Some(Arc::new(Image { applied, state, ..(**known).clone() }));
        Ok(())
    }

    /// A snapshot of the database, like a copy of `member/snap/db`: the state when the process died. `None` if no entry
    /// was applied.
    pub fn snapshot(&self) -> Option<apply::Snapshot> {
        self.backend
            .as_ref()
            .or(self.wal.image())
            .map(|image| image.state.clone().with_member_rows(image.members.rows()))
    }

    /// Creates the data directory of a member of a new cluster from a snapshot of an old one. The log begins with one
    /// entry for each member, already applied, at term 1 (etcd: etcdutl/snapshot/v3_snapshot.go, `saveWALAndSnap`).
    ///
    /// # Errors
    /// If the snapshot is damaged or the options contradict each other.
    pub fn restore(snapshot: &[u8], options: &RestoreOptions) -> Result<DataDir, RestoreError> {
        let mut state = apply::Snapshot::decode(snapshot).ok_or(RestoreError::NotASnapshot)?;
        let members = Members::initial(&options.initial_cluster, &options.initial_cluster_token);
        let urls = |name: &str| {
            let mut urls: Vec<_> =
                options.initial_cluster.iter().filter(|(other, _)| other == name).map(|(_, url)| url.clone()).collect();
            urls.sort_unstable();
            urls
        };
        let own = urls(&options.name);
        let me = members
            .by_peer_url(&own)
            .map(|member| member.id)
            .ok_or_else(|| RestoreError::NotInCluster(options.name.clone()))?;
        let mut advertised = options.advertise_peer_urls.clone();
        advertised.sort_unstable();
        if advertised != own {
            return Err(RestoreError::UrlMismatch(options.name.clone()));
        }
        let voters: Vec<_> = members.ids().collect();
        let applied = EntryId { term: 1, index: voters.len() as u64 };
        let voters_first = voters.first().copied().unwrap_or_default();
        let identity = Identity { member: me, cluster: members.cluster };
        let conf_state = ConfState::new(voters, Vec::new());
        (state.index, state.term) = (applied.index, applied.term);
        state.bump_revision(options.bump_revision);
        let hard_state = HardState { term: 1, vote: voters_first, commit: applied.index };
        let image = Image { applied, conf_state, members, state };
        Ok(DataDir { identity: Some(identity), wal: Wal::from_image(image, hard_state), ..DataDir::default() })
    }
}
