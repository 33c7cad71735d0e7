//! What real Kubernetes clients need beyond the simulated API server, which reads only JSON and publishes only the
//! schemas that the simulated `kubectl` uses. Only the native program uses this crate; no wasm module contains it.

#![forbid(unsafe_code)]

mod messages;
mod openapi;
mod protobuf;

pub use openapi::{complete_openapi, openapi_v2, openapi_v2_to_protobuf};
pub use protobuf::protobuf_to_json;
