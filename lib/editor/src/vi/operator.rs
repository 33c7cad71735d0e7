//! Operators, and the commands based on them.

use super::motion::{self, Object};
use super::normal::{Covers, Keys, Motion};
use super::{COUNT_MAX, Done, Shape, Stop, Vi};
use crate::{Place, key};

impl Vi {
    /// Runs commands that are abbreviations of others.
    pub(super) fn rewrite(&mut self, keys: &str, count: Option<usize>) {
        let mut chars = keys.chars();
        let (operator, rest) = (chars.next().unwrap_or('d'), chars.as_str().chars().collect::<Vec<_>>());
        // An empty line has no text to delete, but `s` still starts to insert.
        if self.operator(operator, count, &mut Keys(rest.iter())).is_err() && operator == 'c' {
            self.changes = true;
            self.begin_insertion(1, "");
        }
    }

    /// Runs an operator with the motion or text object after it.
    pub(super) fn operator(&mut self, operator: char, count: Option<usize>, keys: &mut Keys<'_>) -> Done {
        let (more, key) = keys.count()?;
        let count = match (count, more) {
            (None, None) => None,
            (one, other) => Some((one.unwrap_or(1) * other.unwrap_or(1)).min(COUNT_MAX)),
        };
        let n = count.unwrap_or(1);
        let at = self.cursor;
        // `gUU` and `gUgU` apply to lines, like `dd`.
        let with_g = matches!(operator, 'q' | 'u' | 'U' | '~' | '?');
        let doubled = key == operator || with_g && key == 'g' && keys.0.clone().next() == Some(&operator);
        if key == 'g' && keys.0.clone().next() == Some(&'n') {
            keys.next()?;
            let (from, to) = self.next_match()?;
            return self.operate(operator, from, to, Shape::Chars);
        }
        let (from, to, shape) = if doubled {
            if n > 1 && at.line == self.text.last() {
                return Err(Stop::Fail);
            }
            (at, Place::new((at.line + n - 1).min(self.text.last()), 0), Shape::Lines)
        } else if matches!(key, 'i' | 'a') {
            let kind = keys.next()?;
            let object = motion::object(&self.text, at, key == 'a', kind, n);
            let Some((from, last, is_lines)): Option<Object> = object else { return Err(Stop::Fail) };
            // An empty pair of quotes or brackets has no content, but `ci"` still inserts there.
            let to = if last < from { from } else { Place::new(last.line, last.col + 1) };
            (from, to, if is_lines { Shape::Lines } else { Shape::Chars })
        } else {
            let Some(motion) = self.motion(key, count, keys, Some(operator))? else { return Err(Stop::Fail) };
            self.covered(at, motion)
        };
        self.operate(operator, from, to, shape)
    }

    /// `gn`: the match at the cursor, or the next one.
    pub(super) fn next_match(&mut self) -> Done<(Place, Place)> {
        let pattern = self.pattern("")?;
        let at = self.cursor;
        let byte = self.text.byte(at);
        let here = pattern.all(self.text.line(at.line)).into_iter().find(|(from, to)| (*from..*to).contains(&byte));
        let (line, (from, to)) = match here {
            Some(here) => (at.line, here),
            None => {
                let next = self.search("", at, true)?;
                let byte = self.text.byte(next);
                let found = pattern.find(self.text.line(next.line), byte).and_then(|groups| groups[0]);
                (next.line, found.ok_or(Stop::Fail)?)
            }
        };
        Ok((Place::new(line, self.text.column(line, from)), Place::new(line, self.text.column(line, to))))
    }

    /// The text between the cursor and the target of a motion, with the two exceptions in `:help exclusive`.
    pub(super) fn covered(&self, at: Place, motion: Motion) -> (Place, Place, Shape) {
        let (from, mut to) = (at.min(motion.to), at.max(motion.to));
        match motion.covers {
            Covers::Lines => (from, to, Shape::Lines),
            Covers::Through => {
                to.col += usize::from(self.text.width(to.line) > 0);
                (from, to, Shape::Chars)
            }
            Covers::Before if to.col == 0 && to.line > from.line => {
                let to = Place::new(to.line - 1, self.text.width(to.line - 1));
                let blank = self.text.line(from.line).chars().take(from.col).all(char::is_whitespace);
                (from, to, if blank { Shape::Lines } else { Shape::Chars })
            }
            Covers::Before => (from, to, Shape::Chars),
        }
    }

