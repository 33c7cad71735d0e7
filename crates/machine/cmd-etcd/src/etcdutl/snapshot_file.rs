//! Snapshot files: the pages of the database, followed by their SHA-256 hash.

use etcd::apply::{Damage, Snapshot};
use protocol::{Quirk, Revision};
use sha2::{Digest, Sha256};
use shell::Process;

use crate::facts::UnreadableSnapshot;

/// The size of the hash in bytes.
pub const HASH_SIZE: usize = 32;

/// Whether a file of this size ends with a hash. Pages are multiples of the smallest sector size (etcd: `hasChecksum`).
pub fn has_checksum(size: usize) -> bool {
    size % 512 == HASH_SIZE
}

pub fn hash(database: &[u8]) -> [u8; HASH_SIZE] {
    Sha256::digest(database).into()
}

/// Creates a file from a member's response, which contains the state and its hash. Returns `None` if the hash is wrong.
pub fn seal(received: &[u8], revision: Revision) -> Option<Vec<u8>> {
    let (state, sent) = received.split_at_checked(received.len().checked_sub(HASH_SIZE)?)?;
    if hash(state) != sent {
        return None;
    }
    let filler = if revision.keeps(Quirk::ZerosInSnapshots) { 0 } else { Snapshot::FILLER };
    let mut file = Snapshot::decode(state)?.to_saved_file(filler);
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

/// Reads the database in a file, with or without a hash, and records what is wrong with it.
///
/// # Errors
/// If the database is damaged.
pub fn open(process: &Process, file: &[u8]) -> Result<Snapshot, Damage> {
    let database = database(file);
    // What a member has sent to a real client has a hash, but no unused pages.
    let as_sent = || Snapshot::decode(database).filter(|_| file[database.len()..] == hash(database));

    Snapshot::from_file(database).or_else(|damage| as_sent().ok_or(damage)).inspect_err(|_| {
        process.record_fact(|| match Snapshot::begins_like_database(file) {
            true => UnreadableSnapshot::Damaged,
            false if file.starts_with(&shell::GZIP_MAGIC) => UnreadableSnapshot::Compressed,
            false => UnreadableSnapshot::OtherFile,
        });
    })
}
