//! Scenarios in which commands control the messages between members.

mod deliver;
mod env;
mod propose;
mod ready;
mod show;
mod stabilize;
mod storage;

use crate::datadriven::Case;

use env::Env;

/// The result of a command: an error is printed after any other output.
type Outcome = Result<(), String>;

pub fn handler() -> impl FnMut(&Case) -> String {
    let mut env = Env::default();
    move |case| env.handle(case)
}
