//! The latest output of the terminals, for a page that has not seen it.

use protocol::{ConsoleChunk, Stream, TerminalId};
use std::collections::VecDeque;

/// The most output to keep, in bytes.
const BYTES_MAX: usize = 1 << 20;

/// Output in order. The oldest is dropped at the limit.
#[derive(Default)]
pub(crate) struct Scrollback {
    chunks: VecDeque<ConsoleChunk>,
    bytes: usize,
}

impl Scrollback {
    pub fn extend(&mut self, chunks: impl IntoIterator<Item = ConsoleChunk>) {
        for chunk in chunks {
            self.bytes += chunk.text.len();
            self.chunks.push_back(chunk);
        }
        while self.bytes > BYTES_MAX && self.pop().is_some() {}
    }

    /// The latest output that can be encoded in about this many bytes. It begins with a whole line.
    pub fn latest(&self, mut budget: usize) -> Vec<ConsoleChunk> {
        const CHUNK_OVERHEAD: usize = 8;
        let mut latest = Vec::new();

        for chunk in self.chunks.iter().rev() {
            let excess = chunk.text.len().saturating_sub(budget);
            if excess > 0 {
                let line_end = chunk.text.match_indices('\n').find(|(at, _)| *at >= excess);
                latest.extend(line_end.map(|(at, _)| ConsoleChunk { text: chunk.text[at + 1..].to_owned(), ..*chunk }));
                break;
            }
            budget = budget.saturating_sub(chunk.text.len() + CHUNK_OVERHEAD);
            latest.push(chunk.clone());
        }

        latest.reverse();
        latest
    }

    /// What a terminal has printed since its last typed line, the latest text first.
    pub fn last_output(&self, terminal: TerminalId) -> impl Iterator<Item = &str> {
        let own = self.chunks.iter().rev().filter(move |chunk| chunk.terminal == terminal);
        let printed =
            own.skip_while(|chunk| !chunk.stream.is_output()).take_while(|chunk| chunk.stream != Stream::Echo);
        printed.map(|chunk| chunk.text.as_str())
    }

    /// Takes the oldest chunk.
    pub fn pop(&mut self) -> Option<ConsoleChunk> {
        self.chunks.pop_front().inspect(|oldest| self.bytes -= oldest.text.len())
    }
}
