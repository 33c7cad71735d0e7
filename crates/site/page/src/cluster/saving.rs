//! Keeps the current session and the store in step. One task does so, in rounds:
//!
//! 1. [`Cluster::begin_round`] says what the round is about.
//! 2. If it needs the database, [`exchange`] gets the session's lock, writes the outbox, and reads the session if the page
//!    waits for it.
//! 3. [`Cluster::end_round`] takes the result, and says whether another round follows.

use super::attempt::Absorbed;
use super::carried::{Heir, Offer};
use super::keeper::{Keeper, Role, Standing};
use super::worker::Worker;
use super::{Claim, Cluster, Effect, Phase, wording};
use crate::store::{Browser, Draft, Entry, Written};

/// The state of the task.
#[derive(Default)]
pub(super) struct Saving {
    /// Whether anything has changed since the last round began.
    is_due: bool,
    is_running: bool,
    /// The number of rounds that have ended, and whether one is under way.
    rounds: u64,
    is_in_round: bool,
    /// Incremented when the page turns to another session, which outdates what a round has found.
    pub switches: u64,
    /// The id of the session whose lock this page has.
    locked: Option<String>,
    pub absorbed: Vec<Absorbed>,
}

/// One round, with what it has found out so far.
pub struct Round {
    /// Whether it has to go through [`exchange`].
    pub needs_database: bool,
    id: String,
    claim: Option<Claim>,
    switches: u64,
    is_writer: bool,
    stored: Result<Option<Draft>, String>,
    /// The chapter that waits for the carried file, if one does, and what the earlier chapters have.
    heir: Option<Heir>,
    offer: Offer,
}

/// What the task does after a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    End,
    Round,
    /// Another round after a moment, so that quick inputs are written together.
    RoundAfterPause,
}

/// See [`Cluster::save`].
#[derive(Clone, Copy)]
pub struct Receipt(u64);

