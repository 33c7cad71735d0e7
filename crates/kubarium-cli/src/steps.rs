//! Proves the steps of notes in order, each note in its own cluster.

use crate::labs::bench::{act, bench, finish};
use crate::parallel;
use calendar::micros::SECOND;
use lesson::Note;
use lesson::proof::{Action, Prover, Report, SEEDS};
use lesson::step::{Step, press_targets};
use world::Bench;

/// The seed of each reader's cluster, and how long they read before each step.
const READERS: [(u64, u64); 2] = [(SEEDS[0], 0), (SEEDS[1], 30 * SECOND)];

/// Proves those of the notes that have steps. Reports each path with the output of its steps, or with the first failure.
pub fn prove_all(notes: &[(String, Note)], mut report: impl FnMut(&str, Result<String, String>)) {
    let notes: Vec<_> = notes.iter().filter(|(_, note)| note.setup.is_some()).collect();
    parallel::each(&notes, || |(_, note): &&(String, Note)| prove(note), |(path, _), result| report(path, result));
}

/// Proves the steps of one note, and returns their output.
///
/// # Errors
/// The first step that does not hold, after its line.
pub fn prove(note: &Note) -> Result<String, String> {
    let setup = note.setup.as_ref().ok_or("1: the note has no steps")?;
    let mut bench = bench();
    let mut transcript = String::new();

    for (reader, (seed, pause)) in READERS.into_iter().enumerate() {
        let opened = act(&mut bench, Action::Open { seed, setup: setup.clone() });
        finish(async { opened }).map_err(|problem| format!("1: the setup: {problem}"))?;
        transcript.clear();

        // The first reader does a step with all its values in a row. The other begins with the second ones.
        let draws = |step: &Step| if reader == 0 { 0..step.task.draws.len().max(1) } else { 1..2 };
        for (step, draw) in note.steps().into_iter().flat_map(|step| draws(step).map(move |draw| (step, draw))) {
            let task = step.task.drawn(draw);
            let id = match task.values(draw) {
                Some(_) => format!("{} (draw {})", task.id, draw % task.draws.len() + 1),
                None => task.id.clone(),
            };
            let proof = async {
                act(&mut bench, Action::Pass(pause))?;
                Prover(async |action| act_on_targets(&mut bench, action)).prove_step(&task).await
            };
            let output = finish(proof)
                .map_err(|problem| format!("{}: {id}, with pauses of {} s: {problem}", step.line, pause / SECOND))?;
            transcript += &format!("--- {id}\n{output}");
        }
    }
    Ok(transcript)
}

/// Like [`act`], where a button can also be that of the leader, of a follower, or of all members.
fn act_on_targets(bench: &mut Bench, action: Action) -> Report {
    let (Action::Press { component, fault }, Some(world)) = (&action, bench.world()) else { return act(bench, action) };

    let mut outcome = None;
    for component in press_targets(component, *fault, &world.members()) {
        outcome = Some(act(bench, Action::Press { component, fault: *fault })?);
    }
    outcome.ok_or_else(|| format!("No member fits “{component}” at this point.").into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_that_do_not_hold_are_detected() {
        let check = "--- check\nkey_is k 1 || { echo No key.; exit 1; }\n--- within 2";
        for (sections, expected) in [
            (format!("etcdctl put k 1\n{check}").as_str(), "--- a\nOK"),
            (&format!("etcdctl put k 2\n{check}"), "still says: No key."),
            ("ls\n--- check\ntrue", "The check succeeds."),
            ("echo one\n--- output\necho", "lacks “echo”"),
            ("false", "The commands fail."),
            ("echo {{n}}\n--- values n=1|2\n--- output\n{{n}}", "--- a (draw 2)\n2"),
            (&format!("etcdctl put k 1; echo {{{{n}}}}\n--- values n=1|2\n{check}"), "a (draw 2), with pauses of 0"),
            (&format!("ls\n--- press\nRestart all\n{check}"), "No member fits"),
        ] {
            let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n```step a\nT\n--- do\n{sections}\n```");
            let (Ok(found) | Err(found)) = prove(&lesson::parse_note("a.md", &text).unwrap());
            assert!(found.contains(expected), "{sections}: {found}");
        }
    }
}
