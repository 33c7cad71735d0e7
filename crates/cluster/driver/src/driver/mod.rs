//! The driver: a world with clock controls, driven by the page. It converts wall time to world time, records the inputs,
//! and reports what changed. The events in the world never depend on how it is pumped.

mod capture;
mod comparison;
mod completion;
mod frames;
mod help;
mod mechanisms;
mod proof;
mod serving;
mod stepping;
mod story;
mod timeline;
mod why;

use crate::clock_step::ClockStep;
use crate::forks::check::Check;
use crate::forks::files::{self, Queries};
use crate::replay::Replay;
use crate::replay::checkpoint::{Checkpoint, Progress};
use crate::replay::scrollback::Scrollback;
use crate::sent_lines::SentRecords;
use crate::{Bench, KubernetesSupport, Trials};
use completion::PendingCompletion;
use machine_api::Maker;
use protocol::objects::Packed;
use protocol::timeline::Skipped;
use protocol::{
    ClockControl, CommandView, Details, FromWorld, Input, Inside, Logged, MemberView, PromptState, PromptView,
    REPLAY_REPORT_INTERVAL, Session, Setup, ToWorld, Verdict,
};
use reports::diagram::Reporter;
use reports::etcd_view::Observer;
use reports::messages::wire;
use sim::Drift;
use std::collections::VecDeque;
use world::network::message_faults;
use world::preparation::Preparation;
use world::{Kubernetes, World, WorldSetup};

/// The speed of real time, in thousandths as in [`ClockControl::Speed`].
const SPEED_ONE: u32 = 1000;
const SPEED_MAX: u32 = 1_000_000;
/// The most world time that the simulation may lag behind, in microseconds of wall time. A world that is too heavy for
/// the requested speed runs as fast as it can instead of falling further behind.
const PENDING_MAX_WALL: u64 = 250_000;
/// The most output in a frame, in bytes. The rest is sent with the following frames.
pub const CONSOLE_MAX: usize = 64 * 1024;
/// The shortest interval between two frames of a busy world, in microseconds of wall time. Drawing a frame is more
/// expensive for the page than computing it is here, and more frames would not be visible.
const FRAME_MIN_WALL: u64 = 32_000;
/// How long code may take to load before the page is informed, in microseconds of wall time.
const FETCH_SILENT_WALL: u64 = 300_000;
/// How long time passes in a hidden page, in microseconds of wall time: without a running command, and with one.
const HIDDEN_WALL: (u64, u64) = (60_000_000, 1_800_000_000);

/// A world and its clock, controlled through the protocol.
pub struct Driver {
    world: World,
    machines: Maker,
    /// Support for worlds with Kubernetes, if this driver has it.
    kubernetes: Option<KubernetesSupport>,
    playing: bool,
    speed: u32,
    /// World time still to be simulated, in thousandths of a microsecond.
    pending_time: u64,
    inspected: Option<protocol::Part>,
    replay: Option<Replay>,
    /// The replay progress last reported to the page.
    replayed: u64,
    /// Output from the replay that is still to be shown.
    printed: Scrollback,
    /// Output that the page has, for the next page after a checkpoint.
    shown: Scrollback,
    progress: Progress,
    /// How long the page has been hidden, in microseconds of wall time.
    hidden: Option<u64>,
    /// Inputs that wait for the end of the current instant. A replay applies an input after everything else that
    /// happened at the same time, so the live world must do so, too.
    waiting: VecDeque<Input>,
    /// A step of the clock that is not finished.
    clock_step: Option<ClockStep>,
    /// The latest requested check, by id, while it waits for the code of a program.
    check: Option<(u64, Check)>,
    /// The completion request that waits for code to load.
    pending_completion: Option<PendingCompletion>,
    queries: Queries,
    trials: Trials,
    comparisons: comparison::Comparisons,
    help: help::Help,
    asked: Option<why::Asked>,
    dots: why::Dots,
    captures: capture::Captures,
    bench: Option<Box<Bench>>,
    behind: bool,
    /// How long code has been loading, in microseconds of wall time, and whether the page was informed.
    fetching: u64,
    fetching_reported: bool,
    /// Wall time since the last frame, in microseconds.
    since_frame: u64,
    /// The least wall time between two frames, in microseconds.
    frame_interval: u64,
    /// The state last sent to the page, so that only changes are sent.
    last_sent: SentState,
    sent_records: SentRecords,
    observer: Observer,
    inspector: reports::insides::Inspector,
    time: timeline::Timekeeping,
    /// Reports on Kubernetes, in worlds that have it.
    reporter: Option<Box<dyn Reporter>>,
}

