//! What the page sees of a world, with a folder for each kind of view.
//!
//! Everything here only gets `&World`, so no report can change what happens.

#![forbid(unsafe_code)]

pub mod diagram;
pub mod etcd_view;
pub mod insides;
pub mod members;
pub mod messages;
mod objects;
pub mod stored;
pub mod stories;
pub mod timeline;
mod words;
pub mod writes;

pub use diagram::inside;
pub use etcd_view::keys::still_store;
pub use messages::waterfall::waterfall;
pub use writes::decode::decode;
