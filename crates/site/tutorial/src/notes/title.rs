//! Separates the title of a file from its text.

use super::header::Header;
use super::spans::{self, Span};

/// The most characters of a title.
const TITLE_MAX: usize = 200;

/// A file without its front matter, and without the heading that it begins with.
pub(super) struct Titled<'a> {
    pub words: String,
    pub body: &'a str,
    /// The line of the file at which the body begins.
    pub first_line: usize,
}

/// The heading with which a file begins, or else the title in its front matter, or else its name.
pub fn title(path: &str, text: &str) -> String {
    // A table of contents needs the titles of hundreds of files.
    split(path, &lesson::unix_text(&text[..text.floor_char_boundary(2_000)])).words
}

pub(super) fn split<'a>(path: &str, text: &'a str) -> Titled<'a> {
    let name = path.rsplit('/').next().unwrap_or(path);
    if super::intake::is_manifest(path) {
        return Titled { words: name.to_owned(), body: text, first_line: 1 };
    }

    let header = Header::split(text).filter(|(header, _)| header.has_keys());
    let (header, after_front) = header.unwrap_or((Header::default(), text));
    let (heading, body) = first_heading(after_front).unwrap_or((String::new(), after_front));
    let declared = header.value("title").unwrap_or_default();
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);

    let words = [&heading, declared, stem].into_iter().find(|words| !words.is_empty());
    let first_line = 1 + text[..text.len() - body.len()].matches('\n').count();
    Titled { words: words.unwrap_or(name).chars().take(TITLE_MAX).collect(), body, first_line }
}

/// The words of the heading with which a text begins, and the text after it.
fn first_heading(text: &str) -> Option<(String, &str)> {
    let text = text.trim_start();
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    let (second, after_second) = rest.split_once('\n').unwrap_or((rest, ""));

    let (heading, body) = if line.starts_with('#') && line.trim_start_matches('#').starts_with(' ') {
        (line.to_owned(), rest)
    } else if second.starts_with("==") && second.trim_end().chars().all(|c| c == '=') {
        (format!("# {line}"), after_second)
    } else {
        return None;
    };

    let mut words = String::new();
    for (_, span) in spans::of_markdown(&heading, 1) {
        if let Span::Text(text) | Span::Code(text) = span {
            words += &text;
        }
    }
    Some((words.trim().to_owned(), body)).filter(|(words, _)| !words.is_empty())
}
