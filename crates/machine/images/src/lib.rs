//! What runs in a pod: the files, programs and servers of images.
//!
//! Each image with behavior has a file in `catalog`, which its row in `container-api/src/table.rs` names. Other images
//! are described as data, or get a stand-in.

#![forbid(unsafe_code)]

mod addon;
mod behaviour;
mod catalog;
pub mod description;
pub mod dockerfile;
pub mod net;
mod pages;
mod relay;
mod server;
mod stand_in;

pub use behaviour::{Behaviour, Login};
pub use catalog::{behaviour, resp};
pub use server::{Context, Outcome, Server, serve};
pub use stand_in::STAND_IN;