    /// Applies an operator to a range of text; `to` is after its last character.
    pub(super) fn operate(&mut self, operator: char, from: Place, to: Place, shape: Shape) -> Done {
        let lines = to.line - from.line + 1;
        if operator != 'y' {
            self.changes = true;
        }
        match operator {
            '<' | '>' => {
                self.shift(from.line, to.line, operator == '>', 1);
                self.move_to(Place::new(from.line, self.text.indent(from.line)));
                return Ok(());
            }
            '=' => {
                self.move_to(Place::new(from.line, self.text.indent(from.line)));
                return Ok(());
            }
            '!' => {
                let range = if lines == 1 { ".!".to_owned() } else { format!(".,.+{}!", lines - 1) };
                self.cursor = from;
                self.begin_line(':', &range);
                return Ok(());
            }
            'q' => return self.join(from.line, lines, true),
            'U' | '~' | 'u' | '?' => {}
            _ => {
                let text = match shape {
                    Shape::Lines => {
                        (from.line..=to.line).map(|line| self.text.line(line)).collect::<Vec<_>>().join("\n")
                    }
                    _ => self.text.between(from, to),
                };
                self.keep(text, shape, operator == 'y');
            }
        }
        let (start, end) = match shape {
            Shape::Lines => (Place::new(from.line, 0), Place::new(to.line, self.text.width(to.line))),
            _ => (from, to),
        };
        match operator {
            'y' => {
                if lines > 2 {
                    self.say(format!("{lines} lines yanked"));
                }
                self.move_to(if shape == Shape::Lines { Place::new(from.line, self.cursor.col) } else { from });
            }
            'd' if shape == Shape::Lines => {
                let before = self.text.len();
                self.text.splice(from.line, lines, []);
                self.report(before);
                if self.text.is_blank() && before == lines {
                    self.say("--No lines in buffer--");
                    // Vim's exit code is 1 in this case.
                    self.failed = true;
                }
                let line = from.line.min(self.text.last());
                self.move_to(Place::new(line, self.text.indent(line)));
            }
            'd' => {
                self.text.remove(start, end);
                self.move_to(from);
            }
            'c' => {
                let indent = match shape {
                    Shape::Lines if self.options.auto_indent => Place::new(
                        from.line,
                        self.text.line(from.line).chars().take_while(|c| c.is_whitespace()).count(),
                    ),
                    _ => start,
                };
                self.text.remove(indent, end);
                self.cursor = indent;
                self.begin_insertion(1, "");
            }
            _ => {
                self.switch_case(start, end, operator);
                self.move_to(from);
            }
        }
        Ok(())
    }

    /// `~`, `gu` and `gU` between two places.
    pub(super) fn switch_case(&mut self, from: Place, to: Place, how: char) {
        let text: String = self.text.between(from, to);
        let switched: String = text
            .chars()
            .map(|c| match (how, c.is_uppercase()) {
                ('U', _) | ('~', false) => c.to_uppercase().next().unwrap_or(c),
                ('u', _) | ('~', true) => c.to_lowercase().next().unwrap_or(c),
                _ => rot13(c),
            })
            .collect();
        if switched != text {
            self.text.remove(from, to);
            self.text.insert(from, &switched);
        }
    }

    /// Shifts lines by steps of indent.
    pub(super) fn shift(&mut self, from: usize, to: usize, right: bool, steps: usize) {
        let step = self.options.shift() * steps.min(1_000);
        for at in from..=to.min(self.text.last()) {
            let line = self.text.line(at);
            let rest = line.trim_start();
            let columns = self.options.columns(&line[..line.len() - rest.len()]);
            if !rest.is_empty() {
                let moved = if right { columns + step } else { columns.saturating_sub(step) };
                let line = self.options.blanks(moved) + rest;
                self.text.set_line(at, line);
            }
        }
        let lines = to - from + 1;
        if lines > 2 {
            self.say(format!("{lines} lines {}ed 1 time", if right { '>' } else { '<' }));
        }
    }

