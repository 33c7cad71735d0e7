//! Views of the cluster's internals: the Raft members with the messages between them, a member's store key by key, and
//! the open watches. Sent only while the page shows them, and only when they change.

use crate::decisions::Report;
use crate::objects::{ObjectsQuery, ObjectsView, Packed};
use crate::{LogEntry, Part, PeerView, WireMessage};
use serde::{Deserialize, Serialize};

/// At this clock speed, in thousandths of real time, and below, messages are in flight long enough to be visible.
pub const SLOW: u32 = 20;

/// The internals that the page shows besides the diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subscription {
    #[default]
    Nothing,
    Raft,
    Keys(KeysQuery),
    Objects(ObjectsQuery),
    /// Both [`Self::Raft`] and [`Self::Keys`].
    Etcd(KeysQuery),
}

/// The contents of a view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inside {
    /// The answer to [`Subscription::Raft`].
    Raft(RaftView),
    /// The answer to [`Subscription::Keys`].
    Keys(KeysView),
    /// The open watches. Sent regardless of the current view, because the diagram draws them.
    Watches(Vec<WatchView>),
    /// The result of an input that affected a message, described for the learner.
    Outcome(String),
    /// The answer to [`Subscription::Objects`].
    Objects(Packed<ObjectsView>),
    /// The answer to [`crate::ToWorld::Insides`].
    Decisions(Packed<Vec<Report>>),
}

/// The cluster in the Raft view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaftView {
    /// In the order of [`crate::Frame::members`], which has role, term and indexes.
    pub members: Vec<RaftMember>,
    /// Messages in flight between members, oldest first: at most 60, and none while the clock runs faster than
    /// [`SLOW`]. A message whose arrival time has passed is held by a cut link or for a paused process.
    pub flights: Vec<WireMessage>,
    /// The number of further messages.
    pub flights_skipped: u64,
    /// For each message in flight that carries entries: its ID, and the index of the last of them.
    pub carried: Vec<(u64, u64)>,
    /// Recent events, oldest first: the latest 14, without heartbeats.
    pub happened: Vec<Happening>,
}

/// A member in the Raft view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaftMember {
    pub name: String,
    /// When the member acts if it hears nothing, in world time: a leader sends heartbeats, any other member campaigns.
    /// 0 when it is not running.
    pub acts_at: u64,
    /// The length of that timeout, in microseconds.
    pub patience: u64,
    /// The votes for and against the member while it is a candidate.
    pub votes: Vec<(String, bool)>,
    /// The first index still in its log.
    pub first_index: u64,
    /// The latest entries of the log on its disk, newest last; at most 50.
    pub log: Vec<LogEntry>,
    /// The entries that it is writing to its disk.
    pub writing: Vec<LogEntry>,
    /// The uncommitted entries that it last had to replace with those of a new leader.
    pub discarded: Vec<LogEntry>,
    pub membership: crate::raft::Membership,
    /// The names of the members that its messages do not reach, because the network is cut.
    pub cut_from: Vec<String>,
    /// The leader's view of its peers; empty on other members.
    pub peers: Vec<PeerView>,
}

/// An event, described in a sentence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Happening {
    /// Increases with time.
    pub id: u64,
    pub at: u64,
    /// The component where it happened; empty if it does not concern a single component.
    pub component: String,
    /// Begins with the component's name: `etcd-1 asks for a pre-vote in term 3`.
    pub text: String,
}

/// Which part of a member's store to show.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeysQuery {
    /// The name of the member.
    pub member: String,
    /// The open folders, each as the prefix of its keys. The empty prefix is the whole store.
    pub open: Vec<Vec<u8>>,
    /// The most children to return for each folder.
    pub children: u32,
    /// The key whose history to show.
    pub key: Option<Vec<u8>>,
    /// The most versions of that key to return.
    pub versions: u32,
}

/// A part of a member's store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeysView {
    pub member: String,
    /// Whether the member's process is running. If not, there is no data to show.
    pub running: bool,
    pub revision: i64,
    /// The revision up to which superseded versions were compacted; 0 or less if never.
    pub compacted: i64,
    /// Those of the open folders that exist.
    pub folders: Vec<Folder>,
    pub history: Option<History>,
    /// The leases that expire first; at most 50.
    pub leases: Vec<LeaseView>,
    /// The number of further leases.
    pub leases_skipped: u64,
}

/// An open folder: keys with a common prefix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Folder {
    pub prefix: Vec<u8>,
    /// Sorted by key.
    pub children: Vec<Child>,
    /// The number of keys in the folder beyond the returned children.
    pub more: u64,
}

/// A key, or a folder within a folder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Child {
    /// The whole key, or the common prefix of the folder's keys, including its slash.
    pub key: Vec<u8>,
    /// The number of keys in a folder; 0 for a key.
    pub keys: u64,
    /// The revision of a key's last change.
    pub revision: i64,
    /// The lease of a key; 0 for none.
    pub lease: i64,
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

/// A key at one revision.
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

/// A lease, as one member sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseView {
    pub id: i64,
    /// The granted time to live in seconds.
    pub ttl: i64,
    /// When it expires, in world time; known only to the leader.
    pub ends_at: Option<u64>,
    /// The attached keys, at most 8, with invalid UTF-8 replaced.
    pub keys: Vec<String>,
    /// The number of further keys.
    pub keys_skipped: u64,
}

/// An open watch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchView {
    pub client: Part,
    /// The member that serves the watch.
    pub member: String,
    /// The watched keys, as text: `greeting`, `/registry/pods/…`.
    pub keys: String,
    /// The number of events sent so far.
    pub events: u64,
}
