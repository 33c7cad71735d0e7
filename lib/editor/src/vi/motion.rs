//! Cursor motions, as functions of the text alone (`:help motion.txt`).

use crate::{Place, Text};

/// The class of the character at a position: 0 for blanks and the end of a line.
fn class(text: &Text, at: Place, big: bool) -> u8 {
    match text.char_at(at) {
        None | Some(' ' | '\t') => 0,
        Some(c) if big || c.is_alphanumeric() || c == '_' => 2,
        Some(_) => 1,
    }
}

/// The result of a step through the text.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Moved {
    Within,
    /// At or after the end of a line.
    Over,
    /// At the end of the text.
    Stuck,
}

fn forward(text: &Text, at: &mut Place) -> Moved {
    let width = text.width(at.line);
    if at.col < width {
        at.col += 1;
        if at.col < width { Moved::Within } else { Moved::Over }
    } else if at.line < text.last() {
        *at = Place::new(at.line + 1, 0);
        Moved::Over
    } else {
        Moved::Stuck
    }
}

fn back(text: &Text, at: &mut Place) -> bool {
    if at.col > 0 {
        at.col -= 1;
    } else if at.line > 0 {
        *at = Place::new(at.line - 1, text.width(at.line - 1));
    } else {
        return false;
    }
    true
}

fn is_empty_line(text: &Text, at: Place) -> bool {
    at.col == 0 && text.line(at.line).is_empty()
}

/// `w` and `W`. For an operator, the last word ends with its line.
pub fn word(text: &Text, mut at: Place, count: usize, big: bool, for_operator: bool) -> Option<Place> {
    for left in (0..count).rev() {
        let stops = for_operator && left == 0;
        let begun = class(text, at, big);
        let on_last = at.line == text.last();
        let moved = forward(text, &mut at);
        if moved == Moved::Stuck || moved == Moved::Over && on_last {
            return for_operator.then_some(at);
        }
        if moved == Moved::Over && stops {
            return Some(at);
        }
        while begun != 0 && class(text, at, big) == begun {
            let moved = forward(text, &mut at);
            if moved == Moved::Stuck || moved == Moved::Over && stops {
                return Some(at);
            }
        }
        while class(text, at, big) == 0 && !is_empty_line(text, at) {
            let on_last = at.line == text.last();
            let moved = forward(text, &mut at);
            if moved == Moved::Stuck || moved == Moved::Over && on_last {
                return Some(at);
            }
        }
    }
    Some(at)
}

/// `b` and `B`.
pub fn word_back(text: &Text, mut at: Place, count: usize, big: bool) -> Option<Place> {
    for _ in 0..count {
        if !back(text, &mut at) {
            return None;
        }
        while class(text, at, big) == 0 && !is_empty_line(text, at) {
            if !back(text, &mut at) {
                return Some(at);
            }
        }
        let here = class(text, at, big);
        while here != 0 && at.col > 0 && class(text, Place::new(at.line, at.col - 1), big) == here {
            at.col -= 1;
        }
    }
    Some(at)
}

/// `e` and `E`. With `stay`, the last character of a word counts as its end already (`cw`).
pub fn word_end(text: &Text, mut at: Place, count: usize, big: bool, stay: bool) -> Option<Place> {
    for turn in 0..count {
        if !(stay && turn == 0) && forward(text, &mut at) == Moved::Stuck {
            return None;
        }
        while class(text, at, big) == 0 {
            if forward(text, &mut at) == Moved::Stuck {
                return None;
            }
        }
        let here = class(text, at, big);
        while class(text, Place::new(at.line, at.col + 1), big) == here {
            at.col += 1;
        }
    }
    Some(at)
}

/// `ge` and `gE`.
pub fn word_end_back(text: &Text, mut at: Place, count: usize, big: bool) -> Option<Place> {
    for _ in 0..count {
        let here = class(text, at, big);
        if !back(text, &mut at) {
            return None;
        }
        while here != 0 && class(text, at, big) == here {
            if !back(text, &mut at) {
                return Some(at);
            }
        }
        while class(text, at, big) == 0 && !is_empty_line(text, at) {
            if !back(text, &mut at) {
                return Some(at);
            }
        }
    }
    Some(at)
}

