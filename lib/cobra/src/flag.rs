//! The declaration of a flag (pflag: `Flag`).

use crate::{Version, Versions};

/// The flag that cobra adds to every command. Its description names the command, so the program supplies it.
pub static HELP_FLAG: Flag = Flag::switch("help", "").short('h');

/// The type of a flag's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Bool,
    Int,
    Uint,
    Duration,
    Text,
    /// A record of comma-separated values. Repeated flags are joined.
    List,
    /// Each occurrence is one value, including commas.
    Array,
    /// A list of `KEY=VALUE`. If there is only one pair, its value can contain commas and quotes.
    Pairs,
}

impl Kind {
    /// The word after the flag's name in a help text; `None` for a switch (pflag: `UnquoteUsage`).
    pub fn placeholder(self) -> Option<&'static str> {
        Some(match self {
            Self::Bool => return None,
            Self::Int => "int",
            Self::Uint => "uint",
            Self::Duration => "duration",
            Self::Text => "string",
            Self::List => "strings",
            Self::Array => "stringArray",
            Self::Pairs => "stringToString",
        })
    }

    /// Checks a value. The error is that of Go's parser for the type.
    pub(crate) fn check(self, text: &str) -> Result<(), String> {
        match self {
            Self::Bool => go_compat::parse_bool(text).map(drop).map_err(|error| error.to_string()),
            Self::Int => go_compat::parse_int(text, 0).map(drop).map_err(|error| error.to_string()),
            Self::Uint => go_compat::parse_uint(text, 0).map(drop).map_err(|error| error.to_string()),
            Self::Duration => go_compat::parse_duration(text).map(drop),
            Self::Text | Self::Array => Ok(()),
            Self::List | Self::Pairs => self.items(text).map(drop),
        }
    }

    /// The items in one occurrence of a flag (pflag: `readAsCSV`, `stringToStringValue.Set`).
    pub(crate) fn items(self, text: &str) -> Result<Vec<String>, String> {
        match self {
            Self::Array => Ok(vec![text.to_owned()]),
            _ if text.is_empty() => Ok(Vec::new()),
            Self::Pairs if text.matches('=').count() == 1 => Ok(vec![text.trim_matches('"').to_owned()]),
            _ => go_compat::read_record(text),
        }
    }
}

/// A flag of a command.
#[derive(Debug)]
pub struct Flag {
    pub name: &'static str,
    pub short: Option<char>,
    pub kind: Kind,
    /// The default as you would type it: `false`, `5s`, `a,b`.
    pub default: &'static str,
    /// The value if the flag is given without one; `None` if a value is required (pflag: `NoOptDefVal`).
    pub bare: Option<&'static str>,
    /// The description in help texts.
    pub usage: &'static str,
    /// The warning for a deprecated flag, which is not completed. Empty for other flags.
    pub deprecated: &'static str,
    pub versions: Versions,
    /// Whether the program accepts it without doing what it asks for.
    pub is_unsupported: bool,
}

impl Flag {
    pub const fn new(name: &'static str, kind: Kind, default: &'static str, usage: &'static str) -> Self {
        let bare = if matches!(kind, Kind::Bool) { Some("true") } else { None };
        Self {
            name,
            short: None,
            kind,
            default,
            bare,
            usage,
            deprecated: "",
            versions: Versions::ALL,
            is_unsupported: false,
        }
    }

    pub const fn switch(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Bool, "false", usage)
    }

    pub const fn text(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Text, "", usage)
    }

    pub const fn list(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::List, "", usage)
    }

    pub const fn array(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Array, "", usage)
    }

    pub const fn pairs(name: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Pairs, "", usage)
    }

    pub const fn int(name: &'static str, default: &'static str, usage: &'static str) -> Self {
        Self::new(name, Kind::Int, default, usage)
    }

    pub const fn short(self, short: char) -> Self {
        Self { short: Some(short), ..self }
    }

    /// Sets the value for a flag without one.
    pub const fn bare(self, value: &'static str) -> Self {
        Self { bare: Some(value), ..self }
    }

    pub const fn default(self, default: &'static str) -> Self {
        Self { default, ..self }
    }

    pub const fn deprecated(self, deprecated: &'static str) -> Self {
        Self { deprecated, ..self }
    }

    /// Marks a flag that the program does not carry out.
    pub const fn unsupported(self) -> Self {
        Self { is_unsupported: true, ..self }
    }

    /// Marks a flag that the program need not read, because the result is the same with it.
    pub const fn inert(self) -> Self {
        self
    }

    /// Sets the versions that have the flag.
    pub const fn only_in(self, versions: Versions) -> Self {
        Self { versions, ..self }
    }

    /// Sets the first version that has the flag.
    pub const fn since(mut self, major: u8, minor: u8) -> Self {
        self.versions.first = Version(major, minor);
        self
    }

    /// Sets the last version that has the flag.
    pub const fn until(mut self, major: u8, minor: u8) -> Self {
        self.versions.last = Version(major, minor);
        self
    }
}