    /// Joins lines. There is a blank between them, unless the next one begins with a closing bracket.
    pub(super) fn join(&mut self, from: usize, lines: usize, blanks: bool) -> Done {
        if from + 1 >= self.text.len() {
            return Err(Stop::Fail);
        }
        let lines = lines.min(self.text.len() - from);
        let mut joined = self.text.line(from).to_owned();
        let mut col = 0;
        for at in from + 1..from + lines {
            let next = self.text.line(at);
            let next = if blanks { next.trim_start() } else { next };
            col = joined.chars().count();
            if blanks
                && !next.is_empty()
                && !next.starts_with(')')
                && !joined.is_empty()
                && !joined.ends_with([' ', '\t'])
            {
                joined.push(' ');
            }
            joined.push_str(next);
        }
        self.changes = true;
        self.text.splice(from, lines, [joined]);
        self.move_to(Place::new(from, col));
        Ok(())
    }

    pub(super) fn put(&mut self, behind: bool, count: usize, follow: bool) -> Done {
        let Some(register) = self.register_of(self.register) else {
            let name = self.register.unwrap_or('"');
            return Err(self.complain(format!("E353: Nothing in register {name}")));
        };
        let count = count.min(COUNT_MAX);
        if !self.text.has_room(register.text.len().saturating_mul(count)) {
            return Err(self.complain("E342: Out of memory!"));
        }
        self.changes = true;
        let at = self.cursor;
        let behind_here = Place::new(at.line, (at.col + usize::from(behind)).min(self.text.width(at.line)));
        match register.shape {
            Shape::Lines => {
                let line = at.line + usize::from(behind);
                let before = self.text.len();
                let new = (0..count).flat_map(|_| register.text.split('\n').map(str::to_owned));
                self.text.splice(line, 0, new);
                self.report(before);
                let added = self.text.len() - before;
                let line = if follow { (line + added).min(self.text.last()) } else { line };
                self.move_to(Place::new(line, if follow { 0 } else { self.text.indent(line) }));
            }
            Shape::Chars => {
                let end = self.text.insert(behind_here, &register.text.repeat(count));
                let to = match (follow, register.text.contains('\n')) {
                    (true, _) => end,
                    (_, true) => behind_here,
                    _ => Place::new(end.line, end.col.saturating_sub(1)),
                };
                self.move_to(to);
            }
            Shape::Block => {
                for (row, piece) in register.text.split('\n').enumerate() {
                    let line = behind_here.line + row;
                    if line == self.text.len() {
                        self.text.splice(line, 0, [String::new()]);
                    }
                    let missing = behind_here.col.saturating_sub(self.text.width(line));
                    self.text.insert(
                        Place::new(line, behind_here.col - missing),
                        &(" ".repeat(missing) + &piece.repeat(count)),
                    );
                }
                self.move_to(behind_here);
            }
        }
        Ok(())
    }

    pub(super) fn replace_chars(&mut self, count: usize, with: char) -> Done {
        let (at, width) = (self.cursor, self.text.width(self.cursor.line));
        if with == key::ESCAPE || at.col + count > width {
            return Err(Stop::Fail);
        }
        self.changes = true;
        self.text.remove(at, Place::new(at.line, at.col + count));
        if with == key::ENTER {
            self.text.insert(at, "\n");
            self.move_to(Place::new(at.line + 1, 0));
        } else {
            self.text.insert(at, &with.to_string().repeat(count));
            self.move_to(Place::new(at.line, at.col + count - 1));
        }
        Ok(())
    }

    /// Ctrl-A and Ctrl-X on the number at or after the cursor.
    pub(super) fn add(&mut self, by: i64) -> Done {
        let chars: Vec<char> = self.text.line(self.cursor.line).chars().collect();
        let digit = |at: &usize| chars[*at].is_ascii_digit();
        let Some(at) = (self.cursor.col..chars.len()).find(digit) else { return Err(Stop::Fail) };
        let mut from = at - (0..at).rev().take_while(digit).count();
        let to = at + (at..chars.len()).take_while(digit).count();
        from -= usize::from(from > 0 && chars[from - 1] == '-');
        let number: String = chars[from..to].iter().collect();
        let Some(sum) = number.parse::<i64>().ok().and_then(|number| number.checked_add(by)) else {
            return Err(Stop::Fail);
        };
        self.changes = true;
        self.text.remove(Place::new(self.cursor.line, from), Place::new(self.cursor.line, to));
        let end = self.text.insert(Place::new(self.cursor.line, from), &sum.to_string());
        self.move_to(Place::new(end.line, end.col - 1));
        Ok(())
    }
}

fn rot13(c: char) -> char {
    match c {
        'a'..='m' | 'A'..='M' => char::from(c as u8 + 13),
        'n'..='z' | 'N'..='Z' => char::from(c as u8 - 13),
        _ => c,
    }
}
