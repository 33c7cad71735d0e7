//! Shell patterns: `*`, `?`, `[…]`, and the groups of extended patterns. A backslash escapes the next character.

use crate::os::meter::{self, Work};
use sorted::{SortedMap, SortedSet};
use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;

/// Positions in a text. Even in a long text, a pattern usually reaches only few of them.
type Offsets = SortedSet<usize>;

/// One element of a pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Piece {
    Char(char),
    Any,
    Star,
    Set {
        negated: bool,
        items: Vec<(char, char)>,
        classes: Vec<String>,
    },
    /// `@( | )` and similar, with the character before the parenthesis.
    Group(char, Vec<Pattern>),
}

/// The maximum nesting depth of groups. Deeper parentheses are ordinary characters.
const MAX_DEPTH: u32 = 20;

/// A compiled pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pattern(Vec<Piece>);

/// Escapes every special character of a text.
pub fn escape(text: &str, out: &mut String) {
    for c in text.chars() {
        if matches!(c, '*' | '?' | '[' | ']' | '\\' | '!' | '^' | '-' | '(' | '|' | ')' | '&') {
            out.push('\\');
        }
        out.push(c);
    }
}

/// Undoes [`escape`].
pub fn unescape(pattern: &str) -> String {
    if !pattern.contains('\\') {
        return pattern.to_owned();
    }
    let mut out = String::with_capacity(pattern.len());
    let mut chars = pattern.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' => out.extend(chars.next()),
            c => out.push(c),
        }
    }
    out
}

/// Whether a text contains an unescaped special character.
pub fn is_pattern(pattern: &str) -> bool {
    let mut chars = pattern.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' => {
                chars.next();
            }
            '*' | '?' | '[' => return true,
            '@' | '+' | '!' if chars.as_str().starts_with('(') => return true,
            _ => {}
        }
    }
    false
}

impl Pattern {
    pub fn new(text: &str) -> Self {
        Self::with_groups(text, false)
    }

    /// Compiles a pattern, in which `groups` are special (`shopt -s extglob`).
    pub fn with_groups(text: &str, groups: bool) -> Self {
        let chars: Vec<char> = text.chars().collect();
        Self::parse(&chars, &mut 0, if groups { 0 } else { MAX_DEPTH }, false)
    }

    fn parse(chars: &[char], place: &mut usize, depth: u32, inner: bool) -> Self {
        let mut pieces = Vec::new();
        let mut at = *place;
        while let Some(c) = chars.get(at) {
            if inner && matches!(c, '|' | ')') {
                break;
            }
            at += 1;
            match c {
                '?' | '*' | '+' | '@' | '!' if depth < MAX_DEPTH && chars.get(at) == Some(&'(') => {
                    let mut all = Vec::new();
                    while matches!(chars.get(at), Some('(' | '|')) {
                        at += 1;
                        all.push(Self::parse(chars, &mut at, depth + 1, true));
                        // A parenthesis inside an alternative would begin another one.
                        if chars.get(at) != Some(&'|') {
                            break;
                        }
                    }
                    at += 1;
                    pieces.push(Piece::Group(*c, all));
                }
                '*' if pieces.last() == Some(&Piece::Star) => {}
                '*' => pieces.push(Piece::Star),
                '?' => pieces.push(Piece::Any),
                '\\' => {
                    pieces.push(Piece::Char(chars.get(at).copied().unwrap_or('\\')));
                    at += 1;
                }
                '[' => match set(chars, at) {
                    Some((piece, next)) => {
                        pieces.push(piece);
                        at = next;
                    }
                    None => pieces.push(Piece::Char('[')),
                },
                c => pieces.push(Piece::Char(*c)),
            }
        }
        *place = at;
        Self(pieces)
    }

    fn has_groups(&self) -> bool {
        self.0.iter().any(|piece| matches!(piece, Piece::Group(..)))
    }

    /// The offsets at which a match can end, if it begins at one of the offsets in `from`.
    fn ends(&self, subject: &Subject, from: &Offsets) -> Offsets {
        let text = subject.text;
        let mut from = from.clone();
        for piece in &self.0 {
            let Some(first) = from.first().copied() else { break };
            if meter::is_exceeded() {
                return Offsets::new();
            }
            from = match piece {
                Piece::Star => (first..=text.len()).collect(),
                Piece::Group(kind, all) => subject.group_ends(*kind, all, &from),
                piece => {
                    let taken = from.iter().filter(|at| text.get(**at).is_some_and(|c| piece.takes(*c)));
                    taken.map(|at| at + 1).collect()
                }
            };
            meter::count(Work::Scan, 1 + from.len());
        }
        from
    }

