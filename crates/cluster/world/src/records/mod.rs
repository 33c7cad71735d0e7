//! The records that the world keeps as things happen, because nothing could reconstruct them later.

pub mod calls;
pub mod effects;
pub mod history;
mod journal;
pub mod writes;

use crate::World;
use calls::EtcdCalls;
use history::History;
use writes::WriteLog;

/// The most commands of which the world remembers that they have sent a message.
const SENDERS_MAX: usize = 1_000;

/// The records of a world.
#[derive(Default)]
pub(crate) struct Records {
    /// What was done to the world, for "Why?".
    pub journal: why::Journal,
    etcd_calls: EtcdCalls,
    open_calls: effects::OpenCalls,
    write_log: WriteLog,
    history: Option<History>,
    /// The latest commands that have sent a message, in ascending order.
    senders: Vec<u64>,
    /// The revision of etcd at which the example application was complete; `None` if the cluster has begun without it.
    pub example_revision: Option<i64>,
}

impl Records {
    /// The records with which a fork begins. No page shows a fork, so it only needs the journal.
    pub fn fork(&self) -> Self {
        Self { journal: self.journal.clone(), ..Self::default() }
    }

    pub fn add_sender(&mut self, command: u64) {
        if let Err(at) = self.senders.binary_search(&command) {
            self.senders.insert(at, command);
            self.senders.drain(..self.senders.len().saturating_sub(SENDERS_MAX));
        }
    }

    pub fn has_sent(&self, command: u64) -> bool {
        self.senders.binary_search(&command).is_ok()
    }
}

impl World {
    /// What the learner's programs have asked of etcd, for the picture of its store.
    pub fn etcd_calls(&self) -> &EtcdCalls {
        &self.records.etcd_calls
    }

    /// Every write to etcd, with its author and its cause. A fork records none.
    pub fn write_log(&self) -> &WriteLog {
        &self.records.write_log
    }

    /// The record for the timeline; `None` unless a driver has begun one.
    pub fn history(&self) -> Option<&History> {
        self.records.history.as_ref()
    }

    pub fn history_mut(&mut self) -> Option<&mut History> {
        self.records.history.as_mut()
    }
}
