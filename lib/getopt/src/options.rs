//! A parsed command line.

use crate::{Opt, Support};

/// The given options and the operands. Any name of an option finds it, however it was typed.
#[derive(Clone, Debug, Default)]
pub struct Options {
    pub(crate) given: Vec<(Opt, String)>,
    pub operands: Vec<String>,
}

/// Selects options: the letter of a short one, or names with dashes, such as `"-a --force"`.
pub trait Names: Copy {
    /// Whether this selects the option with a name, such as `-a`.
    fn include(self, name: &str) -> bool;
}

impl Names for char {
    fn include(self, name: &str) -> bool {
        name.strip_prefix('-').and_then(|rest| rest.strip_prefix(self)) == Some("")
    }
}

impl<T: AsRef<str> + ?Sized> Names for &T {
    fn include(self, name: &str) -> bool {
        self.as_ref().split(' ').any(|own| own == name)
    }
}

impl Options {
    pub fn has(&self, names: impl Names) -> bool {
        self.value(names).is_some()
    }

    /// The value of the last occurrence; empty for an option without one.
    pub fn value(&self, names: impl Names) -> Option<&str> {
        self.values(names).last()
    }

    /// The values of all occurrences, in order.
    pub fn values(&self, names: impl Names) -> impl Iterator<Item = &str> {
        let selected = self.given.iter().filter(move |(option, _)| option.names().any(|name| names.include(name)));
        selected.map(|(_, value)| value.as_str())
    }

    /// The last value as a number; `None` if it is not one.
    pub fn number(&self, names: impl Names) -> Option<u64> {
        self.value(names)?.parse().ok()
    }

    /// The short option among `letters` that was given last.
    pub fn last_of(&self, letters: &str) -> Option<char> {
        let mut names = self.given.iter().rev().flat_map(|(option, _)| option.names());
        names.find_map(|name| letters.chars().find(|letter| letter.include(name)))
    }

    /// The given options that the tool does not carry out.
    pub fn unsupported(&self) -> impl Iterator<Item = Opt> {
        self.given.iter().map(|(option, _)| *option).filter(|option| option.support == Support::Unsupported)
    }
}
