//! The messages on the simulated network: their kinds, their faults, and those that enter or leave the world.

pub(crate) mod deferred;
pub mod flights;
pub mod message_faults;
pub(crate) mod outside;
