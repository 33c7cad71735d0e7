//! What a driver does for the timeline: it reports the history, shows earlier moments, and skips ahead.

use super::{Driver, SPEED_ONE};
use crate::clock_step::ClockStep;
use calendar::micros::SECOND;
use protocol::objects::Packed;
use protocol::raft::Spread;
use protocol::timeline::{Event, Mark, SKIP_LIMIT, Skipped, Timeline, TimelineRequest};
use protocol::{ClockControl, FLOW_SECONDS, Flow, FromWorld, PromptState, Subscription};
use std::sync::Arc;
use world::cluster::cash_register::CashRegister;
use world::cluster::moment::Moment;
use world::records::history::SAMPLE;

/// How much faster than real time a skip is at most. Five minutes then take a second, so you see them pass.
const SKIP_FACTOR: u64 = 300;
/// How long a skip goes on after its event, so that the immediate effects are there as well.
const AFTERMATH: u64 = SECOND;
/// The speed of [`TimelineRequest::Linger`], in thousandths.
const LINGERING: u32 = 250;
/// The most commands that get a mark.
const COMMANDS_MAX: usize = 100;
/// The interval between the frames for a page, and for how long after its last message they come at once, in microseconds
/// of wall time. The interval is a little shorter than the worker's pause between two pumps.
const FRAME_INTERVAL: u64 = 190_000;
const ATTENTION: u64 = 400_000;
/// A frame compares every pod, so in a large cluster, each pod counts this much toward the interval, up to the limit.
const INTERVAL_OF_POD: u64 = 1_000;
const FRAME_INTERVAL_MAX: u64 = 750_000;

/// The timeline's part of a driver.
#[derive(Default)]
pub(super) struct Timekeeping {
    is_watched: bool,
    with_survey: bool,
    /// The time that the views show instead of the present.
    pub past: Option<u64>,
    pub view: Subscription,
    skip: Option<Skip>,
    skips: u32,
    skipped: Skipped,
    /// Whether a hold waits for the inputs before it and for its step of the clock, and what the latest one has found.
    is_hold_due: bool,
    spread: Spread,
    /// The remaining slow motion, and the time since the page last waited for something, in microseconds of wall time.
    lingering: u64,
    pub unattended: u64,
    /// The second and the number of consequences in the last report; `None` if another one is due.
    pub reported: Option<(u64, u64)>,
}

struct Skip {
    until: u64,
    /// What [`Driver::events`] returned when it began; `None` if it waits for no event any more.
    events: Option<u64>,
    /// How much faster than real time it is at most.
    factor: u64,
}

impl Timekeeping {
    /// Lets wall time pass, and returns the speed for it, given that of the clock.
    pub fn pass(&mut self, wall: u64, speed: u32) -> u32 {
        self.unattended = self.unattended.saturating_add(wall);
        self.lingering = self.lingering.saturating_sub(wall);
        if self.lingering > 0 { speed.min(LINGERING) } else { speed }
    }

    pub fn end_skip(&mut self, result: Skipped) {
        if self.skip.take().is_some() {
            (self.skips, self.skipped, self.reported) = (self.skips + 1, result, None);
        }
    }
}

impl Driver {
    /// The interval for [`Driver::limit_frames`] that suits a page now. Each frame costs the page a layout and a paint.
    pub fn frame_interval_for_page(&self) -> u64 {
        let is_running = self.last_sent.prompts.iter().any(|prompt| prompt.state == PromptState::Running);
        match self.hidden {
            None if self.time.skip.is_some() && self.time.reported.is_some() => FRAME_INTERVAL,
            _ if self.time.unattended < ATTENTION || !self.waiting.is_empty() => 0,
            Some(_) if is_running || self.speed > SPEED_ONE => SECOND,
            Some(_) => u64::MAX,
            None if self.reporter.is_some() && self.playing && self.speed > protocol::SLOW => {
                let pods = self.reporter.as_ref().map_or(0, |reporter| reporter.pod_count());
                (INTERVAL_OF_POD * pods as u64).clamp(FRAME_INTERVAL, FRAME_INTERVAL_MAX)
            }
            None => 0,
        }
    }

    pub(super) fn handle_timeline(&mut self, request: TimelineRequest) {
        self.time.reported = None;
        match request {
            TimelineRequest::Watch => self.time.is_watched = true,
            TimelineRequest::Survey(is_wanted) => self.time.with_survey = is_wanted,
            TimelineRequest::LookAt(None) => {}
            TimelineRequest::LookAt(Some(at)) => {
                self.time.end_skip(Skipped::Done);
                self.look_at(Some(at));
            }
            TimelineRequest::Skip(limit) => self.start_skip(limit, SKIP_FACTOR),
            TimelineRequest::Rush(limit) => self.start_skip(limit, u64::MAX),
            TimelineRequest::Linger(wall) => self.time.lingering = wall,
            TimelineRequest::Hold | TimelineRequest::HoldAtNextCopy => {
                self.clock(ClockControl::Pause);
                self.time.is_hold_due = true;
                if request == TimelineRequest::HoldAtNextCopy {
                    self.start_step(ClockStep::to_copy(&self.world));
                }
            }
        }
    }

    fn start_skip(&mut self, limit: u64, factor: u64) {
        // Events are found between samples, so a shorter skip just takes its time.
        let events = (limit >= SAMPLE).then(|| self.events());
        let skip = Skip { until: self.world.now() + limit.min(SKIP_LIMIT), events, factor };
        (self.time.skip, self.time.skipped, self.time.lingering) = (Some(skip), Skipped::Running, 0);
    }

