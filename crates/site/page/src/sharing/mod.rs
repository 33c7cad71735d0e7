//! The files that a link or a shared file takes along. What you have brought from your computer stays out of it, unless
//! a command has used it (`docs/internals/sessions.md`).

mod brought;
mod removal;

pub(crate) use brought::Brought;
pub use removal::only_with;

use crate::files::{HOME, absolute, split};
use crate::provenance::Section;
use protocol::disks::Archive;
use protocol::files::FileOrigin;
use protocol::{Input, Session};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Marks a session from which files were left out, until it has been replayed once.
#[derive(Serialize, Deserialize)]
pub(crate) struct LacksFiles;

impl Section for LacksFiles {
    const TAG: u32 = 32;
}

/// What a file has been used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Usage {
    /// You have saved it in the editor.
    Saved,
    /// You have brought it, and a command has used it.
    Read,
    /// It is the download of an address that a command has asked for.
    Downloaded,
    /// You have brought it, or it is a copy in `~/earlier`, and no command has used it.
    Unread,
    /// You have brought it, it is a note, a hidden file or a `.env` file, and no line has named it.
    Private,
}

impl Usage {
    fn is_shared_by_default(self) -> bool {
        !matches!(self, Self::Unread | Self::Private)
    }
}

/// A file whose content is in the log of a session, with all its versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedFile {
    /// Its absolute path, or the address of a download.
    path: String,
    /// In the order of the log; never empty.
    versions: Vec<Version>,
}

/// The content that one input gives a file.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Version {
    /// The index of that input in the log.
    input: usize,
    usage: Usage,
    /// The first line whose result depends on it.
    needed_by: Option<String>,
}

impl Version {
    /// Whether a replay would differ without it.
    fn matters(&self) -> bool {
        self.usage.is_shared_by_default() || self.needed_by.is_some()
    }
}

impl LoggedFile {
    /// Its path as you would type it in the home directory, or its address.
    pub fn name(&self) -> &str {
        self.path.strip_prefix(HOME).and_then(|rest| rest.strip_prefix('/')).unwrap_or(&self.path)
    }

    /// The usage of the versions that go along if you share it. The most private one counts.
    pub fn usage(&self) -> Usage {
        self.shared_versions().map(|version| version.usage).max().expect("a file has a version")
    }

    /// Whether it is shared unless you choose otherwise.
    pub fn is_shared_by_default(&self) -> bool {
        self.usage().is_shared_by_default()
    }

    /// Whether none of its versions is one that you have brought, so that its use makes no difference.
    pub fn is_saved_or_downloaded(&self) -> bool {
        self.versions.iter().all(|version| matches!(version.usage, Usage::Saved | Usage::Downloaded))
    }

    /// The versions that matter, or else all of them.
    fn shared_versions(&self) -> impl Iterator<Item = &Version> {
        let has_use = self.versions.iter().any(Version::matters);
        self.versions.iter().filter(move |version| version.matters() || !has_use)
    }
}

/// A command whose result differs in a shared session, because files stay out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap<'a> {
    pub command: &'a str,
    /// The [names](LoggedFile::name) of those files.
    pub files: Vec<&'a str>,
}

/// The commands that need some of these files without naming them, so that you may not expect the gap.
pub fn gaps<'a>(left_out: impl IntoIterator<Item = &'a LoggedFile>) -> Vec<Gap<'a>> {
    let mut gaps: Vec<Gap> = Vec::new();
    for file in left_out {
        let Some(command) = file.versions.iter().find_map(|version| version.needed_by.as_deref()) else { continue };
        match gaps.iter_mut().find(|gap| gap.command == command) {
            Some(gap) => gap.files.push(file.name()),
            None => gaps.push(Gap { command, files: vec![file.name()] }),
        }
    }
    gaps
}

/// The files in the log of a session, sorted by usage and path. `used` is the world's answer to
/// [`protocol::files::FileQuery::Used`].
pub fn logged_files(session: &Session, used: &[FileOrigin]) -> Vec<LoggedFile> {
    let used: BTreeMap<_, _> = used.iter().map(|origin| ((origin.parcel, origin.path.as_str()), origin)).collect();
    let brought = |input, parcel, path: &str| {
        let origin = used.get(&(parcel, path));
        let usage = match origin {
            Some(origin) if origin.is_named => Usage::Read,
            _ if is_private(path) => Usage::Private,
            Some(origin) if origin.is_used => Usage::Read,
            _ => Usage::Unread,
        };
        Version { input, usage, needed_by: origin.and_then(|origin| origin.needed_by.clone()) }
    };

    let mut private_paths = BTreeSet::new();
    let mut versions_by_path: BTreeMap<String, Vec<Version>> = BTreeMap::new();
    let mut parcels = 0;
    for (index, logged) in session.log.iter().enumerate() {
        let mut add = |version, path| versions_by_path.entry(path).or_default().push(version);
        let plain = |usage| Version { input: index, usage, needed_by: None };
        match &logged.input {
            Input::Files(parcel) => {
                for file in &parcel.files {
                    let path = absolute(&file.path);
                    // A private file that you have brought stays private when you edit it.
                    let is_saved = file.is_from_editor() && !private_paths.contains(&path);
                    if !file.is_from_editor() && is_private(&path) {
                        private_paths.insert(path.clone());
                    }
                    add(if is_saved { plain(Usage::Saved) } else { brought(index, Some(parcels), &file.path) }, path);
                }
                parcels += 1;
            }
            Input::Fetched { address, .. } => add(plain(Usage::Downloaded), address.clone()),
            Input::Disks(archive) => {
                let records = Archive::read(&archive.0).and_then(|archive| archive.console_files()).unwrap_or_default();
                for record in Brought::select(session, &records) {
                    if is_private(&record.path) {
                        private_paths.insert(record.path.clone());
                    }
                    add(brought(index, None, &record.path), record.path.clone());
                }
            }
            _ => {}
        }
    }

    let mut files: Vec<_> =
        versions_by_path.into_iter().map(|(path, versions)| LoggedFile { path, versions }).collect();
    files.sort_by_key(LoggedFile::usage);
    files
}

/// Whether a path is that of a note, a hidden file or a `.env` file. A numbered copy counts as its original.
fn is_private(path: &str) -> bool {
    const ENDINGS: [&str; 6] = ["md", "markdown", "mdown", "mdx", "txt", "env"];
    /// Helm and pip prescribe these names for files that are not notes.
    const PROJECT_FILES: [&str; 2] = ["/templates/NOTES.txt", "/requirements.txt"];

    let path = absolute(path);
    let is_hidden = path.contains("/.");
    let mut endings = split(&path).1.split('.').skip(1);
    let has_ending = endings.any(|ending| ENDINGS.iter().any(|private| ending.eq_ignore_ascii_case(private)));
    is_hidden || has_ending && !PROJECT_FILES.iter().any(|name| path.ends_with(name))
}
