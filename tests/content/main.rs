//! Proves the content. Each lab, other solution of a lab, task of the exam or a trial, incident, drill and scene is a
//! test, and so are the steps of each note, the solutions in the judge's fork, and the attacks on steps and scenes.
//!
//! Without arguments, it runs the essentials, what has changed, and a sample of the rest. A name runs whatever it
//! matches.

#![forbid(unsafe_code)]

mod changes;
mod forks;

use std::cell::RefCell;
use std::sync::LazyLock;

use driver::Bench;
use lesson::drill::{Deck, Drill};
use lesson::exam::mix;
use lesson::folder::Content;
use lesson::incident::{Incident, Ticket};
use lesson::proof::{Claim, Prover};
use lesson::track::{ESSENTIALS, Page};
use libtest_mimic::{Arguments, Trial};
use provers::labs::bench::{self, act, finish};
use provers::labs::incidents;

use changes::Changes;

/// The greatest sizes of the samples.
const LABS: usize = 6;
const OTHER_SOLUTIONS: usize = 2;
const TASKS: usize = 2;
const TRIAL_TASKS: usize = 2;
const INCIDENTS: usize = 3;
const DRILLS: usize = 24;
const SCENES: usize = 3;
const NOTES: usize = 27;
const FORKS: usize = 12;

/// Attacking all steps and scenes takes minutes, so only these are attacked without a name, whatever has changed.
const ATTACKED: [&str; 3] =
    ["attacks::first-commands", "attacks::key-value-store", "orders::quorum-and-raft::how-many-may-fail"];

/// The number of incidents among which one with a changed file is searched.
const SEARCHED_INCIDENTS: u32 = 10_000;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content");

static CONTENT: LazyLock<Content> =
    LazyLock::new(|| provers::content::of(FOLDER.as_ref()).expect("the content is valid"));
static CHANGES: LazyLock<Changes> = LazyLock::new(|| Changes::find(FOLDER.as_ref()));

thread_local! {
    /// The drills of a deck share their world, which a bench only opens once.
    static DRILL_BENCH: RefCell<Bench> = RefCell::new(bench::bench());
}

fn main() {
    let arguments = Arguments::from_args();
    let seed = sample::quiet_seed();

    let kinds = [labs, other_solutions, tasks, trial_tasks, incidents, changed_incidents, steps, forks, drills, scenes];
    let mut trials: Vec<Trial> = kinds.into_iter().flat_map(|kind| kind(seed)).collect();
    trials.extend(attacks());
    trials.retain(|trial| arguments.filter.is_some() || !trial.has_ignored_flag());

    let count = trials.len() as u64;
    let conclusion = libtest_mimic::run(&arguments, trials.into_iter().map(|it| it.with_ignored_flag(false)).collect());
    if conclusion.num_passed == count {
        CHANGES.note_proved();
    }
    conclusion.exit()
}

fn labs(seed: u64) -> Vec<Trial> {
    let labs = CONTENT
        .labs
        .iter()
        .map(|(_, lab)| (proof_of_claims(format!("labs::{}", lab.slug), lab.claims(seed)), lab_has_changed(&lab.slug)));
    ignore_all_but(LABS, labs.collect(), seed)
}

/// A lab also depends on its data, and on the lab that it continues.
fn lab_has_changed(slug: &str) -> bool {
    let (path, lab) = CONTENT.labs.iter().find(|(_, lab)| lab.slug == slug).expect(slug);
    CHANGES.has_path(path)
        || lab.data.as_deref().is_some_and(|name| CHANGES.has("labs/data", name))
        || lab.after.as_deref().is_some_and(lab_has_changed)
}

fn other_solutions(seed: u64) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (_, lab) in &CONTENT.labs {
        for (number, claim) in (1..).zip(lab.other_claims(seed)) {
            let name = format!("other_solutions::{}::{number}", lab.slug);
            trials.push((proof_of_claims(name, vec![claim]), lab_has_changed(&lab.slug)));
        }
    }
    ignore_all_but(OTHER_SOLUTIONS, trials, seed)
}

fn tasks(seed: u64) -> Vec<Trial> {
    let tasks = CONTENT.pool.tasks.iter().map(|task| {
        let has_changed = CHANGES.has("exam", &task.slug) || CHANGES.has("exam", "common");
        (proof_of_claims(format!("exam::{}", task.slug), CONTENT.pool.claims(task, seed)), has_changed)
    });
    ignore_all_but(TASKS, tasks.collect(), seed)
}

fn trial_tasks(seed: u64) -> Vec<Trial> {
    // A trial borrows tasks from the exam, and faults from the incidents.
    let has_source = |name: &str| ["trials", "exam", "incidents"].iter().any(|folder| CHANGES.has(folder, name));

    let mut proofs = Vec::new();
    for trial in &CONTENT.trials {
        for task in &trial.pool.tasks {
            let name = format!("trials::{}::{}", trial.track, task.slug);
            let has_changed = ["common", "system", &trial.track, &task.slug].into_iter().any(has_source);
            proofs.push((proof_of_claims(name, trial.pool.claims(task, seed)), has_changed));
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
        proof_of_incident(stock.in_turn(number)).with_ignored_flag(position >= INCIDENTS && !sample::is_all())
    });
    trials.collect()
}