/// `}` and `{`: to the next blank line.
pub fn paragraph(text: &Text, at: Place, count: usize, down: bool) -> Place {
    let mut line = at.line;
    for _ in 0..count {
        let step =
            |line: usize| if down { Some(line + 1).filter(|line| *line < text.len()) } else { line.checked_sub(1) };
        let mut seen = false;
        loop {
            seen |= !text.line(line).is_empty();
            match step(line) {
                Some(next) => line = next,
                None if down => return text.end(),
                None => return Place::default(),
            }
            if seen && text.line(line).is_empty() {
                break;
            }
        }
    }
    Place::new(line, 0)
}

/// `f`, `F`, `t` and `T`.
pub fn find(text: &Text, at: Place, count: usize, kind: char, wanted: char, again: bool) -> Option<Place> {
    let chars: Vec<char> = text.line(at.line).chars().collect();
    let until = kind.eq_ignore_ascii_case(&'t');
    // A repeated `t` continues after the character in front of which the cursor is.
    let skip = usize::from(until && again && count == 1);
    let col = if kind.is_lowercase() {
        let found = (at.col + 1 + skip..chars.len()).filter(|col| chars[*col] == wanted).nth(count - 1)?;
        found - usize::from(until)
    } else {
        let found = (0..at.col.saturating_sub(skip)).rev().filter(|col| chars[*col] == wanted).nth(count - 1)?;
        found + usize::from(until)
    };
    Some(Place::new(at.line, col))
}

const PAIRS: [(char, char); 3] = [('(', ')'), ('[', ']'), ('{', '}')];

/// `%`: finds the bracket that matches the one at the cursor or the next one in the line.
pub fn partner(text: &Text, at: Place) -> Option<Place> {
    let is_bracket = |c: char| PAIRS.iter().any(|(open, close)| c == *open || c == *close);
    let (col, here) = text.line(at.line).chars().enumerate().skip(at.col).find(|(_, c)| is_bracket(*c))?;
    let (open, close) = *PAIRS.iter().find(|(open, close)| here == *open || here == *close)?;
    enclosing(text, Place::new(at.line, col), open, close, here == open, 1)
}

/// Finds the bracket that closes (or opens) the innermost pair around a position, excluding the position itself.
pub fn enclosing(text: &Text, mut at: Place, open: char, close: char, down: bool, count: usize) -> Option<Place> {
    let (deeper, wanted) = if down { (open, close) } else { (close, open) };
    let mut depth = count;
    let mut chars: Vec<char> = text.line(at.line).chars().collect();
    loop {
        let next = if down { Some(at.col + 1).filter(|col| *col < chars.len()) } else { at.col.checked_sub(1) };
        match next {
            Some(col) => at.col = col,
            None => {
                at.line =
                    if down { Some(at.line + 1).filter(|line| *line < text.len())? } else { at.line.checked_sub(1)? };
                chars = text.line(at.line).chars().collect();
                at.col = if down { 0 } else { chars.len().saturating_sub(1) };
            }
        }
        match chars.get(at.col) {
            Some(c) if *c == wanted => depth -= 1,
            Some(c) if *c == deeper => depth += 1,
            _ => {}
        }
        if depth == 0 {
            return Some(at);
        }
    }
}

/// A text object: its first and last character, and whether it consists of whole lines.
pub type Object = (Place, Place, bool);

/// The text object for `i` or `a` and a letter (`:help text-objects`).
pub fn object(text: &Text, at: Place, around: bool, kind: char, count: usize) -> Option<Object> {
    match kind {
        'w' | 'W' => Some(word_object(text, at, around, kind == 'W', count)),
        '"' | '\'' | '`' => quoted(text, at, around, kind),
        'p' => Some(paragraph_object(text, at.line, around, count)),
        _ => {
            let (open, close) = match kind {
                '(' | ')' | 'b' => PAIRS[0],
                '[' | ']' => PAIRS[1],
                '{' | '}' | 'B' => PAIRS[2],
                '<' | '>' => ('<', '>'),
                _ => return None,
            };
            bracketed(text, at, around, (open, close), count)
        }
    }
}

