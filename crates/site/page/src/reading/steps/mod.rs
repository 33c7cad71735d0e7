//! Leads through the steps of a note or a lab: which one is current, and how the cluster gets to any other.
//!
//! [`attempt`] plays and checks the current step, and [`Text`] has the rules in which notes and labs differ.
//! [`onward`] leads from one step to the next, and [`credit`] records how each step was done.

mod attempt;
mod copying;
mod credit;
mod delegation;
mod harm;
mod onward;
mod repair;
mod shell;
mod status;
mod text;
mod tries;
mod typed;

pub use attempt::Progress;
pub use copying::is_beginning_of;
pub use credit::Learned;
pub use onward::Finished;
pub use status::{Cue, StepState, StepsStatus};
pub use text::{Text, bookmark, lab_task};
pub use tries::Tries;
pub(super) use typed::is_line_of;

use super::fast_forward::FastForward;
use super::flow::{Effect, Event, Flow, Order};
use super::transcript::{News, Transcript};
use super::trouble::{Cause, Outage, Trouble};
use crate::cluster::Cluster;
use crate::store::Browser;
use attempt::{Attempt, Step};
use credit::Standing;
use delegation::Delegation;
use lesson::chapter::Chapter;
use lesson::step::Task;
use protocol::{ClockControl, Frame, Session};
use std::ops::Range;
use tries::Help;
use typed::{has_pressed, obeys};

/// What the reader can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// Do the current step. In a note, begin where the step began, unless time alone finishes it.
    Solve,
    /// Let time pass quickly, if the current step of a note only waits.
    FastForward,
    /// Go on from the current step of a note, if that is done.
    Next,
    /// Bring the cluster to the beginning of the step with this index. Going back takes a new cluster.
    GoTo(usize),
    /// Begin the last step of a note again, with other values. The page does the steps that the cluster lacks.
    Again,
    /// Stop doing any of these.
    Cancel,
    /// Turn to the step of a lab with this index, and leave the cluster as it is. The step can be any that has begun,
    /// or the one after those.
    TurnTo(usize),
    /// Check the current step now.
    Check,
    /// In a note, take a new cluster to the beginning of the current step. In a lab, carry out its repair.
    Repair,
    OpenCluster,
    /// The reader has opened the hint of the step with this index.
    Help(usize),
    /// They have opened its gaps or its answer, so it comes back in Today.
    LookedUp(usize),
    /// The prediction of the step with this index has been judged.
    Predicted {
        step: usize,
        is_right: bool,
    },
}

/// The steps that the page does by itself.
#[derive(Clone, Copy)]
struct Plan {
    /// It fast-forwards through the steps before this one.
    target: usize,
    /// Whether it then does that step too.
    solves_target: bool,
    /// Whether it starts over in a new cluster if a step on the way fails.
    may_restart: bool,
    /// Whether it also fast-forwards through the target.
    is_hurried: bool,
    /// `None` unless the reader has left the target in a note to the page.
    delegation: Option<Delegation>,
}

impl Plan {
    fn going_to(target: usize) -> Self {
        Self { target, solves_target: false, may_restart: false, is_hurried: false, delegation: None }
    }

    fn solving(target: usize) -> Self {
        Self { solves_target: true, ..Self::going_to(target) }
    }
}

/// The steps of the open note or lab.
pub struct Steps {
    text: Text,
    tasks: Vec<Task>,
    chapters: Vec<Chapter>,
    /// The steps that can be done in the open cluster: those of its chapter, or all.
    scope: Range<usize>,
    /// The last task with its placeholders.
    last_template: Option<Task>,
    tries: Tries,
    /// How often the reader has begun steps again on this page.
    new_tries: usize,
    /// Whether [`Request::Again`] waits for the cluster.
    is_again_pending: bool,
    /// Whether the console still shows the solution of an earlier try. A reopened one gets it with the first frame.
    shows_earlier_try: bool,
    standing: Standing,
    plan: Option<Plan>,
    /// Whether the step that was last left to the page has had any other help.
    had_advice: bool,
    /// Whether the cluster is about to be replaced. The plan is meant for the next one.
    is_being_replaced: bool,
    transcript: Transcript,
    fast_forward: FastForward,
    /// The index of the step at which the reader is, which may be done.
    current: usize,
    /// The world time since which it is current.
    began_at: u64,
    /// Whether the cluster has been told to let typed lines wait.
    holds_lines: bool,
    /// The number of steps of a lab that have begun, and the one whose setup is running.
    begun: usize,
    preparing: Option<usize>,
    /// The world time at which the latest order has ended, or at which the cluster has recovered from a repair.
    changed_at: u64,
    cue: Option<Cue>,
    turn: Turn,
}

