//! Lists the files of a folder that may be published, without reading them.

use crate::Error;
use crate::private::{self, Reason};
use ignore::WalkBuilder;
use std::collections::BTreeMap;
use std::fs::Metadata;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};
use tutorial::notes::intake::{Kind, is_markdown};

/// As in a drop.
const FILES_MAX: usize = 10_000;

/// The files by their whole paths, which begin with the folder's name.
pub(crate) type Listing = BTreeMap<String, Listed>;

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
pub(crate) fn list(root: &Path) -> Result<Listing, Error> {
    // A `.gitignore` also counts in a folder that was downloaded without its repository.
    let is_in_repository = root.ancestors().any(|folder| folder.join(".git").exists());
    let mut walk = WalkBuilder::new(root);
    walk.ignore(false).require_git(is_in_repository).parents(is_in_repository).current_dir(root);
    walk.filter_entry(|entry| private::by_name(&entry.file_name().to_string_lossy()).is_none());

    let mut listing = Listing::new();
    let mut links = Vec::new();
    for entry in walk.build() {
        let (metadata, entry) = match entry.and_then(|entry| Ok((entry.metadata()?, entry))) {
            Ok(found) => found,
            // An editor has removed its temporary file.
            Err(error) if error.io_error().is_some_and(|error| error.kind() == std::io::ErrorKind::NotFound) => {
                continue;
            }
            Err(error) => return Err(Error::Listing(error)),
        };
        if metadata.is_symlink() {
            links.push(entry.into_path());
        } else if let Some(path) = whole_path(root, entry.path()).filter(|_| metadata.is_file()) {
            listing.insert(path, Listed::new(entry.path(), &metadata));
        }
        if listing.len() + links.len() > FILES_MAX {
            return Err(Error::TooManyFiles);
        }
    }

    for link in links {
        let alias = alias(root, &link, &listing);
        listing.extend(alias);
    }
    Ok(listing)
}

/// A symbolic link counts if it leads to a listed file of the same kind.
fn alias(root: &Path, link: &Path, listing: &Listing) -> Option<(String, Listed)> {
    let (path, target) = (whole_path(root, link)?, whole_path(root, &link.canonicalize().ok()?)?);
    let is_alike = Kind::of(&path) == Kind::of(&target) && is_markdown(&path) == is_markdown(&target);
    Some((path, listing.get(&target).filter(|_| is_alike)?.clone()))
}

/// `None` for a file elsewhere, or with a name that is not Unicode.
fn whole_path(root: &Path, file: &Path) -> Option<String> {
    let names = root.file_name().into_iter().chain(file.strip_prefix(root).ok()?);
    Some(names.map(|name| name.to_str()).collect::<Option<Vec<_>>>()?.join("/"))
}

/// Why a whole path that a note spells out is not listed; `None` if there is no such file.
pub(crate) fn why_unlisted(root: &Path, path: &str) -> Option<Reason> {
    let file = root.parent()?.join(path);
    let real = file.canonicalize().ok()?;

    if !file.starts_with(root) {
        return real.is_file().then_some(Reason::Outside);
    }
    let by_name = path.split('/').skip(1).find_map(private::by_name);
    if real != file {
        return by_name.or(Some(Reason::Link));
    }
    by_name.or(real.is_file().then_some(Reason::Ignored))
}
