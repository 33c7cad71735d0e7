//! Go's templates (`text/template`), with Go's types and error messages.
//!
//! A program supplies its own [`Function`]s and [`value::Type`]s. It uses a [`Template`] for an option such as `--format`,
//! and an [`Engine`] for several files that call each other.

#![forbid(unsafe_code)]

mod budget;
mod builtin;
mod engine;
mod eval;
pub mod format;
mod function;
mod parse;
mod template;
mod tree;
pub mod value;

pub use budget::{Budget, DEEPEST, ITEM, LONGEST};
pub use builtin::LETTER_CASE;
pub use engine::{Engine, Error, MissingKey, SyntaxError};
pub use eval::NO_VALUE;
pub use function::{Call, Function, Outcome, function, ok};
pub use template::{Failure, Template};