#[derive(Default)]
struct SentState {
    now: Option<u64>,
    clock: Option<(bool, u32)>,
    members: Vec<MemberView>,
    prompts: Vec<PromptView>,
    commands: Vec<CommandView>,
    details: Option<Details>,
    wire: u64,
}

impl Driver {
    /// Creates the world of a session. The following pumps replay its log. If the session is invalid, or needs
    /// Kubernetes and this driver has no support for it, the page gets a reason and a fresh world from the same seed.
    pub fn open(
        session: Session,
        machines: &Maker,
        kubernetes: Option<KubernetesSupport>,
        out: &mut Vec<FromWorld>,
    ) -> Self {
        Self::open_drifting(session, machines, kubernetes, Drift::default(), out)
    }

    /// See [`World::stop_hashing`].
    pub fn stop_hashing(&mut self) {
        self.world.stop_hashing();
    }

    /// Like [`Driver::open`], in a world that deviates from the one in which the session was stored, as the world of
    /// another release does.
    pub fn open_drifting(
        session: Session,
        machines: &Maker,
        kubernetes: Option<KubernetesSupport>,
        drift: Drift,
        out: &mut Vec<FromWorld>,
    ) -> Self {
        let prepared = session.check().and_then(|()| prepare(&session, kubernetes.map(|support| support.simulation)));
        let (mut session, preparation) = match prepared {
            Ok(preparation) => (session, preparation),
            Err(reason) => {
                out.push(FromWorld::SessionRefused { reason });
                (Session::fresh(session.seed, Setup::default()), None)
            }
        };
        let setup = WorldSetup { drift, ..WorldSetup::of_session(&session) };
        let mut world = Preparation::create_world(preparation.as_ref(), session.seed, &setup, machines);
        if let Some(kubernetes) = kubernetes.filter(|_| setup.kubernetes) {
            (kubernetes.give_names)(&mut world, &mut session);
        }
        let (progress, of) = (Progress::of(&session), kubernetes.filter(|_| setup.kubernetes));
        let comparisons = comparison::Comparisons::of(&session);
        let replay = Replay::new(session, preparation, setup.kubelet, of);
        let reporter = of.map(|support| (support.observer)());
        Self { comparisons, ..Self::replaying(world, replay, progress, (machines.clone(), kubernetes), reporter) }
    }

    /// Whether a checkpoint is due, and can be stored before the next pump. A rehearsal pauses the clock, so its first
    /// checkpoint is at the beginning of its chapter, which is as far as you can go back.
    pub fn wants_checkpoint(&self) -> bool {
        let has_forks = self.check.is_some() || !self.queries.is_empty() || self.asked.is_some();
        let has_forks = has_forks || self.comparisons.is_running();
        self.is_ready() && self.playing && !self.behind && !has_forks && self.progress.is_due(self.world.now())
    }

    /// Notes that a checkpoint of a ready driver is stored now.
    pub fn checkpoint(&mut self) -> Checkpoint {
        self.progress.checkpoint(self.world.now())
    }

