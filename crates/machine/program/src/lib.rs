//! What every program of the console gets, and how a program becomes a [`Tool`] that you can type.
//!
//! A program has access to the same things as a real one: its arguments, environment, streams and files through
//! [`shell::Process`], and the cluster through a [`transport::Transport`], which represents a client's connection. It
//! does not depend on the simulation.

#![forbid(unsafe_code)]

pub mod completion;
mod declaration;
pub mod downloads;
pub mod grpc;
pub mod host;
pub mod http;
pub mod installed;
mod node;
pub mod resolver;
mod services;
pub mod testing;
pub mod tls;
mod tool;
pub mod transport;
pub mod versions;
pub mod web;

pub use declaration::{Declaration, DeclaredFlag};
pub use etcd_api::{Feature, Release, Series};
pub use node::Node;
pub use services::Services;
pub use shell::Lazy;
pub use tool::{Environment, Listing, Machines, Package, Tool, listings};
