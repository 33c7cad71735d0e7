//! The flow of the mock exam: tasks from the pool against the clock, each in its own cluster, and a score from their
//! final state. The stored exams are the truth, which all tabs share, so each event begins by reading them.
//!
//! A trial is such an exam without a clock, some of whose tasks can be questions with the picture.

mod bar;
mod clock;
mod paper;
mod review;
mod scoring;

pub use paper::{Assignment, Choice, RETRY_FRAGMENT, TIMED_RESTORE, TIMED_RESTORE_FRAGMENT, TIMED_RESTORE_TITLE};
pub use review::{Advice, PASS, advice, best_restore, gaps};
pub use scoring::{HandedIn, Scorer};

use crate::exercise::{Snapshot, Status};
use crate::kept;
use crate::store::Records;
use crate::store::kinds::answers::Answers;
use crate::store::kinds::exams::{self, Exam, Series};
use crate::store::kinds::learning::Record;
use crate::trial::Outcome;
use lesson::exam::Pool;
use lesson::trial::{Trial, question_of};
use protocol::{ClockControl, LabSetup, Verdict};
use std::sync::Arc;

/// For each goal of a task, the reason if it was missed.
pub type Misses = Vec<Option<String>>;

/// What comes with every event.
pub struct Context<'a> {
    pub cluster: &'a Snapshot,
    pub store: &'a dyn Records,
    /// Milliseconds since 1970.
    pub now: u64,
    /// The local day since 1970.
    pub today: u32,
    /// Milliseconds on a clock that nobody can set.
    pub monotonic: u64,
    /// Whether the browser shows something else.
    pub is_hidden: bool,
}

/// What happens in and around an exam.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A second has passed.
    Tick,
    /// The snapshot or the store has changed.
    Changed,
    /// The page of the exam shows a new [`Stage`], or wants to try again to load the pool.
    Shown,
    /// The answer to [`Effect::LoadPool`], or the reason why there is none.
    PoolLoaded(Result<Arc<Pool>, String>),
    /// The same for a trial.
    TrialLoaded(Result<Arc<Trial>, String>),
    Start {
        choice: Choice,
        random: u64,
    },
    StartTrial {
        random: u64,
    },
    /// You have changed your answer to the question with the picture at this position.
    Drafted {
        at: usize,
        /// See [`crate::question::Asking::draft`].
        draft: String,
    },
    /// The cluster of a question has judged the answer that was [handed in](Desk::handed_in).
    Answered {
        at: usize,
        /// A sentence on each mistake; empty if the answer is right.
        mistakes: Vec<String>,
    },
    TurnTo(usize),
    ToggleFlag,
    /// Ask whether to end the exam.
    Finish,
    KeepWorking,
    End,
    /// Open the cluster of the task at a position, in the exam that began at this time.
    OpenTask {
        began_at: u64,
        at: usize,
    },
    Retry {
        assignment: Assignment,
        random: u64,
    },
    /// Check the open cluster of a task, without a score.
    Practice(Assignment),
    Leave,
    /// Score in this tab, even if another one is doing so.
    ScoreHere,
    /// Count the task as missed whose scoring was interrupted, or whose question does not get its verdict.
    SkipTask,
    /// The answers to [`Effect::Lock`].
    Locked,
    LockRefused,
    /// Another tab has asked for the lock.
    LockWanted,
    /// The answer to [`Effect::TakeOver`].
    TakenOver,
    /// The answer to [`Effect::Check`].
    Judged(Verdict),
}

/// What the site has to do for an exam.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    LoadPool,
    /// Go to the page of the exam.
    ShowPage,
    /// Continue the stored session with the name of this world, or start one.
    Open {
        setup: LabSetup,
        title: String,
    },
    /// Start the worker again with the open session.
    Reload,
    /// Become the writer of the open session, and catch up with what is stored.
    TakeOver,
    Leave,
    Clock(ClockControl),
    /// Run this script in a fork.
    Check(String),
    /// Ask for the lock that the scoring tab holds.
    Lock {
        takes_over: bool,
    },
    Unlock,
}

