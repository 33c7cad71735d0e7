//! The client for the API server.

mod discovery;
mod http;
mod log;

pub use discovery::{Discovery, Resource, find as find_resource};
pub use http::{Body, Client, query, refusal, user_agent};
