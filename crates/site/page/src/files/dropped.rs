//! Which version of each dropped file a cluster was given. A file that still has that content is not your work, so a
//! newer version can replace it.

use crate::beginning::brings_earlier_files;
use crate::provenance::Section;
use fnv1a::Fnv64;
use protocol::{Input, Session};
use serde::{Deserialize, Serialize};

/// The most files that a session remembers after a start from disks, because sections are also in `localStorage`. The
/// others count as yours.
const REMEMBERED_MAX: usize = 2_000;

/// A file in the home directory with the name of a dropped one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PresentFile {
    /// Relative to the home directory.
    pub path: String,
    /// See [`protocol::files::FileEntry::writer`].
    pub writer: Option<usize>,
}

/// The versions that drops have given a cluster, the latest first. A start from disks ends the log that has them, and
/// stores this in its place.
#[derive(Default, Serialize, Deserialize)]
pub struct Dropped(Vec<Version>);

/// The digests of a file's path and of its content.
#[derive(Serialize, Deserialize)]
struct Version {
    path: u64,
    content: u64,
}

impl Section for Dropped {
    const TAG: u32 = 33;
}

impl Dropped {
    /// Reads the drops of a session. Unpacking one takes time, so it skips those without a path that `is_wanted`.
    pub fn of(session: &Session, is_wanted: impl Fn(&str) -> bool) -> Self {
        let mut versions = Vec::new();
        for logged in session.log.iter().rev() {
            let Input::Files(parcel) = &logged.input else { continue };
            let has_wanted = parcel.files.iter().any(|file| !file.is_from_editor() && is_wanted(&file.path));
            if !has_wanted || brings_earlier_files(session, logged) {
                continue;
            }

            // The world has refused a damaged parcel.
            let Some(plain) = gzip::gunzip(&parcel.gzip.0) else { continue };
            for unpacked in parcel.unpack(&plain).into_iter().flatten() {
                let path = Fnv64::of(unpacked.file.path.as_bytes());
                versions.push(Version { path, content: Fnv64::of(unpacked.content) });
            }
        }

        versions.extend(Self::read(session).unwrap_or_default().0);
        Self(versions)
    }

    /// Whether this is the content that the latest drop of a file has had.
    pub fn has(&self, path: &str, content: &[u8]) -> bool {
        let path = Fnv64::of(path.as_bytes());
        self.0.iter().find(|version| version.path == path).is_some_and(|latest| latest.content == Fnv64::of(content))
    }

    /// Writes the section for a session that starts from the disks of an older one.
    pub(crate) fn carry_over(old: &Session, new: &mut Session) {
        let mut dropped = Self::of(old, |_| true);
        dropped.0.truncate(REMEMBERED_MAX);
        if !dropped.0.is_empty() {
            dropped.write(new);
        }
    }
}
