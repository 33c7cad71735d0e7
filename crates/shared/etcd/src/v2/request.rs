//! Key requests (etcd: etcdserver/etcdserverpb/etcdserver.proto, `Request`).

use serde::{Deserialize, Serialize};

/// The operation. All but `Get` and `Head` go through the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Method {
    Put,
    Post,
    Delete,
    /// A read that is ordered with the writes.
    QuorumGet,
    /// The leader publishes the current time, so that keys expire at the same position in the log on all members.
    Sync,
    /// A read or a watch at this member only.
    Get,
    Head,
}

impl Method {
    /// Whether the request goes through the log.
    pub fn is_replicated(self) -> bool {
        !matches!(self, Method::Get | Method::Head)
    }

    /// The name, as shown in the trace.
    pub fn name(self) -> &'static str {
        match self {
            Method::Put => "PUT",
            Method::Post => "POST",
            Method::Delete => "DELETE",
            Method::QuorumGet => "QGET",
            Method::Sync => "SYNC",
            Method::Get => "GET",
            Method::Head => "HEAD",
        }
    }
}

/// A request for a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyRequest {
    /// The operation.
    pub method: Method,
    /// The key, a canonical path.
    pub path: String,
    /// The value to write.
    pub value: String,
    /// Whether the key is a directory.
    pub dir: bool,
    /// Required previous value; empty for any.
    pub prev_value: String,
    /// Required index of the last change; 0 for any.
    pub prev_index: u64,
    /// Whether the key must exist, or must not exist.
    pub prev_exist: Option<bool>,
    /// When the key expires, in microseconds since 1970.
    pub expiration: Option<u64>,
    /// Whether to wait for a change instead of reading.
    pub wait: bool,
    /// The index of the first change to wait for; 0 for the next one.
    pub since: u64,
    /// Whether to include the content of directories.
    pub recursive: bool,
    /// Whether to sort the listing by name.
    pub sorted: bool,
    /// Whether to continue to report changes after the first one.
    pub stream: bool,
    /// Whether to change only the time to live.
    pub refresh: bool,
    /// Whether to omit the written data from the response.
    pub no_value_on_success: bool,
    /// The time of the request, in microseconds since 1970.
    pub time: u64,
}

impl KeyRequest {
    /// Creates a request without conditions.
    pub fn new(method: Method, path: impl Into<String>, time: u64) -> KeyRequest {
        KeyRequest {
            method,
            path: path.into(),
            value: String::new(),
            dir: false,
            prev_value: String::new(),
            prev_index: 0,
            prev_exist: None,
            expiration: None,
            wait: false,
            since: 0,
            recursive: false,
            sorted: false,
            stream: false,
            refresh: false,
            no_value_on_success: false,
            time,
        }
    }
}
