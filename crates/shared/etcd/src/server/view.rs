//! A summary of a member's internal state for display panels, not for other programs.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};
use sim::Time;

use super::members::{MemberId, Members};
use super::membership::membership_words;
use super::outcomes::{KEPT, Outcome};
use super::process::Process;
use super::wal::Wal;
use super::{LogView, Server};
use crate::apply::{Command, Op};
use crate::rpc::{AlarmMember, AlarmType, Member, RequestOp, TxnRequest};

/// The longest value that the description of an entry includes, in bytes.
const VALUE_MAX: usize = 24;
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
    /// The value that a `put` stores, if it is a short text.
    pub value: Option<String>,
    /// What happened when this member applied it, if that is known.
    pub outcome: Option<Outcome>,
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
    /// The latest durable entries of its log.
    pub entries: Vec<EntryView>,
    /// The entries that are not durable yet.
    pub writing: Vec<EntryView>,
    /// The uncommitted entries that those of a new leader last replaced.
    pub discarded: Vec<EntryView>,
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
    /// The members that were removed from it.
    pub removed: Vec<MemberId>,
    /// The index up to which these two lists are current.
    pub listed_at: u64,
    /// The raised alarms.
    pub alarms: Vec<AlarmMember>,
    /// The ticks since it heard from a leader, and the ticks after which it campaigns.
    pub election: (u32, u32),
    /// The latest lines of its log.
    pub log: Vec<LogView>,
}

impl EntryView {
    fn new(entry: &raft::Entry, outcome: Option<&Outcome>) -> Self {
        const LONGEST: usize = 80;
        let is_normal = entry.kind == raft::EntryKind::Normal;
        let op = is_normal.then(|| Command::decode(&entry.data)).flatten().map(|command| command.op);

        let mut words = match &op {
            _ if !is_normal => membership_words(entry),
            _ if entry.data.is_empty() => "new leader".to_owned(),
            Some(op) => op_words(op, outcome),
            None => "?".to_owned(),
        };
        // Each frame describes the entries again, and few of them are long enough to need their characters counted.
        if words.len() > LONGEST
            && let Some((cut, _)) = words.char_indices().nth(LONGEST)
        {
            words.truncate(cut);
            words.push('…');
        }

        let value = op.as_ref().and_then(short_value);
        Self { index: entry.index, term: entry.term, words, value, outcome: outcome.cloned() }
    }
}

fn short_value(op: &Op) -> Option<String> {
    let Op::Put(put) = op else { return None };
    let text = str::from_utf8(&put.value).ok().filter(|text| (1..=VALUE_MAX).contains(&text.len()))?;
    (!text.contains(char::is_control)).then(|| text.to_owned())
}

/// Names the first write of the branch that has run. Until a transaction is applied, nobody knows which one that is.
fn transaction_words(request: &TxnRequest, outcome: Option<&Outcome>) -> String {
    let branch = match outcome {
        Some(Outcome::Done) => &request.success[..],
        Some(Outcome::SecondBranch) => &request.failure[..],
        Some(Outcome::Refused(_)) | None => &[],
    };
    let write = branch.iter().find_map(|op| match op {
        RequestOp::Put(put) => Some(format!("transaction to put {}", put.key.to_lossy())),
        RequestOp::DeleteRange(range) => Some(format!("transaction to delete {}", range.key.to_lossy())),
        _ => None,
    });
    write.unwrap_or_else(|| "transaction".to_owned())
}

fn op_words(op: &Op, outcome: Option<&Outcome>) -> String {
    match op {
        Op::Put(r) => format!("put {}", r.key.to_lossy()),
        // A zero byte stands for an open end of the range.
        Op::DeleteRange(r) => match (&r.key[..], &r.range_end[..]) {
            (_, []) => format!("delete {}", r.key.to_lossy()),
            ([0], [0]) => "delete all keys".to_owned(),
            (_, [0]) => format!("delete from {} onward", r.key.to_lossy()),
            _ => format!("delete from {} to {}", r.key.to_lossy(), r.range_end.to_lossy()),
        },
        Op::Txn(r) => transaction_words(r, outcome),
        Op::Compact(r) => format!("compact up to revision {}", r.revision),
        Op::LeaseGrant(r) => format!("grant lease {:x} for {} s", r.id, r.ttl),
        Op::LeaseRevoke(r) => format!("revoke lease {:x}", r.id),
        // `endpoint health` only asks for the alarms, but that goes through the log too.
        Op::Alarm(r) if r.action == crate::rpc::AlarmAction::Get => "check for alarms".to_owned(),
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

    /// Like [`Self::view`], but a member that is not running shows the Raft log and the member list on its disk.
    pub fn view_with_disk(&self) -> View {
        let mut view = self.view();
        if view.running {
            return view;
        }

        let wal = &self.disk.wal;
        view.first_index = raft::Storage::first_index(wal);
        view.last_index = raft::Storage::last_index(wal);
        view.commit = wal.hard_state().commit;
        view.set_log(wal);
        if let Some(image) = self.disk.backend.as_ref().or(wal.image()) {
            view.set_members(&image.members, image.applied.index);
        }
        view
    }
}

impl View {
    fn set_log(&mut self, wal: &Wal) {
        let latest = |log: &[raft::Entry], outcome_of: &dyn Fn(u64) -> Option<Outcome>| -> Vec<EntryView> {
            let latest = log.iter().skip(log.len().saturating_sub(KEPT));
            latest.map(|entry| EntryView::new(entry, outcome_of(entry.index).as_ref())).collect()
        };
        // A follower can apply entries before they have replaced those on its disk.
        let replaced_from = wal.unsynced_entries().first().map_or(u64::MAX, |entry| entry.index);
        let outcome_of = |index| wal.outcomes.get(index).filter(|_| index < replaced_from).cloned();

        self.entries = latest(wal.log(), &outcome_of);
        self.writing = latest(wal.unsynced_entries(), &|_| None);
        self.discarded = latest(&wal.discarded, &|_| None);
    }

    fn set_members(&mut self, members: &Members, applied: u64) {
        self.members = members.list();
        self.removed = members.removed().collect();
        self.listed_at = applied;
    }
}

impl Process {
    fn describe(&self, view: &mut View) {
        let basic = self.raft.basic_status();
        view.id = self.me();
        view.cluster = Some(self.identity.cluster);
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
        view.set_log(self.raft.storage());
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
        view.set_members(&self.members, self.applied.index);
        view.alarms = self.machine.alarms().list(AlarmType::None);
    }
}
