//! The proof of a drill. Its answers are compared with the outcome of the model answer, so they are not known in advance.

use super::{Action, Failure, Prover, Report};
use crate::drill::{Deck, Drill, Drills, IDLE, Question};
use crate::exam::mix;
use crate::judge::{AnswerKind, Ruling};
use protocol::trial::{End, Outcome, Trial};
use std::fmt::Write as _;

impl<B: AsyncFnMut(Action) -> Report> Prover<B> {
    /// Proves that doing nothing and blanket answers are wrong, that each right answer is accepted, and that each typical
    /// mistake gets its own sentence. Returns the task, and if `is_verbose` what each answer does.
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
        let rehearsals = question.rehearse(&mut run).await?.to_vec();

        // Printing can only pass a drill whose model changes nothing.
        let only_reads = question.is_unchanged(rehearsals.first().ok_or("it has no answer".to_owned())?)?;
        let blankets = drills
            .blanket_answers
            .iter()
            .filter(|line| only_reads && line.split(' ').next() == Some(&deck.tool) && !drill.right.contains(line));

        // The rehearsed answers come first.
        let mut right = drill.right.iter().map(|line| (line.as_str(), Expected::Right));
        let mut answers = Vec::from_iter(right.next());
        answers.extend(drill.wrong.iter().map(|it| (it.line.as_str(), Expected::Mistake(question.fill(&it.because)))));
        answers.push((IDLE, Expected::Idle));
        answers.extend(right);
        answers.extend(blankets.map(|line| (line.as_str(), Expected::Blanket)));

        let mut rehearsals = rehearsals.into_iter();
        let mut report = question.task();
        let mut holds = true;
        for (line, expected) in answers {
            let line = question.fill(line);
            let outcome = match rehearsals.next() {
                Some(outcome) => outcome,
                None => run(question.trial(&line)).await?,
            };

            let judgment = question.judge(&line, &outcome)?;
            let problem = expected.problem(&judgment, &outcome);
            holds &= problem.is_none();
            if problem.is_some() || is_verbose {
                let problem = problem.unwrap_or("as intended");
                let miss = judgment.miss.as_deref().unwrap_or("Right.");
                let _ = write!(report, "\n  $ {line}\n{}  {problem}: {miss}", transcript(&outcome));
            }
        }
        if holds { Ok(report) } else { Err(report.into()) }
    }
}

/// What an answer is meant to be.
enum Expected {
    Right,
    /// A typical mistake, with its sentence.
    Mistake(String),
    Idle,
    Blanket,
}

impl Expected {
    fn problem(&self, judgment: &Ruling, outcome: &Outcome) -> Option<&'static str> {
        match (self, &judgment.miss) {
            (Self::Right, None) => matches!(outcome.end, Some(End::Exited(2..))).then_some("a right answer fails"),
            (Self::Right, Some(_)) => Some("a right answer is rejected"),
            (Self::Blanket, None) => Some("a blanket answer is accepted"),
            (_, None) => Some("a wrong answer is accepted"),
            (Self::Mistake(sentence), Some(miss)) if !miss.starts_with(sentence) => Some("it does not get its reason"),
            (Self::Idle, Some(_)) if judgment.kind != AnswerKind::Look => Some("doing nothing counts as a miss"),
            (_, Some(miss)) => miss.is_empty().then_some("it does not get its reason"),
        }
    }
}

/// The output of an answer, and the state after it.
fn transcript(outcome: &Outcome) -> String {
    let output = outcome.transcript();
    let state = outcome.verdicts.iter().take(1).flat_map(|view| view.says.lines()).map(|line| ["  = ", line, "\n"]);
    output.lines().take(12).map(|line| ["  | ", line, "\n"]).chain(state).flatten().collect()
}
