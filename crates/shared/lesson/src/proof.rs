//! The prover of labs, steps, exam tasks, incidents and drills, for the program and for `/write`.
//!
//! An exercise states its [`Claim`]s as data. A [`Prover`] tests them by sending actions to a bench (`driver::Bench`),
//! which is in the same process or in a worker.

mod drill;
mod incident;
mod lab;
mod step;
mod task;

pub use lab::SEEDS;
pub use protocol::proof::{Action, Failure, Report};
pub use step::Answered;

use crate::judge::{self, Answer, Findings, Model, Next, Origin, Review};
use crate::{Attempt, Move, exam, goals};
use calendar::micros::SECOND;
use protocol::comparison::{self, Request, Response};
use protocol::record::LineRecord;
use protocol::{LabSetup, Verdict};

/// How long a goal must stay unreached if you do nothing.
pub const WAIT: u64 = 600 * SECOND;

/// A statement about an exercise. Unless its first action opens a world, it continues in that of the previous claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The statement, without a period.
    pub words: String,
    /// The title of the section that it is about.
    pub section: &'static str,
    pub actions: Vec<Action>,
    /// What has to hold after the actions; without it, they only have to succeed.
    pub test: Option<(Check, Expected)>,
    /// For another solution of a lab, the right ones. It misses the goal if it removes what they leave alone.
    pub model: Option<Box<Model>>,
}

/// A script that judges a world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Check {
    /// Of a lab or an incident: see [`goals`].
    Goal(String),
    /// Of an exam task with this many goals.
    Scored(String, usize),
}

/// The verdict that a claim predicts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expected {
    /// The goal is reached after one of these pauses, which follow each other.
    Reached(Vec<u64>),
    /// The goal is not reached.
    Rejected,
    /// The check also says why, and misses at least the items with these numbers.
    Missed(Vec<usize>),
}

impl Claim {
    /// That these actions lead to this verdict.
    pub fn new(words: &str, section: &'static str, actions: Vec<Action>, check: &Check, expected: Expected) -> Self {
        Self { words: words.to_owned(), section, actions, test: Some((check.clone(), expected)), model: None }
    }

    /// That the setup succeeds, and that these items are missed at first and after ten minutes.
    pub fn unsolved(seed: u64, setup: LabSetup, check: &Check, items: &[usize]) -> Vec<Self> {
        let actions = vec![Action::Open { seed, setup }];
        let missed = |words, actions| Self::new(words, "Check", actions, check, Expected::Missed(items.to_vec()));
        vec![
            Self { words: "The setup succeeds".to_owned(), section: "Setup", actions, test: None, model: None },
            missed("The goal is not reached at first", Vec::new()),
            missed("Ten minutes of waiting do not reach it", vec![Action::Pass(WAIT)]),
        ]
    }

    /// That the actions of a solution reach the goal, after one of these pauses.
    pub fn solved(actions: Vec<Action>, check: &Check, pauses: &[u64]) -> Self {
        Self::new("The solution reaches it", "Solution", actions, check, Expected::Reached(pauses.to_vec()))
    }

    /// That the actions of the attempt at this position are judged as its section says.
    pub fn judged(attempts: &[Attempt], at: usize, actions: Vec<Action>, check: &Check) -> Self {
        let Attempt { is_right, about, .. } = &attempts[at];
        let number = attempts[..=at].iter().filter(|other| other.is_right == *is_right).count();
        let (section, words, expected) = match is_right {
            true => ("Also right", format!("Right solution {number} is accepted"), Expected::Reached(vec![0])),
            false => ("Wrong", format!("Wrong solution {number} is rejected"), Expected::Rejected),
        };
        let about = if about.is_empty() { String::new() } else { format!(" ({})", about.trim_end_matches('.')) };
        Self::new(&(words + &about), section, actions, check, expected)
    }

    /// The sentence for a claim that does not hold.
    pub fn denial(&self) -> String {
        let mut letters = self.words.chars();
        let first: String = letters.next().iter().map(char::to_ascii_lowercase).collect();
        format!("Not proved: {first}{}.", letters.as_str())
    }
}

impl From<&Move> for Action {
    fn from(step: &Move) -> Self {
        match step.clone() {
            Move::Commands(text) => Self::Type(text),
            Move::Press { component, fault } => Self::Press { component, fault },
        }
    }
}

/// Why a goal is not reached.
struct Miss {
    reason: String,
    /// The numbers of the items that are missed.
    items: Vec<usize>,
    is_dead_end: bool,
}

impl Check {
    /// `None` if the goal is reached.
    fn read(&self, verdict: &Verdict) -> Option<Miss> {
        let Self::Scored(_, goals) = self else {
            let (reason, items) = goals::read(&verdict.says);
            return (!verdict.reached).then(|| Miss {
                reason: reason.to_owned(),
                items,
                is_dead_end: goals::is_dead_end(verdict),
            });
        };
        let misses = exam::misses(&verdict.says, *goals);
        let explained = (1..).zip(&misses).filter(|(_, miss)| miss.as_ref().is_some_and(|why| !why.is_empty()));
        let items = explained.map(|(number, _)| number).collect();
        misses.into_iter().flatten().next().map(|reason| Miss { reason, items, is_dead_end: false })
    }
}

