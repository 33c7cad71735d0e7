//! Lists, reads and writes sessions, wherever they are at the moment: in the database, in the outbox, or left by a page.

use super::attempts::Ticks;
use super::kinds::edits;
use super::merge::{self, Merge};
use super::outbox::{self, Posted};
use super::tables::{Tables, Transaction, Trouble};
use super::{Browser, Draft, Entry, Kind, Records, Remark, Store, Written};
use crate::session::{self, Course};
use protocol::Digest;
use std::rc::Rc;

/// The number of inputs from which the browser is asked to keep the data, which some browsers ask the learner.
const WORTH_KEEPING: u32 = 20;

impl<B: Browser> Store<B> {
    /// The entries in the database.
    pub(super) async fn stored_entries(&self) -> Result<Vec<Entry>, Trouble> {
        Ok(Tables(self.browser.begin(false).await?).rows().await?.into_iter().map(|row| row.entry).collect())
    }

    /// A session as the database has it.
    pub(super) async fn stored_session(&self, id: &str) -> Result<Option<Draft>, Trouble> {
        let tables = Tables(self.browser.begin(false).await?);
        let Some(row) = tables.row(id).await? else { return Ok(None) };
        tables.read(&row).await.map(Some)
    }

    /// All entries, the latest first, and why those of the database are missing, if they are.
    pub async fn list(&self) -> (Vec<Entry>, Option<Trouble>) {
        let stored = self.stored_entries().await;
        let (trouble, mut all) = (stored.as_ref().err().copied(), stored.unwrap_or_default());
        for draft in self.unwritten() {
            match all.iter_mut().find(|entry| entry.id == draft.entry.id) {
                Some(entry) => *entry = Entry { name: std::mem::take(&mut entry.name), ..draft.entry },
                None => all.push(draft.entry),
            }
        }
        all.sort_unstable_by_key(|entry| std::cmp::Reverse(entry.changed_at));
        (all, trouble)
    }

    /// The latest state of a session, if there is one.
    pub async fn session(&self, id: &str) -> Result<Option<Draft>, Trouble> {
        if let Some(own) = self.posted(id) {
            return Ok(Some(own));
        }
        let stored = self.stored_session(id).await;
        let replaces =
            |draft: &Draft| stored.iter().flatten().all(|old| merge::of(draft, &old.entry) == Merge::Replace);
        let left = self.unwritten().into_iter().filter(|draft| draft.entry.id == id && replaces(draft));
        left.max_by_key(|draft| draft.entry.changed_at).map_or(stored, |left| Ok(Some(left)))
    }

    /// Takes what other pages have left into the outbox.
    pub async fn collect(&self) {
        let is_there = |key: &String| self.browser.get(key).is_some();
        self.outbox.borrow_mut().retain(|one| one.is_own || one.keys.iter().any(is_there));
        for key in [outbox::WHOLE, outbox::TAIL].into_iter().flat_map(|prefix| self.browser.keys(prefix)) {
            let is_known = self.outbox.borrow().iter().any(|one| one.keys.contains(&key));
            let value = self.browser.get(&key).filter(|_| !is_known);
            let Some((header, text)) = value.as_deref().and_then(outbox::from_value) else { continue };

            let left = match header.base.filter(|_| key.starts_with(outbox::TAIL)) {
                None => Ok(Some(Draft::of_text(header.entry, text, header.base))),
                Some(base) => self.complete(header.entry, base, text).await,
            };
            match left {
                Ok(Some(draft)) => {
                    let draft = self.with_inherited_disks(draft).await;
                    self.adopt(self.rebase(draft, header.unacknowledged).await, key);
                }
                // The learner has deleted the session.
                Ok(None) => self.browser.remove(&key),
                Err(_) => {}
            }
        }
    }

    /// Bases a draft on the last write of its page, if that was committed. It would otherwise look like another tab's.
    async fn rebase(&self, mut draft: Draft, unacknowledged: Option<Digest>) -> Draft {
        if let Some(digest) = unacknowledged
            && let Ok(entries) = self.stored_entries().await
            && entries.iter().any(|stored| stored.id == draft.entry.id && stored.digest == digest)
        {
            draft.base = Some(digest);
        }
        draft
    }

    /// Puts the inputs up to `base` before the tail of a session. If a tab has gone back meanwhile, a copy has them.
    async fn complete(&self, entry: Entry, base: Digest, tail: &str) -> Result<Option<Draft>, Trouble> {
        let mut session = session::from_text(tail).map_err(|_| Trouble::Damaged)?;
        let others = self.stored_entries().await?.into_iter().map(|other| other.id).filter(|id| *id != entry.id);
        for id in [entry.id.clone()].into_iter().chain(others) {
            if let Some(Draft { course: Ok(stored), .. }) = self.stored_session(&id).await?
                && let Some(inputs) = stored.inputs_at(base)
            {
                session.log = [&stored.session().log[..inputs], &session.log].concat();
                return Ok(Some(Draft::of(entry.clone(), Course::of(session), Some(base))));
            }
        }
        Ok(None)
    }