    /// The same from the start of the text.
    fn ends_of(&self, text: &[char]) -> Offsets {
        self.ends(&Subject::new(text), &Offsets::from([0]))
    }

    /// Whether the pattern matches the whole text.
    pub fn matches(&self, text: &str) -> bool {
        let chars: Vec<char> = text.chars().collect();
        self.matches_chars(&chars)
    }

    /// Like [`Pattern::matches`].
    pub fn matches_chars(&self, text: &[char]) -> bool {
        self.prefix(text, true) == Some(text.len())
    }

    /// The parts between the stars.
    fn parts(&self) -> impl DoubleEndedIterator<Item = &[Piece]> {
        self.0.split(|piece| matches!(piece, Piece::Star))
    }

    /// The end of the longest or shortest match at the start of `text`. Without groups, the time is at most the length of
    /// the pattern times that of the text.
    pub fn prefix(&self, text: &[char], longest: bool) -> Option<usize> {
        if self.has_groups() {
            let ends = self.ends_of(text);
            let end = if longest { ends.last() } else { ends.first() };
            return end.copied();
        }
        let mut parts = self.parts().peekable();
        let mut end = parts.next().filter(|first| begins(first, text))?.len();
        // The earliest place of each part leaves the most room for the others.
        while let Some(part) = parts.next() {
            end += search(part, &text[end..], longest && parts.peek().is_none())? + part.len();
        }
        Some(end)
    }

    /// The start of the longest or shortest match at the end of `text`.
    pub fn suffix(&self, text: &[char], longest: bool) -> Option<usize> {
        if self.has_groups() {
            let subject = Subject::new(text);
            let fits = |start: &usize| self.ends(&subject, &Offsets::from([*start])).contains(&text.len());
            return if longest { (0..=text.len()).find(fits) } else { (0..=text.len()).rev().find(fits) };
        }
        let mut parts = self.parts().rev().peekable();
        let last = parts.next()?;
        let mut start = text.len().checked_sub(last.len()).filter(|start| begins(last, &text[*start..]))?;
        while let Some(part) = parts.next() {
            start = search(part, &text[..start], !longest || parts.peek().is_some())?;
        }
        Some(start)
    }

    /// The first match that is not empty, and as long as possible.
    pub fn find(&self, text: &[char]) -> Option<Range<usize>> {
        let at = |start: usize| Some(start..start + self.prefix(&text[start..], true).filter(|length| *length > 0)?);
        if self.has_groups() {
            return (0..text.len()).find_map(at);
        }
        // If the other parts do not follow the first place of the first part, they follow no later one either.
        at(search(self.parts().next()?, text, false)?)
    }
}

/// Whether a text begins with a part of a pattern that has no star and no group.
fn begins(part: &[Piece], text: &[char]) -> bool {
    let taken = part.iter().zip(text).take_while(|(piece, c)| piece.takes(**c)).count();
    meter::count(Work::Scan, 1 + taken);
    taken == part.len()
}

/// The first or the last place of such a part in a text.
fn search(part: &[Piece], text: &[char], last: bool) -> Option<usize> {
    let mut starts = 0..=text.len().checked_sub(part.len())?;
    let fits = |start: &usize| meter::is_exceeded() || begins(part, &text[*start..]);
    if last { starts.rfind(fits) } else { starts.find(fits) }
}

impl Piece {
    fn takes(&self, c: char) -> bool {
        match self {
            Piece::Char(own) => *own == c,
            Piece::Any => true,
            Piece::Star | Piece::Group(..) => false,
            Piece::Set { negated, items, classes } => {
                let inside = items.iter().any(|(low, high)| (*low..=*high).contains(&c))
                    || classes.iter().any(|class| in_class(class, c));
                inside != *negated
            }
        }
    }
}

/// A text, and what is known about the groups of a pattern in it.
struct Subject<'a> {
    text: &'a [char],
    /// Where the alternatives of a `!( )` can end, by their address and the start. Without this, nested ones would take
    /// exponential time.
    known: RefCell<SortedMap<(*const Pattern, usize), Rc<Offsets>>>,
}

impl<'a> Subject<'a> {
    fn new(text: &'a [char]) -> Self {
        Self { text, known: RefCell::default() }
    }

    /// [`Pattern::ends`] for one of several patterns.
    fn ends(&self, all: &[Pattern], from: &Offsets) -> Offsets {
        let mut ends = Offsets::new();
        for one in all {
            ends.extend(one.ends(self, from).iter().copied());
        }
        ends
    }