    /// Continues a driver that was stored at a checkpoint with a session that it [fits](Checkpoint::fits). The page sees
    /// the same as after a replay from the beginning.
    #[must_use]
    pub fn resume(mut self, session: Session) -> Self {
        self.shown.extend(std::iter::from_fn(|| self.printed.pop()));
        let comparisons = self.comparisons.resumed(&session);
        let replay = Replay::resumed(session, self.progress.inputs(), self.shown);
        let reporter = self.reporter.and(self.kubernetes).map(|support| (support.observer)());
        let driver = Self::replaying(self.world, replay, self.progress, (self.machines, self.kubernetes), reporter);
        Self { comparisons, ..driver }
    }

    fn replaying(
        world: World,
        replay: Replay,
        progress: Progress,
        (machines, kubernetes): (Maker, Option<KubernetesSupport>),
        reporter: Option<Box<dyn Reporter>>,
    ) -> Self {
        Self {
            help: help::Help::new(&replay.recorded),
            world,
            machines,
            kubernetes,
            playing: true,
            speed: SPEED_ONE,
            pending_time: 0,
            inspected: None,
            replay: Some(replay),
            replayed: 0,
            printed: Scrollback::default(),
            shown: Scrollback::default(),
            progress,
            hidden: None,
            waiting: VecDeque::new(),
            clock_step: None,
            check: None,
            pending_completion: None,
            queries: Queries::default(),
            trials: Trials::default(),
            comparisons: Default::default(),
            asked: None,
            dots: why::Dots::default(),
            captures: capture::Captures::default(),
            bench: None,
            behind: false,
            fetching: 0,
            fetching_reported: false,
            since_frame: FRAME_MIN_WALL,
            frame_interval: 0,
            last_sent: SentState::default(),
            sent_records: SentRecords::default(),
            observer: Observer::default(),
            inspector: Default::default(),
            time: timeline::Timekeeping::default(),
            reporter,
        }
    }

    /// The world, for checks and for the native program.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// Whether the world is ready: its preparation is finished, and its log is replayed.
    pub fn is_ready(&self) -> bool {
        self.replay.is_none()
    }

    /// Whether the last pump exhausted its budget with work left. Work that waits for code to load does not count.
    pub fn is_behind(&self) -> bool {
        self.behind && !self.world.is_fetching() || self.has_experiments() || self.comparisons.is_busy()
    }

    /// Handles a message from the page.
    pub fn handle(&mut self, message: ToWorld, out: &mut Vec<FromWorld>) {
        self.time.unattended = 0;
        if message.ends_look() {
            self.leave_past(out);
        }
        match message {
            ToWorld::Timeline(request) => self.handle_timeline(request),
            ToWorld::Start(session) => *self = Self::open(session, &self.machines.clone(), self.kubernetes, out),
            ToWorld::Input(input) => self.waiting.push_back(input),
            ToWorld::Clock(control) => self.clock(control),
            ToWorld::Hidden(is_hidden) => self.hidden = is_hidden.then_some(0),
            ToWorld::Inspect(component) => {
                self.inspected = component;
                self.last_sent.details = None;
            }
            ToWorld::Subscribe(look) => {
                self.reporter.iter_mut().for_each(|reporter| reporter.subscribe(&look));
                self.time.view = look.clone();
                self.observer.set_view(look);
            }
            ToWorld::Insides(targets) => self.inspector.subscribe(&targets),
            ToWorld::Mechanism(query) => self.record_mechanism(&query),
            ToWorld::Debrief(lab) => {
                out.extend(self.observer.restore_changes(&self.world, self.time.past));
                out.push(FromWorld::Debrief(self.world.debrief(&lab)));
            }
            ToWorld::Follow(command) => out.push(FromWorld::Waterfall(reports::waterfall(&self.world, command))),
            ToWorld::Replay(command) => out.push(FromWorld::Story(self.story(&|it| it.id == command))),
            ToWorld::ReplayNumbered(number) => out.push(FromWorld::Story(self.story(&|it| it.number == Some(number)))),
            ToWorld::Continue(command) => out.push(self.continued_story(command)),
            ToWorld::Decode(version) => out.extend(self.decoded(&version)),
            ToWorld::Why(subject) => self.ask_why(subject, out),
            ToWorld::Files { id, query } => {
                self.queries.ask(self.replay.is_none().then_some(&self.world), id, query.open(), out);
            }
            ToWorld::Trial(trial) => self.start_trial(&trial),
            ToWorld::Proof(action) => self.start_action(&action),
            ToWorld::Compare { id, request } => self.start_comparison(id, &request),
            ToWorld::Help(request) => self.help.requests.push(request),
            ToWorld::Capture(request) => self.captures.request = Some(request),
            ToWorld::Complete { id, terminal, line, cursor } => {
                self.pending_completion = Some(PendingCompletion { id, terminal, line, cursor });
                self.complete(out);
            }
            ToWorld::Check { id, script } => {
                if self.replay.is_none() && self.world.machine().is_here() {
                    self.check = Some((id, Check::start(&self.world, &script)));
                    self.continue_check(out);
                } else {
                    let says = "The cluster is still being prepared.".into();
                    out.push(FromWorld::Verdict { id, verdict: Verdict { reached: false, says } });
                }
            }
        }
    }

