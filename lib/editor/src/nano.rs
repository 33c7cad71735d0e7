//! `nano`, with its help lines. Keys and texts are those of GNU nano 7.

mod typing;

pub use typing::Manner;

use crate::pattern::Pattern;
use crate::picture::{Look, Picture, Row, width};
use crate::{Files, Place, Step, Text, key};

/// The question in the line above the help lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ask {
    Search,
    /// The search text, then the replacement.
    Replace,
    With,
    /// Whether to replace the current match.
    This,
    /// The file name to write to, and whether to exit after that.
    Write {
        then_exit: bool,
    },
    SaveFirst,
    Insert,
    Line,
}

/// The editor with its text.
pub struct Nano {
    text: Text,
    name: String,
    cursor: Place,
    column: usize,
    top: usize,
    rows: usize,
    ask: Option<Ask>,
    answer: String,
    message: String,
    /// Lines removed with Ctrl-K. Consecutive ones are joined until another key is pressed.
    cut: String,
    was_cut: bool,
    mark: Option<Place>,
    /// Whether Escape was pressed, which combines the next key with Alt.
    alt: bool,
    searched: String,
    with: String,
    /// The number of replaced matches, and the position to return to.
    replaced: usize,
    begun: Place,
    pasting: bool,
    help: bool,
    manner: Manner,
}

const KEYS: [(&str, &str); 12] = [
    ("^G", "Help"),
    ("^X", "Exit"),
    ("^O", "Write Out"),
    ("^R", "Read File"),
    ("^W", "Where Is"),
    ("^\\", "Replace"),
    ("^K", "Cut"),
    ("^U", "Paste"),
    ("^C", "Location"),
    ("^_", "Go To Line"),
    ("M-U", "Undo"),
    ("M-E", "Redo"),
];

const HELP: &str = "\
 ^ is the Ctrl key, M- is Alt, or Escape before the letter.

 ^X (F2)  exit                       ^O ^S (F3)  write the file
 ^W (F6)  search    M-W  again       ^\\ M-R      replace
 ^K (F9)  cut a line, or what is marked          ^U (F10)  paste
 M-A      set a mark                 M-6         copy
 ^A ^E    beginning, end of a line   ^Y ^V       a page up, down
 M-\\ M-/  first, last line           ^_ M-G      go to a line
 M-U M-E  undo, redo                 ^R          insert a file

 Any key closes this.";

impl Nano {
    /// Opens a file. An empty name creates a text without a file.
    pub fn open(name: &str, line: usize, manner: Manner, files: &dyn Files) -> Self {
        let (text, message) = match files.read(name) {
            _ if name.is_empty() => (Text::default(), String::new()),
            Ok(Some(content)) => {
                let text = manner.text_of(&String::from_utf8_lossy(&content));
                let count = String::from_utf8_lossy(&content).lines().count();
                (text, format!("Read {count} line{}", if count == 1 { "" } else { "s" }))
            }
            Ok(None) => (Text::default(), "New File".to_owned()),
            Err(why) => (Text::default(), format!("Error reading {name}: {why}")),
        };
        let cursor = Place::new(line.saturating_sub(1).min(text.last()), 0);
        Self {
            text,
            name: name.to_owned(),
            cursor,
            column: 0,
            top: 0,
            rows: 20,
            ask: None,
            answer: String::new(),
            message,
            cut: String::new(),
            was_cut: false,
            mark: None,
            alt: false,
            searched: String::new(),
            with: String::new(),
            replaced: 0,
            begun: Place::default(),
            pasting: false,
            help: false,
            manner,
        }
    }

    /// Handles a key.
    pub fn key(&mut self, key: char, files: &dyn Files) -> Step {
        if std::mem::take(&mut self.help) {
            return Step::More;
        }
        let with_alt = std::mem::take(&mut self.alt);
        if key == key::ESCAPE && !with_alt {
            self.alt = true;
            return Step::More;
        }
        if self.ask.is_some() {
            return self.answer_key(key, files);
        }
        self.message.clear();
        let was_cut = std::mem::take(&mut self.was_cut);
        let before = self.cursor;
        if with_alt {
            self.alt_key(key.to_ascii_lowercase());
        } else if key::is_text(key) || matches!(key, key::ENTER | '\n') {
            self.type_key(key);
            // Consecutive typing is undone in one step.
            if !matches!(key, ' ' | '\t' | key::ENTER) {
                return Step::More;
            }
        } else {
            self.text.settle(before);
            if let Some(step) = self.command(key, was_cut, files) {
                return step;
            }
        }
        self.keep_last_line_empty();
        self.text.settle(before);
        Step::More
    }

