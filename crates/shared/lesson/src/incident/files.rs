//! Parses the files in `content/incidents`.

use super::{AREAS, Application, Distraction, Fault, PARTS, PartCheck, System};
use crate::block::Block;
use crate::error::ParseError;
use crate::exam::Values;
use crate::front::{self, Front};
use crate::glossary::Glossary;
use crate::note::normalize;
use crate::sections::{self, Section};
use crate::{Attempt, attempt, goals, html, lab, markdown};

/// The seconds that a fault takes to show, unless its file says otherwise.
const WAIT: u32 = 25;

const OPTIONAL: [&str; 4] = ["Also right", "Wrong", "Blind", "Parts"];
/// The sections with commands for the prover.
const ATTEMPTS: [&str; 3] = ["Also right", "Wrong", "Blind"];

/// A file with exactly the expected sections.
struct File {
    slug: String,
    front: Front,
    sections: Vec<Section>,
}

impl File {
    fn parse(path: &str, text: &str, keys: &[&str], titles: &[&str]) -> Result<Self, ParseError> {
        let text = normalize(text)?;
        let (front, body, first_line) = front::split(&text, keys)?;
        let parsed = markdown::parse(body, first_line)?;
        if let Some(warning) = parsed.warnings.into_iter().next() {
            return Err(warning);
        }
        let (before, sections) = sections::split(parsed.blocks);
        let found = sections.iter().filter(|one| !one.body.is_empty()).map(|one| one.title.as_str());
        let required: Vec<&str> = titles.iter().copied().filter(|title| !OPTIONAL.contains(title)).collect();
        if !before.is_empty()
            || !found.filter(|title| !(OPTIONAL.contains(title) && titles.contains(title))).eq(required.iter().copied())
        {
            return Err(ParseError::new(first_line, format!("the sections have to be {}", required.join(", "))));
        }
        let slug = path.rsplit('/').next().unwrap_or(path).trim_end_matches(".md").to_owned();
        Ok(Self { slug, front, sections })
    }

    fn blocks(&self, title: &str) -> &[Block] {
        self.sections.iter().find(|one| one.title == title).map(|one| one.body.as_slice()).unwrap_or_default()
    }

    fn html(&self, title: &str) -> String {
        render(self.blocks(title))
    }

    /// Each item of the lists in a section, as a list of its own.
    fn items(&self, title: &str) -> Vec<String> {
        let of_block = |block: &Block| match block {
            Block::List { start, items } => {
                items.iter().map(|item| render(&[Block::List { start: *start, items: vec![item.clone()] }])).collect()
            }
            _ => Vec::new(),
        };
        self.blocks(title).iter().flat_map(of_block).collect()
    }

    fn script(&self, title: &str) -> String {
        lab::script(self.blocks(title))
    }

    fn attempts(&self) -> Result<Vec<Attempt>, ParseError> {
        let sections = self.sections.iter().filter(|one| ATTEMPTS.contains(&one.title.as_str()));
        let all: Result<Vec<_>, _> = sections.map(|one| attempt::of_section(&one.title, &one.body)).collect();
        Ok(all.map_err(|what| ParseError::new(1, what))?.concat())
    }

    fn values(&self) -> Result<String, ParseError> {
        let values = self.front.require("values")?;
        Values::draw(&values, 0).map(|_| values).map_err(|what| ParseError::new(self.front.line("values"), what))
    }

    fn areas(&self) -> Result<Vec<String>, ParseError> {
        let areas = self.front.list("area");
        if areas.is_empty() || areas.iter().any(|area| !AREAS.contains(&area.as_str())) {
            return Err(ParseError::new(self.front.line("area"), format!("`area` has some of {}", AREAS.join(", "))));
        }
        Ok(areas)
    }

    fn one_of(&self, key: &str, known: &[String]) -> Result<String, ParseError> {
        let refuse = || ParseError::new(self.front.line(key), format!("`{key}` is one of {}", known.join(", ")));
        self.front.get(key).map(str::to_owned).filter(|value| known.contains(value)).ok_or_else(refuse)
    }
}

