//! The declarations of commands and flags, which are constants next to the code of each command.

use crate::invocation::{Invocation, RunFuture};
use program::Release;

/// The type of a flag's value. Type names and defaults have pflag's format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Bool,
    Duration,
    Int,
    Text,
    TextList,
    Uint,
}

/// The first and last minor release with a command or flag.
#[derive(Clone, Copy, Debug)]
pub struct Releases(u8, u8);

impl Releases {
    const ALL: Self = Self(0, u8::MAX);
    const SINCE_3_5: Self = Self(5, u8::MAX);
    const SINCE_3_6: Self = Self(6, u8::MAX);
    const UNTIL_3_5: Self = Self(0, 5);

    /// Whether a release is in the range.
    pub fn have(self, release: &Release) -> bool {
        (self.0..=self.1).contains(&release.minor())
    }
}

/// A flag of a command.
#[derive(Debug)]
pub struct FlagSpec {
    pub name: &'static str,
    pub short: Option<char>,
    pub kind: Kind,
    /// The default value as shown in the help text: `false`, `5s`, `[127.0.0.1:2379]`.
    pub default: &'static str,
    pub usage: &'static str,
    pub in_releases: Releases,
}

impl FlagSpec {
    pub const fn new(name: &'static str, kind: Kind, default: &'static str, usage: &'static str) -> Self {
        Self { name, short: None, kind, default, usage, in_releases: Releases::ALL }
    }

    pub const fn switch(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Bool, "false", usage)
    }

    pub const fn text(name: &'static str, default: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Text, default, usage)
    }

    pub const fn short(self, short: char) -> Self {
        Self { short: Some(short), ..self }
    }

    pub const fn since_3_5(self) -> Self {
        Self { in_releases: Releases::SINCE_3_5, ..self }
    }

    pub const fn since_3_6(self) -> Self {
        Self { in_releases: Releases::SINCE_3_6, ..self }
    }

    pub const fn until_3_5(self) -> Self {
        Self { in_releases: Releases::UNTIL_3_5, ..self }
    }

    /// Whether a release has it.
    pub fn is_in(&self, release: &Release) -> bool {
        self.in_releases.have(release)
    }

    /// Whether the flag can be given without a value (pflag's `NoOptDefVal`).
    pub fn value_is_optional(&self) -> bool {
        self.kind == Kind::Bool
    }
}

/// A command, like cobra's `Command`.
pub struct CommandSpec {
    /// The usage line, which begins with the command's name.
    pub usage: &'static str,
    pub short: &'static str,
    pub long: &'static str,
    /// The flags of only this command.
    pub flags: &'static [FlagSpec],
    /// The flags of this command and all of its subcommands.
    pub persistent: &'static [FlagSpec],
    /// Required flags.
    pub required: &'static [&'static str],
    /// The message on standard error for a deprecated command.
    pub deprecated: Option<&'static str>,
    pub children: &'static [&'static CommandSpec],
    pub run: Option<fn(Invocation) -> RunFuture>,
    pub in_releases: Releases,
}

impl CommandSpec {
    /// A command with a function.
    pub const fn leaf(
        usage: &'static str,
        short: &'static str,
        flags: &'static [FlagSpec],
        run: fn(Invocation) -> RunFuture,
    ) -> Self {
        Self {
            usage,
            short,
            long: "",
            flags,
            persistent: &[],
            required: &[],
            deprecated: None,
            children: &[],
            run: Some(run),
            in_releases: Releases::ALL,
        }
    }

    /// A command that only has subcommands.
    pub const fn group(usage: &'static str, short: &'static str, children: &'static [&'static CommandSpec]) -> Self {
        Self {
            usage,
            short,
            long: "",
            flags: &[],
            persistent: &[],
            required: &[],
            deprecated: None,
            children,
            run: None,
            in_releases: Releases::ALL,
        }
    }

    pub const fn long(self, long: &'static str) -> Self {
        Self { long, ..self }
    }

    pub const fn persistent(self, persistent: &'static [FlagSpec]) -> Self {
        Self { persistent, ..self }
    }

    pub const fn required(self, required: &'static [&'static str]) -> Self {
        Self { required, ..self }
    }

    pub const fn since_3_5(self) -> Self {
        Self { in_releases: Releases::SINCE_3_5, ..self }
    }

    pub const fn since_3_6(self) -> Self {
        Self { in_releases: Releases::SINCE_3_6, ..self }
    }

    pub const fn until_3_5(self) -> Self {
        Self { in_releases: Releases::UNTIL_3_5, ..self }
    }

    pub fn name(&self) -> &'static str {
        self.usage.split(' ').next().unwrap_or("")
    }
}
