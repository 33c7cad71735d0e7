//! The questions of the tool `why`, and what its rules ask a node in turn. None of them changes anything.

pub use protocol::{Step, Subject, Why};
use serde::{Deserialize, Serialize};

/// What you want to have explained. The kind of a subject can be any name that `kubectl` accepts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// Whatever is wrong in the cluster.
    Cluster,
    Object(Subject),
    /// A request from a pod or a workload, or else from any pod in the namespace.
    Request {
        url: String,
        namespace: String,
        from: Option<Subject>,
    },
}

/// A connection that is only examined, not opened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    pub source: String,
    pub to: String,
    pub port: u16,
    pub is_udp: bool,
}

/// What a node would do with a [`Connection`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    /// One of the endpoints to which the rules of kube-proxy send it. The other fields ignore this translation.
    pub translated: Option<(String, u16)>,
    /// Whether NetworkPolicies keep it from leaving its pod, and from entering the other one.
    pub blocks_egress: bool,
    pub blocks_ingress: bool,
    /// Whether the node's firewall rejects or drops it.
    pub is_filtered: bool,
    /// Whether a program on this node listens at the destination.
    pub listens: bool,
    /// Whether the destination is the node itself, and a pod has the port as a `hostPort`.
    pub is_host_port: bool,
    /// The open ports at that address, and those of them that only accept connections from the same pod.
    pub ports: Vec<u16>,
    pub local_ports: Vec<u16>,
}

/// What a name server would answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lookup {
    Addresses(Vec<String>),
    NoSuchName,
    Failure,
    /// It would ask the name server at this address.
    Forwarded(String),
}
