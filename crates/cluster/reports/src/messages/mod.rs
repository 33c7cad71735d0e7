//! The messages on the network: as the diagram draws them, and as the tree that a command has caused.

pub(crate) mod gist;
pub(crate) mod waterfall;
pub mod wire;
