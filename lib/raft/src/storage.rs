//! The interface to a member's persistent log.

use std::sync::Arc;

use crate::{ConfState, Entry, HardState, Snapshot, StorageError};

/// Read access to what the application has stored for raft (etcd: raft/storage.go, `Storage`). Raft never writes: it
/// returns the data to write in [`Ready`](crate::Ready).
pub trait Storage {
    /// The recorded hard state, and the membership at the snapshot; both are empty if nothing has been recorded.
    fn initial_state(&self) -> (HardState, ConfState);

    /// The entries in `[lo, hi)`, as many as fit in `max_size` encoded bytes but at least one.
    ///
    /// # Errors
    /// [`StorageError::Compacted`] if `lo` has been compacted, [`StorageError::Unavailable`] if an entry is not in the
    /// log yet.
    fn entries(&self, lo: u64, hi: u64, max_size: u64) -> Result<Vec<Entry>, StorageError>;

    /// The term of the entry at `index`, which can be any index from just before the first entry to the last one.
    ///
    /// # Errors
    /// [`StorageError::Compacted`] before that, [`StorageError::Unavailable`] after it.
    fn term(&self, index: u64) -> Result<u64, StorageError>;

    /// The index of the first entry that is still available.
    fn first_index(&self) -> u64;

    /// The index of the last entry.
    fn last_index(&self) -> u64;

    /// The latest snapshot.
    ///
    /// # Errors
    /// [`StorageError::SnapshotTemporarilyUnavailable`] if raft should ask again later.
    fn snapshot(&self) -> Result<Arc<Snapshot>, StorageError>;
}
