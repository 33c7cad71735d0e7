//! The configuration of a member.

use crate::message::{NONE, is_local_target};
use crate::{Error, LogLevel, Result};

/// No limit, for sizes in bytes.
pub const NO_LIMIT: u64 = u64::MAX;

/// How read requests are kept linearizable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ReadOnlyOption {
    /// The leader confirms with a quorum that it still leads.
    #[default]
    Safe,
    /// The leader relies on its lease, which is only valid while all clocks run at the same rate. Requires
    /// `check_quorum`.
    LeaseBased,
}

/// A member's configuration (etcd: raft/raft.go, `Config`). The defaults are etcd's own: 100 ms a tick, an election
/// after 10 to 20 ticks, at most 512 messages of 1 MiB in flight (etcd: server/etcdserver/raft.go).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The member's own id; never 0.
    pub id: u64,
    /// A follower campaigns after between `election_tick` and twice as many ticks without its leader. A leader checks
    /// its quorum every `election_tick`. Must be greater than `heartbeat_tick`; ten times as many is usual.
    pub election_tick: u32,
    /// Ticks between two heartbeats of a leader.
    pub heartbeat_tick: u32,
    /// The seed of the member's random numbers. The id is mixed in, so a whole group can share a seed.
    pub seed: u64,
    /// The last index that the application has already applied; only after a restart.
    pub applied: u64,
    /// Whether a candidate runs a pre-vote before it raises its term, so that a returning member does not disrupt the
    /// group.
    pub pre_vote: bool,
    /// Whether a leader steps down when it has not heard from a quorum for an election timeout.
    pub check_quorum: bool,
    /// The most bytes of entries in one append message; 0 for one entry per message.
    pub max_size_per_msg: u64,
    /// The most append messages in flight to a follower before the leader waits for a response.
    pub max_inflight_msgs: usize,
    /// The most bytes of entries in flight to a follower; 0 for no limit.
    pub max_inflight_bytes: u64,
    /// The most bytes of committed entries returned but not yet applied; 0 for the same as `max_size_per_msg`.
    pub max_committed_size_per_ready: u64,
    /// The most bytes of uncommitted proposals before a leader drops new ones; 0 for no limit.
    pub max_uncommitted_entries_size: u64,
    /// How reads are kept linearizable.
    pub read_only_option: ReadOnlyOption,
    /// Whether log writes and applied entries are acknowledged by messages instead of [`advance`](crate::RawNode::advance).
    ///
    /// Messages to members may then be sent before anything is written. Messages that must wait are attached as
    /// responses to the messages for the local targets. An application that has to survive crashes must observe two
    /// more rules. Vote requests must also wait for the write in the same [`Ready`](crate::Ready): a candidate may win
    /// before its own vote is on disk, crash, and win the same term again with another log. And the commit index on
    /// disk must not fall behind the applied index, or a previous membership could become effective again.
    pub async_storage_writes: bool,
    /// Whether followers drop proposals instead of forwarding them to the leader.
    pub disable_proposal_forwarding: bool,
    /// Whether membership changes are proposed without validating them against the current membership.
    pub disable_conf_change_validation: bool,
    /// Whether a leader steps down when it is removed or becomes a learner.
    pub step_down_on_removal: bool,
    /// The lowest level of log lines to keep. With `None`, no lines are kept or formatted.
    pub log_level: Option<LogLevel>,
    /// Whether state changes are kept as [`Event`](crate::Event)s.
    pub record_events: bool,
    /// How many log lines, and how many events, are kept until they are drained. The oldest are dropped first.
    pub trace_capacity: usize,
    /// The bug planted in this member.
    #[cfg(debug_assertions)]
    pub planted: Option<crate::PlantedBug>,
}

impl Default for Config {
    fn default() -> Config {
        Config {
            id: NONE,
            election_tick: 10,
            heartbeat_tick: 1,
            seed: 0,
            applied: 0,
            pre_vote: true,
            check_quorum: true,
            max_size_per_msg: 1024 * 1024,
            max_inflight_msgs: 512,
            max_inflight_bytes: 0,
            max_committed_size_per_ready: 0,
            max_uncommitted_entries_size: 0,
            read_only_option: ReadOnlyOption::Safe,
            async_storage_writes: false,
            disable_proposal_forwarding: false,
            disable_conf_change_validation: false,
            step_down_on_removal: false,
            log_level: None,
            record_events: false,
            trace_capacity: 256,
            #[cfg(debug_assertions)]
            planted: None,
        }
    }
}

impl Config {
    /// Validates the configuration and resolves defaults that refer to other settings (etcd: raft/raft.go, `validate`).
    pub(crate) fn validated(mut self) -> Result<Config> {
        if self.id == NONE {
            return Err(Error::Config("cannot use none as id"));
        }
        if is_local_target(self.id) {
            return Err(Error::Config("cannot use local target as id"));
        }
        if self.heartbeat_tick == 0 {
            return Err(Error::Config("heartbeat tick must be greater than 0"));
        }
        if self.election_tick <= self.heartbeat_tick {
            return Err(Error::Config("election tick must be greater than heartbeat tick"));
        }
        if self.max_uncommitted_entries_size == 0 {
            self.max_uncommitted_entries_size = NO_LIMIT;
        }
        if self.max_committed_size_per_ready == 0 {
            // With no room at all, nothing could ever be applied.
            self.max_committed_size_per_ready = self.max_size_per_msg.max(1);
        }
        if self.max_inflight_msgs == 0 {
            return Err(Error::Config("max inflight messages must be greater than 0"));
        }
        if self.max_inflight_bytes == 0 {
            self.max_inflight_bytes = NO_LIMIT;
        } else if self.max_inflight_bytes < self.max_size_per_msg {
            return Err(Error::Config("max inflight bytes must be >= max message size"));
        }
        if self.read_only_option == ReadOnlyOption::LeaseBased && !self.check_quorum {
            return Err(Error::Config("CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased"));
        }
        Ok(self)
    }
}
