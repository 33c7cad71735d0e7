//! A step of a note: one thing to do, and how the cluster or the output shows that it is done.

mod edit;
mod gaps;
pub(crate) mod html;
pub(crate) mod parse;
mod settings;

pub use edit::{EDIT_PROGRAM, Edit};
pub use protocol::press_targets;

use calendar::micros::SECOND;
use serde::{Deserialize, Serialize};

use crate::block::{Block, Inline, Quiz};
use crate::exam::Values;
use crate::lab::Move;
use crate::output::line_fits;
use crate::spotlight::{Framing, Spotlight};

/// The most pieces of an output that may come in any order. Each is compared with all others.
const UNORDERED_MAX: usize = 100;
/// A step with its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The line of its title in the file.
    pub line: u32,
    pub title: Vec<Inline>,
    pub text: Vec<Block>,
    pub prediction: Option<Quiz>,
    /// What Today asks after a wrong prediction.
    pub again: Option<OtherCase>,
    pub hint: Vec<Block>,
    /// What has happened once the step is done.
    pub result: Vec<Block>,
    /// The words of its `focus`, which replace what its commands are about.
    pub focus: Vec<String>,
    /// Its own picture, or that of its section.
    pub framing: Framing,
    /// What the picture shows during the step.
    pub spotlight: Spotlight,
    /// The same for each of its [draws](Task::draws) after the first.
    pub later_spotlights: Vec<Spotlight>,
    /// The moves of its solution that the reader sees as lines of YAML.
    pub edits: Vec<Edit>,
    pub task: Task,
}

impl Step {
    /// The words of its `focus` or `show`, with the values of a draw.
    pub(crate) fn drawn_words(&self, words: &[String], draw: usize) -> Vec<String> {
        let fill = |word: &String| self.task.values(draw).map_or_else(|| word.clone(), |values| values.fill(word));
        words.iter().map(fill).collect()
    }
}

/// A question about the same idea as a prediction, which needs no note beside it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherCase {
    pub quiz: Quiz,
    /// The values of its placeholders, for one day after the other; at least one set.
    pub draws: Vec<Values>,
}

/// What it takes to do and to judge a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// Unique in its note, and the same in every release.
    pub id: String,
    pub solution: Vec<Move>,
    /// Whether the reader has to find the solution. Otherwise, the step shows it.
    pub is_asked: bool,
    /// The title and the text of its step, by which the [judge](crate::judge) knows the values that it names.
    pub wording: String,
    /// Other answers, which the prover has to refuse and to accept. A wrong one may begin with its reply, as a comment.
    pub wrong: Vec<String>,
    pub also_right: Vec<String>,
    /// The values of its placeholders, for one try after the other; empty if it has none. See [`Self::drawn`].
    pub draws: Vec<Values>,
    /// A script like the check of a lab.
    pub check: Option<String>,
    /// Pieces of lines that the output has to contain.
    pub expected: Vec<String>,
    /// Other such lists, for commands that show the same fact in other words. Each can replace it.
    pub other_outputs: Vec<Vec<String>>,
    /// Whether they have to come in this order.
    pub is_ordered: bool,
    /// Pieces of lines that it must not contain.
    pub forbidden: Vec<String>,
    /// Whether the cash register must not lose a sale, and no Service its pods or a visitor.
    pub forbids_outage: bool,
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

    /// The moves of its solution, with an answer in place of the commands.
    pub(crate) fn moves_with(&self, answer: &str) -> Vec<Move> {
        let mut moves = Vec::new();
        let mut answer = Some(Move::Commands(answer.to_owned()));
        for action in &self.solution {
            match action {
                Move::Commands(_) => moves.extend(answer.take()),
                Move::Press { .. } => moves.push(action.clone()),
            }
        }
        moves.extend(answer);
        moves
    }

    /// The lines of its solution that set the folder, a variable or an alias, and run nothing. A step that needs the
    /// output of a command in a variable runs that command itself.
    pub fn settings(&self) -> Vec<&str> {
        self.scripts().flat_map(settings::settings).collect()
    }

    /// The task with the values of a draw in place of its placeholders. After the last draw, the first one follows.
    #[must_use]
    pub fn drawn(&self, draw: usize) -> Self {
        let mut task = self.clone();
        let Some(values) = self.values(draw) else { return task };

        let moves = task.solution.iter_mut().map(|(Move::Commands(text) | Move::Press { component: text, .. })| text);
        let lists = [&mut task.expected, &mut task.forbidden, &mut task.wrong, &mut task.also_right];
        let lists = lists.into_iter().chain(&mut task.other_outputs);
        for text in moves.chain(&mut task.check).chain([&mut task.wording]).chain(lists.flatten()) {
            *text = values.fill(text);
        }
        task
    }

    /// The values of a draw; `None` without placeholders.
    pub fn values(&self, draw: usize) -> Option<&Values> {
        self.draws.get(draw.checked_rem(self.draws.len())?)
    }

    /// Whether the output counts.
    pub fn reads_output(&self) -> bool {
        !self.expected.is_empty() || !self.forbidden.is_empty()
    }

    /// A sentence on how an output differs from the expected one; `None` if it fits.
    pub fn mismatch(&self, output: &str) -> Option<String> {
        let lines: Vec<String> = output.lines().map(single_spaced).collect();

        let mut remaining = lines.iter();
        if let Some(late) = self.expected.iter().find(|piece| !remaining.any(|line| contains(line, piece))) {
            // Each piece needs a line of its own, also if another piece contains it.
            let is_missing = |piece: &&String| {
                let needed = self.expected.iter().filter(|other| contains(&single_spaced(other), piece)).count();
                lines.iter().filter(|line| contains(line, piece)).take(needed).count() < needed
            };
            let missing =
                if self.expected.len() > UNORDERED_MAX { Some(late) } else { self.expected.iter().find(is_missing) };

            match missing {
                Some(piece) => return Some(format!("The output lacks “{}”.", single_spaced(piece))),
                None if self.is_ordered => return Some(format!("“{}” comes too early.", single_spaced(late))),
                None => {}
            }
        }

        let piece = self.forbidden.iter().find(|piece| lines.iter().any(|line| contains(line, piece)))?;
        Some(format!("The output should not contain “{piece}”."))
    }

    /// Whether an output fits one of the [others](Self::other_outputs).
    pub fn fits_other_output(&self, output: &str) -> bool {
        self.other_outputs.iter().any(|pieces| {
            let other = Self { expected: pieces.clone(), forbidden: self.forbidden.clone(), ..Self::default() };
            other.mismatch(output).is_none()
        })
    }

    /// Whether a line has a piece of the expected output.
    pub fn expects(&self, line: &str) -> bool {
        let line = single_spaced(line);
        self.expected.iter().any(|piece| contains(&line, piece))
    }
}

