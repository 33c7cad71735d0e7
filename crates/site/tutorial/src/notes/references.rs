//! The places in a note that may name a file. `notes-folder` decides from them which files are published.

use super::library::link_target;
use super::{Library, Page};
use crate::statement::Statement;
use std::collections::BTreeSet;

/// A link or a picture, as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reference {
    Link(String),
    /// A `[[link]]`.
    Name(String),
    Picture(String),
}

/// Something in a note, and where it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placed<T> {
    pub target: T,
    /// From 1.
    pub line: usize,
}

/// All that may name a file in one note. Reading a note is slow and finding its files is quick, so these are kept.
#[derive(Clone, Debug, Default)]
pub struct References {
    pub links: Vec<Placed<Reference>>,
    /// These may stand for links and pictures, too.
    pub templates: Vec<Placed<String>>,
    /// In reading order.
    pub commands: Vec<String>,
    /// The files that it saves or creates itself, if the folder lacks them.
    pub saved: BTreeSet<String>,
}

impl References {
    pub fn of_note(path: &str, text: &str) -> Self {
        let Page { references, commands, saved, templates, .. } = Page::read(path, text, &Library::default());
        Self {
            links: references,
            commands: commands.into_iter().map(|command| command.text).collect(),
            saved,
            templates,
        }
    }
}

impl Reference {
    /// The file that the page of a note shows or links to for this reference.
    pub fn found<'a>(&self, note: &str, library: &'a Library) -> Option<&'a str> {
        match self {
            Self::Link(address) => library.linked(note, address),
            Self::Name(name) => library.named(note, name),
            Self::Picture(address) => library.picture(note, address),
        }
    }

    /// The whole path that it spells out in a note, whether or not there is such a file.
    pub fn spelled(&self, note: &str) -> Option<String> {
        match self {
            Self::Link(address) | Self::Picture(address) => link_target(note, address),
            Self::Name(_) => None,
        }
    }
}

/// The words of each simple command in a command or a script, with their quotes. A subshell is one word.
pub fn simple_commands(script: &str) -> Vec<Vec<String>> {
    Statement::of(script).into_simple()
}
