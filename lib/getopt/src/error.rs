//! The mistakes in a command line.

use std::fmt;

use crate::Style;

/// An unknown option, or one without its value. It displays as the message of the tool's library.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The option, with its dashes.
    pub option: String,
    /// False if the option is known and its value is missing.
    pub is_unknown: bool,
    pub(crate) style: Style,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let (option, name) = (&self.option, self.option.trim_start_matches('-'));
        match (self.style, self.is_unknown, option.starts_with("--")) {
            (Style::Gnu, true, true) => write!(f, "unrecognized option '{option}'"),
            (Style::Gnu, true, false) => write!(f, "invalid option -- '{name}'"),
            (Style::Gnu, false, true) => write!(f, "option '{option}' requires an argument"),
            (Style::Gnu, false, false) => write!(f, "option requires an argument -- '{name}'"),
            (Style::Pflag, true, true) => write!(f, "unknown flag: {option}"),
            (Style::Pflag, true, false) => write!(f, "unknown shorthand flag: '{name}' in {option}"),
            (Style::Pflag, false, true) => write!(f, "flag needs an argument: {option}"),
            (Style::Pflag, false, false) => write!(f, "flag needs an argument: '{name}' in {option}"),
            (Style::OneDash, true, _) => write!(f, "flag provided but not defined: -{name}"),
            (Style::OneDash, false, _) => write!(f, "flag needs an argument: -{name}"),
        }
    }
}

impl std::error::Error for Error {}
