//! The files that a link or a shared file takes along. What you have brought from your computer stays out of it, unless
//! a command has used it (`docs/internals/sessions.md`).

mod brought;
mod removal;

pub(crate) use brought::Brought;
pub use removal::without;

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

/// A file whose content is in the log of a session. Versions of it with the same usage count as one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedFile {
    pub usage: Usage,
    /// Its absolute path, or the address of a download.
    path: String,
    /// The indexes in the log of the inputs that have it.
    inputs: Vec<usize>,
}

impl LoggedFile {
    /// Its path as you would type it in the home directory, or its address.
    pub fn name(&self) -> &str {
        self.path.strip_prefix(HOME).and_then(|rest| rest.strip_prefix('/')).unwrap_or(&self.path)
    }

    /// Whether it is shared unless you choose otherwise.
    pub fn is_shared_by_default(&self) -> bool {
        !matches!(self.usage, Usage::Unread | Usage::Private)
    }
}

/// The files in the log of a session, sorted by usage and path. `used` is the world's answer to
/// [`protocol::files::FileQuery::Used`].
pub fn logged_files(session: &Session, used: &[FileOrigin]) -> Vec<LoggedFile> {
    let used: BTreeMap<_, _> = used.iter().map(|origin| ((origin.parcel, origin.path.as_str()), origin)).collect();
    let usage_of = |parcel, path: &str| match used.get(&(parcel, path)) {
        Some(origin) if origin.is_named => Usage::Read,
        _ if is_private(path) => Usage::Private,
        Some(_) => Usage::Read,
        None => Usage::Unread,
    };

    let mut private_paths = BTreeSet::new();
    let mut inputs_by_file: BTreeMap<(Usage, String), Vec<usize>> = BTreeMap::new();
    let mut parcels = 0;
    for (index, logged) in session.log.iter().enumerate() {
        let mut add = |usage, path| inputs_by_file.entry((usage, path)).or_default().push(index);
        match &logged.input {
            Input::Files(parcel) => {
                for file in &parcel.files {
                    let path = absolute(&file.path);
                    // A private file that you have brought stays private when you edit it.
                    let is_saved = file.is_from_editor() && !private_paths.contains(&path);
                    if !file.is_from_editor() && is_private(&path) {
                        private_paths.insert(path.clone());
                    }
                    add(if is_saved { Usage::Saved } else { usage_of(Some(parcels), &file.path) }, path);
                }
                parcels += 1;
            }
            Input::Fetched { address, .. } => add(Usage::Downloaded, address.clone()),
            Input::Disks(archive) => {
                let records = Archive::read(&archive.0).and_then(|archive| archive.console_files()).unwrap_or_default();
                for record in Brought::select(session, &records) {
                    if is_private(&record.path) {
                        private_paths.insert(record.path.clone());
                    }
                    add(usage_of(None, &record.path), record.path.clone());
                }
            }
            _ => {}
        }
    }

    inputs_by_file.into_iter().map(|((usage, path), inputs)| LoggedFile { usage, path, inputs }).collect()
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
