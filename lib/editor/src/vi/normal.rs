//! Normal mode commands and operators.

use super::motion::{self};
use super::{COUNT_MAX, Done, Mode, Shape, Stop, Vi};
use crate::{Files, Place, key};

/// The keys of a command, read one by one.
pub(super) struct Keys<'a>(pub std::slice::Iter<'a, char>);

impl Keys<'_> {
    pub fn next(&mut self) -> Done<char> {
        self.0.next().copied().ok_or(Stop::More)
    }

    /// Reads an optional count, and the key after it.
    pub fn count(&mut self) -> Done<(Option<usize>, char)> {
        let mut count = None;
        loop {
            match (self.next()?, count) {
                (digit @ '0'..='9', _) if digit != '0' || count.is_some() => {
                    let digit = digit as usize - '0' as usize;
                    count = Some((count.unwrap_or(0) * 10 + digit).min(COUNT_MAX));
                }
                (key, _) => return Ok((count, key)),
            }
        }
    }
}

/// The target of a motion, and the text that it covers for an operator.
#[derive(Clone, Copy)]
pub(super) struct Motion {
    pub to: Place,
    pub covers: Covers,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Covers {
    /// The character at the target is excluded.
    Before,
    Through,
    Lines,
}

impl Vi {
    pub(super) fn normal(&mut self, keys: &[char], files: &dyn Files) -> Done {
        let mut keys = Keys(keys.iter());
        let (mut count, mut key) = keys.count()?;
        while key == '"' {
            self.register = Some(keys.next()?);
            let (more, next) = keys.count()?;
            (count, key) = (more.or(count), next);
        }
        if let Some(motion) = self.motion(key, count, &mut keys, None)? {
            self.go(key, motion);
            return Ok(());
        }
        let n = count.unwrap_or(1);
        match key {
            'd' | 'c' | 'y' | '<' | '>' | '=' | '!' => return self.operator(key, count, &mut keys),
            'g' => return self.with_g(count, &mut keys, files),
            'x' | key::DELETE => self.rewrite("dl", count),
            'X' => self.rewrite("dh", count),
            'D' => self.rewrite("d$", count),
            'C' => self.rewrite("c$", count),
            's' => self.rewrite("cl", count),
            'S' => self.rewrite("cc", count),
            'Y' => self.rewrite("yy", count),
            'i' | 'a' | 'I' | 'A' | 'o' | 'O' | key::INSERT => {
                self.changes = true;
                let how = if key == key::INSERT { 'i' } else { key };
                self.begin_insertion(n, how.encode_utf8(&mut [0; 4]));
            }
            'R' => {
                self.changes = true;
                self.begin_insertion(n, "R");
            }
            'p' | 'P' => self.put(key == 'p', n, false)?,
            'r' => {
                let with = keys.next()?;
                self.replace_chars(n, with)?;
            }
            'J' => self.join(self.cursor.line, n.max(2), true)?,
            '~' => {
                let to = (self.cursor.col + n).min(self.text.width(self.cursor.line));
                self.switch_case(self.cursor, Place::new(self.cursor.line, to), '~');
                self.move_to(Place::new(self.cursor.line, to));
                self.changes = true;
            }
            'u' => self.travel(true, n)?,
            '\x12' => self.travel(false, n)?,
            '.' => self.repeat(count, files)?,
            'v' | 'V' | '\x16' => {
                self.anchor = self.cursor;
                self.mode = Mode::Visual(shape_of(key));
            }
            ':' => {
                let range = count.map_or(String::new(), |count| format!(".,.+{}", count - 1));
                self.begin_line(':', &range);
            }
            '/' | '?' => self.begin_line(key, ""),
            'm' => {
                let name = keys.next()?;
                self.text.mark(name, self.cursor);
            }
            'q' => self.record(&mut keys)?,
            '@' => {
                let name = keys.next()?;
                self.run_macro(name, n, files)?;
            }
            'Z' => match keys.next()? {
                'Z' => return self.ex("x", files),
                'Q' => return self.ex("q!", files),
                _ => return Err(Stop::Fail),
            },
            'z' => {
                let row = match keys.next()? {
                    't' | key::ENTER => 0,
                    'b' | '-' => self.rows.saturating_sub(1),
                    'z' | '.' => self.rows / 2,
                    _ => return Err(Stop::Fail),
                };
                self.top = self.cursor.line.saturating_sub(row);
            }
            '&' => return self.ex("s", files),
            // Ctrl-A and Ctrl-X increment and decrement a number.
            '\x01' | '\x18' => self.add(if key == '\x01' { n as i64 } else { -(n as i64) })?,
            // Ctrl-E and Ctrl-Y scroll by a line.
            '\x05' => {
                self.top = (self.top + n).min(self.text.last());
                self.cursor.line = self.cursor.line.max(self.top);
            }
            '\x19' => {
                self.top = self.top.saturating_sub(n);
                self.cursor.line = self.cursor.line.min(self.top + self.rows.saturating_sub(1));
            }
            // Ctrl-G, Ctrl-L and Ctrl-Z.
            '\x07' => self.say_where(),
            '\x0c' => {}
            '\x1a' => self.say("There is no way to suspend a program here; use :! to run a command"),
            '\x17' => {
                keys.next()?;
                return Err(self.complain("E36: This editor has one window"));
            }
            _ => return Err(Stop::Fail),
        }
        Ok(())
    }

