//! Proves the steps of notes in order, each note in its own cluster, and judges other answers to them.

mod attacks;
pub mod forks;
pub mod samples;

pub use attacks::{attack_all, withstand};

use crate::labs::bench::{act, bench, finish};
use crate::parallel;
use calendar::micros::SECOND;
use driver::Bench;
use lesson::Note;
use lesson::proof::{Action, Answered, Prover, Report, SEEDS};
use lesson::step::{Step, Task, press_targets};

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

    for (index, step) in note.steps().into_iter().enumerate() {
        prove_other_answers(note, index, step)?;
    }
    Ok(transcript)
}

/// Proves the sections `wrong` and `also right` of the step with this index.
fn prove_other_answers(note: &Note, index: usize, step: &Step) -> Result<(), String> {
    let task = step.task.drawn(0);
    let failure = |what: String| Err(format!("{}: {}: {what}", step.line, task.id));

    for (number, commands) in (1..).zip(&task.wrong) {
        if !answer(note, index, commands)?.is_caught() {
            return failure(format!("Wrong answer {number} is accepted."));
        }
    }
    for (number, commands) in (1..).zip(&task.also_right) {
        if let Some(refusal) = answer(note, index, commands)?.refusal {
            return failure(format!("Right answer {number} is refused. {refusal}"));
        }
    }
    Ok(())
}

/// Judges an answer to the step with this index, with its first values. A [fork](forks) would lack the programs that the
/// earlier steps have left, so the answer gets a new cluster, in which those steps are done first.
///
/// # Errors
/// If an earlier step does not hold, or the answer does not end.
pub fn answer(note: &Note, index: usize, commands: &str) -> Result<Answered, String> {
    let mut bench = open(note)?;
    let steps = note.steps();
    let mut prover = Prover(async |action| act_on_targets(&mut bench, action));
    for step in &steps[..index] {
        finish(prover.prove_step(&step.task)).map_err(|problem| place(step, &problem))?;
    }

    let task = steps[index].task.drawn(0);
    let commands = task.values(0).map_or_else(|| commands.to_owned(), |values| values.fill(commands));
    finish(prover.answer_step(&task, &tasks_before(note, index), &commands))
        .map_err(|problem| place(steps[index], &problem))
}

fn tasks_before(note: &Note, index: usize) -> Vec<Task> {
    note.steps()[..index].iter().map(|step| step.task.clone()).collect()
}

/// The cluster of a note before its first step.
pub(crate) fn open(note: &Note) -> Result<Bench, String> {
    let setup = note.setup.clone().ok_or("1: the note has no steps")?;
    let mut bench = bench();
    let opened = act(&mut bench, Action::Open { seed: SEEDS[0], setup });
    finish(async { opened }).map_err(|problem| format!("1: the setup: {problem}"))?;
    Ok(bench)
}

fn place(step: &Step, problem: &str) -> String {
    format!("{}: {}: {problem}", step.line, step.task.id)
}

/// Like [`act`], where a button can also be that of the leader, of a follower, or of all members.
pub(crate) fn act_on_targets(bench: &mut Bench, action: Action) -> Report {
    on_targets(bench, action, act)
}

/// Carries out an action with `act`, once for each member that its button stands for.
pub fn on_targets(bench: &mut Bench, action: Action, act: impl Fn(&mut Bench, Action) -> Report) -> Report {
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
            ("etcdctl put k 1\n--- check effects\n--- within 2", "--- a\nOK"),
            ("etcdctl put k 1\n--- check effects\necho More.; false\n--- within 2", "still says: More."),
            ("ls\n--- check\ntrue", "The check succeeds."),
            ("echo one\n--- output\necho", "lacks “echo”"),
            ("false", "The commands fail."),
            ("echo {{n}}\n--- values n=1|2\n--- output\n{{n}}", "--- a (draw 2)\n2"),
            (&format!("etcdctl put k 1; echo {{{{n}}}}\n--- values n=1|2\n{check}"), "a (draw 2), with pauses of 0"),
            ("echo a\n--- solution\necho b\n--- output\nb\n--- wrong\necho bb", "Wrong answer 1 is accepted."),
            ("echo a\n--- solution\necho b\n--- output\nb\n--- also right\necho c", "Right answer 1 is refused."),
            (&format!("ls\n--- press\nRestart all\n{check}"), "No member fits"),
        ] {
            let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n```step a\nT\n--- do\n{sections}\n```");
            let (Ok(found) | Err(found)) = prove(&lesson::parse_note("a.md", &text).unwrap());
            assert!(found.contains(expected), "{sections}: {found}");
        }
    }
}