    fn command(&mut self, key: char, was_cut: bool, files: &dyn Files) -> Option<Step> {
        const F2: char = '\u{f711}';
        const F3: char = '\u{f712}';
        const F6: char = '\u{f715}';
        const F9: char = '\u{f718}';
        const F10: char = '\u{f719}';
        let (at, last, page) = (self.cursor, self.text.last(), self.rows.max(3) - 2);
        match key {
            '\x07' | key::F1 => self.help = true,
            '\x18' | F2 if !self.text.is_changed() => return Some(Step::Quit(0)),
            '\x18' | F2 => self.ask(Ask::SaveFirst, ""),
            '\x0f' | F3 => {
                let name = self.name.clone();
                self.ask(Ask::Write { then_exit: false }, &name);
            }
            '\x13' if !self.name.is_empty() => drop(self.write(&self.name.clone(), files)),
            '\x13' => self.ask(Ask::Write { then_exit: false }, ""),
            '\x12' => self.ask(Ask::Insert, ""),
            '\x17' | F6 => self.ask(Ask::Search, ""),
            '\x1c' => self.ask(Ask::Replace, ""),
            '\x1f' => self.ask(Ask::Line, ""),
            '\x0b' | F9 => self.cut(was_cut),
            '\x15' | F10 => {
                let cut = self.cut.clone();
                self.cursor = self.text.insert(at, &cut);
            }
            '\x03' => {
                let (line, count, width) = (at.line + 1, self.text.len(), self.text.width(at.line) + 1);
                self.message = format!("line {line}/{count} ({}%), col {}/{width}", line * 100 / count, at.col + 1);
            }
            '\x1e' => self.set_mark(),
            '\x01' | key::HOME => self.cursor.col = 0,
            '\x05' | key::END => self.cursor.col = self.text.width(at.line),
            '\x10' | key::UP => self.go_line(at.line.saturating_sub(1)),
            '\x0e' | key::DOWN => self.go_line((at.line + 1).min(last)),
            '\x19' | key::PAGE_UP => self.go_line(at.line.saturating_sub(page)),
            '\x16' | key::PAGE_DOWN => self.go_line((at.line + page).min(last)),
            '\x02' | key::LEFT if at.col > 0 => self.cursor.col -= 1,
            '\x02' | key::LEFT if at.line > 0 => self.cursor = Place::new(at.line - 1, self.text.width(at.line - 1)),
            '\x06' | key::RIGHT if at.col < self.text.width(at.line) => self.cursor.col += 1,
            '\x06' | key::RIGHT if at.line < last => self.cursor = Place::new(at.line + 1, 0),
            '\x04' | key::DELETE => self.delete(),
            '\x08' | key::BACKSPACE if at != Place::default() => {
                self.command(key::LEFT, false, files);
                self.delete();
            }
            key::PASTE => self.pasting = true,
            key::PASTED => self.pasting = false,
            _ => {}
        }
        if !matches!(key, '\x10' | '\x0e' | '\x19' | '\x16' | key::UP | key::DOWN | key::PAGE_UP | key::PAGE_DOWN) {
            self.column = self.cursor.col;
        }
        None
    }

    fn alt_key(&mut self, key: char) {
        match key {
            'u' | 'e' => {
                self.text.settle(self.cursor);
                match self.text.undo(key == 'u') {
                    Some(place) => self.cursor = place,
                    None => self.message = format!("Nothing to {}", if key == 'u' { "undo" } else { "redo" }),
                }
            }
            'a' => self.set_mark(),
            '6' | '^' => {
                let (from, to) = self.marked().unwrap_or((
                    Place::new(self.cursor.line, 0),
                    Place::new(self.cursor.line, self.text.width(self.cursor.line)),
                ));
                self.cut = self.text.between(from, to);
                if self.mark.take().is_none() {
                    self.cut.push('\n');
                }
            }
            'w' => self.search(true),
            'q' => self.search(false),
            'r' => self.ask(Ask::Replace, ""),
            'g' => self.ask(Ask::Line, ""),
            '\\' | '|' => self.cursor = Place::default(),
            '/' | '?' => self.cursor = self.text.end(),
            _ => {}
        }
    }

