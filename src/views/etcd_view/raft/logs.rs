//! The logs side by side, with a row for each entry and a column for each member, so that differences are obvious.

use super::{Node, table};
use crate::base::paint::el;
use protocol::{LogEntry, MemberView, Power, RaftMember, RaftView};
use std::collections::BTreeMap;

/// The number of visible rows: the latest entries.
const ROWS: usize = 16;

/// The state of an entry on a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Held {
    /// Applied to the store.
    Applied,
    /// Committed, but not applied yet.
    Committed,
    /// Stored in the log.
    Stored,
    /// The log has a different entry at this index.
    Other,
    /// The log ends before this index.
    Missing,
    /// Compacted into a snapshot.
    Compacted,
    /// In the log of a member whose process is not running.
    OnDisk,
    /// The world has not reported on the member yet.
    Unseen,
}

impl Held {
    fn class(self) -> &'static str {
        match self {
            Self::Applied => "applied",
            Self::Committed => "committed",
            Self::Stored | Self::OnDisk => "stored",
            Self::Other => "other",
            Self::Missing => "missing",
            Self::Compacted | Self::Unseen => "unseen",
        }
    }

    fn words(self) -> &'static str {
        match self {
            Self::Compacted => "in its snapshot",
            Self::OnDisk => "on its disk",
            Self::Unseen => "–",
            Self::Other => "differs",
            other => other.class(),
        }
    }
}

/// An entry, with its state on each member.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Row {
    index: u64,
    term: u64,
    text: String,
    held: Vec<Held>,
}

/// The latest entries, newest first. If the logs differ at an index, each of its entries has a row.
fn rows(members: &[MemberView], raft: &RaftView) -> Vec<Row> {
    let mut entries: BTreeMap<(u64, u64), &LogEntry> = BTreeMap::new();
    for entry in raft.members.iter().flat_map(|member| &member.log) {
        entries.insert((entry.index, entry.term), entry);
    }
    let latest = entries.values().rev().take(ROWS);
    let row = |entry: &&LogEntry| Row {
        index: entry.index,
        term: entry.term,
        text: entry.text.clone(),
        held: members
            .iter()
            .map(|member| {
                let log = raft.members.iter().find(|found| found.name == member.name);
                log.map_or(Held::Unseen, |log| held(entry, member, log))
            })
            .collect(),
    };
    latest.map(row).collect()
}

fn held(entry: &LogEntry, member: &MemberView, log: &RaftMember) -> Held {
    match log.log.iter().find(|own| own.index == entry.index) {
        Some(own) if own.term != entry.term => Held::Other,
        Some(_) if member.power == Power::Stopped => Held::OnDisk,
        Some(_) if entry.index <= member.applied => Held::Applied,
        Some(_) if entry.index <= member.commit => Held::Committed,
        Some(_) => Held::Stored,
        None if entry.index > member.last_index => Held::Missing,
        None => Held::Compacted,
    }
}

/// The logs of all members.
pub(super) fn side_by_side(members: &[MemberView], raft: &RaftView) -> Node {
    let mut columns = vec!["Index", "Term", "Entry"];
    columns.extend(members.iter().map(|member| member.name.as_str()));
    let row = |row: Row| {
        let cell = |held: &Held| el("td", "").kid(el("span", &format!("held {}", held.class())).text(held.words()));
        let mut kids = vec![
            el("th", "").with("scope", "row").text(&row.index.to_string()),
            el("td", "").text(&row.term.to_string()),
            el("td", "entry").text(&row.text),
        ];
        kids.extend(row.held.iter().map(cell));
        el("tr", "").key(row.index ^ row.term.rotate_right(16)).kids(kids)
    };
    let caption = if members.len() == 1 {
        "Its log, the newest entry first"
    } else {
        "Logs side by side, the newest entry first"
    };
    table(caption, &columns, rows(members, raft).into_iter().map(row).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Role;

    /// A member whose log contains entries with these terms from index 1 on.
    fn member(name: &str, terms: &[u64], commit: u64, applied: u64) -> (MemberView, RaftMember) {
        let last_index = terms.len() as u64;
        let view = MemberView {
            name: name.into(),
            power: Power::Running,
            cut_off: false,
            cut_outgoing: false,
            cut_incoming: false,
            slow_disk: false,
            clock_stopped: false,
            machine: 0,
            cluster_id: Some(1),
            role: Role::Follower,
            term: 3,
            leader: None,
            vote: None,
            commit,
            applied,
            last_index,
            revision: 1,
            db_size: 0,
        };
        let entry = |(index, term): (u64, &u64)| LogEntry {
            index,
            term: *term,
            text: format!("put {index}.{term}"),
            committed: index <= commit,
            value: None,
            outcome: None,
        };
        let log = (1..).zip(terms).map(entry).collect();
        (view, RaftMember { name: name.into(), first_index: 1, log, ..RaftMember::default() })
    }

    fn check(all: Vec<(MemberView, RaftMember)>, expected: &[&str]) {
        let (members, logs): (Vec<_>, Vec<_>) = all.into_iter().unzip();
        let raft = RaftView { members: logs, ..RaftView::default() };
        let found: Vec<String> = rows(&members, &raft)
            .iter()
            .map(|row| {
                let held: Vec<&str> = row.held.iter().map(|held| held.words()).collect();
                format!("{} {} {}", row.index, row.text, held.join(" "))
            })
            .collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn each_entry_has_a_state_for_every_member() {
        check(
            vec![member("a", &[2, 2, 2], 2, 1), member("b", &[2], 1, 1)],
            &["3 put 3.2 stored missing", "2 put 2.2 committed missing", "1 put 1.2 applied applied"],
        );
    }

    #[test]
    fn conflicting_entries_have_separate_rows() {
        check(
            vec![member("a", &[2, 3], 2, 2), member("b", &[2, 2], 1, 1)],
            &["2 put 2.3 applied differs", "2 put 2.2 differs stored", "1 put 1.2 applied applied"],
        );
    }

    #[test]
    fn entries_in_a_snapshot_are_not_missing() {
        let mut lagging = member("b", &[2, 2], 2, 2);
        lagging.1.log.remove(0);
        let mut dead = member("c", &[2], 0, 0);
        dead.0.power = Power::Stopped;
        check(
            vec![member("a", &[2, 2], 2, 2), lagging, dead],
            &["2 put 2.2 applied applied missing", "1 put 1.2 applied in its snapshot on its disk"],
        );
    }
}
