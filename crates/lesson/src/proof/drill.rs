//! The proof of a drill. Its answers are compared with the outcome of the model answer, so they are not known in advance.

use super::{Action, Failure, Prover, Report};
use crate::drill::{Deck, Drill, Drills, Question};
use crate::exam::mix;
use protocol::trial::{End, Outcome, Trial};
use std::fmt::Write as _;

impl<B: AsyncFnMut(Action) -> Report> Prover<B> {
    /// Proves that doing nothing is wrong, that each right answer is accepted, and that each typical mistake gets its own
    /// sentence. Returns the task, and if `is_verbose` what each answer does.
    ///
    /// # Errors
    /// Lists the answers that are misjudged.
    pub async fn prove_drill(
        &mut self,
        drills: &Drills,
        (deck, drill): (&Deck, &Drill),
        seed: u64,
        is_verbose: bool,
    ) -> Result<String, Failure> {
        self.0(Action::Open { seed, setup: deck.world.clone() }).await?;
        let mut run = async |trial: Trial| self.0(Action::Try(trial)).await.map_err(|failure| failure.reason);
        let mut question = Question::pose(drills, drill, mix(seed, &drill.id), &mut run).await?;
        let mut examples = question.rehearse(&mut run).await?.to_vec().into_iter();
        // The rehearsed answers come first. Each has the beginning of the reason that it has to get.
        let right = drill.right.iter().map(|line| (line.as_str(), None));
        let wrong = drill.wrong.iter().map(|mistake| (mistake.line.as_str(), Some(question.fill(&mistake.because))));
        let answers = right.clone().take(1).chain(wrong).chain(right.skip(1)).chain([("true", Some(String::new()))]);
        let (mut report, mut holds) = (question.fill(&drill.task), true);
        for (line, expected) in answers {
            let line = question.fill(line);
            let outcome = match examples.next() {
                Some(outcome) => outcome,
                None => run(question.trial(&line)).await?,
            };
            let miss = question.judge(&line, &outcome)?.miss;
            let problem = match (&miss, expected) {
                (None, None) if matches!(outcome.end, Some(End::Exited(2..))) => Some("a right answer fails"),
                (None, None) => None,
                (Some(_), None) => Some("a right answer is rejected"),
                (None, Some(_)) => Some("a wrong answer is accepted"),
                (Some(miss), Some(own)) => {
                    (miss.is_empty() || !miss.starts_with(&own)).then_some("it does not get its reason")
                }
            };
            holds &= problem.is_none();
            if problem.is_some() || is_verbose {
                let (problem, miss) = (problem.unwrap_or("as intended"), miss.as_deref().unwrap_or("Right."));
                let _ = write!(report, "\n  $ {line}\n{}  {problem}: {miss}", transcript(&outcome));
            }
        }
        if holds { Ok(report) } else { Err(report.into()) }
    }
}

/// The output of an answer, and the state after it.
fn transcript(outcome: &Outcome) -> String {
    let output = outcome.transcript();
    let state = outcome.verdicts.iter().take(1).flat_map(|view| view.says.lines()).map(|line| ["  = ", line, "\n"]);
    output.lines().take(12).map(|line| ["  | ", line, "\n"]).chain(state).flatten().collect()
}
