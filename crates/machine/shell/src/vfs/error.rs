//! Errors of the file system, with the messages of the C library.

use std::fmt;

/// The reason why a file operation failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FsError {
    NotFound,
    NotADirectory,
    IsADirectory,
    Exists,
    NotEmpty,
    /// The size limit or the file limit is reached.
    NoSpace,
    /// Too many levels of symbolic links.
    Loop,
    Denied,
    /// It belongs to another user.
    NotPermitted,
    NameTooLong,
    Invalid,
    ReadOnly,
    /// The content of the file is not stored: see [`Vfs::allocate`](super::Vfs::allocate).
    TooLarge,
    /// The process has exceeded its budget, and is about to be killed.
    Interrupted,
}

impl fmt::Display for FsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            FsError::NotFound => "No such file or directory",
            FsError::NotADirectory => "Not a directory",
            FsError::IsADirectory => "Is a directory",
            FsError::Exists => "File exists",
            FsError::NotEmpty => "Directory not empty",
            FsError::NoSpace => "No space left on device",
            FsError::Loop => "Too many levels of symbolic links",
            FsError::Denied => "Permission denied",
            FsError::NotPermitted => "Operation not permitted",
            FsError::NameTooLong => "File name too long",
            FsError::Invalid => "Invalid argument",
            FsError::ReadOnly => "Read-only file system",
            FsError::TooLarge => "File too large",
            FsError::Interrupted => "Interrupted system call",
        })
    }
}

impl std::error::Error for FsError {}
