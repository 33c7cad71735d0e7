//! A whole cluster: which component runs where, and the load balancer in front of several API servers.

#![forbid(unsafe_code)]

mod balancer;
mod layout;
#[cfg(test)]
mod scenarios;

pub use layout::{BALANCER, Layout, MACHINE, RUNTIME, Rates, SCHEDULERS, addons, control_plane_on, placed, workload};
