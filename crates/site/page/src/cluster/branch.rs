//! Replaces the current session with another one: a new one, a lab's, a shared one, a stored one, or an earlier state of
//! the same one. The current session stays in the store.

use super::handover::Held;
use super::keeper::{Keeper, Role, Standing};
use super::{Cluster, Deed, wording};
use crate::beginning::{Beginning, next_attempt};
use crate::session::{self, Record};
use crate::store::heads::{self, Slot};
use crate::store::{Browser, Draft, Entry, Origin, Remark};
use protocol::{ClockControl, EtcdRelease, LabSetup, Session, Setup};

impl<B: Browser> Cluster<'_, B> {
    /// The session that this page has put aside last.
    pub fn aside(&self) -> Option<&Draft> {
        self.aside.as_ref()
    }

    /// The learner has deleted a session that is not open.
    pub fn deleted(&mut self, id: &str) {
        self.aside.take_if(|aside| aside.entry.id == id);
        heads::forget(self.store, id);
    }

    /// The learner has renamed a session.
    pub fn renamed(&mut self, id: &str, name: String) {
        if self.entry().id == id {
            self.keeper.entry.name = name;
            self.write_heads();
        }
    }

    /// Continues with another session.
    pub(super) fn switch(&mut self, keeper: Keeper) {
        self.park();
        self.post();

        self.keeper = keeper;
        self.saving.switches += 1;
        self.set_role(Role::Unclaimed);
        self.restart();
        self.unpark();
    }

    /// Continues with a session that the learner has asked for, on a page that can show it. Returns whether the current
    /// one was put aside, which needs inputs.
    fn choose(&mut self, mut keeper: Keeper) -> bool {
        let previous = self.draft().filter(|draft| draft.entry.inputs > 0);
        let is_put_aside = previous.is_some();
        self.aside = previous.or(self.aside.take());

        keeper.chosen_on = Some(self.page.route.clone());
        self.switch(keeper);
        if !self.can_show_cluster() {
            self.go_to_cluster();
        }
        is_put_aside
    }

    /// Starts another session with a new seed and this world, or starts the lab over. It has the current release of etcd,
    /// except in an embedded page, which keeps the choice of its author.
    pub fn start_fresh(&mut self, setup: Setup) {
        let release = if self.page.is_embedded { self.session().etcd_release() } else { self.page.etcd_release() };
        self.start_with_release(setup, release);
    }

    /// Like [`Self::start_fresh`], with this release of etcd.
    pub fn start_fresh_with(&mut self, setup: Setup, release: EtcdRelease) {
        self.start_with_release(setup, Some(release));
    }

    fn start_with_release(&mut self, setup: Setup, release: Option<EtcdRelease>) {
        if let Some(lab) = self.session().exercise().cloned() {
            return self.start_over(lab);
        }

        let session = self.page.new_session(self.store.browser().random(), setup, release);
        if self.choose(Keeper::fresh(self.store, session)) {
            self.state.notice = Some(wording::started_fresh());
        }
    }

    /// Continues the session of an exercise with this entry, or starts it. If it is open, it starts over.
    pub fn start_lab(&mut self, lab: LabSetup, entry: Entry) {
        if self.entry().id == entry.id {
            self.start_over(lab);
        } else {
            let session = Session::of_lab(self.store.browser().random(), lab).with_alias_k();
            self.switch(Keeper::new(entry, Record::of(session), Standing::Awaited));
        }
        self.wake();
    }

    /// Whether this tab writes the session, and has read it. Otherwise, it cannot put it aside.
    pub(super) fn can_replace_session(&self) -> bool {
        self.keeper.may_write() && self.keeper.standing != Standing::Awaited
    }

    pub(super) fn start_over(&mut self, lab: LabSetup) {
        if !self.can_replace_session() {
            return self.hold(Held::StartOver(lab));
        }

        self.collect_files(0, self.entry().id.clone());
        self.put_copy_aside(Remark::EarlierAttempt);
        self.keeper.replace(next_attempt(self.session(), lab, self.store.browser().random()));
        self.keeper.standing = Standing::Current;
        self.restart();
    }

    /// Leaves the exercise, whose page then no longer opens it, and returns to the learner's own cluster.
    pub fn leave_lab(&mut self) {
        if self.lab().is_none() {
            return;
        }

        let id = self.entry().id.clone();
        self.switch(self.own_cluster());
        heads::forget(self.store, &id);
        self.meet_need();
    }

    /// Stops a replay: a session from a link gives way to the previous one, and a stored one to a new cluster.
    pub fn cancel(&mut self) {
        if self.keeper.standing == Standing::OnTrial {
            self.switch(Keeper::of_slot(self.store, Slot::Current).unwrap_or_else(|| self.own_cluster()));
            self.meet_need();
        } else {
            self.start_fresh(self.setup());
        }
    }

    /// Goes back to the time before an input, by its index in the log, and pauses there. The later inputs are saved.
    pub fn rewind(&mut self, input: usize) {
        if let Some(logged) = self.session().log.get(input) {
            self.go_back(input, logged.at);
        }
    }

    /// Like [`Self::rewind`], to a world time in microseconds.
    pub fn continue_from(&mut self, at: u64) {
        self.go_back(self.session().log.partition_point(|logged| logged.at < at), at);
    }

    /// Like [`Self::rewind`], to a time between that input and the one before it.
    pub fn go_back(&mut self, input: usize, at: u64) {
        self.keep_copy();
        if !self.keeper.may_write() {
            return self.hold(Held::GoBack { input, at });
        }

        // Nothing comes before the beginning of a chapter, or the start from disks.
        let beginning = Beginning::of(self.session());
        let (input, at) = (input.max(beginning.inputs), at.max(beginning.at));
        let boot = self.session().log.first().filter(|_| self.session().first_disks().is_some());
        let (input, at) = boot.map_or((input, at), |boot| (input.max(1), at.max(boot.at)));

        let mut earlier = self.session().clone();
        let has_later_inputs = input < earlier.log.len() && self.is_touched();
        let first = earlier.log.iter().enumerate().skip(input).find_map(|(index, it)| Some(Deed::of(index, it)?.label));
        earlier.cut(input, at);
        let has_unsaved_text = has_later_inputs && self.has_unsaved_text();
        self.collect_files(input, self.entry().id.clone());
        self.put_copy_aside(Remark::BeforeGoingBack);
        self.keeper.replace(earlier);
        self.restart();

        self.control_clock(ClockControl::Pause);
        let notice = wording::went_back(has_later_inputs, first.as_deref());
        self.state.notice = Some(wording::with_unsaved_text(notice, has_unsaved_text));
    }

    /// Keeps the current session with its disks as an entry of its own, unless the one that was put aside continues it.
    pub(super) fn put_copy_aside(&mut self, remark: Remark) {
        if !self.is_touched() {
            return;
        }

        let course = self.keeper.record_to_store().course();
        let has_it = |aside: &Draft| aside.entry.id != self.keeper.entry.id && aside.continues(course.digest());
        let copy = match self.aside.take().filter(has_it) {
            // It is stored again, because another tab may have deleted it.
            Some(aside) => Draft { base: None, ..aside },
            None => {
                let entry = self.store.new_entry(remark.add_to(&self.entry().name), self.entry().origin);
                Draft { disks: self.keeper.disks.clone(), ..Draft::of(entry, course, None) }
            }
        };

        self.store.post(copy.clone());
        self.aside = Some(copy);
    }

    /// Opens a session from a link or a file.
    pub fn open_session(&mut self, session: Session) {
        let entry = self.store.new_entry(session::name(&session), Origin::Opened);
        let is_put_aside = self.choose(Keeper::new(entry, Record::of(session), Standing::OnTrial));

        // The first session of an embedded page was chosen by its author, and needs no notice.
        if is_put_aside || !self.page.is_embedded {
            self.state.notice = Some(wording::opened(is_put_aside));
        }
    }

    /// Opens the session in a link, given the part of the address after `#`. Does nothing if that contains no session.
    pub fn open_link(&mut self, fragment: &str) {
        let Some(text) = fragment.strip_prefix(session::LINK) else { return };
        match session::from_link(text) {
            Ok(session) => self.open_session(session),
            Err(reason) => self.state.notice = Some(wording::bad_link(&reason, text)),
        }
    }

    /// Opens a session of the store. An earlier attempt at a note or a lab becomes the current one.
    ///
    /// # Errors
    /// Why it is invalid; the current one then stays.
    pub fn open_stored(&mut self, draft: Draft) -> Result<(), String> {
        if let Some(current) = self.current_attempt(&draft) {
            if current.entry.id != self.entry().id {
                self.choose(current);
            }

            // What has not reached the current attempt yet is not meant for this one.
            self.held.clear();
            // Even the writer reads the store first, because an import in another tab may have replaced its attempt.
            self.hold(Held::BringBack(Box::new(draft)));
            return Ok(());
        }

        let mut keeper = Keeper::of_draft(draft)?;
        // Another tab may have continued it, so it is read again.
        keeper.standing = Standing::Awaited;

        self.choose(keeper);
        Ok(())
    }
}
