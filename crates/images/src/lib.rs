//! What runs in a pod: the programs and servers of images.

#![forbid(unsafe_code)]

pub mod gateway;
pub mod net;
pub mod nginx;
pub mod programs;
pub mod registry;
pub mod serve;
pub mod webhook;
