//! Command lines with the rules and error messages of GNU `getopt_long`, and of two of its relatives.
//!
//! You declare a tool's options in a [`Spec`], as its manual lists them. Any other option is an error.

#![forbid(unsafe_code)]

mod error;
mod options;
mod parse;
mod spec;
#[cfg(test)]
mod tests;

pub use error::Error;
pub use options::{Names, Options};
pub use spec::{Opt, Spec, Style, Support};
