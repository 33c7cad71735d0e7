//! Views of the cluster's internals: the Raft members with the messages between them, a member's store key by key, and
//! the open watches. Sent only while the page shows them, and only when they change.

use crate::decisions::Report;
use crate::objects::{ObjectsQuery, ObjectsView, Packed};
use crate::restore::RestoreChain;
use crate::store::{DirectCall, KeysQuery, KeysView};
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
    /// For the store beside the diagram.
    ObjectsAndKeys(ObjectsQuery, KeysQuery),
    /// For the panel of an object beside the members.
    ObjectsAndEtcd(ObjectsQuery, KeysQuery),
}

impl Subscription {
    /// What it asks about the objects.
    pub fn objects(&self) -> Option<&ObjectsQuery> {
        match self {
            Self::Objects(query) | Self::ObjectsAndKeys(query, _) | Self::ObjectsAndEtcd(query, _) => Some(query),
            _ => None,
        }
    }

    /// What it asks about the store.
    pub fn keys(&self) -> Option<&KeysQuery> {
        match self {
            Self::Keys(query) | Self::Etcd(query) | Self::ObjectsAndKeys(_, query) | Self::ObjectsAndEtcd(_, query) => {
                Some(query)
            }
            _ => None,
        }
    }
}

/// The contents of a view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inside {
    /// The answer to [`Subscription::Raft`].
    Raft(RaftView),
    /// The answer to [`Subscription::Keys`].
    Keys(Packed<KeysView>),
    /// The open watches. Sent regardless of the current view, because the diagram draws them.
    Watches(Vec<WatchView>),
    /// The members that a restore concerns. Sent with [`Self::Keys`].
    Restores(Packed<Vec<RestoreChain>>),
    /// The result of an input that affected a message, described for the learner.
    Outcome(String),
    /// The answer to [`Subscription::Objects`].
    Objects(Packed<ObjectsView>),
    /// The answer to [`crate::ToWorld::Insides`].
    Decisions(Packed<Vec<Report>>),
    /// The latest command that has called anything, if that was etcd. Sent regardless of the current view.
    DirectCall(Option<DirectCall>),
    /// The answer to [`crate::ToWorld::Mechanism`].
    Mechanism(Packed<crate::mechanisms::Report>),
    /// The answer to [`crate::ToWorld::Continue`]; `None` if the details of the command are gone.
    Continued(Packed<Option<crate::Story>>),
    /// The answer to [`crate::ToWorld::Decode`].
    Decoded(Packed<crate::writes::Decoded>),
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
    /// Whether it is stopped, and its files have been removed.
    pub has_lost_data: bool,
    /// Whether its process has ended by itself, with an error.
    pub has_failed: bool,
    /// The number of keys in its store, while it runs.
    pub key_count: u64,
    pub wrong_addresses: Vec<crate::raft::WrongAddress>,
    /// The release of etcd with which it has last started.
    pub version: String,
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
