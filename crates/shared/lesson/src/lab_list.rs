//! The list of all labs, as the build writes it and the site filters it.

use serde::{Deserialize, Serialize};

use crate::{Index, IndexEntry, Lab};

/// How many labs of a subject are visible before you unfold it.
pub const UNFOLDED: usize = 4;

/// The labs about one subject, in their order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    pub title: String,
    pub labs: Vec<ListedLab>,
}

/// What the list shows of a lab, and what its filters compare. The fields are those of [`Lab`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedLab {
    pub slug: String,
    pub title: String,
    pub summary: String,
    pub exam: Vec<String>,
    pub level: String,
    pub minutes: u32,
}

impl ListedLab {
    fn new(lab: &Lab) -> Self {
        Self {
            slug: lab.slug.clone(),
            title: lab.title.clone(),
            summary: lab.summary.clone(),
            exam: lab.exam.clone(),
            level: lab.level.clone(),
            minutes: lab.minutes,
        }
    }

    /// Such as `5 min`; empty if the lab does not say.
    pub fn duration(&self) -> String {
        if self.minutes > 0 { format!("{} min", self.minutes) } else { String::new() }
    }
}

/// The labs by subject, in the order of the index.
pub fn subjects(index: &Index, labs: &[(String, Lab)]) -> Vec<Subject> {
    let listed = |entry: &IndexEntry| labs.iter().map(|(_, lab)| lab).find(|lab| lab.slug == entry.slug);
    let subject = |entries: &[IndexEntry]| Subject {
        title: entries[0].subject().to_owned(),
        labs: entries.iter().filter_map(listed).map(ListedLab::new).collect(),
    };
    index.labs.chunk_by(|one, next| one.subject() == next.subject()).map(subject).collect()
}
