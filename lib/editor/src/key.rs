//! Keys as single `char`s, and their conversion from and to the sequences of a terminal. Keys without a character use
//! Unicode's private use area.

pub const ESCAPE: char = '\x1b';
pub const ENTER: char = '\r';
pub const BACKSPACE: char = '\x7f';
pub const UP: char = '\u{f700}';
pub const DOWN: char = '\u{f701}';
pub const LEFT: char = '\u{f702}';
pub const RIGHT: char = '\u{f703}';
pub const HOME: char = '\u{f704}';
pub const END: char = '\u{f705}';
pub const PAGE_UP: char = '\u{f706}';
pub const PAGE_DOWN: char = '\u{f707}';
pub const DELETE: char = '\u{f708}';
pub const INSERT: char = '\u{f709}';
/// Marks the beginning and the end of pasted text.
pub const PASTE: char = '\u{f70a}';
pub const PASTED: char = '\u{f70b}';
/// `F1`; the other function keys follow.
pub const F1: char = '\u{f710}';

/// The key for Ctrl and a letter.
pub const fn ctrl(letter: char) -> char {
    (letter as u8 & 0x1f) as char
}

/// Whether a key inserts itself as text.
pub fn is_text(key: char) -> bool {
    key == '\t' || !key.is_control() && !('\u{f700}'..='\u{f7ff}').contains(&key)
}

/// Decodes the keys in a terminal's input. An escape character that does not begin a known sequence is the key Escape.
pub fn decode(sent: &str) -> Vec<char> {
    let mut keys = Vec::with_capacity(sent.len());
    let mut rest = sent;
    while let Some(next) = rest.chars().next() {
        let (key, length) = match rest.strip_prefix("\x1b[").or_else(|| rest.strip_prefix("\x1bO")) {
            Some(sequence) => match special(sequence, rest.as_bytes()[1]) {
                Some((key, length)) => (key, 2 + length),
                None => (Some(next), 1),
            },
            None => (Some(next), next.len_utf8()),
        };
        keys.extend(key);
        rest = &rest[length..];
    }
    keys
}

/// The key for a control sequence, and the length of the sequence; no key for unknown ones.
fn special(sequence: &str, introducer: u8) -> Option<(Option<char>, usize)> {
    let end = sequence.find(|c: char| !c.is_ascii_digit() && c != ';')?;
    let last = sequence.as_bytes()[end];
    let number = sequence[..end].split(';').next().unwrap_or_default();
    let key = match last {
        b'A' => UP,
        b'B' => DOWN,
        b'C' => RIGHT,
        b'D' => LEFT,
        b'H' => HOME,
        b'F' => END,
        b'P'..=b'S' if introducer == b'O' => char::from_u32(F1 as u32 + u32::from(last - b'P'))?,
        // In vi, `Esc O` opens a line.
        _ if introducer == b'O' => return None,
        b'~' => match number {
            "1" | "7" => HOME,
            "2" => INSERT,
            "3" => DELETE,
            "4" | "8" => END,
            "5" => PAGE_UP,
            "6" => PAGE_DOWN,
            "200" => PASTE,
            "201" => PASTED,
            number => {
                // There are gaps between the groups of function keys.
                let number: u32 = number.parse().ok()?;
                let gaps = u32::from(number > 16) + u32::from(number > 22);
                char::from_u32(F1 as u32 + number.checked_sub(11 + gaps).filter(|key| *key < 12)?)?
            }
        },
        // A report from the terminal, such as its size.
        b't' | b'I' | b'O' | b'R' if end > 0 => return Some((None, end + 1)),
        _ => return None,
    };
    Some((Some(key), end + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_told_from_the_escape_before_a_command() {
        assert_eq!(decode("a\x1b[A\x1b[3~\x1b[15~\x1b[1;5Cü"), ['a', UP, DELETE, '\u{f714}', RIGHT, 'ü']);
        assert_eq!(decode("\x1bOnew"), [ESCAPE, 'O', 'n', 'e', 'w']);
        assert_eq!(decode("\x1b"), [ESCAPE]);
        assert_eq!(decode("\x1b[48;24;80;0;0tx"), ['x']);
        assert_eq!(decode("\x1b[200~a\x1b[201~"), [PASTE, 'a', PASTED]);
    }
}
