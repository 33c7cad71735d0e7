//! The simulation: cluster, learner's machine and faults on one clock, with the records that it keeps as things happen.
//!
//! [`World`] holds the parts, and its loop calls the subjects in the other modules. The crate `reports` reads a world for
//! the page, and the crate `driver` controls one through the protocol. Native programs and tests use [`World`] directly.

#![forbid(unsafe_code)]

pub mod cluster;
mod disks;
pub mod explanations;
pub mod load;
mod members;
pub mod network;
pub mod nodes;
mod notices;
pub mod preparation;
mod processes;
pub mod records;
mod setup;
pub mod traffic;
pub mod words;
mod world;

pub use explanations::tips::Told;
pub use machine_api::tips::Tact;
pub use machine_api::{HOME, Job, Maker, SessionId};
pub use network::outside::Outbound;
pub use preparation::kubernetes::{Components, Kubernetes};
pub use processes::operations::Operation;
pub use setup::{EPOCH, WorldSetup};
pub use world::World;
