//! What every Kubernetes component is built from: messages, the client with its informers and work queues, logs, and
//! the process with its command line.
//!
//! Every component is an actor of the simulation ([`sim::Actor`]). Only the API server is a client of etcd.
//! Controllers, scheduler and kubelets list and watch objects, and update them with the resource version they have
//! read.

#![forbid(unsafe_code)]

pub mod addresses;
pub mod client;
pub mod clock;
mod component;
pub mod connection;
pub mod decisions;
pub mod etcd_ports;
pub mod feature_gates;
pub mod files;
pub mod flag_table;
pub mod flags;
pub mod health;
pub mod host;
pub mod invocation;
pub mod journal;
pub mod kubeconfig;
mod log;
mod msg;
pub mod netfilter;
pub mod network_plugins;
pub mod network_policy;
pub mod process;
mod secure_port;
pub mod store;

pub use clock::Clock;
pub use component::{Component, Daemon, Placed, Summary};
pub use invocation::Invocation;
pub use log::Log;
pub use msg::{Msg, Note};
