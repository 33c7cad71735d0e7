//! Follows a reader through a note, so that its text and the cluster never disagree in silence.
//!
//! [`Steps`] ticks the steps of a note, [`LabSteps`] those of a lab, and [`Blocks`] compares the output of run blocks.
//! They take every frame of the world, act on the [`Cluster`](crate::cluster::Cluster), and report a [`Trouble`] with
//! its repair.

mod attempt;
mod blocks;
mod fast_forward;
mod lab_steps;
mod steps;
mod transcript;
mod trouble;

pub use attempt::Progress;
pub use blocks::{Block, BlockState, Blocks};
pub use lab_steps::{LabOrder, LabRequest, LabStatus, LabSteps, bookmark, lab_task};
pub use steps::{Request, StepState, Steps};
pub use trouble::{Cause, Outage, Repair, Trouble, outages};
