//! What clients and servers on the simulated network have in common: HTTP messages and URLs.

#![forbid(unsafe_code)]

mod http;
mod url;

pub use http::{HttpRequest, HttpResponse, status_text};
pub use shared_bytes::Bytes;
pub use url::{Url, escape_path, escape_query};
