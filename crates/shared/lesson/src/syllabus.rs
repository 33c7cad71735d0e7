//! The little that Learn and Today have to know about the content, so that they need not fetch it.
//!
//! A *term* is one thing to know about a program: a command, such as `etcdctl get`, or an option, such as
//! `etcdctl --prefix`. Steps and drills that share a term teach the same thing.

#[cfg(not(target_family = "wasm"))]
pub(crate) mod build;
pub mod predictions;
#[cfg(not(target_family = "wasm"))]
mod usage;

use crate::chapter::Chapter;
use crate::data;
use protocol::decisions::Component;
use serde::{Deserialize, Serialize};

/// The content of `today.txt`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Syllabus {
    pub drills: Vec<DrillEntry>,
    pub tasks: Vec<Remedy>,
    pub faults: Vec<Remedy>,
    pub notes: Vec<NoteEntry>,
    pub labs: Vec<LabEntry>,
    /// The name and the title of each question with the picture.
    pub questions: Vec<(String, String)>,
    pub parts: Vec<PartEntry>,
}

/// A note without its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteEntry {
    pub slug: String,
    pub title: String,
    /// The last one is its closing task.
    pub steps: Vec<StepEntry>,
    pub chapters: Vec<Chapter>,
}

/// A step of a note without its texts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepEntry {
    pub id: String,
    /// See [`crate::step::Task::is_asked`].
    pub is_asked: bool,
    /// The scenes and questions before it in its chapter or note, which share the numbering of the steps.
    pub figures_before: usize,
}

/// What the course has about a component, besides the stages of tracks that name it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartEntry {
    pub component: Component,
    /// The IDs of the essay's steps about it.
    pub steps: Vec<String>,
    /// The names of the questions that have it in their picture.
    pub questions: Vec<String>,
    /// The paths of the notes about it, and of their labs.
    pub pages: Vec<String>,
}

/// A lab without its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabEntry {
    pub slug: String,
    pub title: String,
    pub minutes: u32,
}

/// A drill without its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillEntry {
    pub id: String,
    pub tool: String,
    /// Whether it belongs to the everyday core.
    pub is_core: bool,
    pub ties: Ties,
}

/// What a drill has in common with the notes. A step is named by the slug of its note, and its ID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ties {
    /// The terms of its model answer.
    pub terms: Vec<String>,
    /// The steps that ask for its command, with at least its options.
    pub asked_in: Vec<(String, String)>,
    /// The steps that come back as this drill, because it is the closest to the one command that they are about.
    pub repeats: Vec<(String, String)>,
}

/// What to practice after you have missed an exam task or a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remedy {
    /// The name of the task or the fault.
    pub slug: String,
    /// The title of the task, or of the fault's note.
    pub subject: String,
    /// The address of the closest lab below the site's base, or of the note if that has no lab.
    pub path: String,
    pub title: String,
}

impl Syllabus {
    /// The chapter with a name such as `etcdctl#chapter-versions`, and its note.
    pub fn chapter(&self, name: &str) -> Option<(&NoteEntry, &Chapter)> {
        let (slug, id) = name.split_once('#')?;
        let note = self.note(slug)?;
        Some((note, note.chapters.iter().find(|chapter| chapter.id == id)?))
    }

    /// The title of the note or the chapter with this name.
    pub fn title(&self, name: &str) -> Option<&str> {
        match self.chapter(name) {
            Some((_, chapter)) => Some(&chapter.title),
            None => Some(&self.note(name)?.title),
        }
    }

    pub fn note(&self, slug: &str) -> Option<&NoteEntry> {
        self.notes.iter().find(|note| note.slug == slug)
    }

    pub fn lab(&self, slug: &str) -> Option<&LabEntry> {
        self.labs.iter().find(|lab| lab.slug == slug)
    }

    /// The drill as which a step comes back.
    pub fn drill_for(&self, note: &str, step: &str) -> Option<&DrillEntry> {
        self.drills.iter().find(|drill| drill.ties.repeats.iter().any(|it| it.0 == note && it.1 == step))
    }

    /// The file for the site.
    pub fn to_text(&self) -> String {
        data::to_text(self)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        data::from_text(text)
    }
}
