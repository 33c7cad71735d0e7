//! Runs parsed commands.

mod alias;
mod brace;
pub(crate) mod builtins;
mod command;
mod compound;
mod cond;
mod exec;
mod expand;
mod fields;
mod glob;
mod io;
pub mod jobs;
mod param;
pub mod pattern;
pub(crate) mod redirect;
pub(crate) mod script;
mod select;
pub mod session;
pub mod shell;
pub(crate) mod slice;
mod stdin;
pub mod vars;

/// A jump that ends the normal sequence of commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Break(u32),
    Continue(u32),
    Return(i32),
    Exit(i32),
    /// An error that ends a script, or returns an interactive shell to its prompt.
    Abort(i32),
}

/// The result of running a command: its exit code, or a jump.
pub type Ran = Result<i32, Flow>;
