//! Compares an answer with a real run of the solution. A [`Review`] decides what to ask of the world, and as little as it
//! can: the solution only runs if the answer has done something doubtful.

use super::blame::{Blame, Origin};
use super::losses::{self, Culprit, Loss, Losses};
use super::remarks;
use crate::Move;
use crate::step::Task;
use calendar::micros::SECOND;
use protocol::Verdict;
use protocol::comparison::{Changes, Failure, Request, Response, Solution, Solved};
use protocol::proof::Action;
use protocol::record::{Effect, LineRecord};

/// How long the goal of a lab may take after its solution.
pub(crate) const LAB_TIMEOUT: u64 = 30 * SECOND;

/// The right answers to a step or a lab, with which an answer is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Model {
    pub(super) task: Task,
    /// The steps before this one.
    pub(super) earlier: Vec<Task>,
    /// A lab promises your own way, so it only refuses a removal.
    pub(super) is_lab: bool,
}

impl Model {
    pub fn of_step(task: &Task, earlier: &[Task]) -> Self {
        Self { task: task.clone(), earlier: earlier.to_vec(), is_lab: false }
    }

    /// That of a lab, whose values are filled in.
    pub fn of_lab(check: String, solution: Vec<Move>, also_right: Vec<String>) -> Self {
        let task = Task { solution, also_right, check: Some(check), timeout: LAB_TIMEOUT, ..Task::default() };
        Self { task, earlier: Vec::new(), is_lab: true }
    }

    /// The solution for the number 0, and then each other right answer.
    pub(crate) fn solution(&self, number: usize) -> Option<Solution> {
        let moves = match number.checked_sub(1) {
            None => self.task.solution.clone(),
            Some(index) if self.is_lab => vec![Move::Commands(self.task.also_right.get(index)?.clone())],
            Some(index) => self.task.moves_with(self.task.also_right.get(index)?),
        };

        let settings = self.earlier.iter().flat_map(Task::settings).map(|line| Action::Type(line.to_owned()));
        let actions = settings.chain(moves.iter().map(Action::from)).collect();
        Some(Solution { actions, check: self.task.check.clone(), timeout: self.task.timeout })
    }

    /// What the solution with this number has done, by the world's response to it. The world has run its check, but does
    /// not know what the step has to print.
    pub(crate) fn result_of(&self, number: usize, response: Response) -> Result<Solved, Failure> {
        let solved = match response {
            Response::Solved(solved) => solved,
            Response::Failed(failure) => return Err(failure),
            Response::Changes(_) | Response::Later(_) => return Err(Failure::Unreadable),
        };

        let is_compared = number == 0 && self.task.check.is_none();
        match self.task.mismatch(&solved.output).filter(|_| is_compared) {
            Some(mismatch) => Err(Failure::OtherOutput(mismatch)),
            None => Ok(solved),
        }
    }
}

/// An answer that is to be reviewed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// The lines with effects, oldest first.
    pub lines: Vec<(LineRecord, Origin)>,
    /// Whether the check and the output of its step are satisfied.
    pub has_reached_goal: bool,
}

impl Answer {
    /// Whether the learner's own lines have changed more than their shell. Otherwise, there is nothing to review.
    pub fn has_changes(&self) -> bool {
        let own = self.lines.iter().filter(|(_, origin)| *origin == Origin::Answer);
        own.flat_map(|(line, _)| &line.effects).any(|effect| *effect != Effect::Shell)
    }
}

/// What a review has found. The default accepts the answer without a word.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    pub loss: Option<Loss>,
    /// What the check says a little later, if the goal does not last.
    pub relapse: Option<Verdict>,
    /// What else the answer has done, for the finished card. It has code between backticks, and may be empty.
    pub remark: String,
    pub tidying: Option<Tidying>,
    /// Why the review has accepted the answer without comparing all of it.
    pub failure: Option<Failure>,
}

/// The removal of things that the solution leaves alone, but that people tidy up. It only gets a remark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tidying {
    pub culprit: Culprit,
    /// The part of [`Findings::remark`] that names these things.
    pub sentence: String,
}

impl Tidying {
    fn of(losses: &Losses) -> Option<Self> {
        Some(Self { culprit: Culprit::Line(losses.tidying_line?), sentence: remarks::listing(&losses.tidied)? })
    }
}

/// What a review needs next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Give the response to [`Review::take`].
    Ask(Request),
    Done(Findings),
}

/// The reviews of the answers to one step or lab. They share the runs of its solutions.
#[derive(Clone, Debug)]
pub struct Review {
    model: Model,
    solved: Vec<Solved>,
    /// Why a solution has not run. Whatever is in doubt then gets accepted.
    failure: Option<Failure>,
    answer: Answer,
    changes: Option<Changes>,
    later: Option<Verdict>,
}

impl Review {
    pub fn new(model: Model) -> Self {
        Self { model, solved: Vec::new(), failure: None, answer: Answer::default(), changes: None, later: None }
    }

    pub fn model(&self) -> &Model {
        &self.model
    }

    /// Begins to review an answer, in the world as it is now.
    pub fn start(&mut self, answer: Answer) -> Next {
        (self.answer, self.changes, self.later) = (answer, None, None);
        self.next()
    }

    /// Continues with the response to the latest request.
    pub fn take(&mut self, response: Response) -> Next {
        match response {
            Response::Changes(changes) => self.changes = Some(changes),
            Response::Later(verdict) => self.later = Some(verdict),
            // The next answer may have fewer changes.
            Response::Failed(failure) if self.changes.is_none() => {
                return Next::Done(Findings { failure: Some(failure), ..Findings::default() });
            }
            response => match self.model.result_of(self.solved.len(), response) {
                Ok(solved) => self.solved.push(solved),
                Err(failure) => self.failure = Some(failure),
            },
        }
        self.next()
    }

    fn next(&self) -> Next {
        if !self.answer.has_changes() {
            return Next::Done(Findings::default());
        }
        let accepted = Findings { failure: self.failure.clone(), ..Findings::default() };
        let is_blind = self.failure.is_some();
        if is_blind && self.solved.is_empty() {
            return Next::Done(accepted);
        }

        let Some(changes) = &self.changes else { return Next::Ask(Request::Changes) };
        let blame = Blame { model: &self.model, answer: &self.answer, changes, solved: &self.solved };
        let losses = losses::find(&blame);

        // Any right answer can excuse harm.
        if let Some(loss) = losses.harm.clone().filter(|_| !is_blind) {
            return match self.model.solution(self.solved.len()) {
                Some(solution) => Next::Ask(Request::Solve(solution)),
                None => Next::Done(Findings { loss: Some(loss), ..accepted }),
            };
        }

        let tidying = Tidying::of(&losses);
        let is_finished_step = self.answer.has_reached_goal && !self.model.is_lab;
        let mut findings = Findings { tidying, ..accepted };
        if is_finished_step {
            if let (Some(check), None, false) = (&self.model.task.check, &self.later, is_blind) {
                return Next::Ask(Request::CheckLater(check.clone()));
            }
            findings.relapse = self.later.clone().filter(|verdict| !verdict.reached);
            findings.remark = remarks::sentence(&blame, &losses.tidied);
        }

        // The solution may do the same.
        let is_doubtful = findings.relapse.is_some() || findings.tidying.is_some() || !findings.remark.is_empty();
        match (self.solved.first(), self.model.solution(0)) {
            (None, Some(solution)) if is_doubtful => Next::Ask(Request::Solve(solution)),
            (solved, _) => {
                findings.relapse.take_if(|_| !solved.is_some_and(|solved| solved.lasts));
                Next::Done(findings)
            }
        }
    }
}
