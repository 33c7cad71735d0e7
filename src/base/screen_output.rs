//! The screen output of full-screen programs, between the frames and the terminal display.

use leptos::prelude::*;
use protocol::TerminalId;

const ENTER: &str = "\x1b[?1049h";
const LEAVE: &str = "\x1b[?1049l";
/// Editors and pagers report their [`Document`] with `h` or `l` after this (`crates/machine/shell/src/tools/editors.rs`).
const DOCUMENT_MODE: &str = "\x1b[?8450";

/// The state of the text in an editor or a pager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Document {
    Saved,
    Modified,
}

/// The screen output of one terminal; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct ScreenOutput {
    pub terminal: TerminalId,
    /// Whether a program uses the whole screen, which then replaces the log.
    pub is_on: RwSignal<bool>,
    /// `None` for other programs, such as `watch`.
    pub document: RwSignal<Option<Document>>,
    /// Incremented for new output.
    pub turn: RwSignal<u32>,
    codes: StoredValue<String>,
}

impl ScreenOutput {
    pub fn new(terminal: TerminalId) -> Self {
        Self {
            terminal,
            is_on: RwSignal::new(false),
            document: RwSignal::new(None),
            turn: RwSignal::new(0),
            codes: StoredValue::new(String::new()),
        }
    }

    /// Removes the screen output from a text, and returns the rest.
    pub fn take(self, text: &str) -> String {
        let (mut rest, mut printed, mut drawn) = (text, String::new(), String::new());
        let mut is_on = self.is_on.get_untracked();
        loop {
            let (part, after) = match rest.split_once(if is_on { LEAVE } else { ENTER }) {
                Some((part, after)) => (part, Some(after)),
                None => (rest, None),
            };
            if is_on { &mut drawn } else { &mut printed }.push_str(part);
            if is_on && let Some((_, mode)) = part.rsplit_once(DOCUMENT_MODE) {
                self.document.set(Some(if mode.starts_with('h') { Document::Modified } else { Document::Saved }));
            }
            let Some(after) = after else { break };
            self.document.set(None);
            is_on = !is_on;
            // Clears the screen for the next program.
            drawn.push_str("\x1bc");
            rest = after;
        }
        if !drawn.is_empty() {
            self.codes.update_value(|codes| codes.push_str(&drawn));
            self.turn.update(|turn| *turn = turn.wrapping_add(1));
        }
        if self.is_on.get_untracked() != is_on {
            self.is_on.set(is_on);
        }
        printed
    }

    /// Takes the output since the last call.
    pub fn codes(self) -> String {
        self.codes.try_update_value(std::mem::take).unwrap_or_default()
    }

    /// Ends full-screen mode, because a new world has begun.
    pub fn reset(self) {
        self.codes.update_value(String::clear);
        self.is_on.set(false);
        self.document.set(None);
    }
}

#[cfg(test)]
mod tests {
    use super::ScreenOutput;
    use leptos::prelude::*;
    use protocol::TerminalId;

    #[test]
    fn full_screen_output_is_not_part_of_the_log() {
        Owner::new().with(|| {
            let drawn = ScreenOutput::new(TerminalId(0));
            assert_eq!(drawn.take("before\n\x1b[?1049hone"), "before\n");
            assert!(drawn.is_on.get_untracked());
            assert_eq!(drawn.take("two\x1b[?1049lafter"), "after");
            assert_eq!(drawn.codes(), "\x1bconetwo\x1bc");
            assert!(!drawn.is_on.get_untracked());
        });
    }
}