    /// The same from a single start.
    fn ends_from(&self, all: &[Pattern], start: usize) -> Rc<Offsets> {
        let key = (all.as_ptr(), start);
        if let Some(ends) = self.known.borrow().get(&key) {
            return ends.clone();
        }
        let ends = Rc::new(self.ends(all, &Offsets::from([start])));
        self.known.borrow_mut().insert(key, ends.clone());
        ends
    }

    /// [`Pattern::ends`] for a group.
    fn group_ends(&self, kind: char, all: &[Pattern], from: &Offsets) -> Offsets {
        if kind == '!' {
            return self.other_ends(all, from);
        }
        let mut ends = self.ends(all, from);
        let mut latest = if matches!(kind, '*' | '+') { ends.clone() } else { Offsets::new() };
        while !latest.is_empty() {
            latest = self.ends(all, &latest).iter().copied().filter(|at| ends.insert(*at)).collect();
        }
        if matches!(kind, '*' | '?') {
            ends.extend(from.iter().copied());
        }
        ends
    }

    /// Where a text can end that begins at one of the offsets in `from` and matches none of the patterns.
    fn other_ends(&self, all: &[Pattern], from: &Offsets) -> Offsets {
        let Some(first) = from.first().copied() else { return Offsets::new() };
        let mut excluded = (*self.ends_from(all, first)).clone();
        // A later start can only add what the earlier ones exclude, which is usually little.
        for start in from.iter().copied().skip(1) {
            if excluded.last().is_none_or(|last| *last < start) {
                break;
            }
            let ends = self.ends_from(all, start);
            excluded.retain(|at| *at < start || ends.contains(at));
        }
        (first..=self.text.len()).filter(|at| !excluded.contains(at)).collect()
    }
}

/// Whether a character belongs to a POSIX class such as `alpha`.
pub fn in_class(class: &str, c: char) -> bool {
    match class {
        "alpha" => c.is_alphabetic(),
        "digit" => c.is_ascii_digit(),
        "alnum" => c.is_alphanumeric(),
        "upper" => c.is_uppercase(),
        "lower" => c.is_lowercase(),
        "space" => c.is_whitespace(),
        "blank" => c == ' ' || c == '\t',
        "word" => c == '_' || c.is_alphanumeric(),
        "punct" => c.is_ascii_punctuation(),
        "xdigit" => c.is_ascii_hexdigit(),
        "cntrl" => c.is_control(),
        "print" => !c.is_control(),
        "graph" => !c.is_control() && !c.is_whitespace(),
        _ => false,
    }
}

/// Parses a bracket expression from the character after its `[`. Returns it with its end.
fn set(chars: &[char], mut at: usize) -> Option<(Piece, usize)> {
    let negated = matches!(chars.get(at), Some('!' | '^'));
    at += usize::from(negated);
    let first = at;
    let (mut items, mut classes) = (Vec::new(), Vec::new());
    loop {
        let c = *chars.get(at)?;
        if c == ']' && at > first {
            return Some((Piece::Set { negated, items, classes }, at + 1));
        }
        if c == '[' && chars.get(at + 1) == Some(&':') {
            let rest = &chars[at + 2..];
            let end = rest.windows(2).position(|pair| pair == [':', ']'])?;
            classes.push(rest[..end].iter().collect());
            at += end + 4;
            continue;
        }
        let (low, next) = member(chars, at)?;
        at = next;
        if chars.get(at) == Some(&'-') && chars.get(at + 1).is_some_and(|c| *c != ']') {
            let (high, next) = member(chars, at + 1)?;
            at = next;
            items.push((low, high));
        } else {
            items.push((low, low));
        }
    }
}

fn member(chars: &[char], at: usize) -> Option<(char, usize)> {
    match chars.get(at)? {
        '\\' => Some((*chars.get(at + 1)?, at + 2)),
        c => Some((*c, at + 1)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All words with up to this many letters.
    fn words(letters: &str, most: u32) -> Vec<String> {
        let Some(fewer) = most.checked_sub(1) else { return vec![String::new()] };
        let longer = |word: String| letters.chars().map(move |letter| format!("{word}{letter}"));
        words(letters, fewer).into_iter().flat_map(longer).chain([String::new()]).collect()
    }

    #[test]
    fn the_search_for_parts_agrees_with_the_matcher_for_groups() {
        for source in words("ab*?", 4) {
            let patterns = [Pattern::new(&source), Pattern::with_groups(&format!("@({source})"), true)];
            for text in words("ab", 4) {
                let text: Vec<char> = text.chars().collect();
                let [plain, grouped] = patterns.each_ref().map(|one| {
                    ([false, true].map(|long| (one.prefix(&text, long), one.suffix(&text, long))), one.find(&text))
                });
                assert_eq!(plain, grouped, "{source} in {text:?}");
            }
        }
    }
}
