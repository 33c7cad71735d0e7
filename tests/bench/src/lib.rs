//! Measures the throughput of a cluster with three members: the same loads run natively, in a browser, and against the
//! real etcd.
//!
//! A load has no clock of its own; the caller passes one. Every arm prints the same lines, and `cargo xtask bench etcd`
//! and `cargo xtask bench kubernetes` show them side by side.

#![forbid(unsafe_code)]

#[cfg(target_arch = "wasm32")]
mod browser;
mod cluster;
mod kubernetes;
mod plan;

pub use cluster::Cluster;
pub use kubernetes::KubernetesPlan;
pub use plan::{Arm, Plan, VALUE, key};
