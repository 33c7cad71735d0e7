//! Judges many answers to the steps of a note, in forks of one cluster.

use super::{act_on_targets, open, place, tasks_before};
use crate::labs::bench::{act, bench, finish};
use driver::Bench;
use lesson::Note;
use lesson::proof::{Action, Answered, Prover, SEEDS};
use lesson::step::Task;
use protocol::{LabSetup, TerminalId};
use world::World;

/// A fork has the files of its world, but a new shell. This file carries the variables, functions and directory over.
const SHELL_STATE: &str = "/tmp/.shell-state";

/// The cluster of a note before one of its steps.
pub struct Moment {
    world: World,
    earlier: Vec<Task>,
}

impl Moment {
    /// Judges an answer in a fork. That lacks the programs which earlier steps have left in the background, so a
    /// refusal only counts if the solution passes here.
    ///
    /// # Errors
    /// If the answer does not end.
    pub fn answer(&self, task: &Task, commands: &str) -> Result<Answered, String> {
        let mut bench = bench();
        finish(async {
            // A bench only gets a world by opening one, and this is the smallest.
            let setup = LabSetup { name: "fork".to_owned(), members: 1, ..LabSetup::default() };
            act(&mut bench, Action::Open { seed: SEEDS[0], setup })?;
            let world = bench.world().expect("it is open");
            *world = self.world.fork();
            world.open_terminal(TerminalId(0));

            act(&mut bench, Action::Type(format!(". {SHELL_STATE} 2> /dev/null")))?;
            Prover(async |action| act_on_targets(&mut bench, action)).answer_step(task, &self.earlier, commands).await
        })
    }
}

/// Does the steps of a note with their first values. Before each one that asks for an answer, it calls `visit` with
/// the step's index.
///
/// # Errors
/// The first step that does not hold, after its line.
pub fn before_each_question(note: &Note, visit: impl FnMut(usize, &Moment)) -> Result<(), String> {
    before_each(note, |task| task.is_asked, visit)
}

/// Visits the moment before each wanted step of a note.
///
/// # Errors
/// The first step that does not hold, after its line.
pub fn before_each(
    note: &Note,
    is_wanted: impl Fn(&Task) -> bool,
    mut visit: impl FnMut(usize, &Moment),
) -> Result<(), String> {
    let mut bench = open(note)?;
    let steps = note.steps();

    for (index, step) in steps.iter().enumerate() {
        if is_wanted(&step.task) {
            let world = capture(&mut bench).map_err(|problem| place(step, &problem))?;
            visit(index, &Moment { world, earlier: tasks_before(note, index) });
        }
        if steps[index + 1..].iter().any(|later| is_wanted(&later.task)) {
            let mut prover = Prover(async |action| act_on_targets(&mut bench, action));
            finish(prover.prove_step(&step.task)).map_err(|problem| place(step, &problem))?;
        }
    }
    Ok(())
}

fn capture(bench: &mut Bench) -> Result<World, String> {
    let saved = act(bench, Action::Type(format!("{{ declare -p; declare -f; echo \"cd '$PWD'\"; }} > {SHELL_STATE}")));
    finish(async { saved })?;
    Ok(bench.world().expect("it is open").fork())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fork_has_the_shell_of_earlier_steps_and_nothing_of_other_answers() {
        let steps = "```step a\nT\n--- do\ncd /tmp; key=k; show() { etcdctl get $1; }\n```\n\
                     ```step b\nT\n--- solution\netcdctl put k v\n--- check effects\n--- within 1\n```";
        let note =
            lesson::parse_note("a.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{steps}")).unwrap();

        let mut found = Vec::new();
        before_each_question(&note, |index, moment| {
            for commands in ["etcdctl put $key v", "show k; pwd"] {
                let answered = moment.answer(&note.steps()[index].task, commands).unwrap();
                found.push((answered.refusal.is_none(), answered.output));
            }
        })
        .unwrap();
        assert_eq!(found, [(true, "OK\n".to_owned()), (false, "/tmp\n".to_owned())]);
    }
}
