//! Tracks the replication progress of one follower.

use std::fmt;

use super::Inflights;

/// How a leader replicates to a follower.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ProgressState {
    /// The end of the follower's log is unknown: the leader sends one message at a time to find it.
    #[default]
    Probe,
    /// The leader sends entries without waiting for responses.
    Replicate,
    /// The follower needs compacted entries: a snapshot is in flight, and nothing else is sent.
    Snapshot,
}

impl fmt::Display for ProgressState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ProgressState::Probe => "StateProbe",
            ProgressState::Replicate => "StateReplicate",
            ProgressState::Snapshot => "StateSnapshot",
        })
    }
}

/// The replication progress of one follower, as its leader sees it (etcd: raft/tracker/progress.go).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The follower's log matches the leader's up to this index.
    pub match_index: u64,
    /// The next entry to send. Always greater than `match_index`; the entries between them are in flight.
    pub next_index: u64,
    /// The highest commit index sent. Reset to a lower value when the message with it was probably rejected.
    pub(crate) sent_commit: u64,
    /// How the leader replicates to the follower.
    pub state: ProgressState,
    /// The index of the snapshot in flight, 0 if none.
    pub pending_snapshot: u64,
    /// Whether the follower was heard from within the last election timeout.
    pub recent_active: bool,
    /// Whether appends wait for a heartbeat response: after a probe, or with a full window.
    pub append_paused: bool,
    /// The messages in flight.
    pub inflights: Inflights,
    /// Whether the follower is a learner and does not vote.
    pub is_learner: bool,
}

impl Progress {
    pub(crate) fn new(match_index: u64, next_index: u64, inflights: Inflights, is_learner: bool) -> Progress {
        Progress {
            match_index,
            next_index,
            sent_commit: 0,
            state: ProgressState::Probe,
            pending_snapshot: 0,
            recent_active: false,
            append_paused: false,
            inflights,
            is_learner,
        }
    }

    fn enter(&mut self, state: ProgressState) {
        self.append_paused = false;
        self.pending_snapshot = 0;
        self.state = state;
        self.inflights.clear();
    }

    /// Starts probing after a snapshot that has presumably arrived, or else after the last known match.
    pub(crate) fn become_probe(&mut self) {
        let snapshot = self.pending_snapshot;
        let after_snapshot = self.state == ProgressState::Snapshot;
        self.enter(ProgressState::Probe);
        self.next_index = self.match_index + 1;
        if after_snapshot {
            self.next_index = self.next_index.max(snapshot + 1);
        }
        self.regress_sent_commit();
    }

    /// Starts replicating from the last known match, without waiting for responses.
    pub(crate) fn become_replicate(&mut self) {
        self.enter(ProgressState::Replicate);
        self.next_index = self.match_index + 1;
    }

    /// Waits for the snapshot at `index` to arrive.
    pub(crate) fn become_snapshot(&mut self, index: u64) {
        self.enter(ProgressState::Snapshot);
        self.pending_snapshot = index;
        self.next_index = index + 1;
        self.sent_commit = index;
    }

    /// Records that a message with `entries` entries of `bytes` bytes was sent.
    pub(crate) fn sent_entries(&mut self, entries: u64, bytes: u64) {
        match self.state {
            ProgressState::Replicate => {
                if entries > 0 {
                    self.next_index += entries;
                    self.inflights.add(self.next_index - 1, bytes);
                }
                // With a full window, this message is also a probe: the next one waits for a heartbeat.
                self.append_paused = self.inflights.is_full();
            }
            ProgressState::Probe => {
                if entries > 0 {
                    self.append_paused = true;
                }
            }
            // Nothing is appended while a snapshot is in flight: see `is_paused`.
            ProgressState::Snapshot => {}
        }
    }

    /// Whether sending commit index `index` can advance the follower. Once a sent commit index covers all entries in
    /// flight, a higher one has no effect.
    pub(crate) fn can_bump_commit(&self, index: u64) -> bool {
        index > self.sent_commit && self.sent_commit < self.next_index - 1
    }

    /// Records an acknowledgment. Returns false if it contains nothing new.
    pub(crate) fn maybe_update(&mut self, index: u64) -> bool {
        if index <= self.match_index {
            return false;
        }
        self.match_index = index;
        self.next_index = self.next_index.max(index + 1);
        self.append_paused = false;
        true
    }

    /// Steps back after the follower rejected an append at `rejected` with the hint that the logs may match at `hint`;
    /// false if the rejection is outdated.
    pub(crate) fn maybe_decr_to(&mut self, rejected: u64, hint: u64) -> bool {
        if self.state == ProgressState::Replicate {
            if rejected <= self.match_index {
                return false;
            }
            self.next_index = self.match_index + 1;
            self.regress_sent_commit();
            return true;
        }
        // A probe has only one message in flight, so a rejection of any other is outdated.
        if self.next_index - 1 != rejected {
            return false;
        }
        self.next_index = rejected.min(hint + 1).max(self.match_index + 1);
        self.regress_sent_commit();
        self.append_paused = false;
        true
    }

    /// Whether appends are paused.
    pub fn is_paused(&self) -> bool {
        self.state == ProgressState::Snapshot || self.append_paused
    }

    fn regress_sent_commit(&mut self) {
        self.sent_commit = self.sent_commit.min(self.next_index - 1);
    }
}

impl fmt::Display for Progress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} match={} next={}", self.state, self.match_index, self.next_index)?;
        if self.is_learner {
            f.write_str(" learner")?;
        }
        if self.is_paused() {
            f.write_str(" paused")?;
        }
        if self.pending_snapshot > 0 {
            write!(f, " pendingSnap={}", self.pending_snapshot)?;
        }
        if !self.recent_active {
            f.write_str(" inactive")?;
        }
        if self.inflights.count() > 0 {
            write!(f, " inflight={}", self.inflights.count())?;
            if self.inflights.is_full() {
                f.write_str("[full]")?;
            }
        }
        Ok(())
    }
}