/// Tests claims with a function that carries out an action.
pub struct Prover<B>(pub B);

impl<B: AsyncFnMut(Action) -> Report> Prover<B> {
    /// Tests a claim. Returns the check's reason if the goal is rightly not reached.
    ///
    /// # Errors
    /// If the claim does not hold.
    pub async fn prove(&mut self, claim: &Claim) -> Result<Option<String>, Failure> {
        let (mut output, mut lines) = (String::new(), Vec::new());
        for action in &claim.actions {
            let outcome = self.0(action.clone()).await?;
            output += &outcome.transcript();
            outcome.lines.open().into_iter().flatten().for_each(|line| judge::add_line(&mut lines, line));
        }
        let Some((check, expected)) = &claim.test else { return Ok(None) };
        let mut miss = None;
        for pause in if let Expected::Reached(pauses) = expected { &pauses[..] } else { &[0] } {
            miss = self.judge(check, *pause).await?;
            if miss.is_none() {
                break;
            }
        }
        if let Some(model) = claim.model.as_deref().filter(|_| miss.is_none()) {
            let Findings { loss, tidying, .. } = self.review(&mut Review::new(model.clone()), &lines, true).await?;
            // A wrong solution is caught if the card names what it has removed.
            let named = tidying.filter(|_| *expected == Expected::Rejected).map(|tidying| tidying.sentence);
            let reason = loss.map(|loss| loss.sentence).or(named);
            miss = reason.map(|reason| Miss { reason, items: Vec::new(), is_dead_end: false });
        }
        let reason = match (expected, miss) {
            (Expected::Reached(_), None) => return Ok(None),
            (Expected::Reached(_), Some(miss)) => format!("The check still says: {}", miss.reason),
            (_, None) => "The check succeeds.".to_owned(),
            (Expected::Rejected, Some(miss)) => return Ok(Some(miss.reason)),
            (Expected::Missed(_), Some(miss)) if miss.reason.is_empty() => {
                "The check fails, but does not say what is missing. Print a sentence before it exits.".to_owned()
            }
            // Waiting may lead into a dead end, but an exercise must not begin in one.
            (Expected::Missed(_), Some(miss)) if miss.is_dead_end && claim.actions.is_empty() => {
                format!("The check already reports a dead end: {}", miss.reason)
            }
            (Expected::Missed(items), Some(miss)) => match items.iter().find(|item| !miss.items.contains(item)) {
                Some(item) => format!("Item {item} is reached, or gets no reason. The check says: {}", miss.reason),
                None => return Ok(Some(miss.reason)),
            },
        };
        Err(Failure { reason, output })
    }

    /// Reviews the lines of an answer, in the world that they have left.
    async fn review(
        &mut self,
        review: &mut Review,
        lines: &[LineRecord],
        has_reached_goal: bool,
    ) -> Result<Findings, Failure> {
        let lines = lines.iter().filter(|line| !line.effects.is_empty()).map(|line| (line.clone(), Origin::Answer));
        let mut next = review.start(Answer { lines: lines.collect(), has_reached_goal });
        loop {
            match next {
                Next::Done(findings) => return Ok(findings),
                Next::Ask(request) => next = review.take(self.compare(request).await?),
            }
        }
    }

    /// Runs each right answer in a fork of the open world, as a review does. Returns why the first of them has failed
    /// there, if one has. A review then accepts any harm.
    ///
    /// # Errors
    /// If no world is open.
    pub async fn try_in_forks(&mut self, model: &Model) -> Result<Option<comparison::Failure>, Failure> {
        self.0(Action::Compare(Request::Begin)).await?;

        let mut number = 0;
        while let Some(solution) = model.solution(number) {
            let response = self.compare(Request::Solve(solution)).await?;
            if let Err(failure) = model.result_of(number, response) {
                return Ok(Some(failure));
            }
            number += 1;
        }
        Ok(None)
    }

    async fn compare(&mut self, request: Request) -> Result<Response, Failure> {
        let response = self.0(Action::Compare(request)).await?.compared.open();
        Ok(response.unwrap_or(Response::Failed(comparison::Failure::Unreadable)))
    }

    async fn judge(&mut self, check: &Check, pause: u64) -> Result<Option<Miss>, Failure> {
        if pause > 0 {
            self.0(Action::Pass(pause)).await?;
        }
        let (Check::Goal(script) | Check::Scored(script, _)) = check;
        let outcome = self.0(Action::Check(script.clone())).await?;
        Ok(check.read(outcome.verdicts.first().ok_or_else(|| "The check has not run.".to_owned())?))
    }
}
