//! Messages between programs and members, and between the program `etcd` and its own member.

use crate::{Names, ServerTls, node};
use etcd_api::{Config, log::LogView};
use net::{Request, Response, Status};
use serde::{Deserialize, Serialize};
use sim::NodeId;

/// A message from a program to a member. A call's `id` is unique on the machine. A stream is identified by the id of
/// the call that opened it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// A call, or the request that opens a stream.
    Call { id: u64, token: Option<String>, request: Request },
    /// Another message on an open stream.
    More { id: u64, request: Request },
    /// The program cancels the call or closes the stream.
    Cancel { id: u64 },
    /// Opens a connection without sending a request yet.
    Dial { id: u64 },
    /// The member rejects the TLS handshake of a connection from `address` with this error.
    Reject { address: String, error: String },
}

/// An outgoing message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sending {
    /// The member's address.
    pub to: NodeId,
    pub message: Message,
    /// The learner's command that caused it.
    pub command: u64,
}

/// An incoming message for the machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Arrival {
    /// The response to a call.
    Answer { id: u64, result: Result<Response, Status> },
    /// A process listens where a call dialed.
    Accepted { id: u64 },
    /// One message of a stream.
    Item { id: u64, response: Response },
    /// The end of the stream, with code `Ok` if there was no error.
    End { id: u64, status: Status },
    /// No process listens there.
    Refused { id: u64 },
    /// All connections to a member are closed.
    Disconnected { peer: NodeId },
}

impl Arrival {
    /// The id of the call that it belongs to, if it belongs to a single one.
    pub fn id(&self) -> Option<u64> {
        match self {
            Self::Answer { id, .. }
            | Self::Accepted { id }
            | Self::Item { id, .. }
            | Self::End { id, .. }
            | Self::Refused { id } => Some(*id),
            Self::Disconnected { .. } => None,
        }
    }
}

/// Reachable hosts and occupied resources. Valid until the world sends the next version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Network {
    /// All listeners, including those of dead members: messages to them are refused on the way.
    pub names: Names,
    /// The TLS settings of the members' client ports.
    pub tls: Vec<(NodeId, ServerTls)>,
    /// The addresses on which running members listen.
    pub taken: Names,
    /// The data directories of running members.
    pub held: Vec<String>,
    /// The members in `names` that are dead, and so show no certificate.
    pub stopped: Vec<NodeId>,
    /// The members whose peer port serves no gRPC clients.
    pub without_clients_on_peer_port: Vec<NodeId>,
    /// The addresses and ports in `names` that stand for [`Launch::local_ports`].
    pub local_only: Vec<(String, u16)>,
}

/// A member that the program `etcd` asks the world to start.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Launch {
    pub config: Config,
    /// The data directory, absolute.
    pub data_dir: String,
    /// The directory of the write-ahead log, absolute.
    pub wal_dir: String,
    /// Hosts and ports for clients, and their TLS settings.
    pub clients: Vec<(String, u16)>,
    pub tls: Option<ServerTls>,
    /// The same for peers.
    pub peers: Vec<(String, u16)>,
    pub peer_tls: Option<ServerTls>,
    /// Additional addresses for metrics.
    pub metrics: Vec<(String, u16)>,
    /// `None` if the program runs on a node itself.
    #[serde(default)]
    pub container: Option<InContainer>,
    /// The client ports that are only open on the loopback interface, although `clients` has the machine's address for
    /// them. The world only knows the loopback interface of the learner's machine.
    #[serde(default)]
    pub local_ports: Vec<u16>,
}

/// The container in which a member runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InContainer {
    /// The name of its node.
    pub node: String,
    /// The host name in the container.
    pub hostname: String,
    /// Whether it has an address of its own. Then it only reaches its peers through `routes`.
    pub has_own_network: bool,
    pub routes: Routes,
}

/// The peer URLs at which a member in a container has found a server, each with the URL under which the world knows that
/// server.
pub type Routes = Vec<(String, String)>;

/// A request from a program to the world. Programs that own a member are identified by a number that the machine assigns.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MachineRequest {
    /// Starts a member for this program.
    Launch { program: u64, launch: Box<Launch> },
    /// Asks the program's member to end.
    Terminate { program: u64 },
    /// A program has received SIGSTOP or SIGCONT, which pause and resume its member.
    Pause { program: u64, is_paused: bool },
    /// The program is gone, which kills its member.
    Abandon { program: u64 },
    /// A tool sends a request to services on its own node, over their sockets.
    Ask { program: u64, node: String, request: node::Request },
    /// A program has changed a node's directory of static pod manifests ([`crate::MANIFESTS`]); `files` is its current
    /// content.
    Manifests { node: String, folder: String, files: Vec<(String, Vec<u8>)> },
    /// A program has changed the files that determine how a node's kubelet starts; `files` has the path and content of
    /// all of them. The content is omitted for files that only have to exist.
    Disk { node: String, files: Vec<(String, Vec<u8>)> },
    /// Restarts the kubelet of a node, or stops it and everything it runs.
    Kubelet { node: String, runs: bool },
    /// Starts a component of Kubernetes for this program, which owns it like a member.
    Start { program: u64, node: String, start: crate::by_hand::Start },
    /// The program `etcd` has ended with an error. Only "Why?" takes note.
    Exited { node: String, exit: crate::by_hand::Exit },
    /// Replaces the routes of the program's member.
    Route { program: u64, routes: Routes },
}

/// An event of a member that its program reacts to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// It wrote a log line.
    Line(LogView),
    /// It has its id and listens.
    Started { id: u64 },
    /// It has joined its cluster and serves clients.
    Ready,
    /// The process ended by itself with this exit code.
    Ended { code: i32 },
    /// The process was killed from outside.
    Killed,
    /// The answer to a tool's request; `None` if no service answered.
    Answer(Option<node::Response>),
    /// A component of Kubernetes wrote log lines.
    Printed(Vec<String>),
    /// A member in a container now has these URLs of other members in its list.
    Peers(Vec<String>),
}
