//! Go's parser accepts some forms that YAML 1.2 forbids. They are rewritten where the parser used here stops.

use saphyr_parser::{Parser, ScanError};

/// The most forms that [`strict`] rewrites. It parses the text again for each.
const REPAIRS_MAX: usize = 100;

/// The text with all such forms rewritten; `None` if it has another problem.
pub(crate) fn strict(mut text: String) -> Option<String> {
    for _ in 0..REPAIRS_MAX {
        let Some(error) = first_error(&text) else { return Some(text) };
        text = repaired(&text, error.info(), error.marker().line(), error.marker().col())?;
    }
    None
}

fn first_error(text: &str) -> Option<ScanError> {
    Parser::new_from_str(text).find_map(Result::err)
}

/// Whether a text ends between brackets or quotes.
fn is_unclosed(text: &str) -> bool {
    // A value keeps the parser from stumbling over a comma or a colon at the end instead.
    let error = first_error(&format!("{text}{:256}x", ""));
    error.is_some_and(|error| ["flow", "bracket", "quoted scalar"].iter().any(|place| error.info().contains(place)))
}

/// The text without the problem that the parser reports at a line, from one, and a column, from zero. `None` if Go
/// refuses it, too.
pub(crate) fn repaired(text: &str, problem: &str, line: usize, column: usize) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(line.checked_sub(1)?).map(str::len).sum();
    let (before, rest) = text.split_at(start);
    let (own, after) = rest.split_at(rest.find('\n').unwrap_or(rest.len()));
    let fixed = if problem == "invalid indentation in quoted scalar" {
        // The position is that of the opening quote.
        let (at, quote) = own.char_indices().nth(column)?;
        let end = start + at + 1 + closing(rest.get(at + 1..)?, quote)?;
        let indented = text[start + at..end].replace('\n', &format!("\n{:1$}", "", column + 1));
        return Some([&text[..start + at], &indented, &text[end..]].concat());
    } else if problem.ends_with("unknown escape character") {
        // The position is that of the opening quote. Go also knows `\'`.
        let (at, quote) = own.char_indices().nth(column).filter(|(_, letter)| *letter == '"')?;
        let end = start + at + 1 + closing(rest.get(at + 1..)?, quote)?;
        let pieces: Vec<_> = text[start + at..end].split("\\\\").map(|piece| piece.replace("\\'", "'")).collect();
        let fixed = [&text[..start + at], &pieces.join("\\\\"), &text[end..]].concat();
        return (fixed != text).then_some(fixed);
    } else if problem.starts_with("plain scalar cannot start with '-'") {
        let (at, _) = own.char_indices().nth(column)?;
        [&own[..at], "'-'", own[at..].strip_prefix('-')?].concat()
    } else if problem.ends_with("unknown anchor") {
        // For Go, a colon ends the name of an alias.
        let (at, _) = own.char_indices().nth(column)?;
        let name = own[at..].split(char::is_whitespace).next()?.strip_suffix(':')?;
        [&own[..at], name, " ", &own[at + name.len()..]].concat()
    } else if problem.contains("tab") && is_unclosed(before) {
        // Between brackets or quotes, tabs can indent.
        let content = own.trim_start_matches([' ', '\t']);
        format!("{:1$}{content}", "", own.len() - content.len())
    } else if problem.starts_with("invalid indentation") {
        // Inside of brackets, indentation has no meaning.
        let depth = before.lines().map(|line| line.len() - line.trim_start_matches([' ', '-']).len()).max()?;
        format!("{:1$}{own}", "", depth.min(256) + 1)
    } else if problem.starts_with("comments must be separated") {
        let (at, _) = own.char_indices().skip(column).find(|(_, letter)| *letter == '#')?;
        [&own[..at], " ", &own[at..]].concat()
    } else {
        return None;
    };
    (fixed != own).then(|| [before, &fixed, after].concat())
}

/// Where a quoted text ends.
fn closing(text: &str, quote: char) -> Option<usize> {
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        let is_escape =
            if quote == '"' { letter == '\\' } else { letter == quote && text[at + 1..].starts_with(quote) };
        if is_escape {
            letters.next();
        } else if letter == quote {
            return Some(at);
        }
    }
    None
}