    fn with_g(&mut self, count: Option<usize>, keys: &mut Keys<'_>, files: &dyn Files) -> Done {
        match keys.next()? {
            'q' | 'w' => self.operator('q', count, keys),
            kind @ ('u' | 'U' | '~' | '?') => self.operator(kind, count, keys),
            'J' => self.join(self.cursor.line, count.unwrap_or(2).max(2), false),
            'p' => self.put(true, count.unwrap_or(1), true),
            'P' => self.put(false, count.unwrap_or(1), true),
            'v' => {
                let Some((from, to, shape)) = self.last_visual else { return Err(Stop::Fail) };
                self.anchor = from;
                self.mode = Mode::Visual(shape);
                self.move_to(to);
                Ok(())
            }
            'i' => {
                if let Some(place) = self.text.marked('^') {
                    self.move_to(place);
                    self.cursor = place;
                }
                self.changes = true;
                self.begin_insertion(count.unwrap_or(1), "i");
                Ok(())
            }
            '&' => self.ex("%s//~/&", files),
            _ => Err(Stop::Fail),
        }
    }

    /// Moves the cursor.
    pub(super) fn go(&mut self, key: char, motion: Motion) {
        if matches!(key, 'G' | 'n' | 'N' | '*' | '#' | '%' | '{' | '}' | '\'' | '`' | 'H' | 'L' | 'M') {
            self.text.mark('\'', self.cursor);
        }
        let kept = self.column;
        self.cursor = motion.to;
        self.keep_inside();
        self.column = match key {
            '$' | key::END => usize::MAX,
            'j' | 'k' | key::UP | key::DOWN | '\n' | '\x0e' | '\x10' => kept,
            _ => self.cursor.col,
        };
    }

