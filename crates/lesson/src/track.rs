//! A track: notes, labs and other pages in the order in which to work through them.

#[cfg(not(target_family = "wasm"))]
pub mod pace;

use serde::{Deserialize, Serialize};

use crate::block::{Reference, Target};
use crate::error::ParseError;
use crate::index::{Index, IndexEntry};
use crate::note::{normalize, number_and_name};
use crate::{front, slugify};

/// The address of a round of drills, before their names.
pub const ROUND: &str = "drills#";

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

/// The steps below a heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stage {
    pub title: String,
    /// What you learn in it, as plain text.
    pub about: String,
    /// Each with its line in the file.
    pub steps: Vec<(u32, Page)>,
}

/// Where a step leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Page {
    Note(String),
    Lab(String),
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

/// What the site needs to know about a track on other pages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    pub slug: String,
    pub title: String,
    pub steps: Vec<Step>,
}

/// A step of an [`Outline`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// Its name in the learner's progress. For notes and labs, that is the path, so they count for all tracks.
    pub id: String,
    /// Its address below the site's base.
    pub path: String,
    pub title: String,
}

impl Track {
    /// Its entry in the index.
    pub fn entry(&self) -> IndexEntry {
        let (title, slug, summary) = (self.title.clone(), self.slug.clone(), self.summary.clone());
        IndexEntry { title, slug, summary, section: String::new() }
    }

    /// The pages of all stages.
    pub fn pages(&self) -> impl Iterator<Item = &Page> {
        self.stages.iter().flat_map(|stage| &stage.steps).map(|(_, page)| page)
    }

    /// The notes and labs that it names.
    pub fn references(&self) -> Vec<Reference> {
        let reference = |(line, page): &(u32, Page)| {
            let target = match page {
                Page::Note(slug) => Target::Note { slug: slug.clone(), heading: None },
                Page::Lab(slug) => Target::Lab(slug.clone()),
                Page::Link { .. } => return None,
            };
            Some(Reference { line: *line, target })
        };
        self.stages.iter().flat_map(|stage| &stage.steps).filter_map(reference).collect()
    }

    /// The step that leads to one of its pages.
    pub fn step(&self, page: &Page, index: &Index) -> Step {
        let (path, entry) = match page {
            Page::Note(slug) => (format!("notes/{slug}"), index.note(slug)),
            Page::Lab(slug) => (format!("labs/{slug}"), index.lab(slug)),
            Page::Link { path, title } => {
                let id = format!("{}/{}", self.slug, slugify(title));
                return Step { id, path: path.clone(), title: title.clone() };
            }
        };
        Step { id: path.clone(), title: entry.map_or_else(|| path.clone(), |entry| entry.title.clone()), path }
    }

    /// The lines of its outline: one for the track and one for each step, with tabs between the fields.
    pub fn outline_text(&self, index: &Index) -> String {
        let steps = self.pages().map(|page| self.step(page, index));
        let lines = steps.map(|step| format!("{}\t{}\t{}\n", step.id, step.path, step.title));
        format!("{}\t{}\n{}", self.slug, self.title, lines.collect::<String>())
    }
}

/// Reads what [`Track::outline_text`] has written for any number of tracks.
pub fn read_outlines(text: &str) -> Vec<Outline> {
    let mut all: Vec<Outline> = Vec::new();
    for line in text.lines() {
        let mut fields = line.split('\t').map(str::to_owned);
        match (fields.next(), fields.next(), fields.next(), all.last_mut()) {
            (Some(id), Some(path), Some(title), Some(track)) => track.steps.push(Step { id, path, title }),
            (Some(slug), Some(title), None, _) => all.push(Outline { slug, title, steps: Vec::new() }),
            _ => {}
        }
    }
    all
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
    let mut track = Track { slug: slug.to_owned(), title, summary, after: front.list("after"), stages: Vec::new() };
    for (number, line) in (first_line..).zip(body.lines().map(str::trim)).filter(|(_, line)| !line.is_empty()) {
        if let Some(title) = line.strip_prefix("## ") {
            track.stages.push(Stage { title: title.to_owned(), about: String::new(), steps: Vec::new() });
            continue;
        }
        let page = line.strip_prefix("- ").map(page).transpose().map_err(|what| ParseError::new(number, what))?;
        if page.as_ref().is_some_and(|page| track.pages().any(|known| known == page)) {
            return Err(ParseError::new(number, "the track already has this step"));
        }
        match (track.stages.last_mut(), page) {
            (None, _) => return Err(ParseError::new(number, "a track begins with a `##` heading")),
            (Some(stage), Some(page)) => stage.steps.push((number, page)),
            (Some(stage), None) => stage.about = format!("{} {line}", stage.about).trim_start().to_owned(),
        }
    }
    if track.stages.is_empty() || track.stages.iter().any(|stage| stage.steps.is_empty()) {
        return Err(ParseError::new(first_line, "a track needs `##` headings, each with a list of steps"));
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
        Some(("note", slug)) => Some(Page::Note(slug.to_owned())),
        Some(("lab", slug)) => Some(Page::Lab(slug.to_owned())),
        Some(("page", rest)) => link(rest),
        Some(("drills", rest)) => rest
            .split_once(' ')
            .map(|(names, title)| Page::Link { path: format!("{ROUND}{names}"), title: title.trim().to_owned() }),
        _ => None,
    };
    page.ok_or("a step is `note:NAME`, `lab:NAME`, `drills:NAMES A title` or `page:ADDRESS A title`")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(body: &str) -> Result<Track, ParseError> {
        parse_track("tracks/1-short.md", &format!("---\ntitle: T\nsummary: S.\n---\n{body}"))
    }

    #[test]
    fn the_outline_has_the_steps_of_all_stages() {
        let track = parse("## One\n\nTwo\nlines.\n\n- note:pods\n\n## Two\n\n- page:exam Take an exam\n").unwrap();
        assert_eq!(track.stages[0].about, "Two lines.");
        let outlines = read_outlines(&track.outline_text(&Index::default()).repeat(2));
        let steps: Vec<_> = outlines[1].steps.iter().map(|step| (step.id.as_str(), step.path.as_str())).collect();
        assert_eq!(steps, [("notes/pods", "notes/pods"), ("short/take-an-exam", "exam")]);
    }

    #[test]
    fn mistakes_are_reported_with_their_line() {
        for (body, line) in [
            ("- note:pods\n", 5),
            ("## One\n", 5),
            ("## One\n- pods\n", 6),
            ("## One\n- page://elsewhere Title\n", 6),
            ("## One\n- lab:a\n- lab:a\n", 7),
        ] {
            assert_eq!(parse(body).map_err(|error| error.line), Err(line), "{body}");
        }
    }
}
