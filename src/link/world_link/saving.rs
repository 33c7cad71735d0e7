//! Keeps the current session and the store in step. One task does so, in rounds: it gets the lock of the session, writes
//! the outbox, and reads the session if the page waits for it.

use super::keeper::{Keeper, Role, Standing};
use super::{Inner, Notice, WorldLink};
use crate::link::store::{self, Draft, Entry, Written, locks, locks::Claim};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::{UpdateValue, WithValue};
use std::{pin::Pin, rc::Rc};
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// The pause between two rounds in milliseconds, so that quick inputs are written together.
const PAUSE: u32 = 300;
/// How many pauses the first command gets once its code has arrived.
const ANSWERING: u32 = 2;

/// The state of the task.
#[derive(Default)]
pub struct Saving {
    /// Whether anything has changed since the last round began.
    is_due: bool,
    is_running: bool,
    /// The number of rounds that have begun.
    rounds: u64,
    /// Incremented when the page turns to another session, which outdates what a round has found.
    pub switches: u64,
    /// The lock that this page has, with the id of its session.
    lock: Option<(String, locks::Lock)>,
}

/// What a round has found out about the session that the page has claimed.
struct Found {
    is_writer: bool,
    stored: Result<Option<Draft>, String>,
}

type Round = Pin<Box<dyn Future<Output = Found>>>;

// A visit that stores nothing never loads this part.
#[wasm_split(library, fallible)]
fn begin_exchange(world: WorldLink, id: String, claim: Option<Claim>) -> Result<Round, SplitLoaderError> {
    Ok(Box::pin(world.exchange(id, claim)))
}

impl Inner {
    /// Puts the current session into the outbox, unless another tab writes it.
    pub(super) fn post(&self) {
        if let Some(draft) = self.keeper.draft().filter(|_| self.keeper.may_write()) {
            store::get().post(draft);
        }
    }
}

impl WorldLink {
    /// Opens the tab's session, and stores it from now on.
    pub(super) fn restore(self) {
        store::guard(move || {
            self.inner.with_value(Inner::post);
            self.store_soon();
        });
        self.store_soon();
    }

    /// Waits until the current session is written, or has failed to be.
    pub async fn saved(self) {
        let next = self.inner.with_value(|inner| inner.saving.rounds + 1);
        self.store_soon();
        while self.inner.with_value(|inner| inner.saving.is_running && inner.saving.rounds <= next) {
            TimeoutFuture::new(20).await;
        }
    }

    /// Stores the session even without inputs, because something else belongs to it.
    pub fn pin(self) {
        if self.inner.try_update_value(|inner| std::mem::replace(&mut inner.keeper.is_pinned, true)) == Some(false) {
            self.inner.with_value(|inner| inner.keeper.write_head(inner.first));
            self.store_soon();
        }
    }

    /// Has another round begin soon.
    pub(super) fn store_soon(self) {
        let was_running = self.inner.try_update_value(|inner| {
            inner.saving.is_due = true;
            std::mem::replace(&mut inner.saving.is_running, true)
        });
        if was_running != Some(false) {
            return;
        }
        spawn_local(async move {
            loop {
                self.round().await;
                match self.inner.with_value(|inner| (inner.saving.is_due, inner.keeper.role)) {
                    (false, _) => return self.inner.update_value(|inner| inner.saving.is_running = false),
                    (true, Role::Writer) => TimeoutFuture::new(PAUSE).await,
                    (true, _) => {}
                }
            }
        });
    }

    /// Leaves the network to the first command of a new session. If the page closes meanwhile, `store::guard` keeps
    /// its inputs.
    async fn yield_to_first_answer(self) {
        let is_new = |Inner { keeper, saving, .. }: &Inner| {
            saving.lock.is_none() && keeper.role == Role::Unclaimed && keeper.standing == Standing::Current
        };
        let is_loading = || !self.can_answer.get_untracked() && self.phase.get_untracked() == super::Phase::Ready;
        let mut rest = 0;
        while self.inner.with_value(is_new) && (is_loading() || rest > 0) {
            rest = if is_loading() { ANSWERING } else { rest - 1 };
            TimeoutFuture::new(PAUSE).await;
        }
    }

