//! Chapters: the `##` sections of a long note, which the site shows one at a time, on one cluster.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::block::Block;
use crate::error::ParseError;
use crate::front::Front;
use crate::moved::CHAPTER;

/// The part of an address after `#` that shows all chapters as one page.
pub const ONE_PAGE: &str = "one-page";

/// A section of a note. The text before the first heading belongs to the first one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chapter {
    /// `chapter-` and the ID of its heading, as in its address and in the record of learning.
    pub id: String,
    pub title: String,
    /// Its positions in the body of its note.
    pub blocks: Range<usize>,
    /// Its positions among the steps of its note; never empty.
    pub steps: Range<usize>,
}

/// Divides the body of a note with `layout: chapters`. Any other note has no chapters.
pub(crate) fn divide(front: &Front, blocks: &[Block]) -> Result<Vec<Chapter>, ParseError> {
    if front.get("layout") != Some("chapters") {
        return Ok(Vec::new());
    }
    let error = |what: String| ParseError::new(front.line("layout"), what);
    let steps_before = |end: usize| blocks[..end].iter().filter(|block| matches!(block, Block::Step(_))).count();

    let mut headings = Vec::new();
    for (position, block) in blocks.iter().enumerate() {
        if let Block::Heading { level: 2, id, text } = block {
            headings.push((position, id, crate::inline_text(text)));
        }
    }
    if headings.len() < 2 {
        return Err(error("a note in chapters needs at least two `##` headings".into()));
    }

    let mut chapters = Vec::new();
    let mut start = 0;
    for (index, (_, id, title)) in headings.iter().enumerate() {
        let end = headings.get(index + 1).map_or(blocks.len(), |(position, ..)| *position);
        let steps = steps_before(start)..steps_before(end);
        if steps.is_empty() {
            return Err(error(format!("the chapter “{title}” has no step: add one, or write its heading with `###`")));
        }

        chapters.push(Chapter { id: format!("{CHAPTER}{id}"), title: title.clone(), blocks: start..end, steps });
        start = end;
    }
    Ok(chapters)
}

/// The file that the header key `carry` names.
pub(crate) fn carried_file(front: &Front) -> Result<Option<String>, ParseError> {
    let Some(name) = front.get("carry") else { return Ok(None) };
    let is_plain = name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));

    if !is_plain || front.get("layout") != Some("chapters") {
        let what =
            "`carry` needs `layout: chapters`, and the name of a file in the home directory, such as `shop.yaml`";
        return Err(ParseError::new(front.line("carry"), what));
    }
    Ok(Some(name.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chapters(body: &str) -> Result<Vec<Chapter>, ParseError> {
        let text = format!("---\ntitle: T\nsummary: S.\nsection: S\nlayout: chapters\n---\n{body}");
        crate::parse_note("notes/1-t.md", &text).map(|note| note.chapters)
    }

    fn step(id: &str) -> String {
        format!("```step {id}\nLook\n--- do\nls\n```\n")
    }

    #[test]
    fn the_opening_and_smaller_headings_stay_within_a_chapter() {
        let body = format!("Words.\n## One\n{}### More\n{}## Two\n{}", step("a"), step("b"), step("c"));
        let found = Vec::from_iter(chapters(&body).unwrap().into_iter().map(|it| (it.id, it.blocks, it.steps)));

        assert_eq!(found, [("chapter-one".to_owned(), 0..5, 0..2), ("chapter-two".to_owned(), 5..7, 2..3)]);
    }

    #[test]
    fn a_chapter_without_a_step_is_named() {
        let error = chapters(&format!("## One\n{}## Two\nWords.", step("a"))).unwrap_err();
        assert!(error.what.contains("“Two” has no step"), "{}", error.what);
        assert!(chapters(&step("a")).is_err());
    }
}
