//! The open cluster.

mod state;

pub use state::{CheckState, Phase, Stage};
