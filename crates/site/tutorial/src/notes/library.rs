//! The paths of all files of the notes: where a link leads, and what a folder contains.

use super::address::{Address, decoded, encoded, heading_id};
use super::intake::{self, Kind};
use super::order::{self, Entry, MKDOCS, MkDocs};
use super::{Texts, hosted};
use crate::folder::resolve;
use std::collections::{BTreeMap, BTreeSet};
use unicode_normalization::UnicodeNormalization;

/// The files of a learner's notes. A path begins with the name of what was dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Library {
    /// The notes in reading order.
    notes: Vec<String>,
    /// The table of contents of each dropped file or folder, by its name.
    contents: BTreeMap<String, Vec<Entry>>,
    /// All files.
    files: BTreeSet<String>,
    /// Each note, manifest, picture and folder by its [`folded`] path.
    by_path: BTreeMap<String, String>,
    /// The files by their [`folded`] names.
    by_name: BTreeMap<String, Vec<String>>,
    /// The files and folders that the home directory gets, by their [`folded`] names.
    copied: BTreeMap<String, BTreeSet<String>>,
    /// The slug of each page by its path, if these notes belong to the site.
    slugs: BTreeMap<String, String>,
}

/// The form in which paths are compared. Windows and macOS ignore the case, and macOS stores `ü` as `u` with a mark.
pub fn folded(path: &str) -> String {
    path.to_lowercase().nfd().collect()
}

pub fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

pub fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

pub(super) fn top_of(path: &str) -> &str {
    path.split('/').next().unwrap_or(path)
}

/// Whether a path is a folder itself, or below it.
pub(super) fn is_within(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// How many names two paths have in common before they part.
fn shared<'a>(one: impl Iterator<Item = &'a str>, other: impl Iterator<Item = &'a str>) -> usize {
    one.zip(other).take_while(|(one, other)| one == other).count()
}

/// Whether the note `from` may use a file. Those of another dropped folder do not count.
fn is_related(path: &str, from: &str) -> bool {
    top_of(path) == top_of(from) || !from.contains('/')
}

/// Whether an address leads to another computer, by any scheme or by that of the page. `file:///` names no host.
fn names_a_host(address: &str) -> bool {
    let after_scheme = address.split_once(':').map_or(address, |(_, rest)| rest);
    address.starts_with("//") || after_scheme.starts_with("//") && !after_scheme.starts_with("///")
}

/// The path that a relative link in the file `from` spells out, whether or not there is such a file.
pub(super) fn link_target(from: &str, link: &str) -> Option<String> {
    let link = decoded(link).replace('\\', "/");
    match link.strip_prefix('/') {
        Some(below_top) => resolve(&format!("{}/", top_of(from)), below_top).ok(),
        None => resolve(from, &link).ok(),
    }
}

/// Sorts `2` before `10`, a folder's README before its other files, and those before its folders.
fn reading_order(path: &str) -> (Vec<String>, bool, String) {
    let padded = |name: &str| {
        let name = name.to_lowercase();
        let runs = name.as_bytes().chunk_by(|one, other| one.is_ascii_digit() == other.is_ascii_digit());
        let run = |run: &[u8]| {
            let text = String::from_utf8_lossy(run);
            if run[0].is_ascii_digit() { format!("{text:0>10}") } else { text.into_owned() }
        };
        runs.map(run).collect::<String>()
    };

    let name = padded(name_of(path));
    (folder_of(path).split('/').map(padded).collect(), !name.starts_with("readme."), name)
}

impl Library {
    pub fn new(paths: impl IntoIterator<Item = String>) -> Self {
        let mut library = Self::default();
        let paths = Vec::from_iter(paths);
        for path in intake::copied(&paths) {
            for end in path.match_indices('/').map(|(end, _)| end).chain([path.len()]) {
                library.copied.entry(folded(name_of(&path[..end]))).or_default().insert(path[..end].to_owned());
            }
        }

        library.files.extend(paths.iter().cloned());
        for path in paths.into_iter().filter(|path| Kind::of(path).is_some()) {
            library.by_name.entry(folded(name_of(&path))).or_default().push(path.clone());
            library.by_path.insert(folded(&path), path.clone());
            if Kind::of(&path) != Some(Kind::Note) {
                continue;
            }

            for (end, _) in path.match_indices('/') {
                library.by_path.insert(folded(&path[..end]), path[..end].to_owned());
            }
            library.notes.push(path);
        }

        library.notes.sort_by_cached_key(|path| reading_order(path));
        library
    }

    /// The files of the folder that belongs to the site. Each note, manifest and folder in it has an address of its own,
    /// which does not depend on the author's order.
    pub(super) fn hosted(paths: impl IntoIterator<Item = String>) -> Self {
        let mut library = Self::new(paths);
        let others = library.by_path.values().filter(|path| matches!(Kind::of(path), None | Some(Kind::Manifest)));
        library.slugs = hosted::slugs(library.notes.iter().chain(others));
        library
    }

    /// Gives each dropped file or folder its table of contents, and puts the notes into that order.
    #[must_use]
    pub fn in_authors_order(self, texts: Texts) -> Self {
        let tops: BTreeSet<&str> = self.notes.iter().map(|path| top_of(path)).collect();
        let mut contents = BTreeMap::new();
        for top in tops {
            let settings = MKDOCS.iter().find_map(|name| texts(&format!("{top}/{name}")));
            let mkdocs = settings.map(|text| MkDocs { text, folder: top });
            contents.insert(top.to_owned(), order::of(&self, top, texts, mkdocs));
        }
        self.with_contents(contents)
    }

