//! The command line of kubectl: a tree of commands, flags in any position (cobra and pflag), and the errors that occur
//! before a command runs (`k8s.io/kubectl/pkg/cmd/cmd.go`, `pkg/util/templates`).

mod find;
mod flags;
mod help;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use crate::cli::Cli;
use crate::failure::Failure;
use program::transport::LocalBoxFuture;

pub use find::{Found, find, suggestions};
pub use flags::{Flag, Flags, Kind};
pub use help::{help, options};

/// A running command.
pub type RunFuture = LocalBoxFuture<'static, Result<(), Failure>>;
/// The function that runs a command.
pub type Run = fn(Rc<Cli>) -> RunFuture;

/// A command.
pub struct Command {
    pub name: &'static str,
    pub aliases: &'static [&'static str],
    /// The text after the name on the usage line.
    pub usage: &'static str,
    pub short: &'static str,
    /// The long description; empty if there is none.
    pub long: &'static str,
    /// Pairs of a description and a command line.
    pub examples: &'static [(&'static str, &'static str)],
    /// Groups of flags, which commands can share.
    pub flags: &'static [&'static [Flag]],
    pub children: &'static [&'static Command],
    pub run: Option<Run>,
    /// Whether a group without a subcommand prints its help to standard error.
    pub help_is_error: bool,
}

impl Command {
    /// A command with a function.
    pub const fn leaf(
        name: &'static str,
        usage: &'static str,
        short: &'static str,
        flags: &'static [&'static [Flag]],
        run: Run,
    ) -> Self {
        let (aliases, children, examples): (&[_], &[_], &[_]) = (&[], &[], &[]);
        Self { name, aliases, usage, short, long: "", examples, flags, children, run: Some(run), help_is_error: true }
    }

    /// A command that only has subcommands.
    pub const fn group(
        name: &'static str,
        usage: &'static str,
        short: &'static str,
        children: &'static [&'static Command],
    ) -> Self {
        let (aliases, flags, examples): (&[_], &[_], &[_]) = (&[], &[], &[]);
        Self { name, aliases, usage, short, long: "", examples, flags, children, run: None, help_is_error: true }
    }

    pub const fn aliases(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    pub const fn long(self, long: &'static str) -> Self {
        Self { long, ..self }
    }

    pub const fn examples(self, examples: &'static [(&'static str, &'static str)]) -> Self {
        Self { examples, ..self }
    }

    pub const fn children(self, children: &'static [&'static Command]) -> Self {
        Self { children, ..self }
    }

    /// Prints the help of a group without a subcommand to standard output.
    pub const fn help_on_stdout(self) -> Self {
        Self { help_is_error: false, ..self }
    }

    /// Whether it is for other programs, not for users.
    pub fn is_hidden(&self) -> bool {
        self.name.starts_with("__")
    }

    pub fn is_called(&self, word: &str) -> bool {
        self.name == word || self.aliases.contains(&word)
    }
}
