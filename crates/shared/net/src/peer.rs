//! The servers that an application depends on.

use serde::{Deserialize, Serialize};
use std::fmt;

/// A server to which an application connects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    pub host: String,
    /// `None` if only the real program knows it.
    pub port: Option<u16>,
    /// What names it: a variable, a flag, or words such as "the image".
    pub source: String,
}

impl Peer {
    /// Parses `HOST:PORT` or a URL.
    pub fn parse(text: &str, source: &str) -> Option<Self> {
        let url = crate::Url::parse(text, "http").filter(|_| text.contains(':'))?;
        Some(Self { host: url.host, port: Some(url.port), source: source.to_owned() })
    }
}

impl fmt::Display for Peer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.host)?;
        self.port.map_or(Ok(()), |port| write!(f, ":{port}"))
    }
}
