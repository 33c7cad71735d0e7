//! Judges a line by its result, beside the results of the model answer and of typical mistakes. A drill can run those
//! in forks of its stage, while a step builds on the reader's own cluster.

use super::State;
use super::flags::Flags;
use super::outcome::{describe_difference, is_try};
use crate::drill::TOOLS;
use crate::exam::Values;
use crate::search::is_slip;
use protocol::record::RunRecord;
use protocol::trial::{End, Outcome};
use protocol::{Stream, Verdict};

/// The shell's exit code for a program that it does not find.
pub(super) const NOT_FOUND: i32 = 127;

/// A task whose answers have run. Its texts have their values.
pub(crate) struct Rehearsed<'a> {
    pub wording: String,
    /// Right answers, beginning with the model answer.
    pub right: Vec<String>,
    /// The model answer with its placeholders, which show what it is about, and what replaces them.
    pub pattern: &'a str,
    pub values: &'a Values,
    pub model: &'a Outcome,
    pub mistakes: Vec<KnownMistake<'a>>,
    /// The state after doing nothing.
    pub idle: State,
    /// Whether something else acts while an answer runs.
    pub is_disturbed: bool,
}

/// A typical mistake, with its reply and its result.
pub(crate) struct KnownMistake<'a> {
    pub line: String,
    pub reply: String,
    pub outcome: &'a Outcome,
}

/// The verdict on a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ruling {
    pub kind: AnswerKind,
    /// What is wrong or still to do, with code between backticks; `None` for a right answer.
    pub miss: Option<String>,
    pub after: State,
}

/// What a line was. Only the last two count against the learner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerKind {
    Right,
    /// It has changed nothing, and was no try at the task: it has used another command, key or program.
    Look,
    /// It has asked a program for its help.
    Help,
    /// A typo, an unknown subcommand, an open quote or a missing program name, which has changed nothing.
    Slip,
    /// One of the drill's typical mistakes.
    Typical,
    Wrong,
}

impl Rehearsed<'_> {
    /// An answer is right if it leaves the same state as the model answer, and passes the check.
    ///
    /// # Errors
    /// If an outcome lacks the results of its scripts.
    pub fn judge(&self, line: &str, outcome: &Outcome) -> Result<Ruling, String> {
        let after = state_after(outcome)?;
        let is_unchanged = after.deviation(&self.idle).is_none();
        let Some(shortfall) = self.shortfall(outcome, is_unchanged)? else {
            return Ok(Ruling { kind: AnswerKind::Right, miss: None, after });
        };

        let (kind, reason) = match self.typical_mistake(line, outcome, is_unchanged) {
            Some(mistake) => (AnswerKind::Typical, mistake.reply.clone()),
            None if is_unchanged => self.classify_harmless(line, outcome, shortfall),
            None => (AnswerKind::Wrong, shortfall),
        };
        Ok(Ruling { kind, miss: Some(reason), after })
    }

    /// How an outcome falls short of the model's.
    fn shortfall(&self, outcome: &Outcome, is_unchanged: bool) -> Result<Option<String>, String> {
        let [_, check] = verdicts(outcome)?;
        let deviation = state_after(outcome)?.deviation(&state_after(self.model)?);

        Ok(match outcome.end {
            Some(End::Incomplete) => Some("The line is incomplete. Check its quotes and brackets.".to_owned()),
            Some(End::FullScreen) => Some(
                "That opens a full-screen program. A drill needs a command that does it all in one line.".to_owned(),
            ),
            Some(End::Exited(1..)) if is_unchanged && outcome.end != self.model.end && !self.is_disturbed => {
                Some("The command failed.".to_owned())
            }
            Some(End::Running) if is_unchanged && deviation.is_some() => {
                Some("The command keeps waiting. If it waits for input, put that into the line.".to_owned())
            }
            _ if is_unchanged && deviation.is_none() && check.reached && only_prints(outcome) => {
                Some("That only prints your own words. Ask the cluster instead.".to_owned())
            }
            _ => deviation.or_else(|| (!check.reached).then(|| check.says.clone())),
        })
    }

    /// The typical mistake that has both the result of a line and its distinguishing words.
    fn typical_mistake(&self, line: &str, outcome: &Outcome, is_unchanged: bool) -> Option<&KnownMistake<'_>> {
        let model = self.right.first()?;
        // Silence and errors have many causes, so they need every word.
        let is_telling = !printed(outcome, Stream::Out).is_empty();

        let is_alike = |mistake: &&KnownMistake<'_>| {
            let rehearsal = mistake.outcome;
            let is_same_output = [Stream::Out, Stream::Err]
                .iter()
                .all(|stream| printed(rehearsal, *stream) == printed(outcome, *stream));
            let is_same_result = rehearsal.end == outcome.end
                && rehearsal.verdicts == outcome.verdicts
                && (!is_unchanged || is_same_output);
            is_same_result && has_words_of_mistake(line, &mistake.line, model, is_telling)
        };
        self.mistakes.iter().find(is_alike)
    }

    /// The kind of a line that has changed nothing in the view, and what to say about it.
    fn classify_harmless(&self, line: &str, outcome: &Outcome, shortfall: String) -> (AnswerKind, String) {
        let typed = split_words(line);
        if typed.iter().any(|word| matches!(*word, "--help" | "-h" | "help" | "man")) {
            return (AnswerKind::Help, shortfall);
        }

        let slip = self.right.iter().find_map(|right| describe_slip(&typed, &split_words(right), outcome));
        if let Some(slip) = slip {
            return (AnswerKind::Slip, slip);
        }
        if let Some(sentence) = describe_unknown_subcommand(outcome) {
            return (AnswerKind::Slip, sentence);
        }

        let [own, model] = [outcome, self.model].map(|outcome| outcome.lines.open().unwrap_or_default());
        let uses_tool = typed.iter().any(|word| is_tool(word));
        let kind = match outcome.end {
            Some(End::Incomplete | End::FullScreen | End::Exited(NOT_FOUND)) => AnswerKind::Slip,
            Some(End::Exited(1..)) if uses_tool => AnswerKind::Wrong,
            Some(End::Running) if uses_tool && printed(outcome, Stream::Out).is_empty() => AnswerKind::Wrong,
            _ if is_try(line, self.pattern, |text| self.values.fill(text)) => AnswerKind::Wrong,
            _ if super::is_change_elsewhere(&own, &model) => AnswerKind::Wrong,
            _ => AnswerKind::Look,
        };

        if kind == AnswerKind::Look {
            return (kind, super::other_purpose(&own, &model).unwrap_or(shortfall));
        }
        match describe_difference(outcome, self.model, &self.wording).filter(|_| kind == AnswerKind::Wrong) {
            Some(difference) => (kind, format!("{difference} {shortfall}")),
            None => (kind, shortfall),
        }
    }
}

