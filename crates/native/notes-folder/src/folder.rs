//! Chooses and reads the files of a folder. It remembers them, so that reading it again only costs what has changed.

use crate::edition::Edition;
use crate::listing::{self, Listed, Listing};
use crate::private::{self, Reason};
use crate::{Error, Role};
use fnv1a::Fnv64;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tutorial::notes::Library;
use tutorial::notes::hosted::{FOLDER, Hosted, WRAPPED};
use tutorial::notes::intake::{self, File, Kind, is_markdown};
use tutorial::notes::references::{self, Reference, Used};

/// A folder of notes on this machine.
pub struct Folder {
    /// Its canonical path.
    root: PathBuf,
    name: String,
    role: Role,
    /// The whole paths of files to leave out.
    excluded: BTreeSet<String>,
    /// By whole path.
    known: BTreeMap<String, Known>,
}

/// A file that has been read.
struct Known {
    version: Listed,
    content: Content,
}

enum Content {
    Text {
        text: String,
        references: Vec<Reference>,
    },
    /// With its address below the site's base.
    Picture {
        address: String,
        bytes: Arc<[u8]>,
    },
    Withheld(Reason),
}

impl Folder {
    /// # Errors
    /// If there is no such folder.
    pub fn open(path: &Path, role: Role) -> Result<Self, Error> {
        let root = path.canonicalize().map_err(Error::at(path))?;
        let name = root.file_name().and_then(|name| name.to_str()).filter(|_| root.is_dir());
        let name = name.ok_or_else(|| Error::NotFolder(path.to_owned()))?.to_owned();
        Ok(Self { root, name, role, excluded: BTreeSet::new(), known: BTreeMap::new() })
    }

    /// Leaves out the files with these paths, which begin with the folder's name.
    pub fn without(self, paths: impl IntoIterator<Item = String>) -> Self {
        Self { excluded: paths.into_iter().collect(), ..self }
    }

    /// Reads the Markdown files, and the files that they use.
    ///
    /// # Errors
    /// If there are no notes, a file cannot be read, or they exceed the limits of a drop.
    pub fn read(&mut self) -> Result<Edition, Error> {
        self.read_listed(&self.list()?)
    }

    pub(crate) fn list(&self) -> Result<Listing, Error> {
        let mut listing = listing::list(&self.root)?;
        listing.retain(|path, _| !self.excluded.contains(path));
        Ok(listing)
    }

    pub(crate) fn read_listed(&mut self, listing: &Listing) -> Result<Edition, Error> {
        self.known.retain(|path, known| listing.get(path) == Some(&known.version));
        let mut left_out = BTreeMap::new();

        let notes = within_limits(listing, is_markdown, &mut left_out)?;
        if notes.is_empty() {
            return Err(Error::NoNotes(self.root.clone()));
        }
        self.load(&notes, listing)?;

        let used = self.used_by(&notes, listing);
        let chosen = within_limits(listing, |path| is_markdown(path) || used.contains(path), &mut left_out)?;
        self.load(&chosen, listing)?;

        for path in used.spelled.iter().filter(|path| !listing.contains_key(*path) && !self.excluded.contains(*path)) {
            let path = outermost_private(path);
            left_out.extend(listing::why_unlisted(&self.root, path).map(|reason| (path.to_owned(), reason)));
        }
        Ok(self.edition(chosen, left_out))
    }

    /// Reads the files that are not known yet. Finding the commands of hundreds of notes is worth several threads.
    fn load(&mut self, paths: &[String], listing: &Listing) -> Result<(), Error> {
        let missing: Vec<&String> = paths.iter().filter(|path| !self.known.contains_key(*path)).collect();
        let read_all = |paths: &[&String]| -> Result<Vec<(String, Known)>, Error> {
            paths.iter().map(|path| Ok(((*path).clone(), Known::read(path, &listing[*path])?))).collect()
        };

        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        std::thread::scope(|scope| {
            let shares = missing.chunks(missing.len().div_ceil(threads).max(1));
            let readers: Vec<_> = shares.map(|share| scope.spawn(move || read_all(share))).collect();
            for reader in readers {
                self.known.extend(reader.join().expect("any text is a page")?);
            }
            Ok(())
        })
    }

