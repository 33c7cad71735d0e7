//! Leads through the steps of a note: which one is current, and how the cluster gets to any other.

use super::attempt::{Attempt, Progress, has_typed, is_part_of};
use super::fast_forward::FastForward;
use super::transcript::Transcript;
use super::trouble::{Cause, Outage, Repair, Trouble};
use crate::cluster::{Cluster, NoteCluster};
use crate::store::Browser;
use lesson::Move;
use lesson::step::{Task, is_role};
use protocol::{ClockControl, Frame, Part, Verdict};

/// What a step shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepState {
    Done,
    /// The reader has gone on without it.
    Skipped,
    Current(Progress),
    /// It is current, and has not turned out as the text says.
    Troubled(Trouble),
    /// It is the first one, and the open cluster is not that of the note.
    OtherCluster,
    Later,
    /// The reader has tried it, although an earlier step is open.
    TooEarly,
    /// The page is bringing the cluster here, and has this many steps left.
    Approaching(usize),
}

/// What the reader can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// Do the current step, or fast-forward if it only waits.
    Solve,
    /// Bring the cluster to the beginning of the step with this index. Going back takes a new cluster.
    GoTo(usize),
    /// Stop doing so.
    Cancel,
    /// Carry out the repair of the current step.
    Repair,
    OpenCluster,
}

/// The steps that the page does by itself.
#[derive(Clone, Copy)]
struct Plan {
    /// It fast-forwards through the steps before this one.
    target: usize,
    /// Whether it then does that step too, at normal speed.
    solves_target: bool,
    /// Whether it starts over in a new cluster if a step on the way fails.
    may_restart: bool,
}

/// The steps of the open note.
pub struct Steps {
    note: NoteCluster,
    tasks: Vec<Task>,
    plan: Option<Plan>,
    /// The seed of a cluster that is about to be replaced.
    replaced_seed: Option<u64>,
    transcript: Transcript,
    fast_forward: FastForward,
    /// The index of the first step after all that are done.
    current: usize,
    turn: Turn,
}

/// What lasts as long as one step is current.
#[derive(Default)]
struct Turn {
    attempt: Attempt,
    trouble: Option<Trouble>,
    /// The outages that the reader has caused without being asked to.
    stray_outages: Vec<Outage>,
    /// Until when the cluster recovers from a repair in place, if there was one.
    repaired_at: Option<u64>,
    /// Whether the reader may have worked on the step before it became current.
    has_earlier_work: bool,
    /// The index of a later step that the reader has tried.
    too_early: Option<usize>,
}

impl Steps {
    pub fn new(note: NoteCluster, tasks: Vec<Task>, cluster: &Cluster<impl Browser>) -> Self {
        let mut steps = Self {
            note,
            tasks,
            plan: None,
            replaced_seed: None,
            transcript: Transcript::default(),
            fast_forward: FastForward::default(),
            current: 0,
            turn: Turn::default(),
        };
        steps.follow_world(cluster);
        steps
    }

    /// The state of each step.
    pub fn states(&self, cluster: &Cluster<impl Browser>) -> Vec<StepState> {
        let session = cluster.session();
        let state = |(index, task): (usize, &Task)| match index.checked_sub(self.current) {
            None if session.finished_steps().any(|(_, id)| id == task.id) => StepState::Done,
            None => StepState::Skipped,
            Some(0) if !self.note.owns(session) => StepState::OtherCluster,
            Some(0) => self.current_state(),
            Some(left) if self.plan.is_some_and(|plan| plan.target == index) => StepState::Approaching(left),
            Some(_) if self.turn.too_early == Some(index) => StepState::TooEarly,
            Some(_) => StepState::Later,
        };
        self.tasks.iter().enumerate().map(state).collect()
    }

    fn current_state(&self) -> StepState {
        if let Some(trouble) = &self.turn.trouble {
            return StepState::Troubled(trouble.clone());
        }

        StepState::Current(match (self.turn.attempt.progress(), self.turn.stray_outages.first()) {
            (Progress::Open(_), _) if self.is_planned() => Progress::Running,
            (Progress::Open(_), Some(outage)) => Progress::Open(outage.sentence()),
            (progress, _) => progress,
        })
    }