fn contains(line: &str, piece: &str) -> bool {
    line_fits(&format!("…{}…", single_spaced(piece)), line)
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

#[cfg(test)]
mod tests {
    use crate::{Note, ParseError};

    fn parse(body: &str) -> Result<Note, ParseError> {
        crate::parse_note("notes/1-short.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{body}"))
    }

    #[test]
    fn an_output_fits_if_it_has_the_pieces_and_nothing_forbidden() {
        let note = parse("```step a\nLook\n--- do\nls\n--- output\nNAME\ncart … Running\n! web\n```").unwrap();
        let task = &note.steps()[0].task;

        assert_eq!(task.mismatch("NAME  READY\nother\ncart   1/1   Running  3s"), None);
        assert_eq!(task.mismatch("cart 1/1 Running\nNAME"), None);
        assert_eq!(task.mismatch("cart 0/1 Pending\nNAME").unwrap(), "The output lacks “cart … Running”.");
        assert!(task.mismatch("NAME\ncart 1/1 Running\nweb").unwrap().contains("should not contain"));
    }

    #[test]
    fn each_piece_needs_a_line_and_the_order_only_counts_on_request() {
        let mismatch = |section: &str, output: &str| {
            let note = parse(&format!("```step a\nLook\n--- do\nls\n--- {section}\n```")).unwrap();
            note.steps()[0].task.mismatch(output)
        };

        assert_eq!(mismatch("output\nfruit/fig\nfig", "fig\nfruit/fig"), None);
        assert_eq!(mismatch("output\nfruit/fig\nfig", "fruit/fig").unwrap(), "The output lacks “fig”.");
        assert_eq!(mismatch("output in order\na\nb", "a\nb"), None);
        assert_eq!(mismatch("output in order\na\nb", "b\na").unwrap(), "“b” comes too early.");
    }

    #[test]
    fn no_value_returns_before_the_draws_begin_again() {
        let sections =
            "--- values app=a|b|c|d, count=10..99, tag=x\n--- solution\nkubectl run {{app}} {{count}}{{tag}}";
        let note = parse(&format!("```step a\nRun {{{{app}}}}\n{sections}\n```")).unwrap();
        let step = note.steps()[0];

        let scripts = [0, 1, 2, 3].map(|draw| step.task.drawn(draw).scripts().collect::<String>());
        assert_eq!(scripts, ["a 10x", "b 40x", "c 70x", "a 10x"].map(|words| format!("kubectl run {words}")));
        assert_eq!(step.later_spotlights.len(), 2);
        assert!(crate::plain_text(&note.body).starts_with("Run a\nkubectl run a 10x"));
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
            ("```step a\nT\n--- do\nls\n--- wrong\npwd\n```", 7, "need a section `solution`"),
            ("```step a\nT\n--- do\nls\n--- other output\na\n```", 10, "after a section `output`"),
            ("```step a\nT\n--- do\nls\n--- no outage\n```", 7, "needs Kubernetes, or `cash-register`"),
            ("> ```step a\n> T\n> ```", 7, "on its own"),
            ("```step a\nT\n--- values a=1|2\n--- do\nls {{b}}\n```", 8, "does not declare"),
            ("```step a\nT\n--- values a=2..1\n--- do\nls\n```", 8, "write a value"),
            (&format!("```step b\nT\n--- values a=1|2\n--- do\nls\n```\n{step}"), 7, "only the last step"),
            (&step.repeat(2), 12, "same ID"),
            (&format!("{step}```run\nls\n```"), 12, "no run blocks"),
        ] {
            let error = parse(body).unwrap_err();
            assert!(error.line == line && error.what.contains(reason), "{body}: {error}");
        }
    }
}
