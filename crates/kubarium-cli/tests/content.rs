//! Proves the content. Each lab, other solution of a lab, task of the exam or a trial, incident, drill and scene is a test.
//!
//! Without arguments, only a sample runs. `--ignored` runs a fifth of the others, and a name runs whatever it matches.

#![forbid(unsafe_code)]

use std::cell::RefCell;
use std::sync::LazyLock;

use kubarium_cli::labs::bench::{self, act, finish};
use kubarium_cli::labs::incidents;
use lesson::drill::{Deck, Drill};
use lesson::exam::mix;
use lesson::folder::Content;
use lesson::proof::{Claim, Prover};
use libtest_mimic::{Arguments, Trial};
use world::Bench;

/// The greatest sizes of the samples.
const LABS: usize = 6;
const OTHER_SOLUTIONS: usize = 2;
const TASKS: usize = 2;
const TRIAL_TASKS: usize = 2;
const INCIDENTS: usize = 3;
const DRILLS: usize = 24;
const SCENES: usize = 3;

/// `--ignored` runs one in this many of the tests outside those samples.
const OTHERS_STEP: usize = 5;

static CONTENT: LazyLock<Content> = LazyLock::new(|| {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content");
    kubarium_cli::content::of(folder.as_ref()).expect("the content is valid")
});

thread_local! {
    /// The drills of a deck share their world, which a bench only opens once.
    static DRILL_BENCH: RefCell<Bench> = RefCell::new(bench::bench());
}

fn main() {
    let arguments = Arguments::from_args();
    let seed = sample::quiet_seed();

    let kinds = [labs, other_solutions, tasks, trial_tasks, incidents, drills, scenes];
    let mut trials: Vec<Trial> = kinds.into_iter().flat_map(|kind| kind(seed)).collect();
    if arguments.ignored {
        let is_sampled = |position| sample::is_sampled(position, OTHERS_STEP, seed);
        trials = trials.into_iter().enumerate().filter(|(at, _)| is_sampled(*at)).map(|(_, trial)| trial).collect();
    } else if !arguments.include_ignored {
        trials.retain(|trial| arguments.filter.is_some() || !trial.has_ignored_flag());
        trials = trials.into_iter().map(|trial| trial.with_ignored_flag(false)).collect();
    }

    libtest_mimic::run(&arguments, trials).exit()
}

fn labs(seed: u64) -> Vec<Trial> {
    let labs = CONTENT.labs.iter().map(|(_, lab)| proof_of_claims(format!("labs::{}", lab.slug), lab.claims(seed)));
    ignore_all_but(LABS, labs.collect(), seed)
}

fn other_solutions(seed: u64) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (_, lab) in &CONTENT.labs {
        for (number, claim) in (1..).zip(lab.other_claims(seed)) {
            trials.push(proof_of_claims(format!("other_solutions::{}::{number}", lab.slug), vec![claim]));
        }
    }
    ignore_all_but(OTHER_SOLUTIONS, trials, seed)
}

fn tasks(seed: u64) -> Vec<Trial> {
    let pool = &CONTENT.pool;
    let tasks = pool.tasks.iter().map(|task| proof_of_claims(format!("exam::{}", task.slug), pool.claims(task, seed)));
    ignore_all_but(TASKS, tasks.collect(), seed)
}

fn trial_tasks(seed: u64) -> Vec<Trial> {
    let mut proofs = Vec::new();
    for trial in &CONTENT.trials {
        for task in &trial.pool.tasks {
            let name = format!("trials::{}::{}", trial.track, task.slug);
            proofs.push(proof_of_claims(name, trial.pool.claims(task, seed)));
        }
    }
    ignore_all_but(TRIAL_TASKS, proofs, seed)
}

/// Incidents are drawn, so there is no end to them. "All" are as many as there are faults.
fn incidents(seed: u64) -> Vec<Trial> {
    let stock = &CONTENT.incidents;
    let first = (mix(seed, "incidents") % 1_000_000) as u32;

    // Consecutive incidents have the levels in turn, so the sample has each level.
    let trials = (first..).take(stock.faults.len()).enumerate().map(|(position, number)| {
        let ticket = stock.in_turn(number);
        let trial = proof(format!("incidents::{ticket}"), move || {
            let incident = stock.draw(ticket).ok_or("there are too few faults")?;
            incidents::prove(&incident, false).map(drop)
        });
        trial.with_ignored_flag(position >= INCIDENTS && !sample::is_all())
    });
    trials.collect()
}

fn drills(seed: u64) -> Vec<Trial> {
    let drills = CONTENT.drills.all().map(|(deck, drill)| {
        proof(format!("drills::{}", drill.id), move || {
            DRILL_BENCH.with_borrow_mut(|it| prove_drill(it, deck, drill, seed))
        })
    });
    ignore_all_but(DRILLS, drills.collect(), seed)
}

fn scenes(seed: u64) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (_, note) in &CONTENT.notes {
        for block in note.scenes() {
            let name = format!("scenes::{}::{}", note.slug, block.scene.id);
            trials.push(proof(name, move || kubarium_cli::scenes::prove(&block.scene).map(drop)));
        }
    }
    ignore_all_but(SCENES, trials, seed)
}

fn prove_drill(bench: &mut Bench, deck: &Deck, drill: &Drill, seed: u64) -> Result<(), String> {
    let mut prover = Prover(async |action| act(bench, action));
    finish(prover.prove_drill(&CONTENT.drills, (deck, drill), seed, false)).map(drop)
}

fn proof_of_claims(name: String, claims: Vec<Claim>) -> Trial {
    proof(name, move || bench::prove(&mut bench::bench(), &claims).map(drop))
}

/// A test whose failure says how to repeat it, also after a panic in the simulator.
fn proof(name: String, prove: impl FnOnce() -> Result<(), String> + Send + 'static) -> Trial {
    let repetition = sample::how_to_repeat(&format!("--test content {name}"));
    Trial::test(name, move || {
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(prove));
        let outcome = outcome.unwrap_or_else(|_| Err("The simulator has panicked; see above.".to_owned()));
        outcome.map_err(|problem| format!("{problem}\n{repetition}").into())
    })
}

/// Marks the tests outside a sample of at most `count`, which is spread evenly, as ignored.
fn ignore_all_but(count: usize, trials: Vec<Trial>, seed: u64) -> Vec<Trial> {
    assert!(trials.len() >= count, "the content has only {} of these", trials.len());

    let step = trials.len().div_ceil(count);
    let mark = |(position, trial): (usize, Trial)| trial.with_ignored_flag(!sample::is_sampled(position, step, seed));
    trials.into_iter().enumerate().map(mark).collect()
}