/// What the page of the exam shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    Rules,
    Task { began_at: u64, at: usize },
    Scoring,
    Results,
    Retry(Assignment),
}

/// Why an exam cannot be started or shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    PoolNotLoaded(String),
    NotStored,
}

/// The state of a check for practice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Practice {
    Unchecked,
    Checking,
    Checked(Misses),
}

/// The exams of a series as one tab knows them.
#[derive(Debug, Default)]
pub struct Desk {
    series: Series,
    /// Oldest first. Only the last one can be running.
    exams: Vec<Exam>,
    pool: Option<Arc<Pool>>,
    trial: Option<Arc<Trial>>,
    answers: Answers,
    waits_for_exam: bool,
    /// Whether the bar asks whether to end the exam.
    is_finishing: bool,
    /// When the last exam began, and its tasks as they were then.
    kept_tasks: Option<(u64, Arc<Pool>)>,
    /// The event that waits for the pool.
    postponed: Option<Event>,
    trouble: Option<Trouble>,
    now: u64,
    steady_clock: clock::SteadyClock,
    /// The name of the open session, if it belongs to a task.
    open_session: Option<String>,
    scorer: Scorer,
    judgment: Option<scoring::Judgment>,
    /// The session and the result of the last check for practice.
    practiced: Option<(String, Misses)>,
    effects: Vec<Effect>,
}

fn stored_exams(series: &Series, store: &dyn Records) -> Vec<Exam> {
    let mut all = series.read(store);

    // An import can bring a second unfinished exam, which gets its turn after the first. A trial has no clock, so the
    // attempt that has come further is the first, and one without any work is dropped.
    let begun = |exam: &Exam| exam.sheets.iter().filter(|sheet| sheet.is_begun).count();
    let progress = |exam: &Exam| if series.is_trial() { (exam.is_over, begun(exam)) } else { (false, 0) };
    let unfinished = (0..all.len()).filter(|at| all[*at].is_unfinished());
    if let Some(at) = unfinished.max_by_key(|at| progress(&all[*at])) {
        let first = all.remove(at);
        all.retain(|exam| !series.is_trial() || exam.is_over || begun(exam) > 0);
        all.push(first);
    }
    all
}

impl Desk {
    pub fn new(series: Series, context: &Context<'_>) -> Self {
        let mut desk = Self { series, ..Self::default() };
        desk.observe(context);
        desk
    }

    pub fn series(&self) -> &Series {
        &self.series
    }

    /// The trial of its series, once that has loaded.
    pub fn trial(&self) -> Option<&Arc<Trial>> {
        self.trial.as_ref()
    }

    /// What the latest attempt at the trial has shown, once it is scored.
    pub fn trial_outcome(&self) -> Option<Outcome> {
        let attempt = self.exams.last().filter(|attempt| !attempt.is_unfinished())?;
        Some(Outcome::of(self.trial.as_ref()?, attempt))
    }

    /// Your answer to the question at a position of the latest attempt; empty if there is none.
    pub fn draft(&self, at: usize) -> &str {
        self.exams.last().map_or("", |attempt| self.answers.get(&attempt.session(at)))
    }

    /// Whether it is a trial that does nothing for now, because the open cluster belongs to an unfinished mock exam.
    pub fn waits_for_exam(&self) -> bool {
        self.waits_for_exam
    }

    /// Oldest first.
    pub fn exams(&self) -> &[Exam] {
        &self.exams
    }

    /// The exam that has not ended.
    pub fn running(&self) -> Option<&Exam> {
        self.exams.last().filter(|exam| !exam.is_over)
    }

    /// Whether the latest exam, running or over, is the timed restore.
    pub fn is_timed_restore(&self) -> bool {
        self.exams.last().is_some_and(Exam::is_timed_restore)
    }

