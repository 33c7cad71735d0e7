//! Compares an answer with a real run of the solution. A [`Review`] decides what to ask of the world, and as little as it
//! can: the solution only runs if the answer has done something doubtful.

use super::blame::{Blame, Origin};
use super::losses::{self, Loss};
use super::remarks;
use crate::Move;
use crate::step::Task;
use calendar::micros::SECOND;
use protocol::Verdict;
use protocol::comparison::{Changes, Request, Response, Solution, Solved};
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
    fn solution(&self, number: usize) -> Option<Solution> {
        let moves = match number.checked_sub(1) {
            None => self.task.solution.clone(),
            Some(index) if self.is_lab => vec![Move::Commands(self.task.also_right.get(index)?.clone())],
            Some(index) => self.task.moves_with(self.task.also_right.get(index)?),
        };

        let settings = self.earlier.iter().flat_map(Task::settings).map(|line| Action::Type(line.to_owned()));
        let actions = settings.chain(moves.iter().map(Action::from)).collect();
        Some(Solution { actions, check: self.task.check.clone(), timeout: self.task.timeout })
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
    /// Whether the beginning is missing, or a solution has failed in it. Whatever is in doubt then gets accepted.
    is_blind: bool,
    answer: Answer,
    changes: Option<Changes>,
    later: Option<Verdict>,
}

impl Review {
    pub fn new(model: Model) -> Self {
        Self { model, solved: Vec::new(), is_blind: false, answer: Answer::default(), changes: None, later: None }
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
            Response::Solved(solved) if self.has_worked(&solved) => self.solved.push(solved),
            Response::Unknown if self.changes.is_none() => return Next::Done(Findings::default()),
            Response::Solved(_) | Response::Unknown => self.is_blind = true,
        }
        self.next()
    }

    /// The world has run its check, but does not know what the step has to print.
    fn has_worked(&self, solved: &Solved) -> bool {
        let task = &self.model.task;
        let is_compared = self.solved.is_empty() && task.check.is_none();
        !is_compared || task.mismatch(&solved.output).is_none()
    }

    fn next(&self) -> Next {
        if !self.answer.has_changes() || self.is_blind && self.solved.is_empty() {
            return Next::Done(Findings::default());
        }
        let Some(changes) = &self.changes else { return Next::Ask(Request::Changes) };
        let blame = Blame { model: &self.model, answer: &self.answer, changes, solved: &self.solved };

        // Any right answer can excuse a loss.
        if let Some(loss) = losses::find(&blame).filter(|_| !self.is_blind) {
            return match self.model.solution(self.solved.len()) {
                Some(solution) => Next::Ask(Request::Solve(solution)),
                None => Next::Done(Findings { loss: Some(loss), ..Findings::default() }),
            };
        }
        if !self.answer.has_reached_goal || self.model.is_lab {
            return Next::Done(Findings::default());
        }

        if let (Some(check), None, false) = (&self.model.task.check, &self.later, self.is_blind) {
            return Next::Ask(Request::CheckLater(check.clone()));
        }
        let relapse = self.later.clone().filter(|verdict| !verdict.reached);
        let remark = remarks::sentence(&blame);

        match (self.solved.first(), self.model.solution(0)) {
            (None, Some(solution)) if relapse.is_some() || !remark.is_empty() => Next::Ask(Request::Solve(solution)),
            (solved, _) => {
                let relapse = relapse.filter(|_| solved.is_some_and(|solved| solved.lasts));
                Next::Done(Findings { loss: None, relapse, remark })
            }
        }
    }
}
