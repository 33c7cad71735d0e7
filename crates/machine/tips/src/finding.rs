//! What a rule returns, and helpers for its wording.

use protocol::Why;
use protocol::help::{Place, Tip};
use std::ops::Range;

/// The most names in a sentence.
const LISTED_MAX: usize = 8;

/// A cause, before it becomes a tip.
#[derive(Clone)]
pub struct Finding {
    pub text: String,
    /// The wrong word, or a part of it. It determines the place, unless the rule has set one.
    pub word: Option<String>,
    pub place: Option<Place>,
    /// A line that has worked in a fork, or the `why` that prints the explanation.
    pub command: Option<String>,
    /// See [`Tip::alias`].
    pub alias: Option<String>,
    pub explanation: Option<Why>,
    /// The slug of the note that teaches this.
    pub note: Option<String>,
    /// See [`Tip::search`].
    pub search: Option<String>,
}

/// A [`Finding`] with a formatted text.
macro_rules! say {
    ($($format:tt)*) => {
        $crate::finding::Finding::new(format_args!($($format)*))
    };
}
pub(crate) use say;

impl Finding {
    pub fn new(text: std::fmt::Arguments<'_>) -> Self {
        Self {
            text: text.to_string(),
            word: None,
            place: None,
            command: None,
            alias: None,
            explanation: None,
            note: None,
            search: None,
        }
    }

    /// Links to the note with this slug.
    pub fn see(self, slug: &str) -> Self {
        Self { note: Some(slug.to_owned()), ..self }
    }

    /// Like [`Finding::see`], unless it has a note already.
    pub fn or_see(self, slug: &str) -> Self {
        if self.note.is_some() { self } else { self.see(slug) }
    }

    pub fn at(self, word: &str) -> Self {
        Self { word: Some(word.to_owned()), ..self }
    }

    /// Points at bytes of the line.
    pub fn at_span(self, span: Range<usize>) -> Self {
        Self { place: Some(Place::Word { start: span.start as u32, end: span.end as u32 }), ..self }
    }
}

impl From<Finding> for Tip {
    fn from(Finding { text, place, command, alias, explanation, note, search, .. }: Finding) -> Self {
        Self { text, place, command, alias, explanation, note, search, binaries: Vec::new() }
    }
}

/// Names as code, such as "`a`, `b` and `c`".
pub fn listed(names: &[impl AsRef<str>], conjunction: &str) -> String {
    let mut names: Vec<String> = names.iter().map(|name| format!("`{}`", name.as_ref())).collect();
    if names.len() > LISTED_MAX {
        let more = names.split_off(LISTED_MAX - 1).len();
        names.push(format!("{more} more"));
    }

    match names.pop() {
        None => "none".to_owned(),
        Some(last) if names.is_empty() => last,
        Some(last) => format!("{} {conjunction} {last}", names.join(", ")),
    }
}

/// Whether a word is in a list that spaces separate.
pub fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|item| item == word)
}

/// The name that `typed` is a misspelling of.
pub fn closest<'a>(typed: &str, names: &'a [impl AsRef<str>]) -> Option<&'a str> {
    shell::spelling::closest(typed, names.iter().map(AsRef::as_ref))
}

pub fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// The item of an iterator that has exactly one.
pub fn only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|_| items.next().is_none())
}
