//! Damages the right answers of drills, and counts how often the offered command solves the drill.
//!
//! `KUBARIUM_ALL=1` tries every drill, in place of a sample. `--nocapture` shows the figures.

use crate::{enter, tip};
use driver::Bench;
use lesson::drill::{Drill, Drills, Question};
use lesson::exam::mix;
use lesson::proof::Action;
use machine_api::tips::LineState;
use provers::labs::bench::{act, bench, finish};
use shell::TokenKind;
use std::collections::BTreeMap;
use world::Tact;

/// The sample has one of this many drills.
const SAMPLE_RATE: usize = 10;
/// These drills do on purpose what is usually a trap: they name a port or a label that no pod has, or end a range at a key.
const WITH_TRAPS: [&str; 5] = [
    "pods/run-port",
    "services/expose-target-port",
    "services/set-selector",
    "ranges/get-from-to",
    "ranges/del-from-to",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Damage {
    Letter,
    DroppedWord,
    DroppedFlag,
    Quotes,
    Order,
}

#[derive(Debug, Default)]
struct Counts {
    /// Damaged answers that no longer solve their drill.
    wrong: u32,
    explained: u32,
    offered: u32,
    solved: u32,
}

impl Damage {
    /// `None` if the line has nothing to damage in this way.
    fn apply(self, line: &str, seed: u64) -> Option<String> {
        let draw = |what: &str, count: usize| (mix(seed, what) as usize).checked_rem(count);
        let tokens = shell::tokens(line).into_iter().filter(|token| matches!(token.kind, TokenKind::Word(_)));
        let spans: Vec<_> = tokens.map(|token| token.span).collect();
        let fits = |index: &usize| {
            let word = &line[spans[*index].clone()];
            match self {
                Self::Letter => word.len() > 2 && word.is_ascii(),
                Self::DroppedWord => !word.starts_with('-'),
                Self::DroppedFlag => word.starts_with('-'),
                Self::Quotes => word.contains(['\'', '"']),
                Self::Order => index + 1 < spans.len(),
            }
        };
        let candidates: Vec<usize> = (0..spans.len()).filter(fits).collect();
        let index = candidates[draw("word", candidates.len())?];
        let mut span = spans[index].clone();
        let word = &line[span.clone()];

        let new = match self {
            Self::Letter => {
                let mut letters: Vec<char> = word.chars().collect();
                let position = draw("letter", letters.len() - 1)?;
                match draw("slip", 3)? {
                    0 => letters.swap(position, position + 1),
                    1 => letters.insert(position, letters[position]),
                    _ => drop(letters.remove(position)),
                }
                letters.into_iter().collect()
            }
            Self::DroppedWord | Self::DroppedFlag => String::new(),
            Self::Quotes => word.replace(['\'', '"'], ""),
            Self::Order => {
                let next = spans[index + 1].clone();
                let swapped = [&line[next.clone()], &line[span.end..next.start], word].concat();
                span.end = next.end;
                swapped
            }
        };
        Some([&line[..span.start], &new, &line[span.end..]].concat())
    }
}

fn pose(bench: &mut Bench, drills: &Drills, drill: &Drill, seed: u64) -> Question {
    let mut run = async |trial| act(bench, Action::Try(trial)).map_err(|failure| failure.reason);
    let posed = finish(async {
        let mut question = Question::pose(drills, drill, seed, &mut run).await?;
        question.rehearse(&mut run).await?;
        Ok(question)
    });
    posed.expect(&drill.id)
}

fn solves(bench: &mut Bench, question: &Question, line: &str) -> bool {
    let outcome = act(bench, Action::Try(question.trial(line))).map_err(|failure| failure.reason).expect(line);
    question.judge(line, &outcome).expect(line).miss.is_none()
}

#[test]
fn right_answers_get_no_tip_and_corrections_solve_damaged_ones() {
    let is_sampled = sample::one_in(SAMPLE_RATE);
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content");
    let drills = provers::content::of(folder.as_ref()).expect("the content is valid").drills;
    let mut bench = bench();
    let mut counts: BTreeMap<Damage, Counts> = BTreeMap::new();
    let mut false_tips = Vec::new();

    for (_, (deck, drill)) in drills.all().enumerate().filter(|(position, _)| is_sampled(*position)) {
        let seed = mix(sample::quiet_seed(), &drill.id);
        assert!(act(&mut bench, Action::Open { seed: 1, setup: deck.world.clone() }).is_ok());
        let question = pose(&mut bench, &drills, drill, seed);
        let stage = bench.stage().expect("the question has one").fork();

        let known = false_tips.len();
        let harmless = drill.right.iter().filter(|_| !WITH_TRAPS.contains(&drill.id.as_str()));
        for answer in harmless.map(|answer| question.fill(answer)) {
            let mut fork = stage.fork();
            let line = enter(&mut fork, &answer).filter(|line| !matches!(line.state, LineState::Ended(1..)));
            let tips = line.and_then(|line| fork.tips(line.id, Tact::Open));
            // A right answer can list an object that the drill has broken.
            let on_line = tips.into_iter().flatten().filter(|tip| tip.explanation.is_none());
            false_tips.extend(on_line.map(|tip| format!("{answer}: {}", tip.text)));
        }

        false_tips[known..].iter().for_each(|problem| println!("{problem}"));

        for damage in [Damage::Letter, Damage::DroppedWord, Damage::DroppedFlag, Damage::Quotes, Damage::Order] {
            let damaged = damage.apply(&question.fill(&drill.right[0]), seed);
            let Some(damaged) = damaged.filter(|line| !solves(&mut bench, &question, line)) else { continue };
            let tip = tip(&mut stage.fork(), &damaged, Tact::Open);
            let command = tip.as_ref().and_then(|tip| tip.command.as_deref()).filter(|line| !line.starts_with("why"));
            let is_solved = command.is_some_and(|command| solves(&mut bench, &question, command));
            println!(
                "{damage:?}\t{is_solved}\t{damaged}\t{}\t{}",
                tip.as_ref().map_or("", |tip| &tip.text),
                command.unwrap_or_default()
            );

            let counts = counts.entry(damage).or_default();
            counts.wrong += 1;
            counts.explained += u32::from(tip.is_some());
            counts.offered += u32::from(command.is_some());
            counts.solved += u32::from(is_solved);
        }
    }

    counts.iter().for_each(|(damage, counts)| println!("{damage:?}: {counts:?}"));
    let total = |count: fn(&Counts) -> u32| counts.values().map(count).sum::<u32>();
    assert!(false_tips.is_empty(), "{}", false_tips.join("\n"));
    assert!(total(|counts| counts.explained) * 2 > total(|counts| counts.wrong));
    assert!(total(|counts| counts.solved) * 3 > total(|counts| counts.offered) * 2);
}
