//! Tests of the simulator with small actors.

mod common;
mod determinism;
mod faults;
