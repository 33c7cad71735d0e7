//! Leads through a lab in steps, which shows one step at a time.
//!
//! Its steps are judged, stored and repaired like those of a note. Their blocks can be watches or need other terminals,
//! so this flow does not type them itself: it gives [`LabOrder`]s to the runner behind the lab's Run buttons.

use super::attempt::{Attempt, Progress};
use super::fast_forward::FastForward;
use super::steps::StepState;
use super::transcript::Transcript;
use super::trouble::{Cause, Outage, Repair, Trouble};
use crate::cluster::Cluster;
use crate::store::Browser;
use calendar::micros::SECOND;
use lesson::{Move, step::Task};
use protocol::{ClockControl, Frame, Input, Verdict};

/// As long as `kubarium check` repeats a check.
const CHECK_TIMEOUT: u64 = 90 * SECOND;
/// How long a setup or a block gets to take effect.
const SETTLING_TIME: u64 = 4 * SECOND;
/// The same before a block in Kubernetes. Authors count on the pods of one block to start while the next one is read.
const POD_START_TIME: u64 = 20 * SECOND;

/// What the owner of a [`LabSteps`] has to run. It reports the end with [`LabSteps::complete`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabOrder {
    /// The [`bookmark`] and the setup of the step with this index.
    Prepare(usize),
    /// One block of a step's solution.
    Run { step: usize, block: usize },
}

/// What the reader can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabRequest {
    /// Turn to the step with this index, which is at most the first that has not begun.
    Show(usize),
    /// Check the step now.
    Check,
    /// Run the blocks of the step, and fast-forward to its goal.
    Solve,
    /// Stop doing so.
    Cancel,
    /// Carry out the repair of the step.
    Repair,
    StartAgain,
}

/// What a lab in steps shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabStatus {
    /// The index of the visible step.
    pub shown: usize,
    /// Its state: done, current or troubled.
    pub state: StepState,
    /// Whether its check has failed when the reader asked for it.
    pub is_rejected: bool,
    pub can_solve: bool,
    /// For each step whether it is done. One without a check is done once it has begun.
    pub done: Vec<bool>,
}

/// The comment that begins a step in a hidden terminal. With it, a link and a rewound cluster know their step.
pub fn bookmark(index: usize) -> String {
    format!("# Step {index} begins.")
}

/// The task of the step with this index, from the scripts of its check and of its blocks.
pub fn lab_task(index: usize, check: Option<String>, blocks: Vec<String>) -> Task {
    // When an author edits a check, the step is open again.
    let check_hash = fnv1a::Fnv32::of(check.as_deref().unwrap_or_default().as_bytes());

    Task {
        id: format!("{index}-{check_hash}"),
        solution: blocks.into_iter().map(Move::Commands).collect(),
        check,
        timeout: CHECK_TIMEOUT,
        ..Task::default()
    }
}

/// The steps of the open lab.
#[derive(Default)]
pub struct LabSteps {
    tasks: Vec<Task>,
    transcript: Transcript,
    fast_forward: FastForward,
    orders: Vec<LabOrder>,
    /// The number of steps that have begun.
    begun: usize,
    shown: usize,
    /// The step whose setup is running.
    preparing: Option<usize>,
    /// When the latest setup or block has ended, or when the cluster has recovered from a repair.
    changed_at: u64,
    /// The step up to which the page does all steps, in this world and in the next one.
    target: Option<usize>,
    next_target: Option<usize>,
    turn: Turn,
}

/// What lasts as long as one step is visible.
#[derive(Default)]
struct Turn {
    attempt: Attempt,
    playback: Playback,
    request: CheckRequest,
    trouble: Option<Trouble>,
    was_repaired: bool,
}

/// How far the page is with the blocks of the step.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Playback {
    #[default]
    Off,
    Before(usize),
    Running(usize),
    Ended,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum CheckRequest {
    #[default]
    None,
    Pending,
    Answered,
}

impl LabSteps {
    /// Takes at least one task from [`lab_task`].
    pub fn new(tasks: Vec<Task>) -> Self {
        Self { tasks, ..Self::default() }
    }

