//! `less` and `more`: pagers with the keys of `less`.

use crate::key;
use crate::pattern::Pattern;
use crate::picture::{Look, Picture, Row, width};

/// How far to read ahead, in bytes.
const AHEAD: usize = 4 << 20;
/// The most text that is kept, in bytes; after that, the oldest is dropped.
const LIMIT: usize = 32 << 20;

const HELP: &str = "\
 q            leave
 Space f      a page on          b      a page back
 Enter j      a line on          k y    a line back
 d u          half a page on, back
 g G          first, last line   123g   line 123
 /text ?text  search on, back    n N    next, previous match
 &text        only lines with this text; & alone shows all
 -N -S        line numbers; cut long lines (then the arrows move them)
 F            follow the end, as tail -f does

 q closes this";

/// A text and its visible part.
#[derive(Default)]
pub struct Pager {
    lines: Vec<String>,
    bytes: usize,
    /// Whether the last line is incomplete.
    is_open: bool,
    is_over: bool,
    name: String,
    /// Whether it exits at the end of the text, like `more`.
    is_more: bool,
    top: usize,
    left: usize,
    rows: usize,
    columns: usize,
    numbers: bool,
    chop: bool,
    ignore_case: bool,
    following: bool,
    /// Whether the reader wants to go to the end, which has not been read yet.
    to_end: bool,
    filter: Option<Pattern>,
    searched: Option<Pattern>,
    down: bool,
    typed: Option<(char, String)>,
    count: usize,
    message: String,
    help: bool,
}

impl Pager {
    /// Creates a pager for a text with this name. `options` are letters such as `N`, `S` and `i`.
    pub fn new(name: &str, options: &str, is_more: bool) -> Self {
        Self {
            name: name.to_owned(),
            is_more,
            rows: 24,
            columns: 80,
            numbers: options.contains('N'),
            chop: options.contains('S'),
            ignore_case: options.contains(['i', 'I']),
            ..Self::default()
        }
    }

    /// Appends text.
    pub fn add(&mut self, text: &str) {
        self.bytes += text.len();
        for piece in text.split_inclusive('\n') {
            let line = piece.strip_suffix('\n');
            match self.lines.last_mut().filter(|_| self.is_open) {
                Some(last) => last.push_str(line.unwrap_or(piece)),
                None => self.lines.push(line.unwrap_or(piece).to_owned()),
            }
            self.is_open = line.is_none();
        }
        while self.bytes > LIMIT && self.lines.len() > 1 {
            let gone = self.lines.len().div_ceil(4);
            self.bytes -= self.lines.drain(..gone).map(|line| line.len() + 1).sum::<usize>().min(self.bytes);
            self.top = self.top.saturating_sub(gone);
        }
        if self.following || self.to_end {
            self.top = self.last_top();
        }
    }

    /// Whether it needs more text: it reads some ahead, and everything if the reader wants to see the end.
    pub fn wants_more(&self) -> bool {
        self.bytes < AHEAD || self.following || self.to_end || self.lines.len() < self.top + 2 * self.rows
    }

    /// Marks the end of the text.
    pub fn end(&mut self) {
        self.is_over = true;
    }

    /// Starts at a line (`+123`), at the end (`+G`) or at a match (`+/text`).
    pub fn begin(&mut self, command: &str) {
        for key in command.chars().chain(command.starts_with(['/', '?']).then_some(key::ENTER)) {
            self.key(key);
        }
        if command.parse::<usize>().is_ok() {
            self.key('g');
        }
    }

    fn line_height(&self, line: usize) -> usize {
        if self.chop {
            return 1;
        }
        let wide: usize = self.lines[line].chars().map(|c| if c == '\t' { 8 } else { width(c) }).sum();
        wide.div_ceil(self.columns.max(1)).max(1)
    }

    fn is_shown(&self, line: usize) -> bool {
        self.filter.as_ref().is_none_or(|filter| filter.find(&self.lines[line], 0).is_some())
    }

    /// The first visible line if the end of the text is visible.
    fn last_top(&self) -> usize {
        let mut room = self.rows.saturating_sub(1);
        let mut top = self.lines.len();
        while top > 0 {
            let height = if self.is_shown(top - 1) { self.line_height(top - 1) } else { 0 };
            if height > room {
                break;
            }
            (room, top) = (room - height, top - 1);
        }
        top.min(self.lines.len().saturating_sub(1))
    }

