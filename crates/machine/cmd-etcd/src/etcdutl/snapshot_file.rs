//! Snapshot files: the pages of the database, followed by their SHA-256 hash.

use etcd::apply::Snapshot;
use sha2::{Digest, Sha256};

/// The size of the hash in bytes.
pub const HASH_SIZE: usize = 32;

/// The size of a database page in bytes.
const PAGE: usize = 4096;

/// Whether a file of this size ends with a hash. Pages are multiples of the smallest sector size (etcd: `hasChecksum`).
pub fn has_checksum(size: usize) -> bool {
    size % 512 == HASH_SIZE
}

pub fn hash(database: &[u8]) -> [u8; HASH_SIZE] {
    Sha256::digest(database).into()
}

/// Creates a file from a member's response, which contains the state and its hash. Returns `None` if the hash is wrong.
/// The file has as many pages as the member's database, with zeros in the unused ones.
pub fn seal(received: &[u8]) -> Option<Vec<u8>> {
    let (state, sent) = received.split_at_checked(received.len().checked_sub(HASH_SIZE)?)?;
    if hash(state) != sent {
        return None;
    }
    let pages = Snapshot::decode(state).and_then(|s| usize::try_from(s.store().db_size()).ok()).unwrap_or(0);
    let mut file = state.to_vec();
    file.resize(pages.max(state.len()).next_multiple_of(PAGE), 0);
    let own = hash(&file);
    file.extend_from_slice(&own);
    Some(file)
}

/// The storage version in a member's snapshot response; empty before 3.6.
pub fn storage_version(received: &[u8]) -> String {
    let state = received.len().checked_sub(HASH_SIZE).and_then(|end| received.get(..end)).unwrap_or_default();
    Snapshot::decode(state).map(|snapshot| snapshot.storage_version().to_owned()).unwrap_or_default()
}

/// The database in a file without the hash.
pub fn database(file: &[u8]) -> &[u8] {
    match has_checksum(file.len()) {
        true => &file[..file.len() - HASH_SIZE],
        false => file,
    }
}