    /// Whether the page is to do the current step.
    fn is_planned(&self) -> bool {
        self.plan.is_some_and(|plan| self.current < plan.target + usize::from(plan.solves_target))
    }

    /// Continues where the session is, if another world has begun.
    pub fn follow_world(&mut self, cluster: &Cluster<impl Browser>) {
        if self.transcript.world == cluster.ready_world() {
            return;
        }

        // The reader has rewound, or has chosen another cluster.
        if self.transcript.world.is_some() && self.replaced_seed.is_none() {
            self.plan = None;
        }
        self.transcript = Transcript::new(cluster);
        self.fast_forward = FastForward::default();

        let session = cluster.session();
        let finished = || session.finished_steps().filter(|_| self.note.owns(session));
        let last_done = self.tasks.iter().rposition(|task| finished().any(|(_, id)| id == task.id));
        self.current = last_done.map_or(0, |index| index + 1);

        let last_input_at = session.log.last().map(|logged| logged.at);
        let has_earlier_work = last_input_at.is_some() && last_input_at >= finished().map(|(at, _)| at).max();
        self.turn = Turn { has_earlier_work, ..Turn::default() };
    }

    pub fn request(&mut self, cluster: &mut Cluster<impl Browser>, request: Request) {
        if !self.note.owns(cluster.session()) {
            cluster.open_note(&self.note);
        }
        self.follow_world(cluster);

        let plan = Plan { target: self.current, solves_target: true, may_restart: false };
        match request {
            Request::OpenCluster => {}
            Request::Cancel => self.plan = None,
            Request::GoTo(target) if target <= self.current => {
                self.restart(cluster, Plan { target, solves_target: false, ..plan });
            }
            Request::GoTo(target) => self.plan = Some(Plan { target, solves_target: false, may_restart: true }),
            Request::Solve => match self.current_state() {
                StepState::Current(Progress::Waiting(_)) => {
                    self.plan = self.plan.filter(|plan| plan.target > self.current);
                    self.plan.get_or_insert(Plan { target: self.current + 1, solves_target: false, ..plan });
                }
                _ => _ = self.plan.get_or_insert(plan),
            },
            Request::Repair => match self.turn.trouble.take() {
                Some(trouble) if trouble.repair == Repair::InPlace => {
                    let recovered_at = self.transcript.now + trouble.remove_cause(cluster);
                    self.turn.repaired_at = Some(recovered_at);
                    self.play_from(recovered_at);
                }
                Some(_) => self.restart(cluster, plan),
                None => {}
            },
        }
        cluster.control_clock(ClockControl::Play);
    }

    fn play_from(&mut self, time: u64) {
        self.transcript.entries.clear();
        self.turn.attempt = Attempt::playing(time);
        self.turn.trouble = None;
    }

    fn restart(&mut self, cluster: &mut Cluster<impl Browser>, plan: Plan) {
        self.plan = Some(Plan { may_restart: false, ..plan });
        self.replaced_seed = Some(cluster.session().seed);

        cluster.restart_steps(self.note.setup.clone());
        self.follow_world(cluster);
    }

    /// Takes the verdict of the latest check. The next frame acts on it.
    pub fn take_verdict(&mut self, verdict: &Verdict) {
        self.turn.attempt.take_verdict(verdict);
    }

    /// Takes a frame that the cluster has received.
    pub fn observe(&mut self, cluster: &mut Cluster<impl Browser>, frame: &Frame, outages: &[Outage]) {
        self.follow_world(cluster);
        self.replaced_seed.take_if(|seed| *seed != cluster.session().seed);
        if self.replaced_seed.is_some() || !self.note.owns(cluster.session()) {
            return;
        }

        if !self.is_planned() {
            self.plan = None;
        }
        let is_catching_up = self.plan.is_some_and(|plan| self.current < plan.target);
        let is_recovering = self.turn.repaired_at.is_some_and(|time| frame.now < time);
        self.fast_forward.set(cluster, frame, is_catching_up || is_recovering);

        if self.current < self.tasks.len() {
            self.advance(cluster, frame, outages);
        }
    }