    fn scroll(&mut self, lines: usize, down: bool) {
        let last = self.last_top();
        for _ in 0..lines {
            let next = match down {
                true => (self.top + 1..=last).find(|line| self.is_shown(*line)),
                false => (0..self.top).rev().find(|line| self.is_shown(*line)),
            };
            let Some(next) = next else { break };
            self.top = next;
        }
    }

    /// Handles a key; `false` if it exits the program.
    pub fn key(&mut self, key: char) -> bool {
        if self.typed.is_some() {
            self.typed_key(key);
            return true;
        }
        self.message.clear();
        (self.following, self.to_end) = (false, false);
        if std::mem::take(&mut self.help) {
            return true;
        }
        let (count, page) = (std::mem::take(&mut self.count), self.rows.max(3) - 1);
        let times = count.max(1);
        let was_last = self.top >= self.last_top();
        match key {
            'q' | 'Q' | 'Z' | '\x03' => return false,
            '0'..='9' => self.count = (count * 10 + key as usize - '0' as usize).min(100_000_000),
            ' ' | 'f' | 'z' | '\x06' | '\x16' | key::PAGE_DOWN => {
                if self.is_more && self.is_over && was_last {
                    return false;
                }
                self.scroll(if count > 0 { count } else { page }, true);
            }
            'b' | 'w' | '\x02' | key::PAGE_UP => self.scroll(if count > 0 { count } else { page }, false),
            key::ENTER | '\n' | 'e' | 'j' | '\x0e' | '\x05' | key::DOWN => self.scroll(times, true),
            'y' | 'k' | '\x10' | '\x19' | key::UP => self.scroll(times, false),
            'd' | '\x04' => self.scroll(if count > 0 { count } else { page / 2 }, true),
            'u' | '\x15' => self.scroll(if count > 0 { count } else { page / 2 }, false),
            'g' | '<' | key::HOME => self.top = count.saturating_sub(1).min(self.last_top()),
            'G' | '>' | key::END if count > 0 => self.top = (count - 1).min(self.last_top()),
            'G' | '>' | key::END => {
                self.to_end = !self.is_over;
                self.top = self.last_top();
            }
            'F' => {
                self.following = true;
                self.top = self.last_top();
            }
            'p' | '%' => self.top = (self.lines.len() * count.min(100) / 100).min(self.last_top()),
            '/' | '?' | '&' | '-' => self.typed = Some((key, String::new())),
            'n' => self.search(self.down, times),
            'N' => self.search(!self.down, times),
            key::RIGHT => self.left += self.columns / 2,
            key::LEFT => self.left = self.left.saturating_sub(self.columns / 2),
            '=' | '\x07' => {
                let (top, count) = (self.top + 1, self.lines.len());
                self.message = format!("{} lines {top}-{}/{count}", self.name, (top + page - 1).min(count));
            }
            'h' | 'H' => self.help = true,
            _ => {}
        }
        true
    }

    fn typed_key(&mut self, key: char) {
        let Some((kind, mut text)) = self.typed.take() else { return };
        match key {
            key::ESCAPE | '\x03' => return,
            _ if kind == '-' => {
                match key {
                    'N' | 'n' => self.numbers = key == 'N' && !self.numbers,
                    'S' => self.chop = !self.chop,
                    'i' | 'I' => self.ignore_case = !self.ignore_case,
                    _ => self.message = format!("There is no {key} option"),
                }
                return;
            }
            key::ENTER | '\n' => return self.enter(kind, &text),
            key::BACKSPACE | '\x08' if text.is_empty() => return,
            key::BACKSPACE | '\x08' => drop(text.pop()),
            '\x15' => text.clear(),
            key if key::is_text(key) => text.push(key),
            _ => {}
        }
        self.typed = Some((kind, text));
    }

    fn enter(&mut self, kind: char, text: &str) {
        if kind != '&' {
            self.down = kind == '/';
        }
        if text.is_empty() {
            match kind {
                '&' => self.filter = None,
                _ => self.search(self.down, 1),
            }
            return;
        }
        // An invalid expression is searched literally.
        let pattern = Pattern::perl(text, self.ignore_case).or_else(|_| Pattern::literal(text, self.ignore_case));
        let Ok(pattern) = pattern else { return };
        if kind == '&' {
            self.filter = Some(pattern);
            self.top = (self.top..self.lines.len()).find(|line| self.is_shown(*line)).unwrap_or(0);
        } else {
            self.searched = Some(pattern);
            self.search(self.down, 1);
        }
    }

