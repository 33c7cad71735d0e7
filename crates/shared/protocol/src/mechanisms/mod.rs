//! The facts for the drawings of mechanisms. The components have made every decision in them, so the page only draws.
//! Times are microseconds of world time.

mod access;
mod amounts;
mod contents;
mod ensemble;
mod lives;
mod reach;

pub use access::*;
pub use amounts::*;
pub use contents::*;
pub use ensemble::*;
pub use lives::*;
pub use reach::*;

use crate::selection::Objects;
use serde::{Deserialize, Serialize};

/// What a drawing shows about its objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mechanism {
    /// Who can reach the first one.
    Reach,
    /// Who may do what, with the requests to decide.
    Access(Vec<Permission>),
    /// Memory and CPU against their requests and limits, or requests against what the nodes have.
    Amounts,
    /// The containers and volumes of a pod.
    #[default]
    Contents,
    /// Pods over time, with their probes and requests.
    Lives,
    /// The objects themselves, and what connects them.
    Ensemble(Vec<Detail>),
}

/// A drawing that the page asks for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    pub mechanism: Mechanism,
    pub objects: Vec<Objects>,
    pub nodes: Vec<String>,
}

/// What has happened since the previous report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub query: Query,
    pub now: u64,
    /// The earlier time that the timeline shows.
    pub past: Option<u64>,
    /// Each change of the facts with its time, oldest first.
    pub samples: Vec<(u64, Facts)>,
    pub requests: Vec<ServedRequest>,
}

/// The facts of one moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Facts {
    /// There is nothing to draw, such as no pod.
    Nothing,
    Reach(Reach),
    Access(Vec<Access>),
    Usage(Vec<Usage>),
    Room(Vec<Room>),
    Contents(Contents),
    Lives(Lives),
    Ensemble(Box<Ensemble>),
}