/// What lasts as long as one step is current.
#[derive(Default)]
struct Turn {
    attempt: Attempt,
    trouble: Option<Trouble>,
    /// The outages that the reader has caused without being asked to.
    stray_outages: Vec<Outage>,
    /// Whether there was a repair in place.
    was_repaired: bool,
    /// Whether the page has tried the solution from the beginning of the step, and has failed.
    has_help_failed: bool,
    /// Whether the reader may have worked on the step before the session was replayed.
    has_earlier_work: bool,
    /// Whether anything has been entered or pressed for the step.
    has_work: bool,
    /// The commands that tips have shown.
    suggestions: Vec<String>,
}

impl Flow for Steps {
    type Request = Request;
    type Status = StepsStatus;

    fn handle(&mut self, event: Event<'_, Request>, cluster: &Cluster<impl Browser>) -> Vec<Effect> {
        self.follow_world(cluster);
        if matches!(event, Event::Leave) {
            let mut effects = Vec::from_iter(self.fast_forward.stop());
            self.hold_lines(false, &mut effects);
            return effects;
        }

        // A step is new after a change of the world, and again after an event that moves on.
        let mut effects = Vec::new();
        self.prepare_if_new(&mut effects);
        match event {
            Event::WorldChanged | Event::Leave => {}
            Event::Frame { frame, outages } => self.observe(cluster, frame, outages, &mut effects),
            Event::Judged(verdict) => {
                effects.extend(self.tell_attempt(attempt::Event::Judged(verdict), cluster));
                // The reader waits for this verdict, and a paused world sends no frame.
                if self.turn.attempt.is_answered() && self.is_step_solved() {
                    self.finish_step(cluster.session(), &mut effects);
                }
            }
            Event::Tips(tips) => self.notice_tips(tips),
            Event::Completed(order) => self.complete(order),
            Event::Asked(Request::Help(index)) => self.add_help(index, Help::Advice),
            Event::Asked(Request::LookedUp(index)) => self.look_up(cluster.session(), index, &mut effects),
            Event::Asked(Request::Predicted { step, is_right }) => self.credit_prediction(step, is_right, &mut effects),
            Event::Asked(request) => self.request(cluster, request, &mut effects),
        }

        if self.is_again_pending && self.scope.end == self.tasks.len() && self.is_in_own_world(cluster.session()) {
            self.is_again_pending = false;
            self.begin_again(cluster.session(), &mut effects);
        }
        self.prepare_if_new(&mut effects);
        self.store_standing(cluster, &mut effects);
        self.hold_lines(self.text.is_proved() && self.is_catching_up(), &mut effects);
        effects
    }

    fn status(&self, cluster: &Cluster<impl Browser>) -> StepsStatus {
        self.describe(cluster)
    }
}

impl Steps {
    /// Continues where the open session is. A lab needs at least one task.
    pub fn new(text: Text, tasks: Vec<Task>, cluster: &Cluster<impl Browser>) -> Self {
        let standing = Standing::read(&cluster.learning(), text.note(), &tasks);
        let mut steps = Self {
            text,
            last_template: tasks.last().cloned(),
            tries: Tries::default(),
            new_tries: 0,
            is_again_pending: false,
            shows_earlier_try: false,
            standing,
            chapters: Vec::new(),
            scope: 0..tasks.len(),
            tasks,
            plan: None,
            had_advice: false,
            is_being_replaced: false,
            transcript: Transcript::default(),
            fast_forward: FastForward::default(),
            current: 0,
            began_at: 0,
            holds_lines: false,
            begun: 0,
            preparing: None,
            changed_at: 0,
            cue: None,
            turn: Turn::default(),
        };
        steps.fill_values();
        steps.follow_world(cluster);
        steps
    }

    /// Divides a note into chapters. The cluster of one only takes its own steps.
    #[must_use]
    pub fn in_chapters(mut self, chapters: Vec<Chapter>, cluster: &Cluster<impl Browser>) -> Self {
        self.chapters = chapters;
        self.follow_world(cluster);
        self
    }

    fn scope_of(&self, session: &Session) -> Range<usize> {
        let id = crate::beginning::chapter_of(session).filter(|_| self.text.missing_cluster(session).is_none());
        let chapter = self.chapters.iter().find(|chapter| Some(&chapter.id) == id.as_ref());
        chapter.map_or(0..self.tasks.len(), |chapter| chapter.steps.clone())
    }