/// The commands that a line has run.
fn runs(outcome: &Outcome) -> Vec<RunRecord> {
    outcome.lines.open().unwrap_or_default().into_iter().flat_map(|line| line.runs).collect()
}

/// Whether a line has run nothing but `echo` and `printf`.
fn only_prints(outcome: &Outcome) -> bool {
    let runs = runs(outcome);
    !runs.is_empty() && runs.iter().all(|run| run.words.first().is_some_and(|name| name == "echo" || name == "printf"))
}

/// A sentence about the first subcommand in a line that its tool does not have.
fn describe_unknown_subcommand(outcome: &Outcome) -> Option<String> {
    runs(outcome).iter().find_map(|run| {
        let (program, arguments) = run.words.split_first().filter(|(program, _)| is_tool(program))?;
        let word = Flags::of(program, arguments)?.unknown_subcommand(arguments)?;
        Some(format!("`{program}` has no command `{word}` there."))
    })
}

/// The state that the first script of a trial has printed.
pub(crate) fn state_after(outcome: &Outcome) -> Result<State, String> {
    verdicts(outcome).map(|[view, _]| State::read(&view.says))
}

/// The results of a trial's two scripts.
pub(crate) fn verdicts(outcome: &Outcome) -> Result<&[Verdict; 2], String> {
    outcome.verdicts.as_slice().try_into().map_err(|_| "its scripts did not run".to_owned())
}

pub(super) fn printed(outcome: &Outcome, stream: Stream) -> String {
    outcome.console.iter().filter(|chunk| chunk.stream == stream).map(|chunk| &*chunk.text).collect()
}

pub(super) fn is_tool(word: &str) -> bool {
    TOOLS.contains(&word) || word == "etcdutl"
}

/// The words of a line, however it quotes them and joins options to their values.
pub(super) fn split_words(line: &str) -> Vec<&str> {
    let words = line.split([' ', '\t', '\n', '=', '\'', '"']).filter(|word| !word.is_empty());
    words.map(|word| if word == "k" { "kubectl" } else { word }).collect()
}

/// The words that only the first list has.
fn difference<'a>(first: &[&'a str], second: &[&str]) -> Vec<&'a str> {
    first.iter().copied().filter(|word| !second.contains(word)).collect()
}

/// Whether a line has the words that a mistake adds to the model, and lacks those that it drops. If there are none, or
/// the result is not telling, the line needs exactly the mistake's words.
fn has_words_of_mistake(line: &str, mistake: &str, model: &str, is_telling: bool) -> bool {
    let [line, mistake, model] = [line, mistake, model].map(split_words);
    let added = difference(&mistake, &model);
    let dropped = difference(&model, &mistake);

    if !is_telling || added.is_empty() && dropped.is_empty() {
        return difference(&line, &mistake).is_empty() && difference(&mistake, &line).is_empty();
    }
    added.iter().all(|word| line.contains(word)) && !dropped.iter().any(|word| line.contains(word))
}

/// A sentence about the one slip that separates the typed words from a right answer.
fn describe_slip(typed: &[&str], right: &[&str], outcome: &Outcome) -> Option<String> {
    match (&difference(typed, right)[..], &difference(right, typed)[..]) {
        ([], [program]) if is_tool(program) => Some(format!("A command begins with its program, here `{program}`.")),
        // With its space, a command of three letters is long enough for a slip.
        ([word], [intended]) if is_slip(&format!("{word} "), &format!("{intended} ")) => {
            // A word that works can be the correct name of something else.
            if outcome.end == Some(End::Running) || !printed(outcome, Stream::Out).is_empty() {
                return Some(format!("The task needs something other than `{word}`."));
            }
            Some(format!("Check the spelling of `{word}`."))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_recognized_by_the_words_that_make_it_one() {
        for (line, mistake, model, is_telling, expected) in [
            ("get 'a/port'", "get a/port", "get /a/port", false, true),
            ("get /a/prot", "get a/port", "get /a/port", false, false),
            ("true", "get /a/", "get /a/ --prefix", false, false),
            ("get /a/ prefix", "get /a/", "get /a/ --prefix", false, false),
            ("k get po", "kubectl get pods", "kubectl get pods -A", true, true),
            ("save --cacert=other", "save", "save --cacert ca", true, false),
            ("keepalive 7", "keep-alive --once 7", "keep-alive 7", true, false),
            ("put a hello", "put a hello you", "put a 'hello you'", true, false),
        ] {
            assert_eq!(has_words_of_mistake(line, mistake, model, is_telling), expected, "{line}");
        }
    }
}
