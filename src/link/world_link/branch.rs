//! Replaces the current session with another one: a new one, a lab's, a shared one, a stored one, or an earlier state of
//! the same one. The current session stays in the store.

use super::handover::Held;
use super::keeper::{Keeper, Role, Standing};
use super::{Inner, Notice, Offer, Phase, WorldLink};
use crate::base::dom::random_seed;
use crate::link::{
    session,
    store::{self, Draft, Entry, Origin, heads},
};
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{ClockControl, CommandView, LabSetup, Logged, SESSION_VERSION, Session, Setup, ToWorld};

impl Inner {
    /// Keeps the current session as an entry of its own, unless the one that was put aside continues it.
    fn put_copy_aside(&mut self, suffix: &str) {
        let (course, entry) = (self.keeper.record.course(), &self.keeper.entry);
        let has_it = |aside: &Draft| aside.entry.id != entry.id && aside.continues(course.digest());
        if self.keeper.is_touched() && !self.aside.as_ref().is_some_and(has_it) {
            let copy = store::get().new_entry(format!("{} ({suffix})", entry.name), entry.origin);
            store::get().post(self.aside.insert(Draft::of(copy, course, None)).clone());
        }
    }
}

impl WorldLink {
    /// The inputs of the session, oldest first.
    pub fn inputs(self) -> Vec<Logged> {
        self.session().log
    }

    /// The current session.
    pub fn session(self) -> Session {
        self.inner.with_value(|inner| inner.keeper.session())
    }

    /// The entry of the current session in the store.
    pub fn entry(self) -> Entry {
        self.inner.with_value(|inner| inner.keeper.entry.clone())
    }

    /// Whether the latest inputs are missing in the session, because it has reached its limit.
    pub fn is_cut(self) -> bool {
        self.inner.with_value(|inner| inner.keeper.record.is_full())
    }

    /// The session that this page has put aside last.
    pub fn aside(self) -> Option<Draft> {
        self.inner.with_value(|inner| inner.aside.clone())
    }

    /// Forgets that a session was put aside, because it is deleted.
    pub fn forget_aside(self, id: &str) {
        self.inner.update_value(|inner| _ = inner.aside.take_if(|aside| aside.entry.id == id));
    }

    /// The address at which this session can be continued on a page of its own; without the session if it is too long
    /// for a link.
    pub fn address(self) -> String {
        self.router.with_fragment("", &session::to_link(&self.session()).unwrap_or_default())
    }

    /// Continues with another session. Returns whether the current one was put aside, which needs inputs.
    fn switch(self, keeper: Keeper) -> bool {
        let was_touched = self.inner.try_update_value(|inner| {
            inner.post();
            let aside = inner.keeper.draft().filter(|draft| draft.entry.inputs > 0);
            let was_touched = aside.is_some();
            inner.aside = aside.or(inner.aside.take());
            inner.keeper = keeper;
            inner.saving.switches += 1;
            inner.held.clear();
            was_touched
        });
        self.set_role(Role::Unclaimed);
        self.begin_changed();
        was_touched == Some(true)
    }

    /// Stores the keeper's session, and starts it as soon as there is a worker for it.
    pub(super) fn begin_changed(self) {
        self.inner.update_value(|inner| inner.recovery = None);
        self.inner.with_value(|inner| inner.keeper.write_head(inner.first));
        self.store_soon();
        self.selected.set(None);
        self.notice.set(None);
        match self.phase.get_untracked() {
            // The worker has not been requested yet, and will get this session.
            Phase::Waiting => self.forget_world(),
            Phase::Ready => self.begin(),
            // A worker that is busy with the old world would continue to report on it.
            _ => self.load(),
        }
    }

    fn tell(self, text: &str, has_aside: bool) {
        self.notice.set(Some(Notice { text: text.to_owned(), offer: has_aside.then_some(Offer::Aside) }));
    }

    /// Starts another session with a new seed and this world, or starts the lab over.
    pub fn start_fresh(self, setup: Setup) {
        if let Some(lab) = self.session().lab {
            return self.start_over(lab);
        }
        if self.switch(Keeper::unstored(Session::fresh(random_seed(), setup), Origin::Own)) {
            self.tell("A new cluster was started. What you did in the one before was put aside.", true);
        }
    }

    /// Starts the world that a page is about, unless the learner has chosen the current one or worked in it. The author
    /// of an embedded page has always chosen it.
    pub fn prefer(self, setup: Setup) {
        let is_free = self.inner.with_value(|inner| inner.keeper.is_default(inner.first));
        if is_free && !self.router.embedded && self.setup() != setup {
            self.inner.update_value(|inner| inner.first = setup);
            self.start_fresh(setup);
        }
    }

    /// Continues the session of a lab with this entry, or starts it.
    pub fn start_lab(self, lab: LabSetup, entry: Entry) {
        if self.entry().id == entry.id {
            return self.start_over(lab);
        }
        self.switch(Keeper::new(entry, Session::of_lab(random_seed(), lab), Standing::Awaited));
    }