    fn search(&mut self, down: bool, times: usize) {
        let Some(pattern) = &self.searched else {
            self.message = "No previous regular expression".to_owned();
            return;
        };
        let hits = |line: &usize| self.is_shown(*line) && pattern.find(&self.lines[*line], 0).is_some();
        let found = match down {
            true => (self.top + 1..self.lines.len()).filter(hits).nth(times - 1),
            false => (0..self.top).rev().filter(hits).nth(times - 1),
        };
        match found {
            Some(line) => self.top = line,
            // The first visible line was already searched, but it may be the only match.
            None if hits(&self.top) => {}
            None => self.message = "Pattern not found".to_owned(),
        }
    }

    /// Draws the current screen.
    pub fn draw(&mut self, rows: usize, columns: usize) -> Picture {
        (self.rows, self.columns) = (rows.max(2), columns.max(10));
        let (rows, columns) = (self.rows, self.columns);
        let mut picture = Picture::default();
        if self.help {
            picture.rows.extend(HELP.lines().take(rows).map(|line| Row::of(line, Look::Plain, columns)));
            picture.rows.resize(rows, Row::default());
            picture.cursor = (rows - 1, 0);
            return picture;
        }
        let mut line = self.top;
        while picture.rows.len() < rows - 1 {
            if line >= self.lines.len() {
                picture.rows.push(Row::of(if self.is_more { "" } else { "~" }, Look::Quiet, columns));
            } else if self.is_shown(line) {
                self.draw_line(line, &mut picture);
            }
            line += 1;
        }
        picture.rows.truncate(rows - 1);
        let at_end = line >= self.lines.len();
        let bottom = match &self.typed {
            Some((kind, text)) => Row::of(&format!("{kind}{text}"), Look::Plain, columns),
            None if !self.message.is_empty() => Row::of(&self.message, Look::Inverse, columns),
            None if self.count > 0 => Row::of(&format!(":{}", self.count), Look::Plain, columns),
            None if self.following => Row::of("Waiting for data... (Ctrl-C to stop following)", Look::Inverse, columns),
            None if self.is_more => {
                let percent = line.min(self.lines.len()) * 100 / self.lines.len().max(1);
                Row::of(&format!("--More--({percent}%)"), Look::Inverse, columns)
            }
            None if at_end && self.is_over => Row::of("(END)", Look::Inverse, columns),
            None if self.top == 0 && !self.name.is_empty() => Row::of(&self.name, Look::Inverse, columns),
            None => Row::of(":", Look::Plain, columns),
        };
        picture.cursor = (rows - 1, bottom.width.min(columns - 1));
        picture.rows.push(bottom);
        picture
    }

    fn draw_line(&self, line: usize, picture: &mut Picture) {
        let mut row = Row::default();
        if self.numbers {
            row.extend(&format!("{:7} ", line + 1), Look::Bold);
        }
        let text = &self.lines[line];
        let found = self.searched.as_ref().map_or(Vec::new(), |pattern| pattern.all(text));
        let skipped = if self.chop { self.left } else { 0 };
        let mut at = 0;
        // Colors printed by a program are not part of the text.
        let mut in_sequence = false;
        for (byte, c) in text.char_indices() {
            if in_sequence || c == key::ESCAPE {
                in_sequence = c == key::ESCAPE || !c.is_ascii_alphabetic();
                continue;
            }
            let look = match found.iter().any(|(from, to)| (*from..*to).contains(&byte)) {
                true => Look::Inverse,
                false => Look::Plain,
            };
            let (c, times) = if c == '\t' { (' ', 8 - at % 8) } else { (c, 1) };
            for _ in 0..times {
                at += width(c);
                if at <= skipped {
                    continue;
                }
                if row.width + width(c) > self.columns {
                    if self.chop || picture.rows.len() >= self.rows {
                        break;
                    }
                    picture.rows.push(std::mem::take(&mut row));
                }
                row.push(c, look);
            }
        }
        picture.rows.push(row);
    }
}
