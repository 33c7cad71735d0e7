//! A track: notes, labs and other pages in the order in which to work through them.

mod outline;
#[cfg(not(target_family = "wasm"))]
pub mod pace;

pub use outline::{Item, ItemKind, Outline, read_outlines, write_outlines};

use protocol::decisions::{self, Component};

use crate::block::{Reference, Target};
use crate::error::ParseError;
use crate::index::IndexEntry;
use crate::note::{normalize, number_and_name};
use crate::{front, slugify};

/// The address of a round of drills, before their names.
pub const ROUND: &str = "drills#";

/// The track with which everybody begins.
pub const ESSENTIALS: &str = "essentials";
/// The track on etcd, with which you can also begin.
pub const ETCD: &str = "etcd";
/// The tracks between which you choose after the essentials.
pub const CHOICES: [&str; 3] = ["applications", "architecture", ETCD];
/// The tracks that prepare you for an exam. All that are not named here are side roads.
pub const EXAMS: [&str; 2] = ["cka", "ckad"];

/// A track as in its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Track {
    pub slug: String,
    pub title: String,
    pub summary: String,
    /// The tracks and notes that teach what this one takes for granted.
    pub after: Vec<String>,
    pub stages: Vec<Stage>,
}

/// The pages below a heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage {
    pub title: String,
    /// What you learn in it, as plain text.
    pub about: String,
    /// The component that lights up on the learner's map with these pages.
    pub part: Option<Component>,
    /// Each with its line in the file.
    pub pages: Vec<(u32, Page)>,
}

/// A page of a track.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Page {
    Note(String),
    /// With the slug of its note, and its [ID](crate::chapter::Chapter::id).
    Chapter {
        note: String,
        id: String,
    },
    Lab(String),
    /// A question that you answer with the picture.
    Question(String),
    /// The trial of the track with this slug.
    Trial(String),
    /// Another page of the site, such as `exam` or `incidents?area=basics`.
    Link {
        path: String,
        title: String,
    },
}

impl Page {
    /// The tools, decks or drills of a round, with commas between them; `None` for any other page.
    pub fn drills(&self) -> Option<&str> {
        let Self::Link { path, .. } = self else { return None };
        path.strip_prefix(ROUND)
    }
}

impl Track {
    /// Its entry in the index.
    pub fn entry(&self) -> IndexEntry {
        let (title, slug, summary) = (self.title.clone(), self.slug.clone(), self.summary.clone());
        IndexEntry { title, slug, summary, section: String::new() }
    }

    /// The pages of all stages.
    pub fn pages(&self) -> impl Iterator<Item = &Page> {
        self.stages.iter().flat_map(|stage| &stage.pages).map(|(_, page)| page)
    }

    /// The notes and labs that it names.
    pub fn references(&self) -> Vec<Reference> {
        let reference = |(line, page): &(u32, Page)| {
            let target = match page {
                Page::Note(slug) => Target::Note { slug: slug.clone(), heading: None },
                Page::Lab(slug) => Target::Lab(slug.clone()),
                Page::Chapter { .. } | Page::Question(_) | Page::Trial(_) | Page::Link { .. } => return None,
            };
            Some(Reference { line: *line, target })
        };
        self.stages.iter().flat_map(|stage| &stage.pages).filter_map(reference).collect()
    }
}

