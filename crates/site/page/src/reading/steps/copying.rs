//! Follows a reader who copies the commands that a step shows, one line after the other.

use super::typed::without_comments;
use crate::reading::transcript::Entry;
use lesson::Move;
use lesson::step::Task;

/// What follows a line of a solution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sequel {
    Line,
    Button,
    Nothing,
}

/// What is left to do, if the latest entry is a line of the solution and all lines before that have been entered. Other
/// commands may have come in between.
pub(super) fn sequel(task: &Task, entries: &[Entry]) -> Option<Sequel> {
    let mut lines = Vec::new();
    let mut buttons_at = Vec::new();
    for action in &task.solution {
        match action {
            Move::Commands(script) => lines.extend(lines_of(script)),
            Move::Press { .. } => buttons_at.push(lines.len()),
        }
    }

    let mut reached = 0;
    let mut latest_end = None;
    for entry in entries {
        let typed = lines_of(&entry.input()).collect::<Vec<_>>().join(" ");
        if typed.is_empty() {
            continue;
        }

        // A line can be repeated.
        latest_end = (0..=reached).rev().find_map(|start| Some(start + count_in(&typed, &lines[start..])?));
        latest_end = latest_end.filter(|_| !entry.is_interrupted);
        reached = reached.max(latest_end.unwrap_or(0));
    }

    Some(match latest_end? {
        end if buttons_at.contains(&end) => Sequel::Button,
        end if end < lines.len() => Sequel::Line,
        _ => Sequel::Nothing,
    })
}

/// Whether a script is the beginning of a step's solution: its first line, or more.
pub fn is_beginning_of(task: &Task, script: &str) -> bool {
    let Some(Move::Commands(first)) = task.solution.first() else { return false };
    let typed = lines_of(script).collect::<Vec<_>>().join(" ");
    count_in(&typed, &lines_of(first).collect::<Vec<_>>()).is_some()
}

/// The lines that a reader would type.
fn lines_of(script: &str) -> impl Iterator<Item = String> {
    script.lines().map(without_comments).filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// The number of lines, from the first one on, of which a text consists.
fn count_in(mut text: &str, lines: &[String]) -> Option<usize> {
    for (index, line) in lines.iter().enumerate() {
        if text == line {
            return Some(index + 1);
        }
        text = text.strip_prefix(line.as_str())?.strip_prefix(' ')?;
    }
    None
}