    fn advance(&mut self, cluster: &mut Cluster<impl Browser>, frame: &Frame, outages: &[Outage]) {
        let mut news = self.transcript.observe(cluster, frame);
        news.has_activity |= std::mem::take(&mut self.turn.has_earlier_work);

        if self.turn.attempt.is_untried() {
            if self.plan.is_some() {
                self.play_from(frame.now);
            } else if news.has_activity {
                self.notice_later_step();
            }
        }

        if self.turn.attempt.advance(&self.tasks[self.current], cluster, frame, &self.transcript, news) {
            self.finish_step(cluster);
        } else {
            self.look_for_trouble(cluster, outages);
        }
    }

    /// Follows a reader who types the commands of a later step.
    fn notice_later_step(&mut self) {
        let Some(entry) = self.transcript.entries.last() else { return };
        // A command that only looks at something is in place at any time.
        let is_look = |task: &Task| task.check.is_none() && task.reads_output();
        let is_tried = |task: &Task| !is_look(task) && has_typed(task, &self.transcript);
        if self.tasks[..=self.current].iter().any(|task| is_part_of(task, entry)) {
            return;
        }

        let Some(index) = (self.current + 1..self.tasks.len()).find(|index| is_tried(&self.tasks[*index])) else {
            return;
        };
        if self.tasks[self.current..index].iter().all(is_look) {
            self.current = index;
            self.turn = Turn::default();
        } else {
            self.turn.too_early = Some(index);
        }
    }

    fn finish_step(&mut self, cluster: &mut Cluster<impl Browser>) {
        let finished = &self.tasks[self.current];
        cluster.finish_step(&finished.id);
        self.current += 1;

        // A quick reader types the next commands while the cluster is still at work. A look would have come too soon.
        let next = self.tasks.get(self.current).filter(|next| next.check.is_some() || !next.reads_output());
        let entries = &mut self.transcript.entries;
        entries.retain(|entry| next.is_some_and(|next| is_part_of(next, entry)) && !is_part_of(finished, entry));
        self.turn = Turn { has_earlier_work: !entries.is_empty(), ..Turn::default() };

        if !self.is_planned() {
            self.plan = None;
        }
    }

    fn look_for_trouble(&mut self, cluster: &mut Cluster<impl Browser>, outages: &[Outage]) {
        let is_stray = |outage: &&Outage| !self.asks_for(outage) && outage.is_from_button(cluster.session());
        self.turn.stray_outages = outages.iter().filter(is_stray).cloned().collect();

        // A command can be meant to fail, so a plan waits as long as the prover does.
        let task = &self.tasks[self.current];
        let is_catching_up = self.plan.is_some_and(|plan| self.current < plan.target);
        let has_failed_command = self.transcript.entries.iter().any(|entry| entry.last_failure().is_some());
        let is_unexpected = !task.solution.is_empty() && !self.turn.attempt.is_output_accepted();
        let has_defect = !self.turn.stray_outages.is_empty() || has_failed_command && is_unexpected && !is_catching_up;

        self.turn.trouble = self.turn.attempt.failure(task, &self.transcript, has_defect).map(|(symptom, cause)| {
            let cause = match &self.turn.stray_outages[..] {
                [] => cause,
                stray_outages => Cause::Outages(stray_outages.to_vec()),
            };
            Trouble::new(symptom, cause, cluster.session(), self.turn.repaired_at.is_some())
        });

        match self.plan.take_if(|_| self.turn.trouble.is_some()) {
            Some(plan) if plan.may_restart => self.restart(cluster, plan),
            Some(plan) => self.turn.too_early = Some(plan.target),
            None => {}
        }
    }

    /// Whether the steps so far leave this component broken, or the current one is about it.
    fn asks_for(&self, outage: &Outage) -> bool {
        let is_member = Part::from(outage.component.as_str()).member().is_some();
        let last_press = |task: &Task| {
            task.solution.iter().rev().find_map(|action| match action {
                Move::Press { component, fault }
                    if *component == outage.component || is_member && is_role(component) =>
                {
                    Some(*fault)
                }
                _ => None,
            })
        };

        let earlier_press = self.tasks[..self.current].iter().rev().find_map(last_press);
        last_press(&self.tasks[self.current]).is_some() || earlier_press.is_some_and(|fault| fault != outage.remedy)
    }

    /// The reader has left the note.
    pub fn leave(&mut self, cluster: &mut Cluster<impl Browser>) {
        self.follow_world(cluster);
        self.fast_forward.stop(cluster);
    }
}
