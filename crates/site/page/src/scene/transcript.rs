//! The commands of the latest control, and what they have printed.

use crate::question::visible;
use lesson::scene::Act;
use protocol::{ConsoleChunk, Stream};

/// The most lines that are kept, and the most bytes of one.
const LINES_MAX: usize = 400;
const LINE_MAX: usize = 600;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LineKind {
    Command,
    /// Something that is done to the cluster from outside.
    Action,
    Output,
    /// Standard error.
    Error,
    /// About a gap of the simulation.
    Notice,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Line {
    pub kind: LineKind,
    /// Only a command can have line breaks.
    pub text: String,
}

#[derive(Clone, Default)]
pub(super) struct Transcript {
    pub lines: Vec<Line>,
    /// Whether the last line has no line break yet.
    is_open: bool,
}

impl Transcript {
    pub fn add_act(&mut self, act: &Act) {
        let kind = if matches!(act, Act::Run(_)) { LineKind::Command } else { LineKind::Action };
        self.push(kind, act.words());
    }

    pub fn add_output(&mut self, chunk: &ConsoleChunk) {
        let kind = match chunk.stream {
            Stream::Out => LineKind::Output,
            Stream::Err => LineKind::Error,
            Stream::Notice => return self.push(LineKind::Notice, chunk.text.clone()),
            Stream::Echo => return,
        };

        for piece in chunk.text.split_inclusive('\n') {
            if !self.is_open || self.lines.last().is_none_or(|last| last.kind != kind) {
                self.push(kind, String::new());
            }
            if let Some(last) = self.lines.last_mut().filter(|last| last.text.len() < LINE_MAX) {
                last.text.extend(visible(piece).take(LINE_MAX));
            }
            self.is_open = !piece.ends_with('\n');
        }
    }

    pub fn push(&mut self, kind: LineKind, text: String) {
        // The first line says what the others are about.
        if self.lines.len() == LINES_MAX {
            self.lines.remove(1);
        }
        self.lines.push(Line { kind, text });
        self.is_open = false;
    }
}