    /// The motion for a key, if it is one. Some motions differ after an operator.
    pub(super) fn motion(
        &mut self,
        key: char,
        count: Option<usize>,
        keys: &mut Keys<'_>,
        operator: Option<char>,
    ) -> Done<Option<Motion>> {
        use Covers::{Before, Lines, Through};
        let (text, at, n) = (&self.text, self.cursor, count.unwrap_or(1));
        let (last, width) = (text.last(), text.width(at.line));
        let beyond = usize::from(!matches!(self.mode, Mode::Visual(_)));
        let row = |line: usize| Place::new(line, self.column.min(text.width(line).saturating_sub(beyond)));
        let first = |line: usize| Place::new(line.min(last), text.indent(line.min(last)));
        let some = |to: Option<Place>, covers| to.map(|to| Some(Motion { to, covers })).ok_or(Stop::Fail);
        let edge =
            if operator.is_some() || matches!(self.mode, Mode::Visual(_)) { width } else { width.saturating_sub(1) };
        match key {
            'h' | key::LEFT | key::BACKSPACE | '\x08' => {
                some((at.col > 0).then(|| Place::new(at.line, at.col.saturating_sub(n))), Before)
            }
            'l' | key::RIGHT | ' ' => {
                some((at.col < edge).then(|| Place::new(at.line, (at.col + n).min(edge))), Before)
            }
            'j' | key::DOWN | '\n' | '\x0e' => some((at.line < last).then(|| row((at.line + n).min(last))), Lines),
            'k' | key::UP | '\x10' => some((at.line > 0).then(|| row(at.line.saturating_sub(n))), Lines),
            '+' | key::ENTER => some((at.line < last).then(|| first(at.line + n)), Lines),
            '-' => some((at.line > 0).then(|| first(at.line.saturating_sub(n))), Lines),
            '_' => some(Some(first(at.line + n - 1)), Lines),
            '0' | key::HOME => some(Some(Place::new(at.line, 0)), Before),
            '^' => some(Some(first(at.line)), Before),
            '$' | key::END => {
                let line = (at.line + n - 1).min(last);
                some(Some(Place::new(line, text.width(line).saturating_sub(beyond))), Through)
            }
            '|' => some(Some(Place::new(at.line, (n - 1).min(edge))), Before),
            // `cw` on a word does not include the blanks after it.
            'w' | 'W' if operator == Some('c') && text.char_at(at).is_some_and(|c| !c.is_whitespace()) => {
                some(motion::word_end(text, at, n, key == 'W', true).or(Some(text.end())), Through)
            }
            'w' | 'W' => some(motion::word(text, at, n, key == 'W', operator.is_some()), Before),
            'b' | 'B' => some(motion::word_back(text, at, n, key == 'B'), Before),
            'e' | 'E' => some(motion::word_end(text, at, n, key == 'E', false).or(Some(text.end())), Through),
            '{' | '}' => some(Some(motion::paragraph(text, at, n, key == '}')), Before),
            'G' => some(Some(first(count.map_or(last, |line| line.saturating_sub(1)))), Lines),
            'H' => some(Some(first((self.top + n - 1).min(self.top + self.rows - 1))), Lines),
            'M' => some(Some(first((self.top + (self.rows - 1) / 2).min((self.top + last) / 2))), Lines),
            'L' => some(Some(first((self.top + self.rows).saturating_sub(n).min(last))), Lines),
            '%' => match count {
                Some(percent) => {
                    some(Some(first((percent.min(100) * text.len()).div_ceil(100).saturating_sub(1))), Lines)
                }
                None => some(motion::partner(text, at), Through),
            },
            'f' | 'F' | 't' | 'T' => {
                let wanted = keys.next()?;
                self.found = Some((key, wanted));
                let covers = if key.is_lowercase() { Through } else { Before };
                some(motion::find(&self.text, at, n, key, wanted, false), covers)
            }
            ';' | ',' => {
                let Some((kind, wanted)) = self.found else { return Err(Stop::Fail) };
                let turned = if kind.is_lowercase() { kind.to_ascii_uppercase() } else { kind.to_ascii_lowercase() };
                let kind = if key == ';' { kind } else { turned };
                some(motion::find(text, at, n, kind, wanted, true), if kind.is_lowercase() { Through } else { Before })
            }
            '\'' | '`' => {
                let name = keys.next()?;
                let name = if name == '`' { '\'' } else { name };
                let Some(place) = self.mark_of(name) else { return Err(self.complain("E20: Mark not set")) };
                let place = Place::new(place.line.min(last), place.col);
                if key == '`' { some(Some(place), Before) } else { some(Some(first(place.line)), Lines) }
            }
            'n' | 'N' => {
                let Some((_, down)) = self.searched.clone() else {
                    return Err(self.complain("E35: No previous regular expression"));
                };
                let mut to = at;
                for _ in 0..n {
                    to = self.search("", to, down == (key == 'n'))?;
                }
                some(Some(to), Before)
            }
            '*' | '#' => {
                let Some(word) = self.word_here() else {
                    return Err(self.complain("E348: No string under cursor"));
                };
                self.searched = Some((format!("\\<{word}\\>"), key == '*'));
                self.history.push(('/', format!("\\<{word}\\>")));
                let to = self.search("", at, key == '*')?;
                some(Some(to), Before)
            }
            // After an operator or in a selection, the pattern is a part of the command.
            '/' | '?' if operator.is_some() || self.mode != Mode::Normal => {
                let mut pattern = String::new();
                loop {
                    match keys.next()? {
                        key::ENTER => break,
                        key::BACKSPACE => drop(pattern.pop()),
                        c => pattern.push(c),
                    }
                }
                let to = self.search_for(key, &pattern)?;
                some(Some(to), Before)
            }
            // Half and whole screens: Ctrl-D, Ctrl-U, Ctrl-F, Ctrl-B.
            '\x04' | '\x15' | '\x06' | '\x02' | key::PAGE_DOWN | key::PAGE_UP => {
                let half = matches!(key, '\x04' | '\x15');
                let lines = if half { count.unwrap_or(self.rows / 2).max(1) } else { n * (self.rows.max(3) - 2) };
                let down = matches!(key, '\x04' | '\x06' | key::PAGE_DOWN);
                let (line, top) = match down {
                    true => ((at.line + lines).min(last), (self.top + lines).min(last)),
                    false => (at.line.saturating_sub(lines), self.top.saturating_sub(lines)),
                };
                let to = first(line);
                if operator.is_none() {
                    self.top = top;
                }
                some((to.line != at.line).then_some(to), Lines)
            }
            'g' => {
                let mut ahead = Keys(keys.0.clone());
                let motion = match ahead.next()? {
                    'g' => some(Some(first(count.map_or(0, |line| line.saturating_sub(1)))), Lines),
                    'e' | 'E' => some(motion::word_end_back(text, at, n, false), Through),
                    'j' => some((at.line < last).then(|| row((at.line + n).min(last))), Lines),
                    'k' => some((at.line > 0).then(|| row(at.line.saturating_sub(n))), Lines),
                    '_' => {
                        let col = text.line(at.line).trim_end().chars().count().saturating_sub(1);
                        some(Some(Place::new(at.line, col)), Through)
                    }
                    _ => return Ok(None),
                };
                *keys = ahead;
                motion
            }
            _ => Ok(None),
        }
    }