    fn set_mark(&mut self) {
        self.mark = if self.mark.is_none() { Some(self.cursor) } else { None };
        self.message = if self.mark.is_some() { "Mark Set" } else { "Mark Unset" }.to_owned();
    }

    fn marked(&self) -> Option<(Place, Place)> {
        self.mark.map(|mark| (mark.min(self.cursor), mark.max(self.cursor)))
    }

    fn go_line(&mut self, line: usize) {
        self.cursor = Place::new(line, self.column.min(self.text.width(line)));
    }

    /// Cuts the marked text, or the whole line. Consecutive cuts are joined.
    fn cut(&mut self, goes_on: bool) {
        if let Some((from, to)) = self.marked() {
            self.cut = self.text.between(from, to);
            self.text.remove(from, to);
            (self.cursor, self.mark) = (from, None);
            return;
        }
        if !goes_on {
            self.cut.clear();
        }
        self.was_cut = true;
        let line = self.cursor.line;
        if line == self.text.last() && self.text.line(line).is_empty() {
            return;
        }
        let taken = self.text.splice(line, 1, []);
        self.cut.extend(taken.iter().flat_map(|line| [line, "\n"]));
        self.cursor = Place::new(line, 0);
        if line == self.text.len() {
            self.text.splice(line, 0, [String::new()]);
        }
    }

    fn ask(&mut self, ask: Ask, answer: &str) {
        self.ask = Some(ask);
        answer.clone_into(&mut self.answer);
    }

    fn answer_key(&mut self, key: char, files: &dyn Files) -> Step {
        let Some(ask) = self.ask else { return Step::More };
        if key == '\x03' || key == key::ESCAPE {
            self.ask = None;
            self.message = "Cancelled".to_owned();
            return Step::More;
        }
        match (ask, key.to_ascii_lowercase()) {
            (Ask::SaveFirst, 'n') => return Step::Quit(0),
            (Ask::SaveFirst, 'y') => {
                let name = self.name.clone();
                self.ask(Ask::Write { then_exit: true }, &name);
            }
            (Ask::SaveFirst, _) => {}
            (Ask::This, key) => self.replace_this(key),
            (_, key::ENTER | '\n') => {
                self.ask = None;
                let answer = std::mem::take(&mut self.answer);
                return self.answered(ask, answer, files);
            }
            (_, key::BACKSPACE | '\x08') => drop(self.answer.pop()),
            (_, '\x15' | '\x0b') => self.answer.clear(),
            _ if key::is_text(key) => self.answer.push(key),
            _ => {}
        }
        Step::More
    }

    fn answered(&mut self, ask: Ask, answer: String, files: &dyn Files) -> Step {
        match ask {
            Ask::Search | Ask::Replace => {
                if !answer.is_empty() {
                    self.searched = answer;
                }
                if self.searched.is_empty() {
                    self.message = "Cancelled".to_owned();
                } else if ask == Ask::Search {
                    self.search(true);
                } else {
                    self.ask(Ask::With, "");
                }
            }
            Ask::With => {
                self.with = answer;
                (self.replaced, self.begun) = (0, self.cursor);
                self.cursor = Place::default();
                self.next_to_replace(Place::default());
            }
            Ask::Write { then_exit } => {
                let is_written = !answer.is_empty() && self.write(&answer, files);
                if answer.is_empty() {
                    self.message = "Cancelled".to_owned();
                }
                if then_exit && is_written {
                    return Step::Quit(0);
                }
            }
            Ask::Insert => match files.read(&answer) {
                Ok(Some(content)) => {
                    self.cursor = self.text.insert(self.cursor, &String::from_utf8_lossy(&content));
                    self.keep_last_line_empty();
                    self.text.settle(self.cursor);
                }
                Ok(None) => self.message = format!("File \"{answer}\" not found"),
                Err(why) => self.message = format!("Error reading {answer}: {why}"),
            },
            Ask::Line => match answer.split([',', ' ']).next().unwrap_or_default().parse::<usize>() {
                Ok(line) => self.cursor = Place::new(line.saturating_sub(1).min(self.text.last()), 0),
                Err(_) => self.message = "Invalid line or column number".to_owned(),
            },
            Ask::SaveFirst | Ask::This => {}
        }
        Step::More
    }