    pub(super) fn with_contents(self, contents: BTreeMap<String, Vec<Entry>>) -> Self {
        let notes = contents.values().flatten().flat_map(Entry::notes).map(str::to_owned).collect();
        Self { notes, contents, ..self }
    }

    pub(super) fn has_file(&self, path: &str) -> bool {
        self.files.contains(path)
    }

    /// The paths of all notes, in reading order.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// The slug of each hosted page, by its path.
    pub fn slugs(&self) -> &BTreeMap<String, String> {
        &self.slugs
    }

    /// The path of the hosted page with this slug.
    pub fn path_of(&self, slug: &str) -> Option<&str> {
        self.slugs.iter().find(|(_, own)| *own == slug).map(|(path, _)| path.as_str())
    }

    /// The address of a file or a folder below the site's base, at a heading unless `anchor` is empty. It needs no
    /// escaping in HTML.
    pub fn href(&self, path: &str, anchor: &str) -> String {
        match self.slugs.get(path) {
            Some(slug) if anchor.is_empty() => format!("{}{slug}", hosted::FOLDER),
            Some(slug) => format!("{}{slug}#{}", hosted::FOLDER, encoded(&heading_id(anchor))),
            None => Address::Path { path: path.to_owned(), anchor: anchor.to_owned() }.href(),
        }
    }

    /// The notes in a folder and below it, in reading order. Empty if there is no such folder.
    pub fn notes_in(&self, folder: &str) -> Vec<&str> {
        self.notes.iter().map(String::as_str).filter(|note| is_within(note, folder)).collect()
    }

    /// The table of contents of a dropped file or folder, once the library is [ordered](Self::in_authors_order).
    pub fn contents(&self, top: &str) -> &[Entry] {
        self.contents.get(top).map_or(&[], Vec::as_slice)
    }

    /// The notes before and after one, in the folder with which it was dropped.
    pub fn neighbors(&self, path: &str) -> [Option<&str>; 2] {
        let Some(at) = self.notes.iter().position(|other| other == path) else { return [None; 2] };
        let note = |at: Option<usize>| self.notes.get(at?).filter(|other| top_of(other) == top_of(path));
        [at.checked_sub(1), Some(at + 1)].map(|at| note(at).map(String::as_str))
    }

    /// The note, manifest or folder to which a relative link in the file `from` leads.
    pub(super) fn linked(&self, from: &str, link: &str) -> Option<&str> {
        self.at(from, link).filter(|path| !intake::is_picture(path))
    }

    /// The note to which it leads. A link to a folder means that folder's index.
    pub(super) fn linked_note(&self, from: &str, link: &str) -> Option<&str> {
        let link = link.split('#').next().filter(|file| !file.is_empty())?;
        let candidates = ["", "/README.md", "/index.md", "/_index.md"].map(|index| format!("{link}{index}"));
        candidates.iter().filter_map(|link| self.at(from, link)).find(|path| Kind::of(path) == Some(Kind::Note))
    }

    /// The same for a `[[link]]`, which needs no more than the name of a note.
    pub(super) fn named(&self, from: &str, name: &str) -> Option<&str> {
        self.linked(from, name).or_else(|| self.nearest(from, &format!("{name}.md")).or(self.nearest(from, name)))
    }

    /// The picture with this address. Editors move pictures without changing the notes, so its name is enough.
    pub(super) fn picture(&self, from: &str, address: &str) -> Option<&str> {
        let address = address.split(['?', '#']).next().unwrap_or(address);
        self.at(from, address).or_else(|| self.nearest(from, address)).filter(|path| intake::is_picture(path))
    }

    fn at(&self, from: &str, link: &str) -> Option<&str> {
        let spelled = link_target(from, link)?;
        let exact = self.files.get(&format!("{spelled}.md")).or(self.files.get(&spelled));
        let path = folded(&spelled);
        let alike = || self.by_path.get(&format!("{path}.md")).or(self.by_path.get(&path));
        exact.filter(|file| Kind::of(file).is_some()).or_else(alike).map(String::as_str)
    }

    /// The file with the name in a link that is closest to `from`.
    fn nearest(&self, from: &str, link: &str) -> Option<&str> {
        if names_a_host(link) {
            return None;
        }
        let name = folded(name_of(&decoded(link).replace('\\', "/")));
        let related = self.by_name.get(&name)?.iter().filter(|path| is_related(path, from));
        related.max_by_key(|path| shared(path.split('/'), from.split('/'))).map(String::as_str)
    }

    /// The copied file or folder to which a relative path leads, for a shell in this folder. Of a pattern, only the
    /// folder counts.
    pub(super) fn on_machine(&self, folder: &str, path: &str) -> Option<String> {
        let path = path.split_once('*').map_or(path, |(start, _)| folder_of(start));
        let whole = resolve(format!("{folder}/").trim_start_matches('/'), path).ok()?;
        self.copied.get(&folded(name_of(&whole)))?.contains(&whole).then_some(whole)
    }

    /// The copied file or folder whose path ends most like this one; `None` if several do so equally.
    pub(super) fn only_namesake(&self, from: &str, path: &str) -> Option<&str> {
        let path = path.trim_end_matches('/');
        let likeness = |found: &&String| shared(found.rsplit('/'), path.rsplit('/'));

        let related = self.copied.get(&folded(name_of(path)))?.iter().filter(|found| is_related(found, from));
        let most = related.clone().map(|found| likeness(&found)).max()?;
        let mut best = related.filter(|found| likeness(found) == most);
        best.next().filter(|_| best.next().is_none()).map(String::as_str)
    }
}
