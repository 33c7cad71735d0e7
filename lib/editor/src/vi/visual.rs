//! Visual mode: the selection and its commands.

use super::motion;
use super::normal::{Keys, shape_of};
use super::{Done, Mode, Shape, Stop, Vi};
use crate::{Files, Place, key};

impl Vi {
    /// The selection: its first character, and the position after its last one.
    pub(super) fn selected(&self) -> (Place, Place) {
        let (from, to) = (self.anchor.min(self.cursor), self.anchor.max(self.cursor));
        (from, Place::new(to.line, to.col + 1))
    }

    /// The columns of a block.
    pub(super) fn block(&self) -> (usize, usize) {
        let (one, other) = (self.anchor.col, self.cursor.col);
        (one.min(other), one.max(other) + 1)
    }

    pub(super) fn leave_visual(&mut self) {
        if let Mode::Visual(shape) = self.mode {
            self.last_visual = Some((self.anchor, self.cursor, shape));
        }
        self.mode = Mode::Normal;
    }

    pub(super) fn visual(&mut self, keys: &[char], shape: Shape, files: &dyn Files) -> Done {
        let mut keys = Keys(keys.iter());
        let (mut count, mut key) = keys.count()?;
        while key == '"' {
            self.register = Some(keys.next()?);
            (count, key) = keys.count()?;
        }
        if matches!(key, 'i' | 'a') && shape != Shape::Block {
            let kind = keys.next()?;
            let object = motion::object(&self.text, self.cursor, key == 'a', kind, count.unwrap_or(1));
            let Some((from, to, is_lines)) = object else { return Err(Stop::Fail) };
            // An existing selection is extended.
            if self.anchor == self.cursor {
                self.anchor = from;
            }
            self.cursor = to;
            if is_lines {
                self.mode = Mode::Visual(Shape::Lines);
            }
            return Ok(());
        }
        if !matches!(key, '\x7f' | '\x08')
            && let Some(motion) = self.motion(key, count, &mut keys, None)?
        {
            self.go(key, motion);
            return Ok(());
        }
        let (mut from, mut to) = self.selected();
        let operator = match key {
            'o' | 'O' => {
                std::mem::swap(&mut self.anchor, &mut self.cursor);
                return Ok(());
            }
            'v' | 'V' | '\x16' if shape_of(key) == shape => {
                self.leave_visual();
                return Ok(());
            }
            'v' | 'V' | '\x16' => {
                self.mode = Mode::Visual(shape_of(key));
                return Ok(());
            }
            ':' => {
                self.leave_visual();
                self.begin_line(':', "'<,'>");
                return Ok(());
            }
            'I' | 'A' if shape == Shape::Block => {
                let (left, right) = self.block();
                // With `$`, the text is appended to the end of each line.
                let col = match (key, self.column) {
                    ('I', _) => left,
                    (_, usize::MAX) => usize::MAX,
                    _ => right,
                };
                self.leave_visual();
                self.changes = true;
                if key == 'A' && col != usize::MAX {
                    // Shorter lines are padded up to the block.
                    for line in from.line..=to.line {
                        let missing = col.saturating_sub(self.text.width(line));
                        self.text.insert(self.ends_at(line), &" ".repeat(missing));
                    }
                }
                self.cursor = Place::new(from.line, col.min(self.text.width(from.line)));
                self.begin_insertion(1, "");
                self.insertion.block = Some((from.line, to.line, col));
                return Ok(());
            }
            'p' | 'P' => {
                self.leave_visual();
                // `P` does not change the register.
                let kept = self.registers.clone();
                let done = self.put_over(from, to, shape);
                if key == 'P' {
                    self.registers = kept;
                }
                return done;
            }
            'r' => {
                let with = keys.next()?;
                self.leave_visual();
                self.replace_selected(from, to, shape, with);
                return Ok(());
            }
            'J' => {
                self.leave_visual();
                return self.join(from.line, (to.line - from.line + 1).max(2), true);
            }
            'g' => match keys.next()? {
                'v' => return Ok(()),
                'J' => {
                    self.leave_visual();
                    return self.join(from.line, (to.line - from.line + 1).max(2), false);
                }
                kind @ ('u' | 'U' | '~' | '?' | 'q') => kind,
                _ => return Err(Stop::Fail),
            },
            'x' | 'd' | key::DELETE | key::BACKSPACE => 'd',
            's' | 'c' => 'c',
            'y' | '<' | '>' | '=' | '!' | '~' | 'u' | 'U' => key,
            'X' | 'D' | 'S' | 'C' | 'R' | 'Y' => {
                self.mode = Mode::Visual(Shape::Lines);
                let operator = if key == 'Y' {
                    'y'
                } else if matches!(key, 'X' | 'D') {
                    'd'
                } else {
                    'c'
                };
                self.leave_visual();
                return self.operate(operator, from, to, Shape::Lines);
            }
            'Z' => return self.normal(&['Z', keys.next()?], files),
            _ => return Err(Stop::Fail),
        };
        self.leave_visual();
        if operator == '!' {
            self.begin_line(':', "'<,'>!");
            return Ok(());
        }
        if shape == Shape::Block && !matches!(operator, '<' | '>' | '=' | 'q') {
            return self.operate_block(operator, from.line, to.line);
        }
        if shape == Shape::Lines {
            (from.col, to.col) = (0, 0);
        }
        if matches!(operator, '<' | '>') && count.is_some() {
            for _ in 1..count.unwrap_or(1).min(100) {
                self.shift(from.line, to.line, operator == '>', 1);
            }
        }
        let to = if shape == Shape::Chars && to.col > self.text.width(to.line) && to.line < self.text.last() {
            // The selection includes the end of the line.
            Place::new(to.line + 1, 0)
        } else {
            to.min(self.ends_at(to.line))
        };
        self.operate(operator, from, to, shape)
    }

