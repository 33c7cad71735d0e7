//! What the lines of the terminals have run and requested, for the judge of steps and drills. None of this is stored.

use crate::TerminalId;
use serde::{Deserialize, Serialize};

/// A command line, as far as it has run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineRecord {
    pub version: LineVersion,
    pub terminal: TerminalId,
    /// The world time in microseconds.
    pub started_at: u64,
    /// Its first simple commands, in the order in which they started.
    pub runs: Vec<RunRecord>,
    /// Whether it may have run more commands.
    pub is_cut: bool,
}

/// Identifies a line, and how far it has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineVersion {
    pub line: u64,
    /// It grows whenever a command of the line starts, writes an object, or ends.
    pub progress: usize,
}

/// A simple command, on any machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRecord {
    /// The words after all expansions.
    pub words: Vec<String>,
    /// The name of its machine.
    pub host: String,
    /// `None` while it runs.
    pub exit_code: Option<i32>,
    /// The namespace that a client of Kubernetes has used. It is empty if the client has not got that far.
    pub namespace: String,
    /// The endpoints that `etcdctl` has used, from flags, variables or defaults. There are none if it has not got that far.
    pub endpoints: Vec<String>,
    /// As whom it has logged in there; empty for nobody.
    pub user: String,
    pub writes: Vec<WrittenObject>,
}

/// An object of Kubernetes, as a request has left it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenObject {
    /// As in its path, such as `deployments`.
    pub resource: String,
    pub name: String,
    pub is_deleted: bool,
    /// Those of its containers, or of its template.
    pub images: Vec<String>,
    pub replicas: Option<u64>,
}
