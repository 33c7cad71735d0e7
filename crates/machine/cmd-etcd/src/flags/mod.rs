//! What etcdctl and etcdutl add to [`cobra`]: flags from the environment, the values of flags for completion, and two
//! layouts of help texts (etcdctl's own until 3.6, and cobra's).

mod command;
mod complete;
mod env;
#[cfg(test)]
mod tests;
mod usage;
mod usage_cobra;

use program::{Feature, Release};

use crate::invocation::{Invocation, RunFuture};

pub use cobra::{Flag, Flags, Kind};
pub use command::{CommandGroup, HELP, Resolution, Tool, UsageError, UsageStyle};
pub use complete::complete;
pub use env::{apply_environment, variable};
pub use usage_cobra::global_options;

/// The function that runs a command.
type Run = fn(Invocation) -> RunFuture;
/// A command with its flags and subcommands.
pub type Command = cobra::Command<Run>;

/// The version that decides which commands and flags a release has.
pub fn version(release: &Release) -> cobra::Version {
    cobra::Version(3, release.minor())
}

/// The versions that have the command or flag of a feature.
pub const fn releases_with(feature: Feature) -> cobra::Versions {
    let minors = feature.minors();
    cobra::Versions::new(cobra::Version(3, *minors.start()), cobra::Version(3, *minors.end()))
}
