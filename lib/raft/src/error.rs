//! Error types.

use std::fmt;

/// Why a storage could not answer. The texts are upstream's (etcd: raft/storage.go).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StorageError {
    /// The index has been compacted; a snapshot covers it.
    Compacted,
    /// The index is not in the log yet.
    Unavailable,
    /// The snapshot is older than the current one.
    SnapshotOutOfDate,
    /// No snapshot is available at the moment; raft asks again later.
    SnapshotTemporarilyUnavailable,
    /// The entries would leave a gap in the log.
    Gap,
}

impl fmt::Display for StorageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            StorageError::Compacted => "requested index is unavailable due to compaction",
            StorageError::Unavailable => "requested entry at index is unavailable",
            StorageError::SnapshotOutOfDate => "requested index is older than the existing snapshot",
            StorageError::SnapshotTemporarilyUnavailable => "snapshot is temporarily unavailable",
            StorageError::Gap => "missing log entry between the last index and the entries to append",
        })
    }
}

impl std::error::Error for StorageError {}

/// Why a member rejected a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Error {
    /// The proposal was dropped and may be retried: there is no leader, a leadership transfer is in progress, or too
    /// much is uncommitted.
    ProposalDropped,
    /// A message that is only valid locally came from outside.
    StepLocalMessage,
    /// A response came from an unknown member.
    StepPeerNotFound,
    /// The configuration is invalid.
    Config(&'static str),
    /// Bootstrapping was rejected.
    Bootstrap(&'static str),
    /// A membership change that would break the group.
    ConfChange(String),
    /// The data is not a valid membership change.
    Decode(&'static str),
    /// The storage could not answer.
    Storage(StorageError),
    /// The member found its own state to be corrupt, as after losing a disk, and must stop. Upstream panics here.
    Fatal(String),
}

/// The crate's result type.
pub type Result<T, E = Error> = std::result::Result<T, E>;

impl Error {
    /// Whether the member must stop after this error.
    pub fn is_fatal(&self) -> bool {
        matches!(self, Error::Fatal(_) | Error::Storage(_) | Error::ConfChange(_) | Error::Decode(_))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::ProposalDropped => f.write_str("raft proposal dropped"),
            Error::StepLocalMessage => f.write_str("raft: cannot step raft local message"),
            Error::StepPeerNotFound => f.write_str("raft: cannot step as peer not found"),
            Error::Config(text) | Error::Bootstrap(text) | Error::Decode(text) => f.write_str(text),
            Error::ConfChange(text) | Error::Fatal(text) => f.write_str(text),
            Error::Storage(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {}

impl From<StorageError> for Error {
    fn from(error: StorageError) -> Error {
        Error::Storage(error)
    }
}
