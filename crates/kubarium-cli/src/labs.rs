//! Proves the labs: each must be unsolved at first, stay unsolved when only time passes, and be solved by its own
//! solution. Its check must also judge its other solutions correctly.

pub mod drills;
pub mod incidents;
mod tasks;

use crate::{content, options, parallel};
use lesson::exam::{Task, mix};
use lesson::{Attempt, Lab, Move};
use lexopt::{Arg, Parser};
use protocol::{Input, LabSetup, PromptState, TerminalId, Verdict};
use world::{Kubernetes, World};

const SECOND: u64 = 1_000_000;
/// How long a lab must stay unsolved without any action.
const WAIT: u64 = 600 * SECOND;
/// After this time, a world in which a check ran is compared with one without a check.
const LOOK: u64 = 10 * SECOND;
/// The time limit for a step of a solution.
const MOVE_LIMIT: u64 = 300 * SECOND;
/// The pause of a person between two buttons.
const PRESS_PAUSE: u64 = SECOND;
/// The seeds of the worlds. A lab must not depend on which member wins an election.
const SEEDS: [u64; 2] = [1, 20_260_101];
const TERMINAL: TerminalId = TerminalId(0);

/// One thing to prove.
enum Claim<'a> {
    Lab(&'a str, &'a Lab),
    /// Another solution of a lab.
    Attempt(&'a str, &'a Lab, &'a Attempt),
    Task(&'a Task),
}

impl Claim<'_> {
    /// The name on the command line, and the file.
    fn names(&self) -> (String, String) {
        match self {
            Self::Lab(path, lab) | Self::Attempt(path, lab, _) => (lab.slug.clone(), (*path).to_owned()),
            Self::Task(task) => (format!("exam/{}", task.slug), format!("exam/{}.md", task.slug)),
        }
    }
}

/// `labs DIR [--sample N] [--seed N] [NAME…]`: proves the labs and exam tasks of a content folder, and prints one line
/// for each, and for each other solution of a lab.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut sample, mut seed, mut names) = (usize::MAX, SEEDS[0], Vec::new());
    let mut parser = Parser::from_args(words);
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("sample") => sample = options::number("sample", &mut parser)?.try_into().unwrap_or(usize::MAX),
            Arg::Long("seed") => seed = options::number("seed", &mut parser)?,
            Arg::Value(name) => names.push(name.to_string_lossy().into_owned()),
            other => return Err(format!("labs: {}", other.unexpected())),
        }
    }
    let [folder, names @ ..] = &names[..] else { return Err("labs: which content folder?".into()) };
    let content = content::of(folder.as_ref())?;
    let is_chosen = |claim: &Claim<'_>| {
        let (own, _) = claim.names();
        names.is_empty() || names.iter().any(|name| *name == own || name.ends_with('/') && own.starts_with(name))
    };
    let mut claims: Vec<_> = content.labs.iter().map(|(path, lab)| Claim::Lab(path, lab)).filter(is_chosen).collect();
    let attempts = (content.labs.iter())
        .flat_map(|(path, lab)| lab.attempts.iter().map(move |attempt| Claim::Attempt(path, lab, attempt)));
    claims.extend(sampled(attempts.filter(is_chosen).collect(), sample, seed));
    claims.extend(sampled(content.pool.tasks.iter().map(Claim::Task).filter(is_chosen).collect(), sample, seed));
    let mut failed = 0;
    parallel::each(
        &claims,
        || {
            |claim: &Claim<'_>| match claim {
                Claim::Lab(_, lab) => prove(lab),
                Claim::Attempt(_, lab, attempt) => prove_attempt(lab, attempt, seed),
                Claim::Task(task) => tasks::prove(&content.pool, task, seed),
            }
        },
        |claim, proof| match (claim.names(), proof) {
            ((name, _), Ok(proof)) => println!("ok      {name:<24} {proof}"),
            ((name, path), Err(problem)) => {
                failed += 1;
                println!("FAILED  {name:<24} {path}: {problem}");
            }
        },
    );
    if failed == 0 { Ok(()) } else { Err(format!("{failed} labs do not hold")) }
}

