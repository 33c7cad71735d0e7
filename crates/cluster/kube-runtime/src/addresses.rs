//! Addresses that several components know.

use sim::NodeId;

/// The host of the learner's machine, which is the first control plane node.
pub const HOST: NodeId = NodeId(1_000);
/// The address of the machines that run the containers' programs.
pub const SHIMS: NodeId = NodeId(1001);
/// The address of the first node's API server, as in messages.
pub const API_SERVER_ADDRESS: &str = "172.18.0.10:6443";

/// An address at which nothing listens, for the requests of a client that has no connection.
pub const NOBODY: NodeId = NodeId(u32::MAX - 1);
