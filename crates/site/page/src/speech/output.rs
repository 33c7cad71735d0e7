//! The output of a command on its way to speech: short output is spoken, and long output is announced by its size.

use super::text::plain;
use super::{LINES_MAX, count_lines};
use crate::console::operations::{Op, clipped, ops};
use protocol::{ConsoleChunk, Stream};

/// The most characters of a command's output that are spoken, because a single line of JSON can take minutes.
const CHARACTERS_MAX: usize = 1_500;
/// How much of a long output's first line is spoken, in characters.
const BEGINNING: usize = 120;

const GOES_ON: &str = "The output goes on, and is no longer spoken.";

/// What a command has printed, and how much of that has been spoken.
#[derive(Default)]
pub(super) struct Output {
    /// The lines that wait to be spoken. Of a long output, only the first ones are kept.
    unspoken: Vec<String>,
    /// The line that has not ended yet.
    open_line: String,
    /// The number of lines that are not blank, and of their characters.
    lines: usize,
    characters: usize,
    /// The number of lines that have been spoken, or announced by their number.
    spoken_lines: usize,
    has_said_goes_on: bool,
    notices: Vec<String>,
    spoken_notices: usize,
}

impl Output {
    /// Adds what a program has printed. Typed text is left out, because you have heard your keys.
    pub fn add(&mut self, chunk: &ConsoleChunk) {
        match chunk.stream {
            Stream::Echo => self.end_line(),
            Stream::Notice if self.notices.contains(&chunk.text) => {}
            Stream::Notice => self.notices.push(chunk.text.clone()),
            _ => ops(&chunk.text).into_iter().for_each(|op| self.apply(op)),
        }
    }

    /// Takes the words that are due. The size of a long output has to wait until its command `has_ended`.
    pub fn take_words(&mut self, has_ended: bool) -> Vec<String> {
        // An unfinished line may be a question.
        self.end_line();

        let mut words = Vec::new();
        if self.is_short() {
            words.append(&mut self.unspoken);
            self.spoken_lines = self.lines;
        } else if has_ended {
            words.extend(self.take_size());
        } else if !self.has_said_goes_on {
            self.has_said_goes_on = true;
            words.push(GOES_ON.to_owned());
        }

        // A learner cannot tell a gap from the truth, so a notice is spoken however long the output is.
        for notice in &self.notices[self.spoken_notices..] {
            words.push(plain(notice));
        }
        self.spoken_notices = self.notices.len();
        words
    }

    /// A new output, which begins with the lines that still wait here, unless they are too many to be spoken.
    pub fn into_unspoken(self) -> Self {
        let mut next = Self::default();
        if self.is_short() {
            for line in self.unspoken {
                next.open_line = line;
                next.end_line();
            }
        }
        next
    }

    fn is_short(&self) -> bool {
        self.lines <= LINES_MAX && self.characters <= CHARACTERS_MAX
    }

    /// The number of lines that have not been spoken, and the beginning of the first.
    fn take_size(&mut self) -> Option<String> {
        let unspoken = std::mem::take(&mut self.unspoken);
        let (beginning, _) = clipped(unspoken.first()?.trim(), BEGINNING);
        let size = count_lines(self.lines - self.spoken_lines, self.spoken_lines > 0);

        self.spoken_lines = self.lines;
        Some(format!("Long output: {size}, under the heading of the command. It begins: {beginning}"))
    }

    fn apply(&mut self, op: Op) {
        match op {
            Op::Text(_) if self.open_line.len() > CHARACTERS_MAX * char::MAX_LEN_UTF8 => {}
            Op::Text(text) => self.open_line.push_str(&text),
            Op::NewLine => self.end_line(),
            Op::Return => self.open_line.clear(),
            // What has left the screen can no longer be read.
            Op::Clear | Op::Redraw => {
                self.open_line.clear();
                self.unspoken.clear();
                self.lines = self.spoken_lines;
            }
        }
    }

    fn end_line(&mut self) {
        let line = std::mem::take(&mut self.open_line);
        if line.trim().is_empty() {
            return;
        }

        self.lines += 1;
        // The spaces between the columns of a table take no time.
        self.characters += line.chars().filter(|character| *character != ' ').count();
        if self.unspoken.len() < LINES_MAX {
            self.unspoken.push(line.trim_end().to_owned());
        }
    }
}

/// The words for the whole output of a command that has ended.
pub fn describe_output(chunks: &[ConsoleChunk]) -> String {
    let mut output = Output::default();
    for chunk in chunks {
        output.add(chunk);
    }
    output.take_words(true).join("\n")
}
