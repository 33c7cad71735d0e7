//! What a full-screen program says: the row of the cursor with its indentation, the character there, and the status.

use crate::console::screen::Program;

/// nano has two rows of shortcuts below its status.
const NANO_SHORTCUT_ROWS: usize = 2;
/// vi shows the cursor's position in its last columns, if the screen is wide enough (`lib/editor/src/vi/draw.rs`).
const RULER_WIDTH: usize = 30;

/// The screen of a full-screen program.
#[derive(Clone, Default)]
pub struct Display {
    pub program: Option<Program>,
    /// The text of each row.
    pub rows: Vec<String>,
    pub columns: usize,
    pub cursor: Cursor,
}

/// The place of the cursor on the screen.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Cursor {
    pub row: usize,
    /// The number of characters before it in its row.
    pub offset: usize,
    /// How many of them are not part of the file, because they are the number of the line.
    pub margin: usize,
}

impl Display {
    /// The words for what has changed since an earlier display.
    pub fn news(&self, before: &Self) -> String {
        let mut words = Vec::new();
        let is_at_status = self.cursor.row == self.status_row();
        let status = self.status();
        if status != before.status() && !status.is_empty() {
            words.push(status);
        }

        let is_other_row = self.cursor.row != before.cursor.row || self.cursor_row() != before.cursor_row();
        let is_editor = matches!(self.program, Some(Program::Vi | Program::Nano));
        if is_editor && !is_at_status {
            if is_other_row {
                words.push(self.describe_row());
            }
            if is_other_row || self.cursor != before.cursor {
                words.push(self.describe_cursor());
            }
        } else if is_other_row && !is_at_status {
            words.push(self.cursor_row().trim().to_owned());
        }
        words.join("\n")
    }

    fn status_row(&self) -> usize {
        let below = if self.program == Some(Program::Nano) { NANO_SHORTCUT_ROWS } else { 0 };
        self.rows.len().saturating_sub(1 + below)
    }

    /// The message, the mode or the question of the program.
    fn status(&self) -> String {
        let Some(row) = self.rows.get(self.status_row()) else { return String::new() };
        let is_ruled = self.program == Some(Program::Vi) && self.cursor.row != self.status_row() && has_ruler(row);
        // The ruler changes with each move, which is spoken anyway.
        let width = if is_ruled { self.columns.saturating_sub(RULER_WIDTH) } else { usize::MAX };
        row.chars().take(width).collect::<String>().trim().to_owned()
    }

    /// The text in the cursor's row, without the number of the line.
    fn cursor_row(&self) -> String {
        let row = self.rows.get(self.cursor.row).map_or("", |row| row.trim_end());
        row.chars().skip(self.cursor.margin).collect()
    }

    fn describe_row(&self) -> String {
        let row = self.cursor_row();
        let text = row.trim_start();
        if text.is_empty() {
            return "Blank line".to_owned();
        }
        format!("Indent {}, {text}", row.len() - text.len())
    }

    fn describe_cursor(&self) -> String {
        let offset = self.cursor.offset.saturating_sub(self.cursor.margin);
        let character = self.cursor_row().chars().nth(offset).map_or_else(|| "end of line".to_owned(), name_of);
        format!("{character}, column {}", offset + 1)
    }
}

/// Whether a row ends like vi's ruler, such as `12,5   All` or `80,1   45%`.
fn has_ruler(row: &str) -> bool {
    let position = row.split_whitespace().rev().nth(1).and_then(|word| word.split_once(','));
    position.is_some_and(|(line, column)| line.parse::<u32>().is_ok() && column.parse::<u32>().is_ok())
}

/// Screen readers skip most punctuation within a sentence, and do not distinguish capitals.
fn name_of(character: char) -> String {
    let name = match character {
        ' ' => "space",
        '-' => "dash",
        '_' => "underscore",
        ':' => "colon",
        ';' => "semicolon",
        ',' => "comma",
        '.' => "dot",
        '!' => "exclamation mark",
        '?' => "question mark",
        '\'' => "apostrophe",
        '"' => "quote",
        '`' => "backtick",
        '/' => "slash",
        '\\' => "backslash",
        '|' => "bar",
        '#' => "hash",
        '*' => "star",
        '~' => "tilde",
        '^' => "caret",
        '<' => "less than",
        '>' => "greater than",
        '(' => "left parenthesis",
        ')' => "right parenthesis",
        '[' => "left bracket",
        ']' => "right bracket",
        '{' => "left brace",
        '}' => "right brace",
        _ if character.is_uppercase() => return format!("capital {character}"),
        _ => return character.to_string(),
    };
    name.to_owned()
}

#[cfg(test)]
mod tests {
    use super::{Cursor, Display, Program};

    /// vi with a manifest, a message, and its ruler.
    fn vi(row: usize, offset: usize, message: &str) -> Display {
        let status = format!("{message:<50}{:<10} {:<13} All", "", format!("{},{}", row + 1, offset + 1));
        let rows = ["spec:", "  containers:", "  - name: Web", "", &status].map(str::to_owned).to_vec();
        Display { program: Some(Program::Vi), rows, columns: 80, cursor: Cursor { row, offset, margin: 0 } }
    }

    #[test]
    fn another_row_is_spoken_with_its_indentation() {
        assert_eq!(vi(2, 2, "").news(&vi(1, 2, "")), "Indent 2, - name: Web\ndash, column 3");
        assert_eq!(vi(3, 0, "").news(&vi(2, 0, "")), "Blank line\nend of line, column 1");
    }

    #[test]
    fn a_move_within_a_row_only_says_the_character() {
        let said = [1, 4, 8, 10].map(|offset| vi(2, offset, "").news(&vi(2, 0, "")));
        assert_eq!(said, ["space, column 2", "n, column 5", "colon, column 9", "capital W, column 11"]);
        assert_eq!(vi(2, 4, "").news(&vi(2, 4, "")), "");
    }

    #[test]
    fn a_changed_row_is_spoken_again() {
        let mut shifted = vi(1, 2, "");
        shifted.rows[1] = "    containers:".to_owned();
        assert_eq!(shifted.news(&vi(1, 2, "")), "Indent 4, containers:\nspace, column 3");
    }

    #[test]
    fn the_number_of_a_line_is_no_indentation() {
        let mut numbered = vi(1, 6, "");
        (numbered.rows[1], numbered.cursor.margin) = ("  2   containers:".to_owned(), 4);
        assert_eq!(numbered.news(&vi(0, 0, "")), "Indent 2, containers:\nc, column 3");
    }

    #[test]
    fn the_status_is_spoken_without_the_ruler() {
        assert_eq!(vi(0, 0, "-- INSERT --").news(&vi(0, 0, "")), "-- INSERT --");

        let mut long = vi(0, 0, "");
        long.rows[4] = "E37: No write since last change (add ! to override)".to_owned();
        assert_eq!(long.news(&vi(0, 0, "")), long.rows[4]);
    }

    #[test]
    fn nano_has_its_status_above_its_shortcuts() {
        let nano = |status: &str, row| {
            let rows = ["GNU nano", "spec:", status, "^G Help", "^X Exit"].map(str::to_owned).to_vec();
            Display { program: Some(Program::Nano), rows, columns: 80, cursor: Cursor { row, ..Cursor::default() } }
        };
        assert_eq!(nano("   [ Wrote 1 line ]", 1).news(&nano("", 1)), "[ Wrote 1 line ]");
        assert_eq!(nano("Save modified buffer?", 2).news(&nano("", 1)), "Save modified buffer?");
    }
}
