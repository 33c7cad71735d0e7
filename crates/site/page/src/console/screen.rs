//! Separates what full-screen programs draw from what belongs in the log.

const ENTER: &str = "\x1b[?1049h";
const LEAVE: &str = "\x1b[?1049l";
/// Editors and pagers report their [`Document`] with `h` or `l` after this (`crates/machine/shell/src/tools/editors.rs`).
const DOCUMENT_MODE: &str = "\x1b[?8450";

/// They report their name after this, up to a bell.
const PROGRAM_NAME: &str = "\x1b]8451;";

/// A program that shows a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    Vi,
    Nano,
    Pager,
}

impl Program {
    fn named(name: &str) -> Option<Self> {
        match name {
            "vi" => Some(Self::Vi),
            "nano" => Some(Self::Nano),
            "less" => Some(Self::Pager),
            _ => None,
        }
    }
}

/// How to leave a full-screen program, with keys that every layout and the key row of a phone have.
pub fn way_out(program: Option<Program>) -> &'static str {
    match program {
        Some(Program::Vi) => "To leave vi, press Esc, and enter :wq to save or :q! to discard.",
        Some(Program::Nano) => "To leave nano, press Ctrl-X.",
        Some(Program::Pager) => "To leave the pager, press q.",
        None => "To leave this program, press Ctrl-C.",
    }
}

/// The state of the text in an editor or a pager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Document {
    Saved,
    Modified,
}

/// How a terminal's screen is used.
#[derive(Clone, Copy, Debug, Default)]
pub struct Screen {
    /// Whether a program uses all of it.
    pub is_on: bool,
    pub document: Option<Document>,
    pub program: Option<Program>,
}

impl Screen {
    /// Follows some output, and returns its part for the log and its part for the screen.
    pub fn split(&mut self, text: &str) -> (String, String) {
        let (mut rest, mut printed, mut drawn) = (text, String::new(), String::new());
        loop {
            let (part, after) = match rest.split_once(if self.is_on { LEAVE } else { ENTER }) {
                Some((part, after)) => (part, Some(after)),
                None => (rest, None),
            };
            if self.is_on { &mut drawn } else { &mut printed }.push_str(part);
            if self.is_on
                && let Some((_, mode)) = part.rsplit_once(DOCUMENT_MODE)
            {
                self.document = Some(if mode.starts_with('h') { Document::Modified } else { Document::Saved });
            }
            if self.is_on
                && let Some((_, report)) = part.rsplit_once(PROGRAM_NAME)
            {
                self.program = report.split('\x07').next().and_then(Program::named);
            }
            let Some(after) = after else { break };
            (self.document, self.program) = (None, None);
            self.is_on = !self.is_on;
            // Clears the screen for the next program.
            drawn.push_str("\x1bc");
            rest = after;
        }
        (printed, drawn)
    }
}

#[cfg(test)]
mod tests {
    use super::{Program, Screen};

    #[test]
    fn full_screen_output_is_not_part_of_the_log() {
        let mut screen = Screen::default();
        assert_eq!(screen.split("before\n\x1b[?1049hone"), ("before\n".into(), "\x1bcone".into()));
        assert!(screen.is_on);
        assert_eq!(screen.split("two\x1b[?1049lafter"), ("after".into(), "two\x1bc".into()));
        assert!(!screen.is_on);
    }

    #[test]
    fn a_program_has_its_name_until_it_ends() {
        let mut screen = Screen::default();
        screen.split("\x1b[?1049h\x1b]8451;nano\x07text");
        screen.split("more");
        assert_eq!(screen.program, Some(Program::Nano));

        screen.split("\x1b[?1049l\x1b[?1049h");
        assert_eq!(screen.program, None);
    }
}