    /// Continues where the session is, if another world has begun.
    fn follow_world(&mut self, cluster: &Cluster<impl Browser>) {
        let scope = self.scope_of(cluster.session());
        if self.transcript.world == cluster.ready_world() && self.scope == scope {
            return;
        }

        // The reader has rewound, or has chosen another cluster.
        let was_replaced = std::mem::take(&mut self.is_being_replaced);
        if (self.transcript.world.is_some() || self.scope != scope) && !was_replaced {
            self.plan = None;
        }
        self.scope = scope;
        self.transcript = Transcript::new(cluster);
        self.fast_forward = FastForward::default();
        self.preparing = None;
        self.changed_at = 0;
        self.cue = None;

        let session = cluster.session();
        if self.is_in_own_world(session) {
            self.tries.follow(session, &self.tasks);
            self.fill_values();
        }

        let (position, since) = self.position_in(session);
        self.began_at = since;
        if self.text.has_pages() {
            self.begun = (0..self.tasks.len()).take_while(|index| text::has_bookmark(session, *index)).count();
            self.current = self.begun.saturating_sub(1);
        } else {
            self.current = position;
        }

        let latest = session.log.iter().rfind(|logged| !crate::beginning::brings_earlier_files(session, logged));
        self.turn = Turn {
            attempt: Attempt::resumed(since),
            has_earlier_work: latest.is_some_and(|logged| logged.at >= since),
            ..Turn::default()
        };
    }

    /// Whether the cluster of the text is open and ready, and is not about to be replaced.
    fn is_in_own_world(&self, session: &Session) -> bool {
        let is_elsewhere = self.is_being_replaced || self.text.missing_cluster(session).is_some();
        !is_elsewhere && self.transcript.world.is_some()
    }

    fn is_done(&self, session: &Session, index: usize) -> bool {
        let task = &self.tasks[index];
        let is_stored = crate::moved::ticks(session, &task.id) > 0;

        // A page without a check only has to be opened.
        if self.text.has_pages() {
            index < self.begun && (is_stored || task.check.is_none())
        } else {
            let is_for_other_values = index + 1 == self.tasks.len() && !self.tries.has_tick(session, task);
            is_stored && !is_for_other_values && self.text.missing_cluster(session).is_none()
        }
    }

    /// Whether the page is to do the current step.
    fn is_planned(&self) -> bool {
        self.plan.is_some_and(|plan| self.current < plan.target + usize::from(plan.solves_target))
    }

    /// Whether the page is on its way to a later step.
    fn is_catching_up(&self) -> bool {
        self.plan.is_some_and(|plan| self.current < plan.target)
    }

    fn hold_lines(&mut self, holds_lines: bool, effects: &mut Vec<Effect>) {
        if std::mem::replace(&mut self.holds_lines, holds_lines) != holds_lines {
            effects.push(Effect::HoldLines(holds_lines));
        }
    }

    /// Whether the attempt has reached the goal of the current step.
    fn is_step_solved(&self) -> bool {
        self.tasks.get(self.current).is_some_and(|task| self.turn.attempt.is_solved(task, &self.text))
    }

    fn tell_attempt(&mut self, event: attempt::Event<'_>, cluster: &Cluster<impl Browser>) -> Vec<Effect> {
        let Some(task) = self.tasks.get(self.current) else { return Vec::new() };
        let (index, began_at, is_planned) = (self.current, self.began_at, self.plan.is_some());
        let step = Step { index, task, earlier: &self.tasks[..index], text: &self.text, began_at, is_planned };
        self.turn.attempt.handle(event, step, &self.transcript, cluster)
    }

