//! Translates key events to the sequences that a terminal sends to full-screen programs.

use super::keyboard::{Chord, KeyEvent};

/// The meaning of a pressed key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pressed {
    Sent(String),
    /// Ctrl-Alt-C, which ends any program.
    Leave,
    /// A key for the browser.
    Nothing,
}

/// Translates a key event.
pub fn pressed(event: &KeyEvent) -> Pressed {
    let sent = match event.chord() {
        Chord::Control('c') if event.alt => return Pressed::Leave,
        Chord::Control(key) => control(key).map(String::from),
        // As in Apple's Terminal, Option types. An escape character would end the insert mode of `vi`.
        Chord::Text(character) | Chord::Symbol { symbol: character, .. } => Some(character.to_string()),
        Chord::Meta(key) => Some(format!("\x1b{key}")),
        // The one key that leaves the console on any keyboard.
        Chord::Named("Tab") if event.shift => None,
        Chord::Named(name) => named(name).map(str::to_owned),
        Chord::Copy | Chord::Foreign => None,
    };
    sent.map_or(Pressed::Nothing, Pressed::Sent)
}

/// The control character for Ctrl and another character.
fn control(key: char) -> Option<char> {
    let code = match key {
        'a'..='z' | 'A'..='Z' | '[' | '\\' | ']' => key as u8 & 0x1f,
        '^' | '6' => 0x1e,
        '_' | '-' | '/' | '7' => 0x1f,
        ' ' | '@' => 0,
        _ => return None,
    };
    Some(char::from(code))
}

/// The sequence for a key without a character. F5, F11 and F12 belong to the browser.
fn named(key: &str) -> Option<&'static str> {
    Some(match key {
        "Enter" => "\r",
        "Backspace" => "\x7f",
        "Tab" => "\t",
        "Escape" => "\x1b",
        "ArrowUp" => "\x1b[A",
        "ArrowDown" => "\x1b[B",
        "ArrowRight" => "\x1b[C",
        "ArrowLeft" => "\x1b[D",
        "Home" => "\x1b[H",
        "End" => "\x1b[F",
        "Insert" => "\x1b[2~",
        "Delete" => "\x1b[3~",
        "PageUp" => "\x1b[5~",
        "PageDown" => "\x1b[6~",
        "F1" => "\x1b[11~",
        "F2" => "\x1b[12~",
        "F3" => "\x1b[13~",
        "F4" => "\x1b[14~",
        "F6" => "\x1b[17~",
        "F7" => "\x1b[18~",
        "F8" => "\x1b[19~",
        "F9" => "\x1b[20~",
        "F10" => "\x1b[21~",
        _ => return None,
    })
}

/// Converts text that arrived at once. Text with several lines was pasted, and is sent as text instead of keys.
pub fn entered(text: &str) -> String {
    match text.contains('\n') && text.len() > 1 {
        true => format!("\x1b[200~{text}\x1b[201~"),
        false => text.replace('\n', "\r"),
    }
}
