//! A note: one page of the course.

use protocol::{EtcdRelease, LabSetup};
use serde::{Deserialize, Serialize};

use crate::block::{Block, Reference, Run};
use crate::chapter::{self, Chapter};
use crate::data::PageData;
use crate::error::ParseError;
use crate::overview::{self, Section};
use crate::spotlight::{self, Framing, Spotlight, focus, framing};
use crate::step::{self, Step};
use crate::{MAX_FILE_BYTES, Tools, front, markdown};

const KEYS: [&str; 9] = ["carry", "title", "summary", "order", "section", "focus", "layout", "since", "tools"];
const REQUIRED_KEYS: [&str; 3] = ["title", "summary", "section"];

/// One page of the course, parsed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// The page's address, derived from the file name.
    pub slug: String,
    pub title: String,
    /// One sentence, for lists and descriptions.
    pub summary: String,
    /// The section in the list of notes.
    pub section: String,
    /// The position in the list of all notes.
    pub order: u32,
    /// The words of its `focus`.
    pub focus: Vec<String>,
    /// The picture that its header names.
    pub framing: Framing,
    /// What the picture shows beside it, before the first step.
    pub spotlight: Spotlight,
    pub tools: Tools,
    /// The versions with which the page was tested, as text.
    pub since: String,
    pub body: Vec<Block>,
    /// The cluster in which its steps begin; `None` without steps.
    pub setup: Option<LabSetup>,
    /// The release of etcd that its header names: see [`protocol::Session::etcd_release`].
    pub etcd_release: Option<EtcdRelease>,
    /// All links of the body, with their lines.
    pub references: Vec<Reference>,
    /// Mistakes for the author to fix that do not prevent the page from being read.
    pub warnings: Vec<ParseError>,
    /// The ids that its headings had in earlier releases, from `moved.txt`.
    pub former_ids: Vec<FormerId>,
    /// The notes that it has replaced, from the same table.
    pub former_slugs: Vec<String>,
    /// Only an [overview](crate::overview) has any.
    pub sections: Vec<Section>,
    /// Only a note with `layout: chapters` has any.
    pub chapters: Vec<Chapter>,
    /// The file in the home directory that goes on with the reader from one chapter to the next.
    pub carried_file: Option<String>,
}

/// An id that links from outside may still use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerId {
    pub id: String,
    /// The id of the heading that it leads to; `None` for the text before the first heading.
    pub heading: Option<String>,
}

impl Note {
    /// Whether it is an [overview](crate::overview).
    pub fn is_overview(&self) -> bool {
        !self.sections.is_empty()
    }

    /// The data of its page, without the islands.
    pub fn data(&self) -> PageData {
        PageData {
            title: self.title.clone(),
            spotlight: self.spotlight.clone(),
            tools: self.tools,
            setup: self.setup.clone(),
            etcd_release: self.etcd_release,
            carried_file: self.carried_file.clone(),
            ..PageData::default()
        }
    }

    /// The run blocks of the page in order, including those in lists and callouts.
    pub fn runs(&self) -> Vec<&Run> {
        runs(&self.body)
    }

    /// Its run blocks, followed by its hidden `proof` blocks.
    pub fn runs_and_proofs(&self) -> Vec<&Run> {
        let proofs = self.body.iter().filter_map(|block| if let Block::Proof(run) = block { Some(run) } else { None });
        self.runs().into_iter().chain(proofs).collect()
    }

    /// Its steps in order.
    pub fn steps(&self) -> Vec<&Step> {
        self.body.iter().filter_map(|block| if let Block::Step(step) = block { Some(&**step) } else { None }).collect()
    }

    /// Its scenes in order.
    pub fn scenes(&self) -> Vec<&crate::scene::SceneBlock> {
        crate::scene::all_in(&self.body).collect()
    }

    /// The ids and texts of the page's headings, for links to them and for the table of contents.
    pub fn headings(&self) -> Vec<(String, String)> {
        let heading = |block: &Block| match block {
            Block::Heading { id, text, .. } => Some((id.clone(), crate::inline_text(text))),
            _ => None,
        };
        self.body.iter().filter_map(heading).collect()
    }
}

/// The run blocks among these blocks and inside them, in order.
pub(crate) fn runs(blocks: &[Block]) -> Vec<&Run> {
    let mut out = Vec::new();
    collect_runs(blocks, &mut out);
    out
}

fn collect_runs<'a>(blocks: &'a [Block], out: &mut Vec<&'a Run>) {
    for block in blocks {
        match block {
            Block::Run(run) => out.push(run),
            Block::List { items, .. } => items.iter().for_each(|item| collect_runs(item, out)),
            Block::Callout { body, .. } | Block::Quote(body) => collect_runs(body, out),
            _ => {}
        }
    }
}

/// Derives a page's address from the path of its file: `notes/20-etcd/24-quorum.md` → `quorum`. The number is only for
/// sorting.
pub fn slug_from_path(path: &str) -> String {
    let (_, slug) = number_and_name(path);
    slug.to_string()
}

