//! One cluster of a scene: what it is told, and what it has reported.

mod orders;
mod past;
mod questions;
mod reports;

use super::Effect;
use super::clock::{Clock, Pace};
use super::series::{Column, Series};
use super::transcript::{Line, Transcript};
use crate::cluster;
use crate::mechanism::{self, Film};
use lesson::scene::{Act, ControlKind, Scene, Traffic};
use protocol::store::{KeysQuery, KeysView};
use protocol::timeline::TimelineRequest;
use protocol::{ClockControl, Flow, PodView, RaftView, Session, TerminalId, ToWorld, WireMessage};
use questions::Question;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Every reader begins with the same cluster.
const SEED: u64 = 1;
const TERMINAL: TerminalId = TerminalId(0);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It has no worker.
    Asleep,
    Starting,
    Ready,
    /// With the reason.
    Failed(String),
}

/// An act, with the index of its control.
type Order = (Option<usize>, Act);

/// The script in the terminal.
#[derive(Clone)]
struct Typed {
    order: Order,
    at: u64,
    /// How many commands had ended before it, and the id of the latest.
    ended_before: u32,
    after_command: u64,
    is_logged: bool,
}

#[derive(Clone)]
pub struct Run {
    scene: Arc<Scene>,
    side: usize,
    pub phase: Phase,
    session: Session,
    /// The world time up to which the worker has replayed that session.
    replayed_until: u64,
    outbox: Vec<ToWorld>,

    /// The world time in microseconds.
    pub now: u64,
    clock: Clock,
    is_ticking: bool,
    /// Whether the worker has been told to slow down.
    pub(super) is_slow: bool,
    /// Whether the cluster has been ready, and whether the worker has reported it since it was last started.
    has_opened: bool,
    pub has_picture: bool,
    skips: u32,

    queue: VecDeque<Order>,
    typed: Option<Typed>,
    ended: u32,
    is_prompt_free: bool,
    /// Whether you have left a shell open, as with `ssh`.
    is_nested: bool,
    last_command: u64,
    transcript: Transcript,
    /// What the shell shows before your line.
    pub prompt: String,
    /// Whether the shell waits for the rest of a command.
    pub is_continuing: bool,
    /// Whether a command of the latest control has failed, or has not ended by itself.
    pub has_failed: bool,
    pub has_hung: bool,
    /// The world times at which you have used a control.
    pub acted: Vec<u64>,
    /// The latest button, with its time.
    pressed: Option<(usize, u64)>,

    traffic: Option<Traffic>,
    renew_at: u64,
    /// The answered and the failed requests of each second since the latest button.
    requests: BTreeMap<u64, Column>,

    questions: VecDeque<Question>,
    /// The id of the latest question, and that question until it is answered.
    asked: (u64, Option<Question>),
    asked_at: Option<u64>,

    pub cluster: cluster::Scene,
    pub flow: Option<Flow>,
    pub raft: RaftView,
    pub keys: Option<KeysView>,
    pub keys_query: KeysQuery,
    /// The messages of the latest frame.
    pub wire: Vec<WireMessage>,
    /// One for each chart.
    pub series: Vec<Series>,
    /// The output of the scene's `watch`.
    pub watched: String,
    /// If the picture is the drawing of a mechanism.
    pub film: Option<Film>,
    past: past::Past,
    /// Whether the goal has been reached, after how many acts, and whether it holds after the latest one.
    pub is_solved: bool,
    solved_after: Option<usize>,
    pub meets_goal: bool,
    /// What the goal's check has said last; `None` before its first answer.
    pub verdict: Option<String>,
}

impl Run {
    pub(super) fn new(scene: Arc<Scene>, side: usize) -> Self {
        Self {
            side,
            phase: Phase::Asleep,
            session: Session::of_lab(SEED, scene.sides[side].world.clone()).with_alias_k(),
            replayed_until: 0,
            outbox: Vec::new(),
            now: 0,
            clock: Clock::new(&scene),
            is_ticking: false,
            is_slow: false,
            has_opened: false,
            has_picture: false,
            skips: 0,
            queue: VecDeque::new(),
            typed: None,
            ended: 0,
            is_prompt_free: false,
            is_nested: false,
            last_command: 0,
            transcript: Transcript::default(),
            prompt: String::new(),
            is_continuing: false,
            has_failed: false,
            has_hung: false,
            acted: Vec::new(),
            pressed: None,
            traffic: scene.traffic.clone(),
            renew_at: 0,
            requests: BTreeMap::new(),
            questions: [Question::Setup].into(),
            asked: (0, None),
            asked_at: None,
            cluster: cluster::Scene::default(),
            flow: None,
            raft: RaftView::default(),
            keys: None,
            keys_query: KeysQuery::default(),
            wire: Vec::new(),
            series: scene.charts.iter().map(|chart| Series::new(&scene, chart)).collect(),
            watched: String::new(),
            film: mechanism::query(&scene.spotlight).map(Film::new),
            past: past::Past::default(),
            is_solved: false,
            solved_after: None,
            meets_goal: false,
            verdict: None,
            scene,
        }
    }

