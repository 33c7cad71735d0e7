//! Insert and replace mode.

use super::{COUNT_MAX, FUEL, Mode, Vi};
use crate::{Place, key};

/// An insertion in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Insertion {
    /// How often to repeat it.
    count: usize,
    /// The command that started it.
    how: char,
    /// The position at which the typed text begins.
    from: Place,
    keys: Vec<char>,
    /// Whether text is being pasted, which is inserted unchanged.
    pasting: bool,
    /// Ctrl-V or Ctrl-R, which change the meaning of the next key.
    prefix: Option<char>,
    /// Whether the line only contains the automatic indent.
    is_indented: bool,
    /// In a block, the text typed in the first line is also inserted in the others: the first and last line, and the
    /// column.
    pub block: Option<(usize, usize, usize)>,
}

impl Vi {
    /// Starts inserting like the command `how`; at the cursor if it is empty.
    pub(super) fn begin_insertion(&mut self, count: usize, how: &str) {
        let (how, line) = (how.chars().next().unwrap_or(' '), self.cursor.line);
        self.mode = Mode::Insert { over: how == 'R' };
        self.insertion = Insertion { count: count.min(COUNT_MAX), how, ..Insertion::default() };
        self.message.clear();
        match how {
            'a' => self.cursor.col = (self.cursor.col + 1).min(self.text.width(line)),
            'I' => {
                let text = self.text.line(line);
                self.cursor.col = text.chars().take_while(|c| c.is_whitespace()).count();
            }
            'A' => self.cursor.col = self.text.width(line),
            'o' | 'O' => self.open_line(how == 'o'),
            _ => {}
        }
        self.insertion.from = self.cursor;
    }

    fn open_line(&mut self, below: bool) {
        let line = self.cursor.line;
        let indent = if below { self.indent_behind(line) } else { self.own_indent(line) };
        self.insertion.is_indented = !indent.is_empty();
        let at = line + usize::from(below);
        self.cursor = Place::new(at, indent.chars().count());
        self.text.splice(at, 0, [indent]);
    }

    fn own_indent(&self, line: usize) -> String {
        if !self.options.auto_indent || self.options.paste {
            return String::new();
        }
        self.text.line(line).chars().take_while(|c| c.is_whitespace()).collect()
    }

    /// The indent of a new line after this one. In YAML, text after `key:` belongs to the key, and text after `- key:
    /// value` is aligned with the key.
    fn indent_behind(&self, line: usize) -> String {
        let mut indent = self.own_indent(line);
        let text = self.text.line(line).trim();
        if self.options.yaml && !self.options.paste && !text.starts_with('#') {
            let opens = [":", ": |", ": >", ": |-", ": >-"].iter().any(|end| text.ends_with(end));
            if opens {
                indent.push_str(&" ".repeat(self.options.shift()));
            } else if text.starts_with("- ") && text.contains(": ") {
                indent.push_str("  ");
            }
        }
        indent
    }

    pub(super) fn insert_key(&mut self, key: char) {
        if key == key::ESCAPE || key == key::ctrl('c') {
            return self.end_insertion();
        }
        self.insertion.keys.push(key);
        self.type_key(key);
    }

    fn type_key(&mut self, key: char) {
        match self.insertion.prefix.take() {
            Some('\x16') => return self.type_text(key.encode_utf8(&mut [0; 4])),
            Some(_) => {
                if let Some(register) = self.register_of(Some(key)) {
                    self.type_text(&register.text);
                }
                return;
            }
            None => {}
        }
        let was_indented = std::mem::take(&mut self.insertion.is_indented);
        match key {
            key::PASTE => self.insertion.pasting = true,
            key::PASTED => self.insertion.pasting = false,
            '\x16' | '\x12' => self.insertion.prefix = Some(key),
            key::ENTER | '\n' => self.break_line(was_indented),
            '\t' => self.type_tab(),
            key::BACKSPACE | '\x08' => self.rub_out(),
            key::DELETE => {
                let (at, width) = (self.cursor, self.text.width(self.cursor.line));
                match at.col < width {
                    true => self.text.remove(at, Place::new(at.line, at.col + 1)),
                    false if at.line < self.text.last() => self.text.remove(at, Place::new(at.line + 1, 0)),
                    false => {}
                }
            }
            // Ctrl-W deletes a word, and Ctrl-U the line so far.
            '\x17' | '\x15' => {
                let at = self.cursor;
                let head: Vec<char> = self.text.line(at.line).chars().take(at.col).collect();
                let from = self.insertion.from;
                let typed = if from.line == at.line && from.col < at.col { from.col } else { 0 };
                let mut to =
                    if key == '\x15' { typed } else { head.iter().rposition(|c| !c.is_whitespace()).unwrap_or(0) };
                let is_word = |c: char| c.is_alphanumeric() || c == '_';
                while key == '\x17'
                    && to > 0
                    && !head[to - 1].is_whitespace()
                    && is_word(head[to - 1]) == is_word(head[to])
                {
                    to -= 1;
                }
                match at.col {
                    0 => self.rub_out(),
                    _ => self.text.remove(Place::new(at.line, to), at),
                }
                self.cursor.col = if at.col == 0 { self.cursor.col } else { to };
            }
            // Ctrl-T and Ctrl-D change the indent.
            '\x14' | '\x04' => {
                let before = self.text.width(self.cursor.line);
                self.shift(self.cursor.line, self.cursor.line, key == '\x14', 1);
                let now = self.text.width(self.cursor.line);
                self.cursor.col = (self.cursor.col + now).saturating_sub(before);
            }
            // Ctrl-E and Ctrl-Y copy from the lines around.
            '\x05' | '\x19' => {
                let line = if key == '\x05' { Some(self.cursor.line + 1) } else { self.cursor.line.checked_sub(1) };
                let above = line.and_then(|line| self.text.char_at(Place::new(line, self.cursor.col)));
                if let Some(c) = above {
                    self.type_text(c.encode_utf8(&mut [0; 4]));
                }
            }
            // Ctrl-N and Ctrl-P complete the word with the nearest one that begins with it.
            '\x0e' | '\x10' => self.complete_word(key == '\x0e'),
            key::LEFT => self.cursor.col = self.cursor.col.saturating_sub(1),
            key::RIGHT => self.cursor.col = (self.cursor.col + 1).min(self.text.width(self.cursor.line)),
            key::UP | key::DOWN | key::PAGE_UP | key::PAGE_DOWN => {
                let by = if matches!(key, key::UP | key::DOWN) { 1 } else { self.rows.max(3) - 2 };
                let line = if matches!(key, key::UP | key::PAGE_UP) {
                    self.cursor.line.saturating_sub(by)
                } else {
                    (self.cursor.line + by).min(self.text.last())
                };
                self.cursor = Place::new(line, self.cursor.col.min(self.text.width(line)));
            }
            key::HOME => self.cursor.col = 0,
            key::END => self.cursor.col = self.text.width(self.cursor.line),
            key if key::is_text(key) => self.type_text(key.encode_utf8(&mut [0; 4])),
            _ => {}
        }
    }

