//! The files that a note uses. Reading a note is slow and finding its files is quick, so the two steps are separate.

use super::library::{folder_of, link_target};
use super::paths::mentions;
use super::workplace::Workplace;
use super::{Library, Page};
use crate::folder::resolve;
use std::collections::BTreeSet;

/// A place in a note that may name a file, as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reference {
    Link(String),
    /// A `[[link]]`.
    Name(String),
    Picture(String),
    Command(String),
}

/// What the references of notes lead to. All are whole paths.
#[derive(Debug, Default)]
pub struct Used {
    /// The files of the library that they name. A folder among these stands for none of its files.
    pub files: BTreeSet<String>,
    /// The folders, or files, that a command reads whole.
    pub trees: BTreeSet<String>,
    /// The paths that they spell out, seen from their notes. These need not exist.
    pub spelled: BTreeSet<String>,
}

/// The references of the note with this path.
pub fn of_note(path: &str, text: &str) -> Vec<Reference> {
    Page::read(path, text, &Library::default()).references
}

impl Used {
    /// Follows the references of a note in the same way as its page does.
    pub fn add(&mut self, note: &str, references: &[Reference], library: &Library) {
        let mut workplace = Workplace::new(library, note, BTreeSet::new());
        for reference in references {
            match reference {
                Reference::Link(address) => {
                    self.files.extend(library.linked(note, address).map(str::to_owned));
                    // A script has no page, so the library has no link to it.
                    self.files.extend(link_target(note, address));
                    self.spelled.extend(link_target(note, address));
                }
                Reference::Name(name) => self.files.extend(library.named(note, name).map(str::to_owned)),
                Reference::Picture(address) => {
                    self.files.extend(library.picture(note, address).map(str::to_owned));
                    self.spelled.extend(link_target(note, address));
                }
                Reference::Command(command) => self.add_command(note, command, &mut workplace),
            }
        }
    }

    fn add_command(&mut self, note: &str, command: &str, workplace: &mut Workplace) {
        let folder = format!("{}/", workplace.here().unwrap_or(folder_of(note)));
        self.spelled.extend(mentions(command).iter().filter_map(|mention| resolve(&folder, &mention.path).ok()));

        for named in workplace.locate(command).named {
            let set = if named.is_read_whole { &mut self.trees } else { &mut self.files };
            set.insert(named.path);
        }
    }

    /// Whether a note uses the file with this path.
    pub fn contains(&self, path: &str) -> bool {
        let mut ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        self.files.contains(path) || ends.any(|end| self.trees.contains(&path[..end]))
    }
}
