//! Command lines with the rules and error messages of `github.com/spf13/cobra` and `github.com/spf13/pflag`: a tree of
//! commands, flags in any position, suggestions and completion.
//!
//! You declare commands and flags as constants, [`find`] the command of a line, and parse its [`Flags`]. Help texts and
//! running the command are up to the program.

#![forbid(unsafe_code)]

mod command;
mod complete;
mod find;
mod flag;
mod flags;
#[cfg(test)]
mod tests;
mod version;

pub use command::Command;
pub use complete::Completion;
pub use find::{Found, Lookup, find};
pub use flag::{Flag, HELP_FLAG, Kind};
pub use flags::Flags;
pub use version::{Version, Versions};
