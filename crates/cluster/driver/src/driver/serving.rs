//! What a driver does for `kubarium up`, where clients come and go, and so does the page.

use super::timeline::Timekeeping;
use super::{Driver, SPEED_ONE, SentState};
use protocol::FromWorld;
use reports::etcd_view::Observer;
use reports::messages::wire;
use world::Outbound;

/// The records that the trace keeps after [`Driver::forget_trace`].
const RECORDS_MAX: usize = 100_000;

impl Driver {
    /// Takes the messages for real clients. They are kept from the first call on.
    pub fn take_outbound(&mut self) -> Vec<Outbound> {
        self.world.take_outbound()
    }

    /// Sends at most one frame in this many microseconds of wall time, however often it is pumped.
    pub fn limit_frames(&mut self, interval: u64) {
        self.frame_interval = interval;
    }

    /// The wall time until the next event, in microseconds; `None` if the clock is paused or nothing is due.
    pub fn until_next_event(&mut self) -> Option<u64> {
        let ahead = self.world.next_event().filter(|_| self.playing)?.saturating_sub(self.world.now());
        Some(ahead.saturating_mul(1000).div_ceil(self.speed.into()))
    }

    /// Lets this many microseconds of world time pass at once.
    pub fn skip(&mut self, time: u64) {
        self.world.run_until(self.world.now().saturating_add(time));
    }

    /// Whether a page has paused the clock, slowed it down, or looks at the past.
    pub fn is_held_back(&mut self) -> bool {
        !self.playing || self.time.past.is_some() || self.time.pass(0, self.speed) < SPEED_ONE
    }

    /// Drops the records of the trace, which keep the content of their messages in memory. Only views read them.
    pub fn forget_trace(&mut self) {
        self.world.cluster_mut().sim.set_trace_capacity(0);
        self.world.cluster_mut().sim.set_trace_capacity(RECORDS_MAX);
    }

    /// Reports everything again, for a page that has just opened.
    pub fn report_again(&mut self, out: &mut Vec<FromWorld>) {
        self.shown.extend(std::iter::from_fn(|| self.printed.pop()));
        self.printed = std::mem::take(&mut self.shown);
        self.last_sent = SentState { wire: wire::last(self.world.cluster()), ..SentState::default() };
        (self.observer, self.time) = (Observer::default(), Timekeeping::default());
        self.reporter = self.reporter.take().and(self.kubernetes).map(|support| (support.observer)());
        out.push(FromWorld::Ready);
        self.frame(out);
    }
}