    fn write(&mut self, name: &str, files: &dyn Files) -> bool {
        let content = self.manner.content_of(&self.text);
        match files.write(name, content.as_bytes()) {
            Ok(()) => {
                name.clone_into(&mut self.name);
                self.text.saved();
                let count = content.lines().count();
                self.message = format!("Wrote {count} line{}", if count == 1 { "" } else { "s" });
                true
            }
            Err(why) => {
                self.message = format!("Error writing {name}: {why}");
                false
            }
        }
    }

    /// The next match after a position, or before it, in the same line or another one, wrapping around at the end.
    fn find(&self, from: Place, down: bool, here: bool) -> Option<Place> {
        let pattern = Pattern::literal(&self.searched, true).ok()?;
        let (count, start) = (self.text.len(), self.text.byte(from));
        (0..=count).find_map(|step| {
            let line = if down { (from.line + step) % count } else { (from.line + count - step % count) % count };
            let found = pattern.all(self.text.line(line));
            let fits = |at: &&(usize, usize)| match (step, down) {
                (0, true) => at.0 > start || here && at.0 == start,
                (0, false) => at.0 < start,
                _ => true,
            };
            let hit = if down { found.iter().find(fits) } else { found.iter().rev().find(fits) };
            hit.map(|(byte, _)| Place::new(line, self.text.column(line, *byte)))
        })
    }

    fn search(&mut self, down: bool) {
        match self.find(self.cursor, down, false) {
            Some(place) => {
                if (place < self.cursor) == down {
                    self.message = "Search Wrapped".to_owned();
                }
                self.cursor = place;
            }
            None => self.message = format!("\"{}\" not found", self.searched),
        }
    }

    fn next_to_replace(&mut self, from: Place) {
        match self.find(from, true, true).filter(|place| *place >= from) {
            Some(place) => {
                self.cursor = place;
                self.ask(Ask::This, "");
            }
            None => {
                self.ask = None;
                self.cursor = Place::new(self.begun.line.min(self.text.last()), 0);
                let count = self.replaced;
                self.message = match count {
                    0 => format!("\"{}\" not found", self.searched),
                    count => format!("Replaced {count} occurrence{}", if count == 1 { "" } else { "s" }),
                };
            }
        }
    }

    fn replace_this(&mut self, key: char) {
        while self.ask == Some(Ask::This) {
            let length = self.searched.chars().count();
            let mut behind = Place::new(self.cursor.line, self.cursor.col + length);
            match key {
                'y' | 'a' => {
                    self.text.remove(self.cursor, behind);
                    let with = self.with.clone();
                    behind = self.text.insert(self.cursor, &with);
                    self.replaced += 1;
                }
                'n' => {}
                _ => return,
            }
            self.next_to_replace(behind);
            if key != 'a' {
                break;
            }
        }
        self.text.settle(self.begun);
    }

    /// Draws the current screen.
    pub fn draw(&mut self, rows: usize, columns: usize) -> Picture {
        let (rows, columns) = (rows.max(6), columns.max(20));
        self.rows = rows - 4;
        let changed = if self.text.is_changed() { "Modified" } else { "" };
        let name = if self.name.is_empty() { "New Buffer" } else { &self.name };
        let left = "  GNU nano 7.2";
        let gap = (columns.saturating_sub(name.chars().count()) / 2).saturating_sub(left.len()).max(2);
        let title = format!("{left}{}{name}", " ".repeat(gap));
        let rest = columns.saturating_sub(title.chars().count() + 10);
        let title = format!("{title}{}{changed}", " ".repeat(rest));
        let mut picture = Picture { rows: vec![Row::filled(&title, Look::Inverse, columns)], cursor: (0, 0) };
        if self.help {
            picture.rows.extend(HELP.lines().take(rows - 1).map(|line| Row::of(line, Look::Plain, columns)));
            picture.rows.resize(rows, Row::default());
            return picture;
        }
        let line = self.cursor.line;
        if line < self.top || line >= self.top + self.rows {
            self.top = line.saturating_sub(self.rows / 2);
        }
        for line in self.top..self.top + self.rows {
            let mut row = self.draw_line(line, columns, &mut picture);
            if line >= self.text.len() {
                row = Row::default();
            }
            picture.rows.push(row);
        }
        self.draw_prompt(columns, &mut picture);
        let width = columns / (KEYS.len() / 2).min(columns / 13).max(1);
        let keys: &[(&str, &str)] = match self.ask {
            Some(Ask::SaveFirst | Ask::This) => &[("Y", "Yes"), ("^C", "Cancel"), ("N", "No"), ("A", "All")][..],
            Some(_) => &[("Enter", "OK"), ("^C", "Cancel")],
            None => &KEYS,
        };
        let keys = if self.ask == Some(Ask::SaveFirst) { &keys[..3] } else { keys };
        for half in 0..2 {
            let mut row = Row::default();
            for (key, what) in keys.iter().skip(half).step_by(2) {
                if row.width + width > columns {
                    break;
                }
                let end = row.width + width;
                row.extend(key, Look::Inverse);
                row.extend(&format!(" {what}").chars().take(width - key.len()).collect::<String>(), Look::Plain);
                while row.width < end {
                    row.push(' ', Look::Plain);
                }
            }
            picture.rows.push(row);
        }
        picture
    }

