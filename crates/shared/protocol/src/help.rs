//! Help with a command line: tips about mistakes, and what each word does. None of this is an input.

use crate::{TerminalId, Why};
use serde::{Deserialize, Serialize};

/// What the page asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Whether to send [`Answer::Tips`] for the lines that are typed in terminals. A new driver sends none.
    Tips(bool),
    /// The tips for the line of the latest [`crate::trial::Trial`]. [`Answer::Tips`] follows even if there are none.
    TipsOfTrial,
    /// What each word of a line or a script does; answered by [`Answer::Words`] with the same `id`.
    Words { id: u64, line: String },
}

/// What the world sends in return.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    Tips(LineTips),
    Words { id: u64, words: Vec<Word> },
}

/// The tips for one typed line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineTips {
    pub terminal: TerminalId,
    /// How often its first line has been typed there again since. Lines inside `ssh` have no command of their own, so
    /// the page finds a line by its text and this number.
    pub repeats: u32,
    /// The text as typed, which can have several lines.
    pub line: String,
    pub tips: Vec<Tip>,
}

/// The cause of a mistake.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tip {
    /// One or two sentences, with code in backticks.
    pub text: String,
    pub place: Option<Place>,
    /// The corrected line.
    pub command: Option<String>,
    /// A line that defines an alias, after which the typed line works as it is.
    pub alias: Option<String>,
    /// The whole chain of causes, if the text is taken from an answer of `why`.
    pub explanation: Option<Why>,
    /// The slug of the note that teaches this.
    pub note: Option<String>,
    /// A question in words, for the search of the site.
    pub search: Option<String>,
    /// The objects that the line has printed as Protobuf, and that the page can show as YAML.
    pub binaries: Vec<crate::writes::KeyVersion>,
}

/// Where a mistake is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Place {
    /// A range of bytes in the typed line.
    Word { start: u32, end: u32 },
    /// A line of a file, counted from 1, with its text. The path of the standard input is `-`.
    File { path: String, line: u32, text: String },
}

/// A word of a command line, or a flag together with its value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Word {
    /// As typed, with its quotes.
    pub text: String,
    pub role: Role,
    /// What it does, with code in backticks.
    pub meaning: String,
    /// Whether it is the first word on a line of the script.
    pub starts_line: bool,
}

/// The part that a [`Word`] plays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    Program,
    Subcommand,
    Flag,
    Argument,
    /// The shell reads it, and no program sees it: a pipe, a redirection, a keyword or an assignment.
    Shell,
    /// No declaration describes it.
    Unknown,
}
