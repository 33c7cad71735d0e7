//! Typing in `nano`, whose text always ends with an empty line (the "magic line" of GNU nano's `utils.c`).

use super::Nano;
use crate::{Place, Text, key};

/// How `nano` treats the ends of lines and of the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manner {
    /// As GNU nano does.
    Gnu,
    /// Enter indents, and the text has no empty line at its end. Keys that were recorded in it only fit this manner.
    Indenting,
}

impl Manner {
    pub(super) fn text_of(self, content: &str) -> Text {
        match self {
            Self::Gnu if !content.is_empty() => {
                Text::of(&format!("{}\n\n", content.strip_suffix('\n').unwrap_or(content)))
            }
            _ => Text::of(content),
        }
    }

    /// What a file gets for a text.
    pub(super) fn content_of(self, text: &Text) -> String {
        let mut content = text.content();
        if self == Self::Gnu || text.is_blank() {
            content.pop();
        }
        content
    }
}

impl Nano {
    pub(super) fn is_yaml(&self) -> bool {
        self.name.ends_with(".yaml") || self.name.ends_with(".yml")
    }

    pub(super) fn type_key(&mut self, key: char) {
        let at = self.cursor;
        let text = match key {
            key::ENTER | '\n' if self.pasting || self.manner == Manner::Gnu => "\n".to_owned(),
            key::ENTER | '\n' => {
                let indent = self.text.line(at.line).chars().take(at.col).take_while(|c| matches!(c, ' ' | '\t'));
                std::iter::once('\n').chain(indent).collect()
            }
            // YAML does not allow tabs.
            '\t' if self.is_yaml() && !self.pasting => {
                " ".repeat(if self.manner == Manner::Gnu { 2 } else { 2 - at.col % 2 })
            }
            key => key.to_string(),
        };
        self.cursor = self.text.insert(at, &text);
        self.column = self.cursor.col;
        self.keep_last_line_empty();
    }

    pub(super) fn delete(&mut self) {
        let at = self.cursor;
        let is_before_end = self.manner == Manner::Gnu && at.line + 1 == self.text.last() && at.col > 0;
        if at.col < self.text.width(at.line) {
            self.text.remove(at, Place::new(at.line, at.col + 1));
        } else if at.line < self.text.last() && !is_before_end {
            self.text.remove(at, Place::new(at.line + 1, 0));
        }
    }

    /// A paste is one change, so it only gets the line after its end.
    pub(super) fn keep_last_line_empty(&mut self) {
        if self.manner == Manner::Gnu && !self.pasting && !self.text.line(self.text.last()).is_empty() {
            self.text.splice(self.text.len(), 0, [String::new()]);
        }
    }
}
