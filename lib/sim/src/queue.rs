//! The event queue: future events in the order in which they happen.

use core::cmp::Ordering;
use std::collections::BinaryHeap;

use crate::{Cause, EventId, NodeId, Time};

/// A future event.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Upcoming {
    /// A packet reaches its destination, unless it was removed from the wire or rescheduled.
    Arrive(EventId),
    /// A node is due to wake up; stale if it has since asked for another time.
    Wakeup(NodeId),
    /// A write becomes durable, if the process that wrote it is still alive.
    DiskDone { node: NodeId, write: u64 },
    /// A process is notified that another one has ended.
    Ended { parent: NodeId, child: NodeId, cause: Cause },
}

#[derive(Clone, Debug)]
struct Slot {
    at: Time,
    sequence: u64,
    what: Upcoming,
}

/// Reversed, because the heap returns its greatest element: the earliest event first, and events at the same time in
/// the order in which they were queued.
impl Ord for Slot {
    fn cmp(&self, other: &Slot) -> Ordering {
        (other.at, other.sequence).cmp(&(self.at, self.sequence))
    }
}

impl PartialOrd for Slot {
    fn partial_cmp(&self, other: &Slot) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Slot {
    fn eq(&self, other: &Slot) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Slot {}

#[derive(Clone, Debug, Default)]
pub(crate) struct Queue {
    heap: BinaryHeap<Slot>,
    sequence: u64,
}

impl Queue {
    pub(crate) fn push(&mut self, at: Time, what: Upcoming) {
        self.sequence += 1;
        self.heap.push(Slot { at, sequence: self.sequence, what });
    }

    pub(crate) fn peek(&self) -> Option<(Time, Upcoming)> {
        self.heap.peek().map(|slot| (slot.at, slot.what))
    }

    pub(crate) fn pop(&mut self) -> Option<(Time, Upcoming)> {
        self.heap.pop().map(|slot| (slot.at, slot.what))
    }
}