fn word_object(text: &Text, at: Place, around: bool, big: bool, count: usize) -> Object {
    let width = text.width(at.line);
    let class = |col| class(text, Place::new(at.line, col), big);
    let stretch = |mut col: usize| {
        let here = class(col);
        while col + 1 < width && class(col + 1) == here {
            col += 1;
        }
        col
    };
    let mut from = at.col;
    while from > 0 && class(from - 1) == class(at.col) {
        from -= 1;
    }
    let mut to = stretch(at.col);
    let begun_blank = class(at.col) == 0;
    for turn in 0..count {
        if turn > 0 && to + 1 < width {
            to = stretch(to + 1);
        }
        // A word includes the blanks after it, and blanks include the next word.
        if around && to + 1 < width && (class(to) == 0 || class(to + 1) == 0) {
            to = stretch(to + 1);
        }
    }
    // If there are no blanks after it, a word includes those before it, unless they are the line's indent.
    if around && !begun_blank && class(to) != 0 {
        let blanks = (0..from).rev().take_while(|col| class(*col) == 0).count();
        if blanks < from {
            from -= blanks;
        }
    }
    (Place::new(at.line, from), Place::new(at.line, to), false)
}

fn quoted(text: &Text, at: Place, around: bool, quote: char) -> Option<Object> {
    let chars: Vec<char> = text.line(at.line).chars().collect();
    let is_quote = |col: &usize| chars[*col] == quote && (*col == 0 || chars[*col - 1] != '\\');
    let quotes: Vec<usize> = (0..chars.len()).filter(is_quote).collect();
    let [mut from, mut to] = *quotes.as_chunks().0.iter().find(|[_, close]| *close >= at.col)?;
    if around {
        let blanks = chars[to + 1..].iter().take_while(|c| c.is_whitespace()).count();
        to += blanks;
        if blanks == 0 {
            from -= chars[..from].iter().rev().take_while(|c| c.is_whitespace()).count();
        }
    } else {
        (from, to) = (from + 1, to - 1);
    }
    Some((Place::new(at.line, from), Place::new(at.line, to), false))
}

fn bracketed(text: &Text, at: Place, around: bool, (open, close): (char, char), count: usize) -> Option<Object> {
    let here = text.char_at(at);
    let from = match here == Some(open) && count == 1 {
        true => at,
        false => enclosing(text, at, open, close, false, count - usize::from(here == Some(open)))
            .or_else(|| next_of(text, at, open))?,
    };
    let to = enclosing(text, from, open, close, true, 1)?;
    if around {
        return Some((from, to, false));
    }
    let mut first = Place::new(from.line, from.col + 1);
    if first.col >= text.width(first.line) && first.line < to.line {
        first = Place::new(first.line + 1, 0);
    }
    // If the closing bracket is alone in its line, the object consists of whole lines.
    if to.line > first.line && first.col == 0 && text.line(to.line).chars().take(to.col).all(char::is_whitespace) {
        return Some((first, Place::new(to.line - 1, 0), true));
    }
    match to.col.checked_sub(1) {
        Some(col) => Some((first, Place::new(to.line, col), false)),
        None => Some((first, Place::new(to.line - 1, text.width(to.line - 1).saturating_sub(1)), false)),
    }
}

/// The next position of a character.
fn next_of(text: &Text, at: Place, wanted: char) -> Option<Place> {
    (at.line..text.len()).find_map(|line| {
        let skipped = if line == at.line { at.col } else { 0 };
        let found = text.line(line).chars().enumerate().skip(skipped).find(|(_, c)| *c == wanted);
        found.map(|(col, _)| Place::new(line, col))
    })
}

fn paragraph_object(text: &Text, line: usize, around: bool, count: usize) -> Object {
    let blank = |line: usize| text.line(line).trim().is_empty();
    let stretch = |mut line: usize| {
        while line < text.last() && blank(line + 1) == blank(line) {
            line += 1;
        }
        line
    };
    let mut from = line;
    while from > 0 && blank(from - 1) == blank(line) {
        from -= 1;
    }
    let mut to = stretch(line);
    for _ in 1..if around { 2 * count } else { count } {
        if to < text.last() {
            to = stretch(to + 1);
        }
    }
    (Place::new(from, 0), Place::new(to, 0), true)
}