    /// Continues a check.
    fn continue_check(&mut self, out: &mut Vec<FromWorld>) {
        let Some((id, mut check)) = self.check.take() else { return };
        match check.advance() {
            Some(verdict) => out.push(FromWorld::Verdict { id, verdict }),
            None => self.check = Some((id, check)),
        }
    }

    #[inline(never)] // It stays out of the first download.
    fn start_trial(&mut self, trial: &Packed<protocol::trial::Trial>) {
        trial.open().into_iter().for_each(|trial| self.trials.start(&self.world, trial));
    }

    #[inline(never)]
    fn continue_trial(&mut self, out: &mut Vec<FromWorld>) {
        out.extend(self.trials.advance().map(|outcome| FromWorld::Trial(Packed::of(&outcome))));
    }

    fn clock(&mut self, control: ClockControl) {
        (self.pending_time, self.clock_step) = (0, None);
        self.time.end_skip(Skipped::Done);
        match control {
            ClockControl::Play => self.playing = true,
            ClockControl::Pause => self.playing = false,
            ClockControl::Speed(speed) => self.speed = speed.clamp(1, SPEED_MAX),
            ClockControl::Step => self.start_step(ClockStep::to_arrival(&self.world)),
            ClockControl::Catch => self.start_step(ClockStep::to_message(&self.world)),
        }
    }

    fn start_step(&mut self, step: ClockStep) {
        (self.playing, self.clock_step) = (false, Some(step));
        self.continue_step(&mut || true);
    }

    /// Continues a step of the clock; `false` if it is not finished.
    fn continue_step(&mut self, in_time: &mut dyn FnMut() -> bool) -> bool {
        let arrived = self.clock_step.as_mut().is_none_or(|step| step.advance(&mut self.world, in_time));
        if arrived {
            self.clock_step = None;
        }
        arrived
    }

