//! The command line of kubectl: the types of [`cobra`] for its commands, and its help texts. kubeadm and Helm use the
//! same types.

mod help;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use crate::cli::Cli;
use crate::failure::Failure;
use program::transport::LocalBoxFuture;

pub use cobra::{Flag, Flags, Kind, find};
pub use help::{help, options};

/// A running command.
pub type RunFuture = LocalBoxFuture<'static, Result<(), Failure>>;
/// The function that runs a command.
pub type Run = fn(Rc<Cli>) -> RunFuture;
/// A command with its flags and subcommands.
pub type Command = cobra::Command<Run>;
/// The command of a command line.
pub type Found = cobra::Found<Run>;
