//! Recognizes the solution of a step in what the reader has typed or pressed.

use super::copying::{Sequel, sequel};
use crate::reading::transcript::Entry;
use lesson::Move;
use lesson::step::{Task, single_spaced};
use protocol::{Input, Logged};

/// The entries as they were after each one of a step, and as they are now. A quick reader has typed more.
pub(super) fn stages<'a>(task: &Task, entries: &'a [Entry]) -> impl Iterator<Item = &'a [Entry]> {
    let earlier = (1..entries.len()).filter(move |count| is_part_of(task, &entries[count - 1]));
    earlier.chain([entries.len()]).map(move |count| &entries[..count])
}

/// Whether an entry begins with a line of a step's solution.
pub(super) fn is_part_of(task: &Task, entry: &Entry) -> bool {
    begins_with_line_of(task, &entry.script)
}

/// Whether an input is a line of a step's solution, or one of its buttons.
pub(super) fn obeys(task: &Task, input: &Input) -> bool {
    match input {
        Input::Submit { text, .. } => begins_with_line_of(task, text),
        Input::Fault { fault, .. } => {
            task.solution.iter().any(|action| matches!(action, Move::Press { fault: wanted, .. } if wanted == fault))
        }
        _ => false,
    }
}

fn begins_with_line_of(task: &Task, script: &str) -> bool {
    script.lines().find(|line| !line.trim().is_empty()).is_some_and(|first_line| is_line_of(task, first_line))
}

/// Whether a command is a line of a step's solution.
pub(in crate::reading) fn is_line_of(task: &Task, command: &str) -> bool {
    task.scripts().flat_map(str::lines).any(|line| is_same_command(line, command))
}

pub(super) fn is_same_command(one: &str, other: &str) -> bool {
    without_comments(one) == without_comments(other)
}

/// Whether the latest input is the whole solution of a step, at once or line by line.
pub(super) fn has_typed(task: &Task, entries: &[Entry]) -> bool {
    let scripts: Vec<&str> = task.scripts().collect();
    let inputs: Vec<String> = entries.iter().map(Entry::input).collect();

    let is_only_commands = !scripts.is_empty() && scripts.len() == task.solution.len();
    let is_copied = || !task.is_asked && sequel(task, entries) == Some(Sequel::Nothing);
    is_only_commands && (ends_with_commands(&inputs.join("\n"), &scripts.join("\n")) || is_copied())
}

/// Whether the latest buttons that were pressed are the whole solution of a step.
pub(super) fn has_pressed(task: &Task, log: &[Logged]) -> bool {
    let mut pressed = log.iter().rev().filter_map(|logged| match &logged.input {
        Input::Fault { component, fault } => Some(Move::Press { component: component.clone(), fault: *fault }),
        _ => None,
    });
    task.solution.iter().rev().all(|wanted| pressed.next().as_ref() == Some(wanted))
}

/// Whether an input ends with a script, whose first word is not an argument of another command there.
fn ends_with_commands(input: &str, script: &str) -> bool {
    let (typed, wanted) = (without_comments(input), without_comments(script));
    let Some(before) = typed.strip_suffix(&wanted) else { return false };
    if before.is_empty() || [";", "&&", "sudo", "time"].iter().any(|lead| before.trim_end().ends_with(lead)) {
        return true;
    }

    input.rmatch_indices('\n').any(|(at, _)| without_comments(&input[at + 1..]) == wanted)
}

/// Commands as a reader would copy them by hand. This is only for comparisons, so a `#` in quotes does no harm.
pub(super) fn without_comments(script: &str) -> String {
    let lines = script.lines().map(|line| line.split_once(" # ").map_or(line, |(command, _)| command));
    single_spaced(&lines.map(|line| line.trim_end_matches('\\')).collect::<Vec<_>>().join(" "))
}
