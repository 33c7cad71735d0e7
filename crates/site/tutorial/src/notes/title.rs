//! Separates the title of a file from its text.

use super::header::Header;
use super::library::{folder_of, name_of};
use super::order::is_index;
use super::spans::{self, Span};
use std::ops::Range;

/// The most characters of a title.
const TITLE_MAX: usize = 200;
/// The most bytes in which a title is looked for. A table of contents needs those of hundreds of files.
const BEGINNING_MAX: usize = 4_000;

/// A file without its front matter, and without the heading that it begins with.
pub(super) struct Titled {
    pub words: String,
    pub body: String,
    /// The line of the file at which the body begins.
    pub first_line: usize,
}

/// The heading with which a text begins.
struct Heading {
    words: String,
    /// The bytes of its lines.
    place: Range<usize>,
}

/// The heading with which a file begins, or else the title in its front matter, or else its name.
pub fn title(path: &str, text: &str) -> String {
    declared(path, text).unwrap_or_else(|| from_name(path))
}

/// The title that a file gives itself, if any.
pub(super) fn declared(path: &str, text: &str) -> Option<String> {
    if super::intake::is_manifest(path) {
        return None;
    }
    let text = lesson::unix_text(&text[..text.floor_char_boundary(BEGINNING_MAX)]);
    let (header, body) = without_header(&text);
    let heading = first_heading(body).map(|heading| heading.words);
    let in_header = header.value("title").filter(|title| !title.is_empty()).map(str::to_owned);

    // A generator would put the header's title into such a heading.
    let is_template = heading.as_ref().is_some_and(|words| words.contains("{{"));
    let words = if is_template { in_header.or(heading) } else { heading.or(in_header) };
    Some(words?.chars().take(TITLE_MAX).collect())
}

fn from_name(path: &str) -> String {
    let name = name_of(path);
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    match name_of(folder_of(path)) {
        _ if super::intake::is_manifest(path) || stem.is_empty() => name,
        folder if is_index(path) && !folder.is_empty() => folder,
        _ => stem,
    }
    .to_owned()
}

pub(super) fn split(path: &str, text: &str) -> Titled {
    let words = title(path, text);
    if super::intake::is_manifest(path) {
        return Titled { words, body: text.to_owned(), first_line: 1 };
    }

    let (_, after_header) = without_header(text);
    let first_line = 1 + text[..text.len() - after_header.len()].matches('\n').count();
    let mut body = after_header.to_owned();
    if let Some(Heading { place, .. }) = first_heading(after_header) {
        // The lines below it keep their numbers.
        let line_breaks = "\n".repeat(body[place.clone()].matches('\n').count());
        body.replace_range(place, &line_breaks);
    }
    Titled { words, body, first_line }
}

fn without_header(text: &str) -> (Header<'_>, &str) {
    Header::split(text).filter(|(header, _)| header.has_keys()).unwrap_or((Header::default(), text))
}

/// The heading with which a text begins, or which only has a logo, badges and rules above it.
fn first_heading(text: &str) -> Option<Heading> {
    let mut lines = text.split_inclusive('\n').peekable();
    let mut start = 0;
    while let Some(line) = lines.next().filter(|_| start < BEGINNING_MAX) {
        let bare = line.trim();
        let underline = lines.peek().filter(|next| next.starts_with("==") && next.trim_end().chars().all(|c| c == '='));

        let has_hashes = bare.starts_with('#') && bare.trim_start_matches('#').starts_with(' ');
        let is_html = bare.starts_with("<h1") && bare.ends_with("</h1>");

        let (markdown, length) = if has_hashes || is_html {
            (bare.to_owned(), line.len())
        } else if let Some(underline) = underline.filter(|_| !bare.is_empty()) {
            (format!("# {bare}"), line.len() + underline.len())
        } else if is_decoration(bare) {
            start += line.len();
            continue;
        } else {
            return None;
        };
        let words = words_of(&markdown);
        return (!words.is_empty()).then_some(Heading { words, place: start..start + length });
    }
    None
}

/// Whether a line has no words: it is empty, a rule, or only has tags and pictures.
fn is_decoration(line: &str) -> bool {
    line.chars().all(|c| c == '-') || line.starts_with(['<', '!', '[']) && words_of(line).is_empty()
}

fn words_of(markdown: &str) -> String {
    let mut words = String::new();
    for (_, span) in spans::of_markdown(markdown, 1, false) {
        if let Span::Text(text) | Span::Code(text) = span {
            words += &text;
        }
    }
    words.trim().to_owned()
}
