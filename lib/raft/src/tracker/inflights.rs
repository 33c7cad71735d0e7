//! Tracks append messages in flight.

use std::collections::VecDeque;

/// An append message that was sent and not acknowledged yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Inflight {
    /// The index of the last entry in the message.
    index: u64,
    /// The payload size in bytes.
    bytes: u64,
}

/// The window of append messages in flight to one follower (etcd: raft/tracker/inflights.go). It limits how far ahead
/// the leader sends to a slow follower.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inflights {
    messages: VecDeque<Inflight>,
    bytes: u64,
    max_messages: usize,
    max_bytes: u64,
}

impl Inflights {
    /// Creates a window of `max_messages` messages. It is also full once `max_bytes` are in flight, unless that is 0.
    pub(crate) fn new(max_messages: usize, max_bytes: u64) -> Inflights {
        let max_bytes = if max_bytes == 0 { u64::MAX } else { max_bytes };
        Inflights { messages: VecDeque::new(), bytes: 0, max_messages, max_bytes }
    }

    /// Records that a message up to `index` was sent. Check [`is_full`](Self::is_full) first.
    pub(crate) fn add(&mut self, index: u64, bytes: u64) {
        self.messages.push_back(Inflight { index, bytes });
        self.bytes += bytes;
    }

    /// Removes the messages that a response for `index` acknowledges.
    pub(crate) fn free_up_to(&mut self, index: u64) {
        while let Some(first) = self.messages.front()
            && first.index <= index
        {
            self.bytes -= first.bytes;
            self.messages.pop_front();
        }
    }

    /// Removes all messages.
    pub(crate) fn clear(&mut self) {
        self.messages.clear();
        self.bytes = 0;
    }

    /// Whether no further message may be sent.
    pub fn is_full(&self) -> bool {
        self.messages.len() >= self.max_messages || self.bytes >= self.max_bytes
    }

    /// The number of messages in flight.
    pub fn count(&self) -> usize {
        self.messages.len()
    }

    /// The payload bytes in flight.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }
}