/// At most `count` of the items, which the seed chooses, in their order.
fn sampled<T>(mut items: Vec<T>, count: usize, seed: u64) -> Vec<T> {
    while items.len() > count {
        items.remove((mix(seed, &items.len().to_string()) % items.len() as u64) as usize);
    }
    items
}

/// Proves that the check of a lab accepts another right solution, or rejects a wrong one.
fn prove_attempt(lab: &Lab, attempt: &Attempt, seed: u64) -> Result<String, String> {
    let mut world = open(seed, &lab.lab_setup)?;
    world.run_until(world.now() + LOOK);
    solve(&mut world, &[Move::Commands(attempt.commands.clone())])?;
    let verdict = world.check(&lab.check);
    invariants::check(&mut world)?;
    let says = verdict.says.lines().next().unwrap_or("");
    let problem = match (attempt.is_right, verdict.reached) {
        (true, true) => return Ok(format!("accepts: {}", attempt.about)),
        (false, false) => return Ok(format!("rejects: {says}")),
        (true, false) => "a right solution is rejected",
        (false, true) => "a wrong solution is accepted",
    };
    Err(format!("seed {seed}: {problem} ({}): {says}\n{}", attempt.about, transcript(&mut world)))
}

/// What the console shows.
fn transcript(world: &mut World) -> String {
    world.take_console(1 << 20).into_iter().map(|chunk| chunk.text).collect()
}

/// Proves one lab. Returns the outputs of the check before and after the solution.
fn prove(lab: &Lab) -> Result<String, String> {
    let mut proofs =
        SEEDS.iter().map(|seed| prove_with(lab, *seed).map_err(|problem| format!("seed {seed}: {problem}")));
    let first = proofs.next().unwrap_or_else(|| Err("no seed".into()));
    proofs.try_fold(first?, |first, proof| proof.map(|_| first))
}

fn prove_with(lab: &Lab, seed: u64) -> Result<String, String> {
    let mut waiting = open(seed, &lab.lab_setup)?;
    let mut solving = open(seed, &lab.lab_setup)?;

    let before = Look::at(&waiting);
    let first = waiting.check(&lab.check);
    if Look::at(&waiting) != before {
        return Err("the check disturbs the world it is asked about".into());
    }
    unsolved(&first, "at first")?;
    for world in [&mut waiting, &mut solving] {
        world.run_until(world.now() + LOOK);
    }
    if Look::at(&waiting) != Look::at(&solving) {
        return Err("a world that was checked goes on otherwise than one that was not".into());
    }

    waiting.run_until(waiting.now() + WAIT - LOOK);
    unsolved(&waiting.check(&lab.check), "after ten minutes of waiting")?;

    let began = solving.now();
    solve(&mut solving, &lab.solution)?;
    let last = solving.check(&lab.check);
    if !last.reached {
        return Err(format!("its own solution does not reach the goal: {}\n{}", last.says, transcript(&mut solving)));
    }
    let took = solving.now() - began;
    invariants::check(&mut waiting).and_then(|()| invariants::check(&mut solving))?;
    Ok(format!("solved in {:>3} s; before: {}", took / SECOND, first.says.lines().next().unwrap_or("")))
}

fn open(seed: u64, lab_setup: &LabSetup) -> Result<World, String> {
    let mut world = World::of_lab(seed, lab_setup, &machine::maker(), Some(Kubernetes::kubeadm()))
        .map_err(|problem| format!("its setup: {problem}"))?;
    world.open_terminal(TERMINAL);
    Ok(world)
}

fn unsolved(verdict: &Verdict, when: &str) -> Result<(), String> {
    if verdict.reached {
        Err(format!("it is solved {when}"))
    } else if verdict.says.is_empty() {
        Err(format!("its check does not say what is missing {when}"))
    } else {
        Ok(())
    }
}

/// Carries out a solution like a learner: types commands and presses buttons.
fn solve(world: &mut World, solution: &[Move]) -> Result<(), String> {
    for step in solution {
        match step {
            Move::Commands(text) => {
                world.apply(&Input::Submit { terminal: TERMINAL, text: text.clone() });
                let limit = world.now() + MOVE_LIMIT;
                world.run_until(world.now() + SECOND / 10);
                while !at_prompt(world) {
                    if world.now() >= limit {
                        return Err(format!("a step of its solution comes to no end: {text}"));
                    }
                    world.run_until(world.now() + SECOND / 10);
                }
            }
            Move::Press { component, fault } => {
                if !world.has_process(component) {
                    return Err(format!("its solution presses a button of {component}, which is not there"));
                }
                world.apply(&Input::Fault { component: component.clone(), fault: *fault });
                world.run_until(world.now() + PRESS_PAUSE);
            }
        }
    }
    Ok(())
}

