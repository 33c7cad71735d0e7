//! Tells which files on the disks of a session you had brought from your computer. Disks do not say that themselves.

use crate::files::{HOME, absolute};
use crate::provenance::Section;
use lesson::spotlight::is_within;
use protocol::disks::{Archive, FileRecord};
use protocol::{Input, Session};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The files that had been dropped or copied to `~/earlier` before the disks were taken with which a log begins. Stored.
///
/// It lists few paths, because a drop can have thousands of files, and sections are also in `localStorage`.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Brought {
    /// The world times at which files arrived. A file keeps that as its time of change, also when it moves.
    times: BTreeSet<i64>,
    /// The absolute paths of those that a program has changed since.
    changed: BTreeSet<String>,
}

impl Section for Brought {
    const TAG: u32 = 31;
}

impl Brought {
    /// The brought files among the records of a session's first disks. Without the section, they may be any of those that
    /// have changed in the home directory.
    pub(super) fn select<'a>(session: &Session, records: &'a [FileRecord]) -> Vec<&'a FileRecord> {
        let section = Self::read(session);
        let is_brought = |record: &FileRecord| match &section {
            Some(brought) => brought.times.contains(&record.modified) || brought.changed.contains(&record.path),
            None => record.modified > 0 && is_within(&record.path, HOME),
        };
        records.iter().filter(|record| record.content().is_some() && is_brought(record)).collect()
    }

    /// Writes the section for a session that starts from the disks of an older one.
    pub(crate) fn carry_over(old: &Session, disks: &Archive, new: &mut Session) {
        match Self::of_log(old, disks) {
            Some(brought) => brought.write(new),
            None => Self::remove(new),
        }
    }

    /// `None` if the log does not tell, because it is lost, or begins with disks without the section.
    fn of_log(session: &Session, disks: &Archive) -> Option<Self> {
        let mut times = BTreeSet::new();
        let mut paths = BTreeSet::new();

        session.log.first()?;
        for logged in &session.log {
            match &logged.input {
                Input::Disks(archive) => {
                    times = Self::read(session)?.times;
                    let records = Archive::read(&archive.0).ok()?.console_files().ok()?;
                    paths.extend(Self::select(session, &records).into_iter().map(|record| record.path.clone()));
                }
                Input::Files(parcel) => {
                    for file in &parcel.files {
                        if file.is_from_editor() {
                            paths.remove(&file.path);
                        } else {
                            paths.insert(absolute(&file.path));
                            times.insert(logged.at.cast_signed());
                        }
                    }
                }
                _ => {}
            }
        }

        let mut records = disks.console_files().ok()?;
        records.retain(|record| paths.contains(&record.path) && !times.contains(&record.modified));
        Some(Self { times, changed: records.into_iter().map(|record| record.path).collect() })
    }

    /// Removes the paths of files that stay out of a shared session.
    pub(super) fn forget(session: &mut Session, paths: &BTreeSet<&str>) {
        if let Some(mut brought) = Self::read(session) {
            brought.changed.retain(|path| !paths.contains(path.as_str()));
            brought.write(session);
        }
    }
}