    /// Replaces the selection with the content of a register.
    fn put_over(&mut self, from: Place, to: Place, shape: Shape) -> Done {
        let name = self.register.take();
        let register = self.register_of(name);
        let was_last = to.line >= self.text.last();
        self.operate('d', from, to.min(self.ends_at(to.line)), shape)?;
        let Some(mut register) = register else { return Ok(()) };
        let behind = match (shape, register.shape) {
            (Shape::Lines, _) => {
                register.shape = Shape::Lines;
                was_last
            }
            (_, Shape::Lines) => {
                register = super::Register { text: format!("\n{}\n", register.text), shape: Shape::Chars };
                from.col > self.cursor.col
            }
            _ => from.col > self.cursor.col,
        };
        // With a name that cannot be typed.
        self.registers.push(('\0', register));
        self.register = Some('\0');
        let done = self.put(behind, 1, false);
        self.registers.retain(|(name, _)| *name != '\0');
        done
    }

    fn ends_at(&self, line: usize) -> Place {
        Place::new(line, self.text.width(line))
    }

    fn replace_selected(&mut self, from: Place, to: Place, shape: Shape, with: char) {
        self.changes = true;
        for line in from.line..=to.line {
            let width = self.text.width(line);
            let (left, right) = match shape {
                Shape::Block => self.block(),
                Shape::Lines => (0, width),
                Shape::Chars => {
                    (if line == from.line { from.col } else { 0 }, if line == to.line { to.col } else { width })
                }
            };
            let replaced = |(at, c)| if (left..right).contains(&at) { with } else { c };
            let text = self.text.line(line).chars().enumerate().map(replaced).collect();
            self.text.set_line(line, text);
        }
        self.move_to(from);
    }

    fn operate_block(&mut self, operator: char, first: usize, last: usize) -> Done {
        let (left, right) = self.block();
        let piece = |vi: &Self, line: usize| {
            let width = vi.text.width(line);
            (Place::new(line, left.min(width)), Place::new(line, right.min(width)))
        };
        if matches!(operator, 'd' | 'c' | 'y') {
            let rows = (first..=last).map(|line| {
                let (from, to) = piece(self, line);
                self.text.between(from, to)
            });
            let text = rows.collect::<Vec<_>>().join("\n");
            self.keep(text, Shape::Block, operator == 'y');
        }
        self.changes = operator != 'y';
        for line in first..=last {
            let (from, to) = piece(self, line);
            match operator {
                'y' => {}
                'd' | 'c' => self.text.remove(from, to),
                _ => self.switch_case(from, to, operator),
            }
        }
        self.move_to(Place::new(first, left));
        if operator == 'c' {
            self.cursor = Place::new(first, left.min(self.text.width(first)));
            self.begin_insertion(1, "");
            self.insertion.block = Some((first, last, left));
        }
        Ok(())
    }
}