fn at_prompt(world: &World) -> bool {
    world.prompts().iter().any(|prompt| prompt.terminal == TERMINAL && prompt.state == PromptState::Ready)
}

/// The visible state of a world. If it is equal, so is the history.
#[derive(PartialEq)]
struct Look {
    now: u64,
    trace: u64,
    members: Vec<protocol::MemberView>,
    prompts: Vec<protocol::PromptView>,
    files: Vec<(String, Option<Vec<u8>>)>,
}

impl Look {
    fn at(world: &World) -> Self {
        Self {
            now: world.now(),
            trace: world.trace_hash(),
            members: world.members(),
            prompts: world.prompts(),
            files: files(world),
        }
    }
}

/// The learner's files with their content.
fn files(world: &World) -> Vec<(String, Option<Vec<u8>>)> {
    let machine = world.machine();
    machine.paths().into_iter().map(|path| (path.clone(), machine.read(&path))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn check(check: &str, solution: &str, expected: Result<(), &str>) {
        let text = format!(
            "---\ntitle: T\nsummary: S.\n---\n## Situation\n\ns\n\n## Goal\n\ng\n\n## Hints\n\n- h\n\n## Setup\n\n\
             ```sh\necho here > note\n```\n\n## Check\n\n```sh\n{check}\n```\n\n## Solution\n\n```sh\n{solution}\n```\n"
        );
        let lab = lesson::parse_lab("labs/01-t.md", &text).unwrap();
        let found = prove_with(&lab, 1);
        match expected {
            Ok(()) => assert!(found.is_ok(), "{found:?}"),
            Err(part) => assert!(found.as_ref().is_err_and(|e| e.contains(part)), "{found:?} does not say {part:?}"),
        }
    }

    #[test]
    fn invalid_labs_are_detected() {
        let key = "etcdctl get k --print-value-only | grep -q 1 || { echo no key; exit 1; }";
        check(key, "etcdctl put k 1", Ok(()));
        check(key, "etcdctl put k 2", Err("its own solution"));
        check("echo fine", "true", Err("solved at first"));
        check(
            "test \"$(etcdctl get k --print-value-only)\" = 1",
            "etcdctl put k 1",
            Err("does not say what is missing"),
        );
        // The world's calendar begins at 1767225600.
        check("echo too early; test $(date +%s) -gt 1767225900", "true", Err("solved after ten minutes"));
        check(key, "sleep 1000000", Err("comes to no end"));
    }

    #[test]
    fn other_solutions_must_be_judged_as_their_section_says() {
        let text = "---\ntitle: T\nsummary: S.\n---\n## Situation\n\ns\n\n## Goal\n\ng\n\n## Hints\n\n- h\n\n## Check\n\n\
                    ```sh\ntest -e a\n```\n\n## Solution\n\n```sh\ntouch a\n```\n\n## Also right\n\n```sh\n> a\n```\n\n\
                    ```sh\n> b\n```\n\n## Wrong\n\n```sh\n> b\n```\n\n```sh\n> a\n```\n";
        let lab = lesson::parse_lab("labs/01-t.md", text).unwrap();
        let proved: Vec<bool> = lab.attempts.iter().map(|attempt| prove_attempt(&lab, attempt, 1).is_ok()).collect();
        assert_eq!(proved, [true, false, true, false]);
    }

    // `cargo xtask labs` proves all labs, each in several worlds, with an optimized build.
    #[test]
    fn every_seventh_lab_can_be_proved() {
        let labs = content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content")).unwrap().labs;
        assert!(labs.len() >= 15, "{} labs", labs.len());
        let broken: Vec<String> = labs
            .iter()
            .step_by(7)
            .filter_map(|(path, lab)| prove_with(lab, SEEDS[0]).err().map(|problem| format!("{path}: {problem}")))
            .collect();
        assert!(broken.is_empty(), "{}", broken.join("\n"));
    }
}