    /// Writes the outbox, and tells `note` the result for each draft of this page. What fails stays in the outbox.
    /// Only one task may do so at a time.
    pub async fn flush(&self, note: &dyn Fn(&Entry, &Written)) -> Result<(), Trouble> {
        self.flush_records();
        let posted = self.outbox.borrow().clone();
        for goes_back in [false, true] {
            let mut result = Ok(());
            for one in posted.iter().filter(|one| one.goes_back == goes_back) {
                self.writing.replace(one.is_own.then(|| Rc::clone(&one.draft)));
                let written = self.write(&one.draft).await;
                self.writing.take();

                result = result.and(written.map(|written| self.settle(one, &written, note)));
            }
            result?;
        }
        Ok(())
    }

    /// Takes a written draft out of the outbox, where a later state may have taken its place.
    fn settle(&self, posted: &Posted, written: &Written, note: &dyn Fn(&Entry, &Written)) {
        self.discard(&|one| Rc::ptr_eq(&one.draft, &posted.draft));
        if posted.is_own {
            for later in self.outbox.borrow_mut().iter_mut() {
                if later.is_own && later.draft.entry.id == posted.draft.entry.id {
                    let later = Rc::make_mut(&mut later.draft);
                    written.apply(&posted.draft.entry, &mut later.entry, &mut later.base);
                }
            }
            note(&posted.draft.entry, written);
        }
    }

    fn discard(&self, which: &dyn Fn(&Posted) -> bool) {
        let mut outbox = self.outbox.borrow_mut();
        outbox.iter().filter(|one| which(one)).flat_map(|one| &one.keys).for_each(|key| self.browser.remove(key));
        outbox.retain(|one| !which(one));
    }

    /// Stores a session, without ever replacing inputs of another tab.
    pub(super) async fn write(&self, draft: &Draft) -> Result<Written, Trouble> {
        if let Ok(written) = self.try_write(draft.clone()).await {
            return Ok(written);
        }
        self.browser.make_room().await;
        match self.try_write(draft.clone()).await {
            // The log alone may still have room.
            Err(_) if draft.disks.is_some() => self.try_write(Draft { disks: None, ..draft.clone() }).await,
            result => result,
        }
    }

    async fn try_write(&self, mut draft: Draft) -> Result<Written, Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        let (mut replaced, mut written) = (tables.row(&draft.entry.id).await?, Written::Stored);
        if let Some(row) = &replaced {
            draft.entry.name.clone_from(&row.entry.name);
            match merge::of(&draft, &row.entry) {
                Merge::Replace if row.entry.digest == draft.entry.digest => {
                    draft.entry.changed_at = row.entry.changed_at
                }
                Merge::Replace => {}
                Merge::Skip => return Ok(Written::Outdated),
                Merge::KeepBoth => {
                    if tables.read(row).await.is_ok_and(|stored| stored.continues(draft.entry.digest)) {
                        return Ok(Written::Outdated);
                    }
                    draft.entry.id = self.browser.new_id();
                    draft.entry.name = Remark::Copy.add_to(&draft.entry.name);
                    (replaced, written) = (None, Written::Copied(draft.entry.clone()));
                }
            }
        }
        let was_worth_keeping = replaced.as_ref().is_some_and(|row| row.entry.inputs >= WORTH_KEEPING);
        tables.write(&draft, replaced).await?;
        tables.write_disks(&draft).await?;
        tables.0.commit().await?;
        if draft.entry.inputs >= WORTH_KEEPING && !was_worth_keeping {
            self.browser.persist();
        }
        Ok(written)
    }

    /// Renames a session that is in the database.
    pub async fn rename(&self, id: &str, name: String) -> Result<(), Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        let mut row = tables.row(id).await?.ok_or(Trouble::Refused)?;
        row.entry.name = name;
        tables.put_row(&row).await?;
        tables.0.commit().await
    }

    /// Deletes a session with its unsaved edits, and the files that no other session has. Its done steps stay done.
    pub async fn delete(&self, id: &str) -> Result<(), Trouble> {
        let entry = self.list().await.0.into_iter().find(|entry| entry.id == id);
        if let Some((entry, head)) = entry.zip(self.head(id).await.ok().flatten()) {
            self.carry(Ticks::of(&entry, &head).as_slice());
        }

        self.discard(&|one| one.draft.entry.id == id);
        self.set_record(Kind::Edits, edits::without(&self.record(Kind::Edits), id));
        let tables = Tables(self.browser.begin(true).await?);
        tables.delete(id).await?;
        tables.0.commit().await
    }
}
