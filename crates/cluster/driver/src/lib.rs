//! Controls a world through the protocol: its clock, the replay of a session, and whatever runs in a fork.
//!
//! The Web Worker uses [`Driver`]. Exercises are proved on a [`Bench`].

#![forbid(unsafe_code)]

mod clock_step;
mod driver;
mod forks;
mod readiness;
mod replay;
mod sent_lines;
mod support;

pub use driver::{CONSOLE_MAX, Driver};
pub use forks::{bench::Bench, check::check, trial::Trials};
pub use readiness::Readiness;
pub use replay::checkpoint::Checkpoint;
pub use support::KubernetesSupport;