    async fn round(self) {
        self.yield_to_first_answer().await;
        self.inner.update_value(|inner| {
            inner.saving.is_due = false;
            inner.saving.rounds += 1;
            inner.post();
        });
        let wish = move || self.inner.with_value(|inner| (inner.saving.switches, inner.keeper.claim(inner.first)));
        let (id, (switches, claim)) = (self.entry().id, wish());
        let has_lock = self.inner.with_value(|inner| inner.saving.lock.is_some());
        let mut found = Found { is_writer: true, stored: Ok(store::get().posted(&id)) };
        if store::is_lasting() && (claim.is_some() || has_lock || store::get().has_pending()) {
            if let Ok(exchange) = begin_exchange(self, id, claim).await {
                found = exchange.await;
            } else {
                let reason = "the code for storing it could not be loaded".to_owned();
                self.unsaved.set(store::get().has_pending().then(|| reason.clone()));
                found.stored = found.stored.and_then(|posted| posted.map(Some).ok_or(reason));
            }
        }
        if claim.is_some() && wish() == (switches, claim) {
            self.take_found(found);
        }
    }

    async fn exchange(self, id: String, claim: Option<Claim>) -> Found {
        let store = store::get();
        let is_due = |(of, lock): &mut (String, locks::Lock)| *of != id || lock.is_wanted();
        if let Some((of, _lock)) = self.inner.try_update_value(|inner| inner.saving.lock.take_if(is_due)).flatten() {
            self.stand_back(&of);
            // The next writer must find everything, even if the database refuses.
            self.flush().await;
            store.leave();
        }
        let has_lock = move || self.inner.with_value(|inner| inner.saving.lock.is_some());
        if let Some(claim) = claim.filter(|_| !has_lock()) {
            let lock = locks::lock(&format!("session {id}"), claim, Rc::new(move || self.store_soon())).await;
            self.inner.update_value(|inner| inner.saving.lock = lock.map(|lock| (id.clone(), lock)));
        }
        if claim.is_some() || !has_lock() {
            store.collect().await;
        }
        self.flush().await;
        let is_read = self.inner.with_value(|inner| match inner.keeper.role {
            Role::Claiming(_) if inner.saving.lock.is_some() => true,
            _ => inner.keeper.standing == Standing::Awaited,
        });
        let stored = if is_read { store.session(&id).await.map_err(String::from) } else { Ok(None) };
        Found { is_writer: has_lock(), stored }
    }

    async fn flush(self) {
        let trouble = store::get().flush(&|entry, written| self.note(entry, written)).await.err().map(String::from);
        if self.unsaved.with_untracked(|shown| *shown != trouble) {
            self.unsaved.set(trouble);
        }
    }

    /// Notes the result of a write.
    fn note(self, entry: &Entry, written: &Written) {
        if self.entry().id != entry.id {
            return;
        }
        self.inner.update_value(|inner| written.apply(entry, &mut inner.keeper.entry, &mut inner.keeper.base));
        match written {
            Written::Stored => {}
            Written::Outdated => self.stand_back(&entry.id),
            Written::Copied(_) => {
                self.inner.update_value(|inner| {
                    inner.saving.switches += 1;
                    inner.keeper.write_head(inner.first);
                });
                self.set_role(Role::Unclaimed);
                self.store_soon();
                let text = "Another tab has also continued this cluster. Both are kept: this one is now a copy in Your clusters.";
                self.notice.set(Some(Notice { text: text.to_owned(), offer: None }));
            }
        }
    }

    /// Continues with the stored session if the page has waited for it, or if another tab has changed it.
    fn take_found(self, Found { is_writer, stored }: Found) {
        let stored = stored.and_then(|draft| draft.map(Keeper::of_draft).transpose());
        let was_awaited = self.inner.with_value(|inner| inner.keeper.standing == Standing::Awaited);
        if let Some(reason) = stored.as_ref().err().filter(|_| was_awaited && self.entry().inputs > 0) {
            let text = format!(
                "The stored session could not be read: {reason}. It is unchanged, and this cluster starts again."
            );
            self.notice.set(Some(Notice { text, offer: None }));
        }
        let is_replaced =
            self.inner.try_update_value(|inner| inner.keeper.catch_up(stored.ok().flatten())) == Some(true);
        self.set_role(if is_writer { Role::Writer } else { Role::Watcher });
        if was_awaited || is_replaced {
            self.restored.update(|count| *count += 1);
        }
        if is_replaced && !was_awaited {
            self.replay_taken();
        } else if self.inner.try_update_value(|inner| std::mem::take(&mut inner.waits_for_session)) == Some(true) {
            self.start_session();
        }
        self.release_held();
    }

    /// Whether the session can store an input.
    pub fn has_room_for(self, input: &protocol::Input) -> bool {
        self.inner
            .with_value(|inner| inner.keeper.record.has_room_for(&protocol::Logged { at: 0, input: input.clone() }))
    }

    /// The sessions that are not written.
    pub fn unwritten(self) -> Vec<Draft> {
        self.inner.with_value(Inner::post);
        store::get().unwritten()
    }
}
