//! Translates key events to the sequences that a terminal sends to full-screen programs.

use web_sys::KeyboardEvent;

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
pub fn pressed(event: &KeyboardEvent) -> Pressed {
    // If AltGr produces a character, the program gets that character.
    let with_alt = event.alt_key() && !event.get_modifier_state("AltGraph");
    let ctrl = event.ctrl_key() && !event.get_modifier_state("AltGraph");
    let key = event.key();
    // With Alt, a Mac reports a different character than the one on the key.
    let on_key = event.code().strip_prefix("Key").map(str::to_ascii_lowercase);
    let key = on_key.filter(|_| with_alt).unwrap_or(key);
    if event.meta_key() { Pressed::Nothing } else { read(&key, ctrl, with_alt, event.shift_key()) }
}

fn read(key: &str, ctrl: bool, alt: bool, shift: bool) -> Pressed {
    let mut chars = key.chars();
    let sent = match (chars.next(), chars.next()) {
        (Some(one), None) => match (ctrl, alt) {
            (true, true) if one.eq_ignore_ascii_case(&'c') => return Pressed::Leave,
            // Ctrl-Shift-C and Ctrl-Shift-V copy and paste. Ctrl-Alt stands for Ctrl, which browsers reserve for some
            // keys.
            (true, false) if shift && one.is_ascii_alphabetic() => return Pressed::Nothing,
            (true, _) => match control(one) {
                Some(control) => control.to_string(),
                None => return Pressed::Nothing,
            },
            (false, true) => format!("\x1b{one}"),
            (false, false) => one.to_string(),
        },
        _ => match named(key, shift) {
            Some(sequence) => sequence.to_owned(),
            None => return Pressed::Nothing,
        },
    };
    Pressed::Sent(sent)
}

/// The control character for Ctrl and another character.
pub fn control(key: char) -> Option<char> {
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
pub fn named(key: &str, shift: bool) -> Option<&'static str> {
    Some(match key {
        "Enter" => "\r",
        "Backspace" => "\x7f",
        "Tab" if shift => "\x1b[Z",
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_reserved_by_the_browser_have_a_substitute() {
        let sent = |text: &str| Pressed::Sent(text.to_owned());
        assert_eq!(read("w", true, false, false), sent("\x17"));
        assert_eq!(read("w", true, true, false), sent("\x17"));
        assert_eq!(read("c", true, true, false), Pressed::Leave);
        assert_eq!(read("c", true, false, false), sent("\x03"));
        assert_eq!(read("V", true, false, true), Pressed::Nothing);
        assert_eq!(read("u", false, true, false), sent("\x1bu"));
        assert_eq!(read("ü", false, false, false), sent("ü"));
        assert_eq!(read("Shift", false, false, true), Pressed::Nothing);
        assert_eq!(entered("a\nb"), "\x1b[200~a\nb\x1b[201~");
    }
}
