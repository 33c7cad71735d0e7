//! What the rules can see of a world.

use crate::{FailedCall, Journal, Way};
use etcd::server::{Inside, Server, View};
use etcd::store::Store;
use machine_api::node::{Request, Response};
use machine_api::tips::{FailedLine, TypedLine};
use protocol::{CommandView, Nodes, Power};

/// A world at one moment. Looking at it changes nothing.
pub trait Scene {
    /// The world time in microseconds.
    fn now(&self) -> u64;

    /// The calendar time when the world began, in seconds since 1970.
    fn epoch(&self) -> u64;

    /// The nodes of its Kubernetes cluster, if it has one.
    fn nodes(&self) -> Option<Nodes>;

    /// The store of the most advanced etcd member that runs.
    fn store(&self) -> Option<&Store>;

    /// The users and leases of the member that has applied the most.
    fn etcd(&self) -> Option<Inside<'_>>;

    /// The etcd server that has got the last request of a line.
    fn server_asked_by(&self, line: &TypedLine) -> Option<&Server>;

    /// The members of the etcd cluster, whether they run or not.
    fn members(&self) -> Vec<Member>;

    /// The links between members that are cut, apart from those that a fault of one of their processes blocks.
    fn cut_links(&self) -> Vec<CutLink>;

    /// The servers that a member cannot reach in either direction.
    fn refused_peers(&self, member: &str) -> Vec<Refusal>;

    /// The hash of a member's keys and their history; `None` unless it runs.
    fn hash_of_keys(&self, member: &str) -> Option<u32>;

    /// The running members that a restore concerns, or that have started without their data.
    fn restore_chains(&self) -> Vec<protocol::restore::RestoreChain>;

    /// The newest of the latest command lines that has failed.
    fn last_failure(&self) -> Option<FailedLine>;

    /// The command lines after the one with this id.
    fn lines_after(&self, id: u64) -> Vec<TypedLine>;

    /// A process by its name on the diagram.
    fn process(&self, name: &str) -> Option<Process>;

    /// The answer of a node's services, even of those that are down.
    fn ask(&self, node: &str, request: &Request) -> Option<Response>;

    /// Why a client with `admin.conf` gets no connection to the only API server, if it gets none.
    fn connection_error(&self) -> Option<String>;
    /// The units of your own that have been started and still have a file, each with its node.
    fn units(&self) -> Vec<(String, machine_api::by_hand::OwnUnit)>;

    /// The log of a component, if you have started it yourself at some time.
    fn own_log(&self, process: &str) -> Option<Vec<String>>;

    /// The latest commands of all terminals.
    fn commands(&self) -> Vec<CommandView>;

    /// The requests between applications since a world time that the nodes still remember, the oldest first.
    fn ways(&self, since: u64) -> Vec<Way>;

    /// The requests of components to the API server that have failed since a world time, and not succeeded afterward.
    fn failed_calls(&self, since: u64) -> Vec<FailedCall>;

    /// The content of a node's file.
    fn file(&self, node: &str, path: &str) -> Option<Vec<u8>>;

    /// Whether a directory of a node exists and is not empty.
    fn has_files(&self, node: &str, directory: &str) -> bool;

    /// What was done to the world.
    fn journal(&self) -> &Journal;
}

/// A process, and the faults that are imposed on it.
#[derive(Clone, Copy, Debug)]
pub struct Process {
    pub power: Power,
    pub cut_outgoing: bool,
    pub cut_incoming: bool,
    pub slow_disk: bool,
    pub stopped_clock: bool,
}

impl Process {
    /// Whether it runs and can talk to others.
    pub fn works(self) -> bool {
        self.power == Power::Running && !(self.cut_outgoing || self.cut_incoming)
    }
}

/// An etcd member.
#[derive(Clone, Debug)]
pub struct Member {
    /// The name of its process.
    pub name: String,
    /// The machine on which it runs.
    pub node: String,
    pub view: View,
    pub client_url: String,
    pub peer_port: u16,
    /// Its peer URL in the lists of the others, if that has another port.
    pub unused_peer_url: Option<String>,
    pub data_dir: String,
    /// The names and peer URLs in its `--initial-cluster`.
    pub initial_cluster: Vec<(String, String)>,
    /// The limit of its database in bytes.
    pub quota: i64,
    /// Whether it runs with authentication enabled.
    pub requires_login: bool,
}

impl Member {
    pub(crate) fn is_learner(&self) -> bool {
        self.view.role == "learner"
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.view.role == "leader"
    }
}

/// Two members between which no message passes, by the names of their processes.
#[derive(Clone, Debug, PartialEq)]
pub struct CutLink {
    pub one: String,
    pub other: String,
}

impl CutLink {
    /// Whether it is the link between these two, in either order.
    pub(crate) fn joins(&self, one: &str, other: &str) -> bool {
        self.one == one && self.other == other || self.one == other && self.other == one
    }
}

/// Why a member cannot connect to a peer.
pub struct Refusal {
    /// The peer's name.
    pub peer: String,
    /// As the member logs it.
    pub error: String,
    /// Whether packets arrive, and the TLS handshake fails.
    pub is_handshake: bool,
}
