//! Tips in the console: whether they are wanted, where one belongs, and when it folds.

use crate::cluster::Phase;
use crate::store::{Kind, Records};
use protocol::Part;
use protocol::help::{LineTips, Place, Request, Tip};
use std::collections::VecDeque;
use std::{convert::Infallible, fmt, ops::Range, str::FromStr};

const OFF: &str = "off";
/// A tip folds if it is among this many of the latest ones.
const REMEMBERED_MAX: usize = 20;

/// The setting [`Kind::Tips`]: whether the visitor wants tips. They are on until they are turned off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WantsTips(pub bool);

impl FromStr for WantsTips {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Infallible> {
        Ok(Self(text != OFF))
    }
}

impl fmt::Display for WantsTips {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(if self.0 { "on" } else { OFF })
    }
}

/// Whether the visitor wants tips now.
pub fn tips_are_on(store: &dyn Records) -> bool {
    store.record(Kind::Tips).parse() == Ok(WantsTips(true))
}

/// What to tell a world about tips in this phase, if anything.
///
/// A running exam collects tips out of sight, for its review. It asks for none during a replay, which would take longer.
pub fn subscription(phase: &Phase, are_on: bool, is_exam_running: bool) -> Option<Request> {
    match phase {
        Phase::Ready => Some(Request::Tips(are_on)),
        Phase::Replaying(_) if !is_exam_running => Some(Request::Tips(are_on)),
        _ => None,
    }
}

/// The tips that the console has shown lately.
#[derive(Default)]
pub struct ShownTips(VecDeque<String>);

impl ShownTips {
    /// Adds a tip, and returns whether it repeats an earlier one. The same cause in another command is a repeat too.
    pub fn repeats(&mut self, tip: &Tip) -> bool {
        // Different questions can get the same words, each with its own search, and so can the versions of a key.
        if tip.search.is_some() || !tip.binaries.is_empty() {
            return false;
        }

        let earlier = self.0.iter().position(|text| *text == tip.text).and_then(|at| self.0.remove(at));

        self.0.push_front(tip.text.clone());
        self.0.truncate(REMEMBERED_MAX);
        earlier.is_some()
    }
}

/// What the picture can show of a tip: the object that its explanation is about.
pub fn subject_of(tip: &Tip) -> Option<Part> {
    let subject = &tip.explanation.as_ref()?.subject;
    // A unit of systemd is not an object.
    (!subject.name.is_empty() && subject.kind != "unit").then(|| Part::of(subject))
}

/// Where tips belong, by the indexes of the typed rows of a log.
#[derive(Debug, PartialEq, Eq)]
pub struct Placement {
    /// The tips go above this row, and so below the output. At the end of the log, there is no such row.
    pub next_row: usize,
    /// The row and the bytes in it to underline.
    pub mark: Option<(usize, Range<usize>)>,
}

/// Finds a line among the typed rows of a log, which include their prompts. `None` if it is no longer there.
pub fn place(rows: &[String], found: &LineTips) -> Option<Placement> {
    let first = found.line.lines().next()?;
    let matches = |is_prompt: fn(&str) -> bool| {
        let showing = (0..rows.len()).filter(|at| prompt_before(&rows[*at], first).is_some_and(is_prompt));
        showing.rev().nth(found.repeats as usize)
    };
    // `ls x` is also the end of `sudo ls x`. But `PS1` can be any text.
    let first_row = matches(|prompt| prompt.trim_end().ends_with(['$', '#', '>'])).or_else(|| matches(|_| true))?;

    let word = found.tips.iter().find_map(|tip| match tip.place {
        Some(Place::Word { start, end }) => Some(start as usize..end as usize),
        _ => None,
    });

    let mut placement = Placement { next_row: first_row, mark: None };
    let mut line_start = 0;
    for (line, row) in found.line.split_inclusive('\n').zip(&rows[first_row..]) {
        let Some(prompt) = prompt_before(row, line) else { break };
        let line_end = line_start + line.trim_end().len();

        if let Some(word) = word.as_ref().filter(|word| (line_start..line_end).contains(&word.start)) {
            let in_row = |offset: usize| prompt.len() + offset.clamp(line_start, line_end) - line_start;
            let bytes = in_row(word.start)..in_row(word.end);
            placement.mark = row.get(bytes.clone()).map(|_| (placement.next_row, bytes));
        }

        placement.next_row += 1;
        line_start += line.len();
    }

    Some(placement)
}

fn prompt_before<'a>(row: &'a str, line: &str) -> Option<&'a str> {
    row.trim_end().strip_suffix(line.trim_end())
}

/// The line that the console explains: the one at the prompt, or else the latest of those entered.
pub fn line_to_explain(at_prompt: String, entered: Vec<String>) -> Option<String> {
    entered.into_iter().chain([at_prompt]).rfind(|line| !line.trim().is_empty())
}

