//! The diagram of the cluster: its components, the state of the etcd members, and the messages between them.

mod announce;
mod arrows;
mod beats;
mod draw;
mod etcd;
pub mod image;
mod keys;
mod kinds;
mod kubernetes;
mod labels;
mod layout;
mod messages;
mod packets;
mod pods;
mod pointing;
mod presenter;
mod rooms;
mod scene;
mod schedule;
mod services;
mod shapes;
mod state;
mod svg;
mod watches;
mod workers;

pub use draw::{NOBODY, cut, letters};
pub use kinds::mark;
pub use layout::{Edge, Picture, Point, along, tenths};
pub use messages::List as MessageList;
pub use messages::{Legend, Messages};
pub use packets::Packets;
pub use state::{State, role_word};
pub use svg::Diagram;
