//! One machine with its process: power, clock, disk and connections.

use sorted::{Backlog, SortedMap, SortedSet};
use std::collections::VecDeque;
use std::sync::Arc;

use crate::queue::Upcoming;
use crate::{Cause, Micros, NodeId, Time};

/// The state of a process and its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Power {
    /// The process runs.
    Running,
    /// The process is stopped (SIGSTOP); messages to it wait.
    Paused,
    /// The process is dead but its machine runs: connections are refused.
    Dead,
    /// The machine has no power: connections time out.
    Off,
}

/// How long a disk takes to make a write durable, by default.
pub(crate) const DISK_SYNC: Micros = Micros::millis(1);
/// The throughput of a disk: half a gigabyte per second.
const DISK_BYTES_PER_MICRO: u64 = 512;

/// A write that a process has passed to its disk.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) token: u64,
    pub(crate) cause: Cause,
}

#[derive(Clone, Debug)]
pub(crate) struct Disk {
    pub(crate) sync: Micros,
    pub(crate) slow: Option<Micros>,
    busy_until: Time,
    /// The writes that are not durable yet, by number.
    pub(crate) writes: Backlog<u64, Write>,
    last_write: u64,
}

impl Disk {
    pub(crate) fn new() -> Disk {
        Disk { sync: DISK_SYNC, slow: None, busy_until: Time::ZERO, writes: Backlog::new(), last_write: 0 }
    }

    /// When a write of `bytes` submitted at `now` is durable. Writes queue up.
    pub(crate) fn write(&mut self, now: Time, bytes: u64, pace: u64) -> Time {
        let sync = self.slow.unwrap_or(self.sync);
        self.busy_until = self.busy_until.max(now) + (sync + Micros(bytes / DISK_BYTES_PER_MICRO)).times(pace);
        self.busy_until
    }

    /// Adds a pending write and returns its number.
    pub(crate) fn wait(&mut self, write: Write) -> u64 {
        self.last_write += 1;
        self.writes.push(self.last_write, write);
        self.last_write
    }

    /// Drops everything the process was waiting for, because the process is gone.
    pub(crate) fn forget(&mut self, now: Time) {
        self.busy_until = self.busy_until.min(now);
        self.writes.clear();
    }
}

/// A node's own time: the world's time minus the time the node's clock was stopped.
#[derive(Clone, Debug)]
pub(crate) struct Clock {
    behind: Micros,
    stopped_at: Option<Time>,
    /// How much of the world's time passes for each microsecond on the clock.
    pace: u64,
}

impl Clock {
    pub(crate) fn local(&self, now: Time) -> Time {
        Time(self.stopped_at.unwrap_or(now).before(self.behind).0 / self.pace)
    }

    /// When the node's clock will show `local`; `None` while it is stopped.
    pub(crate) fn global(&self, local: Time) -> Option<Time> {
        self.stopped_at.is_none().then(|| Time(local.0.saturating_mul(self.pace)) + self.behind)
    }

    pub(crate) fn stop(&mut self, now: Time) {
        self.stopped_at.get_or_insert(now);
    }

    pub(crate) fn start(&mut self, now: Time) {
        if let Some(stopped_at) = self.stopped_at.take() {
            self.behind += now - stopped_at;
        }
    }
}

#[derive(Clone)]
pub(crate) struct Node<A> {
    /// Shared between clones of a world until one of them changes it.
    pub(crate) actor: Arc<A>,
    pub(crate) power: Power,
    /// Counts the starts of the process.
    pub(crate) incarnation: u64,
    pub(crate) clock: Clock,
    pub(crate) disk: Disk,
    /// The peers this incarnation exchanged messages with.
    pub(crate) peers: SortedSet<NodeId>,
    /// The last incarnation whose end each peer was notified of.
    pub(crate) notified: SortedMap<NodeId, u64>,
    /// Inputs that arrived while the process was paused.
    pub(crate) inbox: VecDeque<Upcoming>,
    /// The exit code of the last incarnation; `None` if it was killed.
    pub(crate) code: Option<i32>,
    /// The processes to notify when this incarnation ends, each with the incarnation that registered.
    pub(crate) waiting: Vec<(NodeId, u64)>,
    /// When the process wants to be woken, in world time.
    pub(crate) wanted: Option<Time>,
    /// When its wakeup in the event queue is due; never later than `wanted`.
    pub(crate) queued: Option<Time>,
}

impl<A> Node<A> {
    pub(crate) fn new(actor: A, pace: u64) -> Node<A> {
        Node {
            actor: Arc::new(actor),
            power: Power::Dead,
            incarnation: 0,
            clock: Clock { behind: Micros::ZERO, stopped_at: None, pace },
            disk: Disk::new(),
            peers: SortedSet::new(),
            notified: SortedMap::new(),
            inbox: VecDeque::new(),
            code: None,
            waiting: Vec::new(),
            wanted: None,
            queued: None,
        }
    }

    /// The current incarnation of the process, if it is alive.
    pub(crate) fn life(&self) -> Option<u64> {
        matches!(self.power, Power::Running | Power::Paused).then_some(self.incarnation)
    }
}