/// The tab around a [`Cluster`], as the task sees it. Other events happen whenever the task waits.
#[expect(async_fn_in_trait, reason = "a page has one thread")]
pub trait Tab<'store, B> {
    /// Calls a function with the cluster, and carries out the effects.
    fn with<T>(&self, event: impl FnOnce(&mut Cluster<'store, B>) -> T) -> T;
    /// Asks for the lock of a session, and returns whether the tab has got it. When another tab wants that lock, call
    /// [`Cluster::store_soon`].
    async fn lock(&self, id: &str, claim: Claim) -> bool;
    /// Whether another tab has asked for the lock, or has already taken it.
    fn is_lock_wanted(&self) -> bool;
    fn unlock(&self);
}

/// The part of a round that needs locks and the database.
pub async fn exchange<'store, B: Browser + 'store>(tab: &impl Tab<'store, B>, round: &mut Round) {
    let store = tab.with(|cluster| cluster.store);
    tab.with(Cluster::keep_disks);
    let flush = async || {
        let result = store.flush(&|entry, written| tab.with(|cluster| cluster.note_write(entry, written))).await;
        tab.with(|cluster| cluster.state.unsaved = result.err().map(String::from));
    };

    let mut locked = tab.with(|cluster| cluster.saving.locked.clone());
    if let Some(id) = locked.take_if(|id| *id != round.id || tab.is_lock_wanted()) {
        tab.with(|cluster| cluster.stand_back(&id));
        // The next writer must find everything, even if the database refuses.
        flush().await;
        store.leave();
        tab.unlock();
    }
    if let Some(claim) = round.claim.filter(|_| locked.is_none()) {
        locked = tab.lock(&round.id, claim).await.then(|| round.id.clone());
    }
    round.is_writer = locked.is_some();
    tab.with(|cluster| cluster.saving.locked = locked);

    if round.claim.is_some() || !round.is_writer {
        store.collect().await;
    }
    flush().await;

    // Until everything is written, a copy may be all that is left of an attempt.
    while let Some(absorbed) = tab.with(|cluster| cluster.saving.absorbed.pop_if(|_| store.unwritten().is_empty())) {
        // A copy that stays does no harm.
        _ = store.delete_absorbed(&absorbed.copy_id, &absorbed.current_id).await;
    }

    let is_awaited = tab.with(|cluster| match cluster.keeper.role {
        Role::Claiming(_) if round.is_writer => true,
        _ => cluster.keeper.standing == Standing::Awaited,
    });
    round.stored = if is_awaited { store.open(&round.id).await.map_err(String::from) } else { Ok(None) };

    let is_new = is_awaited && matches!(round.stored, Ok(None));
    if is_new && let Some((book, chapter)) = tab.with(|cluster| cluster.chapter()) {
        round.stored = book.inherit(chapter, store).await.map_err(String::from);
    }
    if let Some(heir) = &round.heir {
        round.offer = heir.read_offer(store).await;
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// Has another round begin soon.
    pub fn store_soon(&mut self) {
        self.saving.is_due = true;
        if !std::mem::replace(&mut self.saving.is_running, true) {
            self.emit(Effect::StartSaving);
        }
    }

    /// Like [`Self::store_soon`], for a caller that waits until it [is saved](Self::is_saved).
    pub fn save(&mut self) -> Receipt {
        self.store_soon();
        Receipt(self.saving.rounds + u64::from(self.saving.is_in_round))
    }

    /// Whether the session as it was at [`Self::save`] is written, or has failed to be.
    pub fn is_saved(&self, receipt: Receipt) -> bool {
        self.saving.rounds > receipt.0
    }

    /// Stores the session even without inputs, because something else belongs to it.
    pub fn pin(&mut self) {
        self.keep_copy();
        if !std::mem::replace(&mut self.keeper.is_pinned, true) {
            self.write_heads();
            self.store_soon();
        }
    }

    /// Puts the current session into the store's outbox, unless another tab writes it.
    pub fn post(&self) {
        if let Some(draft) = self.draft().filter(|_| self.keeper.may_write()) {
            self.store.post(draft);
        }
    }

    pub(super) fn draft(&self) -> Option<Draft> {
        self.keeper.draft(self.store.browser().now())
    }

    /// Whether the page has neither stored nor awaited a session yet, so that a round can wait for more urgent downloads.
    pub fn can_put_off_saving(&self) -> bool {
        self.saving.locked.is_none() && self.keeper.role == Role::Unclaimed && self.keeper.standing == Standing::Current
    }

    /// How the tab has to ask for the lock now, if at all.
    fn claim(&self) -> Option<Claim> {
        // No other tab knows a session without a head, and a page without a cluster must not keep one from another tab.
        let has_head = self.keeper.standing != Standing::OnTrial && !self.keeper.is_unused();
        match self.keeper.role {
            Role::Claiming(claim) => Some(claim),
            Role::Unclaimed if has_head && self.state.phase != Phase::Waiting => Some(Claim::IfFree),
            _ => None,
        }
    }

    pub fn begin_round(&mut self) -> Round {
        self.saving.is_due = false;
        self.saving.is_in_round = true;
        self.post();

        let id = self.entry().id.clone();
        let claim = self.claim();
        let heir = self.heir();
        let has_work = claim.is_some() || heir.is_some() || self.saving.locked.is_some() || self.store.has_pending();
        Round {
            needs_database: has_work && !self.page.is_embedded,
            stored: Ok(self.store.posted(&id)),
            id,
            claim,
            switches: self.saving.switches,
            is_writer: true,
            offer: heir.as_ref().map(|heir| heir.posted_offer(self.store)).unwrap_or_default(),
            heir,
        }
    }

    /// The code of [`exchange`] could not be loaded.
    pub fn exchange_failed(&mut self, round: &mut Round) {
        self.state.unsaved = self.store.has_pending().then(|| wording::STORE_NOT_LOADED.to_owned());
        if matches!(round.stored, Ok(None)) {
            round.stored = Err(wording::STORE_NOT_LOADED.to_owned());
        }
    }

    pub fn end_round(&mut self, mut round: Round) -> Next {
        let (heir, offer) = (round.heir.take(), std::mem::take(&mut round.offer));
        if round.claim.is_some() && round.claim == self.claim() && round.switches == self.saving.switches {
            self.take_stored(round);
        }
        if let Some(heir) = heir {
            self.take_offer(&heir, offer);
        }

        self.saving.rounds += 1;
        self.saving.is_in_round = false;
        self.saving.is_running = self.saving.is_due;
        match self.keeper.role {
            _ if !self.saving.is_due => Next::End,
            Role::Writer => Next::RoundAfterPause,
            _ => Next::Round,
        }
    }

    fn note_write(&mut self, entry: &Entry, written: &Written) {
        if self.entry().id != entry.id {
            return;
        }

        written.apply(entry, &mut self.keeper.entry, &mut self.keeper.base);
        match written {
            Written::Stored => {}
            Written::Outdated => self.stand_back(&entry.id),
            Written::Copied(_) => {
                self.saving.switches += 1;
                self.set_role(Role::Unclaimed);
                self.write_heads();
                self.store_soon();
                self.state.notice = Some(wording::copied());
            }
        }
    }

    /// Continues with the stored session if the page has waited for it, or if another tab has changed it.
    fn take_stored(&mut self, round: Round) {
        // The world has confirmed an input since the round read the session. The next round stores it first.
        if let (Ok(Some(found)), Some(own)) = (&round.stored, self.store.posted(&round.id))
            && own.entry.digest != found.entry.digest
        {
            return self.store_soon();
        }

        let stored = round.stored.and_then(|draft| draft.map(Keeper::of_draft).transpose());
        let was_awaited = self.keeper.standing == Standing::Awaited;
        if let Some(reason) = stored.as_ref().err().filter(|_| was_awaited && self.entry().inputs > 0) {
            self.state.notice = Some(wording::unread(reason));
        }

        let is_replaced = self.keeper.catch_up(stored.ok().flatten());
        self.set_role(if round.is_writer { Role::Writer } else { Role::Watcher });
        if was_awaited || is_replaced {
            self.state.restored += 1;
        }

        if self.release_attempt() {
            return;
        }
        if is_replaced && !was_awaited {
            self.replay_taken();
        } else if matches!(self.worker, Worker::Idle(_)) {
            self.start_session();
        }
        self.release_held();
    }
}
