//! Draws the screen of `vi`.

use super::{Mode, Shape, Vi};
use crate::picture::{Look, Picture, Row, width};
use crate::{Place, key};

impl Vi {
    /// Draws the current screen.
    pub fn draw(&mut self, rows: usize, columns: usize) -> Picture {
        let (rows, columns) = (rows.max(2), columns.max(10));
        if !self.page.is_empty() {
            return page(&self.page, rows, columns);
        }
        self.rows = rows - 1;
        let beside = match self.options.number || self.options.relative {
            true => self.text.len().to_string().len().max(3) + 1,
            false => 0,
        };
        self.scroll(columns - beside);
        let mut picture = Picture::default();
        let matches = match &self.searched {
            Some((pattern, _)) if self.options.highlight && self.highlighted => {
                let pattern = crate::pattern::Pattern::vim(pattern, self.options.ignore_case, self.options.smart_case);
                pattern.ok().filter(|pattern| !pattern.spans_lines)
            }
            _ => None,
        };
        let mut line = self.top;
        while picture.rows.len() < self.rows {
            if line >= self.text.len() {
                picture.rows.push(Row::of("~", Look::Quiet, columns));
                continue;
            }
            let found = matches.as_ref().map_or(Vec::new(), |pattern| pattern.all(self.text.line(line)));
            self.draw_line(line, beside, columns, &found, &mut picture);
            if line == self.cursor.line {
                // If a line is longer than the window, the part with the cursor is visible.
                let hidden = (picture.cursor.0 + 1).saturating_sub(self.rows);
                picture.rows.drain(..hidden);
                picture.cursor.0 -= hidden;
            }
            line += 1;
        }
        picture.rows.truncate(self.rows);
        self.draw_bottom(columns, &mut picture);
        picture
    }

    /// Whether the text has changed since it was last written.
    pub fn is_modified(&self) -> bool {
        self.text.is_changed()
    }

    /// The number of screen rows that a line needs.
    fn height(&self, line: usize, columns: usize) -> usize {
        if self.options.wrap { self.shown_width(line, usize::MAX).div_ceil(columns).max(1) } else { 1 }
    }

    /// The number of screen columns that the beginning of a line needs.
    fn shown_width(&self, line: usize, chars: usize) -> usize {
        let tab = self.options.tab_stop;
        self.text.line(line).chars().take(chars).fold(0, |at, c| match c {
            '\t' if !self.options.list => at + tab - at % tab,
            c if c.is_control() => at + 2,
            c => at + width(c),
        })
    }

    /// Scrolls the window so that the cursor is visible.
    fn scroll(&mut self, columns: usize) {
        let line = self.cursor.line;
        self.top = self.top.min(self.text.last());
        if line < self.top {
            // After a jump, the lines around the cursor are visible as well.
            let near = self.top - line < self.rows / 2;
            self.top = if near { line } else { line.saturating_sub(self.rows / 2) };
            return;
        }
        let between = line - self.top;
        if between > 2 * self.rows {
            self.top = line.saturating_sub(self.rows / 2);
        }
        let mut height: usize = (self.top..=line).map(|line| self.height(line, columns)).sum();
        let far = height > self.rows + self.rows / 2;
        let room = if far { self.rows / 2 + 1 } else { self.rows };
        while height > room && self.top < line {
            height -= self.height(self.top, columns);
            self.top += 1;
        }
    }

    fn draw_line(&self, line: usize, beside: usize, columns: usize, found: &[(usize, usize)], picture: &mut Picture) {
        let mut row = Row::default();
        if beside > 0 {
            let number = match self.options.relative && line != self.cursor.line {
                true => line.abs_diff(self.cursor.line),
                false if self.options.number || !self.options.relative => line + 1,
                false => 0,
            };
            row.extend(&format!("{number:>width$} ", width = beside - 1), Look::Quiet);
        }
        let colours = if self.options.syntax && self.options.yaml { yaml(self.text.line(line)) } else { Vec::new() };
        let is_cursor = line == self.cursor.line && !matches!(self.mode, Mode::Line { .. });
        let first = picture.rows.len();
        let mut at = 0;
        // Without wrapping, the window scrolls horizontally with the cursor.
        let skipped = match self.options.wrap {
            true => 0,
            false => (self.shown_width(self.cursor.line, self.cursor.col) + 1).saturating_sub(columns - beside),
        };
        let text = self.text.line(line);
        for (col, (byte, c)) in text.char_indices().enumerate() {
            if is_cursor && col == self.cursor.col {
                picture.cursor = (picture.rows.len(), row.width);
            }
            let look = match self.is_selected(Place::new(line, col)) {
                true => Look::Inverse,
                false if found.iter().any(|(from, to)| (*from..*to).contains(&byte)) => Look::Inverse,
                // YAML does not allow tabs in the indent.
                false if c == '\t' && self.options.yaml => Look::Error,
                false => colours.get(col).copied().unwrap_or_default(),
            };
            let mut one = [0; 4];
            let (blanks, shown): (usize, &str) = match c {
                '\t' if !self.options.list => (self.options.tab_stop - at % self.options.tab_stop, ""),
                c if c.is_control() => {
                    one[0] = b'^';
                    one[1] = (c as u8 & 0x7f) ^ 0x40;
                    (0, std::str::from_utf8(&one[..2]).unwrap_or("^?"))
                }
                c => (0, c.encode_utf8(&mut one)),
            };
            for c in std::iter::repeat_n(' ', blanks).chain(shown.chars()) {
                at += width(c);
                if at <= skipped {
                    continue;
                }
                if row.width + width(c) > columns {
                    let is_past = !is_cursor || col > self.cursor.col;
                    if !self.options.wrap || is_past && picture.rows.len() - first > self.rows {
                        break;
                    }
                    picture.rows.push(std::mem::take(&mut row));
                    if is_cursor && col == self.cursor.col {
                        picture.cursor = (picture.rows.len(), 0);
                    }
                    row.extend(&" ".repeat(beside), Look::Quiet);
                }
                row.push(c, look);
            }
        }
        if is_cursor && self.cursor.col >= text.chars().count() {
            picture.cursor = (picture.rows.len(), row.width.min(columns - 1));
        }
        if text.is_empty() && self.is_selected(Place::new(line, 0)) {
            row.push(' ', Look::Inverse);
        }
        picture.rows.push(row);
    }

