//! Who can reach whom, according to the nodes.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reach {
    pub callers: Vec<Party>,
    /// The subject, followed by the name server if policies limit the outgoing connections of a caller.
    pub servers: Vec<Party>,
    pub connections: Vec<Connection>,
}

/// A pod at one end of connections.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    pub workload: String,
    pub namespace: String,
    /// `app=web,tier=front`
    pub labels: String,
    pub namespace_labels: String,
    /// `None` for a caller, and for a server without an open port.
    pub port: Option<u16>,
    /// The NetworkPolicies that isolate it in its direction.
    pub policies: Vec<Policy>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    pub name: String,
    /// What each rule allows, in the words of `why`: `from all pods in the namespace prod`.
    pub rules: Vec<String>,
}

/// The way between a caller and a server, by their indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    pub caller: usize,
    pub server: usize,
    pub passage: Passage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Passage {
    Open,
    /// No policy blocks it, but nothing listens.
    Closed,
    EgressBlocked,
    IngressBlocked,
}
