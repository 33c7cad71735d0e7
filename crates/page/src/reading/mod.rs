//! Follows a reader through a note, so that its text and the cluster never disagree in silence.
//!
//! [`Steps`] ticks the steps of a note, and [`Blocks`] compares the output of run blocks. Both take every frame of the
//! world, act on the [`Cluster`](crate::cluster::Cluster), and report a [`Trouble`] with its repair.

mod attempt;
mod blocks;
mod fast_forward;
mod steps;
mod transcript;
mod trouble;

pub use attempt::Progress;
pub use blocks::{Block, BlockState, Blocks};
pub use steps::{Request, StepState, Steps};
pub use trouble::{Cause, Outage, Repair, Trouble, outages};
