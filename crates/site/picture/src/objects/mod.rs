//! What the diagram and the view of the objects share.

pub mod geometry;
pub mod look;
