//! Writes sessions to the library, and reads the one that the page waits for. A draft stays in the outbox until it is
//! written, so a failed write loses nothing while the page is open.

use super::keeper::{Keeper, Standing};
use super::{Inner, Notice, Offer, WorldLink};
use crate::base::{dom, storage};
use crate::link::library::{self, Draft, Written, heads};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::{UpdateValue, WithValue};
use wasm_bindgen_futures::spawn_local;

/// The pause between two writes in milliseconds. Each writes the whole log, so quick inputs are written together.
const PAUSE: u32 = 300;

/// The drafts that are not written yet, oldest first, each with its key if it is also in `localStorage`.
#[derive(Default)]
pub struct Outbox {
    drafts: Vec<(Draft, Option<String>)>,
    /// Whether the current session has changed since its last draft.
    is_outdated: bool,
    is_writing: bool,
}

impl Outbox {
    /// Adds a draft in place of an older one that this page has made of the same session.
    pub fn add(&mut self, draft: Draft) {
        self.drafts.retain(|(other, key)| other.entry.id != draft.entry.id || key.is_some());
        self.drafts.push((draft, None));
    }

    /// The draft of a session that has the most inputs, or the latest of this page.
    fn find(&self, id: &str) -> Option<Draft> {
        let own = self.drafts.iter().filter(|(draft, _)| draft.entry.id == id);
        own.max_by_key(|(draft, key)| (key.is_none(), draft.entry.inputs)).map(|(draft, _)| draft.clone())
    }
}

impl Inner {
    /// Puts the current session into the outbox.
    pub(super) fn post(&mut self) {
        self.outbox.is_outdated = false;
        self.keeper.draft().into_iter().for_each(|draft| self.outbox.add(draft));
    }

    /// Notes the result of a write. Returns whether the current session has become a copy.
    fn note(&mut self, (draft, key): &(Draft, Option<String>), written: &Written) -> bool {
        self.outbox.drafts.retain(|(other, other_key)| other != draft || other_key != key);
        if let Some(key) = key {
            storage::remove(key);
            return false;
        }
        let copy = match written {
            Written::Outdated => return false,
            Written::Stored => None,
            Written::Copied(copy) => Some(copy),
        };
        let is_current = self.keeper.entry.id == draft.entry.id;
        let later = self.outbox.drafts.iter_mut().map(|(later, _)| (&mut later.entry, &mut later.base));
        for (entry, base) in later.chain([(&mut self.keeper.entry, &mut self.keeper.base)]) {
            if entry.id == draft.entry.id {
                *base = Some(draft.entry.digest);
                copy.into_iter().for_each(|copy| (entry.id, entry.name) = (copy.id.clone(), copy.name.clone()));
            }
        }
        is_current && copy.is_some()
    }
}

impl WorldLink {
    /// Takes over what earlier pages and releases have left, and opens the tab's session.
    pub(super) fn restore(self, old: Vec<(heads::Left, Option<String>)>) {
        let mut drafts = heads::left();
        for (left, trouble) in old {
            if let Some(reason) = trouble {
                let text = format!("The stored session could not be read: {reason}. It is kept in Your clusters.");
                self.notice.set(Some(Notice { text, offer: Some(Offer::File(left.0.text.clone())) }));
            }
            drafts.push(left);
        }
        self.inner.update_value(|inner| {
            inner.outbox.drafts.extend(drafts.into_iter().map(|(draft, key)| (draft, Some(key))))
        });
        self.write();
        if let Some(window) = dom::window() {
            dom::listen(&window, "pagehide", move |_: web_sys::Event| self.leave_drafts());
        }
    }

    /// The database may not finish a write of a page that closes, but `localStorage` does.
    fn leave_drafts(self) {
        self.inner.update_value(|inner| {
            inner.post();
            for (draft, key) in inner.outbox.drafts.iter_mut().filter(|(_, key)| key.is_none()) {
                *key = heads::leave(draft);
            }
        });
        self.write();
    }

