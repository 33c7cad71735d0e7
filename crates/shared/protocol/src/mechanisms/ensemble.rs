//! The objects that a lesson names, with what connects them. Parts refer to each other by their indexes.

use crate::Subject;
use crate::facts::{Labels, Lookup};
use crate::objects::{Health, LinkState};
use serde::{Deserialize, Serialize};

/// A property that a picture only prints if its author asks for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Detail {
    /// With selectors.
    Labels,
    Addresses,
    Ports,
    Nodes,
    Images,
    /// The ReplicaSets between a Deployment and its pods.
    Owners,
    Containers,
    /// The entries of ConfigMaps, and the keys of Secrets.
    Data,
    /// Requests and limits.
    Resources,
    /// With tolerations.
    Taints,
    Versions,
    /// Why something fails.
    Causes,
    /// Any field of a kind, by a path such as `status.phase`.
    Field {
        kind: String,
        path: String,
    },
    /// The environment variables that the specification of a pod sets.
    Variables,
}

impl Detail {
    pub const WORDS: [(&str, Self); 13] = [
        ("labels", Self::Labels),
        ("addresses", Self::Addresses),
        ("ports", Self::Ports),
        ("nodes", Self::Nodes),
        ("images", Self::Images),
        ("owners", Self::Owners),
        ("containers", Self::Containers),
        ("data", Self::Data),
        ("variables", Self::Variables),
        ("resources", Self::Resources),
        ("taints", Self::Taints),
        ("versions", Self::Versions),
        ("causes", Self::Causes),
    ];

    /// Reads one of the [`Self::WORDS`], or a field such as `Pod.status.phase`.
    pub fn named(word: &str) -> Option<Self> {
        match word.split_once('.') {
            Some((kind, path)) if kind.starts_with(char::is_uppercase) && !path.is_empty() => {
                Some(Self::Field { kind: kind.into(), path: path.into() })
            }
            _ => Self::WORDS.into_iter().find(|(name, _)| *name == word).map(|(_, detail)| detail),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ensemble {
    /// Oldest first, and then those that are missing or deleted.
    pub items: Vec<Item>,
    /// The number of further objects.
    pub more: usize,
    pub ties: Vec<Tie>,
    pub trip: Option<Trip>,
    /// Your latest question to the name server, unless a connection has followed it.
    pub lookup: Option<Lookup>,
    pub search: Option<Search>,
    pub refusal: Option<RefusedRequest>,
    /// When the latest of your commands that have changed an object began to do so.
    pub changed_at: Option<u64>,
    /// Whether no etcd member runs, so that the objects are the last known ones.
    pub is_stale: bool,
}

/// An object, with the details that the query asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    pub subject: Subject,
    /// Its node, its owner or its namespace: the first of them that is shown.
    pub within: Option<usize>,
    /// Whether it is a pod with an owner.
    pub is_replica: bool,
    /// Its place among others. It grows with the time of creation, so that a new object moves no other.
    pub rank: i64,
    /// Whether it has gone since [`Ensemble::changed_at`].
    pub is_deleted: bool,
    pub health: Health,
    /// Its health in words, if its kind has one.
    pub state: Option<String>,
    pub cause: Option<String>,
    pub notes: Vec<String>,
    pub labels: Labels,
    pub selector: Labels,
    /// The fields that the author has chosen, and the entries of a ConfigMap, each with its value.
    pub fields: Vec<(String, String)>,
    pub containers: Vec<ItemContainer>,
}

impl Item {
    /// One with only a name.
    pub fn new(subject: Subject, health: Health) -> Self {
        let (within, is_replica, state, cause, notes, labels, selector, fields, containers) = Default::default();
        Self {
            subject,
            within,
            is_replica,
            rank: i64::MAX,
            is_deleted: false,
            health,
            state,
            cause,
            notes,
            labels,
            selector,
            fields,
            containers,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemContainer {
    pub name: String,
    pub role: super::ContainerRole,
    pub state: super::RunState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tie {
    pub from: usize,
    pub to: usize,
    pub state: LinkState,
}

/// The latest requests of one client to one address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trip {
    /// A pod or a node.
    pub client: Subject,
    pub is_client_deleted: bool,
    /// `web/cart`, `10.96.0.12:6379`
    pub address: String,
    pub ways: Vec<Way>,
}

/// The requests that have passed the same items, with the same end.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Way {
    pub stops: Vec<usize>,
    pub answer: Answer,
    /// `None` for traffic that no command has sent, which goes on and on.
    pub count: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Answer {
    Http(u16),
    /// In another protocol.
    Other,
    Refused,
    None,
}

impl Answer {
    pub fn is_success(self) -> bool {
        matches!(self, Self::Http(..400) | Self::Other)
    }
}

/// The request with which your latest command has failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedRequest {
    pub verb: String,
    pub resource: String,
    /// Empty for a list.
    pub name: String,
    pub code: u16,
}

/// The label selector of your latest request to an API server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Search {
    pub selector: String,
    /// The items of the requested kinds and namespace, each with whether it matches.
    pub candidates: Vec<(usize, bool)>,
}