    fn request(&mut self, cluster: &Cluster<impl Browser>, request: Request, effects: &mut Vec<Effect>) {
        let session = cluster.session();
        if let Some(note) = self.text.missing_cluster(session) {
            self.is_being_replaced = true;
            effects.push(Effect::OpenNote(note.clone()));
        }

        let solving = Plan::solving(self.current);
        match request {
            Request::OpenCluster | Request::Help(_) | Request::LookedUp(_) | Request::Predicted { .. } => {}
            Request::Next if self.awaits_next(session) => self.move_on(effects),
            Request::Next => {}
            Request::Again => self.is_again_pending = true,
            Request::Solve if self.text.has_pages() => self.plan = self.plan.or(Some(solving)),
            Request::Solve | Request::FastForward if self.awaits_next(session) || self.is_catching_up() => {}
            Request::Solve => self.solve(session, effects),
            Request::FastForward => _ = self.skip_wait(),
            Request::GoTo(target) if target <= self.current => self.go_back(session, target, effects),
            Request::GoTo(target) if target == self.current + 1 && self.awaits_next(session) => self.move_on(effects),
            Request::GoTo(target) => self.plan = Some(Plan { may_restart: true, ..Plan::going_to(target) }),
            Request::Repair if self.text.has_pages() => self.repair(cluster, solving, effects),
            Request::Repair => self.restart_step(session, effects),

            // The commands of a note's step run to their end, so that the step is not left half done.
            Request::Cancel if !self.text.has_pages() => self.plan = None,
            Request::Cancel => self.take_over(self.current, effects),
            Request::TurnTo(index) => self.take_over(index.min(self.begun), effects),
            Request::Check => {
                self.take_over(self.current, effects);
                effects.extend(self.tell_attempt(attempt::Event::Check, cluster));
            }
        }

        if !matches!(request, Request::Next | Request::Cancel | Request::TurnTo(_) | Request::Check) {
            effects.push(Effect::Clock(ClockControl::Play));
        }
    }

    /// Ends what the page does by itself, and leaves a step to the reader.
    fn take_over(&mut self, index: usize, effects: &mut Vec<Effect>) {
        self.plan = None;
        self.turn = Turn::default();
        if index < self.tasks.len() {
            self.current = index;
        }
        effects.extend(self.fast_forward.stop());
    }

    fn play_from(&mut self, time: u64) {
        self.transcript.entries.clear();
        self.turn.attempt = Attempt::playing(time);
        self.turn.trouble = None;
    }

    /// Runs the setup of a lab's step when the reader first gets there.
    fn prepare_if_new(&mut self, effects: &mut Vec<Effect>) {
        if self.text.has_runner() && self.transcript.world.is_some() && self.current == self.begun {
            self.begun += 1;
            self.preparing = Some(self.current);
            effects.push(Effect::Order(Order::Prepare(self.current)));
        }
    }

    fn complete(&mut self, order: Order) {
        match order {
            Order::Prepare(step) if self.preparing == Some(step) => self.preparing = None,
            Order::Run { step, block } if step == self.current && self.turn.attempt.ordered() == Some(block) => {
                // The runner presses Ctrl-C for some blocks, which is no mistake of the reader.
                self.transcript.entries.clear();
                self.turn.attempt = Attempt::continuing(block + 1, self.transcript.now);
            }
            _ => return,
        }
        self.changed_at = self.transcript.now;
    }

    fn observe(
        &mut self,
        cluster: &Cluster<impl Browser>,
        frame: &Frame,
        outages: &[Outage],
        effects: &mut Vec<Effect>,
    ) {
        let session = cluster.session();
        if !self.is_in_own_world(session) {
            return;
        }

        if std::mem::take(&mut self.shows_earlier_try) {
            effects.push(Effect::ClearConsole);
        }
        if !self.is_planned() {
            self.plan = None;
        }

        let new_inputs = session.log.get(self.transcript.inputs_seen..).unwrap_or_default();
        if new_inputs.iter().any(|logged| self.begins_next_step(session, &logged.input)) {
            self.move_on(effects);
            self.give_cue();
        }

        let mut news = self.transcript.observe(cluster, frame);
        news.has_activity |= std::mem::take(&mut self.turn.has_earlier_work);
        self.turn.has_work |= news.has_activity;

        if self.awaits_next(session) {
            self.follow_plan(effects);
        } else if self.current < self.scope.end {
            let task = &self.tasks[self.current];
            let is_obeyed = new_inputs.iter().any(|logged| obeys(task, &logged.input));
            if is_obeyed && self.turn.attempt.is_untried() && self.text.is_proved() && has_pressed(task, &session.log) {
                self.transcript.entries.retain(|entry| !entry.is_interrupted);
                self.turn.attempt = Attempt::pressed(task, frame.now);
            }
            if is_obeyed && !self.is_catching_up() {
                self.give_cue();
            }
            self.work(cluster, frame, news, outages, effects);
        }

        // After a restart, the change of the speed would reach the next world.
        if !self.is_being_replaced {
            effects.extend(self.fast_forward.set(frame, self.is_in_a_hurry()));
        }
    }