    fn used_by(&self, notes: &[String], listing: &Listing) -> Used {
        let library = Library::new(listing.keys().cloned());
        let mut used = Used::default();
        for note in notes {
            if let Content::Text { references, .. } = &self.known[note].content {
                used.add(note, references, &library);
            }
        }
        used
    }

    fn edition(&self, chosen: Vec<String>, mut left_out: BTreeMap<String, Reason>) -> Edition {
        let mut hosted = Hosted { name: self.name.clone(), role: self.role, ..Hosted::default() };
        let mut pictures = BTreeMap::new();
        for path in chosen {
            match &self.known[&path].content {
                Content::Text { text, .. } => _ = hosted.texts.insert(path, text.clone()),
                Content::Picture { address, bytes } => {
                    hosted.pictures.insert(path, address.clone());
                    pictures.insert(address.clone(), bytes.clone());
                }
                Content::Withheld(reason) => _ = left_out.insert(path, reason.clone()),
            }
        }
        Edition::new(hosted, pictures, left_out)
    }
}

/// The first folder in a whole path that its name keeps out, or else the path. One warning covers all files in it.
fn outermost_private(path: &str) -> &str {
    let mut ends = path.match_indices('/').map(|(end, _)| end).skip(1);
    let is_private = |end: &usize| path[..*end].rsplit('/').next().and_then(private::by_name).is_some();
    ends.find(is_private).map_or(path, |end| &path[..end])
}

/// The wanted paths that a drop would keep. The others go to `left_out`.
fn within_limits(
    listing: &Listing,
    is_wanted: impl Fn(&str) -> bool,
    left_out: &mut BTreeMap<String, Reason>,
) -> Result<Vec<String>, Error> {
    let wanted = listing.iter().filter(|(path, _)| is_wanted(path));
    let files: Vec<File> = wanted.map(|(path, listed)| File { path: path.clone(), size: listed.size }).collect();
    let kept = BTreeSet::from_iter(intake::select(&files).map_err(Error::Limit)?);

    let mut paths = Vec::new();
    for (index, file) in files.into_iter().enumerate() {
        if kept.contains(&index) {
            paths.push(file.path);
        } else {
            left_out.insert(file.path.clone(), Reason::Size(intake::why_left_out(&file)));
        }
    }
    Ok(paths)
}

impl Known {
    fn read(path: &str, version: &Listed) -> Result<Self, Error> {
        let bytes = std::fs::read(&version.source).map_err(Error::at(&version.source))?;
        let content = match Kind::of(path) {
            Some(Kind::Picture) => Content::picture(path, bytes),
            Some(Kind::Note | Kind::Manifest) => Content::text(path, intake::decode(&bytes)),
            None => {
                String::from_utf8(bytes).map_or(Content::Withheld(Reason::Binary), |text| Content::text(path, text))
            }
        };
        Ok(Self { version: version.clone(), content })
    }
}

impl Content {
    fn text(path: &str, text: String) -> Self {
        if is_markdown(path) {
            return Self::Text { references: references::of_note(path, &text), text };
        }
        private::by_content(&text).map_or(Self::Text { text, references: Vec::new() }, Self::Withheld)
    }

    /// The address is made from the content, so an open page notices when a picture changes.
    fn picture(path: &str, bytes: Vec<u8>) -> Self {
        let stem = format!("{FOLDER}pictures/{:016x}", Fnv64::of(&bytes));
        let ending = path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
        match (ending == "svg").then(|| intake::picture_address(path, &bytes)).flatten() {
            Some(data) => Self::Picture { address: stem + WRAPPED, bytes: data.into_bytes().into() },
            None => Self::Picture { address: format!("{stem}.{ending}"), bytes: bytes.into() },
        }
    }
}
