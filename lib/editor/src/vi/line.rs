//! The line after `:`, `/` and `?`.

use super::{Done, Mode, Vi};
use crate::{Files, Place, key};

impl Vi {
    pub(super) fn begin_line(&mut self, kind: char, text: &str) {
        self.recalled = 0;
        self.mode = Mode::Line { kind, text: text.to_owned(), at: text.chars().count() };
    }

    pub(super) fn line_key(&mut self, key: char, files: &dyn Files) {
        let Mode::Line { kind, mut text, mut at } = std::mem::replace(&mut self.mode, Mode::Normal) else { return };
        let byte = |text: &str, at: usize| text.char_indices().nth(at).map_or(text.len(), |(at, _)| at);
        let width = text.chars().count();
        if !self.pending.is_empty() {
            // Ctrl-R inserts a register by name; Ctrl-W stands for the word under the cursor.
            self.pending.clear();
            let word = if key == '\x17' { self.word_here() } else { None };
            let with = word.or_else(|| self.register_of(Some(key)).map(|register| register.text)).unwrap_or_default();
            text.insert_str(byte(&text, at), &with);
            at += with.chars().count();
            self.mode = Mode::Line { kind, text, at };
            return;
        }
        match key {
            '\x12' => self.pending.push(key),
            key::ESCAPE | '\x03' => return,
            key::ENTER | '\n' => return self.enter_line(kind, &text, files),
            key::BACKSPACE | '\x08' if text.is_empty() => return,
            key::BACKSPACE | '\x08' if at > 0 => {
                at -= 1;
                text.remove(byte(&text, at));
            }
            key::DELETE if at < width => drop(text.remove(byte(&text, at))),
            // Ctrl-U, Ctrl-W, Ctrl-B, Ctrl-E.
            '\x15' => {
                text.replace_range(..byte(&text, at), "");
                at = 0;
            }
            '\x17' => {
                let head = &text[..byte(&text, at)];
                let kept = head.trim_end().rfind(char::is_whitespace).map_or(0, |space| space + 1);
                text = format!("{}{}", &head[..kept], &text[head.len()..]);
                at = text[..kept].chars().count();
            }
            '\x02' | key::HOME => at = 0,
            '\x05' | key::END => at = width,
            key::LEFT => at = at.saturating_sub(1),
            key::RIGHT => at = (at + 1).min(width),
            key::UP | key::DOWN | '\x10' | '\x0e' => {
                let past: Vec<&String> =
                    self.history.iter().filter(|(of, _)| *of == kind).map(|(_, line)| line).collect();
                let up = matches!(key, key::UP | '\x10');
                self.recalled = if up { (self.recalled + 1).min(past.len()) } else { self.recalled.saturating_sub(1) };
                text = past.get(past.len() - self.recalled).map_or(String::new(), |line| (*line).clone());
                at = text.chars().count();
            }
            key if key::is_text(key) => {
                text.insert(byte(&text, at), key);
                at += 1;
            }
            _ => {}
        }
        self.mode = Mode::Line { kind, text, at };
    }

    pub(super) fn enter_line(&mut self, kind: char, text: &str, files: &dyn Files) {
        if !text.is_empty() {
            self.history.retain(|(of, line)| (*of, line.as_str()) != (kind, text));
            self.history.push((kind, text.to_owned()));
        }
        let before = self.cursor;
        let done = match kind {
            ':' => self.ex(text, files),
            _ => self.search_for(kind, text).map(|to| {
                self.text.mark('\'', before);
                self.move_to(to);
            }),
        };
        if done.is_err() {
            self.stop_replay();
        }
    }

    /// `/pattern` and `?pattern`.
    pub(super) fn search_for(&mut self, kind: char, text: &str) -> Done<Place> {
        let (pattern, _) = super::range::cut(text, kind);
        if !pattern.is_empty() {
            self.searched = Some((pattern, kind == '/'));
        } else if let Some((_, down)) = &mut self.searched {
            *down = kind == '/';
        }
        self.search("", self.cursor, kind == '/')
    }
}
