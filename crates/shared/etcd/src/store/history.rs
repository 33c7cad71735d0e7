//! The history of a key.

use super::{Record, Store};

impl Store {
    /// All kept versions of all keys, oldest first.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.log.iter()
    }

    /// The kept versions from a revision on, oldest first.
    pub fn records_since(&self, revision: i64) -> impl Iterator<Item = &Record> {
        self.log.since(revision)
    }

    /// The kept versions of a key, including deletions, newest first. Returns at most `limit`, and the number of older
    /// ones.
    pub fn history(&self, key: &[u8], limit: usize) -> (Vec<Record>, usize) {
        let Some(versions) = self.index.get(&self.log, key) else { return (Vec::new(), 0) };
        let mut all = versions.iter();
        let newest = all.by_ref().take(limit).cloned().collect();
        (newest, all.count())
    }
}
