//! What an answer has done since its step or its lab began, and what a solution does from the same moment. The worker
//! finds both in forks, and `lesson::judge` compares them. None of this is an input.

use crate::Verdict;
use crate::proof::Action;
use crate::record::LineRecord;
use serde::{Deserialize, Serialize};
use std::fmt;

/// What the judge asks of a world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// A step begins, so the world is to be kept as it is before the next input.
    Begin,
    /// The changes since the beginning; answered by [`Response::Changes`].
    Changes,
    /// Runs a solution in a fork of the beginning; answered by [`Response::Solved`].
    Solve(Solution),
    /// Runs a check in a fork of the present, after a short time has passed there; answered by [`Response::Later`].
    CheckLater(String),
}

/// A right answer, and how to tell that it has worked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Solution {
    /// Only [`Action::Type`] and [`Action::Press`], whose component can be a role such as `leader`.
    pub actions: Vec<Action>,
    pub check: Option<String>,
    /// How long the check may take to pass, in microseconds of world time.
    pub timeout: u64,
}

/// The answer to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    Failed(Failure),
    Changes(Changes),
    Solved(Solved),
    Later(Verdict),
}

/// Why a [`Request`] has no result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Failure {
    /// The world has not kept the beginning, as after a start from disks.
    NoBeginning,
    TooManyChanges,
    /// The fork has used up its budget of work.
    OutOfWork,
    /// The solution has an action that is neither a command nor a button.
    UnknownAction,
    /// A block of the solution is incomplete, or does not end. The sentence says which.
    Unfinished(String),
    /// The solution does not reach the goal in time. The sentence is that of its check.
    MissedGoal(String),
    /// The solution does not print what its step expects. The sentence says how the output differs.
    OtherOutput(String),
    /// The page cannot decode the worker's response.
    Unreadable,
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoBeginning => write!(out, "The cluster has no copy from the beginning of the task."),
            Self::TooManyChanges => write!(out, "There are too many changes to compare."),
            Self::OutOfWork => write!(out, "The copy of the cluster has used up its budget of work."),
            Self::UnknownAction => write!(out, "The solution has more than commands and buttons."),
            Self::Unfinished(reason) => write!(out, "The solution does not finish in the copy. {reason}"),
            Self::MissedGoal(reason) => write!(out, "The solution misses its goal in the copy. {reason}"),
            Self::OtherOutput(reason) => write!(out, "The solution has another output in the copy. {reason}"),
            Self::Unreadable => write!(out, "The response of the cluster cannot be read."),
        }
    }
}

/// What a solution has done.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Solved {
    pub changes: Changes,
    pub lines: Vec<LineRecord>,
    pub output: String,
    /// Whether its result also passes [`Request::CheckLater`].
    pub lasts: bool,
}

/// The differences between a world and its beginning, from any cause. They leave out what the cluster brings back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes {
    pub differences: Vec<Difference>,
    pub outages: Vec<ServiceOutage>,
    /// Whether the world has Kubernetes, which compacts etcd by itself.
    pub has_kubernetes: bool,
}

/// A Service that has failed its customers since the beginning.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceOutage {
    pub namespace: String,
    pub name: String,
    /// Whether it has lost all its pods at some time.
    pub was_empty: bool,
    /// The requests of its visitors that have failed.
    pub failed: u64,
}

/// Something that a world has, and that an answer can destroy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Thing {
    pub sort: Sort,
    /// The key in etcd of an object, the path of a file, or else a name.
    pub name: String,
    /// The machine of a file or a service, which is empty for the first one of a world without nodes. For a thing in etcd,
    /// an address of its cluster, unless that cluster is new.
    pub machine: String,
}

/// What a [`Thing`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Sort {
    Object,
    Key,
    Member,
    /// A user or a role of etcd.
    User,
    Role,
    /// The old revisions of etcd, which a compaction removes.
    History,
    /// A container of Podman.
    Container,
    File,
    /// The database or the log in a data directory of etcd. Its member rewrites it all the time, so it has no facts.
    DataFile,
    /// A unit of systemd, as long as it runs.
    Service,
}

/// What has become of a thing.
///
/// Its content is a set of *facts*: the lines of a file, the value of a key, or the fields of an object, such as
/// `spec.containers.image=nginx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    pub thing: Thing,
    /// The kind of an object; empty for other things, and for an object that is encrypted.
    pub kind: String,
    pub fate: Fate,
    /// The facts that the thing has lost, and those that it has gained. Both lists are sorted.
    pub lost: Vec<String>,
    pub gained: Vec<String>,
    /// The number of facts that it still has.
    pub kept: usize,
    /// Whether it was the data of a running member, or a ReplicaSet with pods.
    pub was_in_use: bool,
}

/// The sort of a [`Difference`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fate {
    Added,
    Changed,
    /// An object has another UID, or a member another ID.
    Replaced,
    Removed,
}
