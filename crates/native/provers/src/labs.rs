//! The commands that prove exercises with `lesson::proof`. This file has the one for labs and exam tasks.

pub mod bench;
mod disks;
pub mod drills;
mod examples;
pub mod incidents;
pub(crate) mod source;

use crate::{options, parallel};
use lesson::exam::mix;
use lesson::proof::{Claim, SEEDS};
use lexopt::{Arg, Parser};
use source::Source;

/// The claims for one line of output.
struct Proof {
    /// The name of their exercise on the command line.
    name: String,
    file: String,
    claims: Vec<Claim>,
}

/// `labs PATH [--sample N] [--from SEED] [--disks] [NAME…]`: prints one line for each lab, for each of its other solutions, and for
/// each task of the exam or of a trial. A sample of everything also has incidents.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut sample, mut seed, mut operands) = (None, SEEDS[0], Vec::new());
    let mut from_disks = false;
    let mut parser = Parser::from_args(words);
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("sample") => sample = options::number("sample", &mut parser)?.try_into().ok(),
            Arg::Long("disks") => from_disks = true,
            Arg::Long("from") => seed = options::number("from", &mut parser)?,
            Arg::Long("seed") => seed = options::number("seed", &mut parser)?,
            Arg::Value(name) => operands.push(name.to_string_lossy().into_owned()),
            other => return Err(format!("labs: {}", other.unexpected())),
        }
    }
    let source = Source::read("labs", &operands)?;
    let mut proofs = proofs(&source, sample.unwrap_or(usize::MAX), seed)?;
    // The other solutions of a lab have one claim each.
    proofs.retain(|proof| !from_disks || proof.claims.len() > 1);
    let prove = if from_disks { disks::prove } else { prove };

    let mut failed = 0;
    parallel::each(
        &proofs,
        || |proof: &Proof| prove(&proof.claims).map_err(|problem| format!("{}: {problem}", proof.file)),
        |proof, result| failed += source.report("labs", &proof.name, Some(seed), result),
    );
    if let Some(count) = sample.filter(|_| source.names.is_empty() && !from_disks) {
        failed += incidents::prove_sample(&source, count, seed);
    }
    if failed == 0 { Ok(()) } else { Err(format!("{failed} labs do not hold")) }
}

/// The proofs of all labs that are named, and a sample of their other solutions and of the tasks.
fn proofs(source: &Source, sample: usize, seed: u64) -> Result<Vec<Proof>, String> {
    let (mut labs, mut others, mut tasks) = (Vec::new(), Vec::new(), Vec::new());
    let fits = |own: &str, name: &str| own == name || name.ends_with('/') && own.starts_with(name);
    let is_named = |own: &str| source.names.is_empty() || source.names.iter().any(|name| fits(own, name));
    for (file, lab) in source.labs.iter().filter(|(_, lab)| is_named(&lab.slug)) {
        let proof = |claims| Proof { name: lab.slug.clone(), file: file.clone(), claims };
        labs.push(proof(lab.claims(seed)));
        others.extend(lab.other_claims(seed).into_iter().map(|claim| proof(vec![claim])));
    }
    for task in &source.pool.tasks {
        let name = format!("exam/{}", task.slug);
        if is_named(&name) {
            tasks.push(Proof { file: format!("{name}.md"), name, claims: source.pool.claims(task, seed) });
        }
    }
    for trial in &source.trials {
        let path = format!("{}{}", lesson::trial::FOLDER, trial.track);
        for task in &trial.pool.tasks {
            let name = format!("{path}/{}", task.slug);
            if is_named(&name) {
                tasks.push(Proof { file: format!("{path}.md"), name, claims: trial.pool.claims(task, seed) });
            }
        }
    }
    if let Some(name) = source.names.iter().find(|name| !labs.iter().chain(&tasks).any(|it| fits(&it.name, name))) {
        return Err(format!("labs: there is no lab or task {name:?}"));
    }
    Ok(labs.into_iter().chain(sampled(others, sample, seed)).chain(sampled(tasks, sample, seed)).collect())
}

