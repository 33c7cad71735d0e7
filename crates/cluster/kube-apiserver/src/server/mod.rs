//! The running process. Each module adds methods to [`state::Server`], and calls only those of the modules below it:
//! `input` is at the top, `process` in the middle, and `reply` near the bottom. `xtask/src/check/tidy/modules.rs` has the order.

mod access;
mod admission;
mod audit;
mod authn;
mod backlog;
mod bootstrap;
mod compaction;
mod components;
mod connections;
mod controllers;
mod conversion;
mod damage;
mod exec;
mod feed;
mod forward;
mod heartbeat;
pub(crate) mod http;
mod input;
mod kubelets;
mod logs;
mod process;
mod reload;
mod reply;
mod responses;
pub(crate) mod state;
mod store;
mod watch;
mod webhook;
