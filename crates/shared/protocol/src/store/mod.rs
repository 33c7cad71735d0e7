//! What the picture of etcd's store is drawn from: a member's keys, who uses them, and the learner's last command.

mod command;

pub use command::{
    Action, Comparison, Deed, Field, LastCommand, MemberChange, Operation, Progress, Read, ReadForm, Refusal, Relation,
    ToolReport, UserAction,
};

use crate::TerminalId;
use serde::{Deserialize, Serialize};

/// Where Kubernetes keeps its objects.
pub const REGISTRY: &[u8] = b"/registry/";

/// Which part of a member's store to show. The default follows the learner's commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeysQuery {
    /// The name of the member. If it is empty, the one that has answered the last command, or else the leader.
    pub member: String,
    /// Only keys that begin with one of these; all keys if there is none.
    pub prefixes: Vec<Vec<u8>>,
    /// The folders that the learner has opened or closed. Of the others, those with keys of the last command are open.
    pub folders: Vec<(Vec<u8>, bool)>,
    /// How often the learner has asked for more keys.
    pub more_keys: u32,
    /// The key whose history to show.
    pub key: Option<Vec<u8>>,
    /// How often the learner has asked for older versions of that key.
    pub more_versions: u32,
    /// The revision to show instead of the current one.
    pub revision: Option<i64>,
    /// Whether the store is at rest without a command of the learner, instead of showing its latest write.
    pub waits_for_command: bool,
}

/// A part of a member's store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeysView {
    /// Empty if no member has ever been started.
    pub member: String,
    /// Whether the member's process is running. If not, there is no data to show.
    pub running: bool,
    /// Whether it is stopped, and its files have been removed.
    pub has_lost_data: bool,
    pub revision: i64,
    /// The revision of the rows, if the query asks for an earlier one than the current.
    pub earlier: Option<i64>,
    /// The revision up to which superseded versions were compacted; 0 or less if never.
    pub compacted: i64,
    /// The number of keys with the query's prefixes.
    pub key_count: u64,
    /// Sorted by key. Only a large store has folders.
    pub rows: Vec<Row>,
    /// What the earlier revision has changed, or else the latest one that is not a routine write of Kubernetes.
    pub changes: Option<Changes>,
    pub history: Option<History>,
    /// Those of the rows, and those that expire first; the earliest expiry first.
    pub leases: Vec<LeaseView>,
    /// The number of further leases.
    pub leases_skipped: u64,
    /// The watches at all members of its cluster.
    pub watchers: Vec<Watcher>,
    pub queues: Vec<Queue>,
    /// The member list, as this member knows it.
    pub members: Vec<ListedMember>,
    /// The files of the members on that list, by name.
    pub databases: Vec<Database>,
    pub alarms: Vec<Alarm>,
    pub accounts: Accounts,
    /// `None` if a later command than those of etcd's tools may have changed the store.
    pub command: Option<LastCommand>,
    /// Whether there has been no election, fault or repair since that command's last request.
    pub is_command_current: bool,
    /// Without such a command: what the learner has last written through an API server, oldest first.
    pub object_writes: Vec<ObjectWrite>,
    /// The events of the learner's latest running watch on keys of Kubernetes.
    pub watched: Option<Box<crate::decisions::Revisions>>,
}

/// A write that an API server has made for a command of the learner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectWrite {
    pub command: u64,
    /// The world time of the request in microseconds.
    pub at: u64,
    pub verb: WriteVerb,
    pub key: String,
    pub revision: i64,
}

/// What a request has asked for. An object can outlast the request to delete it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteVerb {
    Create,
    Change,
    Delete,
}

/// A command of the learner that has called etcd itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirectCall {
    pub command: u64,
    pub member: String,
}

/// A store that no longer changes, such as that of a fork.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StillStore {
    pub view: KeysView,
    /// The world time in microseconds.
    pub now: u64,
}

/// A line of the table of keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// The whole key, or the common prefix of a folder's keys, including its slash. The first of the omitted keys.
    pub key: Vec<u8>,
    /// The number of folders around it.
    pub depth: u8,
    pub content: RowContent,
}