    pub(super) fn mark_of(&self, name: char) -> Option<Place> {
        match (name, self.last_visual) {
            ('<', Some((from, to, _))) => Some(from.min(to)),
            ('>', Some((from, to, _))) => Some(from.max(to)),
            _ => self.text.marked(name),
        }
    }

    pub(super) fn word_here(&self) -> Option<String> {
        let is_word = |c: &char| c.is_alphanumeric() || *c == '_';
        let chars: Vec<char> = self.text.line(self.cursor.line).chars().collect();
        let at = (self.cursor.col..chars.len()).find(|at| is_word(&chars[*at]))?;
        let from = at - chars[..at].iter().rev().take_while(|c| is_word(c)).count();
        Some(chars[from..].iter().take_while(|c| is_word(c)).collect())
    }

    /// Undo and redo.
    pub(super) fn travel(&mut self, back: bool, steps: usize) -> Done {
        self.text.settle(self.cursor);
        for _ in 0..steps {
            let before = self.text.len();
            match self.text.undo(back) {
                Some(place) => {
                    self.report(before);
                    self.move_to(place);
                }
                None => {
                    self.say(if back { "Already at oldest change" } else { "Already at newest change" });
                    break;
                }
            }
        }
        Ok(())
    }

    /// `.`
    fn repeat(&mut self, count: Option<usize>, files: &dyn Files) -> Done {
        let mut keys = self.repeated.clone();
        if let Some(count) = count {
            let old = keys.iter().take_while(|key| key.is_ascii_digit()).count();
            keys.splice(..old, count.to_string().chars());
        }
        // In a selection, a motion that had no effect has none again, and the rest still runs.
        let selects = matches!(keys.first(), Some('v' | 'V' | '\x16'));
        let was_lenient = std::mem::replace(&mut self.lenient, selects);
        let well = self.replay(&keys, files);
        self.lenient = was_lenient;
        self.changes = false;
        if well { Ok(()) } else { Err(Stop::Fail) }
    }

    fn record(&mut self, keys: &mut Keys<'_>) -> Done {
        if let Some((name, mut keys)) = self.macro_into.take() {
            // The `q` that ends the recording is not a part of it.
            keys.pop();
            self.registers.retain(|(other, _)| *other != name);
            let text = keys.into_iter().collect();
            self.registers.push((name, super::Register { text, shape: Shape::Chars }));
        } else {
            let name = keys.next()?;
            self.macro_into = Some((name, Vec::new()));
        }
        Ok(())
    }

    pub(super) fn run_macro(&mut self, name: char, count: usize, files: &dyn Files) -> Done {
        let name = if name == '@' { self.last_macro } else { name };
        self.last_macro = name;
        let Some(register) = self.register_of(Some(name)) else { return Err(Stop::Fail) };
        let keys: Vec<char> = register.text.chars().map(|c| if c == '\n' { key::ENTER } else { c }).collect();
        for _ in 0..count {
            if !self.replay(&keys, files) {
                return Err(Stop::Fail);
            }
        }
        Ok(())
    }

    pub(super) fn say_where(&mut self) {
        let (line, count) = (self.cursor.line + 1, self.text.len());
        let changed = if self.text.is_changed() { " [Modified]" } else { "" };
        let name = if self.name.is_empty() { "[No Name]" } else { &self.name };
        self.say(format!("\"{name}\"{changed} {count} lines --{}%--", line * 100 / count));
    }
}

pub(super) fn shape_of(key: char) -> Shape {
    match key {
        'v' => Shape::Chars,
        'V' => Shape::Lines,
        _ => Shape::Block,
    }
}
