//! What the world and the machine exchange to explain a command line. See docs/internals/tips.md.

use protocol::help::Tip;
use protocol::{Subject, TerminalId};
use serde::{Deserialize, Serialize};

/// How much a tip may say.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tact {
    /// Whatever explains the result.
    Open,
    /// Only your own mistakes, because finding what the setup has broken is the exercise.
    Exercise,
}

/// One of the latest command lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TypedLine {
    /// Counts from 1, in a fork too.
    pub id: u64,
    /// `None` for a line of a script.
    pub terminal: Option<TerminalId>,
    /// The id of its command; 0 if it did not run. Lines that you type after `ssh` have the id of that command.
    pub command: u64,
    pub text: String,
    /// The words of each program that it has run, also in functions and scripts, and without `sudo` and the like.
    pub programs: Vec<Vec<String>>,
    /// The world time in microseconds.
    pub started_at: u64,
    pub state: LineState,
    /// False if it certainly has no tip in this state, so that the rules need not be loaded.
    pub may_have_tips: bool,
    /// What etcd's tools have reported; `None` if none of them has run.
    pub etcd_reports: Option<Vec<protocol::store::ToolReport>>,
    /// What its last `etcdctl` has run into.
    pub etcd_setback: Option<Setback>,
}

impl TypedLine {
    /// Whether it asks `why`. Such a line is never what the next question is about.
    pub fn is_question(&self) -> bool {
        self.text.split_whitespace().next() == Some("why")
    }
}

/// Why `etcdctl` has not got what it asked for, as far as a client can tell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Setback {
    NoLogin {
        user: String,
    },
    /// `key` is `None` for a range.
    Denied {
        user: String,
        key: Option<String>,
    },
    Compacted,
    NoKey(String),
    /// The range with this `key` and `range_end` is empty.
    NoKeys {
        key: Vec<u8>,
        end: Vec<u8>,
    },
    /// It has waited for the lock or the election with this name, behind the key of another client.
    Queued {
        name: String,
        behind: String,
    },
    /// A transaction with these comparisons has run its requests for failure. It has compared at this revision.
    Comparisons {
        all: Vec<Comparison>,
        revision: i64,
    },
    /// A watch has shown the deletion of this key, without its last value.
    BareDeletion(String),
}

/// A condition of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    /// The beginning of its line.
    pub text: String,
    pub compare: etcd_api::rpc::Compare,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LineState {
    /// The shell waits for the rest of it.
    Incomplete,
    Running,
    /// With its exit code.
    Ended(i32),
}

/// A line whose exit code is not 0.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedLine {
    pub line: TypedLine,
    /// The words of its last program that has not succeeded. One that has reported nothing, like `exit 1` or `grep` after
    /// it, only counts if there is no other.
    pub words: Vec<String>,
    /// The last connection that it could not open.
    pub connection: Option<FailedConnection>,
    /// The last request that a server has refused.
    pub refusal: Option<Refusal>,
    /// The last message of that program.
    pub error: Option<String>,
}

/// An error from a server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    Etcd,
    /// `code` is the HTTP status.
    Api {
        code: u16,
        message: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedConnection {
    pub host: String,
    pub port: u16,
    pub cause: ConnectionCause,
}

/// Why a connection could not be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConnectionCause {
    Refused,
    NoSuchHost,
    ClientWithoutTls,
    ServerWithoutTls,
    /// The client's authorities have not signed the server's certificate, or it has expired.
    UntrustedServer,
    /// The server's certificate is not for this host.
    WrongServerName,
    NoClientCertificate,
    RejectedClientCertificate,
}

/// An etcd member, as far as it matters to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub view: protocol::MemberView,
    /// Its hosts and ports for clients.
    pub clients: Vec<(String, u16)>,
    /// See [`crate::Launch::local_ports`].
    pub local_ports: Vec<u16>,
    pub peer_port: u16,
    /// The directory with its data, as a path on its node.
    pub data_dir: String,
}

/// A request for the tips of a line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inquiry {
    /// The id of the line.
    pub line: u64,
    pub tact: Tact,
    pub members: Vec<Member>,
    /// The objects that are left of the example application with which the cluster has begun.
    pub example: Vec<Subject>,
    /// The number of trials for this request so far.
    pub trials: u32,
    /// The world's answers to [`Advice::NeedsCause`] so far.
    pub causes: Vec<(Topic, Option<Cause>)>,
}

/// What the rules of tips can have explained by "Why?".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Topic {
    /// With its kind as in the API.
    Object(Subject),
    /// The request of the line that has failed or hangs.
    Request,
    /// The most basic fault of the cluster.
    Cluster,
}

/// The explanation of a fault that a tip may reveal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// Its short form.
    pub text: String,
    pub explanation: protocol::Why,
    /// Whether an earlier tip has given it.
    pub is_told: bool,
}

/// The answer to an [`Inquiry`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Advice {
    /// The code of the rules is loading.
    Loading,
    /// The rules need a trial: fork the world, run [`Machine::start_trial`](crate::Machine::start_trial) there, and
    /// ask again.
    NeedsTrial,
    /// The rules need an explanation: add it to [`Inquiry::causes`], and ask again.
    NeedsCause(Topic),
    Tips(Vec<Tip>),
}
