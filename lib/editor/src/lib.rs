//! Full-screen programs as plain state machines: their input is keys, and their output is a [`Picture`] of the screen.
//! They access files through [`Files`], and request other actions with a [`Step`]. They never block or sleep, and do
//! not depend on a terminal.

#![forbid(unsafe_code)]

pub mod key;
mod nano;
mod pager;
mod pattern;
mod picture;
mod text;
mod vi;

pub use nano::{Manner, Nano};
pub use pager::Pager;
pub use picture::{Look, Painter, Picture, Row};
pub use text::{Place, Text};
pub use vi::{Start, Vi};

/// Access to the machine's files, by the names that users type.
pub trait Files {
    /// Reads a file; `None` if it does not exist.
    ///
    /// # Errors
    /// The operating system's reason, such as `Permission denied`.
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, String>;

    /// Replaces the content of a file.
    ///
    /// # Errors
    /// Like those of [`Files::read`].
    fn write(&self, name: &str, content: &[u8]) -> Result<(), String>;
}

/// The action that an editor requests after a key or a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Wait for the next key.
    More,
    /// End with this exit code.
    Quit(i32),
    /// Run a shell command with `input`, and pass its output to the editor before any further keys.
    Run { command: String, input: String },
}
