//! kube-apiserver: the only client of etcd, to which all other components connect.
//!
//! It caches everything under `/registry/` with a single etcd watch. A read requests the current revision from etcd,
//! and waits until the cache has reached it. A write is a transaction that requires an unchanged object; if the object
//! has changed, the write is computed again. The requests to etcd have the client's request as their cause.

#![forbid(unsafe_code)]

mod actor;
mod admission;
mod aggregation;
mod audit;
mod authz;
mod backend;
mod bootstrap;
mod cache;
mod change;
mod cleanup;
mod clients;
mod codec;
mod config;
mod context;
mod conversion;
mod counts;
mod custom;
mod decisions;
mod encryption;
mod gaps;
mod gates;
mod impersonation;
mod meta;
mod modes;
mod naming;
mod offered;
mod options;
mod outages;
mod page;
mod plugins;
mod pod_security;
mod progress;
mod read;
mod scale;
mod server;
mod serving;
mod task;
pub mod testing;
#[cfg(test)]
mod tests;
mod tokens;
mod unreadable;
mod view;
mod watchers;
mod webhook;
mod write;

pub use actor::ApiServer;
pub use codec::is_undecodable;
pub use config::Config;
pub use gaps::RegistryGap;
pub use meta::generated;
pub use server::http::query::{Query, split_target};
