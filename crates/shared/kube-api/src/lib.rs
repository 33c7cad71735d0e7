//! The Kubernetes API: objects, requests and errors, the kinds with their schema, defaults, validation and printed
//! columns, and shared logic for quantities, selectors and patches.

#![forbid(unsafe_code)]

mod build;
pub mod cel;
pub mod defaults;
mod facts;
pub mod json_words;
pub mod kinds;
pub mod kubeadm;
mod object;
pub mod patch;
mod path;
pub mod pods;
pub mod ports;
pub mod protobuf;
pub mod quantity;
pub mod quota;
pub mod rbac;
mod request;
mod resource;
pub mod schedule;
pub mod schema;
pub mod selector;
mod status;
pub mod stored;
pub mod strategy;
pub mod table;
pub mod validate;

pub use build::version_info;
pub use facts::{BUILD, RELEASE, minor_release};
pub use object::{EventKind, Object};
pub use request::{Credentials, Deletion, Dry, Options, Patch, Request, User, Verb, Words, discovery_failure};
pub use resource::{Resource, Scope, built_in, find, served};
pub use status::{Reason, Status};
