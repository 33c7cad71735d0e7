//! What the panel says of a log entry, or of a member without a server.

use super::logs::{self, Fate, Holding};
use super::members::{Cluster, Clusters, Process};
use crate::store::words::{code, list};
use page::shown::{Brief, StoreEntry};
use protocol::raft::EntryOutcome;

/// `None` for what only the store knows.
pub fn of(entry: &StoreEntry, all: &Clusters<'_>) -> Option<Brief> {
    let (title, lead, facts) = match entry {
        StoreEntry::Log { member, index, term } => {
            let has_member = |cluster: &&Cluster<'_>| cluster.processes().any(|process| process.name() == member);
            let facts = all.clusters.iter().find(has_member).and_then(|cluster| log_entry(cluster, *index, *term));
            let lead = "An entry is one change in the log. All members apply the same entries in the same order.";
            (format!("Log entry {index}"), lead, facts.unwrap_or_else(|| "It is not among the latest entries.".into()))
        }
        StoreEntry::AbsentMember { id, name } => {
            let lead = "A member belongs to its cluster as long as it is on the member list, even without a server.";
            (if name.is_empty() { "New member".to_owned() } else { name.clone() }, lead, absent_member(all, *id, name))
        }
        _ => return None,
    };
    Some(Brief { title, lead, facts, command: None })
}

fn log_entry(cluster: &Cluster<'_>, index: u64, term: u64) -> Option<String> {
    let entry = logs::entries(cluster, index).into_iter().find(|entry| (entry.index, entry.term) == (index, term))?;
    let has_it = |process: &Process<'_>| {
        matches!(process.holding(index, term), Holding::Applied | Holding::Committed | Holding::Stored)
    };
    let holders: Vec<String> = cluster.processes().filter(has_it).map(|process| process.name().to_owned()).collect();
    let disks = match &holders[..] {
        [] => "No member has it on disk.".to_owned(),
        [only] => format!("{only} has it on disk."),
        several => format!("{} have it on disk.", list(several)),
    };

    let fate = match &entry.fate {
        Fate::Pending { .. } => "It is not committed, so no member has applied it.".to_owned(),
        Fate::Committed(Some(EntryOutcome::Refused(reason))) => {
            format!("It is committed, but changed nothing: {}.", code(reason))
        }
        Fate::Committed(Some(EntryOutcome::SecondBranch)) => "It is committed, and its comparison failed.".to_owned(),
        Fate::Committed(_) => "It is committed, so no election can undo it.".to_owned(),
        Fate::Overruled => "A later leader has committed other entries, so this one will be discarded.".to_owned(),
        Fate::Discarded => "It was never committed, and the entries of a later leader have replaced it.".to_owned(),
    };
    Some(format!("It is from term {term}: {}. {disks} {fate}", code(&entry.words)))
}

fn absent_member(all: &Clusters<'_>, id: u64, name: &str) -> String {
    let mut seats = all.clusters.iter().flat_map(|cluster| &cluster.seats);
    let Some(seat) = seats.find(|seat| seat.row.id == id) else {
        return "No server has it on its member list.".to_owned();
    };
    if seat.process.is_some() {
        return format!("It now has a server, {}.", seat.name());
    }

    let address = code(seat.row.peer_urls.join(","));
    let state = if name.is_empty() { "it has not started yet" } else { "no server has its data" };
    let vote = if seat.row.is_learner { "As a learner, it does not count" } else { "It counts" };
    format!("The others call it at {address}, but {state}. {vote} toward the quorum. Its ID is `{id:x}`.")
}
