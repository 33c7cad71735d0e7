//! The trace: a bounded ring of records, and a hash over all records so far.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::{Actor, Cause, Digest, EventId, Fault, NodeId, Payload, Time};

/// One event.
#[derive(Clone, Debug)]
pub struct Record<M, N> {
    /// Its number.
    pub id: EventId,
    /// When it happened.
    pub at: Time,
    /// Where it happened; for events outside the simulation, the outside address.
    pub node: NodeId,
    /// Its cause.
    pub cause: Cause,
    /// What happened.
    pub kind: Kind<M, N>,
}

/// The kinds of events.
#[derive(Clone, Debug)]
pub enum Kind<M, N> {
    /// A process started.
    Started,
    /// A process ended, by itself or because it was killed.
    Ended {
        /// Its exit code; `None` if it was killed.
        code: Option<i32>,
    },
    /// A message was sent. This record's id identifies it from here on.
    Sent {
        /// The receiver.
        to: NodeId,
        /// When it will arrive unless a fault affects it.
        deliver_at: Time,
        /// The message.
        msg: Arc<M>,
    },
    /// A message arrived and was handled.
    Delivered {
        /// The sender.
        from: NodeId,
        /// The record of its sending.
        sent: EventId,
    },
    /// A message will not arrive.
    Dropped {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The record of its sending.
        sent: EventId,
        /// The reason.
        why: Why,
    },
    /// A message is held until a cut link heals or a paused process resumes.
    Held {
        /// The sender.
        from: NodeId,
        /// The record of its sending.
        sent: EventId,
    },
    /// A machine notifies a peer that the process it talks to is gone.
    Reset {
        /// The peer.
        to: NodeId,
    },
    /// The sender learned that no process listens at the destination.
    Refused {
        /// The destination.
        peer: NodeId,
        /// The record of the sending.
        sent: EventId,
    },
    /// A node learned that a peer's process died.
    Disconnected {
        /// The peer.
        peer: NodeId,
    },
    /// A node was woken at the time it had requested.
    Timer,
    /// A node submitted a write to its disk.
    DiskWrite {
        /// The node's token for the write.
        token: u64,
        /// The size in bytes.
        bytes: u64,
        /// When it will be durable.
        done_at: Time,
    },
    /// A write is durable.
    DiskDone {
        /// The node's token for the write.
        token: u64,
    },
    /// A node wrote a note about itself.
    Note(N),
    /// A fault was injected.
    Fault(Fault),
}

/// Why a message did not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// The network lost it.
    Lost,
    /// The link was cut.
    Cut,
    /// No process listened: it was dead, or the address does not exist.
    Refused,
    /// The machine had no power.
    PoweredOff,
    /// The receiving process died while the message was in flight.
    Reset,
    /// Too many messages were already waiting there.
    Overflow,
    /// It was removed from the wire.
    Removed,
}

impl<M: Payload, N: Payload> Record<M, N> {
    fn digest(&self, digest: &mut Digest) {
        digest.u64(self.id.0);
        digest.u64(self.at.0);
        digest.u64(self.cause.event.0);
        digest.u64(self.cause.root);
        // The kind and the node share a word, which saves a multiplication on the hottest path.
        let mut tag = |tag: u64| digest.u64(tag << 32 | u64::from(self.node.0));
        match &self.kind {
            Kind::Started => tag(1),
            Kind::Ended { code } => {
                tag(2);
                digest.i64(code.map_or(i64::MAX, i64::from));
            }
            Kind::Sent { to, deliver_at, msg } => {
                tag(3);
                digest.u32(to.0);
                digest.u64(deliver_at.0);
                msg.digest(digest);
            }
            Kind::Delivered { from, sent } => {
                tag(4);
                digest.u32(from.0);
                digest.u64(sent.0);
            }
            Kind::Dropped { from, to, sent, why } => {
                tag(5);
                digest.u64(u64::from(from.0) << 32 | u64::from(to.0));
                digest.u64(sent.0);
                digest.u8(*why as u8);
            }
            Kind::Held { from, sent } => {
                tag(6);
                digest.u32(from.0);
                digest.u64(sent.0);
            }
            Kind::Refused { peer, sent } => {
                tag(7);
                digest.u32(peer.0);
                digest.u64(sent.0);
            }
            Kind::Disconnected { peer } => {
                tag(8);
                digest.u32(peer.0);
            }
            Kind::Reset { to } => {
                tag(14);
                digest.u32(to.0);
            }
            Kind::Timer => tag(9),
            Kind::DiskWrite { token, bytes, done_at } => {
                tag(10);
                digest.u64(*token);
                digest.u64(*bytes);
                digest.u64(done_at.0);
            }
            Kind::DiskDone { token } => {
                tag(11);
                digest.u64(*token);
            }
            Kind::Note(note) => {
                tag(12);
                note.digest(digest);
            }
            Kind::Fault(fault) => {
                tag(13);
                fault.digest(digest);
            }
        }
    }
}

