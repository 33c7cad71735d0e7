//! Keeps the disks of the open session up to date, and decides when its machines start from them instead of replaying
//! the log (docs/internals/sessions.md).
//!
//! The first exchange with the database installs this code, so it is no part of the first download, and a page that
//! stores nothing captures nothing.

use super::handover::Held;
use super::state::Topic;
use super::worker::Worker;
use super::{Cluster, Phase, wording};
use crate::provenance::{self, BootReason};
use crate::session::Record;
use crate::store::{Browser, Remark, Snapshot, heads};
use calendar::micros::SECOND;
use protocol::capture::{Report, Request};
use protocol::{Input, Session, ToWorld};
use std::sync::Arc;

/// The world time from which a replay costs more than starting two clusters, in microseconds.
const LONG_REPLAY: u64 = 4 * 3600 * SECOND;
/// The idle world time that costs as much as replaying one line.
const LINE_COST: u64 = 20 * SECOND;
/// After how many replays that the tab has not survived the page no longer tries one.
const UNFINISHED_MAX: u32 = 2;

/// What happens to a world.
pub(super) enum Event<'a> {
    /// The worker is about to get the session.
    Starting,
    Started,
    Reported(&'a Report),
    /// It is ready, or its recovery has ended.
    Opened,
    /// It has panicked, has run out of memory, or does not accept the session.
    Failed,
    /// No trial of a recovery opens.
    RecoveryFailed,
}

/// Returns whether it has given up the world for another one.
pub(super) type Handler<C> = fn(&mut C, Event) -> bool;

/// What lasts as long as one world.
#[derive(Default)]
pub(super) struct Captures {
    are_requested: bool,
    is_under_way: bool,
    /// Whether the learner has been told that the work is too large, and it still is.
    is_too_large: bool,
    /// Whether the replay has made the work that is on the stored disks.
    has_same_work: bool,
    /// The next capture only has the blobs that this one lacks.
    latest: Option<Arc<Snapshot>>,
}

/// The start from disks, which is tried once while a session is open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Boot {
    Untried,
    /// The store keeps the old log until the world is ready.
    UnderWay,
    Tried,
}

/// Why a session of another build is not even replayed.
fn reason_to_skip_replay(session: &Session) -> Option<BootReason> {
    if provenance::has_other_release(session) {
        return Some(BootReason::OtherRelease);
    }

    // The goal of an exercise may be a running process, which is worth the wait.
    let lines = session.log.iter().filter(|logged| matches!(logged.input, Input::Submit { .. })).count() as u64;
    let began_at = session.first_disks().map_or(0, |_| session.log[0].at);
    let duration = session.now.saturating_sub(began_at);
    (session.exercise().is_none() && duration + lines * LINE_COST > LONG_REPLAY).then_some(BootReason::LongReplay)
}

