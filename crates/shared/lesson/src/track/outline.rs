//! What the site needs to know about the tracks, and the file in which it gets that.

use protocol::decisions::Component;
use serde::{Deserialize, Serialize};

use super::ROUND;
use crate::data;

/// A track without its stages and texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    pub slug: String,
    pub title: String,
    pub items: Vec<Item>,
}

/// A page in an [`Outline`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    /// Its name in the learner's progress. Only rounds of drills and other links have the track in it, so all other
    /// pages count for every track that has them.
    pub id: String,
    /// Its address below the site's base.
    pub path: String,
    pub title: String,
    /// See [`super::Stage::part`].
    pub part: Option<Component>,
}

/// What an [`Item`] leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemKind<'a> {
    Note(&'a str),
    Chapter,
    Lab(&'a str),
    Question,
    Trial,
    /// With their names, which have commas between them.
    Drills(&'a str),
    /// With its area, if it has one.
    Incident(Option<&'a str>),
    Exam,
    Other,
}

impl Item {
    pub fn kind(&self) -> ItemKind<'_> {
        if let Some(names) = self.path.strip_prefix(ROUND) {
            return ItemKind::Drills(names);
        }

        match self.path.split_once(['/', '#', '?']).unwrap_or((&self.path, "")) {
            ("notes", name) if name.contains('#') => ItemKind::Chapter,
            ("notes", slug) if !slug.is_empty() => ItemKind::Note(slug),
            ("labs", slug) if !slug.is_empty() => ItemKind::Lab(slug),
            ("questions", _) => ItemKind::Question,
            ("trials", _) => ItemKind::Trial,
            ("incidents", query) => ItemKind::Incident(query.strip_prefix("area=")),
            ("exam", _) => ItemKind::Exam,
            _ => ItemKind::Other,
        }
    }
}

impl ItemKind<'_> {
    /// What the learner calls it, in lower case.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Note(_) => "note",
            Self::Chapter => "chapter",
            Self::Lab(_) => "lab",
            Self::Question => "question",
            Self::Trial => "trial",
            Self::Drills(_) => "drills",
            Self::Incident(_) => "incident",
            Self::Exam => "exam",
            Self::Other => "page",
        }
    }
}

/// The content of `tracks.txt`.
pub fn write_outlines(outlines: &[Outline]) -> String {
    data::to_text(&outlines)
}

/// Reads what [`write_outlines`] has written; `None` if it is another file.
pub fn read_outlines(text: &str) -> Option<Vec<Outline>> {
    data::from_text(text)
}

#[cfg(not(target_family = "wasm"))]
mod build {
    use super::{Item, Outline};
    use crate::chapter::Chapter;
    use crate::folder::Content;
    use crate::track::{Page, Stage, Track};
    use crate::trial::Trial;
    use crate::{Block, slugify};

    impl Content {
        pub fn outline(&self, track: &Track) -> Outline {
            let items = track.stages.iter().flat_map(|stage| self.items(track, stage)).collect();
            Outline { slug: track.slug.clone(), title: track.title.clone(), items }
        }

        /// One for each page of the stage. A page that does not exist, which [`Content::check`] reports, has its
        /// address as its title.
        pub fn items(&self, track: &Track, stage: &Stage) -> Vec<Item> {
            let item = |(_, page): &(u32, Page)| {
                let same = |path: String| (path.clone(), path);
                let (id, path) = match page {
                    Page::Note(slug) => same(format!("notes/{slug}")),
                    Page::Chapter { note, id } => same(format!("notes/{note}#{id}")),
                    Page::Lab(slug) => same(format!("labs/{slug}")),
                    Page::Trial(slug) => same(format!("trials/{slug}")),
                    Page::Question(slug) => (format!("questions/{slug}"), format!("questions#{slug}")),
                    Page::Link { path, title } => (format!("{}/{}", track.slug, slugify(title)), path.clone()),
                };
                let title = self.title_of(page).unwrap_or_else(|| path.clone());
                Item { id, path, title, part: stage.part }
            };
            stage.pages.iter().map(item).collect()
        }

        /// A chapter of the note with this slug, and its text.
        pub fn chapter(&self, slug: &str, id: &str) -> Option<(&Chapter, &[Block])> {
            let (_, note) = self.notes.iter().find(|(_, note)| note.slug == slug)?;
            let chapter = note.chapters.iter().find(|chapter| chapter.id == id)?;
            Some((chapter, &note.body[chapter.blocks.clone()]))
        }

        /// `None` if there is no such page.
        pub(crate) fn title_of(&self, page: &Page) -> Option<String> {
            match page {
                Page::Note(slug) => self.notes.iter().find(|(_, it)| it.slug == *slug).map(|(_, it)| it.title.clone()),
                Page::Chapter { note, id } => self.chapter(note, id).map(|(chapter, _)| chapter.title.clone()),
                Page::Lab(slug) => self.labs.iter().find(|(_, it)| it.slug == *slug).map(|(_, it)| it.title.clone()),
                Page::Question(slug) => self.questions.get(slug).map(|question| question.title.clone()),
                Page::Trial(slug) => self.trials.iter().find(|trial| trial.track == *slug).map(Trial::title),
                Page::Link { title, .. } => Some(title.clone()),
            }
        }
    }
}
