//! The screen content of a program, and the control sequences that display it.

use std::fmt::Write;

/// The style of text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Look {
    #[default]
    Plain,
    Bold,
    Inverse,
    Error,
    /// A key of a YAML mapping.
    Key,
    Comment,
    Quoted,
    /// Text outside the content: line numbers, and the lines after the end.
    Quiet,
}

impl Look {
    fn codes(self) -> &'static str {
        match self {
            Self::Plain => "\x1b[m",
            Self::Bold => "\x1b[0;1m",
            Self::Inverse => "\x1b[0;7m",
            Self::Error => "\x1b[0;97;41m",
            Self::Key => "\x1b[0;36m",
            Self::Comment => "\x1b[0;34m",
            Self::Quoted => "\x1b[0;35m",
            Self::Quiet => "\x1b[0;33m",
        }
    }
}

/// The number of columns that a character needs.
pub fn width(c: char) -> usize {
    match u32::from(c) {
        0x300..=0x36f | 0x200b..=0x200f | 0xfe00..=0xfe0f => 0,
        0x1100..=0x115f | 0x2e80..=0xa4cf | 0xac00..=0xd7a3 | 0xf900..=0xfaff | 0xfe30..=0xfe6f | 0xff00..=0xff60 => 2,
        0x1f300..=0x1f64f | 0x1f900..=0x1f9ff | 0x20000..=0x3fffd => 2,
        _ => 1,
    }
}

/// A row of the screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    codes: String,
    look: Look,
    /// The number of used columns.
    pub width: usize,
}

impl Row {
    /// Creates a row in a single style, padded and truncated to `columns`.
    pub fn filled(text: &str, look: Look, columns: usize) -> Self {
        let mut row = Self::of(text, look, columns);
        while row.width < columns {
            row.push(' ', look);
        }
        row
    }

    pub fn of(text: &str, look: Look, columns: usize) -> Self {
        let mut row = Self::default();
        for c in text.chars() {
            if row.width + width(c) > columns {
                break;
            }
            row.push(c, look);
        }
        row
    }

    /// Appends another row to this one.
    pub fn append(&mut self, row: Self) {
        self.codes.push_str(&row.codes);
        self.width += row.width;
        self.look = row.look;
    }

    pub fn push(&mut self, c: char, look: Look) {
        if self.look != look {
            self.look = look;
            self.codes.push_str(look.codes());
        }
        // Characters that would move the cursor are replaced.
        self.codes.push(if c.is_control() { '?' } else { c });
        self.width += width(c);
    }

    pub fn extend(&mut self, text: &str, look: Look) {
        text.chars().for_each(|c| self.push(c, look));
    }
}

/// The content of a whole screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Picture {
    pub rows: Vec<Row>,
    /// The row and column of the cursor, from 0 on.
    pub cursor: (usize, usize),
}

impl Picture {
    /// The text of the screen without colors.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for row in &self.rows {
            let mut rest = row.codes.as_str();
            while let Some(at) = rest.find('\x1b') {
                text.push_str(&rest[..at]);
                rest = rest[at..].split_once('m').map_or("", |(_, rest)| rest);
            }
            text.push_str(rest);
            text.push('\n');
        }
        text
    }
}

/// Remembers the content of a screen, and creates the control sequences that change it to another picture.
#[derive(Default)]
pub struct Painter(Vec<Row>);

impl Painter {
    /// Forgets the content after the screen was changed by others.
    pub fn forget(&mut self) {
        self.0.clear();
    }

    /// The control sequences for the rows that differ.
    pub fn paint(&mut self, picture: &Picture) -> String {
        let mut out = String::from("\x1b[?25l");
        for (at, row) in picture.rows.iter().enumerate() {
            if self.0.get(at) != Some(row) {
                // Writing to a `String` cannot fail.
                let _ = write!(out, "\x1b[{};1H\x1b[m\x1b[2K{}", at + 1, row.codes);
            }
        }
        let (row, column) = picture.cursor;
        let _ = write!(out, "\x1b[m\x1b[{};{}H\x1b[?25h", row + 1, column + 1);
        self.0.clone_from(&picture.rows);
        out
    }
}
