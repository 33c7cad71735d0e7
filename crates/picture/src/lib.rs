//! The diagram of a cluster as values: its layout, its elements, and the schedule of its moving messages.
//!
//! The site paints them into the document. The build writes them as markup, for what a visitor sees before that.

#![forbid(unsafe_code)]

pub mod arrows;
mod beats;
pub mod component;
pub mod element;
pub mod etcd;
pub mod kinds;
pub mod kubernetes;
pub mod labels;
pub mod layers;
pub mod layout;
pub mod machines;
pub mod outline;
pub mod pods;
pub mod poster;
pub mod routes;
pub mod schedule;
pub mod services;
pub mod shapes;
pub mod state;
pub mod still;
pub mod switches;
pub mod watches;
mod workers;
