//! The writes to etcd, each with its author, its change and its cause. etcd itself only has keys, values and revisions,
//! so the world records the rest.

use crate::store::{Span, WriteVerb};
use crate::{Part, Program, Subject, timeline};
use serde::{Deserialize, Serialize};

/// The writes since something that you did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteTable {
    pub since: Since,
    /// The world time at which the table begins.
    pub began_at: u64,
    /// The writes that tell what has happened, oldest first.
    pub chain: Vec<WriteRow>,
    /// Some of the other writes, oldest first, and the number of all of them.
    pub others: Vec<WriteRow>,
    pub other_count: u64,
    /// Whether the record has dropped the first writes.
    pub is_cut: bool,
    /// Whether there are too many writes for all of them to be in the chain.
    pub is_partial: bool,
}

/// Where a [`WriteTable`] begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Since {
    /// When the cluster was ready for you.
    Start,
    /// Your latest command that has changed something.
    Command(String),
    /// A fault that you have caused with a button.
    Fault(timeline::Event),
    /// etcd has started from a copy of its data, at this revision.
    Restore(i64),
    /// The creation of an example's workload.
    Creation(Subject),
    /// Your running watch. The table has its events in [`WriteTable::others`], and no chain.
    Watch(Span),
}

/// One version of a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteRow {
    pub revision: i64,
    /// The world time at which etcd has stored it.
    pub at: u64,
    pub difference: Difference,
    pub author: Author,
    /// Whether the author has called etcd itself, and not an API server.
    pub is_direct: bool,
    pub cause: WriteCause,
    /// Who has acted because of it, in that order.
    pub next: Vec<Reaction>,
    /// The number of similar writes that it stands for, such as those of a pod's siblings.
    pub similar: u32,
    /// What those writes have in common with it. Only a row of a chain has this.
    pub common: Option<Common>,
    /// Whether etcd has compacted this revision.
    pub is_compacted: bool,
}

impl WriteRow {
    /// The version that shows the object. A deleted key can only be read at the revision before.
    pub fn version(&self) -> KeyVersion {
        let is_deleted = self.difference.verb == WriteVerb::Delete;
        KeyVersion { key: self.difference.key.clone(), revision: self.revision - i64::from(is_deleted) }
    }
}

/// What is true of all the writes that share a row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Common {
    /// Whether they are to one object. Otherwise, they are to pods with the same owner.
    pub is_one_object: bool,
    /// Their change, without the values in which they differ.
    pub headline: Headline,
    /// The number of different values that they have written.
    pub value_count: usize,
    /// The number of different authors, which are all the same program.
    pub author_count: usize,
}

/// What a component has done first because of a write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reaction {
    pub author: Author,
    /// The world time and the revision of its own write. kube-proxy makes none, and has the revision that it has seen.
    pub at: u64,
    pub revision: i64,
    /// On how many of the writes in the row its program or controller has acted.
    pub write_count: u32,
}

/// Who has asked for a write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Author {
    You,
    /// What has prepared the cluster before you came.
    Setup,
    Process(Part),
    /// A controller in the controller manager, by its name in `--controllers` and as in a sentence.
    Controller {
        name: String,
        title: String,
    },
    /// Another client of an API server, by its user agent.
    Client(String),
    /// etcd has deleted the key, because its lease has expired.
    Lease,
    Unknown,
}

impl Author {
    /// Whether two authors only differ in the node on which they run.
    pub fn has_role_of(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Process(Part::Process(own, _)), Self::Process(Part::Process(other, _))) => own == other,
            _ => self == other,
        }
    }

    /// The part of the diagram that it is or runs in.
    pub fn part(&self) -> Option<Part> {
        match self {
            Self::You => Some(Part::Learner),
            Self::Process(part) => Some(part.clone()),
            Self::Controller { .. } => Some(Program::ControllerManager.all()),
            Self::Setup | Self::Client(_) | Self::Lease | Self::Unknown => None,
        }
    }
}

/// What has made an author write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteCause {
    Command,
    /// The watch event for the write with this revision.
    Write(i64),
    Timer,
    /// Something on the node of a kubelet, such as the end of a container or a probe.
    Node,
    /// The author is a program whose reasons the world cannot see.
    Unknown,
}

/// What a write has changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// With invalid UTF-8 replaced.
    pub key: String,
    pub verb: WriteVerb,
    pub encoding: Encoding,
    /// `None` unless the value is a readable object of Kubernetes.
    pub object: Option<WrittenObject>,
    pub headline: Headline,
    /// The most telling fields, and the number of further ones. A plain value is the field `value`.
    pub lines: Vec<Line>,
    pub omitted: usize,
}

/// An object as a write has left it, or as it was before its deletion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenObject {
    pub subject: Subject,
    /// Its controller.
    pub owner: Option<Subject>,
    /// The node of a pod.
    pub node: Option<String>,
    /// Whether it is marked for deletion.
    pub is_ending: bool,
}

/// A change in a few words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Headline {
    Created,
    /// A new pod that needs a scheduler.
    CreatedWithoutNode,
    /// A scheduler has bound a pod to this node.
    Bound(String),
    MarkedForDeletion,
    Deleted,
    /// The main field, with a short name.
    Field(Line),
    /// The value is encrypted, or only its bookkeeping differs.
    Rewritten,
}

/// A field before and after a write. Long values are cut.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// Such as `spec.containers[db].image`.
    pub name: String,
    pub before: Option<String>,
    pub after: Option<String>,
}

/// The form in which a client gets a value from etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Encoding {
    Protobuf,
    /// An API server has encrypted it.
    Encrypted,
    /// Anything else, such as the JSON of a custom resource.
    Plain,
}

/// A key at a revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyVersion {
    pub key: String,
    pub revision: i64,
}

/// The answer to [`crate::ToWorld::Decode`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decoded {
    pub version: KeyVersion,
    pub yaml: Result<String, Undecodable>,
}

/// Why a version has no YAML.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Undecodable {
    Encrypted,
    NotAnObject,
    /// Neither etcd nor the record has it anymore.
    Gone,
}
