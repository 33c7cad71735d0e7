//! Follows a reader through a note or a lab in steps, so that its text and the cluster never disagree in silence.
//!
//! [`Steps`] ticks steps, and [`Blocks`] compares the output of run blocks. Both are a [`Flow`]: they take every frame
//! of the world as an [`Event`], answer with [`Effect`]s, and report a [`Trouble`] with its repair.

mod blocks;
pub mod chapters;
mod discretion;
mod fast_forward;
mod flow;
mod guesses;
mod offer;
pub mod overview;
mod prediction;
mod steps;
mod transcript;
mod trouble;

pub use blocks::{Block, BlockState, BlockStatus, Blocks, RepairBlock};
pub use discretion::{Discretion, Fold};
pub use flow::{Effect, Event, Flow, Order};
pub use offer::{HelpStage, Offer, Situation};
pub use prediction::{Judgment, Prediction, choice_letter, choice_position};
pub use steps::{
    Cue, Progress, Request, StepState, Steps, StepsStatus, Text, Tries, bookmark, is_beginning_of, lab_task,
};
pub use trouble::{Cause, Outage, Repair, Trouble, outages};
