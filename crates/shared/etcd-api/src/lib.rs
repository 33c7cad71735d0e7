//! etcd from outside: its requests and responses, its flags, its configuration and its log lines. The network and the programs
//! need only these, not the server.

#![forbid(unsafe_code)]

mod config;
pub mod flags;
pub mod log;
mod planted;
pub mod release;
pub mod rpc;

pub use config::{AutoCompaction, Config, PeerFailure};
pub use planted::PlantedBug;
pub use release::{Feature, Release, Series};
pub use shared_bytes::Bytes;
