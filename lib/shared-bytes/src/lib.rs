//! Immutable bytes whose clones and parts share one allocation.

#![forbid(unsafe_code)]

mod buffer;
mod bytes;

pub use buffer::Buffer;
pub use bytes::Bytes;
