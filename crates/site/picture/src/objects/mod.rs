//! The objects of a cluster as cards. The diagram has them in a band below the workers, because they belong to no node.
//! The view of the objects shares their [`look`].

pub mod band;
pub mod choice;
mod draw;
mod fitted;
pub mod geometry;
pub mod look;
pub mod seats;
pub mod summary;
