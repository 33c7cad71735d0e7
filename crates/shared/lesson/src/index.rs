//! The index of all pages in the first load: enough to list them, without their content.

use serde::{Deserialize, Serialize};

use crate::lab::Lab;
use crate::note::Note;

/// The list of all pages. Data that only one page needs is in that page: for example, the glossary sentences are next
/// to the terms they explain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Index {
    /// Notes in reading order.
    pub notes: Vec<IndexEntry>,
    /// Labs in their order.
    pub labs: Vec<IndexEntry>,
    /// Tracks in their order, without sections.
    pub tracks: Vec<IndexEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexEntry {
    // The order of the fields gives the best compression.
    pub title: String,
    pub slug: String,
    /// Used in pages that the build generates: lists of other pages, and descriptions.
    #[serde(skip)]
    pub summary: String,
    pub section: String,
}

/// The notes or labs of one section.
pub struct IndexSection<'a> {
    pub title: &'a str,
    pub pages: Vec<&'a IndexEntry>,
}

impl IndexEntry {
    /// Its section without the details after a colon: `etcd` for `etcd: members`.
    pub fn subject(&self) -> &str {
        self.section.split_once(':').map_or(&self.section, |(subject, _)| subject)
    }

    /// Its title in a browser's tab and in a search engine, which always names etcd or Kubernetes.
    pub fn document_title(&self) -> String {
        if self.title.contains("etcd") || self.title.contains("Kubernetes") {
            return self.title.clone();
        }
        [self.title.as_str(), if self.subject() == "etcd" { " · etcd" } else { " · Kubernetes" }].concat()
    }
}

impl Index {
    /// Builds the index. The pages have their paths under `content/` and can be in any order.
    pub fn new(notes: &[(String, Note)], labs: &[(String, Lab)]) -> Index {
        let mut notes: Vec<&Note> = notes.iter().map(|(_, note)| note).collect();
        let mut labs: Vec<&Lab> = labs.iter().map(|(_, lab)| lab).collect();
        notes.sort_by_key(|note| (note.order, &note.slug));
        labs.sort_by_key(|lab| (lab.order, &lab.slug));
        Index {
            notes: notes.into_iter().map(entry_of_note).collect(),
            labs: labs.into_iter().map(entry_of_lab).collect(),
            tracks: Vec::new(),
        }
    }

    /// The notes grouped by section. Sections have the order of their first note.
    pub fn sections(&self) -> Vec<IndexSection<'_>> {
        by_section(&self.notes)
    }

    /// The labs grouped by section, in the same way.
    pub fn lab_sections(&self) -> Vec<IndexSection<'_>> {
        by_section(&self.labs)
    }

    pub fn note(&self, slug: &str) -> Option<&IndexEntry> {
        self.notes.iter().find(|n| n.slug == slug)
    }

    pub fn lab(&self, slug: &str) -> Option<&IndexEntry> {
        self.labs.iter().find(|lab| lab.slug == slug)
    }

    pub fn track(&self, slug: &str) -> Option<&IndexEntry> {
        self.tracks.iter().find(|track| track.slug == slug)
    }

    /// The notes before and after a note in reading order.
    pub fn neighbours(&self, slug: &str) -> (Option<&IndexEntry>, Option<&IndexEntry>) {
        around(&self.notes, slug)
    }

    /// The labs before and after a lab.
    pub fn lab_neighbours(&self, slug: &str) -> (Option<&IndexEntry>, Option<&IndexEntry>) {
        around(&self.labs, slug)
    }
}

fn by_section(pages: &[IndexEntry]) -> Vec<IndexSection<'_>> {
    let mut out: Vec<IndexSection<'_>> = Vec::new();
    for page in pages {
        match out.iter_mut().find(|section| section.title == page.section) {
            Some(section) => section.pages.push(page),
            None => out.push(IndexSection { title: &page.section, pages: vec![page] }),
        }
    }
    out
}

fn around<'a>(pages: &'a [IndexEntry], slug: &str) -> (Option<&'a IndexEntry>, Option<&'a IndexEntry>) {
    let Some(at) = pages.iter().position(|page| page.slug == slug) else { return (None, None) };
    (at.checked_sub(1).and_then(|before| pages.get(before)), pages.get(at + 1))
}

fn entry_of_note(note: &Note) -> IndexEntry {
    IndexEntry {
        slug: note.slug.clone(),
        title: note.title.clone(),
        summary: note.summary.clone(),
        section: note.section.clone(),
    }
}

fn entry_of_lab(lab: &Lab) -> IndexEntry {
    IndexEntry {
        slug: lab.slug.clone(),
        title: lab.title.clone(),
        summary: lab.summary.clone(),
        section: lab.section.clone(),
    }
}