/// Records are stored in blocks that clones of a world share.
const BLOCK: usize = 512;
/// The most bytes of messages after the oldest block. A record keeps its message in memory.
const MESSAGE_BYTES_MAX: u64 = 128 << 20;

type Block<A> = Vec<Record<<A as Actor>::Msg, <A as Actor>::Note>>;

/// The latest records of a world, and a hash over all records so far.
#[derive(Clone)]
pub struct Trace<A: Actor> {
    last: u64,
    hash: Digest,
    hashes: bool,
    blocks: VecDeque<Arc<Block<A>>>,
    open: Block<A>,
    /// The size of all messages so far.
    sent_bytes: u64,
    /// The value of `sent_bytes` at the end of each of `blocks`.
    block_ends: VecDeque<u64>,
    capacity: usize,
}

impl<A: Actor> Trace<A> {
    /// Creates an empty trace that keeps at least the last `capacity` records, and at most a block of 512 more. With 0
    /// it keeps none. Numbering and hash do not depend on the capacity. A block is dropped earlier once 128 MiB of
    /// messages have followed it.
    pub fn new(capacity: usize) -> Trace<A> {
        Trace {
            last: 0,
            hash: Digest::new(),
            hashes: true,
            blocks: VecDeque::new(),
            open: Vec::new(),
            sent_bytes: 0,
            block_ends: VecDeque::new(),
            capacity,
        }
    }

    /// The hash over every record so far, kept or not, unless [`Trace::set_hashing`] has switched it off.
    pub const fn hash(&self) -> u64 {
        self.hash.finish()
    }

    /// The number of the latest record.
    pub const fn last(&self) -> EventId {
        EventId(self.last)
    }

    /// The kept records with a number above `after`, oldest first.
    pub fn since(&self, after: EventId) -> impl Iterator<Item = &Record<A::Msg, A::Note>> {
        // The id of a record gives its position, so no search is needed.
        let kept = self.blocks.len() * BLOCK + self.open.len();
        let first = self.last - kept as u64;
        let skip = after.0.saturating_sub(first);
        let skip = usize::try_from(skip).unwrap_or(usize::MAX).min(kept);
        self.blocks
            .iter()
            .skip(skip / BLOCK)
            .flat_map(|block| block.iter())
            .chain(&self.open)
            .skip(if skip / BLOCK < self.blocks.len() { skip % BLOCK } else { skip - self.blocks.len() * BLOCK })
    }

    /// Returns a record that is still kept.
    pub fn get(&self, id: EventId) -> Option<&Record<A::Msg, A::Note>> {
        let closed = self.blocks.len() * BLOCK;
        let first = self.last + 1 - (closed + self.open.len()) as u64;
        let index = usize::try_from(id.0.checked_sub(first)?).ok()?;
        if index < closed { self.blocks[index / BLOCK].get(index % BLOCK) } else { self.open.get(index - closed) }
    }

    /// Sets whether records are added to the hash from now on. Hashing every message takes a tenth of a run's time, which
    /// a search through many seeds can save.
    pub const fn set_hashing(&mut self, on: bool) {
        self.hashes = on;
    }

    /// Changes how many records are kept from now on. Changing the capacity from or to 0 drops the kept records.
    pub fn set_capacity(&mut self, capacity: usize) {
        if self.capacity == 0 || capacity == 0 {
            self.blocks.clear();
            self.block_ends.clear();
            self.open = Vec::new();
        }
        self.capacity = capacity;
        self.trim();
    }

    pub(crate) fn push(&mut self, at: Time, node: NodeId, cause: Cause, kind: Kind<A::Msg, A::Note>) -> EventId {
        self.last += 1;
        let record = Record { id: EventId(self.last), at, node, cause, kind };
        if self.hashes {
            record.digest(&mut self.hash);
        }
        if self.capacity > 0 {
            self.open.push(record);
            if self.open.len() == BLOCK {
                let full = core::mem::replace(&mut self.open, Vec::with_capacity(BLOCK));
                self.blocks.push_back(Arc::new(full));
                self.block_ends.push_back(self.sent_bytes);
                self.trim();
            }
        }
        EventId(self.last)
    }

    /// Counts a message of this many bytes.
    pub(crate) const fn count_message(&mut self, bytes: u64) {
        self.sent_bytes = self.sent_bytes.saturating_add(bytes);
    }

    fn trim(&mut self) {
        while self.blocks.len() * BLOCK + self.open.len() >= self.capacity.saturating_add(BLOCK)
            || self.block_ends.front().is_some_and(|end| self.sent_bytes - end > MESSAGE_BYTES_MAX)
        {
            self.block_ends.pop_front();
            if self.blocks.pop_front().is_none() {
                break;
            }
        }
    }
}
