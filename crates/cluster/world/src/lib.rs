//! The world: cluster, learner's machine and faults on one clock, with replay and the data that the site displays.
//!
//! The Web Worker uses [`Driver`], which controls a world through the protocol. Native programs and tests use [`World`]
//! directly.

#![forbid(unsafe_code)]

mod bench;
mod by_hand;
mod cash_register;
mod check;
mod checkpoint;
mod clock_step;
mod cluster;
mod comparison;
mod condition;
mod contained;
mod data_dirs;
mod decisions;
mod deferred;
mod disks;
mod driver;
mod effects;
mod etcd_pod;
mod files;
mod generated_words;
mod gist;
mod history;
mod hosted;
mod inquest;
mod inside;
mod kubernetes;
mod listeners;
pub mod load;
mod messages;
mod node;
mod node_requests;
mod notices;
mod operations;
mod outside;
mod own_files;
mod peers;
mod pipe;
mod power;
mod preparation;
mod quiet;
mod readiness;
mod records;
mod replay;
mod restores;
mod scene;
mod scrollback;
mod setup;
mod story;
mod supervised;
mod tips;
mod trial;
mod view;
mod waterfall;
mod wire;
mod world;
mod writes;

pub use bench::Bench;
pub use checkpoint::Checkpoint;
pub use driver::{CONSOLE_MAX, Driver};
pub use kubernetes::{Components, Kubernetes};
pub use machine_api::tips::Tact;
pub use machine_api::{HOME, Job, Maker, SessionId};
pub use operations::Operation;
pub use outside::Outbound;
pub use readiness::Readiness;
pub use setup::{EPOCH, WorldSetup};
pub use tips::Told;
pub use trial::Trials;
pub use world::World;
