//! A step of a note: one thing to do, and how the cluster or the output shows that it is done.

pub(crate) mod html;
pub(crate) mod parse;

use calendar::micros::SECOND;
use protocol::{Fault, MemberView, Power, Role};
use serde::{Deserialize, Serialize};

use crate::block::{Block, Inline, Quiz};
use crate::lab::Move;
use crate::output::line_fits;
use crate::spotlight::Spotlight;

/// A step with its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The line of its title in the file.
    pub line: u32,
    pub title: Vec<Inline>,
    pub text: Vec<Block>,
    pub prediction: Option<Quiz>,
    pub hint: Vec<Block>,
    /// What has happened once the step is done.
    pub result: Vec<Block>,
    pub is_solution_folded: bool,
    /// The words of its `focus`, which replace what its commands are about.
    pub focus: Vec<String>,
    /// What the picture shows during the step.
    pub spotlight: Spotlight,
    pub task: Task,
}

/// What it takes to do and to judge a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// Unique in its note, and the same in every release.
    pub id: String,
    pub solution: Vec<Move>,
    /// A script like the check of a lab.
    pub check: Option<String>,
    /// Pieces of lines that the output has to contain, in this order.
    pub expected: Vec<String>,
    /// Pieces of lines that it must not contain.
    pub forbidden: Vec<String>,
    /// How long the goal may take after the solution, in microseconds of world time.
    pub timeout: u64,
}

impl Task {
    /// The scripts of its solution.
    pub fn scripts(&self) -> impl Iterator<Item = &str> {
        self.solution.iter().filter_map(|action| match action {
            Move::Commands(script) => Some(script.as_str()),
            Move::Press { .. } => None,
        })
    }

    /// Whether the output counts.
    pub fn reads_output(&self) -> bool {
        !self.expected.is_empty() || !self.forbidden.is_empty()
    }

    /// A sentence on how an output differs from the expected one; `None` if it fits.
    pub fn mismatch(&self, output: &str) -> Option<String> {
        let lines: Vec<String> = output.lines().map(single_spaced).collect();
        let contains = |line: &str, piece: &str| line_fits(&format!("…{}…", single_spaced(piece)), line);

        let mut remaining = lines.iter();
        if let Some(piece) = self.expected.iter().find(|piece| !remaining.any(|line| contains(line, piece))) {
            return Some(format!("The output lacks “{}”.", single_spaced(piece)));
        }

        let piece = self.forbidden.iter().find(|piece| lines.iter().any(|line| contains(line, piece)))?;
        Some(format!("The output should not contain “{piece}”."))
    }
}

/// The words of a text with one space between them.
pub fn single_spaced(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The pause before the next check of a goal that has not been reached for this long, both in microseconds.
pub fn check_interval(waited: u64) -> u64 {
    (waited / 4).clamp(SECOND, 10 * SECOND)
}

/// Whether the target of a button chooses among the members, instead of naming a component.
pub fn is_role(target: &str) -> bool {
    matches!(target, "leader" | "follower" | "all")
}

/// The components that the target of a button stands for: `leader`, `follower` and `all` choose among the members.
pub fn press_targets(target: &str, fault: Fault, members: &[MemberView]) -> Vec<String> {
    let name = |member: &MemberView| member.name.clone();
    let mut working = members.iter().filter(|member| member.power == Power::Running && !member.cut_off);
    let is_affected = |member: &&MemberView| match fault {
        Fault::Restart => member.power == Power::Stopped,
        Fault::Resume => member.power == Power::Paused,
        Fault::Reconnect => member.cut_off,
        _ => true,
    };

    match target {
        "leader" => Vec::from_iter(working.find(|member| member.role == Role::Leader).map(name)),
        "follower" => Vec::from_iter(working.rfind(|member| member.role != Role::Leader).map(name)),
        "all" => members.iter().filter(is_affected).map(name).collect(),
        component => vec![component.to_owned()],
    }
}

#[cfg(test)]
mod tests {
    use crate::{Note, ParseError};

    fn parse(body: &str) -> Result<Note, ParseError> {
        crate::parse_note("notes/1-short.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{body}"))
    }

    #[test]
    fn an_output_fits_if_it_has_the_pieces_in_order_and_nothing_forbidden() {
        let note = parse("```step a\nLook\n--- do\nls\n--- output\nNAME\ncart … Running\n! web\n```").unwrap();
        let task = &note.steps()[0].task;

        assert_eq!(task.mismatch("NAME  READY\nother\ncart   1/1   Running  3s"), None);
        assert_eq!(task.mismatch("cart 1/1 Running\nNAME").unwrap(), "The output lacks “cart … Running”.");
        assert!(task.mismatch("NAME\ncart 1/1 Running\nweb").unwrap().contains("should not contain"));
    }

    #[test]
    fn the_setup_prepares_the_cluster_and_is_no_part_of_the_text() {
        let note = parse("```setup\nls\n```\n```setup servers\nwait\n```\n```step a\nT\n--- do\nls\n```").unwrap();

        assert_eq!(note.body.len(), 1);
        assert_eq!(note.setup.unwrap().steps.len(), 2);
    }

    #[test]
    fn mistakes_are_reported_with_their_line() {
        let step = "```step a\nT\n--- do\nls\n```\n";
        for (body, line, reason) in [
            ("```step a\nT\n```", 7, "something to do"),
            ("```step A b\nT\n--- do\nls\n```", 7, "ID"),
            ("```step a\nT\n--- chek\nls\n```", 8, "no section"),
            ("```step a\nT\n--- do\n```", 8, "is empty"),
            ("```step a\nT\n--- press\nKill leader\n```", 7, "needs a check"),
            ("> ```step a\n> T\n> ```", 7, "on its own"),
            (&step.repeat(2), 12, "same ID"),
            (&format!("{step}```run\nls\n```"), 12, "no run blocks"),
        ] {
            let error = parse(body).unwrap_err();
            assert!(error.line == line && error.what.contains(reason), "{body}: {error}");
        }
    }
}
