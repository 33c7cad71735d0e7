//! The diagram of the cluster: its components, the state of the etcd members, and the messages between them.

mod announce;
mod arrow_card;
mod arrows;
mod beats;
pub mod callout;
mod draw;
mod etcd;
mod image;
mod keys;
mod kinds;
mod kubernetes;
mod labels;
mod layers;
mod layout;
mod machines;
mod outline;
mod packets;
mod pods;
mod pointing;
#[cfg(test)]
mod poster;
mod presenter;
mod rooms;
mod routes;
mod scene;
mod schedule;
mod services;
mod shapes;
mod state;
mod svg;
mod switches;
mod tools;
mod watches;
mod workers;

pub use arrow_card::ArrowCard;
pub use draw::{cut, letters};
pub use kinds::mark;
pub use layers::NOBODY;
pub use layout::{Edge, Picture, Point, along, tenths};
pub use packets::Packets;
pub use state::{State, role_word};
pub use svg::Diagram;