/// The keys that the header of a note can have.
fn known_keys() -> Vec<&'static str> {
    [&KEYS[..], &framing::KEYS, &step::parse::CLUSTER_KEYS].concat()
}

/// Whether a file is meant as a lesson, even if its header has a typing error. Other tools have headers too, so it needs
/// all three required keys, or two of them and no unknown one.
pub fn is_lesson(text: &str) -> bool {
    let text = crate::unix_text(text);
    let Some(header) = text.trim_start().strip_prefix("---") else { return false };
    let lines = header.lines().skip(1).take_while(|line| line.trim_end() != "---");
    let keys: Vec<&str> = lines.filter_map(|line| Some(line.split_once(':')?.0.trim())).collect();

    let means = |typed: &str, key: &str| typed == key || crate::search::is_slip(typed, key);
    let required = REQUIRED_KEYS.iter().filter(|key| keys.iter().any(|typed| means(typed, key))).count();
    let are_known = keys.iter().all(|typed| known_keys().iter().any(|key| means(typed, key)));
    required == 3 || required == 2 && are_known
}

/// Parses a note; `path` is its path under `content/`, which determines the slug, and the order if the header has none.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_note(path: &str, text: &str) -> Result<Note, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &known_keys())?;
    let (number, slug) = number_and_name(path);
    if slug.is_empty() || crate::slugify(slug) != slug {
        return Err(ParseError::new(1, format!("`{path}`: name the file NN-words-with-hyphens.md")));
    }
    let title = front.require("title")?;
    let summary = front.require("summary")?;
    let section = front.require("section")?;
    let order = front.number("order", number)?;

    let focus = front.list("focus");
    let framing = Framing::read(&front)?;
    let mut spotlight = framing.highlighting(focus::targets(&focus));

    let mut body = markdown::parse(body, first_line)?;
    let sections = overview::take_sections(&front, &mut body.blocks)?;
    if !sections.is_empty() {
        // You explore the picture of an overview, so it keeps its controls.
        spotlight.cast.take_if(|cast| cast.targets.is_empty());
    }

    framing::assign(&mut body.blocks, &framing)?;
    crate::scene::parse::place_in_note(slug, &mut body.blocks)?;
    let setup = step::parse::setup(slug, &front, &mut body.blocks)?;
    if let Some(setup) = &setup {
        spotlight::commands::assign(&mut body.blocks, setup, &spotlight);
    }

    let etcd_release = front.get("etcd").map(str::parse).transpose();
    let etcd_release = etcd_release.map_err(|what: String| ParseError::new(front.line("etcd"), what))?;

    Ok(Note {
        slug: slug.to_string(),
        title,
        summary,
        section,
        order,
        focus,
        framing,
        spotlight,
        tools: Tools::read(&front)?,
        since: front.get("since").unwrap_or("").to_string(),
        setup,
        etcd_release,
        chapters: chapter::divide(&front, &body.blocks)?,
        carried_file: chapter::carried_file(&front)?,
        body: body.blocks,
        references: body.references,
        warnings: body.warnings,
        former_ids: Vec::new(),
        former_slugs: Vec::new(),
        sections,
    })
}

pub(crate) fn number_and_name(path: &str) -> (u32, &str) {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let name = name.strip_suffix(".md").unwrap_or(name);
    match name.split_once('-').map(|(number, rest)| (number.parse::<u32>(), rest)) {
        Some((Ok(number), rest)) => (number, rest),
        _ => (0, name),
    }
}

/// Normalizes line endings, fills the placeholders for releases, and checks the maximum size.
pub(crate) fn normalize(text: &str) -> Result<String, ParseError> {
    if text.len() > MAX_FILE_BYTES {
        return Err(ParseError::new(1, format!("the file is longer than {MAX_FILE_BYTES} bytes")));
    }
    Ok(crate::releases::fill(crate::unix_text(text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lesson_with_a_mistake_in_its_header_is_an_error() {
        for header in [
            "titel: A\nsummary: B\nsection: C\n---",
            "title: A\nsummary: B\n---",
            "title: A\nsummary: B\nsection: C\ncolor: red\n---",
            "title: A\nsummary: B\nsection: C",
        ] {
            let text = format!("\u{feff}---\r\n{header}\n");
            assert!(is_lesson(&text) && parse_note("notes/10-a.md", &text).is_err(), "{header}");
        }
    }

    #[test]
    fn the_header_of_another_tool_makes_no_lesson() {
        for text in [
            "# Week 2",
            "---\ntags:\n  - cka\n---\n",
            "---\ntitle: A\nlayout: post\n---\nsummary: B\nsection: C",
            "---\ntitle: A\nsummary: B\ndraft: false\n---\n",
        ] {
            assert!(!is_lesson(text), "{text}");
        }
    }
}
