//! Faults that can be injected into a world. A fault is an input like any other: it can be logged and replayed.

use core::fmt;

use serde::{Deserialize, Serialize};

use crate::{Digest, EventId, Micros, NodeId, Payload};

/// A fault, or the end of one. Where a link is named, `None` stands for every address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// The process dies at once (SIGKILL). Its machine closes its connections.
    Crash {
        /// The node of the process.
        node: NodeId,
        /// Whether writes that are not yet durable are lost.
        lose_unsynced: bool,
    },
    /// The process receives SIGTERM and may finish what it is doing.
    Terminate {
        /// The node of the process.
        node: NodeId,
    },
    /// The machine loses power: writes that are not durable are lost, and its peers are not notified.
    PowerOff {
        /// The machine.
        node: NodeId,
    },
    /// A dead process starts again. A machine without power is switched on first.
    Restart {
        /// The node of the process.
        node: NodeId,
        /// Whether the process starts with an empty disk.
        wipe: bool,
    },
    /// The process stops running but stays alive (SIGSTOP): messages wait.
    Pause {
        /// The node of the process.
        node: NodeId,
    },
    /// A paused process resumes.
    Resume {
        /// The node of the process.
        node: NodeId,
    },
    /// A node's clock stops while its processes continue.
    StopClock {
        /// The node.
        node: NodeId,
    },
    /// A stopped clock continues from where it stopped.
    StartClock {
        /// The node.
        node: NodeId,
    },
    /// All traffic in this one direction is blocked.
    Cut {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// Traffic in this one direction is allowed again.
    Heal {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// All traffic between nodes of different groups is blocked. Nodes in no group are not affected.
    Partition {
        /// The groups, whose nodes can still reach each other.
        groups: Vec<Vec<NodeId>>,
    },
    /// All traffic to and from this node is blocked.
    CutOff {
        /// The node.
        node: NodeId,
    },
    /// A node that was cut off is connected again.
    Reconnect {
        /// The node.
        node: NodeId,
    },
    /// Removes every cut, partition and link condition.
    HealAll,
    /// A share of the messages is lost.
    Loss {
        /// The sender; `None` for any.
        from: Option<NodeId>,
        /// The receiver; `None` for any.
        to: Option<NodeId>,
        /// Lost messages per million.
        per_million: u32,
    },
    /// A share of the messages arrives twice.
    Duplicate {
        /// The sender; `None` for any.
        from: Option<NodeId>,
        /// The receiver; `None` for any.
        to: Option<NodeId>,
        /// Duplicated messages per million.
        per_million: u32,
    },
    /// A share of the messages is overtaken by later ones.
    Reorder {
        /// The sender; `None` for any.
        from: Option<NodeId>,
        /// The receiver; `None` for any.
        to: Option<NodeId>,
        /// Reordered messages per million.
        per_million: u32,
    },
    /// Messages take longer.
    Delay {
        /// The sender; `None` for any.
        from: Option<NodeId>,
        /// The receiver; `None` for any.
        to: Option<NodeId>,
        /// The additional latency of each message.
        extra: Micros,
        /// The most that random jitter adds to it.
        jitter: Micros,
    },
    /// A disk takes this long to make a write durable. `None` restores its usual speed.
    SlowDisk {
        /// The node of the disk.
        node: NodeId,
        /// The duration of a sync.
        sync: Option<Micros>,
    },
    /// One message is taken off the wire.
    DropMessage {
        /// The record of its sending.
        sent: EventId,
    },
    /// One message is delayed.
    DelayMessage {
        /// The record of its sending.
        sent: EventId,
        /// The delay.
        by: Micros,
    },
}

impl Fault {
    /// The node that the fault affects, if it is a single one.
    pub const fn node(&self) -> Option<NodeId> {
        match self {
            Fault::Crash { node, .. }
            | Fault::Terminate { node }
            | Fault::PowerOff { node }
            | Fault::Restart { node, .. }
            | Fault::Pause { node }
            | Fault::Resume { node }
            | Fault::StopClock { node }
            | Fault::StartClock { node }
            | Fault::CutOff { node }
            | Fault::Reconnect { node }
            | Fault::SlowDisk { node, .. } => Some(*node),
            _ => None,
        }
    }
}

impl Payload for Fault {
    fn digest(&self, digest: &mut Digest) {
        let any = |node: &Option<NodeId>| node.map_or(u64::MAX, |node| u64::from(node.0));
        let words: &[u64] = match self {
            Fault::Crash { node, lose_unsynced } => &[1, u64::from(node.0), u64::from(*lose_unsynced)],
            Fault::Terminate { node } => &[2, u64::from(node.0)],
            Fault::PowerOff { node } => &[3, u64::from(node.0)],
            Fault::Restart { node, wipe } => &[4, u64::from(node.0), u64::from(*wipe)],
            Fault::Pause { node } => &[5, u64::from(node.0)],
            Fault::Resume { node } => &[6, u64::from(node.0)],
            Fault::StopClock { node } => &[7, u64::from(node.0)],
            Fault::StartClock { node } => &[8, u64::from(node.0)],
            Fault::Cut { from, to } => &[9, u64::from(from.0), u64::from(to.0)],
            Fault::Heal { from, to } => &[10, u64::from(from.0), u64::from(to.0)],
            Fault::Partition { groups } => {
                digest.u64(groups.len() as u64);
                for group in groups {
                    digest.u64(group.len() as u64);
                    group.iter().for_each(|node| digest.u32(node.0));
                }
                &[11]
            }
            Fault::CutOff { node } => &[12, u64::from(node.0)],
            Fault::Reconnect { node } => &[13, u64::from(node.0)],
            Fault::HealAll => &[14],
            Fault::Loss { from, to, per_million } => &[15, any(from), any(to), u64::from(*per_million)],
            Fault::Duplicate { from, to, per_million } => &[16, any(from), any(to), u64::from(*per_million)],
            Fault::Reorder { from, to, per_million } => &[17, any(from), any(to), u64::from(*per_million)],
            Fault::Delay { from, to, extra, jitter } => &[18, any(from), any(to), extra.0, jitter.0],
            Fault::SlowDisk { node, sync } => &[19, u64::from(node.0), sync.map_or(u64::MAX, |sync| sync.0)],
            Fault::DropMessage { sent } => &[20, sent.0],
            Fault::DelayMessage { sent, by } => &[21, sent.0, by.0],
        };
        words.iter().for_each(|word| digest.u64(*word));
    }
}

/// Error: a fault names a node that this world does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnknownNode(pub NodeId);

impl fmt::Display for UnknownNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "this world has no node {}", self.0.0)
    }
}

impl core::error::Error for UnknownNode {}
