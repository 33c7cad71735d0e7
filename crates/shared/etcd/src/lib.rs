//! A simulated etcd server: store, watches, leases, authentication and membership, as an actor.

#![forbid(unsafe_code)]

pub mod apply;
pub mod auth;
pub mod invariants;
pub mod lease;
pub mod server;
pub mod store;
pub mod v2;

pub use etcd_api::{Feature, Release, Series, rpc};
pub use shared_bytes::Bytes;
