//! A summary of a member's internal state for display panels, not for other programs.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};
use sim::Time;

use super::members::MemberId;
use super::membership::membership_words;
use super::process::Process;
use super::{LogView, Server};
use crate::apply::{Command, Op};
use crate::rpc::RequestOp;
use crate::rpc::{AlarmMember, AlarmType, Member};

/// The number of entries from the end of the log in a view.
const ENTRIES: usize = 50;
/// The number of log lines that a member keeps, and the most in a view.
const LINES: usize = 200;

/// The latest lines of a member's log. They outlive its process, like the output in a terminal or a journal.
#[derive(Clone, Debug, Default)]
pub(crate) struct LogLines {
    kept: VecDeque<LogView>,
    written: u64,
}

impl LogLines {
    pub(crate) fn push(&mut self, at: Time, level: &str, text: &str) {
        let (at, level, text) = (at.as_micros(), level.to_owned(), text.to_owned());
        self.add(LogView { at, level, text, caller: String::new(), fields: String::new() });
    }

    pub(crate) fn add(&mut self, line: LogView) {
        if self.kept.len() == LINES {
            self.kept.pop_front();
        }
        self.kept.push_back(line);
        self.written += 1;
    }

    pub(crate) fn since(&self, cursor: u64) -> (Vec<LogView>, u64) {
        let new = usize::try_from(self.written.saturating_sub(cursor)).unwrap_or(usize::MAX);
        let skip = self.kept.len().saturating_sub(new);
        (self.kept.iter().skip(skip).cloned().collect(), self.written)
    }
}

/// A description of a log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryView {
    /// The index.
    pub index: u64,
    /// The term of the leader that appended it.
    pub term: u64,
    /// A description of the entry.
    pub words: String,
}

/// A member's replication progress, as its leader sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressView {
    /// The member.
    pub member: MemberId,
    /// The last entry it is known to have.
    pub matched: u64,
    /// The next entry to send.
    pub next: u64,
    /// `StateProbe`, `StateReplicate` or `StateSnapshot`.
    pub state: String,
}

/// The state of a member for display.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// Its name.
    pub name: String,
    /// Its id, once it has one.
    pub id: MemberId,
    /// The id of its cluster, once its data directory has one.
    pub cluster: Option<u64>,
    /// Whether its process is running. If not, only the name, the ids and the log are set.
    pub running: bool,
    /// Why its process ended by itself, if it did.
    pub failure: Option<String>,
    /// `leader`, `follower`, `candidate`, `pre-candidate` or `learner`.
    pub role: String,
    /// Its term.
    pub term: u64,
    /// The member it voted for in this term, 0 for none.
    pub vote: MemberId,
    /// The leader it knows, 0 for none.
    pub leader: MemberId,
    /// The highest index it knows to be committed.
    pub commit: u64,
    /// The highest index it has applied.
    pub applied: u64,
    /// The first index in its log.
    pub first_index: u64,
    /// The last index in its log.
    pub last_index: u64,
    /// The latest entries of its log.
    pub entries: Vec<EntryView>,
    /// The progress of the other members, if it is the leader.
    pub progress: Vec<ProgressView>,
    /// The revision of its store.
    pub revision: i64,
    /// The revision up to which its history was compacted.
    pub compact_revision: i64,
    /// The number of keys.
    pub keys: u64,
    /// The size of its database in bytes.
    pub db_size: i64,
    /// The part of the database that is in use, in bytes.
    pub db_size_in_use: i64,
    /// The number of leases.
    pub leases: u64,
    /// The number of watchers.
    pub watchers: u64,
    /// The members of the cluster.
    pub members: Vec<Member>,
    /// The raised alarms.
    pub alarms: Vec<AlarmMember>,
    /// The ticks since it heard from a leader, and the ticks after which it campaigns.
    pub election: (u32, u32),
    /// The latest lines of its log.
    pub log: Vec<LogView>,
}

fn words(entry: &raft::Entry) -> String {
    const LONGEST: usize = 80;
    let mut words = match entry.kind {
        raft::EntryKind::Normal if entry.data.is_empty() => "new leader".to_owned(),
        raft::EntryKind::Normal => Command::decode(&entry.data).map_or_else(|| "?".to_owned(), |c| op_words(&c.op)),
        _ => membership_words(entry),
    };
    if let Some((cut, _)) = words.char_indices().nth(LONGEST) {
        words.truncate(cut);
        words.push('…');
    }
    words
}