/// What a [`Row`] stands for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RowContent {
    Key {
        /// Its beginning, the gist of an object of Kubernetes, or the size of binary data.
        value: String,
        /// The revision of its last change.
        revision: i64,
        /// 0 for none.
        lease: i64,
        /// A few of the versions before this one, oldest first.
        older: Vec<Version>,
    },
    Folder {
        keys: u64,
        is_open: bool,
    },
    Omitted {
        keys: u64,
    },
}

/// A key at one revision, with a value as in a [`Row`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub key: Vec<u8>,
    pub revision: i64,
    /// `None` for a deletion.
    pub value: Option<String>,
}

/// What one revision has changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes {
    pub revision: i64,
    /// The first of them, as the revision has left them.
    pub written: Vec<Version>,
    /// The first of them, as they were before.
    pub deleted: Vec<Version>,
    /// The number of all keys that were written or deleted.
    pub count: u64,
}

/// The keys that a request refers to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Span {
    Key(Vec<u8>),
    /// The empty prefix stands for all keys.
    Prefix(Vec<u8>),
    /// This key and all after it.
    From(Vec<u8>),
    /// The end is not part of it.
    Between(Vec<u8>, Vec<u8>),
}

impl Span {
    /// The least key that it can contain.
    pub fn start(&self) -> &[u8] {
        let (Self::Key(start) | Self::Prefix(start) | Self::From(start) | Self::Between(start, _)) = self;
        start
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        match self {
            Self::Key(only) => key == only,
            Self::Prefix(prefix) => key.starts_with(prefix),
            Self::From(start) => key >= start.as_slice(),
            Self::Between(start, end) => key >= start.as_slice() && key < end.as_slice(),
        }
    }

    /// Whether a key can be in both.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.contains(other.start()) || other.contains(self.start())
    }
}

/// Who uses etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Client {
    Terminal(TerminalId),
    /// A component of Kubernetes, by its name.
    Component(String),
    /// A program without a terminal.
    Other,
}

/// An open watch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watcher {
    pub client: Client,
    pub span: Span,
    /// The revision of the latest event that a program of the learner has received; otherwise 0.
    pub latest_revision: i64,
}

/// A lock or an election. Its oldest key holds it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Queue {
    /// The prefix of its keys, without the slash.
    pub name: Vec<u8>,
    pub is_election: bool,
    /// Oldest first. A key that no lock or election has created blocks the queue too, and has no client.
    pub places: Vec<(Vec<u8>, Option<Client>)>,
}

/// The database file of a running member. Sizes are in bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Database {
    pub member: String,
    pub size: u64,
    /// The part of the file with keys and their history. The rest is free pages.
    pub size_in_use: u64,
    /// `None` if it is turned off.
    pub quota: Option<u64>,
}

/// An entry of the member list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedMember {
    pub id: u64,
    /// Empty until it has started.
    pub name: String,
    pub peer_urls: Vec<String>,
    pub client_urls: Vec<String>,
    pub is_learner: bool,
}

/// An active alarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// The name of the member, or its ID in hexadecimal.
    pub member: String,
    /// `CORRUPT` instead of `NOSPACE`.
    pub is_corruption: bool,
}

/// The first users and roles of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accounts {
    pub is_enabled: bool,
    /// Each with its roles.
    pub users: Vec<(String, Vec<String>)>,
    pub roles: Vec<(String, Vec<Permission>)>,
}

/// What a role allows, or a request needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permission {
    pub access: Access,
    pub span: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Access {
    Read,
    Write,
    ReadWrite,
}

/// The history of one key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    pub key: Vec<u8>,
    /// Newest first.
    pub versions: Vec<VersionView>,
    /// The number of older versions that the store still has.
    pub older: u64,
}

/// A key at one revision, in full.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionView {
    pub revision: i64,
    /// 0 for a deletion, like `version` and `lease`.
    pub create_revision: i64,
    pub version: i64,
    pub lease: i64,
    /// The beginning of the value, at most 16 KiB, with invalid UTF-8 replaced; `None` for a deletion.
    pub value: Option<String>,
    /// The size of the whole value in bytes.
    pub bytes: u64,
}

/// A lease.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseView {
    pub id: i64,
    /// The granted time to live in seconds.
    pub ttl: i64,
    /// When it expires, in world time. Only a leader counts it down, so it is `None` while there is none.
    pub ends_at: Option<u64>,
    /// The attached keys, at most 8, with invalid UTF-8 replaced.
    pub keys: Vec<String>,
    /// The number of further keys.
    pub keys_skipped: u64,
}
