//! The line range of a command (`:help cmdline-ranges`).

use super::{Done, Vi};
use crate::Place;

/// The line numbers before a command, from 0 on; `-1` is the position before the first line.
#[derive(Debug, Default)]
pub(super) struct Range(pub Vec<isize>);

impl Range {
    /// The first and last line; the current line if there is no range.
    pub fn lines(&self, current: usize) -> (usize, usize) {
        let last = self.0.last().map_or(current, |line| line.max(&0).unsigned_abs());
        let first = self.0.iter().rev().nth(1).map_or(last, |line| line.max(&0).unsigned_abs());
        (first.min(last), last.max(first))
    }
}

/// Splits a text at a separator that is not escaped with a backslash or inside brackets. Removes the backslash from
/// escaped separators.
pub(super) fn cut(text: &str, separator: char) -> (String, Option<&str>) {
    let mut part = String::new();
    let mut chars = text.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '\\' => match chars.next() {
                Some((_, next)) if next == separator => part.push(next),
                Some((_, next)) => part.extend(['\\', next]),
                None => part.push('\\'),
            },
            c if c == separator => return (part, Some(&text[at + c.len_utf8()..])),
            c => part.push(c),
        }
    }
    (part, None)
}

impl Vi {
    /// Parses the range at the beginning of a command, and returns the rest.
    pub(super) fn range<'a>(&mut self, text: &'a str) -> Done<(Range, &'a str)> {
        let mut rest = text.trim_start_matches([' ', ':', '\t']);
        let mut range = Range::default();
        if let Some(after) = rest.strip_prefix('%') {
            return Ok((Range(vec![0, self.text.last() as isize]), after.trim_start()));
        }
        let mut current = self.cursor.line;
        loop {
            let (line, after) = self.address(rest, current)?;
            let after = after.trim_start();
            let is_separated = after.starts_with([',', ';']);
            if line.is_some() || is_separated || !range.0.is_empty() {
                range.0.push(line.unwrap_or(current as isize));
            }
            if line.is_some_and(|line| line >= self.text.len() as isize) {
                return Err(self.complain("E16: Invalid range"));
            }
            if !is_separated {
                return Ok((range, after));
            }
            if after.starts_with(';') {
                current = line.unwrap_or(0).max(0).unsigned_abs();
            }
            rest = after[1..].trim_start();
        }
    }

    fn address<'a>(&mut self, text: &'a str, current: usize) -> Done<(Option<isize>, &'a str)> {
        let mut rest = text;
        let mut line = None;
        match text.chars().next() {
            Some('.') => (line, rest) = (Some(current as isize), &text[1..]),
            Some('$') => (line, rest) = (Some(self.text.last() as isize), &text[1..]),
            Some('0'..='9') => {
                let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
                let number = text[..end].parse::<isize>().unwrap_or(isize::MAX / 2);
                (line, rest) = (Some(number - 1), &text[end..]);
            }
            Some('\'') => {
                let name = text[1..].chars().next().unwrap_or(' ');
                let Some(place) = self.mark_of(name) else { return Err(self.complain("E20: Mark not set")) };
                (line, rest) = (Some(place.line as isize), &text[1 + name.len_utf8()..]);
            }
            Some(kind @ ('/' | '?')) => {
                let (pattern, after) = cut(&text[1..], kind);
                let from = match kind {
                    '/' => Place::new(current, self.text.width(current)),
                    _ => Place::new(current, 0),
                };
                if !pattern.is_empty() {
                    self.searched = Some((pattern, kind == '/'));
                }
                let found = self.search("", from, kind == '/')?;
                self.message.clear();
                (line, rest) = (Some(found.line as isize), after.unwrap_or(""));
            }
            _ => {}
        }
        // `+3`, `-`, `.+1-2`
        while let Some(sign) = rest.trim_start().chars().next().filter(|c| matches!(c, '+' | '-')) {
            let digits = &rest.trim_start()[1..];
            let end = digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len());
            let by = if end == 0 { 1 } else { digits[..end].parse::<isize>().unwrap_or(isize::MAX / 4) };
            let from = line.unwrap_or(current as isize);
            line = Some(if sign == '+' { from.saturating_add(by) } else { (from - by).max(-1) });
            rest = &digits[end..];
        }
        Ok((line, rest))
    }
}