    pub fn status(&self, cluster: &Cluster<impl Browser>) -> LabStatus {
        let done: Vec<bool> = (0..self.tasks.len()).map(|index| self.is_done(cluster, index)).collect();
        let task = &self.tasks[self.shown];
        let is_solved = task.check.is_some() && done[self.shown];

        let state = match (self.turn.playback, &self.turn.trouble) {
            (Playback::Before(_) | Playback::Running(_), _) => StepState::Current(Progress::Running),
            _ if done[self.shown] => StepState::Done,
            _ if self.turn.request == CheckRequest::Pending => StepState::Current(Progress::Waiting(String::new())),
            (_, Some(trouble)) => StepState::Troubled(trouble.clone()),
            (_, None) => StepState::Current(self.turn.attempt.progress()),
        };

        LabStatus {
            shown: self.shown,
            state,
            is_rejected: self.turn.request == CheckRequest::Answered && !is_solved,
            can_solve: !task.solution.is_empty() && self.turn.playback == Playback::Off && !is_solved,
            done,
        }
    }

    fn is_done(&self, cluster: &Cluster<impl Browser>, index: usize) -> bool {
        let task = &self.tasks[index];
        index < self.begun && (task.check.is_none() || cluster.session().finished_steps().any(|(_, id)| id == task.id))
    }

    /// The orders since the last call.
    pub fn take_orders(&mut self) -> Vec<LabOrder> {
        std::mem::take(&mut self.orders)
    }

    /// An order has ended, or no longer holds up the next one.
    pub fn complete(&mut self, order: LabOrder) {
        match order {
            LabOrder::Prepare(step) if self.preparing == Some(step) => self.preparing = None,
            LabOrder::Run { step, block } if step == self.shown && self.turn.playback == Playback::Running(block) => {
                self.turn.playback = Playback::Before(block + 1);
            }
            _ => return,
        }
        self.changed_at = self.transcript.now;
    }

    /// Continues where the session is, if another world has begun.
    pub fn follow_world(&mut self, cluster: &Cluster<impl Browser>) {
        if cluster.ready_world().is_none() || self.transcript.world == cluster.ready_world() {
            return;
        }

        let inputs = || cluster.session().log.iter().map(|logged| &logged.input);
        let has_line =
            |line: String| inputs().any(|input| matches!(input, Input::Submit { text, .. } if *text == line));
        let begun = (0..self.tasks.len()).take_while(|index| has_line(bookmark(*index))).count();

        let tasks = std::mem::take(&mut self.tasks);
        *self = Self { transcript: Transcript::new(cluster), begun, target: self.next_target, ..Self::new(tasks) };
        self.show(begun.saturating_sub(1));
    }

    fn show(&mut self, index: usize) {
        self.shown = index.min(self.begun).min(self.tasks.len() - 1);
        self.turn = Turn::default();
        if self.target.is_some() {
            self.turn.playback = Playback::Before(0);
        }

        if self.shown == self.begun {
            self.begun += 1;
            self.preparing = Some(self.shown);
            self.orders.push(LabOrder::Prepare(self.shown));
        }
    }

    pub fn request(&mut self, cluster: &mut Cluster<impl Browser>, request: LabRequest) {
        self.target = None;
        self.fast_forward.stop(cluster);

        match request {
            LabRequest::Show(index) => self.show(index),
            LabRequest::Cancel => self.turn = Turn::default(),
            LabRequest::StartAgain => self.restart(cluster, None),
            LabRequest::Check => {
                self.turn = Turn { request: CheckRequest::Pending, ..Turn::default() };
                self.turn.attempt.notice_activity(self.transcript.now);
                self.turn.attempt.check_if_due(&self.tasks[self.shown], cluster, self.transcript.now);
            }
            LabRequest::Solve => {
                self.turn = Turn { playback: Playback::Before(0), ..Turn::default() };
                cluster.control_clock(ClockControl::Play);
            }
            LabRequest::Repair => match self.turn.trouble.take() {
                Some(trouble) if trouble.repair == Repair::InPlace => {
                    self.changed_at = self.transcript.now + trouble.remove_cause(cluster);
                    self.turn = Turn { playback: Playback::Before(0), was_repaired: true, ..Turn::default() };
                }
                Some(_) => self.restart(cluster, Some(self.shown)),
                None => {}
            },
        }
    }

