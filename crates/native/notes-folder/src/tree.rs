//! A folder's files as a command sees them, including those that stay out, so that a warning can name them.

use crate::listing::Listing;
use crate::private::Reason;
use globset::GlobBuilder;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use tutorial::notes::intake::{self, NOTE_MAX};
use tutorial::notes::{folder_of, name_of};

/// All its paths are whole ones, which begin with the folder's name.
pub(crate) struct Tree<'a> {
    /// The canonical path of the folder.
    root: &'a Path,
    top: &'a str,
    listing: &'a Listing,
    /// The folders with listed files.
    folders: BTreeSet<&'a str>,
    /// Those folders and the listed files, by their names.
    by_name: BTreeMap<&'a str, Vec<&'a str>>,
}

/// The entries of a map below a folder.
fn below<'a, T>(map: &'a BTreeMap<String, T>, folder: &str) -> impl Iterator<Item = (&'a String, &'a T)> + use<'a, T> {
    // In ASCII, the digit follows the slash.
    map.range(format!("{folder}/")..format!("{folder}0"))
}

impl<'a> Tree<'a> {
    pub fn new(root: &'a Path, top: &'a str, listing: &'a Listing) -> Self {
        let mut folders = BTreeSet::from([top]);
        for path in listing.files.keys() {
            folders.extend(path.match_indices('/').map(|(end, _)| &path[..end]));
        }

        let mut by_name: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for path in listing.files.keys().map(String::as_str).chain(folders.iter().copied()) {
            by_name.entry(name_of(path)).or_default().push(path);
        }
        Self { root, top, listing, folders, by_name }
    }

    pub fn top(&self) -> &'a str {
        self.top
    }

    pub fn contains(&self, path: &str) -> bool {
        path == self.top || self.is_below_top(path)
    }

    pub fn is_below_top(&self, path: &str) -> bool {
        path.strip_prefix(self.top).is_some_and(|rest| rest.starts_with('/'))
    }

    /// Whether the disk has something at a path, even if that stays out.
    pub fn exists(&self, path: &str) -> bool {
        self.listing.files.contains_key(path) || self.root.with_file_name(path).symlink_metadata().is_ok()
    }

    /// Whether a path is a folder of the notes, of which at least the names of the entries are known.
    pub fn is_folder(&self, path: &str) -> bool {
        self.folders.contains(path) || below(&self.listing.withheld, path).next().is_some()
    }

    /// The listed files and folders with this name.
    pub fn namesakes(&self, name: &str) -> Vec<String> {
        self.by_name.get(name).into_iter().flatten().map(|path| (*path).to_owned()).collect()
    }

    /// The files at any depth below a folder, and the folders there that stay out whole. Hidden ones do not count,
    /// because nobody expects them in a site.
    pub fn files_below(&self, folder: &str) -> Vec<String> {
        let withheld = below(&self.listing.withheld, folder).filter(|(_, reason)| **reason != Reason::Hidden);
        let listed = below(&self.listing.files, folder).map(|(path, _)| path);
        listed.chain(withheld.map(|(path, _)| path)).cloned().collect()
    }

    /// The files directly in a folder.
    pub fn files_in(&self, folder: &str) -> Vec<String> {
        let mut files = self.files_below(folder);
        files.retain(|path| folder_of(path) == folder && !self.is_withheld_folder(path));
        files
    }

    /// The files in a folder whose paths pass a test. A recursive search also has the folders that it cannot look into.
    pub fn manifests_in(&self, folder: &str, is_recursive: bool, is_manifest: fn(&str) -> bool) -> Vec<String> {
        let mut files = if is_recursive { self.files_below(folder) } else { self.files_in(folder) };
        files.retain(|path| is_manifest(path) || self.is_withheld_folder(path));
        files
    }

    fn is_withheld_folder(&self, path: &str) -> bool {
        self.listing.withheld.contains_key(path) && self.root.with_file_name(path).is_dir()
    }

    /// The files and folders that a shell's pattern for whole paths matches.
    pub fn matching(&self, pattern: &str) -> Vec<String> {
        let Some(wildcard) = pattern.find(['*', '?', '[', '{']) else { return Vec::new() };
        let start = folder_of(&pattern[..wildcard]);
        // Without `globstar`, a shell takes `**` for `*`.
        let glob = GlobBuilder::new(&pattern[start.len()..].replace("**", "*")).literal_separator(true).build();
        let Ok(glob) = glob.map(|glob| glob.compile_matcher()) else { return Vec::new() };

        let mut paths = self.files_below(start);
        let folders = self.folders.iter().filter(|path| path.strip_prefix(start).is_some_and(|it| it.starts_with('/')));
        paths.extend(folders.map(|path| (*path).to_owned()));
        paths.retain(|path| glob.is_match(&path[start.len()..]));
        paths
    }

    /// The text of a listed file; `None` if it is too large or cannot be read. Publishing that file reports the reason.
    pub fn text(&self, path: &str) -> Option<String> {
        let listed = self.listing.files.get(path).filter(|listed| listed.size <= NOTE_MAX)?;
        Some(lesson::unix_text(&intake::decode(&std::fs::read(&listed.source).ok()?)))
    }

    /// The text of a hidden file with a tool's rules, which is empty if there is none.
    pub fn rules(&self, path: &str) -> String {
        crate::git::read_rules(&self.root.with_file_name(path))
    }
}