    fn is_selected(&self, place: Place) -> bool {
        if let Mode::Confirm(asking) = &self.mode {
            let (from, to) = asking.at;
            let byte = self.text.byte(place);
            return place.line == self.cursor.line && (from..to).contains(&byte);
        }
        let Mode::Visual(shape) = self.mode else { return false };
        let (from, to) = self.selected();
        if !(from.line..=to.line).contains(&place.line) {
            return false;
        }
        match shape {
            Shape::Lines => true,
            Shape::Chars => from <= place && place < to,
            Shape::Block => {
                let (left, right) = self.block();
                (left..right).contains(&place.col)
            }
        }
    }

    /// The last row: the typed command, a message, or the mode and the position.
    fn draw_bottom(&self, columns: usize, picture: &mut Picture) {
        if let Mode::Line { kind, text, at } = &self.mode {
            let before: usize = text.chars().take(*at).map(width).sum();
            let skipped = (before + 2).saturating_sub(columns);
            let shown: String = std::iter::once(*kind).chain(text.chars()).skip(skipped).collect();
            picture.cursor = (picture.rows.len(), before + 1 - skipped);
            picture.rows.push(Row::of(&shown, Look::Plain, columns));
            return;
        }
        let mode = match self.mode {
            Mode::Insert { over: true } => "-- REPLACE --",
            Mode::Insert { .. } if self.options.paste => "-- INSERT (paste) --",
            Mode::Insert { .. } => "-- INSERT --",
            Mode::Visual(Shape::Chars) => "-- VISUAL --",
            Mode::Visual(Shape::Lines) => "-- VISUAL LINE --",
            Mode::Visual(Shape::Block) => "-- VISUAL BLOCK --",
            _ => "",
        };
        let recording = self.macro_into.as_ref().map_or(String::new(), |(name, _)| format!("recording @{name}"));
        let (text, look) = match (self.message.as_str(), mode) {
            ("", "") => (recording.as_str(), Look::Bold),
            ("", mode) => (mode, Look::Bold),
            (message, _) => (message, if self.is_error { Look::Error } else { Look::Plain }),
        };
        let mut row = Row::of(text, look, columns);
        let place = format!("{},{}", self.cursor.line + 1, self.cursor.col + 1);
        let part = match (self.top == 0, self.top + self.rows >= self.text.len()) {
            (true, true) => "All".to_owned(),
            (true, false) => "Top".to_owned(),
            (false, true) => "Bot".to_owned(),
            (false, false) => format!("{}%", self.top * 100 / (self.text.len() - self.rows).max(1)),
        };
        let typed: String = self.pending.iter().map(|key| if key.is_control() { '^' } else { *key }).collect();
        let ruler = format!("{typed:<10} {place:<13} {part}");
        let at = columns.saturating_sub(30);
        if columns >= 50 && row.width < at {
            row.extend(&" ".repeat(at - row.width), Look::Plain);
            row.append(Row::of(&ruler, Look::Plain, columns - at));
        }
        picture.rows.push(row);
    }

    /// Whether text is being typed, for users who cannot see the screen.
    pub fn is_typing(&self) -> bool {
        matches!(self.mode, Mode::Insert { .. } | Mode::Line { .. })
    }
}

/// A page of text to read before the editor continues; if it is too long, its end is shown.
fn page(text: &str, rows: usize, columns: usize) -> Picture {
    let mut all = Vec::new();
    for line in text.lines() {
        let mut row = Row::default();
        for c in line.chars().filter(|c| !c.is_control() && *c != key::ESCAPE) {
            if row.width + width(c) > columns {
                all.push(std::mem::take(&mut row));
            }
            row.push(c, Look::Plain);
        }
        all.push(row);
    }
    let rows: Vec<Row> = all.split_off(all.len().saturating_sub(rows));
    let last = rows.len().saturating_sub(1);
    let column = rows.last().map_or(0, |row| row.width.min(columns - 1));
    Picture { rows, cursor: (last, column) }
}

/// The styles of the characters in a line of YAML.
fn yaml(line: &str) -> Vec<Look> {
    let chars: Vec<char> = line.chars().collect();
    let mut looks = vec![Look::Plain; chars.len()];
    let start = chars.iter().position(|c| !matches!(c, ' ' | '\t' | '-')).unwrap_or(chars.len());
    let mut quote = None;
    let mut has_key = false;
    for at in start..chars.len() {
        let c = chars[at];
        match quote {
            Some(open) => {
                looks[at] = Look::Quoted;
                if c == open {
                    quote = None;
                }
            }
            None if c == '#' && (at == 0 || chars[at - 1].is_whitespace()) => {
                looks[at..].fill(Look::Comment);
                break;
            }
            None if matches!(c, '"' | '\'') && (at == start || !chars[at - 1].is_alphanumeric()) => {
                quote = Some(c);
                looks[at] = Look::Quoted;
            }
            None if c == ':' && !has_key && chars.get(at + 1).is_none_or(|next| *next == ' ') => {
                has_key = true;
                looks[start..at].fill(Look::Key);
            }
            None => {}
        }
    }
    looks
}
