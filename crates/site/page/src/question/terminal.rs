//! The small console of a question.

use protocol::{ConsoleChunk, Frame, PromptState, PromptView, Stream, TerminalId};

pub(super) const TERMINAL: TerminalId = TerminalId(0);
/// The most lines that are kept, and the most characters of one.
const LINES_MAX: usize = 400;
const LINE_MAX: usize = 600;

pub(crate) const NO_FULL_SCREEN: &str =
    "This small console has no room for full-screen programs, so it has started a new shell.";

/// What the terminal has printed, without colors and cursor movements.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Printed {
    pub lines: Vec<(Stream, String)>,
    /// The number of earlier lines, which are gone.
    pub dropped: usize,
    /// Whether the last line has no line break yet.
    is_open: bool,
}

#[derive(Debug, Default)]
pub struct Terminal {
    pub printed: Printed,
    pub prompt: Option<PromptView>,
}

impl Printed {
    pub(super) fn of(chunks: &[ConsoleChunk]) -> Self {
        let mut printed = Self::default();
        chunks.iter().for_each(|chunk| printed.add(chunk.stream, &chunk.text));
        printed
    }

    pub(super) fn add(&mut self, stream: Stream, text: &str) {
        for piece in text.split_inclusive('\n') {
            if !self.is_open || self.lines.last().is_none_or(|(last, _)| *last != stream) {
                self.lines.push((stream, String::new()));
            }
            if let Some((_, line)) = self.lines.last_mut().filter(|(_, line)| line.len() < LINE_MAX) {
                line.extend(visible(piece).take(LINE_MAX));
            }
            self.is_open = !piece.ends_with('\n') && stream != Stream::Notice;
        }

        let excess = self.lines.len().saturating_sub(LINES_MAX);
        self.lines.drain(..excess);
        self.dropped += excess;
    }
}

/// The characters of a text without its control characters and escape sequences.
pub(crate) fn visible(text: &str) -> impl Iterator<Item = char> {
    let mut is_in_sequence = false;
    text.chars().filter(move |letter| {
        let is_hidden = is_in_sequence || letter.is_control() && *letter != '\t';
        is_in_sequence = *letter == '\u{1b}' || is_in_sequence && !letter.is_ascii_alphabetic();
        !is_hidden
    })
}

impl Terminal {
    pub(super) fn take(&mut self, frame: &Frame) {
        frame.console.iter().for_each(|chunk| self.printed.add(chunk.stream, &chunk.text));
        if let Some(prompt) = frame.prompts.iter().find(|prompt| prompt.terminal == TERMINAL) {
            self.prompt = Some(prompt.clone());
        }
    }

    /// Whether the shell waits for the rest of a command.
    pub fn is_continuing(&self) -> bool {
        self.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Continuation)
    }

    /// Whether a program runs in the foreground.
    pub fn is_busy(&self) -> bool {
        self.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Running)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_become_lines_without_escape_sequences_and_the_oldest_go() {
        let mut printed = Printed::default();
        printed.add(Stream::Out, "\u{1b}[01;34mbin\u{1b}[0m");
        printed.add(Stream::Out, " etc\r\nusr");
        printed.add(Stream::Err, "no\n");

        let expected = [(Stream::Out, "bin etc"), (Stream::Out, "usr"), (Stream::Err, "no")];
        assert_eq!(printed.lines, expected.map(|(stream, text)| (stream, text.to_owned())));

        printed.add(Stream::Out, &"y\n".repeat(2 * LINES_MAX));
        assert_eq!(printed.lines, vec![(Stream::Out, "y".to_owned()); LINES_MAX]);
    }
}
