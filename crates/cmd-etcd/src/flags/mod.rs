//! What etcdctl and etcdutl add to [`cobra`]: flags from the environment, the values of flags for completion, and two
//! layouts of help texts (etcdctl's own, and cobra's for etcdutl).

mod command;
mod complete;
mod env;
#[cfg(test)]
mod tests;
mod usage;
mod usage_cobra;

use program::Release;

use crate::invocation::{Invocation, RunFuture};

pub use cobra::{Flag, Flags, Kind};
pub use command::{HELP, Resolution, Tool, UsageError, UsageStyle};
pub use complete::complete;
pub use env::{apply_environment, variable};

/// The function that runs a command.
type Run = fn(Invocation) -> RunFuture;
/// A command with its flags and subcommands.
pub type Command = cobra::Command<Run>;

/// The version that decides which commands and flags a release has.
pub fn version(release: &Release) -> cobra::Version {
    cobra::Version(3, release.minor())
}