impl<B: Browser> Cluster<'_, B> {
    /// See [`Handler`].
    pub(super) fn tell_disks(&mut self, event: Event) -> bool {
        self.disk_handler.is_some_and(|handle| handle(self, event))
    }

    /// Has the worker capture the disks from now on, if the session has any work.
    pub(super) fn keep_disks(&mut self) {
        self.disk_handler = Some(Self::handle_disks);

        let is_wanted = !self.run.captures.are_requested && !self.keeper.has_capture_failed && self.is_touched();
        if is_wanted && matches!(self.worker, Worker::Started(_)) {
            let request = match self.disks_of_other_build() {
                Some(disks) => Request::WithReplayedWork { member_states: disks.member_states() },
                None => Request::Plain,
            };
            self.run.captures.are_requested = self.send(ToWorld::Capture(request));
        }
    }

    fn handle_disks(&mut self, event: Event) -> bool {
        if matches!(event, Event::Opened | Event::Failed) {
            heads::end_replay(self.store);
        }

        match event {
            Event::Starting => {
                if self.fitting_disks().is_some() && heads::begin_replay(self.store, &self.entry().id) >= UNFINISHED_MAX
                {
                    self.begin_boot(BootReason::TabEnded);
                } else if self.disks_of_other_build().is_some()
                    && self.has_complete_disks()
                    && let Some(reason) = reason_to_skip_replay(self.session())
                {
                    self.begin_boot(reason);
                }
            }
            Event::Started => self.keep_disks(),
            Event::Reported(report) => return self.take_report(report),
            Event::Opened => self.finish_opening(),
            Event::Failed => return self.survive_failure(),
            Event::RecoveryFailed => return self.boot_in_new_worker(BootReason::ReplayFailed),
        }
        false
    }

    fn disks_of_other_build(&self) -> Option<&Arc<Snapshot>> {
        self.fitting_disks().filter(|disks| disks.header.build != self.store.browser().build())
    }

    fn fitting_disks(&self) -> Option<&Arc<Snapshot>> {
        self.keeper.disks.as_ref().filter(|disks| disks.header.fits(&self.record().course()))
    }

    fn has_complete_disks(&self) -> bool {
        self.fitting_disks().is_some_and(|disks| disks.header.is_complete(&self.record().course()))
    }

    fn take_report(&mut self, report: &Report) -> bool {
        match report {
            Report::ReplayedWork { work, has_same_accounts } => {
                let Some(disks) = self.disks_of_other_build() else { return false };
                self.run.captures.has_same_work = disks.work() == Some(*work) && *has_same_accounts;

                let needs_disks = !self.run.captures.has_same_work && self.has_complete_disks();
                return needs_disks && self.boot_in_new_worker(BootReason::OtherWork);
            }
            // It is from the previous world.
            _ if self.state.phase != Phase::Ready => {}
            Report::Began => self.run.captures.is_under_way = true,
            Report::Nothing => self.run.captures.is_under_way = false,
            Report::TooLarge => {
                self.run.captures.is_under_way = false;
                self.warn_of_size();
            }
            Report::Captured { digest, capture } => {
                self.run.captures.is_under_way = false;
                self.run.captures.is_too_large = false;
                self.state.notice.take_if(|notice| notice.topic == Topic::DisksTooLarge);

                let previous = self.run.captures.latest.take();
                let build = self.store.browser().build();
                let snapshot = Snapshot::from_capture(capture, *digest, previous.as_deref(), self.session(), build);
                self.run.captures.latest = snapshot.map(Arc::new);
                self.store_latest_disks();
            }
        }
        false
    }

    /// Warns once. The worker repeats its report, so the warning can wait until another notice is dismissed.
    fn warn_of_size(&mut self) {
        if !self.run.captures.is_too_large && self.state.notice.is_none() {
            self.run.captures.is_too_large = true;
            self.state.notice = Some(wording::disks_too_large());
        }
    }

    fn store_latest_disks(&mut self) {
        let latest = self.run.captures.latest.clone().filter(|disks| disks.header.fits(&self.record().course()));

        // The trial of a recovery lacks an input that may be innocent.
        if latest.is_some() && self.keeper.before_recovery.is_none() && !self.is_watching() {
            self.keeper.disks = latest;
            self.store_soon();
        }
    }

    fn finish_opening(&mut self) {
        if self.keeper.boot == Boot::UnderWay {
            self.keeper.boot = Boot::Tried;
            // The new log begins with them. Without them, the copy opens with a replay.
            self.keeper.disks = None;
            if let Some(old) = self.keeper.before_recovery.take() {
                self.keep_original(old.course(), Remark::BeforeBoot);
            }
        } else if self.disks_of_other_build().is_some() && !self.run.captures.has_same_work {
            // They may have work that the replay has not made, and the next capture replaces them.
            self.keep_original(self.record().course(), Remark::BeforeUpdate);
        }

        self.store_latest_disks();
    }

    fn survive_failure(&mut self) -> bool {
        if self.keeper.boot == Boot::UnderWay {
            self.keeper.boot = Boot::Tried;
            if let Some(old) = self.keeper.before_recovery.take() {
                self.keeper.record = old;
            }
        } else if self.run.captures.is_under_way {
            // A recovery would blame a command for it.
            self.keeper.has_capture_failed = true;
        } else {
            let is_first_replay = self.state.phase != Phase::Ready && self.recovery.is_none();
            return is_first_replay && self.has_complete_disks() && self.boot_in_new_worker(BootReason::ReplayFailed);
        }

        self.replace_worker();
        true
    }

    /// Continues with a new log that begins with the disks. Returns whether that is possible.
    fn begin_boot(&mut self, reason: BootReason) -> bool {
        let may_boot = self.keeper.boot == Boot::Untried && self.keeper.before_recovery.is_none();
        let Some(disks) = self.fitting_disks().filter(|_| may_boot) else { return false };
        let build = self.store.browser().build();
        let Some(session) = disks.boot(self.session(), reason, self.has_complete_disks(), build) else { return false };

        self.keeper.before_recovery = Some(Record::continuing(self.record().course()));
        self.keeper.replace(session);
        self.keeper.boot = Boot::UnderWay;
        true
    }

    fn boot_in_new_worker(&mut self, reason: BootReason) -> bool {
        let is_booting = self.begin_boot(reason);
        if is_booting {
            self.replace_worker();
        }
        is_booting
    }

    /// Like [`Self::load`], but what the learner has entered meanwhile reaches the new world.
    fn replace_worker(&mut self) {
        self.held.extend(self.run.unconfirmed.drain(..).map(Held::Input).filter(Held::outlasts_replay));

        let queue = std::mem::take(&mut self.queue);
        self.load();
        self.queue = queue;
    }
}
