//! Proves drills: doing nothing is wrong, each right answer is accepted, and each typical mistake gets its own sentence.

use super::bench::{act, bench, finish};
use super::{Source, sampled};
use crate::{options, parallel};
use lesson::drill::{Deck, Drill};
use lesson::proof::Prover;
use lexopt::{Arg, Parser};

/// `drills PATH [--from SEED] [--seeds N] [--sample N] [--verbose] [NAME…]`: prints one line for each drill and seed. A
/// name is a tool, a deck or the id of a drill.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut from, mut seeds, mut sample, mut is_verbose, mut names) = (1, 1, usize::MAX, false, Vec::new());
    let mut prints_examples = false;
    let mut parser = Parser::from_args(words);
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("from") => from = options::number("from", &mut parser)?,
            Arg::Long("seeds") => seeds = options::number("seeds", &mut parser)?,
            Arg::Long("sample") => sample = options::number("sample", &mut parser)?.try_into().unwrap_or(usize::MAX),
            Arg::Long("verbose") => is_verbose = true,
            Arg::Long("examples") => prints_examples = true,
            Arg::Value(name) => names.push(name.to_string_lossy().into_owned()),
            other => return Err(format!("drills: {}", other.unexpected())),
        }
    }
    let source = Source::read("drills", &names)?;
    let Source { drills, names, .. } = &source;
    if let Some(name) = names.iter().find(|name| drills.named(name).is_empty()) {
        return Err(format!("drills: there is no tool, deck or drill {name:?}"));
    }
    let chosen = if names.is_empty() { drills.all().collect() } else { drills.named(&names.join(",")) };
    if prints_examples {
        return super::examples::print(drills, &chosen);
    }

    let mut failed = 0;
    for seed in (0..seeds).map(|more| from.wrapping_add(more)) {
        parallel::each(
            &sampled(chosen.clone(), sample, seed),
            || {
                let mut bench = bench();
                move |drill: &(&Deck, &Drill)| {
                    finish(Prover(async |action| act(&mut bench, action)).prove_drill(drills, *drill, seed, is_verbose))
                }
            },
            |(_, drill), proof| failed += source.report("drills", &drill.id, Some(seed), proof),
        );
    }
    if failed == 0 { Ok(()) } else { Err(format!("{failed} drills do not hold")) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::drill::Drills;

    fn prove(answers: &str) -> Result<String, String> {
        let text = format!(
            "---\ntitle: T\ntool: etcdctl\nnote: n\n---\n## put\nStore.\n setup: id=7\n view: etcdctl get '' --prefix\n \
             right: etcdctl put k {{{{id}}}}\n wrong: etcdctl put k 8 # Eight.\n {answers}"
        );
        prove_deck(&text)
    }

    fn prove_deck(text: &str) -> Result<String, String> {
        let decks = vec![lesson::drill::parse_deck("t.md", text).unwrap()];
        let drills = Drills { decks, blanket_answers: vec!["etcdctl get '' --prefix".into()], ..Drills::default() };
        let (mut bench, drill) = (bench(), drills.all().next().unwrap());
        finish(Prover(async |action| act(&mut bench, action)).prove_drill(&drills, drill, 1, false))
    }

    #[test]
    fn a_blanket_answer_may_only_pass_a_drill_that_lists_it_as_right() {
        let deck = "---\ntitle: T\ntool: etcdctl\nnote: n\n---\n## get\nRead.\n setup: etcdctl put a 7\n view: true\n \
                    check: grep -q 7 $OUTPUT || { echo No.; exit 1; }\n right: etcdctl get a\n wrong: etcdctl get b # B.\n";

        assert!(prove_deck(deck).unwrap_err().contains("a blanket answer is accepted"));
        prove_deck(&format!("{deck} right: etcdctl get '' --prefix")).unwrap();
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
