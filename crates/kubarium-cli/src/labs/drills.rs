//! Proves drills: doing nothing is wrong, each right answer is accepted, and each typical mistake gets its own sentence.

use super::{open, sampled};
use crate::{content, options, parallel};
use lesson::drill::{Deck, Drill, Drills, Question};
use lesson::exam::mix;
use lexopt::{Arg, Parser};
use protocol::LabSetup;
use protocol::trial::{End, Outcome, Trial};
use std::fmt::Write as _;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use world::{Trials, World};

/// `drills DIR [--from SEED] [--seeds N] [--sample N] [--verbose] [NAME…]`: prints one line for each drill and seed. A
/// name is a tool, a deck or the id of a drill.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut from, mut seeds, mut sample, mut is_verbose, mut names) = (1, 1, usize::MAX, false, Vec::new());
    let mut parser = Parser::from_args(words);
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("from") => from = options::number("from", &mut parser)?,
            Arg::Long("seeds") => seeds = options::number("seeds", &mut parser)?,
            Arg::Long("sample") => sample = options::number("sample", &mut parser)?.try_into().unwrap_or(usize::MAX),
            Arg::Long("verbose") => is_verbose = true,
            Arg::Value(name) => names.push(name.to_string_lossy().into_owned()),
            other => return Err(format!("drills: {}", other.unexpected())),
        }
    }
    let [folder, names @ ..] = &names[..] else { return Err("drills: which content folder?".into()) };
    let drills = &content::of(folder.as_ref())?.drills;
    if let Some(name) = names.iter().find(|name| drills.named(name).is_empty()) {
        return Err(format!("drills: there is no tool, deck or drill {name:?}"));
    }
    let chosen = if names.is_empty() { drills.all().collect() } else { drills.named(&names.join(",")) };
    let mut failed = 0;
    for seed in (0..seeds).map(|more| from.wrapping_add(more)) {
        parallel::each(
            &sampled(chosen.clone(), sample, seed),
            || {
                let mut prover = Prover { drills, seed, is_verbose, started: None };
                move |(deck, drill): &(&Deck, &Drill)| prover.prove(deck, drill)
            },
            |(_, drill), proof| match proof {
                Ok(proof) => println!("ok      {:<40} {proof}", drill.id),
                Err(problem) => {
                    failed += 1;
                    println!("FAILED  {:<40} seed {seed}: {problem}", drill.id);
                }
            },
        );
    }
    if failed == 0 { Ok(()) } else { Err(format!("{failed} drills do not hold")) }
}

struct Prover<'a> {
    drills: &'a Drills,
    seed: u64,
    /// Whether a proof also shows the answers that are judged correctly.
    is_verbose: bool,
    /// The latest world. Drills only fork it, so the next one can use it too.
    started: Option<(LabSetup, World)>,
}

impl Prover<'_> {
    /// Returns the task.
    fn prove(&mut self, deck: &Deck, drill: &Drill) -> Result<String, String> {
        let (setup, world) = match self.started.take().filter(|(setup, _)| *setup == deck.world) {
            Some(started) => started,
            None => (deck.world.clone(), open(self.seed, &deck.world)?),
        };
        let polled = pin!(self.prove_in(&world, drill)).poll(&mut Context::from_waker(Waker::noop()));
        self.started = Some((setup, world));
        // Only the site has to wait for a trial.
        let Poll::Ready(proof) = polled else { return Err("its proof does not end".into()) };
        proof
    }

    async fn prove_in(&self, world: &World, drill: &Drill) -> Result<String, String> {
        let mut trials = Trials::default();
        let mut run = async |trial: Trial| {
            trials.start(world, trial);
            trials.advance().ok_or_else(|| "the code of a program is missing".to_owned())
        };
        let mut question = Question::pose(self.drills, drill, mix(self.seed, &drill.id), &mut run).await?;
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
            if problem.is_some() || self.is_verbose {
                let (problem, miss) = (problem.unwrap_or("as intended"), miss.as_deref().unwrap_or("Right."));
                let _ = write!(report, "\n  $ {line}\n{}  {problem}: {miss}", transcript(&outcome));
            }
        }
        if holds { Ok(report) } else { Err(report) }
    }
}

/// The output of an answer, and the state after it.
fn transcript(outcome: &Outcome) -> String {
    let output: String = outcome.console.iter().map(|chunk| chunk.text.as_str()).collect();
    let state = outcome.verdicts.iter().take(1).flat_map(|view| view.says.lines()).map(|line| ["  = ", line, "\n"]);
    output.lines().take(12).map(|line| ["  | ", line, "\n"]).chain(state).flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn prove(answers: &str) -> Result<String, String> {
        let text = format!(
            "---\ntitle: T\ntool: etcdctl\nnote: n\n---\n## put\nStore.\n setup: id=7\n view: etcdctl get '' --prefix\n \
             right: etcdctl put k {{{{id}}}}\n wrong: etcdctl put k 8 # Eight.\n {answers}"
        );
        let drills = Drills { common: String::new(), decks: vec![lesson::drill::parse_deck("t.md", &text).unwrap()] };
        Prover { drills: &drills, seed: 1, is_verbose: false, started: None }
            .prove(&drills.decks[0], &drills.decks[0].drills[0])
    }

    #[test]
    fn answers_are_judged_by_their_results() {
        prove("right: printf 7 | etcdctl put k").unwrap();
        for (answer, expected) in [
            ("right: printf 8 | etcdctl put k", "rejected: Eight."),
            ("right: etcdctl put k 7; etcdctl put other 7", "`other` should not exist"),
            ("right: etcdctl put k '7", "incomplete"),
            ("right: etcdctl put k", "keeps waiting"),
            ("right: while :; do :; done", "keeps waiting"),
            ("right: yes", "keeps waiting"),
            ("right: vi", "full-screen"),
            ("wrong: etcdctl put k 7 # Seven.", "a wrong answer is accepted"),
            ("wrong: etcdctl put k '8' # Quotes.", "does not get its reason"),
            ("view: true", "$ true"),
            ("setup: false", "its setup fails"),
        ] {
            let problem = prove(answer).expect_err(answer);
            assert!(problem.contains(expected), "{answer}: {problem}");
        }
    }
}
