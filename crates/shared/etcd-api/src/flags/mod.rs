//! How `etcd` reads its flags, its variables and its configuration file, wherever it runs.
//!
//! [`Values`] is what was given, and [`Settings`] is what follows from it. A caller that logs nothing between the steps
//! uses [`Settings::read`].

mod listeners;
mod settings;
mod table;
#[cfg(test)]
mod tests;
pub mod urls;
mod values;

pub use listeners::{Listen, Side, key_pair};
pub use settings::{Settings, UNSET_ADVERTISE, change};
pub use table::{Flag, Kind};
pub use values::{SHADOWED, Values, VariableUse};

/// Returns the content of a file, or an error such as `open a.crt: no such file or directory`.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Result<Vec<u8>, String>;

/// Why `etcd` ends before it opens a port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// It is asked for its help.
    Help,
    /// It is asked for its version.
    Version,
    /// The command line cannot be parsed. It prints this message and its usage.
    Usage(String),
    /// It logs "failed to verify flags" with this error.
    Invalid(String),
    /// The configuration file has an invalid URL. It prints this message.
    Urls(String),
    /// This variable conflicts with a flag. It logs [`SHADOWED`].
    Shadowed(String),
}

impl Refusal {
    /// The exit code of the program.
    pub fn code(&self) -> i32 {
        match self {
            Self::Help | Self::Version => 0,
            Self::Invalid(_) | Self::Urls(_) | Self::Shadowed(_) => 1,
            Self::Usage(_) => 2,
        }
    }
}
