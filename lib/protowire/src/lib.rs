//! The wire format of Protocol Buffers, in which a message is a sequence of numbered values
//! (<https://protobuf.dev/programming-guides/encoding>). The caller knows the schema.

#![forbid(unsafe_code)]

mod encoder;
pub mod read;
#[cfg(test)]
mod tests;
pub mod write;

pub use encoder::{Encoder, ToWire};

// The wire types, which are the low three bits of a field's tag.
const VARINT: u64 = 0;
const FIXED64: u64 = 1;
const DELIMITED: u64 = 2;
const FIXED32: u64 = 5;
