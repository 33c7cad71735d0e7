//! Messages on the pod network. A connection and its only request are one packet.

use net::{HttpRequest, HttpResponse};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The header with the destination (address and port) of a request from outside the cluster's network.
pub const DESTINATION: &str = "x-destination";

/// The header with the host name of a client's TLS connection. The server uses the same header for its certificate, on
/// one line.
pub const SECURED: &str = "x-tls-name";
pub const CERTIFICATE: &str = "x-tls-certificate";
/// The header with the TLS versions that a client supports, such as `2 3`, and the header with which a server rejects
/// them.
pub const TLS_VERSIONS: &str = "x-tls-versions";
pub const TLS_ALERT: &str = "x-tls-alert";

/// The request in a packet.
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

/// A DNS query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// The name, without the trailing dot.
    pub name: String,
    pub kind: QueryKind,
}

/// The type of the requested record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum QueryKind {
    A,
    Ptr,
    Aaaa,
    Any,
    Cname,
    Mx,
    Ns,
    Soa,
    Srv,
    Txt,
}

/// The names and numbers of the types (RFC 1035, 2782 and 3596).
const KINDS: [(QueryKind, &str, u64); 10] = [
    (QueryKind::A, "A", 1),
    (QueryKind::Ns, "NS", 2),
    (QueryKind::Cname, "CNAME", 5),
    (QueryKind::Soa, "SOA", 6),
    (QueryKind::Ptr, "PTR", 12),
    (QueryKind::Mx, "MX", 15),
    (QueryKind::Txt, "TXT", 16),
    (QueryKind::Aaaa, "AAAA", 28),
    (QueryKind::Srv, "SRV", 33),
    (QueryKind::Any, "ANY", 255),
];

impl QueryKind {
    /// The type with this name, in any case.
    pub fn parse(name: &str) -> Option<Self> {
        KINDS.iter().find(|(_, known, _)| known.eq_ignore_ascii_case(name)).map(|(kind, ..)| *kind)
    }

    /// The type with this number.
    pub fn numbered(number: u64) -> Option<Self> {
        KINDS.iter().find(|(_, _, known)| *known == number).map(|(kind, ..)| *kind)
    }

    pub fn name(self) -> &'static str {
        KINDS.iter().find(|(kind, ..)| *kind == self).map_or("", |(_, name, _)| name)
    }

    pub fn number(self) -> u64 {
        KINDS.iter().find(|(kind, ..)| *kind == self).map_or(0, |(_, _, number)| *number)
    }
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

/// A DNS response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    Addresses(Vec<String>),
    /// An alias, with the addresses of its target.
    Alias(String, Vec<String>),
    Name(String),
    NoSuchName,
    ServerFailure,
    /// The servers of a service (`SRV`).
    Services(Vec<ServiceRecord>),
    /// The name exists, but has no record of the requested type.
    NoData,
}

/// An `SRV` record with the address of its target. The priority is always 0.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceRecord {
    pub weight: u16,
    pub port: u16,
    /// Without the trailing dot.
    pub target: String,
    pub address: String,
}

/// A record of a response: its name without the trailing dot, its type, and its data as `dig` prints it.
pub type Record = (String, QueryKind, String);

impl Answer {
    /// The records that answer a query for `name`.
    pub fn records(&self, name: &str) -> Vec<Record> {
        let record = |owner: &str, kind, data: String| (owner.to_owned(), kind, data);
        let addresses =
            |owner: &str, all: &[String]| all.iter().map(|ip| record(owner, QueryKind::A, ip.clone())).collect();
        match self {
            Self::Addresses(all) => addresses(name, all),
            Self::Alias(target, all) => {
                let alias = record(name, QueryKind::Cname, format!("{}.", target.trim_end_matches('.')));
                let rest: Vec<Record> = addresses(target.trim_end_matches('.'), all);
                std::iter::once(alias).chain(rest).collect()
            }
            Self::Name(target) => vec![record(name, QueryKind::Ptr, format!("{target}."))],
            Self::Services(all) => {
                let data = |one: &ServiceRecord| format!("0 {} {} {}.", one.weight, one.port, one.target);
                all.iter().map(|one| record(name, QueryKind::Srv, data(one))).collect()
            }
            Self::NoSuchName | Self::ServerFailure | Self::NoData => Vec::new(),
        }
    }

    /// Records that the client will need next: the addresses of a service's servers.
    pub fn additional(&self) -> Vec<Record> {
        let mut found: Vec<Record> = Vec::new();
        let Self::Services(all) = self else { return found };
        for one in all {
            let record = (one.target.clone(), QueryKind::A, one.address.clone());
            if !found.contains(&record) {
                found.push(record);
            }
        }
        found
    }

    /// The response code: `NOERROR`, `NXDOMAIN` or `SERVFAIL`.
    pub fn status(&self) -> &'static str {
        match self {
            Self::NoSuchName => "NXDOMAIN",
            Self::ServerFailure => "SERVFAIL",
            _ => "NOERROR",
        }
    }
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
}
