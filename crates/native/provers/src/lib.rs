//! The provers, which play notes, exercises and recorded cases in simulated clusters. The tests of the content use them, and
//! so do the program's commands for authors. They are a crate of their own, so that those tests compile no server.

#![forbid(unsafe_code)]

// `Cargo.toml` names these only for their features.
use {getrandom as _, once_cell as _, regex_syntax as _};

pub mod answer;
pub mod conformance;
pub mod content;
pub mod damage;
mod false_tips;
pub mod kubernetes;
pub mod labs;
pub mod options;
pub mod output;
mod parallel;
pub mod reader;
pub mod runs;
pub mod scenes;
pub mod steps;
