//! A learner's own notes: any Markdown, with its commands wherever they are written.
//!
//! An author's page follows the rules of [`crate::blocks`], because its commands run. Here a command is only put at the
//! prompt, so the search for commands is wider.

mod address;
#[cfg(test)]
mod book_tests;
pub mod checks;
mod commands;
pub mod comments;
mod components;
mod drills;
mod examples;
pub mod header;
pub mod hosted;
pub mod intake;
mod library;
mod manifests;
pub mod navigation;
pub mod order;
mod outdated;
mod outline;
mod paths;
mod programs;
pub mod references;
mod render;
mod spans;
#[cfg(test)]
mod tests;
mod title;
mod words;
mod workplace;

pub use crate::folder::resolve;
pub use address::{Address, anchor_in, heading_id};
pub use drills::drills_for;
pub use library::{Library, folded, folder_of, name_of};
pub use outdated::Outdated;
pub use outline::{Section, outline, passages};
pub use title::title;
pub use words::{is_among, placeholder};

use protocol::EtcdRelease;
use references::{Placed, Reference};
use std::collections::{BTreeMap, BTreeSet};
use workplace::Workplace;

/// The notes that show what the page does.
pub const EXAMPLE: &str = include_str!("example.md");
/// The attribute with which an `<img>` names its file in the [`Library`].
pub const PICTURE: &str = "data-picture";

/// The most bytes of a note that gets buttons. Finding the commands of a longer one would block the page for seconds.
const BUTTONS_MAX: usize = 512 << 10;

/// Gives the text of the file with a path, if it has one.
pub type Texts<'a> = &'a dyn Fn(&str) -> Option<&'a str>;

/// A file of notes, ready to be shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    pub title: String,
    /// The text below the title. A button has the index of its action in the attribute [`crate::scenario::ACTION`].
    pub html: String,
    pub actions: Vec<Action>,
    /// By the index of an action, the names of the dropped files and folders that it needs in the home directory.
    pub needs: BTreeMap<usize, BTreeSet<String>>,
    /// In reading order.
    pub commands: Vec<Command>,
    /// The first is that of the title.
    pub sections: Vec<Section>,
    /// Its links and pictures, in reading order.
    pub references: Vec<Placed<Reference>>,
    /// The templates of site generators in its prose.
    pub templates: Vec<Placed<String>>,
    /// Whether it is too long to have buttons.
    pub is_plain: bool,
    /// The files that its buttons save, or that its commands create.
    pub saved: BTreeSet<String>,
}

/// What a button does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Puts a command at the prompt.
    Put(String),
    /// Puts a command there that the note only names, with the arguments of an example, which are selected.
    PutExample { command: String, arguments: &'static str },
    /// Starts an etcd of this release, and puts the command at its prompt.
    PutOn(EtcdRelease, String),
    /// Runs a script that saves or applies a manifest.
    Run(String),
}

/// A command in the notes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// With all its lines, and without its prompt.
    pub text: String,
    /// Its first line in the file, from 1.
    pub line: usize,
    pub outdated: Option<Outdated>,
}

/// A note with Unix line endings. On a Mac, the key for `#` is often still down for the space of a heading, which then
/// does not break.
fn clean(text: &str) -> String {
    lesson::unix_text(text).replace("#\u{a0}", "# ")
}

impl Page {
    /// Reads the file with this path. Any text is a page.
    pub fn read(path: &str, text: &str, library: &Library) -> Self {
        Self::read_among(path, text, library, &|_| None)
    }

    /// The same for a page whose buttons can use the files that other notes save.
    pub fn read_among<'a>(path: &'a str, text: &str, library: &'a Library, texts: Texts<'a>) -> Self {
        let text = clean(text);
        let title = title::split(path, &text);
        let is_plain = text.len() > BUTTONS_MAX;
        let mut spans = spans::of_file(path, &title.body, title.first_line, !is_plain);
        let saved = if is_plain { BTreeSet::new() } else { manifests::name(&mut spans, path, library) };
        let workplace = Workplace::new(library, texts, path, saved);

        let page =
            Self { sections: outline::sections(&title.words, &spans), title: title.words, is_plain, ..Self::default() };
        render::page(path, &spans, page, library, workplace)
    }

    /// A sentence about its commands; `None` if it has none.
    pub fn summary(&self) -> Option<String> {
        let outdated = self.commands.iter().filter(|command| command.outdated.is_some()).count();
        Some(match (self.commands.len(), outdated) {
            (0, _) => return None,
            (1, 0) => "This page has 1 command.".to_owned(),
            (1, _) => "This page has 1 command, and it is outdated.".to_owned(),
            (all, 0) => format!("This page has {all} commands."),
            (all, 1) => format!("This page has {all} commands, and 1 is outdated."),
            (all, _) => format!("This page has {all} commands, and {outdated} are outdated."),
        })
    }
}
