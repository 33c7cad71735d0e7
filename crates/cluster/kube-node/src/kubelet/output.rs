//! What a container has printed, as far as its log keeps it.

use machine_api::node::LOG_BYTES;
use sim::Time;
use std::collections::VecDeque;

/// The bytes of the time and the stream before a message in a log file.
const HEADER: usize = 40;

/// The latest messages of a container, within [`LOG_BYTES`].
#[derive(Clone, Debug, Default)]
pub(super) struct Output {
    /// Each has one or more lines, without the last line break.
    messages: VecDeque<(Time, String)>,
    bytes: usize,
    has_lost_lines: bool,
}

impl Output {
    /// Adds a message, and drops the oldest ones that no longer fit.
    pub fn add(&mut self, at: Time, text: &str) {
        let start = text.ceil_char_boundary(text.len().saturating_sub(LOG_BYTES - HEADER));
        let kept = match text[start..].split_once('\n') {
            Some((_, whole_lines)) if start > 0 => whole_lines,
            _ => &text[start..],
        };
        self.has_lost_lines |= start > 0;
        self.bytes += HEADER + kept.len();
        self.messages.push_back((at, kept.to_owned()));

        while let Some((_, oldest)) = self.messages.pop_front_if(|_| self.bytes > LOG_BYTES) {
            self.bytes -= HEADER + oldest.len();
            self.has_lost_lines = true;
        }
    }

    /// The time of the latest message.
    pub fn latest(&self) -> Option<Time> {
        self.messages.back().map(|(at, _)| *at)
    }

    /// The lines whose times pass a test.
    pub fn lines(&self, is_wanted: impl Fn(Time) -> bool) -> Vec<(Time, String)> {
        let wanted = self.messages.iter().filter(|(at, _)| is_wanted(*at));
        wanted.flat_map(|(at, text)| text.split('\n').map(|line| (*at, line.to_owned()))).collect()
    }

    /// The number of its lines, if it has lost older ones.
    pub fn remaining_lines(&self) -> Option<usize> {
        self.has_lost_lines.then(|| self.messages.iter().map(|(_, text)| text.split('\n').count()).sum())
    }
}
