//! etcd's members: their panels and the Raft view.

pub mod panel;
pub mod raft;
pub(crate) mod recent_events;
