//! What clients and servers on the simulated network have in common: the messages of a connection, the services that they
//! carry, and URLs.

#![forbid(unsafe_code)]

pub mod dns;
mod http;
mod message;
mod peer;
mod service;
mod url;

pub use etcd_api::rpc::{Code, Status};
pub use http::{HttpRequest, HttpResponse, status_text};
pub use message::{FRAME, Message};
pub use peer::Peer;
pub use service::{Request, Response};
pub use shared_bytes::Bytes;
pub use url::{Url, escape_path, escape_query, unescape};