/// An incident with each changed application, distraction and fault, and with every fault if a system has changed.
fn changed_incidents(_seed: u64) -> Vec<Trial> {
    let stock = &CONTENT.incidents;
    let mut tickets = Vec::new();
    let mut add_first = |slug: &str, fits: &dyn Fn(&Incident) -> bool| {
        let found = (0..SEARCHED_INCIDENTS).filter_map(|number| stock.draw(stock.in_turn(number))).find(fits);
        let ticket = found.unwrap_or_else(|| panic!("no incident has {slug}")).ticket;
        if !tickets.contains(&ticket) {
            tickets.push(ticket);
        }
    };

    for application in stock.applications.iter().filter(|it| CHANGES.has("incidents", &it.slug)) {
        add_first(&application.slug, &|incident| incident.application.slug == application.slug);
    }
    for distraction in stock.distractions.iter().filter(|it| CHANGES.has("incidents", &it.slug)) {
        add_first(&distraction.slug, &|incident| incident.distractions.contains(distraction));
    }
    for fault in &stock.faults {
        if CHANGES.has("incidents", &fault.slug) || CHANGES.has("incidents", "system") {
            add_first(&fault.slug, &|incident| incident.faults.iter().any(|it| it.slug == fault.slug));
        }
    }
    tickets.into_iter().map(proof_of_incident).collect()
}

fn steps(seed: u64) -> Vec<Trial> {
    let notes = CONTENT.notes.iter().filter(|(_, note)| note.setup.is_some()).map(|(path, note)| {
        let prove = move || provers::steps::prove(note).map(drop).map_err(|what| format!("{path}:{what}"));
        (proof(format!("steps::{}", note.slug), prove), is_essential(&note.slug) || CHANGES.has_path(path))
    });
    ignore_all_but(NOTES, notes.collect(), seed)
}

fn forks(seed: u64) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (path, note) in CONTENT.notes.iter().filter(|(_, note)| note.setup.is_some()) {
        let trial = proof(format!("forks::notes::{}", note.slug), move || forks::prove_note(note));
        trials.push((trial, is_essential(&note.slug) || CHANGES.has_path(path)));
    }
    for (_, lab) in &CONTENT.labs {
        let trial = proof(format!("forks::lab::{}", lab.slug), move || forks::prove_lab(lab));
        trials.push((trial, lab_has_changed(&lab.slug)));
    }
    ignore_all_but(FORKS, trials, seed)
}

fn is_essential(slug: &str) -> bool {
    let (_, track) = CONTENT.tracks.iter().find(|(_, track)| track.slug == ESSENTIALS).expect(ESSENTIALS);
    let mut pages = track.stages.iter().flat_map(|stage| &stage.pages);
    pages.any(|(_, page)| matches!(page, Page::Note(note) | Page::Chapter { note, .. } if note == slug))
}

fn drills(seed: u64) -> Vec<Trial> {
    let drills = CONTENT.drills.all().map(|(deck, drill)| {
        let prove = move || DRILL_BENCH.with_borrow_mut(|it| prove_drill(it, deck, drill, seed));
        let has_changed = ["common", "blanket", &deck.slug].iter().any(|name| CHANGES.has("drills", name));
        (proof(format!("drills::{}", drill.id), prove), has_changed)
    });
    ignore_all_but(DRILLS, drills.collect(), seed)
}

fn scenes(seed: u64) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (path, note) in &CONTENT.notes {
        for block in note.scenes() {
            let name = format!("scenes::{}::{}", note.slug, block.scene.id);
            let prove = move || provers::scenes::prove(&block.scene).map(drop);
            trials.push((proof(name, prove), CHANGES.has_path(path)));
        }
    }
    ignore_all_but(SCENES, trials, seed)
}

fn attacks() -> Vec<Trial> {
    let mut trials = Vec::new();
    for (path, note) in &CONTENT.notes {
        if note.setup.is_some() {
            let attack = move || provers::steps::withstand(note).map_err(|what| format!("{path}:{what}"));
            trials.push(proof(format!("attacks::{}", note.slug), attack));
        }
        for block in note.scenes().into_iter().filter(|block| block.scene.goal.is_some()) {
            let attack = move || provers::scenes::attack(&block.scene).map(drop);
            trials.push(proof(format!("orders::{}::{}", note.slug, block.scene.id), attack));
        }
    }

    assert!(ATTACKED.iter().all(|name| trials.iter().any(|trial| trial.name() == *name)), "{ATTACKED:?}");
    let mark = |trial: Trial| {
        let is_sampled = ATTACKED.contains(&trial.name());
        trial.with_ignored_flag(!is_sampled)
    };
    trials.into_iter().map(mark).collect()
}

fn proof_of_incident(ticket: Ticket) -> Trial {
    proof(format!("incidents::{ticket}"), move || {
        let incident = CONTENT.incidents.draw(ticket).ok_or("there are too few faults")?;
        incidents::prove(&incident, false).map(drop)
    })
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

/// Marks the tests outside a sample of at most `count`, which is spread evenly, as ignored. Each comes with whether
/// it has to run anyway.
fn ignore_all_but(count: usize, trials: Vec<(Trial, bool)>, seed: u64) -> Vec<Trial> {
    assert!(trials.len() >= count, "the content has only {} of these", trials.len());

    let step = trials.len().div_ceil(count);
    let mark = |(position, (trial, has_to_run)): (usize, (Trial, bool))| {
        trial.with_ignored_flag(!has_to_run && !sample::is_sampled(position, step, seed))
    };
    trials.into_iter().enumerate().map(mark).collect()
}
