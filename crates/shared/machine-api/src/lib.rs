//! The interface between the cluster and the learner's machine.
//!
//! The world has the clock, the cluster and the network; the machine has a shell, files and programs. The trait
//! [`Machine`] contains all calls between them, and only plain data crosses. So the machine can be in the same program,
//! as in native builds, or in a wasm module of its own: then [`MachineClient`] is a proxy for it, and [`MachineServer`] answers on the
//! other side.

#![forbid(unsafe_code)]

pub mod by_hand;
mod candidate;
mod client;
mod disk;
pub mod disks;
pub mod firewall;
mod machine;
mod messages;
mod names;
pub mod node;
mod outside;
mod question;
pub mod release;
mod server;
pub mod tips;
mod unit;
pub mod why;

pub use candidate::Named;
pub use certificate::{Certificate, Extensions, ServerTls, Validity, key_of, of_kubeadm, short_key};
pub use client::{Channel, MachineClient};
pub use disk::{DAMAGED_PAGES, FOREIGN_DATABASE, IN_USE, UNKNOWN_MEMBER, WAL_FILE, database, snap_dir, wal_dir};
pub use machine::{Job, Machine, Maker, SessionId, Setup, Turn};
pub use messages::{Arrival, Event, InContainer, Launch, MachineRequest, Message, Network, Routes, Sending};
pub use names::{CONTAINER_PREFIX, HOME, LEARNER, Listener, MANIFESTS, Names, OWN_ADDRESSES, is_own, resolves};
pub use outside::Outside;
pub use server::MachineServer;
pub use unit::{Disk, LOADED_UNITS, UNIT_STATES, Unit};
