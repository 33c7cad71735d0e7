//! The disks of a session in the database: a header, and each blob under its hash. All their keys in [`Table::Files`]
//! begin with the session's id, so that one request reads or deletes them.

use super::attempts::Ticks;
use super::snapshot::{Header, Snapshot};
use super::tables::{Table, Tables, Transaction, Trouble};
use super::{Browser, Draft, Origin, Store};
use crate::provenance::BootReason;
use crate::session::Course;
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::disks::Hash;
use std::sync::Arc;

/// It comes before the keys of the blobs. No hash of a dropped file has a space.
fn header_key(id: &str) -> String {
    format!("disks {} {id} ", id.len())
}

fn blob_key(id: &str, hash: &Hash) -> String {
    header_key(id) + &STANDARD.encode(hash)
}

/// It comes after the keys of the blobs.
fn end_key(id: &str) -> String {
    header_key(id) + "~"
}

/// Its key in [`Table::Users`]. Among the blobs, earlier releases would take it for one.
fn size_key(id: &str) -> String {
    format!("size {id}")
}

impl<T: Transaction> Tables<T> {
    /// The bytes of a session's disks.
    pub async fn disks_size(&self, id: &str) -> Result<u64, Trouble> {
        if let Some(size) = self.get(Table::Users, &size_key(id)).await?.and_then(|bytes| bytes.try_into().ok()) {
            return Ok(u64::from_le_bytes(size));
        }

        // Earlier releases have not noted it.
        let values = self.0.values(Table::Files, Some([&header_key(id), &end_key(id)])).await?;
        Ok(values.iter().map(|value| value.len() as u64).sum())
    }

    async fn read_disks(&self, id: &str) -> Result<Option<Snapshot>, Trouble> {
        let values = self.0.values(Table::Files, Some([&header_key(id), &end_key(id)])).await?;
        if values.is_empty() {
            return Ok(None);
        }
        Snapshot::from_values(values).map(Some).ok_or(Trouble::Damaged)
    }

    pub async fn delete_disks(&self, id: &str) -> Result<(), Trouble> {
        self.0.delete(Table::Users, [&size_key(id), &size_key(id)]).await?;
        self.0.delete(Table::Files, [&header_key(id), &end_key(id)]).await
    }

    /// Writes the blobs of a draft that are new, and deletes those that it no longer uses.
    pub async fn write_disks(&self, draft: &Draft) -> Result<(), Trouble> {
        let Ok(course) = &draft.course else { return Ok(()) };
        let id = &draft.entry.id;
        let stored = self.get(Table::Files, &header_key(id)).await?.and_then(|bytes| Header::from_bytes(&bytes));

        let Some(new) = draft.disks.as_ref().filter(|disks| disks.header.fits(course)) else {
            let are_outdated = stored.is_some_and(|stored| !stored.fits(course));
            return if are_outdated { self.delete_disks(id).await } else { Ok(()) };
        };
        if stored.as_ref() == Some(&new.header) {
            return Ok(());
        }

        let mut unused = stored.and_then(|stored| stored.hashes()).unwrap_or_default();
        if unused.is_empty() {
            // A damaged header may have left blobs behind.
            self.delete_disks(id).await?;
        }
        for (hash, blob) in &new.blobs {
            if !unused.remove(hash) {
                self.0.put(Table::Files, &blob_key(id, hash), &blob.0).await?;
            }
        }
        for key in unused.iter().map(|hash| blob_key(id, hash)) {
            self.0.delete(Table::Files, [&key, &key]).await?;
        }

        let header = new.header.to_bytes();
        let size = header.len() + new.blobs.values().map(|blob| blob.0.len()).sum::<usize>();
        self.0.put(Table::Users, &size_key(id), &(size as u64).to_le_bytes()).await?;
        self.0.put(Table::Files, &header_key(id), &header).await
    }
}

impl<B: Browser> Store<B> {
    /// The latest disks of a session; `None` if it has none.
    pub async fn disks(&self, id: &str) -> Result<Option<Arc<Snapshot>>, Trouble> {
        if let Some(unwritten) = self.posted(id).and_then(|draft| draft.disks) {
            return Ok(Some(unwritten));
        }
        Ok(Tables(self.browser.begin(false).await?).read_disks(id).await?.map(Arc::new))
    }

    /// Like [`Self::session`], with its disks. If either the log or the disks are damaged, the other replaces them.
    pub async fn open(&self, id: &str) -> Result<Option<Draft>, Trouble> {
        let mut draft = match self.session(id).await {
            Ok(Some(draft)) => draft,
            Err(Trouble::Damaged) => return self.replace_damaged_log(id).await.map(Some),
            other => return other,
        };

        // An open tab of an earlier release only stores its ticks here.
        self.carry(Ticks::of_draft(&draft).as_slice());

        match self.disks(id).await {
            Ok(disks) => draft.disks = disks,
            // A write would otherwise rely on the damaged blob. If this fails, the next page tries again.
            Err(Trouble::Damaged) => _ = self.discard_disks(id).await,
            Err(_) => {}
        }
        Ok(Some(draft))
    }

    async fn discard_disks(&self, id: &str) -> Result<(), Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        tables.delete_disks(id).await?;
        tables.0.commit().await
    }

    /// Begins a new log with the disks. What is left of the old one becomes an entry that can be downloaded.
    async fn replace_damaged_log(&self, id: &str) -> Result<Draft, Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        let row = tables.row(id).await?.ok_or(Trouble::Damaged)?;
        match tables.read(&row).await {
            Err(Trouble::Damaged) => {}
            // Another tab was faster.
            other => return other,
        }

        let disks = tables.read_disks(id).await?.ok_or(Trouble::Damaged)?;
        let is_complete = disks.header.digest == row.entry.digest;
        let head = disks.head().ok_or(Trouble::Damaged)?;
        let session = disks.boot(&head, BootReason::DamagedLog, is_complete, self.browser.build());
        let course = Course::of(session.ok_or(Trouble::Damaged)?);
        let draft = Draft::of(row.entry.clone(), Arc::clone(&course), Some(course.digest()));

        let pieces = tables.pieces(id).await?;
        let remains: String = pieces.iter().map(|piece| format!("piece {}\n", STANDARD.encode(piece))).collect();
        let entry = self.new_entry(format!("{} (damaged)", row.entry.name), Origin::Damaged);
        tables.write(&Draft::of_text(entry, &remains, None), None).await?;

        tables.write(&draft, None).await?;
        tables.0.commit().await?;
        Ok(draft)
    }
}
