//! Converts a program's output to log operations: lines, and the few control characters that are relevant without a
//! real terminal.

/// A change to the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    Text(String),
    NewLine,
    /// Restarts the line, for progress displays.
    Return,
    /// Redraws the screen, for `watch`. Output from before the program is kept.
    Redraw,
    /// `clear`
    Clear,
}

/// The maximum length of a line in characters, because browsers lay out a line in one piece.
pub const LINE_LIMIT: usize = 8_000;

/// Splits a text into operations. Escape sequences for colors and cursor movements are dropped: the log is text, not a
/// screen.
pub fn ops(text: &str) -> Vec<Op> {
    let mut ops = Vec::new();
    let mut run = String::new();
    let mut rest = text.chars().peekable();
    let flush = |run: &mut String, ops: &mut Vec<Op>| {
        if !run.is_empty() {
            ops.push(Op::Text(std::mem::take(run)));
        }
    };
    while let Some(next) = rest.next() {
        match next {
            '\n' => {
                flush(&mut run, &mut ops);
                ops.push(Op::NewLine);
            }
            '\r' if rest.peek() == Some(&'\n') => {}
            '\r' => {
                flush(&mut run, &mut ops);
                ops.push(Op::Return);
            }
            '\u{1b}' if rest.peek() == Some(&'[') => {
                rest.next();
                let mut arguments = String::new();
                // A sequence ends with a letter; an incomplete one ends with the text.
                while let Some(next) = rest.next_if(|next| !('@'..='~').contains(next)) {
                    arguments.push(next);
                }
                let op = match (rest.next(), arguments.as_str()) {
                    (Some('J'), "2") => Op::Redraw,
                    (Some('J'), "3") => Op::Clear,
                    _ => continue,
                };
                flush(&mut run, &mut ops);
                ops.push(op);
            }
            '\t' => run.push('\t'),
            // Other control characters are displayed as symbols, so that binary output is recognizable.
            next if next.is_control() => run.push(picture_of(next)),
            next => run.push(next),
        }
    }
    flush(&mut run, &mut ops);
    ops
}

/// Unicode has a symbol for each ASCII control character.
fn picture_of(control: char) -> char {
    char::from_u32(0x2400 + u32::from(control)).filter(|_| control < ' ').unwrap_or('\u{fffd}')
}

/// Truncates a text to `room` characters, and returns how many were omitted.
pub fn clipped(text: &str, room: usize) -> (&str, usize) {
    match text.char_indices().nth(room) {
        Some((end, _)) => (&text[..end], text[end..].chars().count()),
        None => (text, 0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: &[Op]) {
        assert_eq!(ops(text), expected, "{text:?}");
    }

    fn said(text: &str) -> Op {
        Op::Text(text.to_owned())
    }

    #[test]
    fn unix_and_dos_line_endings_are_supported() {
        check("OK\nagain", &[said("OK"), Op::NewLine, said("again")]);
        check("OK\r\n", &[said("OK"), Op::NewLine]);
        check("10%\r20%", &[said("10%"), Op::Return, said("20%")]);
    }

    #[test]
    fn colours_are_dropped_but_clearing_the_screen_is_not() {
        check("\u{1b}[31mred\u{1b}[0m", &[said("red")]);
        check("old\u{1b}[H\u{1b}[2Jnew", &[said("old"), Op::Redraw, said("new")]);
        check("\u{1b}[H\u{1b}[2J\u{1b}[3J", &[Op::Redraw, Op::Clear]);
        check("\u{1b}[31", &[]);
    }

    #[test]
    fn control_characters_are_displayed_as_symbols() {
        check("a\0b\u{7f}", &[said("a\u{2400}b\u{fffd}")]);
    }

    #[test]
    fn a_truncated_text_counts_the_omitted_characters() {
        assert_eq!(clipped("größer", 4), ("größ", 2));
        assert_eq!(clipped("ok", 4), ("ok", 0));
    }
}
