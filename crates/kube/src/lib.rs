//! Kubernetes: the API server, and the components that only use its API.
//!
//! Every component is an actor of the simulation ([`sim::Actor`]). Only the API server is a client of etcd.
//! Controllers, scheduler and kubelets list and watch objects, and update them with the resource version they have
//! read. No component accesses the memory of another.

#![forbid(unsafe_code)]

pub mod apiserver;
mod balancer;
pub mod client;
mod clock;
mod component;
pub mod controllers;
pub mod host;
mod kubeadm;
pub mod kubelet;
mod log;
mod msg;
mod node;
pub mod proxy;
#[cfg(test)]
mod scenarios;
pub mod scheduler;
mod store;

pub use clock::Clock;
pub use component::{Component, Daemon, Placed, Summary};
pub use kubeadm::{BALANCER, Layout, MACHINE, RUNTIME, Rates, SCHEDULERS, placed, workload};
pub use log::Log;
pub use msg::{Msg, Note};
pub use node::{Invocation, UnitVerb, number};