    fn type_text(&mut self, text: &str) {
        if self.mode == (Mode::Insert { over: true }) && !text.contains('\n') {
            let to = (self.cursor.col + text.chars().count()).min(self.text.width(self.cursor.line));
            self.text.remove(self.cursor, Place::new(self.cursor.line, to));
        }
        self.cursor = self.text.insert(self.cursor, text);
    }

    fn type_tab(&mut self) {
        let options = &self.options;
        if !options.expand_tab || options.paste || self.insertion.pasting {
            return self.type_text("\t");
        }
        let stop = if options.soft_tab_stop == 0 { options.tab_stop } else { options.soft_tab_stop };
        let line = self.text.line(self.cursor.line);
        let at = options.columns(&line[..self.text.byte(self.cursor)]);
        self.type_text(&" ".repeat(stop - at % stop));
    }

    fn break_line(&mut self, was_indented: bool) {
        let at = self.cursor;
        if self.insertion.pasting || self.options.paste {
            self.cursor = self.text.insert(at, "\n");
            return;
        }
        let indent = self.indent_behind(at.line);
        if was_indented && self.text.line(at.line).trim().is_empty() {
            // An automatic indent is removed if the line stays empty.
            self.text.set_line(at.line, String::new());
            self.cursor.col = 0;
        } else if self.options.auto_indent {
            let blanks = self.text.line(at.line).chars().skip(at.col).take_while(|c| c.is_whitespace()).count();
            self.text.remove(at, Place::new(at.line, at.col + blanks));
        }
        self.cursor = self.text.insert(self.cursor, &format!("\n{indent}"));
        self.insertion.is_indented = !indent.is_empty();
    }

    fn rub_out(&mut self) {
        let at = self.cursor;
        let Some(col) = at.col.checked_sub(1) else {
            if at.line > 0 {
                let end = Place::new(at.line - 1, self.text.width(at.line - 1));
                self.text.remove(end, at);
                self.cursor = end;
            }
            return;
        };
        let mut to = col;
        let stop = self.options.soft_tab_stop;
        let is_space = |col: usize| self.text.char_at(Place::new(at.line, col)) == Some(' ');
        while stop > 0 && !to.is_multiple_of(stop) && is_space(to) && is_space(to - 1) {
            to -= 1;
        }
        self.text.remove(Place::new(at.line, to), at);
        self.cursor.col = to;
    }

    fn complete_word(&mut self, down: bool) {
        let is_word = |c: &char| c.is_alphanumeric() || *c == '_' || *c == '-';
        let (at, line) = (self.cursor, self.text.line(self.cursor.line));
        let head = &line[..self.text.byte(at)];
        let begun: String = head.chars().rev().take_while(is_word).collect::<Vec<_>>().into_iter().rev().collect();
        let count = self.text.len();
        let fits = |step: usize| {
            let line = if down { (at.line + step) % count } else { (at.line + count - step) % count };
            let words = self.text.line(line).split(|c| !is_word(&c));
            words.filter(|word| word.len() > begun.len()).find_map(|word| word.strip_prefix(&begun))
        };
        if !begun.is_empty()
            && let Some(rest) = (0..count).find_map(fits).map(str::to_owned)
        {
            self.type_text(&rest);
        }
    }

    fn end_insertion(&mut self) {
        let Insertion { count, how, keys, block, is_indented, .. } = std::mem::take(&mut self.insertion);
        let turns = count.min(1 + FUEL as usize / keys.len().max(1));
        for _ in 1..turns {
            if matches!(how, 'o' | 'O') {
                self.open_line(true);
            }
            keys.iter().for_each(|key| self.type_key(*key));
        }
        if let Some((first, last, col)) = block {
            let typed: String = keys.iter().filter(|key| key::is_text(**key)).collect();
            for line in first + 1..=last {
                let width = self.text.width(line);
                if width >= col || col == usize::MAX {
                    self.text.insert(Place::new(line, col.min(width)), &typed);
                }
            }
        }
        if is_indented && self.text.line(self.cursor.line).trim().is_empty() {
            self.text.set_line(self.cursor.line, String::new());
            self.cursor.col = 0;
        }
        self.text.mark('^', self.cursor);
        self.insertion = Insertion::default();
        self.mode = Mode::Normal;
        self.move_to(Place::new(self.cursor.line, self.cursor.col.saturating_sub(1)));
    }
}
