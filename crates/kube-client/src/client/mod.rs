//! The client for the API server.

mod discovery;
mod http;
mod log;

pub use discovery::{Discovery, Resource};
pub use http::{Body, Client, query, refusal, user_agent};
