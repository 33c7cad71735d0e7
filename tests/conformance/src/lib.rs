//! Transcripts: their format, and how they run in the simulation and against real programs.

#![forbid(unsafe_code)]

#[cfg(unix)]
pub mod replay;
pub mod simulated;
pub mod transcript;
