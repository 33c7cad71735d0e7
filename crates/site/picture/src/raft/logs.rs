//! Compares the logs of a cluster: which member has which entry, and what has become of it.

use super::members::{Cluster, Process};
use crate::store::words::shown;
use protocol::raft::EntryOutcome;
use protocol::{LogEntry, Power};

/// The state of an entry on one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holding {
    /// Applied to the store.
    Applied,
    /// The member knows that it is committed.
    Committed,
    /// On the member's disk.
    Stored,
    /// On its way to the disk.
    Writing,
    /// The member had it, and has replaced it with an entry of a later leader.
    Discarded,
    /// The log has a different entry at this index.
    Other,
    /// The log ends before this index.
    Missing,
    /// The log no longer goes back to this index.
    Compacted,
}

/// What has become of an entry in its cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Not committed yet. So many voters have it on disk.
    Pending {
        copies: usize,
    },
    /// With its outcome, if a member has applied it and remembers that.
    Committed(Option<EntryOutcome>),
    /// A later leader has committed another entry in its place, but a member still has it.
    Overruled,
    Discarded,
}

/// An entry that a member has or had.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub index: u64,
    pub term: u64,
    /// Such as `put color blue`.
    pub words: String,
    pub fate: Fate,
}

impl Entry {
    /// Whether it can never be committed.
    pub(super) fn is_lost(&self) -> bool {
        matches!(self.fate, Fate::Overruled | Fate::Discarded)
    }

    /// Its fate in a few words.
    pub fn verdict(&self, cluster: &Cluster<'_>) -> String {
        match &self.fate {
            Fate::Pending { copies: 0 } => "on no disk yet".to_owned(),
            Fate::Pending { copies } => format!("on {copies} of {} disks", cluster.voters().count()),
            Fate::Committed(Some(EntryOutcome::SecondBranch)) => "the comparison failed".to_owned(),
            Fate::Committed(Some(EntryOutcome::Refused(reason))) => format!("refused: {reason}"),
            Fate::Committed(_) => "committed".to_owned(),
            Fate::Overruled => "conflicts with the leader".to_owned(),
            Fate::Discarded => "discarded".to_owned(),
        }
    }
}

impl<'a> Process<'a> {
    /// The entry at an index, and whether it is on disk. In a replay, the log is longer than the member's view says.
    pub(super) fn entry_at(self, index: u64) -> Option<(&'a LogEntry, bool)> {
        let find = |entries: &'a [LogEntry]| entries.iter().find(|entry| entry.index == index);
        let written = find(&self.raft.writing).map(|entry| (entry, false));
        written.or_else(|| Some((find(&self.raft.log)?, true))).filter(|_| index <= self.view.last_index)
    }

    pub(super) fn has_committed(self, entry: &LogEntry) -> bool {
        entry.committed && entry.index <= self.view.commit
    }

    /// The entries that it has discarded, once its log has reached their place.
    pub(super) fn discarded(self) -> &'a [LogEntry] {
        let discarded = &self.raft.discarded[..];
        if discarded.first().is_some_and(|first| first.index <= self.view.last_index) { discarded } else { &[] }
    }

    /// The state of an entry on this member.
    pub fn holding(self, index: u64, term: u64) -> Holding {
        let is_stopped = self.view.power == Power::Stopped;
        match self.entry_at(index) {
            Some((own, false)) if own.term == term => Holding::Writing,
            Some((own, true)) if own.term == term => match self.has_committed(own) {
                true if index <= self.view.applied && !is_stopped => Holding::Applied,
                true => Holding::Committed,
                false => Holding::Stored,
            },
            _ if self.discarded().iter().any(|own| (own.index, own.term) == (index, term)) => Holding::Discarded,
            Some(_) => Holding::Other,
            None if index > self.view.last_index => Holding::Missing,
            None => Holding::Compacted,
        }
    }
}

/// The last index in any log of a cluster.
pub fn last_index(cluster: &Cluster<'_>) -> u64 {
    cluster.processes().map(|process| process.view.last_index).max().unwrap_or(0)
}

/// The last index that any member knows to be committed.
pub fn commit_index(cluster: &Cluster<'_>) -> u64 {
    cluster.processes().map(|process| process.view.commit).max().unwrap_or(0)
}

/// The entries from an index on, newest first. Where the logs differ, an index has several.
pub fn entries(cluster: &Cluster<'_>, first: u64) -> Vec<Entry> {
    let mut copies: Vec<(Process<'_>, &LogEntry)> = Vec::new();
    for process in cluster.processes() {
        let own = (first..=process.view.last_index).filter_map(|index| Some(process.entry_at(index)?.0));
        let discarded = process.discarded().iter().filter(|entry| entry.index >= first);
        copies.extend(own.chain(discarded).map(|entry| (process, entry)));
    }
    copies.sort_by_key(|(_, entry)| std::cmp::Reverse((entry.index, entry.term)));

    let committed: Vec<&LogEntry> =
        copies.iter().filter(|(process, entry)| process.has_committed(entry)).map(|(_, entry)| *entry).collect();
    let merge = |same: &[(Process<'_>, &LogEntry)]| {
        let (_, any) = same[0];
        // Only a member that has applied a transaction knows which branch has run.
        let applied = same.iter().find(|(process, entry)| entry.outcome.is_some() && process.has_committed(entry));
        let known = applied.map_or(any, |(_, entry)| *entry);

        let words = known.value.as_ref().map_or_else(|| known.text.clone(), |value| format!("{} {value}", known.text));
        let words = crate::store::words::shown(words.as_bytes());
        let fate = fate(cluster, known, &committed);
        Entry { index: any.index, term: any.term, words: shown(words.as_bytes()), fate }
    };
    copies.chunk_by(|(_, one), (_, other)| (one.index, one.term) == (other.index, other.term)).map(merge).collect()
}

fn fate(cluster: &Cluster<'_>, entry: &LogEntry, committed: &[&LogEntry]) -> Fate {
    let LogEntry { index, term, .. } = *entry;
    if committed.iter().any(|other| (other.index, other.term) == (index, term)) {
        return Fate::Committed(entry.outcome.clone());
    }

    let is_held = |process: Process<'_>| matches!(process.holding(index, term), Holding::Stored | Holding::Writing);
    if !cluster.processes().any(is_held) {
        return Fate::Discarded;
    }
    // Terms never fall along a log.
    if committed.iter().any(|other| other.index == index || other.index < index && other.term > term) {
        return Fate::Overruled;
    }

    let voters = cluster.voters().filter_map(|seat| seat.process);
    Fate::Pending { copies: voters.filter(|process| process.holding(index, term) == Holding::Stored).count() }
}