/// Splits a tip after its first sentence. A period in code or in a quotation does not end one.
pub fn first_sentence(text: &str) -> (&str, &str) {
    let mut quote = None;
    for (at, letter) in text.char_indices() {
        match (letter, quote) {
            ('`' | '"', None) => quote = Some(letter),
            ('.', None) if text[at..].starts_with(". ") => return text.split_at(at + 1),
            _ if quote == Some(letter) => quote = None,
            _ => {}
        }
    }
    (text, "")
}

/// A piece of a sentence.
#[derive(Debug, PartialEq, Eq)]
pub enum Span<'a> {
    Prose(&'a str),
    Code(&'a str),
}

/// Splits a sentence at its pairs of backticks. A single backtick is text.
pub fn spans(mut text: &str) -> Vec<Span<'_>> {
    let mut spans = Vec::new();
    while let Some((prose, rest)) = text.split_once('`')
        && let Some((code, rest)) = rest.split_once('`')
    {
        spans.extend([Span::Prose(prose), Span::Code(code)]);
        text = rest;
    }

    spans.push(Span::Prose(text));
    spans
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::TerminalId;

    fn tip(text: &str) -> Tip {
        Tip { text: text.into(), ..Tip::default() }
    }

    /// The next row and the underlined text.
    fn placed(rows: &[&str], line: &str, repeats: u32, word: Range<u32>) -> Option<(usize, Option<String>)> {
        let rows: Vec<String> = rows.iter().map(|row| (*row).to_owned()).collect();
        let tips = vec![Tip { place: Some(Place::Word { start: word.start, end: word.end }), ..tip("") }];

        let placement = place(&rows, &LineTips { terminal: TerminalId(0), repeats, line: line.into(), tips })?;
        Some((placement.next_row, placement.mark.map(|(row, bytes)| rows[row][bytes].to_owned())))
    }

    #[test]
    fn a_late_tip_goes_below_its_own_line() {
        let rows = ["~# ls x", "~# touch x", "~# ls x", "~# sudo ls x"];

        assert_eq!(placed(&rows, "ls x", 1, 3..4), Some((1, Some("x".into()))));
        assert_eq!(placed(&rows, "ls x", 0, 0..2), Some((3, Some("ls".into()))));
        assert_eq!(placed(&rows, "cleared", 0, 0..2), None);
    }

    #[test]
    fn a_word_on_a_continued_line_is_marked_in_its_row() {
        let rows = ["→ get \\", ">   –f ä"];

        assert_eq!(placed(&rows, "get \\\n  –f ä\n", 0, 8..12), Some((2, Some("–f".into()))));
        assert_eq!(placed(&rows, "get \\\n  –f ä\n", 0, 9..99), Some((2, None)), "inside a character");
    }

    #[test]
    fn a_tip_folds_until_enough_others_have_come() {
        let mut shown = ShownTips::default();
        assert!(!shown.repeats(&tip("a")));
        assert!(shown.repeats(&Tip { command: Some("other".into()), ..tip("a") }));

        assert!((0..REMEMBERED_MAX).all(|number| !shown.repeats(&tip(&number.to_string()))));
        assert!(!shown.repeats(&tip("a")));
    }

    #[test]
    fn only_an_explanation_of_an_object_has_a_subject() {
        let about = |kind: &str, name: &str| {
            let subject = protocol::Subject { kind: kind.into(), namespace: "shop".into(), name: name.into() };
            subject_of(&Tip { explanation: Some(protocol::Why { subject, ..Default::default() }), ..tip("a") })
        };

        assert_eq!(about("Pod", "web"), Some(Part::pod("shop", "web")));
        assert_eq!([about("", ""), about("unit", "etcd"), subject_of(&tip("a"))], [None, None, None]);
    }

    #[test]
    fn only_the_review_of_an_exam_asks_for_the_tips_of_a_replay() {
        assert_eq!(subscription(&Phase::Replaying(5), true, true), None);
        assert_eq!(subscription(&Phase::Replaying(5), true, false), Some(Request::Tips(true)));
        assert_eq!(subscription(&Phase::Ready, false, false), Some(Request::Tips(false)));
    }

    #[test]
    fn an_empty_prompt_stands_for_the_last_command() {
        let entered = || vec!["ls".to_owned(), String::new()];

        assert_eq!(line_to_explain("pwd".into(), entered()).as_deref(), Some("pwd"));
        assert_eq!(line_to_explain(" ".into(), entered()).as_deref(), Some("ls"));
        assert_eq!(line_to_explain(String::new(), Vec::new()), None);
    }

    #[test]
    fn the_first_sentence_ends_outside_code_and_quotations() {
        assert_eq!(first_sentence("3.6 has no `cp . \"x`. Use `y`."), ("3.6 has no `cp . \"x`.", " Use `y`."));
        assert_eq!(first_sentence("It says \"No. Never\". Wait.").1, " Wait.");
        assert_eq!(first_sentence("Só it is."), ("Só it is.", ""));
    }

    #[test]
    fn a_single_backtick_stays() {
        assert_eq!(spans("Add `-f`, not `."), [Span::Prose("Add "), Span::Code("-f"), Span::Prose(", not `.")]);
    }
}
