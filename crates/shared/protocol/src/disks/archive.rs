//! A manifest with all its blobs, and the session that starts from them.

use super::{
    Blobs, DISKS_MAX, Disks, DisksError, FileRecord, FileSystem, PageCache, Record, Table, TableWriter, Work, encode,
    hash,
};
use crate::{Input, Logged, SESSION_LIMITS, SESSION_VERSION, Session, files::Bytes};
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;

/// The most bytes of all tables. A manifest can name a blob many times, as the members of a cluster do.
const EXPANDED_MAX: usize = 8 * DISKS_MAX;

/// Disks whose blobs are complete and match their hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Archive {
    pub disks: Disks,
    blobs: Blobs,
}

impl Archive {
    /// Joins a manifest with its blobs, in any order. Other blobs are dropped.
    ///
    /// # Errors
    /// If a blob is missing or changed, or the disks exceed a limit.
    pub fn new(disks: Disks, blobs: impl IntoIterator<Item = Bytes>) -> Result<Self, DisksError> {
        let wanted = disks.hashes();
        let named = blobs.into_iter().map(|blob| (hash(&blob.0), blob));
        let blobs: Blobs = named.filter(|(hash, _)| wanted.contains(hash)).collect();
        if blobs.len() < wanted.len() {
            return Err(DisksError::Incomplete);
        }
        if disks.now > SESSION_LIMITS.now {
            return Err(DisksError::Damaged);
        }

        let size = |table: &Table| table.0.iter().map(|hash| blobs[hash].0.len() as u64).sum::<u64>();
        let files: u64 = disks.file_systems.iter().map(|system| size(&system.files)).sum();
        let keys: u64 = disks.members.iter().map(|member| size(&member.state) + size(&member.keys)).sum();
        if files > DISKS_MAX as u64 || keys > EXPANDED_MAX as u64 {
            return Err(DisksError::TooLarge);
        }
        Ok(Self { disks, blobs })
    }

    /// The stored form: the manifest and the list of blobs.
    pub fn to_bytes(&self) -> Vec<u8> {
        encode(&(Bytes(self.disks.to_bytes().into()), self.blobs.values().collect::<Vec<_>>()))
    }

    /// Reads the stored form from untrusted bytes.
    ///
    /// # Errors
    /// Like [`Disks::read`] and [`Archive::new`].
    pub fn read(bytes: &[u8]) -> Result<Self, DisksError> {
        let (manifest, blobs): (&[u8], Vec<Bytes>) = postcard::from_bytes(bytes).map_err(|_| DisksError::Damaged)?;
        Self::new(Disks::read(manifest)?, blobs)
    }

    /// The files of one of its file systems, with their contents.
    ///
    /// # Errors
    /// If a record is invalid.
    pub fn files(&self, system: &FileSystem) -> Result<Vec<FileRecord>, DisksError> {
        let files: Vec<FileRecord> = self.records(&system.files)?;
        let is_valid = files.iter().all(FileRecord::is_valid) && files.is_sorted_by(|one, next| one.path < next.path);
        if is_valid { Ok(files) } else { Err(DisksError::Damaged) }
    }

    /// Its work by this build's rule for files. Release 0.11 and earlier have also counted kubectl's cache.
    ///
    /// # Errors
    /// If a record is invalid.
    pub fn work(&self) -> Result<Work, DisksError> {
        let mut files = 0_u64;
        for system in &self.disks.file_systems {
            files = self.files(system)?.iter().map(Record::work).fold(files, u64::wrapping_add);
        }
        Ok(Work { files, ..self.disks.work })
    }

    /// The records of one of its tables.
    ///
    /// # Errors
    /// If the table holds something else.
    pub fn records<R: DeserializeOwned>(&self, table: &Table) -> Result<Vec<R>, DisksError> {
        let bytes = self.bytes(table)?;
        let mut rest = bytes.as_slice();
        let mut records = Vec::new();

        while !rest.is_empty() {
            let (record, after) = postcard::take_from_bytes(rest).map_err(|_| DisksError::Damaged)?;
            records.push(record);
            rest = after;
        }
        Ok(records)
    }

    /// The blobs of one of its tables, joined.
    ///
    /// # Errors
    /// If the table is not one of its own.
    pub fn bytes(&self, table: &Table) -> Result<Vec<u8>, DisksError> {
        table.join(&self.blobs)
    }

    /// The files of the console's machine.
    ///
    /// # Errors
    /// If there is no machine, or a record is invalid.
    pub fn console_files(&self) -> Result<Vec<FileRecord>, DisksError> {
        self.files(self.disks.file_systems.first().ok_or(DisksError::Damaged)?)
    }

    /// The same disks with other files on the console's machine. No blob keeps what they lack.
    ///
    /// # Errors
    /// If there is no machine, or the disks exceed a limit.
    pub fn with_console_files(mut self, files: &[FileRecord]) -> Result<Self, DisksError> {
        let (stored, mut cache) = (BTreeSet::new(), PageCache::default());
        let mut writer = TableWriter::new(&stored, &mut cache);
        let (table, _) = writer.write(files);

        self.disks.file_systems.first_mut().ok_or(DisksError::Damaged)?.files = table;
        Self::new(self.disks, self.blobs.into_values().chain(writer.blobs.into_values()))
    }
}

impl Session {
    /// A session of the same world and lab as `old`, whose log begins with these disks. Its clock continues from theirs.
    pub fn from_disks(old: &Self, archive: &Archive) -> Self {
        let now = archive.disks.now;
        Self {
            version: SESSION_VERSION,
            log: vec![Logged { at: now, input: Input::Disks(Bytes(archive.to_bytes().into())) }],
            now,
            lab: old.lab.clone(),
            more: old.more.clone(),
            ..Self::fresh(old.seed, old.setup)
        }
    }

    /// The encoded [`Archive`] with which its log begins.
    pub fn first_disks(&self) -> Option<&Bytes> {
        match &self.log.first()?.input {
            Input::Disks(archive) => Some(archive),
            _ => None,
        }
    }
}