    /// Whether the page fast-forwards. A reader watches the step of a note at normal speed, but a lab has pauses.
    fn is_in_a_hurry(&self) -> bool {
        if !self.text.has_runner() {
            return self.is_catching_up() || self.plan.is_some_and(|plan| plan.is_hurried);
        }

        // The runner chooses the speed of its own scripts.
        let is_new = self.current == self.begun;
        let is_runner_busy = is_new || self.preparing.is_some() || self.turn.attempt.ordered().is_some();
        self.plan.is_some() && !is_runner_busy
    }

    /// Takes a frame for the current step.
    fn work(
        &mut self,
        cluster: &Cluster<impl Browser>,
        frame: &Frame,
        news: News,
        outages: &[Outage],
        effects: &mut Vec<Effect>,
    ) {
        let session = cluster.session();
        if self.turn.attempt.is_untried() {
            if self.rewind(cluster, effects) {
                return;
            } else if self.plan.is_some() {
                self.tries.add_help(
                    &self.tasks[self.current],
                    if self.is_catching_up() { Help::Passed } else { Help::Advice },
                );
                self.play_from(frame.now);
            } else if self.is_done(session, self.current) {
                return;
            }
        }
        if news.has_activity {
            self.turn.attempt.notice_activity(frame.now);
        }
        if !self.is_settled(cluster) {
            return;
        }

        effects.extend(self.tell_attempt(attempt::Event::Frame { frame, news }, cluster));
        if self.is_step_solved() {
            self.finish_step(session, effects);
        } else {
            self.look_for_trouble(session, outages, effects);
        }
    }

    /// Whether the latest setup, block or repair has had time to take effect.
    fn is_settled(&self, cluster: &Cluster<impl Browser>) -> bool {
        let is_before_block = self.turn.attempt.has_due_move(&self.tasks[self.current]);
        let pause = self.text.pause(is_before_block && cluster.setup().nodes().is_some());
        self.preparing.is_none() && self.transcript.now >= self.changed_at + pause
    }

    fn give_cue(&mut self) {
        self.cue = Some(Cue { step: self.current, at: self.transcript.now });
    }

    fn look_for_trouble(&mut self, session: &Session, outages: &[Outage], effects: &mut Vec<Effect>) {
        let is_stray = |outage: &&Outage| !self.asks_for(outage) && outage.is_from_button(session);
        self.turn.stray_outages = outages.iter().filter(is_stray).cloned().collect();

        let failure = self.turn.attempt.failure(&self.tasks[self.current], &self.transcript, self.has_defect());
        self.turn.trouble = failure.map(|(symptom, cause)| {
            let cause = match &self.turn.stray_outages[..] {
                [] => cause,
                stray_outages => Cause::Outages(stray_outages.to_vec()),
            };
            Trouble::new(symptom, cause, session, self.turn.was_repaired)
        });

        match self.plan.filter(|_| self.turn.trouble.is_some()) {
            // A step of a lab that fails holds nothing up, because the reader can skip it too.
            Some(_) if !self.text.is_proved() => self.follow_plan(effects),
            Some(plan) if plan.may_restart => self.restart(session, plan, effects),
            Some(Plan { delegation: Some(Delegation::Waiting), .. }) => self.delegate(session, effects),
            Some(plan) => {
                self.plan = None;
                if plan.delegation.is_some() {
                    self.withdraw_help(plan.target);
                }
            }
            None => {}
        }
    }

    fn may_be_stuck(&self) -> bool {
        let is_stuck = |task: &Task| self.turn.attempt.may_be_stuck(task, &self.transcript);
        self.tasks.get(self.current).is_some_and(is_stuck) && !self.is_step_solved()
    }

    /// Whether something is known to be wrong, so that waiting for the goal is unlikely to help.
    fn has_defect(&self) -> bool {
        // A command can be meant to fail, so a plan waits as long as the prover does.
        let task = &self.tasks[self.current];
        let has_bad_command =
            self.turn.attempt.has_bad_command(task, &self.transcript.entries) && !self.is_in_a_hurry();

        self.text.is_proved() && (has_bad_command || !self.turn.stray_outages.is_empty())
    }

    /// Whether the steps so far leave this component broken, or the current one is about it.
    fn asks_for(&self, outage: &Outage) -> bool {
        let last_press = |task: &Task| outage.last_press_in(task);
        let earlier_press = self.tasks[..self.current].iter().rev().find_map(last_press);
        last_press(&self.tasks[self.current]).is_some() || earlier_press.is_some_and(|fault| fault != outage.remedy)
    }
}
