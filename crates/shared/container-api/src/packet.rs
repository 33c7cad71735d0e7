//! Messages on the pod network. A connection and its only request are one packet.

use net::dns::{Answer, Query};
use net::{HttpRequest, HttpResponse};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The header with the destination (address and port) of a request from outside the cluster's network.
pub const DESTINATION: &str = "x-destination";

/// The header in which the network gives an API server the address of its client.
pub const SOURCE: &str = "x-source";

/// The header with the host name of a client's TLS connection. The server uses the same header for its certificate, on
/// one line.
pub const SECURED: &str = "x-tls-name";
pub const CERTIFICATE: &str = "x-tls-certificate";
/// The header with the TLS versions that a client supports, such as `2 3`, and the header with which a server rejects
/// them.
pub const TLS_VERSIONS: &str = "x-tls-versions";
pub const TLS_ALERT: &str = "x-tls-alert";
/// The header with the certificate that a client has shown in its TLS handshake.
pub const CLIENT_CERTIFICATE: &str = "x-client-certificate";

/// Whether a header only exists in the simulation, where it stands for IP or TLS. No program may show one.
pub fn is_internal_header(name: &str) -> bool {
    let all = [DESTINATION, SOURCE, SECURED, CERTIFICATE, TLS_VERSIONS, TLS_ALERT, CLIENT_CERTIFICATE];
    all.iter().any(|internal| name.eq_ignore_ascii_case(internal))
}

/// The request in a packet. Sessions of `kubarium up` store those for forwarded ports, so new variants go at the end.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum PacketRequest {
    /// Only opens a connection.
    Connect,
    Http(Arc<HttpRequest>),
    /// Text typed into a connection.
    Text(String),
    Query(Query),
    /// A command of a protocol other than HTTP, such as Redis.
    Command(Vec<String>),
    /// Requests the rules of the node's kernel in the format of `iptables-save`, for one table or all. Only sent by
    /// processes with the required permission.
    Rules(Option<String>),
}

/// The response to a packet. A dropped packet has none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum PacketAnswer {
    /// No process listens there, or a rule rejects the packet.
    Refused,
    /// No machine has this address.
    Unreachable,
    /// The connection is established.
    Connected,
    Http(Arc<HttpResponse>),
    Text(String),
    Names(Answer),
    Rules(String),
    Reply(Reply),
}

/// The response to a [`PacketRequest::Command`], with the types of the Redis protocol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    Status(String),
    Error(String),
    Integer(i64),
    Text(Option<String>),
    List(Vec<Reply>),
}

/// The first packet of a flow.
#[derive(Clone, Debug, PartialEq)]
pub struct Packet {
    /// The id of the flow, assigned by the sender, which the response refers to.
    pub flow: u64,
    pub source: String,
    pub to: String,
    pub port: u16,
    pub udp: bool,
    pub request: PacketRequest,
    /// How many further packets it stands for, because its sender is slowed down.
    pub repeats: u64,
}
