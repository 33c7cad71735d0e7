//! Chooses and reads the files of a folder. It remembers them, so that reading it again only costs what has changed.

use crate::commands::{Lack, Reads};
use crate::edition::{Edition, Omissions};
use crate::git::UserFiles;
use crate::listing::{self, Listed, Listing};
use crate::private::{self, Reason};
use crate::tree::Tree;
use crate::{Error, KeyPlace, Role, keys};
use fnv1a::Fnv64;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tutorial::notes::comments::without_comments;
use tutorial::notes::header::Header;
use tutorial::notes::hosted::{FOLDER, Hosted, WRAPPED};
use tutorial::notes::intake::{self, File, Kind, is_markdown};
use tutorial::notes::order::{MKDOCS, MkDocs};
use tutorial::notes::references::References;
use tutorial::notes::{Library, checks};

/// A folder of notes on this machine.
pub struct Folder {
    /// Its canonical path.
    root: PathBuf,
    name: String,
    role: Role,
    pub(crate) git: UserFiles,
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
    Note {
        /// Without its comments.
        text: String,
        references: References,
        /// The lines of the private keys that it does not declare as examples.
        key_lines: Vec<usize>,
    },
    Text(String),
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
        let git = UserFiles::from_environment();
        Ok(Self { root, name, role, git, excluded: BTreeSet::new(), known: BTreeMap::new() })
    }

    /// Leaves out the files with these paths, which begin with the folder's name.
    pub fn without(self, paths: impl IntoIterator<Item = String>) -> Self {
        Self { excluded: paths.into_iter().collect(), ..self }
    }

    /// Reads the Markdown files, and the files that they use.
    ///
    /// # Errors
    /// If there are no notes, a file cannot be read, they exceed the limits of a drop, or a note has a private key.
    pub fn read(&mut self) -> Result<Edition, Error> {
        let edition = self.read_listed(&self.list()?)?;
        match &edition.omissions.keys[..] {
            [] => Ok(edition),
            places => Err(Error::PrivateKeys(places.to_vec())),
        }
    }

    pub(crate) fn list(&self) -> Result<Listing, Error> {
        let mut listing = listing::list(&self.root, &self.git)?;
        listing.files.retain(|path, _| !self.excluded.contains(path));
        Ok(listing)
    }

    pub(crate) fn read_listed(&mut self, listing: &Listing) -> Result<Edition, Error> {
        self.known.retain(|path, known| listing.files.get(path) == Some(&known.version));
        let mut omissions = Omissions::default();

        let markdown = within_limits(listing, is_markdown, &mut omissions.left_out)?;
        self.load(&markdown, listing)?;
        let is_draft = |path: &String| matches!(self.known[path].content, Content::Withheld(Reason::Draft));
        let (drafts, notes): (BTreeSet<String>, BTreeSet<String>) = markdown.into_iter().partition(is_draft);
        if notes.is_empty() {
            return Err(Error::NoNotes(self.root.clone()));
        }

        let Reads { files: used, lacks } = self.used_by(&notes, listing);
        let chosen =
            within_limits(listing, |path| notes.contains(path) || used.contains(path), &mut omissions.left_out)?;
        self.load(&chosen, listing)?;

        let in_drafts = listing.withheld.iter().filter(|(path, reason)| **reason == Reason::Draft && is_markdown(path));
        omissions.drafts = in_drafts.map(|(path, _)| path.clone()).chain(drafts).collect();
        omissions.left_out.extend(used.iter().filter_map(|path| listing.why_unlisted(&self.root, path)));
        omissions.unnamed = listing.unnamed.iter().cloned().collect();
        omissions.lacks = still_lacking(lacks, &used, &Tree::new(&self.root, &self.name, listing));
        Ok(self.edition(chosen, omissions, listing))
    }

    /// Reads the files that are not known yet. Finding the commands of hundreds of notes is worth several threads.
    fn load(&mut self, paths: &[String], listing: &Listing) -> Result<(), Error> {
        let missing: Vec<&String> = paths.iter().filter(|path| !self.known.contains_key(*path)).collect();
        let read_all = |paths: &[&String]| -> Result<Vec<(String, Known)>, Error> {
            paths.iter().map(|path| Ok(((*path).clone(), Known::read(path, &listing.files[*path])?))).collect()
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

    /// The paths that notes show, link to or read, and what their commands lack.
    fn used_by(&self, notes: &BTreeSet<String>, listing: &Listing) -> Reads {
        let library = Library::new(listing.files.keys().cloned());
        let tree = Tree::new(&self.root, &self.name, listing);
        let mut reads = Reads::default();
        for note in notes {
            let Content::Note { references, .. } = &self.known[note].content else { continue };
            for link in &references.links {
                reads.files.extend(link.target.found(note, &library).map(str::to_owned));
                // A script has no page, so the library has no link to it.
                reads.files.extend(link.target.spelled(note));
            }
            reads.add(note, references, &tree);
        }
        reads
    }

    fn edition(&self, chosen: Vec<String>, mut omissions: Omissions, listing: &Listing) -> Edition {
        let library = Library::new(listing.files.keys().cloned());
        let mut hosted = Hosted { name: self.name.clone(), role: self.role, ..Hosted::default() };
        let mut pictures = BTreeMap::new();
        for path in chosen {
            match &self.known[&path].content {
                Content::Note { text, key_lines, references } => {
                    omissions.flaws.extend(checks::of_note(&path, text, references, &library));
                    omissions.keys.extend(key_lines.iter().map(|line| KeyPlace { note: path.clone(), line: *line }));
                    hosted.texts.insert(path, text.clone());
                }
                Content::Text(text) => _ = hosted.texts.insert(path, text.clone()),
                Content::Picture { address, bytes } => {
                    hosted.pictures.insert(path, address.clone());
                    pictures.insert(address.clone(), bytes.clone());
                }
                Content::Withheld(reason) => _ = omissions.left_out.insert(path, reason.clone()),
            }
        }
        let settings = self.mkdocs_settings();
        hosted.order(settings.as_ref().map(|(text, folder)| MkDocs { text, folder }));
        Edition::new(hosted, pictures, omissions)
    }

    /// The settings of MkDocs in the folder or beside it, with the whole path of their own folder.
    fn mkdocs_settings(&self) -> Option<(String, &str)> {
        let places = [(Some(self.root.as_path()), self.name.as_str()), (self.root.parent(), "")];
        places.into_iter().find_map(|(on_disk, folder)| {
            let mut texts = MKDOCS.iter().filter_map(|name| Some(crate::git::read_rules(&on_disk?.join(name))));
            Some((texts.find(|text| !text.is_empty())?, folder))
        })
    }
}

/// Removes the paths that are published after all, because something else uses them.
fn still_lacking(mut lacks: Vec<Lack>, used: &BTreeSet<String>, tree: &Tree) -> Vec<Lack> {
    let is_unused = |path: &String| !is_markdown(path) && !used.contains(path);
    for lack in &mut lacks {
        lack.paths.retain(|path| match tree.is_folder(path) {
            true => tree.files_below(path).iter().any(is_unused),
            false => is_unused(path),
        });
    }
    lacks.retain(|lack| !lack.paths.is_empty());
    lacks.dedup();
    lacks
}

/// The wanted paths that a drop would keep. The others go to `left_out`.
fn within_limits(
    listing: &Listing,
    is_wanted: impl Fn(&str) -> bool,
    left_out: &mut BTreeMap<String, Reason>,
) -> Result<Vec<String>, Error> {
    let wanted = listing.files.iter().filter(|(path, _)| is_wanted(path));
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
            return Self::note(path, &lesson::unix_text(&text));
        }
        private::by_content(&text).map_or(Self::Text(text), Self::Withheld)
    }

    fn note(path: &str, written: &str) -> Self {
        let header = Header::of(written);
        if header.is_of_draft() {
            return Self::Withheld(Reason::Draft);
        }

        let text = without_comments(written);
        let has_keys = header.switch("example-keys") != Some(true) && !keys::complete_ones(&text).is_empty();
        // The author needs the lines of the file, which still has its comments.
        let key_lines = if has_keys { keys::complete_ones(written) } else { Vec::new() };
        Self::Note { references: References::of_note(path, &text), text, key_lines }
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
