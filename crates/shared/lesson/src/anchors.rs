//! The ids of headings that earlier releases had. Courses link to them, so each one leads to the section that now has
//! its subject.

use crate::error::ParseError;
use crate::note::{FormerId, Note};

/// The target in `anchors.txt` for a section that has become the introduction of its note.
const INTRODUCTION: &str = "-";

/// Adds the ids in the text of `anchors.txt` to their notes.
///
/// # Errors
/// The first line that names a missing note or heading, or an id that the note already has.
pub(crate) fn add(text: &str, notes: &mut [(String, Note)]) -> Result<(), ParseError> {
    for (line, words) in (1..).zip(text.lines()).filter(|(_, words)| !words.is_empty() && !words.starts_with('#')) {
        add_one(words, notes).map_err(|what| ParseError::new(line, what))?;
    }
    Ok(())
}

fn add_one(words: &str, notes: &mut [(String, Note)]) -> Result<(), String> {
    let parts = words.split_once(' ').and_then(|(address, target)| Some((address.split_once('#')?, target.trim())));
    let ((slug, id), target) = parts.ok_or("write `NOTE#OLD-ID NEW-ID`")?;
    let found = notes.iter_mut().find(|(_, note)| note.slug == slug);
    let (_, note) = found.ok_or_else(|| format!("there is no note `{slug}`"))?;
    let headings = note.headings();
    let has = |id: &str| headings.iter().any(|(heading, _)| heading == id);
    if has(id) || note.former_ids.iter().any(|former| former.id == id) {
        return Err(format!("the note `{slug}` already has the id `{id}`"));
    }
    if target != INTRODUCTION && !has(target) {
        return Err(format!("the note `{slug}` has no heading `{target}`"));
    }
    let heading = (target != INTRODUCTION).then(|| target.to_owned());
    note.former_ids.push(FormerId { id: id.to_owned(), heading });
    Ok(())
}
