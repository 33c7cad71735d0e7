//! Components that you start yourself, from a shell or a unit of your own.

pub use protocol::Program;
use serde::{Deserialize, Serialize};

/// The folder in which each such component lists the files that it has read, so that the machine reports their changes.
pub const OPEN_FILES: &str = "/run/open-files";
/// Where a service finds programs.
pub const SERVICE_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/// The programs with which containerd runs a container: its shim, and the runtime that the shim calls.
pub const RUNTIME_HELPERS: [&str; 2] = ["containerd-shim-runc-v2", "runc"];
/// The interfaces, addresses and routes that `ip` has added, one per line.
pub const ADDED_NETWORK: &str = "/run/network/added";

/// The paths at which a service looks for a program.
pub fn places(program: &str) -> impl Iterator<Item = String> {
    SERVICE_PATH.split(':').map(move |folder| format!("{folder}/{program}"))
}

/// The routes of the machine itself in [`ADDED_NETWORK`]: each range with its gateway.
pub fn added_routes(text: &str) -> Vec<(String, String)> {
    let route = |line: &str| {
        let mut words = line.strip_prefix("route  ")?.split(' ');
        Some((words.next()?.to_owned(), words.skip_while(|word| *word != "via").nth(1)?.to_owned()))
    };
    text.lines().filter_map(route).collect()
}

/// The start of a component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    pub program: Program,
    /// The command line, which begins with the path of the executable.
    pub arguments: Vec<String>,
    /// The version of the executable: `v1.36.2`.
    pub release: String,
    /// The files that the command line names, and those that these name in turn.
    pub files: Vec<OpenFile>,
}

/// A file that a component can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenFile {
    /// What the component calls it, which can be a relative path.
    pub name: String,
    pub path: String,
    pub content: Vec<u8>,
}

/// A unit of your own, as of the last start or end of its program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnUnit {
    /// `etcd.service`
    pub name: String,
    pub path: String,
    /// The name of its program, without the folder.
    pub program: String,
    /// Its arguments, and its variables as `NAME=value`.
    pub settings: Vec<String>,
    pub phase: Phase,
    /// The last lines of its journal.
    pub log: Vec<String>,
}

/// What has become of a unit's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    Started,
    /// It was stopped, or has ended without an error.
    Stopped,
    Failed {
        code: i32,
        restarts: bool,
    },
}

/// How a run of `etcd` has failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exit {
    /// The name of its member; `None` if its flags could not be read.
    pub member: Option<String>,
    pub code: i32,
    /// The message and the fields of its last error, as in `LogView`.
    pub text: String,
    pub fields: String,
}
