//! A session with its place in the store.

use super::Snapshot;
use crate::console::continued::Continued;
use crate::session::{self, Course};
use protocol::{Digest, Input, Session};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The most characters of [`Entry::last_command`].
const COMMAND_MAX: usize = 100;

/// Where a session comes from. Stored: add variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    Own,
    Lab,
    /// A task of an exam or a trial.
    Exam,
    /// From a link or a file. It may be someone else's, so it solves no lab.
    Opened,
    /// It cannot be read, and is kept for download.
    Damaged,
}

/// What the list shows of a session. Stored, also in heads and backups: its encoding cannot change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub id: String,
    pub name: String,
    pub origin: Origin,
    /// When it last changed, in milliseconds since 1970.
    pub changed_at: u64,
    /// About the size of its file, in bytes.
    pub size: u64,
    pub inputs: u32,
    pub digest: Digest,
    /// The beginning of the line that was typed last.
    #[serde(skip)]
    pub last_command: String,
}

impl Entry {
    /// The entry of a session that is not stored yet.
    pub fn new(id: String, name: String, origin: Origin) -> Self {
        Self { id, name, origin, changed_at: 0, size: 0, inputs: 0, digest: Digest(0), last_command: String::new() }
    }

    /// The same entry, changed at a time in milliseconds since 1970.
    pub fn touched(&self, now: u64) -> Self {
        Self { changed_at: now, ..self.clone() }
    }
}

/// A file that is no valid session.
#[derive(Clone, Debug)]
pub struct Unreadable {
    pub text: Arc<str>,
    pub reason: String,
}

/// A session on its way to or from the store. Copies share its content.
#[derive(Clone, Debug)]
pub struct Draft {
    pub entry: Entry,
    pub course: Result<Arc<Course>, Unreadable>,
    /// The digest of the stored session when this tab last read or wrote it.
    pub base: Option<Digest>,
    /// Without any that fit the course, a write keeps the stored disks if those do.
    pub disks: Option<Arc<Snapshot>>,
}

impl Draft {
    /// Fills in what the entry says about the content.
    pub fn of(mut entry: Entry, course: Arc<Course>, base: Option<Digest>) -> Self {
        let log = &course.session().log;
        let continued = Continued::of(course.session());
        let last = log.iter().enumerate().rev().find_map(|(index, logged)| match &logged.input {
            Input::Submit { text, .. } if !continued.has(course.session(), index) => text.trim().lines().next(),
            _ => None,
        });
        entry.last_command = last.unwrap_or_default().chars().take(COMMAND_MAX).collect();
        (entry.inputs, entry.digest) = (log.len() as u32, course.digest());
        entry.size = course.bytes() as u64 / 3 * 4;
        Self { entry, course: Ok(course), base, disks: None }
    }

    /// Reads the file of a session, which is kept as it is if it is invalid.
    pub fn of_text(entry: Entry, text: &str, base: Option<Digest>) -> Self {
        match session::from_text(text) {
            Ok(session) => Self::of(entry, Course::of(session), base),
            Err(reason) => {
                let entry = Entry { size: text.len() as u64, origin: Origin::Damaged, ..entry };
                Self { entry, course: Err(Unreadable { text: text.into(), reason }), base, disks: None }
            }
        }
    }

    /// `None` if it cannot be read.
    pub fn session(&self) -> Option<&Session> {
        self.course.as_ref().ok().map(|course| course.session())
    }

    /// The session as a file.
    pub fn to_text(&self) -> String {
        match &self.course {
            Ok(course) => session::to_text(course.session()),
            Err(unreadable) => unreadable.text.to_string(),
        }
    }

    /// Whether it begins with the session that has this digest.
    pub fn continues(&self, digest: Digest) -> bool {
        self.course.as_ref().map_or(self.entry.digest == digest, |course| course.inputs_at(digest).is_some())
    }
}

/// The result of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    Stored,
    /// The stored session has changed, and the draft has nothing to add.
    Outdated,
    /// Each has inputs that the other lacks, so the draft is stored under a new id and name.
    Copied(Entry),
}

impl Written {
    /// Updates the place of a later state of the session that was written.
    pub fn apply(&self, written: &Entry, entry: &mut Entry, base: &mut Option<Digest>) {
        if entry.id == written.id && *self != Self::Outdated {
            *base = Some(written.digest);
            if let Self::Copied(copy) = self {
                (entry.id, entry.name) = (copy.id.clone(), copy.name.clone());
            }
        }
    }
}
