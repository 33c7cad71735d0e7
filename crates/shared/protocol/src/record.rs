//! What the lines of the terminals have run, requested and changed, for Undo and the judge. None of this is stored.

use crate::TerminalId;
use crate::store::WriteVerb;
use serde::{Deserialize, Serialize};

/// A command line, as far as it has run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineRecord {
    pub version: LineVersion,
    pub terminal: TerminalId,
    /// Which [`crate::Input::Submit`] of the log has begun it, counted from 1. That input has its [`Author`].
    pub submission: usize,
    /// The world time in microseconds.
    pub started_at: u64,
    /// `None` while it runs. A line that the shell has rejected has one, but no commands.
    pub exit_code: Option<i32>,
    /// Its first simple commands, in the order in which they started.
    pub runs: Vec<RunRecord>,
    /// Whether it may have run more commands.
    pub is_cut: bool,
    /// Empty if it has only looked around.
    pub effects: Vec<Effect>,
}

/// Who has given an input: see [`crate::Session::author_of`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Author {
    Learner,
    /// The page has acted by itself, as for **Do it for me**.
    Page,
}

/// A change that the programs of a line have made themselves. What controllers or timers make of it is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Effect {
    /// An object of Kubernetes, by its key in etcd.
    Object { key: String, verb: WriteVerb },
    /// An object that was deleted, and that nothing in the cluster brings back.
    LostObject { key: String, kind: String },
    /// A key of etcd, with invalid UTF-8 replaced.
    Key { key: String, is_deleted: bool },
    /// A key that had a value, and has got another one. It comes before the [`Self::Key`] of that write.
    OverwrittenKey(String),
    /// The old revisions of etcd were discarded.
    Compaction,
    /// Anything else in etcd: its members, leader, leases, users, roles or alarms.
    Etcd,
    /// A file or a folder, by its real path on its machine or in its volume, with the program that changed it first.
    File { path: String, program: String },
    /// The bytes in such a file before and after the line, if they differ. A folder has 0, and a missing file none.
    Size { path: String, before: Option<u64>, after: Option<u64> },
    /// A new container of Podman, with the ports that it publishes on the machine.
    NewContainer { name: String, ports: Vec<u16> },
    /// A container or a sandbox that was started, stopped or removed, by its name or ID.
    Container(String),
    /// The images or the volumes of a container runtime.
    Images,
    /// A job or a service was started, or a process was signaled or stopped.
    Process,
    /// The node with this name was rebooted or switched off.
    Power(String),
    /// The environment, the working directory or the aliases of its shell.
    Shell,
    /// It has more effects than the record has room for.
    More,
}

/// Identifies a line, and how far it has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineVersion {
    pub line: u64,
    /// It grows whenever a command of the line starts, changes something, or ends.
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