    pub(super) fn session(&self) -> Session {
        Session { now: self.now, ..self.session.clone() }
    }

    pub(super) fn is_ticking(&self) -> bool {
        self.is_ticking
    }

    /// The commands of the latest control and their output, followed by the commands that still wait.
    pub fn lines(&self) -> Vec<Line> {
        let mut waiting = Transcript::default();
        self.queue.iter().for_each(|(_, act)| waiting.add_act(act));
        [&self.transcript.lines[..], &waiting.lines].concat()
    }

    /// The requests since the latest button: answered, and failed.
    pub fn requests(&self) -> Column {
        self.requests.values().fold((0, 0), |sum, value| (sum.0 + value.0, sum.1 + value.1))
    }

    /// Whether commands are running or waiting.
    pub fn is_busy(&self) -> bool {
        self.typed.is_some() || !self.queue.is_empty()
    }

    pub(super) fn pace(&self) -> Pace {
        match self.phase {
            Phase::Starting => Pace::Starting,
            Phase::Ready if self.clock.skipping_since.is_some() => Pace::Skipping,
            Phase::Ready if !self.is_at_rest() || self.asked.1.is_some() => Pace::Running,
            _ => Pace::AtRest,
        }
    }

    pub(super) fn is_at_rest(&self) -> bool {
        !self.is_busy() && self.clock.is_at_rest(self.now)
    }

    /// Whether the picture has a pod: the scene names it, its owner, or a Service that has it as an endpoint.
    pub fn shows(&self, pod: &PodView) -> bool {
        let spotlight = &self.scene.spotlight;
        let mut services = self.cluster.known.services.iter().filter(|service| service.namespace == pod.namespace);
        spotlight.contains(&pod.part())
            || services.any(|service| service.pods.contains(&pod.name) && spotlight.contains(&service.part()))
    }

    pub(super) fn enqueue(&mut self, control: Option<usize>, acts: &[Act]) {
        // Only the last position of a slider counts.
        let is_slider = control.is_some_and(|index| self.scene.controls[index].kind == ControlKind::Slider);
        self.queue.retain(|(other, _)| !is_slider || *other != control);

        if !self.is_busy() {
            self.transcript = Transcript::default();
            self.has_failed = false;
        }
        self.queue.extend(acts.iter().map(|act| (control, act.clone())));
    }

    /// Lets the clock run on, as it does after a control.
    pub(super) fn wake(&mut self) {
        self.clock.act(self.now);
    }

    pub(super) fn hurry(&mut self) {
        self.clock.is_hurried = true;
    }

    pub(super) fn fail(&mut self, reason: String) {
        self.phase = Phase::Failed(reason);
        self.is_ticking = false;
    }

    /// Does what is due, and returns what that asks of the worker.
    pub(super) fn go_on(&mut self, has_turn: bool, may_tick: bool) -> Vec<Effect> {
        match self.phase {
            Phase::Failed(_) => return vec![Effect::End(self.side)],
            Phase::Asleep if has_turn => {
                self.phase = Phase::Starting;
                return vec![Effect::Spawn(self.side)];
            }
            Phase::Asleep => {}
            _ if !has_turn => {
                self.fall_asleep();
                return vec![Effect::End(self.side)];
            }
            Phase::Starting => {}
            Phase::Ready => {
                self.keep_traffic();
                self.perform();
                self.ask();
                self.drive_clock(may_tick);
            }
        }
        self.outbox.drain(..).map(|message| Effect::Send(self.side, message)).collect()
    }

    pub(super) fn fall_asleep(&mut self) {
        if let Some(typed) = self.typed.take_if(|typed| !typed.is_logged) {
            self.transcript.lines.pop();
            self.queue.push_front(typed.order);
        }

        self.phase = Phase::Asleep;
        self.is_ticking = false;
        self.skips = 0;
        self.renew_at = 0;
        self.asked.1 = None;
        self.is_slow = false;
        self.clock.skipping_since = None;
        self.outbox.clear();
    }

    /// This also ends a skip.
    fn send_speed(&mut self) {
        let speed = if self.is_slow { self.scene.speed / 2 } else { self.scene.speed };
        self.outbox.push(ToWorld::Clock(ClockControl::Speed(speed)));
    }

    fn drive_clock(&mut self, may_tick: bool) {
        let should_tick = may_tick && !self.is_at_rest();
        if std::mem::replace(&mut self.is_ticking, should_tick) != should_tick {
            self.outbox.push(ToWorld::Clock(if should_tick { ClockControl::Play } else { ClockControl::Pause }));
        }

        let is_slow = self.clock.is_slow(self.now);
        if std::mem::replace(&mut self.is_slow, is_slow) != is_slow {
            self.send_speed();
        }

        // A chart gets a value between two skips.
        let is_asking = self.asked.1.is_some();
        if let Some(limit) = self.clock.skip(self.now, self.is_busy()).filter(|_| should_tick && !is_asking) {
            self.clock.skipping_since = Some(self.now);
            self.outbox.push(ToWorld::Timeline(TimelineRequest::Skip(limit)));
        }
    }
}