/// The folder of a shape in the content.
pub(crate) fn folder(shape: &str) -> String {
    if shape.is_empty() { "incidents".to_owned() } else { format!("incidents/shapes/{shape}") }
}

fn render(blocks: &[Block]) -> String {
    html::blocks(&html::Context::new("", &Glossary::default()), blocks)
}

pub(crate) fn system(shape: &str, text: &str) -> Result<System, ParseError> {
    let file = File::parse(
        "",
        text,
        &["members", "parts", "values"],
        &["Runbook", "Goal", "Functions", "Setup", "Check", "Parts", "Blind"],
    )?;
    let members = match file.front.get("members") {
        None => 0,
        Some("3") => 3,
        Some("5") => 5,
        Some(_) => return Err(ParseError::new(file.front.line("members"), "`members` is 3, 5 or left out")),
    };
    let parts = file.front.list("parts");
    let parts = if parts.is_empty() { PARTS.map(str::to_owned).into() } else { parts };
    Ok(System {
        shape: shape.to_owned(),
        members,
        part_checks: part_checks(file.blocks("Parts"), &parts)?,
        parts,
        blind: file.attempts()?,
        values: file.values()?,
        runbook: file.html("Runbook"),
        goal: file.html("Goal"),
        items: file.items("Goal"),
        functions: file.script("Functions"),
        setup: file.script("Setup"),
        check: goals::script(&file.script("Check")).0,
    })
}

fn part_checks(section: &[Block], parts: &[String]) -> Result<Vec<PartCheck>, ParseError> {
    let read = |blocks: &[Block]| {
        let [Block::Heading { text, .. }, Block::Paragraph(_), Block::Code { text: script, .. }] = blocks else {
            return None;
        };
        let part = crate::inline_text(text);
        parts.contains(&part).then(|| PartCheck { part, question: render(&blocks[1..2]), script: script.clone() })
    };

    let checks: Option<_> = section.chunks(3).map(read).collect();
    checks.ok_or_else(|| {
        ParseError::new(1, "`## Parts` has a heading with the name, a question and an `sh` fence for each part")
    })
}

pub(crate) fn application(path: &str, text: &str) -> Result<Application, ParseError> {
    let file = File::parse(path, text, &["title", "values"], &["Story"])?;
    let (title, values, story) = (file.front.require("title")?, file.values()?, file.html("Story"));
    Ok(Application { slug: file.slug, title, values, story })
}

pub(crate) fn distraction(system: &System, path: &str, text: &str) -> Result<Distraction, ParseError> {
    let file = File::parse(path, text, &["title"], &["Setup", "Explanation"])?;
    Ok(Distraction {
        shape: system.shape.clone(),
        setup: file.script("Setup"),
        explanation: file.html("Explanation"),
        slug: file.slug,
    })
}

pub(crate) fn fault(system: &System, path: &str, text: &str) -> Result<Fault, ParseError> {
    let keys = ["title", "area", "part", "release", "breaks", "wait", "ask", "answer", "note"];
    let file = File::parse(
        path,
        text,
        &keys,
        &["Symptom", "Setup", "Hints", "Solution", "Explanation", "Also right", "Wrong"],
    )?;
    let hints = match file.blocks("Hints") {
        [Block::List { items, .. }] if items.len() >= 2 => items,
        _ => return Err(ParseError::new(1, "`## Hints` is a list with at least two items")),
    };
    Ok(Fault {
        shape: system.shape.clone(),
        title: file.front.require("title")?,
        areas: file.areas()?,
        part: file.one_of("part", &system.parts)?,
        release: file.front.get("release").unwrap_or_default().to_owned(),
        breaks: file.front.number("breaks", 1)?,
        wait: file.front.number("wait", WAIT)?,
        ask: file.front.get("ask").unwrap_or_default().to_owned(),
        answer: file.front.require("answer")?,
        note: file.front.require("note")?,
        symptom: file.html("Symptom"),
        hints: hints.iter().map(|hint| render(hint)).collect(),
        setup: file.script("Setup"),
        solution: file.script("Solution"),
        explanation: file.html("Explanation"),
        attempts: file.attempts()?,
        slug: file.slug,
    })
}
