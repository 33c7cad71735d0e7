//! JSON values whose copies share what they have in common.
//!
//! A cluster holds many versions of an object at once: in caches, in requests and in the history for watches. They
//! differ in a few fields. So a [`Map`] is shared until you change it, and a change only copies the maps on the path to
//! the changed field, but none of their strings. Objects with the same fields share their names. Comparing two versions skips everything that they share.
//!
//! The methods have the same names as those of `serde_json`, which reads the text.

#![forbid(unsafe_code)]

mod convert;
mod index;
mod literal;
mod map;
mod shape;
mod text;
mod value;
mod word;
mod writer;

pub use index::Index;
pub use literal::{Fields, Items, ToJson};
pub use map::{Key, Map};
pub use serde_json::{Error, Number};
pub use text::{from_slice, from_str, sequence};
pub use value::{Text, Value};