    /// What to [retry](Event::Retry) at an address with this fragment; `None` while an exam needs the cluster.
    pub fn retry_at(&self, fragment: &str) -> Option<Assignment> {
        let task = fragment.strip_prefix(RETRY_FRAGMENT)?;
        if self.exams.last()?.is_unfinished() {
            return None;
        }

        let in_exam = |exam: &Exam| Assignment::in_exam(exam, exam.sheets.iter().position(|sheet| sheet.task == task)?);
        self.exams.iter().rev().find_map(in_exam)
    }

    /// The name of the open session, if it belongs to a task of any exam in the series, or to a retry.
    pub fn open_session(&self) -> Option<&str> {
        self.open_session.as_deref()
    }

    /// Whether the open cluster belongs to the running exam.
    pub fn is_sitting(&self) -> bool {
        self.running().zip(self.open_session()).is_some_and(|(exam, session)| exam.task_of(session).is_some())
    }

    pub fn seconds_left(&self) -> Option<u64> {
        self.running().map(|exam| exam.seconds_left(self.now))
    }

    pub fn pool(&self) -> Option<&Arc<Pool>> {
        self.pool.as_ref()
    }

    /// The tasks of the exam that began at this time: those that it has kept, or else the site's.
    pub fn pool_of_exam(&self, began_at: u64) -> Option<&Arc<Pool>> {
        match &self.kept_tasks {
            Some((exam, tasks)) if *exam == began_at => Some(tasks),
            _ => self.pool(),
        }
    }

    fn pool_of_session(&self, session: &str) -> Option<&Arc<Pool>> {
        let exam = self.exams.last().filter(|exam| exam.task_of(session).is_some());
        exam.map_or(self.pool(), |exam| self.pool_of_exam(exam.began_at))
    }

    fn read_kept_tasks(&mut self, store: &dyn Records) {
        let Some((exam, pool)) = self.exams.last().zip(self.pool.as_ref()) else { return };
        if self.kept_tasks.as_ref().is_none_or(|(began_at, _)| *began_at != exam.began_at) {
            self.kept_tasks = kept::exam::read(store, exam, pool).map(|tasks| (exam.began_at, Arc::new(tasks)));
        }
    }

    pub fn trouble(&self) -> Option<&Trouble> {
        self.trouble.as_ref()
    }

    pub fn scorer(&self) -> Scorer {
        self.scorer
    }

    /// Whether a check is under way, which needs an [`Event::Changed`] whenever the world's time changes.
    pub fn is_judging(&self) -> bool {
        self.judgment.is_some()
    }

    pub fn practice(&self, session: &str) -> Practice {
        match (&self.judgment, &self.practiced) {
            (Some(judgment), _) if judgment.assignment.session == session => Practice::Checking,
            (_, Some((practiced, misses))) if practiced == session => Practice::Checked(misses.clone()),
            _ => Practice::Unchecked,
        }
    }

    pub fn stage(&self) -> Stage {
        if let Some(exam) = self.running() {
            Stage::Task { began_at: exam.began_at, at: exam.at }
        } else if self.unscored().is_some() {
            Stage::Scoring
        } else if let Some(assignment) = self.open_session().and_then(Assignment::from_retry_session) {
            Stage::Retry(assignment)
        } else if self.exams.is_empty() {
            Stage::Rules
        } else {
            Stage::Results
        }
    }

    pub fn handle(&mut self, event: Event, context: &Context<'_>) -> Vec<Effect> {
        // An exam must start at the device's time, or the end of a jump would cut it short.
        if self.running().is_none_or(Exam::is_waiting) {
            self.steady_clock = clock::SteadyClock::default();
        }
        let context = &Context { now: self.steady_clock.read(context.now, context.monotonic), ..*context };

        let was_sitting = self.is_sitting();
        self.observe(context);

        if self.series.is_trial() {
            self.notice_work(context);
        } else {
            let can_type = context.cluster.can_type && self.is_sitting();
            let is_writer = !context.cluster.is_elsewhere && self.is_sitting();
            self.change_running(context, |exam| exam.keep_time(context.now, can_type, is_writer));
        }

        self.react(event, context);
        self.advance_judgment(context);

        if was_sitting && self.running().is_none() {
            self.effects.push(Effect::ShowPage);
        }
        std::mem::take(&mut self.effects)
    }

