//! Serves or publishes a folder of Markdown as part of the site.
//!
//! A [`Folder`] reads the disk, and decides which files count. The result is an [`Edition`], which [`Served`] gives to a
//! server and [`Edition::publish`] writes into a built site, so both have the same files.

#![forbid(unsafe_code)]

mod commands;
mod edition;
mod folder;
mod git;
mod keys;
mod listing;
mod pages;
mod private;
mod served;
#[cfg(test)]
mod tests;
mod tree;

pub use edition::Edition;
pub use folder::Folder;
pub use served::Served;
pub use tutorial::notes::hosted::{Role, TEXTS};

use std::fmt;
use std::path::{Path, PathBuf};
use tutorial::notes::intake::Refusal;

const KEY_ADVICE: &str = "remove it, or if it protects nothing, add `example-keys: true` to the note's header";

/// The place of a complete private key in a note.
#[derive(Clone, Debug)]
pub struct KeyPlace {
    note: String,
    /// From 1.
    line: usize,
}

impl fmt::Display for KeyPlace {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}:{}", self.note.escape_debug(), self.line)
    }
}

/// Why a folder cannot be served or published.
#[derive(Debug)]
pub enum Error {
    /// The file system's reason, for a path.
    File(PathBuf, std::io::Error),
    NotFolder(PathBuf),
    NoNotes(PathBuf),
    TooManyFiles,
    Limit(Refusal),
    /// Notes that would be published have private keys.
    PrivateKeys(Vec<KeyPlace>),
    /// The site's pages lack the places for a note.
    OtherRelease,
}

impl Error {
    fn at(path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        move |error| Self::File(path.to_owned(), error)
    }
}

impl fmt::Display for Error {
    /// The end of a sentence.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path, error) => write!(out, "{}: {error}", path.display()),
            Self::NotFolder(path) => {
                write!(out, "{} is not a folder, so name the folder with your notes", path.display())
            }
            Self::NoNotes(path) => {
                write!(
                    out,
                    "{} has no Markdown files, apart from any that are drafts, hidden, or ignored by git",
                    path.display()
                )
            }
            Self::TooManyFiles => {
                write!(out, "the folder has more than 10,000 files, so name the one with only your notes")
            }
            Self::Limit(refusal) => write!(out, "{refusal}"),
            Self::PrivateKeys(places) => {
                let places: Vec<String> = places.iter().map(KeyPlace::to_string).collect();
                write!(out, "there is a private key at {}: {KEY_ADVICE}", places.join(", "))
            }
            Self::OtherRelease => write!(out, "the site was built by another release of Kubarium"),
        }
    }
}

impl std::error::Error for Error {}
