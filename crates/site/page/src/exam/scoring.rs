//! Scores an exam that has ended: opens the cluster of each task, lets it settle, and runs the task's check.
//!
//! One tab does so, with the sessions as they are stored. Each score is stored at once, so a page that was closed
//! continues with the next task. A check for practice takes the same steps, but changes no score.

use super::{Assignment, Context, Desk, Effect, Misses};
use crate::exercise::Status;
use crate::store::kinds::exams::Exam;
use crate::store::kinds::learning::{Miss, Record};
use lesson::exam::SETTLE;
use lesson::trial::question_of;
use protocol::{ClockControl, Verdict};

/// The speeds of the clock in thousandths: real time, and while a cluster settles.
const REAL_TIME: u32 = 1_000;
const FAST: u32 = 100_000;

/// Who scores the exam.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scorer {
    /// This tab has not tried yet.
    #[default]
    Nobody,
    /// This tab has asked for the lock.
    Claiming,
    ThisTab,
    OtherTab,
    /// The cluster of a task has stopped or was closed, and the candidate decides how to go on.
    Interrupted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// Another tab may have typed into the session since this one has opened it.
    TakingOver,
    Preparing,
    /// Until this world time.
    Settling(u64),
    Checking,
}

/// The check of one task, while it is under way.
#[derive(Clone, Debug)]
pub(super) struct Judgment {
    pub assignment: Assignment,
    step: Step,
}

/// An answer in a trial that waits for its verdict, which is [`Event::Answered`](super::Event::Answered).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandedIn {
    pub at: usize,
    pub question: String,
    pub seed: u64,
    pub draft: String,
}

impl Desk {
    /// The answer that this tab has to judge now, with the cluster of its question.
    pub fn handed_in(&self) -> Option<HandedIn> {
        let (_, at) = self.unscored().filter(|_| self.scorer == Scorer::ThisTab)?;
        self.answer_at(at).filter(|answer| !answer.draft.is_empty())
    }

    /// The answer to the question at a position of the latest attempt. Its draft is empty if you have given none.
    pub fn answer_at(&self, at: usize) -> Option<HandedIn> {
        let sheet = self.exams.last()?.sheets.get(at)?;
        let question = question_of(&sheet.task)?.to_owned();
        let draft = self.draft(at).to_owned();
        Some(HandedIn { at, question, seed: sheet.seed, draft })
    }

    pub(super) fn score_answer(&mut self, at: usize, mistakes: &[String], context: &Context<'_>) {
        if self.scorer != Scorer::ThisTab || self.judgment.is_some() {
            return;
        }

        if self.handed_in().is_some_and(|answer| answer.at == at) {
            self.record_score(vec![(!mistakes.is_empty()).then(|| mistakes.join(" "))], context);
        }
        self.score_next(context);
    }

    /// The exam that has ended, and the position of its first task without a score.
    pub fn unscored(&self) -> Option<(&Exam, usize)> {
        let exam = self.exams.last().filter(|exam| exam.is_over)?;
        Some((exam, exam.unscored()?))
    }

    pub(super) fn claim_scoring(&mut self, takes_over: bool, context: &Context<'_>) {
        if self.unscored().is_none() || matches!(self.scorer, Scorer::Claiming | Scorer::ThisTab) {
            return;
        }
        // Time soon stops in a hidden page.
        if context.is_hidden {
            self.scorer = Scorer::OtherTab;
            return;
        }

        // Looking for the lock again must not keep a click from taking it.
        if takes_over || self.scorer != Scorer::OtherTab {
            self.scorer = Scorer::Claiming;
        }
        self.effects.push(Effect::Lock { takes_over });
    }

    pub(super) fn begin_scoring(&mut self, context: &Context<'_>) {
        if self.scorer != Scorer::ThisTab {
            self.abandon_judgment();
            self.scorer = Scorer::ThisTab;
            self.score_next(context);
        }
    }

    pub(super) fn stop_scoring(&mut self, scorer: Scorer) {
        if self.scorer == Scorer::ThisTab {
            self.abandon_judgment();
            self.scorer = scorer;
            self.effects.push(Effect::Unlock);
        }
    }

    pub(super) fn record_score(&mut self, misses: Misses, context: &Context<'_>) {
        if let Some((exam, at)) = self.unscored() {
            // The timed restore has a schedule of its own.
            if !exam.is_timed_restore() {
                self.review(&exam.sheets[at].task, &misses, context);
            }
            self.change(context, |exam| exam.sheets[at].misses = Some(misses));
        }
        if let Some(outcome) = self.trial_outcome() {
            outcome.record(context.store);
        }
    }