    /// Runs the world for `wall` microseconds of wall time at its speed, as long as `in_time` returns true, and reports
    /// what changed.
    pub fn pump(&mut self, wall: u64, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) {
        self.progress.pass(wall, self.is_behind());
        self.hidden = self.hidden.map(|time| time.saturating_add(wall));
        if self.help.is_active() || self.help.has_binaries(&self.world) {
            self.continue_help(wall, out);
        }
        if self.replay.is_some() {
            self.pump_replay(in_time, out);
            return;
        }
        if self.bench.is_some() {
            return self.continue_action(in_time, out);
        }
        if self.captures.request.is_some() && !self.help.is_deferred && self.continue_captures(wall, out) {
            return;
        }
        self.complete(out);
        self.continue_check(out);
        self.queries.advance(out);
        if self.trials.is_running() {
            self.continue_trial(out);
        }
        self.behind = !(self.continue_step(in_time) && self.take_inputs(in_time, out));
        self.finish_hold();
        let speed = u64::from(self.time.pass(wall, self.speed));
        let is_held = self.continue_skip(wall, in_time) || self.time.past.is_some();
        if self.playing && !is_held && !self.behind && !self.is_abandoned() {
            let pending_time = self.pending_time.saturating_add(wall.saturating_mul(speed));
            self.pending_time = pending_time.min(PENDING_MAX_WALL * speed);
            let target = self.world.now() + self.pending_time / 1000;
            let before = self.world.now();
            self.behind = !self.world.advance(target, in_time);
            self.pending_time = self.pending_time.saturating_sub((self.world.now() - before).saturating_mul(1000));
        }
        self.since_frame = self.since_frame.saturating_add(wall);
        let is_due = self.since_frame >= self.frame_interval && (!self.behind || self.since_frame >= FRAME_MIN_WALL);
        self.report(is_due, wall, out);
        self.report_fetching(wall, out);
        if self.comparisons.is_running() {
            self.continue_comparison(in_time, out);
        }
        if self.asked.is_some() {
            self.continue_experiments(in_time, out);
        }
    }

    /// Reports what the views show, of the present or of the moment that the page looks at.
    fn report(&mut self, with_frame: bool, wall: u64, out: &mut Vec<FromWorld>) {
        let present = self.moment().map(|moment| self.world.cluster_mut().show_past(moment));
        self.help.is_output_pending = !with_frame;
        if with_frame {
            self.since_frame = 0;
            self.frame(out);
            out.extend(self.world.machine_mut().take_file_news().iter().map(files::message));
        }
        if let Some(reporter) = self.reporter.as_mut().filter(|_| self.hidden.is_none()) {
            // The rules of "Why?" only read the present.
            let tells_causes = self.help.tells_causes() && self.time.past.is_none();
            out.extend(reporter.objects(&self.world, wall, tells_causes).map(FromWorld::Inside));
            let flows = reporter.flows(&self.world, wall);
            out.extend(flows.map(|flows| FromWorld::Flows(self.flows_as_shown(flows))));
        }
        if self.inspector.is_active() && self.hidden.is_none() {
            let objects = self.reporter.as_ref().map(|reporter| reporter.stored_objects());
            out.extend(self.inspector.report(&self.world, objects, self.time.past, wall));
        }
        present.into_iter().for_each(|present| self.world.cluster_mut().show_present(present));
        out.extend(self.report_mechanism(wall));
        if with_frame {
            self.report_timeline(out);
        }
    }

    /// Whether the page has been hidden for so long that time stops.
    fn is_abandoned(&self) -> bool {
        let is_running = || self.world.prompts().iter().any(|prompt| prompt.state == PromptState::Running);
        self.hidden.is_some_and(|time| time > HIDDEN_WALL.1 || time > HIDDEN_WALL.0 && !is_running())
    }

    /// Informs the page when code takes long to load, and when it has loaded.
    fn report_fetching(&mut self, wall: u64, out: &mut Vec<FromWorld>) {
        let fetching = self.world.is_fetching() || self.check.is_some() || self.comparisons.is_fetching();
        self.fetching = if fetching { self.fetching.saturating_add(wall) } else { 0 };
        let is_slow = self.fetching > FETCH_SILENT_WALL;
        if self.fetching_reported != is_slow {
            self.fetching_reported = is_slow;
            out.push(FromWorld::Fetching(is_slow));
        }
    }