    fn observe(&mut self, context: &Context<'_>) {
        self.exams = stored_exams(&self.series, context.store);
        self.read_kept_tasks(context.store);
        self.now = context.now;
        self.is_finishing &= self.running().is_some();
        if self.series.is_trial() {
            self.answers = Answers::read(context.store);
        }

        let exercise = context.cluster.exercise.as_ref();
        self.open_session = exercise.filter(|name| name.starts_with(&self.series.sessions())).cloned();
        self.waits_for_exam =
            self.series.is_trial() && exercise.is_some_and(|name| exams::is_in_unfinished_exam(context.store, name));

        if self.unscored().is_none() && self.scorer != Scorer::ThisTab {
            self.scorer = Scorer::Nobody;
        }
    }

    /// A task of a trial has begun with the first input to its cluster.
    fn notice_work(&mut self, context: &Context<'_>) {
        let cluster = context.cluster;
        let session = self.open_session().filter(|name| cluster.is_touched && cluster.status(name) == Status::Ready);

        if let Some(at) = self.running().zip(session).and_then(|(trial, session)| trial.task_of(session)) {
            self.change(context, |trial| trial.sheets[at].is_begun = true);
        }
    }

    fn react(&mut self, event: Event, context: &Context<'_>) {
        match event {
            Event::Tick | Event::Shown | Event::StartTrial { .. } if self.waits_for_exam => {}
            Event::Tick if self.scorer == Scorer::OtherTab => self.claim_scoring(false, context),
            Event::Tick | Event::Changed => {}
            Event::Shown if self.stage() == Stage::Rules && !self.series.is_trial() => {}
            Event::Shown | Event::Start { .. } if self.pool.is_none() => {
                self.trouble = None;
                if self.postponed.replace(event).is_none() {
                    self.effects.push(Effect::LoadPool);
                }
            }
            Event::PoolLoaded(Ok(pool)) => {
                self.pool = Some(pool);
                self.kept_tasks = None;
                self.read_kept_tasks(context.store);
                if let Some(event) = self.postponed.take() {
                    self.react(event, context);
                }
            }
            Event::TrialLoaded(Ok(trial)) => {
                let pool = Arc::new(trial.pool.clone());
                self.trial = Some(trial);
                self.react(Event::PoolLoaded(Ok(pool)), context);
            }
            Event::PoolLoaded(Err(reason)) | Event::TrialLoaded(Err(reason)) => {
                self.postponed = None;
                self.trouble = Some(Trouble::PoolNotLoaded(reason));
            }
            Event::Shown => match self.stage() {
                Stage::Task { began_at, at } => self.open(began_at, at, context),
                _ => self.claim_scoring(false, context),
            },
            Event::Start { choice, random } => {
                self.start(context, |pool, earlier| choice.draw(pool, earlier, random, context.now));
            }
            Event::StartTrial { random } => {
                if let Some(trial) = self.trial.clone() {
                    self.start(context, |_, earlier| paper::draw_trial(&trial, earlier, random, context.now));
                }
            }
            Event::Drafted { at, draft } => self.keep_draft(at, &draft, context),
            Event::Answered { at, mistakes } => self.score_answer(at, &mistakes, context),
            Event::TurnTo(at) => {
                self.is_finishing = false;
                self.change_running(context, |exam| exam.turn_to(at, exam.clock(context.now)));
            }
            Event::Finish => self.is_finishing = self.running().is_some(),
            Event::KeepWorking => self.is_finishing = false,
            Event::ToggleFlag => self.change_running(context, |exam| exam.sheets[exam.at].is_flagged ^= true),
            Event::End => self.change_running(context, |exam| exam.end(exam.clock(context.now))),
            Event::OpenTask { began_at, at } => self.open(began_at, at, context),
            Event::Retry { assignment, random } => {
                if let Some(pool) = &self.pool
                    && let Some(task) = pool.task(&assignment.task)
                {
                    self.effects.push(paper::open_retry(&self.series, pool, task, assignment.seed, random));
                }
            }
            Event::Practice(assignment) => self.check_for_practice(assignment),
            Event::Leave => self.effects.push(Effect::Leave),
            Event::ScoreHere => self.claim_scoring(true, context),
            Event::SkipTask => {
                let reason = "The cluster of this task could not be opened.".to_owned();
                if let Some(HandedIn { at, .. }) = self.handed_in() {
                    self.score_answer(at, &[reason], context);
                } else if self.scorer == Scorer::Interrupted {
                    self.record_score(vec![Some(reason)], context);
                    self.scorer = Scorer::Claiming;
                    self.effects.push(Effect::Lock { takes_over: true });
                }
            }
            Event::Locked => self.begin_scoring(context),
            Event::LockRefused => {
                if self.scorer == Scorer::Claiming {
                    self.scorer = Scorer::OtherTab;
                }
            }
            Event::LockWanted => self.stop_scoring(Scorer::OtherTab),
            Event::TakenOver => self.session_taken_over(),
            Event::Judged(verdict) => self.take_verdict(&verdict, context),
        }
    }

