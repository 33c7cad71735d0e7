//! The diagram of the cluster: its components, the state of the etcd members, and the messages between them.
//! The crate `picture` decides what it looks like.

mod announce;
mod arrow_panel;
mod camera;
mod draw;
mod example;
mod keys;
mod packets;
mod pointing;
mod rooms;
mod scaler;
mod scene;
mod surface;
mod svg;
mod tools;

use picture::{kinds, labels, layers, layout, pods, routes, schedule, shapes, state};

pub(crate) use arrow_panel::lazy_arrow_panel;
pub use camera::emphasize;
pub use kinds::mark;
pub use surface::Surface;
pub(crate) use svg::{lazy_diagram, preload_diagram};
pub use tools::LegendButton;
