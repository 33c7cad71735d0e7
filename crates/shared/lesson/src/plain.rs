//! A file in `notes/` that has no header, such as a student's own.

use std::collections::BTreeSet;

use crate::block::Block;
use crate::error::ParseError;
use crate::note::{Note, normalize, number_and_name, parse_note};
use crate::spotlight::{Framing, Spotlight, View};
use crate::{inline_text, markdown, slugify};

/// The section of such notes in the list.
const SECTION: &str = "Your own";
/// They follow the notes of the course.
const FIRST_ORDER: u32 = 100_000;

/// Parses a note with or without a header.
pub(crate) fn parse_any_note(path: &str, text: &str) -> Result<Note, ParseError> {
    if text.trim_start().starts_with("---") {
        return parse_note(path, text);
    }

    let (_, name) = number_and_name(path);
    let mut body = markdown::parse_plain(&normalize(text)?)?;
    let heading = body.blocks.iter().find_map(|block| match block {
        Block::Heading { text, .. } => Some(inline_text(text)),
        _ => None,
    });
    if matches!(body.blocks.first(), Some(Block::Heading { .. })) {
        body.blocks.remove(0);
    }
    for block in &mut body.blocks {
        // The first level is that of the title.
        if let Block::Heading { level: level @ 1, .. } = block {
            *level = 2;
        }
    }

    // An address only has ASCII, and at most 80 characters.
    let ascii: String = name.chars().map(|c| if c.is_ascii() { c } else { ' ' }).take(60).collect();
    Ok(Note {
        slug: slugify(&format!("own {ascii}")),
        title: heading.unwrap_or_else(|| name.to_owned()),
        summary: String::new(),
        section: SECTION.to_owned(),
        order: FIRST_ORDER,
        focus: Vec::new(),
        framing: Framing::default(),
        spotlight: Spotlight { view: Some(View::Diagram), ..Spotlight::default() },
        tools: crate::Tools::default(),
        since: String::new(),
        body: body.blocks,
        setup: None,
        etcd_release: None,
        references: body.references,
        warnings: body.warnings,
        former_ids: Vec::new(),
        former_slugs: Vec::new(),
        sections: Vec::new(),
        chapters: Vec::new(),
        carried_file: None,
    })
}

/// Orders the notes without a header as they are listed, and numbers those whose address is taken.
pub(crate) fn arrange(notes: &mut [(String, Note)]) {
    let others = notes.iter().filter(|(_, note)| note.order != FIRST_ORDER);
    let mut slugs: BTreeSet<String> = others.map(|(_, note)| note.slug.clone()).collect();
    let plain = notes.iter_mut().map(|(_, note)| note).filter(|note| note.order == FIRST_ORDER);

    for (number, note) in (1..).zip(plain) {
        note.order += number;
        while !slugs.insert(note.slug.clone()) {
            note.slug = format!("{}-{number}", note.slug);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_without_a_header_has_its_first_heading_as_its_title() {
        let text = "# Week *2*\n\nSee [pods](../pods.md)<br/> and ![a store](a.png): <font>logs <pod></font>\n";
        let note = parse_any_note("notes/My Week_2.md", text).unwrap();

        assert_eq!((note.slug.as_str(), note.title.as_str()), ("own-my-week-2", "Week 2"));
        assert_eq!(crate::plain_text(&note.body), "See pods and a store: logs <pod>");
        assert_eq!(note.warnings, []);
    }

    #[test]
    fn files_with_the_same_name_get_different_addresses() {
        let with_header = "---\ntitle: A\nsummary: B\nsection: C\n---\n";
        let files = [("notes/a/image.md", ""), ("notes/b/image.md", ""), ("notes/10-own-image.md", with_header)];
        let mut notes = files.map(|(path, text)| (path.to_owned(), parse_any_note(path, text).unwrap()));
        arrange(&mut notes);

        assert!(notes[0].1.order < notes[1].1.order);
        assert_eq!(notes.map(|(_, note)| note.slug), ["own-image-1", "own-image-2", "own-image"]);
    }

    #[test]
    fn a_mistake_in_a_header_is_still_reported() {
        assert!(parse_any_note("notes/10-a.md", "---\ntitel: A\n---\n").is_err());
    }
}
