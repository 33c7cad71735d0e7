//! Checks the table against the notes, and gives them their former addresses.

use super::{Moved, PREDICTION, QUIZ, Row, SCENE, STEP};
use crate::block::Block;
use crate::error::ParseError;
use crate::note::{FormerId, Note};
use crate::syllabus::predictions::block_id;

impl Note {
    /// The IDs of its chapters, headings, steps, scenes, predictions and quizzes, as the table writes them.
    pub fn ids(&self) -> Vec<String> {
        let mut ids = Vec::from_iter(self.chapters.iter().map(|chapter| chapter.id.clone()));
        for block in &self.body {
            match block {
                Block::Heading { id, .. } => ids.push(id.clone()),
                Block::Quiz(quiz) => ids.push(format!("{QUIZ}{}", quiz.id)),
                Block::Scene(block) => ids.push(format!("{SCENE}{}", block.scene.id)),
                Block::Step(step) => {
                    ids.push(format!("{STEP}{}", step.task.id));
                    if step.prediction.is_some() {
                        ids.push(format!("{PREDICTION}{}", step.task.id));
                    }
                }
                _ => {}
            }
        }

        for run in self.runs().into_iter().filter(|run| run.prediction.is_some()) {
            ids.push(format!("{PREDICTION}{}", block_id(&run.script)));
        }
        ids
    }

    fn has_id(&self, id: &str) -> bool {
        id.is_empty() || self.ids().iter().any(|own| own == id)
    }
}

/// Adds the former slugs and IDs in the text of the table to their notes.
///
/// # Errors
/// The first line that leads from something that still exists, or to something that does not.
pub(crate) fn apply(text: &str, notes: &mut [(String, Note)]) -> Result<(), ParseError> {
    let table = Moved::parse(text);
    for (line, words) in (1..).zip(text.lines()).filter(|(_, words)| !words.is_empty() && !words.starts_with('#')) {
        let row = Row::parse(words).ok_or_else(|| ParseError::new(line, "write the old address, and the new one"))?;
        check(row, &table, notes).map_err(|what| ParseError::new(line, what))?;

        let served_slug = table.note(row.old.note);
        if let Some((_, note)) = notes.iter_mut().find(|(_, note)| note.slug == served_slug) {
            add_former_address(row, note);
        }
    }
    Ok(())
}

fn check(Row { old, new }: Row<'_>, table: &Moved<'_>, notes: &[(String, Note)]) -> Result<(), String> {
    let find = |slug: &str| {
        let found = notes.iter().find(|(_, note)| note.slug == slug);
        found.map(|(_, note)| note).ok_or_else(|| format!("there is no note `{slug}`"))
    };

    find(table.note(old.note))?;
    if !find(new.note)?.has_id(new.id) {
        return Err(format!("the note `{}` has no id `{}`", new.note, new.id));
    }
    if find(old.note).is_ok_and(|note| note.has_id(old.id)) {
        return Err("the old address still exists".to_owned());
    }
    if table.0.iter().filter(|row| row.old == old).count() > 1 {
        return Err("the old address has another line too".to_owned());
    }
    Ok(())
}

/// Lets the page that answers at the old address find the place without the site's code, if that is on this page.
fn add_former_address(Row { old, new }: Row<'_>, note: &mut Note) {
    if old.id.is_empty() {
        note.former_slugs.push(old.note.to_owned());
        return;
    }

    let heading = note.headings().into_iter().map(|(id, _)| id).find(|id| id == new.id);
    let is_here = new.note == note.slug && (heading.is_some() || new.id.is_empty());
    let is_taken = note.has_id(old.id) || note.former_ids.iter().any(|former| former.id == old.id);
    if is_here && !is_taken {
        note.former_ids.push(FormerId { id: old.id.to_owned(), heading });
    }
}
