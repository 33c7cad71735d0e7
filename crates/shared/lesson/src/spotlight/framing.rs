//! The keys `view`, `show` and `details`, with which an author chooses the picture of a page, a section or a step.

use serde::{Deserialize, Serialize};

use super::{Cast, Detail, Spotlight, Target, View, focus};
use crate::block::Block;
use crate::error::ParseError;
use crate::front::{self, Front};

pub(crate) const KEYS: [&str; 3] = ["view", "show", "details"];

/// A picture as its author has written it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Framing {
    pub view: Option<View>,
    /// In the words of a `focus`.
    pub show: Vec<String>,
    pub details: Vec<Detail>,
}

impl Framing {
    pub(crate) fn read(keys: &Front) -> Result<Self, ParseError> {
        let details = details(keys.get("details").unwrap_or_default(), keys.line("details"))?;
        Ok(Self { view: keys.view()?, show: keys.list("show"), details })
    }

    /// This picture, in which these targets stand out.
    pub(crate) fn highlighting(&self, targets: Vec<Target>) -> Spotlight {
        let cast = Cast { targets: focus::targets(&self.show), details: self.details.clone() };
        Spotlight { view: self.view.clone().or(Some(View::Diagram)), cast: Some(cast), ..Spotlight::about(targets) }
    }

    /// Takes what a step leaves open from its section. A step with a view of its own has a picture of its own.
    fn complete_from(&mut self, section: &Self) {
        if self.view.is_some() {
            return;
        }

        self.view.clone_from(&section.view);
        if self.show.is_empty() {
            self.show.clone_from(&section.show);
        }
        if self.details.is_empty() {
            self.details.clone_from(&section.details);
        }
    }
}

/// Reads the value of `details`.
pub(crate) fn details(text: &str, line: u32) -> Result<Vec<Detail>, ParseError> {
    let mut details = Vec::new();
    for word in front::list(text) {
        let Some(detail) = Detail::named(&word) else {
            let names = Detail::WORDS.map(|(name, _)| name).join(", ");
            return Err(ParseError::new(line, format!("there is no detail `{word}`; use {names}, or Kind.field")));
        };
        details.push(detail);
    }
    Ok(details)
}

/// Takes the `section` blocks out of a note, and gives each step the picture of the last one before it.
pub(crate) fn assign(blocks: &mut Vec<Block>, page: &Framing) -> Result<(), ParseError> {
    let has_steps = blocks.iter().any(|block| matches!(block, Block::Step(_)));
    let mut current = page.clone();

    for mut block in std::mem::take(blocks) {
        match &mut block {
            Block::Code { language, text } if language == "section" => {
                if !has_steps {
                    return Err(ParseError::new(1, "a `section` block needs a note with steps, or an overview"));
                }
                let in_section = |it: ParseError| ParseError::new(1, format!("in a `section` block: {}", it.what));
                current = section(text, page).map_err(in_section)?;
                continue;
            }
            Block::Step(step) => step.framing.complete_from(&current),
            _ => {}
        }
        blocks.push(block);
    }
    Ok(())
}

fn section(text: &str, page: &Framing) -> Result<Framing, ParseError> {
    let (keys, ..) = front::split(&format!("---\n{text}\n---\n"), &KEYS)?;
    let mut framing = Framing::read(&keys)?;
    if framing.view.is_none() {
        framing.view.clone_from(&page.view);
    }
    Ok(framing)
}
