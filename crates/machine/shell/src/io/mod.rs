//! Byte streams between processes, files and the terminal.

mod link;
mod memory;
mod pipe;
mod pty;
mod reader;
mod relay;
mod screen;
mod tty;
mod writer;

pub use link::{CTRL_C, Link};
pub use memory::Capture;
pub use pipe::pipe;
pub use pty::Pty;
pub use reader::Reader;
pub(crate) use reader::Source;
pub use relay::Relay;
pub use screen::Screen;
pub use tty::{Aliases, Stream};
pub(crate) use tty::{Tty, WeakTty};
pub use writer::Writer;
pub(crate) use writer::{FileSink, Sink};

use crate::vfs::FsError;
use std::fmt;

/// Why a read or write has failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IoError {
    /// The reader has closed its end.
    BrokenPipe,
    /// The data exceeds the limit for memory.
    TooLarge,
    /// An error of the file system.
    File(FsError),
}

impl fmt::Display for IoError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            IoError::BrokenPipe => f.write_str("Broken pipe"),
            IoError::TooLarge => f.write_str("Cannot allocate memory"),
            IoError::File(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for IoError {}

impl From<FsError> for IoError {
    fn from(error: FsError) -> Self {
        IoError::File(error)
    }
}
