//! The latest output of the terminals, for a page that has not seen it.

use protocol::ConsoleChunk;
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

    /// Takes the oldest chunk.
    pub fn pop(&mut self) -> Option<ConsoleChunk> {
        self.chunks.pop_front().inspect(|oldest| self.bytes -= oldest.text.len())
    }
}