fn op_words(op: &Op) -> String {
    match op {
        Op::Put(r) => format!("put {}", r.key.to_lossy()),
        Op::DeleteRange(r) if r.range_end.is_empty() => format!("delete {}", r.key.to_lossy()),
        Op::DeleteRange(r) => format!("delete from {} to {}", r.key.to_lossy(), r.range_end.to_lossy()),
        Op::Txn(r) => match r.success.first() {
            Some(RequestOp::Put(put)) => format!("transaction to put {}", put.key.to_lossy()),
            Some(RequestOp::DeleteRange(range)) => format!("transaction to delete {}", range.key.to_lossy()),
            _ => "transaction".to_owned(),
        },
        Op::Compact(r) => format!("compact up to revision {}", r.revision),
        Op::LeaseGrant(r) => format!("grant lease {:x} for {} s", r.id, r.ttl),
        Op::LeaseRevoke(r) => format!("revoke lease {:x}", r.id),
        Op::ClusterVersionSet { version } => format!("cluster version {version}"),
        Op::MemberAttributes { name, .. } => format!("{name} has started"),
        other => other.name().to_owned(),
    }
}

impl Server {
    /// The current state of this member.
    pub fn view(&self) -> View {
        let mut view = View {
            name: self.config.name.clone(),
            cluster: self.disk.ids().map(|(_, cluster)| cluster),
            running: self.process.is_some(),
            failure: self.failure.clone(),
            log: self.log.kept.iter().cloned().collect(),
            ..View::default()
        };
        match &self.process {
            Some(process) => process.describe(&mut view),
            None => view.id = self.disk.ids().map_or(0, |(member, _)| member),
        }
        view
    }

    /// Like [`Self::view`], but a member that is not running shows the Raft log on its disk.
    pub fn view_with_disk(&self) -> View {
        let (view, wal) = (self.view(), &self.disk.wal);
        if view.running {
            return view;
        }
        let (first_index, last_index) = (raft::Storage::first_index(wal), raft::Storage::last_index(wal));
        View { first_index, last_index, commit: wal.hard_state().commit, entries: latest(wal.log()), ..view }
    }
}

fn latest(log: &[raft::Entry]) -> Vec<EntryView> {
    let entry = |entry: &raft::Entry| EntryView { index: entry.index, term: entry.term, words: words(entry) };
    log.iter().skip(log.len().saturating_sub(ENTRIES)).map(entry).collect()
}

impl Process {
    fn describe(&self, view: &mut View) {
        let basic = self.raft.basic_status();
        view.id = self.me();
        view.role = match basic.soft_state.role {
            raft::Role::Leader => "leader",
            raft::Role::Candidate => "candidate",
            raft::Role::PreCandidate => "pre-candidate",
            raft::Role::Follower if basic.is_learner => "learner",
            raft::Role::Follower => "follower",
        }
        .to_owned();
        view.term = basic.hard_state.term;
        view.vote = basic.hard_state.vote;
        view.leader = basic.soft_state.lead;
        view.commit = basic.hard_state.commit;
        view.applied = self.applied.index;
        view.first_index = basic.first_index;
        view.last_index = basic.last_index;
        view.election = (basic.election_elapsed, basic.election_timeout);
        view.entries = latest(self.raft.storage().log());
        let progress = self.raft.status().progress;
        view.progress = progress
            .iter()
            .map(|(member, progress)| ProgressView {
                member: *member,
                matched: progress.match_index,
                next: progress.next_index,
                state: progress.state.to_string(),
            })
            .collect();
        let store = &self.machine.store;
        view.revision = store.revision();
        view.compact_revision = store.compact_revision();
        view.keys = store.key_count();
        view.db_size = store.db_size();
        view.db_size_in_use = store.db_size_in_use();
        view.leases = self.machine.lessor.len() as u64;
        view.watchers = self.streams.hub.len() as u64;
        view.members = self.members.list();
        view.alarms = self.machine.alarms().list(AlarmType::None);
    }
}
