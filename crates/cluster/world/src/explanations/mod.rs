//! What explains the world to the learner: "Why?", tips and debriefs. The first two answer in a terminal, so they are
//! part of the simulation.

mod debrief;
pub mod inquest;
mod scene;
pub(crate) mod tips;
