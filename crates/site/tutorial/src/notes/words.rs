//! The words of a command as they are written, with their places.

use std::ops::Range;
use std::sync::OnceLock;

/// The most bytes of a placeholder.
const PLACEHOLDER_MAX: usize = 60;

/// A word with its quotes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Word<'a> {
    pub text: &'a str,
    /// The byte at which it ends in the command.
    pub end: usize,
}

/// Splits a command at the white space outside quotes and placeholders.
pub(super) fn words(command: &str) -> impl Iterator<Item = Word<'_>> {
    let mut position = 0;
    std::iter::from_fn(move || {
        let mut rest = command[position..].trim_start();
        while let Some(next_line) = rest.strip_prefix("\\\n") {
            rest = next_line.trim_start();
        }

        let text = &rest[..word_length(rest)];
        position = command.len() - rest.len() + text.len();
        (!text.is_empty()).then_some(Word { text, end: position })
    })
}

fn word_length(text: &str) -> usize {
    let mut quote = None;
    let mut skipped_until = 0;
    for (at, c) in text.char_indices() {
        match (quote, c) {
            _ if at < skipped_until => {}
            (None, '\\') if text[at + 1..].starts_with('\n') => return at,
            (None | Some('"'), '\\') => skipped_until = at + 2,
            (Some(open), _) if open == c => quote = None,
            (Some(_), _) => {}
            (None, '\'' | '"') => quote = Some(c),
            (None, '<') => skipped_until = at + bracketed(&text[at..], '>').unwrap_or(0),
            (None, _) if c.is_whitespace() => return at,
            (None, _) => {}
        }
    }
    text.len()
}

/// The length of the placeholder with which a text begins, including its brackets.
fn bracketed(text: &str, close: char) -> Option<usize> {
    let is_part = |c: char| c.is_alphanumeric() || " -_/|.:".contains(c);
    let (at, end) = text.char_indices().skip(1).take(PLACEHOLDER_MAX).find(|(_, c)| !is_part(*c))?;
    let name = &text[1..at];
    (end == close && name.starts_with(char::is_alphabetic) && !name.ends_with(' ')).then_some(at + 1)
}

/// The bytes of the first thing in a command that the reader has to replace: `<pod>`, `[pod]`, `{pod}` or `POD_NAME`.
pub fn placeholder(command: &str) -> Option<Range<usize>> {
    let mut before = ' ';
    for (at, c) in command.char_indices() {
        let begins_value = " =/:".contains(before);
        let length = match c {
            '<' if before != '<' => bracketed(&command[at..], '>'),
            '[' if begins_value => bracketed(&command[at..], ']'),
            '{' if begins_value => bracketed(&command[at..], '}'),
            'A'..='Z' if begins_value => name_in_capitals(&command[at..]),
            _ => None,
        };
        if let Some(length) = length {
            return Some(at..at + length);
        }
        before = c;
    }
    None
}

/// The length of a word such as `NAME` or `POD_NAME`. Other words in capitals are variables, methods and the like.
fn name_in_capitals(text: &str) -> Option<usize> {
    const NOUNS: &str =
        "CONTAINER DEPLOYMENT FILE FILENAME IMAGE KEY NAME NAMESPACE NODE POD PODNAME SERVICE TYPE VALUE";

    let length = text.find(|c: char| !c.is_ascii_uppercase() && c != '_' && c != '-').unwrap_or(text.len());
    let is_whole = text[length..].chars().next().is_none_or(char::is_whitespace);
    (is_whole && is_among(text[..length].rsplit(['_', '-']).next()?, NOUNS)).then_some(length)
}

/// Whether a list with spaces has a word. A long list that many words are looked up in should be a `Vocabulary`.
pub fn is_among(word: &str, list: &str) -> bool {
    list.as_bytes().split(|byte| *byte == b' ').any(|other| other == word.as_bytes())
}

/// A list of words with spaces between them, which is sorted at its first use.
pub(super) struct Vocabulary {
    list: &'static str,
    sorted: OnceLock<Vec<&'static str>>,
}

impl Vocabulary {
    pub const fn new(list: &'static str) -> Self {
        Self { list, sorted: OnceLock::new() }
    }

    pub fn has(&self, word: &str) -> bool {
        let sorted = self.sorted.get_or_init(|| {
            let mut words: Vec<&str> = self.list.split(' ').collect();
            words.sort_unstable();
            words
        });
        sorted.binary_search(&word).is_ok()
    }
}
