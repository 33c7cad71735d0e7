//! Raft consensus without a clock and without I/O: a port of etcd's Raft library from Go.
//!
//! A [`RawNode`] is one member of a group. Its inputs are time ([`tick`](RawNode::tick)), messages
//! ([`step`](RawNode::step)) and requests of its application ([`propose`](RawNode::propose) and similar methods); its
//! output is a [`Ready`] that lists what to store, send and apply. It does nothing by itself, so the same calls always
//! have the same effects.
//!
//! The code follows the original function by function, with its rules, names and log lines
//! (<https://github.com/etcd-io/raft>, Copyright The etcd Authors, Apache-2.0; see the project's `NOTICE`). Comments of
//! the form "etcd: raft/log.go" name the place a rule comes from.
#![forbid(unsafe_code)]

mod conf_change;
mod config;
mod describe;
mod entry;
mod error;
mod log;
mod mem_storage;
mod message;
mod planted;
pub mod quorum;
mod raft;
mod raw_node;
mod read_only;
mod ready;
mod sink;
mod state;
mod status;
mod storage;
mod tracker;
mod unstable;

pub use conf_change::{
    AnyConfChange, Changer, ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2,
};
pub use config::{Config, NO_LIMIT, ReadOnlyOption};
pub use describe::{Describe, quote};
pub use entry::{Entry, EntryId, EntryKind, limit_size};
pub use error::{Error, Result, StorageError};
pub use mem_storage::MemStorage;
pub use message::{LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD, Message, MessageKind, NONE, is_local_target};
pub use planted::PlantedBug;
pub use raw_node::{RawNode, SnapshotStatus};
pub use ready::{ReadState, Ready};
pub use shared_bytes::Buffer as Bytes;
pub use sink::{Event, LogLevel, LogLine};
pub use state::{ConfState, HardState, Role, Snapshot, SnapshotMetadata, SoftState};
pub use status::{BasicStatus, Status};
pub use storage::Storage;
pub use tracker::{Inflights, Membership, Progress, ProgressMap, ProgressState, Tracker};
