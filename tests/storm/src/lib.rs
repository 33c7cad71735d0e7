//! Fault storms: random faults while concurrent clients use a simulated etcd cluster, whose guarantees must still hold.
//!
//! A [`plan`] is generated from a seed: the clients, and the faults with their times. [`run`](run::run) executes it in
//! a simulation, checks the invariants of Raft and the store after every event, and records all requests and responses
//! ([`history`]). Then the history is compared with a [`model`] of the store: it has to be linearizable
//! ([`mod@linearize`]), and watchers must have received all changes in order and exactly once, with each revision in
//! one piece ([`watching`]). A violation is reported as a [`story`], without the faults that had nothing to do with it.
#![forbid(unsafe_code)]

mod admin;
mod facts;
pub mod history;
pub mod linearize;
mod machines;
pub mod model;
pub mod plan;
#[cfg(debug_assertions)]
pub mod planted;
pub mod run;
mod scene;
pub mod shrink;
pub mod story;
pub mod text;
mod watcher;
pub mod watching;
mod wire;
mod worker;