    /// Whether the text has changed since it was last written.
    pub fn is_modified(&self) -> bool {
        self.text.is_changed()
    }

    /// Draws a line in a single row. A long line is scrolled horizontally if the cursor is far to the right.
    fn draw_line(&self, line: usize, columns: usize, picture: &mut Picture) -> Row {
        let wide = |c: char, at: usize| if c == '\t' { 8 - at % 8 } else { width(c) };
        let is_cursor = line == self.cursor.line;
        let before = self.text.line(line).chars().take(self.cursor.col).fold(0, |at, c| at + wide(c, at));
        let skipped = if is_cursor && before + 1 >= columns { before + 9 - columns } else { 0 };
        let marked = self.marked();
        let (mut row, mut at) = (Row::default(), 0);
        for (col, c) in self.text.line(line).chars().enumerate() {
            let place = Place::new(line, col);
            let is_marked = marked.is_some_and(|(from, to)| from <= place && place < to);
            let look = match (is_marked, c == '\t' && self.is_yaml()) {
                (true, _) => Look::Inverse,
                (_, true) => Look::Error,
                _ => Look::Plain,
            };
            let next = at + wide(c, at);
            if next > skipped && next - skipped <= columns {
                match c {
                    '\t' => (at.max(skipped)..next).for_each(|_| row.push(' ', look)),
                    // Half of a wide character is not visible.
                    c => row.push(if at < skipped { ' ' } else { c }, look),
                }
            }
            at = next;
        }
        if is_cursor && self.ask.is_none() {
            picture.cursor = (picture.rows.len(), before - skipped);
        }
        row
    }

    fn draw_prompt(&self, columns: usize, picture: &mut Picture) {
        let question = match self.ask {
            None if self.message.is_empty() => {
                picture.rows.push(Row::default());
                return;
            }
            None => {
                let text = Row::of(&format!("[ {} ]", self.message), Look::Inverse, columns);
                let mut row = Row::of(&" ".repeat((columns - text.width) / 2), Look::Plain, columns);
                row.append(text);
                picture.rows.push(row);
                return;
            }
            Some(Ask::Search) if self.searched.is_empty() => "Search: ".to_owned(),
            Some(Ask::Search) => format!("Search [{}]: ", self.searched),
            Some(Ask::Replace) => "Search (to replace): ".to_owned(),
            Some(Ask::With) => "Replace with: ".to_owned(),
            Some(Ask::This) => "Replace this instance?".to_owned(),
            Some(Ask::Write { .. }) => "File Name to Write: ".to_owned(),
            Some(Ask::SaveFirst) => "Save modified buffer?".to_owned(),
            Some(Ask::Insert) => "File to insert: ".to_owned(),
            Some(Ask::Line) => "Enter line number, column number: ".to_owned(),
        };
        let text = format!("{question}{}", self.answer);
        let skipped = (text.chars().count() + 1).saturating_sub(columns);
        let shown: String = text.chars().skip(skipped).collect();
        if self.ask != Some(Ask::This) {
            picture.cursor = (picture.rows.len(), shown.chars().map(width).sum::<usize>().min(columns - 1));
        }
        picture.rows.push(Row::filled(&shown, Look::Inverse, columns));
    }
}
