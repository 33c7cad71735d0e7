//! The command line of kubectl: the types of its commands, and its help texts.

mod help;
#[cfg(test)]
mod tests;

pub use help::{help, options};
pub use kube_client::cmdline::{Command, Flag, Flags, Found, Kind, Run, RunFuture, find};