    pub(super) fn start_over(self, lab: LabSetup) {
        if self.hold(&|| Held::StartOver(lab.clone())) {
            return;
        }
        self.inner.update_value(|inner| {
            inner.put_copy_aside("earlier attempt");
            inner.keeper.replace(Session::of_lab(random_seed(), lab));
            inner.keeper.standing = Standing::Current;
        });
        self.begin_changed();
    }

    /// Leaves the lab and returns to the learner's own cluster.
    pub fn leave_lab(self) {
        self.switch(Keeper::of_head(heads::OWN, self.inner.with_value(|inner| inner.first)));
    }

    /// Stops a replay: a session from a link gives way to the previous one, and a stored one to a new cluster.
    pub fn cancel(self) {
        match self.inner.with_value(|inner| (inner.keeper.standing, inner.first)) {
            (Standing::OnTrial, first) => _ = self.switch(Keeper::of_head(heads::CURRENT, first)),
            _ => self.start_fresh(self.setup()),
        }
    }

    /// Goes back to the time before an input, by its index in the log, and pauses there. The later inputs are saved.
    pub fn rewind(self, input: usize) {
        if let Some(first) = self.inputs().get(input) {
            self.go_back(input, first.at);
        }
    }

    /// Like [`Self::rewind`], to a time.
    pub fn continue_from(self, at: u64) {
        self.go_back(self.inputs().partition_point(|logged| logged.at < at), at);
    }

    pub(super) fn go_back(self, input: usize, at: u64) {
        if self.hold(&|| Held::GoBack { input, at }) {
            return;
        }
        let mut earlier = self.session();
        let has_later = input < earlier.log.len() && self.is_touched();
        earlier.cut(input, at);
        self.inner.update_value(|inner| {
            inner.put_copy_aside("before you went back");
            inner.keeper.replace(earlier);
        });
        self.begin_changed();
        let later = if has_later { " Your later inputs were put aside." } else { "" };
        self.tell(&format!("The cluster is back at this moment, and its clock is paused.{later}"), has_later);
        // Sent after the session, whose replay continues although the clock is paused.
        self.send(&ToWorld::Clock(ClockControl::Pause));
    }

    /// Opens a session from a link or a file.
    pub fn open_session(self, session: Session) {
        if self.switch(Keeper::unstored(session, Origin::Opened)) {
            self.tell("Another session was opened. Your previous one was put aside.", true);
        } else if !self.router.embedded {
            // The first session of an embedded page was chosen by its author, and needs no notice.
            self.tell("Another session was opened.", false);
        }
    }

    /// Opens the session in a link, given the part of the address after `#`; `false` if that contains no session.
    pub fn open_link(self, fragment: &str) -> bool {
        let Some(text) = fragment.strip_prefix(session::LINK) else { return false };
        match session::from_link(text) {
            Ok(session) => self.open_session(session),
            Err(reason) => {
                let offer = Some(Offer::File(text.into()));
                self.notice.set(Some(Notice { text: format!("The session was not opened: {reason}."), offer }));
            }
        }
        true
    }

    /// Opens a session of the store.
    ///
    /// # Errors
    /// If it is invalid; the current one then stays.
    pub fn open_stored(self, draft: Draft) -> Result<(), String> {
        // Another tab may have continued it, so it is read again.
        self.switch(Keeper { standing: Standing::Awaited, ..Keeper::of_draft(draft)? });
        Ok(())
    }

    /// Stores a session from a link or a file, now that it has opened.
    pub(super) fn accept(self) {
        if self.inner.with_value(|inner| inner.keeper.standing == Standing::OnTrial) {
            self.inner.update_value(|inner| {
                inner.keeper.standing = Standing::Current;
                inner.keeper.write_head(inner.first);
            });
            self.store_soon();
        }
    }

    /// Continues with the replayed session if it differs from the stored one, which was written by another release.
    /// Names the first command with a different result.
    pub(super) fn retold(self, session: Session, differ: &[CommandView]) {
        let has_results = self.inner.with_value(|inner| inner.keeper.record.session().version == SESSION_VERSION);
        self.inner.update_value(|inner| inner.keeper.replace(session));
        self.store_soon();
        let first = |command: &CommandView| {
            format!("In this version of the site, the command \"{}\" has a different result.", command.text)
        };
        let text = match differ {
            [] if has_results => return,
            [] => "It comes from the first version of the site, which stored no results, so the cluster may differ in details.".to_owned(),
            [one] => first(one),
            [one, _] => format!("{} Another command also differs.", first(one)),
            [one, others @ ..] => format!("{} {} other commands also differ.", first(one), others.len()),
        };
        self.notice.update(|notice| match notice {
            Some(notice) => notice.text = format!("{} {text}", notice.text),
            None => *notice = Some(Notice { text: format!("Your session was replayed. {text}"), offer: None }),
        });
    }

    /// Explains why the simulation does not accept a session, and continues with another one.
    pub(super) fn session_refused(self, reason: &str) {
        let offer = Some(Offer::File(session::to_text(&self.session()).into()));
        let text = if self.lab.get_untracked().is_some() {
            self.leave_lab();
            format!("The lab could not be started: {reason}. Your own cluster is back.")
        } else {
            self.start_fresh(Setup::default());
            format!("The stored session could not be replayed: {reason}. A fresh cluster was started.")
        };
        self.notice.set(Some(Notice { text, offer }));
    }
}
