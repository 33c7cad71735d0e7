//! Cuts lists of records into blobs, so that a change of one record leaves most blobs as they are.

use super::{Blobs, DisksError, Hash, encode, hash};
use crate::files::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The most bytes of a blob.
const BLOB_MAX: usize = 64 << 10;
/// The bounds for the usual size of a page, in bytes. Larger tables get larger pages, to keep the manifest small.
const PAGE_MIN: usize = 8 << 10;
const PAGE_MAX: usize = 32 << 10;
/// The number of pages beyond which they grow.
const PAGES_PER_TABLE: usize = 512;

/// The hashes of blobs that, joined, are a sequence of encoded records. Where they are cut means nothing to a reader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table(pub Vec<Hash>);

impl Table {
    /// Its blobs, joined.
    ///
    /// # Errors
    /// If one of them is missing.
    pub fn join(&self, blobs: &Blobs) -> Result<Vec<u8>, DisksError> {
        let pieces: Option<Vec<&[u8]>> = self.0.iter().map(|hash| Some(&*blobs.get(hash)?.0)).collect();
        Ok(pieces.ok_or(DisksError::Incomplete)?.concat())
    }
}

/// An entry of a table. Cloning it must not copy its content.
pub trait Record: Clone + PartialEq + Serialize {
    /// A digest of what identifies it in its table.
    fn identity(&self) -> u64;

    /// An upper bound for its encoded size, in bytes.
    fn size(&self) -> usize;

    /// Its share of the digest of the work.
    fn work(&self) -> u64 {
        0
    }
}

/// Neighboring records that are encoded together.
struct Page<R> {
    records: Vec<R>,
    table: Table,
    work: u64,
}

/// The pages of the last capture, by the identity of their first record. An unchanged page is not hashed again.
pub struct PageCache<R>(BTreeMap<u64, Vec<Page<R>>>);

impl<R> Default for PageCache<R> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<R: Record> PageCache<R> {
    fn take(&mut self, identity: u64, records: &[R]) -> Option<Page<R>> {
        let pages = self.0.get_mut(&identity)?;
        let position = pages.iter().position(|page| page.records == records)?;
        Some(pages.swap_remove(position))
    }
}

/// Writes the tables of one capture.
pub struct TableWriter<'a, R> {
    stored: &'a BTreeSet<Hash>,
    previous: PageCache<R>,
    current: &'a mut PageCache<R>,
    /// The blobs that are not stored yet.
    pub blobs: Blobs,
}

impl<'a, R: Record> TableWriter<'a, R> {
    /// Begins a capture for a receiver that has the blobs in `stored`.
    pub fn new(stored: &'a BTreeSet<Hash>, cache: &'a mut PageCache<R>) -> Self {
        Self { stored, previous: std::mem::take(cache), current: cache, blobs: Blobs::new() }
    }

    /// Returns the table of these records, and the sum of their [`Record::work`].
    pub fn write(&mut self, mut records: &[R]) -> (Table, u64) {
        let total: usize = records.iter().map(R::size).filter(|size| *size < PAGE_MAX).sum();
        let page_size = (total / PAGES_PER_TABLE).next_power_of_two().clamp(PAGE_MIN, PAGE_MAX);
        let mut table = Table::default();
        let mut work = 0_u64;

        while let Some(identity) = records.first().map(R::identity) {
            let (head, rest) = records.split_at(page_length(records, page_size));
            let page = self.page(identity, head);
            table.0.extend(&page.table.0);
            work = work.wrapping_add(page.work);
            self.current.0.entry(identity).or_default().push(page);
            records = rest;
        }
        (table, work)
    }

    /// Returns the table of plain bytes.
    pub fn write_bytes(&mut self, bytes: &[u8]) -> Table {
        let write = |piece: &[u8]| {
            let name = hash(piece);
            if !self.has(&name) {
                self.blobs.insert(name, Bytes(piece.into()));
            }
            name
        };
        Table(bytes.chunks(BLOB_MAX).map(write).collect())
    }

    fn page(&mut self, identity: u64, records: &[R]) -> Page<R> {
        let cached = self.current.take(identity, records).or_else(|| self.previous.take(identity, records));
        if let Some(page) = cached.filter(|page| page.table.0.iter().all(|hash| self.has(hash))) {
            return page;
        }

        let bytes = records.iter().map(encode).reduce(|mut bytes, next| {
            bytes.extend(next);
            bytes
        });
        let table = self.write_bytes(&bytes.unwrap_or_default());
        Page { records: records.to_vec(), table, work: records.iter().map(R::work).fold(0, u64::wrapping_add) }
    }

    fn has(&self, hash: &Hash) -> bool {
        self.stored.contains(hash) || self.blobs.contains_key(hash)
    }
}

/// The number of records in the first page. A record ends a page with a chance in proportion to its size, drawn from
/// its identity, so the same records end pages after an insertion.
fn page_length<R: Record>(records: &[R], page_size: usize) -> usize {
    let mut filled = 0;
    for (position, record) in records.iter().enumerate() {
        filled += record.size();
        if position > 0 && filled > page_size + PAGE_MAX / 2 {
            return position;
        }
        if record.identity() % (page_size as u64 - 1) < record.size() as u64 {
            return position + 1;
        }
    }
    records.len()
}
