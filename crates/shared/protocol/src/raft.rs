//! What an etcd member knows about its cluster, and what became of the entries of its log.

pub use crate::store::ListedMember;
use serde::{Deserialize, Serialize};

/// A process's place in a cluster, according to its own data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Membership {
    /// Its member ID; `None` while its data directory is empty.
    pub id: Option<u64>,
    /// The ID of its cluster. Servers that start with the same flags have the same one without knowing each other.
    pub cluster_id: Option<u64>,
    /// The URLs that it advertises to other members.
    pub peer_urls: Vec<String>,
    /// What `member list` would print. Empty if it is stopped, and its disk has no database.
    pub list: Vec<ListedMember>,
    /// The IDs of the members that were removed from that list.
    pub removed: Vec<u64>,
    /// The log index up to which the list is current.
    pub listed_at: u64,
}

/// An address of a running member that has another port than any on which it listens.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrongAddress {
    /// Whether the other members call it there. Otherwise, clients do.
    pub is_for_peers: bool,
    pub url: String,
    /// The port of that URL.
    pub port: u16,
    /// The port on which it listens instead.
    pub open_port: u16,
}

/// What happened when a member applied an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EntryOutcome {
    /// It took effect. For a transaction, all comparisons held.
    Done,
    /// A comparison of a transaction failed, so its second branch ran.
    SecondBranch,
    /// It changed nothing. With etcd's reason: `permission denied`.
    Refused(String),
}

/// How far the newest entry of the logs has spread.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spread {
    pub index: u64,
    /// The names of the members that have it on disk.
    pub holders: Vec<String>,
    pub is_committed: bool,
}