/// Returns the reasons that the check has given, so that the author can confirm them.
fn prove(claims: &[Claim]) -> Result<String, String> {
    let reasons = bench::prove(&mut bench::bench(), claims)?.join(" | ");
    Ok(match claims {
        [claim] if reasons.is_empty() => claim.words.clone(),
        [_] => format!("rejects: {reasons}"),
        _ => format!("solved; otherwise: {reasons}"),
    })
}

/// At most `count` of the items, which the seed chooses, in their order.
fn sampled<T>(mut items: Vec<T>, count: usize, seed: u64) -> Vec<T> {
    while items.len() > count {
        items.remove((mix(seed, &items.len().to_string()) % items.len() as u64) as usize);
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn lab(check: &str, solution: &str, more: &str) -> lesson::Lab {
        let text = format!(
            "---\ntitle: T\nsummary: S.\n---\n## Situation\n\ns\n\n## Goal\n\ng\n\n## Hints\n\n- h\n\n\
             ## Check\n\n```sh\n{check}\n```\n\n## Solution\n\n```sh\n{solution}\n```\n{more}"
        );
        lesson::parse_lab("labs/01-t.md", &text).unwrap()
    }

    fn content(file: &str) -> Source {
        Source::read("labs", &[format!("{}/../../../content/{file}", env!("CARGO_MANIFEST_DIR"))]).unwrap()
    }

    #[test]
    fn invalid_labs_are_detected() {
        let key = "etcdctl get k --print-value-only | grep -q 1 || { echo no key; exit 1; }";
        prove(&lab(key, "etcdctl put k 1", "").claims_in(1)).unwrap();
        for (check, solution, more, expected) in [
            (key, "etcdctl put k 2", "", "the solution reaches it. The check still says: no key"),
            ("echo fine", "true", "", "not reached at first"),
            ("false", "true", "", "does not say what is missing"),
            // The world's calendar begins at 1767225600.
            ("echo too early; test $(date +%s) -gt 1767225900", "true", "", "ten minutes"),
            (key, "sleep 1000000", "", "does not end"),
            (key, "echo '", "", "is incomplete"),
            (key, "true", "```press\nKill etcd-9\n```", "no component etcd-9"),
            (key, "true", "## Setup\n```sh\ntrue\n```\n```sh\nfalse\n```", "Block 2 fails"),
        ] {
            let problem = prove(&lab(check, solution, more).claims_in(1)).expect_err(expected);
            assert!(problem.contains(expected), "{problem}");
        }
    }

    #[test]
    fn the_pause_between_two_checks_does_not_count_as_a_disturbance() {
        let mut claims = lab("test -e done || { echo not yet; exit 1; }", "(sleep 3; touch done) &", "").claims_in(1);

        // The last claim only types, and a further one only waits for the goal.
        let solved = claims.last_mut().unwrap();
        let waiting = Claim { actions: Vec::new(), ..solved.clone() };
        solved.test = None;
        claims.push(waiting);

        prove(&claims).unwrap();
    }

    #[test]
    fn other_solutions_must_be_judged_as_their_section_says() {
        let both = "```sh\n> a\n```\n```sh\n> b\n```";
        let claims = lab("test -e a", "touch a", &format!("## Also right\n{both}\n## Wrong\n{both}")).other_claims(1);
        let proved: Vec<bool> = claims.chunks(1).map(|claim| prove(claim).is_ok()).collect();
        assert_eq!(proved, [true, false, false, true]);
    }

    #[test]
    fn each_seed_draws_another_sample() {
        let samples: BTreeSet<Vec<u32>> = (0..20).map(|seed| sampled((0..100).collect(), 3, seed)).collect();
        assert_eq!(samples.len(), 20);
    }

    #[test]
    fn a_file_of_a_content_folder_stands_for_its_exercise() {
        let proofs = proofs(&content("exam/canary.md"), usize::MAX, 1).unwrap();
        assert_eq!(proofs.iter().map(|proof| &proof.name).collect::<Vec<_>>(), ["exam/canary"]);
    }

    #[test]
    fn solved_labs_stay_solved_after_a_start_from_their_disks() {
        for file in ["labs/167-data-that-stays.md", "labs/203-scratch-api-server.md", "labs/261-restore.md"] {
            let proofs = proofs(&content(file), 0, 1).unwrap();
            disks::prove(&proofs[0].claims).unwrap_or_else(|problem| panic!("{file}: {problem}"));
        }
    }
}