    fn restart(&mut self, cluster: &mut Cluster<impl Browser>, target: Option<usize>) {
        if let Some(setup) = cluster.session().lab.clone() {
            self.next_target = target;
            cluster.restart_steps(setup);
        }
    }

    /// Takes the verdict of the latest check. It counts at once, because a paused world sends no frame.
    pub fn take_verdict(&mut self, cluster: &mut Cluster<impl Browser>, verdict: &Verdict) {
        self.turn.attempt.take_verdict(verdict);
        if self.turn.request == CheckRequest::Pending {
            self.turn.request = CheckRequest::Answered;
        }

        if self.turn.attempt.is_reached() && !self.is_done(cluster, self.shown) {
            cluster.finish_step(&self.tasks[self.shown].id);
        }
    }

    /// Takes a frame that the cluster has received.
    pub fn observe(&mut self, cluster: &mut Cluster<impl Browser>, frame: &Frame, outages: &[Outage]) {
        if cluster.ready_world().is_none() {
            return;
        }

        self.follow_world(cluster);
        if self.transcript.observe(cluster, frame).has_activity {
            self.turn.attempt.notice_activity(frame.now);
        }

        // A goal such as "all pods are ready" also holds before the setup has broken anything.
        let is_settled = self.preparing.is_none() && frame.now >= self.changed_at + SETTLING_TIME;
        match self.turn.playback {
            Playback::Before(block) if is_settled => self.play(cluster, block),
            Playback::Off | Playback::Ended if is_settled => self.judge(cluster, outages),
            _ => {}
        }

        let is_waiting = match self.turn.playback {
            Playback::Before(_) => self.preparing.is_none(),
            Playback::Ended => self.turn.trouble.is_none() && !self.is_done(cluster, self.shown),
            Playback::Off | Playback::Running(_) => false,
        };
        self.fast_forward.set(cluster, frame, is_waiting);
    }

    fn play(&mut self, cluster: &Cluster<impl Browser>, block: usize) {
        let now = self.transcript.now;

        if block == self.tasks[self.shown].solution.len() {
            // The runner presses Ctrl-C for some blocks, which is no mistake of the reader.
            self.transcript.entries.clear();
            self.turn.attempt = Attempt::played(now);
            self.turn.playback = Playback::Ended;
        } else if cluster.setup().nodes().is_none() || now >= self.changed_at + POD_START_TIME {
            self.orders.push(LabOrder::Run { step: self.shown, block });
            self.turn.playback = Playback::Running(block);
        }
    }

    fn judge(&mut self, cluster: &mut Cluster<impl Browser>, outages: &[Outage]) {
        let is_done = self.is_done(cluster, self.shown);
        if !is_done {
            self.turn.attempt.check_if_due(&self.tasks[self.shown], cluster, self.transcript.now);
            self.turn.trouble = self.trouble(cluster, outages);
        }

        // An earlier step that fails holds nothing up, because the reader can skip it too.
        if (is_done || self.turn.trouble.is_some()) && self.target.is_some_and(|target| self.shown < target) {
            self.show(self.shown + 1);
        }
    }

    fn trouble(&self, cluster: &Cluster<impl Browser>, outages: &[Outage]) -> Option<Trouble> {
        let (symptom, cause) = self.turn.attempt.failure(&self.tasks[self.shown], &self.transcript, false)?;

        let session = cluster.session();
        let outages: Vec<Outage> = outages.iter().filter(|outage| outage.is_from_button(session)).cloned().collect();
        let cause = if outages.is_empty() { cause } else { Cause::Outages(outages) };
        Some(Trouble::new(symptom, cause, session, self.turn.was_repaired))
    }

    /// The reader has left the lab.
    pub fn leave(&mut self, cluster: &mut Cluster<impl Browser>) {
        self.fast_forward.stop(cluster);
    }
}