    /// Completes a hold: keeps its moment, which the regular samples would miss, and has it reported.
    pub(super) fn finish_hold(&mut self) {
        if self.behind || !std::mem::take(&mut self.time.is_hold_due) {
            return;
        }

        self.world.keep_moment(reports::members::raft::held_raft(self.world.cluster()));
        self.hasten_objects();
        self.time.spread = reports::members::raft::spread(self.world.cluster());
        self.time.skips += 1;
        self.time.skipped = Skipped::Done;
        self.time.reported = None;
    }

    /// Has the objects reported before that is due, because a caption about this moment may follow.
    fn hasten_objects(&mut self) {
        if let Some(reporter) = &mut self.reporter {
            reporter.subscribe(&self.time.view);
        }
    }

    /// The moment that the views show instead of the present.
    pub(super) fn moment(&self) -> Option<Arc<Moment>> {
        Some(self.world.history()?.moment(self.time.past?))
    }

    /// Gives flows the counts of the time that the views show. The history does not tell Services apart.
    pub(super) fn flows_as_shown(&self, mut flows: Vec<Flow>) -> Vec<Flow> {
        let Some((at, history)) = self.time.past.zip(self.world.history()) else { return flows };
        let [flow] = &mut flows[..] else { return Vec::new() };
        let seconds = (at / SECOND).saturating_sub(FLOW_SECONDS)..at / SECOND;
        for of in history.requests.iter().filter(|of| seconds.contains(&of.second)) {
            (flow.answered, flow.failed) = (flow.answered + of.answered, flow.failed + of.failed);
        }
        flows
    }

    fn look_at(&mut self, at: Option<u64>) {
        self.time.past = at;
        if let Some(reporter) = &mut self.reporter {
            reporter.look_at(at);
            reporter.subscribe(&self.time.view);
        }
    }

    /// Makes the views show the present again.
    pub(super) fn leave_past(&mut self, out: &mut Vec<FromWorld>) {
        if self.time.past.is_some() {
            // While etcd is down, the views keep the objects that they have seen last.
            self.look_at(Some(self.world.now()));
            self.report(true, 0, out);
            self.look_at(None);
        }
    }

    /// A number that changes with each consequence and each end of a command.
    fn events(&self) -> u64 {
        let ended: u64 = self.world.prompts().iter().map(|prompt| u64::from(prompt.ended)).sum();
        ended + self.world.history().map_or(0, |history| history.consequences)
    }

    /// Continues a skip for some wall time; `false` if there is none.
    pub(super) fn continue_skip(&mut self, wall: u64, in_time: &mut dyn FnMut() -> bool) -> bool {
        let Some(mut skip) = self.time.skip.take() else { return false };
        let target = self.world.now().saturating_add(wall.saturating_mul(skip.factor));
        while !self.behind && self.world.now() < target.min(skip.until) {
            self.behind = !(self.world.advance(skip.until.min(self.world.now() + SAMPLE), in_time) && in_time());
            // Only the messages around the event are worth drawing.
            if skip.events == Some(self.events()) && skip.until > self.world.now() + AFTERMATH {
                self.last_sent.wire = reports::messages::wire::last(self.world.cluster());
            } else if skip.events.take_if(|before| *before != self.events()).is_some() {
                skip.until = self.world.now() + AFTERMATH;
            }
        }
        let (has_arrived, is_in_vain) = (self.world.now() >= skip.until, skip.events.is_some());
        (self.time.skip, self.time.unattended) = (Some(skip), 0);
        if has_arrived {
            self.time.end_skip(if is_in_vain { Skipped::InVain } else { Skipped::Done });
            if self.time.with_survey {
                self.hasten_objects();
            }
        }
        true
    }

    /// Reports the timeline if the page shows it: after each event, and once in a second of the world.
    pub(super) fn report_timeline(&mut self, out: &mut Vec<FromWorld>) {
        let Some(history) = self.world.history().filter(|_| self.time.is_watched) else { return };
        let (since, now) = (history.since(), self.world.now());
        let state = (now / SECOND, history.consequences);
        if self.time.reported.replace(state) == Some(state) {
            return;
        }
        let mut marks: Vec<Mark> = history.marks.iter().filter(|mark| mark.at >= since).cloned().collect();
        let latest = self.last_sent.commands.iter().map(|command| command.id).max().unwrap_or(0);
        for command in &self.last_sent.commands {
            if command.started_at >= since && command.id + COMMANDS_MAX as u64 > latest {
                let mark = Mark { at: command.started_at, event: Event::Command(command.clone()) };
                marks.insert(marks.partition_point(|other| other.at <= mark.at), mark);
            }
        }
        let surveyor = self.kubernetes.filter(|_| self.time.with_survey && self.reporter.is_some());
        let survey = surveyor.map(|kubernetes| (kubernetes.survey)(&self.world));
        let seconds = self.world.cluster().cash_register().map_or(&history.requests, CashRegister::seconds);
        let (requests, skips, skip) = (seconds.iter().copied().collect(), self.time.skips, self.time.skipped);
        let (visits, spread) = (history.visits.iter().copied().collect(), self.time.spread.clone());
        let timeline = Timeline { since, now, marks, requests, visits, skips, skip, survey, spread };
        out.push(FromWorld::Timeline(Packed::of(&timeline)));
    }
}
