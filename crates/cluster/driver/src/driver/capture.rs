//! Decides when the page gets the disks: soon after inputs and commands, and otherwise only if the work has changed.

use super::Driver;
use calendar::micros::SECOND;
use protocol::capture::{Report, Request};
use protocol::disks::{DisksError, Hash, Work};
use protocol::{FromWorld, files::Bytes};
use std::collections::BTreeSet;

// All times are microseconds of wall time.
/// How long the terminals must be quiet before a capture, and how long one waits for that at most.
const QUIET: u64 = SECOND;
const DELAY_MAX: u64 = 10 * SECOND;
/// The bounds of the interval in which work in the background is noticed. It doubles while there is none.
const POLL_MIN: u64 = 5 * SECOND;
const POLL_MAX: u64 = 60 * SECOND;
/// The most bytes of the console's text. Each capture stores it again.
const CONSOLE_MAX: usize = 16 << 10;

/// What the page has, and what has happened since.
#[derive(Default)]
pub(super) struct Captures {
    pub request: Option<Request>,
    sent_blobs: Vec<Hash>,
    sent_work: Option<Work>,
    /// The number of inputs, and the world time at which a command last ended.
    activity: Option<(usize, Option<u64>)>,
    /// The time since the first activity that the page has no disks for.
    unsent_for: Option<u64>,
    /// The time since the last activity or attempt.
    quiet_for: u64,
    poll_interval: u64,
    is_announced: bool,
}

impl Captures {
    pub fn wants_replayed_work(&self) -> bool {
        matches!(self.request, Some(Request::WithReplayedWork { .. }))
    }

    fn pass(&mut self, wall: u64, activity: (usize, Option<u64>)) {
        self.quiet_for = self.quiet_for.saturating_add(wall);
        self.unsent_for = self.unsent_for.map(|time| time.saturating_add(wall));

        if self.activity.replace(activity) != Some(activity) {
            self.quiet_for = 0;
            self.unsent_for.get_or_insert(0);
        }
    }

    fn is_due(&self) -> bool {
        match self.unsent_for {
            Some(time) => self.quiet_for >= QUIET || time >= DELAY_MAX,
            None => self.quiet_for >= self.poll_interval,
        }
    }
}

impl Driver {
    /// Reports the work of a replay that has ended. Returns `false` while that waits for code.
    #[inline(never)] // It stays out of the first download.
    pub(super) fn report_replayed_work(&self, out: &mut Vec<FromWorld>) -> bool {
        let Some(Request::WithReplayedWork { member_states }) = &self.captures.request else { return true };
        let Some(result) = self.world.capture_disks(&BTreeSet::new()) else { return false };
        if let Ok(capture) = result {
            let has_same_accounts = self.world.has_accounts_of(member_states);
            out.push(FromWorld::Capture(Report::ReplayedWork { work: capture.disks.work, has_same_accounts }));
        }
        true
    }

    /// Each pump of a ready world begins with this; `wall` is its time. Returns whether the pump has to end here, so
    /// that the page hears of a capture before it can fail.
    #[inline(never)] // It stays out of the first download.
    pub(super) fn continue_captures(&mut self, wall: u64, out: &mut Vec<FromWorld>) -> bool {
        let last_end = self.last_sent.prompts.iter().map(|prompt| prompt.ended_at).max();
        self.captures.pass(wall, (self.progress.inputs(), last_end));

        if std::mem::take(&mut self.captures.is_announced) {
            out.push(FromWorld::Capture(self.capture()));
            return false;
        }

        // The page must have the results up to the moment of the disks.
        let is_reported = self.last_sent.now == Some(self.world.now()) && !self.help.is_output_pending;
        if !self.captures.is_due() || !is_reported || !self.waiting.is_empty() {
            return false;
        }
        self.captures.is_announced = true;
        out.push(FromWorld::Capture(Report::Began));

        // The next pump follows at once, and makes up for this one.
        self.behind = true;
        if self.playing {
            self.pending_time = self.pending_time.saturating_add(wall.saturating_mul(self.speed.into()));
        }
        true
    }

    fn capture(&mut self) -> Report {
        let captures = &mut self.captures;
        captures.quiet_for = 0;

        let Some(result) = self.world.capture_disks(&captures.sent_blobs.iter().copied().collect()) else {
            captures.unsent_for = Some(0);
            return Report::Nothing;
        };
        let had_activity = captures.unsent_for.take().is_some();
        let is_too_large = matches!(result, Err(DisksError::TooLarge));
        let changed = result.ok().filter(|capture| had_activity || captures.sent_work != Some(capture.disks.work));
        let Some(mut capture) = changed else {
            captures.poll_interval = (2 * captures.poll_interval).clamp(POLL_MIN, POLL_MAX);
            return if is_too_large { Report::TooLarge } else { Report::Nothing };
        };

        capture.disks.console = self.shown.latest(CONSOLE_MAX);
        captures.poll_interval = POLL_MIN;
        captures.sent_work = Some(capture.disks.work);
        captures.sent_blobs = capture.disks.hashes().into_iter().collect();

        let digest = self.progress.digest();
        protocol::encode(&capture)
            .map_or(Report::Nothing, |bytes| Report::Captured { digest, capture: Bytes(bytes.into()) })
    }
}