/// Parses a track; `path` is its path under `content/`.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_track(path: &str, text: &str) -> Result<Track, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &["title", "summary", "after"])?;
    let (_, slug) = number_and_name(path);
    if slug.is_empty() || slugify(slug) != slug {
        return Err(ParseError::new(1, format!("`{path}`: name the file NN-words-with-hyphens.md")));
    }
    let (title, summary) = (front.require("title")?, front.require("summary")?);
    let after = front.list("after");
    let mut track = Track { slug: slug.to_owned(), title, summary, after, stages: Vec::new() };
    for (number, line) in (first_line..).zip(body.lines().map(str::trim)).filter(|(_, line)| !line.is_empty()) {
        if let Some(title) = line.strip_prefix("## ") {
            track.stages.push(Stage { title: title.to_owned(), about: String::new(), part: None, pages: Vec::new() });
            continue;
        }
        if let (Some(name), Some(stage)) = (line.strip_prefix("part: "), track.stages.last_mut()) {
            let unknown = || ParseError::new(number, format!("there is no component `{name}`"));
            stage.part = Some(decisions::Target::parse(name).ok_or_else(unknown)?.component);
            continue;
        }
        let page = line.strip_prefix("- ").map(page).transpose().map_err(|what| ParseError::new(number, what))?;
        if page.as_ref().is_some_and(|page| track.pages().any(|known| known == page)) {
            return Err(ParseError::new(number, "the track already has this page"));
        }
        match (track.stages.last_mut(), page) {
            (None, _) => return Err(ParseError::new(number, "a track begins with a `##` heading")),
            (Some(stage), Some(page)) => stage.pages.push((number, page)),
            (Some(stage), None) => stage.about = format!("{} {line}", stage.about).trim_start().to_owned(),
        }
    }
    if track.stages.is_empty() || track.stages.iter().any(|stage| stage.pages.is_empty()) {
        return Err(ParseError::new(first_line, "a track needs `##` headings, each with a list of pages"));
    }
    Ok(track)
}

fn page(item: &str) -> Result<Page, &'static str> {
    let link = |rest: &str| {
        let is_name = |name: &str| !name.is_empty() && slugify(name) == name;
        let (path, title) = rest.split_once(' ').filter(|(path, _)| path.splitn(2, "?area=").all(is_name))?;
        Some(Page::Link { path: path.to_owned(), title: title.trim().to_owned() })
    };
    let page = match item.split_once(':') {
        Some(("note", name)) => match name.split_once('#') {
            Some((note, id)) => Some(Page::Chapter { note: note.to_owned(), id: id.to_owned() }),
            None => Some(Page::Note(name.to_owned())),
        },
        Some(("lab", slug)) => Some(Page::Lab(slug.to_owned())),
        Some(("question", slug)) => Some(Page::Question(slug.to_owned())),
        Some(("trial", slug)) => Some(Page::Trial(slug.to_owned())),
        Some(("page", rest)) => link(rest),
        Some(("drills", rest)) => rest
            .split_once(' ')
            .map(|(names, title)| Page::Link { path: format!("{ROUND}{names}"), title: title.trim().to_owned() }),
        _ => None,
    };
    page.ok_or(
        "write `note:`, `lab:`, `question:` or `trial:` and a name, `drills:NAMES A title`, or `page:ADDRESS A title`",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(body: &str) -> Result<Track, ParseError> {
        parse_track("tracks/1-short.md", &format!("---\ntitle: T\nsummary: S.\n---\n{body}"))
    }

    #[test]
    fn a_stage_has_its_text_its_part_and_its_pages() {
        let track = parse("## One\n\nTwo\nlines.\n\npart: etcd\n\n- question:a\n\n## Two\n\n- trial:short\n").unwrap();

        assert_eq!(track.stages[0].about, "Two lines.");
        assert_eq!([track.stages[0].part, track.stages[1].part], [Some(Component::Etcd), None]);
        assert_eq!(Vec::from_iter(track.pages()), [&Page::Question("a".into()), &Page::Trial("short".into())]);
    }

    #[test]
    fn mistakes_are_reported_with_their_line() {
        for (body, line) in [
            ("- note:pods\n", 5),
            ("## One\n", 5),
            ("## One\n- pods\n", 6),
            ("## One\npart: toaster\n- lab:a\n", 6),
            ("## One\n- page://elsewhere Title\n", 6),
            ("## One\n- lab:a\n- lab:a\n", 7),
        ] {
            assert_eq!(parse(body).map_err(|error| error.line), Err(line), "{body}");
        }
    }
}
