//! Lists the files of a folder that may be published, without reading them.

use crate::Error;
use crate::git::{Rules, UserFiles};
use crate::private::{self, Reason};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::Metadata;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};
use tutorial::notes::intake::{Kind, is_markdown};

/// As in a drop.
const FILES_MAX: usize = 10_000;
/// The folder in which Jekyll keeps drafts.
const DRAFTS: &str = "_drafts";

/// The entries of a folder by their whole paths, which begin with the folder's name.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Listing {
    pub files: BTreeMap<String, Listed>,
    /// The files and folders that stay out, whatever is in them.
    pub withheld: BTreeMap<String, Reason>,
    /// The paths on the disk of the entries whose names are not Unicode.
    pub unnamed: BTreeSet<String>,
}

/// A version of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Listed {
    /// The file to read, which is never a link.
    pub source: PathBuf,
    /// In bytes.
    pub size: u64,
    modified: Option<Duration>,
}

impl Listed {
    fn new(source: &Path, metadata: &Metadata) -> Self {
        let modified = metadata.modified().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        Self { source: source.to_owned(), size: metadata.len(), modified }
    }
}

/// Lists a folder, given its canonical path.
///
/// # Errors
/// If it has too many files, or a part of it cannot be read.
pub(crate) fn list(root: &Path, user: &UserFiles) -> Result<Listing, Error> {
    let mut listing = Listing::default();
    let mut links = Vec::new();
    let mut waiting = vec![(root.to_owned(), Rules::of(root, user))];

    while let Some((folder, rules)) = waiting.pop() {
        for (entry, metadata) in entries(&folder)? {
            let Some(path) = whole_path(root, &entry) else {
                listing.unnamed.insert(entry.to_string_lossy().into_owned());
                continue;
            };
            let by_name = private::by_name(tutorial::notes::name_of(&path));

            if let Some(reason) = by_name {
                listing.withheld.insert(path, reason);
            } else if rules.ignore(&entry, metadata.is_dir()) {
                listing.withheld.insert(path, Reason::Ignored);
            } else if metadata.is_dir() {
                let rules = rules.entering(&entry, user);
                waiting.push((entry, rules));
            } else if path.split('/').skip(1).any(|name| name.eq_ignore_ascii_case(DRAFTS)) {
                listing.withheld.insert(path, Reason::Draft);
            } else if metadata.is_symlink() {
                links.push((path, entry));
            } else if metadata.is_file() {
                listing.files.insert(path, Listed::new(&entry, &metadata));
            }
        }
        if listing.files.len() + links.len() > FILES_MAX {
            return Err(Error::TooManyFiles);
        }
    }

    for (path, link) in links {
        match alias(root, &path, &link, &listing) {
            Some(target) => _ = listing.files.insert(path, target),
            None => _ = listing.withheld.insert(path, Reason::Link),
        }
    }
    Ok(listing)
}

/// The entries of a folder, without following links.
fn entries(folder: &Path) -> Result<Vec<(PathBuf, Metadata)>, Error> {
    let mut all = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(Error::at(folder))? {
        let entry = entry.map_err(Error::at(folder))?;
        match entry.metadata() {
            Ok(metadata) => all.push((entry.path(), metadata)),
            // An editor has removed its temporary file.
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(Error::File(entry.path(), error)),
        }
    }
    Ok(all)
}

/// A symbolic link counts if it leads to a listed file of the same kind.
fn alias(root: &Path, path: &str, link: &Path, listing: &Listing) -> Option<Listed> {
    let target = whole_path(root, &link.canonicalize().ok()?)?;
    let is_alike = Kind::of(path) == Kind::of(&target) && is_markdown(path) == is_markdown(&target);
    listing.files.get(&target).filter(|_| is_alike).cloned()
}

/// `None` for a file elsewhere, or with a name that is not Unicode.
fn whole_path(root: &Path, file: &Path) -> Option<String> {
    let names = root.file_name().into_iter().chain(file.strip_prefix(root).ok()?);
    Some(names.map(|name| name.to_str()).collect::<Option<Vec<_>>>()?.join("/"))
}

impl Listing {
    /// What stays out instead of a whole path that a note spells out, and why: the path itself, or a folder around it,
    /// for which one warning is enough. `None` if there is no such file, or if it is listed.
    pub fn why_unlisted(&self, root: &Path, path: &str) -> Option<(String, Reason)> {
        let file = root.with_file_name(path);
        if !file.starts_with(root) {
            return file.is_file().then(|| (path.to_owned(), Reason::Outside));
        }

        let mut ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        let (withheld, reason) = ends.find_map(|end| self.withheld.get_key_value(&path[..end]))?;
        file.exists().then(|| (withheld.clone(), reason.clone()))
    }
}