    /// Applies the waiting inputs at the end of the current instant; `false` if the budget ran out before that.
    fn take_inputs(&mut self, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) -> bool {
        loop {
            // Commands can start while the clock is paused: they run until they need time to pass.
            if !self.world.advance(self.world.now(), in_time) {
                return false;
            }
            if !self.world.machine().is_here() {
                return true;
            }
            let Some(input) = self.waiting.pop_front() else { return true };
            if let Some(words) = message_faults::outcome(self.world.cluster(), &input) {
                out.push(FromWorld::Inside(Inside::Outcome(words)));
                out.extend(message_faults::message(self.world.cluster(), &input).map(FromWorld::MadeUp));
            }
            if let (Input::Submit { text, .. }, Some(kubernetes)) = (&input, self.kubernetes) {
                out.extend((kubernetes.generated_names)(&self.world, text).into_iter().map(FromWorld::MadeUp));
            }
            self.comparisons.before_input(&self.world, self.progress.inputs());
            self.world.apply(&input);
            self.time.reported = None;
            // The page considers the prompt busy from here on. It has to be sent again even if the command ends before
            // the next frame and the prompt has not changed.
            if let Input::Submit { terminal, .. } = &input {
                self.last_sent.prompts.retain(|prompt| prompt.terminal != *terminal);
            }
            let logged = Logged { at: self.world.now(), input };
            self.progress.add(&logged);
            out.push(FromWorld::Logged(logged));
        }
    }

    fn pump_replay(&mut self, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) {
        let Some(mut replay) = self.replay.take_if(|replay| !replay.needs_machine() || self.world.machine().is_here())
        else {
            return;
        };
        self.behind = true;
        let mut may_continue = |world: &World, inputs: Option<usize>| {
            inputs.into_iter().for_each(|inputs| self.comparisons.before_input(world, inputs));
            self.help.lets_replay_continue(world)
        };
        if replay.advance(&mut self.world, in_time, &mut may_continue)
            && (!self.captures.wants_replayed_work() || self.report_replayed_work(out))
        {
            self.help.ready_at = self.world.now();
            self.printed = std::mem::take(&mut replay.printed);
            out.extend(
                replay.recorded_session(&self.world).map(|(session, differ)| FromWorld::Retold { session, differ }),
            );
            self.progress.replayed(&replay.recorded);
            out.push(FromWorld::Ready);
            self.behind = false;
            // A replay asks for no downloads.
            self.world.machine_mut().take_file_news();
            // Messages from before the learner's arrival are not reported.
            self.last_sent.wire = wire::last(self.world.cluster());
            return self.frame(out);
        }
        if self.world.now() >= self.replayed + REPLAY_REPORT_INTERVAL {
            self.replayed = self.world.now();
            out.push(FromWorld::Replaying { at: self.replayed, until: replay.until() });
        }
        self.replay = Some(replay);
    }

    fn details(&self, component: &protocol::Part) -> Option<Details> {
        let of_kubernetes = || self.reporter.as_ref()?.details(self.world.cluster(), component);
        let past = reports::members::panel::past_details(self.world.cluster(), component);
        past.or_else(|| reports::members::panel::details(&self.world, component.member()?)).or_else(of_kubernetes)
    }
}

/// The preparation of a session's world before its log is replayed.
///
/// # Errors
/// Describes what is not supported here.
fn prepare(session: &Session, kubernetes: Option<Kubernetes>) -> Result<Option<Preparation>, String> {
    if let Some(archive) = session.first_disks() {
        return Preparation::from_disks(session, &archive.0, kubernetes).map(Some);
    }
    match (&session.lab, session.setup) {
        (Some(lab), _) => Preparation::of(lab, kubernetes).map(Some),
        (None, Setup::Kubernetes(_)) if session.has_add_ons() => Preparation::of_add_ons(kubernetes).map(Some),
        (None, Setup::Kubernetes(_)) => Preparation::of_kubernetes(kubernetes).map(Some),
        (None, Setup::BareNodes(_)) => Preparation::of_bare_nodes(kubernetes).map(Some),
        (None, Setup::AtWork(_)) => Preparation::of_cluster_at_work(kubernetes, false).map(Some),
        (None, Setup::Serving(_)) => Preparation::of_cluster_at_work(kubernetes, true).map(Some),
        (None, _) => Ok(None),
    }
}
