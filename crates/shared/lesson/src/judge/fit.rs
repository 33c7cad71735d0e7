//! How a call of the learner relates to a call of the solution, and the words for their difference.

use super::call::{Call, file_name};
use protocol::record::{LineRecord, RunRecord};

/// The most characters of a learner's word in a reply.
const WORD_MAX: usize = 60;
/// The exit codes of a command that `timeout`, Ctrl-C or a kill has ended, or whose reader has seen enough.
const CUT_SHORT: [i32; 4] = [124, 130, 137, 141];
const NUMBERS: [&str; 11] = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Fit {
    /// It makes the same request.
    Same,
    /// It may be another way to the same result.
    Possible,
    /// It differs, which explains a goal that is not reached. If the goal is reached, it was another way.
    Differs(String),
    /// It goes against what the task says, even if the check and the output are satisfied.
    Contradicts(String),
    Unrelated,
}

impl Fit {
    /// A difference, which contradicts the task if that is certain.
    pub fn differing(sentence: String, is_certain: bool) -> Self {
        if is_certain { Self::Contradicts(sentence) } else { Self::Differs(sentence) }
    }

    pub fn difference(&self) -> Option<&str> {
        if let Self::Differs(sentence) | Self::Contradicts(sentence) = self { Some(sentence) } else { None }
    }
}

/// A call of the learner, with what is recorded about it.
pub(super) struct Deed<'a> {
    pub call: Call,
    pub run: &'a RunRecord,
    /// Whether its line has a program such as `grep`, which may have changed its output.
    pub is_filtered: bool,
    pub line: &'a LineRecord,
}

impl Deed<'_> {
    /// Whether a command of its line has a program, or a file, with this name.
    pub fn line_has(&self, name: &str) -> bool {
        let mut words = self.line.runs.iter().flat_map(|run| &run.words);
        words.any(|word| file_name(word.rsplit('=').next().unwrap_or(word)) == name)
    }
}

/// Whether a command has ended with an error. It is none if `grep` finds nothing.
pub(super) fn has_failed(run: &RunRecord) -> bool {
    let has_found_nothing = run.exit_code == Some(1) && run.words.first().is_some_and(|program| program == "grep");
    run.exit_code.is_some_and(is_failure) && !has_found_nothing
}

pub(super) fn is_failure(exit_code: i32) -> bool {
    exit_code != 0 && !CUT_SHORT.contains(&exit_code)
}

/// What a task says, as far as that decides which differences matter.
pub(super) struct Brief {
    /// Its title and text, in lower case.
    wording: String,
    /// Whether no check looks at the result, so that the requests are all that counts.
    pub is_about_requests: bool,
}

impl Brief {
    pub fn new(wording: &str, is_about_requests: bool) -> Self {
        Self { wording: wording.to_lowercase(), is_about_requests }
    }

    /// Whether the task has a value as a whole word. A small number may be spelled out.
    pub fn names(&self, value: &str) -> bool {
        let number = value.parse::<usize>().ok().and_then(|number| NUMBERS.get(number));
        self.has_word(&value.to_lowercase()) || number.is_some_and(|word| self.has_word(word))
    }

    /// Whether the task has a text in lower case, even inside a word.
    pub fn mentions(&self, text: &str) -> bool {
        self.wording.contains(text)
    }

    fn has_word(&self, word: &str) -> bool {
        let is_whole = |(start, _): (usize, &str)| {
            !self.wording[..start].ends_with(char::is_alphanumeric)
                && !self.wording[start + word.len()..].starts_with(char::is_alphanumeric)
        };
        !word.is_empty() && self.wording.match_indices(word).any(is_whole)
    }

    /// A sentence that begins with `lead`. It keeps the wanted value secret if finding that is part of the task.
    pub fn contrast(&self, lead: &str, own: &str, wanted: &str) -> String {
        if self.names(wanted) {
            format!("{lead} {}, not {}.", code(own), code(wanted))
        } else {
            format!("{lead} {}, but the task needs another one.", code(own))
        }
    }

    /// Compares the users as whom two requests are made. An empty name stands for the usual one.
    pub fn compare_users(&self, own: &str, wanted: &str) -> Option<Fit> {
        let sentence = match (own, wanted) {
            _ if own == wanted || wanted.is_empty() || super::call::is_variable(wanted) => return None,
            ("", _) if self.names(wanted) => format!("You did not make the request as {}.", code(wanted)),
            ("", _) => "Your request names no user.".to_owned(),
            _ => self.contrast("You made the request as the user", own, wanted),
        };
        Some(Fit::differing(sentence, self.names(wanted)))
    }
}

/// A word between backticks.
pub(super) fn code(word: &str) -> String {
    let shown: String = word.chars().take(WORD_MAX).map(|c| if c == '`' || c.is_control() { ' ' } else { c }).collect();
    match word.chars().count() {
        0 => "`\"\"`".to_owned(),
        count if count > WORD_MAX => format!("`{shown}…`"),
        _ => format!("`{shown}`"),
    }
}
