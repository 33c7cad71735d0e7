//! DNS queries and responses.

use serde::{Deserialize, Serialize};

/// The port of name servers.
pub const PORT: u16 = 53;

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

/// The names of the types (RFC 1035, 2782 and 3596).
const KINDS: [(QueryKind, &str); 10] = [
    (QueryKind::A, "A"),
    (QueryKind::Ns, "NS"),
    (QueryKind::Cname, "CNAME"),
    (QueryKind::Soa, "SOA"),
    (QueryKind::Ptr, "PTR"),
    (QueryKind::Mx, "MX"),
    (QueryKind::Txt, "TXT"),
    (QueryKind::Aaaa, "AAAA"),
    (QueryKind::Srv, "SRV"),
    (QueryKind::Any, "ANY"),
];

impl QueryKind {
    /// The type with this name, in any case.
    pub fn parse(name: &str) -> Option<Self> {
        KINDS.iter().find(|(_, known)| known.eq_ignore_ascii_case(name)).map(|(kind, _)| *kind)
    }

    pub fn name(self) -> &'static str {
        KINDS.iter().find(|(kind, _)| *kind == self).map_or("", |(_, name)| name)
    }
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