    /// `draw` gets the earlier exams.
    fn start(&mut self, context: &Context<'_>, draw: impl FnOnce(&Pool, &[Exam]) -> Exam) {
        self.trouble = None;

        // A second click or another tab may already have started one.
        if let Some(pool) = self.pool.as_ref().filter(|_| self.running().is_none()) {
            let mut all = self.exams.clone();
            let exam = draw(pool, &self.exams);
            all.push(exam.clone());
            all.drain(..all.len().saturating_sub(exams::KEPT));

            let before = context.store.record(self.series.kind());
            if !self.series.write(context.store, &all) {
                context.store.set_record(self.series.kind(), before);
                self.trouble = Some(Trouble::NotStored);
                return;
            }
            kept::exam::keep(context.store, &exam, pool);
            Record::change(context.store, |record| record.work_on(exam.page()));
            self.exams = all;

            if self.series.is_trial() {
                self.answers.forget(&self.series.sessions());
                self.answers.write(context.store);
            }
        }
        self.effects.push(Effect::ShowPage);
    }

    fn keep_draft(&mut self, at: usize, draft: &str, context: &Context<'_>) {
        let Some(trial) = self.running() else { return };
        let is_question = trial.sheets.get(at).is_some_and(|sheet| question_of(&sheet.task).is_some());
        if !is_question || self.draft(at) == draft {
            return;
        }

        let session = trial.session(at);
        self.answers.set(session, draft, context.now);
        self.answers.write(context.store);
        self.change(context, |trial| trial.sheets[at].is_begun = true);
    }

    /// Opens the cluster of a task as it was left, or prepares it.
    fn open(&mut self, began_at: u64, at: usize, context: &Context<'_>) {
        let Some(exam) = self.exams.iter().find(|exam| exam.began_at == began_at) else { return };
        match context.cluster.status(&exam.session(at)) {
            Status::Closed => {
                let open = self
                    .pool_of_exam(began_at)
                    .and_then(|pool| paper::open_task(pool, exam, at, self.trial.as_deref()));
                self.effects.extend(open);
            }
            Status::Failed => self.effects.push(Effect::Reload),
            // Opening the session that is open would start it over.
            Status::Preparing | Status::Ready => {}
        }
    }

    fn change_running(&mut self, context: &Context<'_>, change: impl FnOnce(&mut Exam)) {
        if self.running().is_some() {
            self.change(context, change);
        }
    }

    /// Changes the last exam, and stores it if it differs.
    fn change(&mut self, context: &Context<'_>, change: impl FnOnce(&mut Exam)) {
        let Some(exam) = self.exams.last_mut() else { return };
        let before = exam.clone();
        change(exam);
        if *exam != before {
            // You can leave a trial, and come back to it after other pages.
            if self.series.is_trial() && exam.progress() != before.progress() {
                Record::change(context.store, |record| record.work_on(before.page()));
            }
            self.series.write(context.store, &self.exams);
        }
    }
}