    /// Decides when Today brings back a task of a mock exam, if you have tried it.
    fn review(&self, task: &str, misses: &[Option<String>], context: &Context<'_>) {
        if self.series.is_trial() || misses.is_empty() {
            return;
        }

        let is_solved = misses.iter().all(Option::is_none);
        Record::change(context.store, |record| {
            record.levels.review(Miss::ExamTask(task.to_owned()), is_solved, context.today);
        });
    }

    fn score_next(&mut self, context: &Context<'_>) {
        let pool = self.exams.last().and_then(|exam| self.pool_of_exam(exam.began_at));
        let Some(pool) = pool.cloned() else { return self.stop_scoring(Scorer::Nobody) };

        while let Some((exam, at)) = self.unscored() {
            if self.handed_in().is_some() {
                return;
            }

            let can_have_work = |task: &Assignment| exam.sheets[at].is_begun && pool.task(&task.task).is_some();
            let Some(assignment) = Assignment::in_exam(exam, at).filter(can_have_work) else {
                self.record_score(Vec::new(), context);
                continue;
            };

            self.open(exam.began_at, at, context);
            self.effects.push(Effect::TakeOver);
            self.judgment = Some(Judgment { assignment, step: Step::TakingOver });
            return;
        }

        self.stop_scoring(Scorer::Nobody);
        if context.cluster.exercise.as_ref().is_some_and(|name| name.starts_with(&self.series.sessions())) {
            self.effects.push(Effect::Leave);
        }
    }

    pub(super) fn check_for_practice(&mut self, assignment: Assignment) {
        self.judgment.get_or_insert(Judgment { assignment, step: Step::Preparing });
    }

    pub(super) fn session_taken_over(&mut self) {
        if let Some(judgment) = self.judgment.as_mut().filter(|judgment| judgment.step == Step::TakingOver) {
            judgment.step = Step::Preparing;
        }
    }

    fn abandon_judgment(&mut self) {
        if let Some(Judgment { step: Step::Settling(_), .. }) = self.judgment.take() {
            self.effects.push(Effect::Clock(ClockControl::Speed(REAL_TIME)));
        }
    }

    /// Takes the next step of the running check, if the cluster allows it.
    pub(super) fn advance_judgment(&mut self, context: &Context<'_>) {
        let Some(Judgment { assignment, step }) = &mut self.judgment else { return };
        let cluster = context.cluster;

        match (*step, cluster.status(&assignment.session)) {
            (Step::TakingOver, _) => {}
            (_, Status::Closed | Status::Failed) => {
                self.abandon_judgment();
                self.stop_scoring(Scorer::Interrupted);
            }
            // A world that is replayed has forgotten its speed and its check.
            (_, Status::Preparing) => *step = Step::Preparing,
            (Step::Preparing, _) if self.scorer == Scorer::ThisTab && !cluster.is_touched => {
                self.conclude(Vec::new(), context);
            }
            (Step::Preparing, _) => {
                *step = Step::Settling(cluster.now + SETTLE);
                self.effects.extend([ClockControl::Play, ClockControl::Speed(FAST)].map(Effect::Clock));
            }
            (Step::Settling(until), _) if cluster.now >= until => {
                *step = Step::Checking;
                let assignment = assignment.clone();
                let pool = self.pool_of_session(&assignment.session);
                let script = pool.and_then(|pool| Some(pool.check(pool.task(&assignment.task)?, assignment.seed)));
                self.effects.push(Effect::Clock(ClockControl::Speed(REAL_TIME)));
                self.effects.extend(script.map(Effect::Check));
            }
            (Step::Settling(_) | Step::Checking, _) => {}
        }
    }

    pub(super) fn take_verdict(&mut self, verdict: &Verdict, context: &Context<'_>) {
        let Some(Judgment { assignment, step: Step::Checking }) = &self.judgment else { return };
        if let Some(task) = self.pool_of_session(&assignment.session).and_then(|pool| pool.task(&assignment.task)) {
            self.conclude(task.misses(&verdict.says), context);
        }
    }

    fn conclude(&mut self, misses: Misses, context: &Context<'_>) {
        let Some(Judgment { assignment, .. }) = self.judgment.take() else { return };
        if self.scorer != Scorer::ThisTab {
            // As in a lab, a check on the way to the goal is no failure.
            if assignment.session.starts_with(&self.series.retries()) && misses.iter().all(Option::is_none) {
                self.review(&assignment.task, &misses, context);
            }
            self.practiced = Some((assignment.session, misses));
            return;
        }

        // In a browser without locks, another tab may have been faster.
        if self.unscored().is_some_and(|(exam, at)| exam.session(at) == assignment.session) {
            self.record_score(misses, context);
        }
        self.score_next(context);
    }
}