    /// Stores the current session soon.
    pub(super) fn store_soon(self) {
        self.inner.update_value(|inner| inner.outbox.is_outdated = true);
        self.write();
    }

    /// Waits until the current session is written, or has failed to be.
    pub async fn saved(self) {
        self.store_soon();
        while self.inner.with_value(|inner| inner.outbox.is_writing) {
            TimeoutFuture::new(20).await;
        }
    }

    /// Empties the outbox, and then reads an awaited session. One task does so at a time.
    pub(super) fn write(self) {
        if self.inner.try_update_value(|inner| std::mem::replace(&mut inner.outbox.is_writing, true)) != Some(false) {
            return;
        }
        spawn_local(async move {
            loop {
                self.write_all().await;
                self.read_awaited().await;
                let state = |inner: &Inner| (inner.keeper.standing == Standing::Awaited, inner.outbox.is_outdated);
                match self.inner.with_value(state) {
                    (true, _) => {}
                    (false, true) => TimeoutFuture::new(PAUSE).await,
                    (false, false) => return self.inner.update_value(|inner| inner.outbox.is_writing = false),
                }
            }
        });
    }

    async fn write_all(self) {
        self.inner.update_value(|inner| {
            if inner.outbox.is_outdated {
                inner.post();
            }
        });
        let drafts = self.inner.with_value(|inner| inner.outbox.drafts.clone());
        if drafts.is_empty() || !storage::is_lasting() {
            return;
        }
        let mut trouble = None;
        for posted in drafts {
            match library::write(posted.0.clone()).await {
                Ok(written) if self.inner.try_update_value(|inner| inner.note(&posted, &written)) == Some(true) => {
                    self.inner.with_value(|inner| inner.keeper.write_head(inner.first));
                    let text = "Another tab has also continued this cluster. Both are kept: this one is now a copy in Your clusters.";
                    self.notice.set(Some(Notice { text: text.to_owned(), offer: None }));
                }
                Ok(_) => {}
                Err(reason) => trouble = Some(reason),
            }
        }
        if self.unsaved.with_untracked(|shown| *shown != trouble) {
            self.unsaved.set(trouble);
        }
    }

    async fn read_awaited(self) {
        let awaited =
            |inner: &Inner| (inner.keeper.standing == Standing::Awaited).then(|| inner.keeper.entry.id.clone());
        let Some(id) = self.inner.with_value(awaited) else { return };
        let found = match self.inner.with_value(|inner| inner.outbox.find(&id)) {
            None if storage::is_lasting() => library::read(&id).await,
            draft => Ok(draft),
        };
        // The learner may have opened another one meanwhile.
        if self.inner.with_value(awaited) != Some(id) {
            return;
        }
        let found = found.and_then(|draft| draft.as_ref().map(Keeper::of_draft).transpose());
        let was_stored = self.entry().inputs > 0;
        if let Some(reason) = found.as_ref().err().filter(|_| was_stored) {
            let text = format!(
                "The stored session could not be read: {reason}. It is unchanged, and this cluster starts anew."
            );
            self.notice.set(Some(Notice { text, offer: None }));
        }
        self.inner.update_value(|inner| match found {
            Ok(Some(keeper)) => inner.keeper = keeper,
            // The write of a session with another beginning keeps both.
            _ => inner.keeper.standing = Standing::Current,
        });
        self.restored.update(|count| *count += 1);
        if self.inner.try_update_value(|inner| std::mem::take(&mut inner.waits_for_session)) == Some(true) {
            self.start_session();
        }
    }

    /// Whether the session can store an input.
    pub fn has_room_for(self, input: &protocol::Input) -> bool {
        self.inner
            .with_value(|inner| inner.keeper.record.has_room_for(&protocol::Logged { at: 0, input: input.clone() }))
    }

    /// The sessions that are not written, as files.
    pub fn unsaved_texts(self) -> Vec<std::sync::Arc<str>> {
        self.inner.update_value(Inner::post);
        self.inner.with_value(|inner| inner.outbox.drafts.iter().map(|(draft, _)| draft.text.clone()).collect())
    }
}
