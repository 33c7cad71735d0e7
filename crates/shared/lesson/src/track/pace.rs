//! How long the pages of a track take. The pace is an assumption, not a measurement.

use crate::folder::Content;
use crate::track::{Page, Track};
use crate::{Block, block_text};

/// For technical text and commands that are new to the reader.
const WORDS_PER_MINUTE: usize = 150;
const QUESTION_MINUTES: usize = crate::question::MINUTES as usize;
const ROUND_MINUTES: usize = 5;
const INCIDENT_MINUTES: usize = 10;

/// The minutes for all pages of a track.
pub fn of_track(content: &Content, track: &Track) -> usize {
    track.pages().filter_map(|page| of_page(content, page)).sum()
}

/// The minutes for a page; `None` if the learner chooses its length, as in the exam.
pub fn of_page(content: &Content, page: &Page) -> Option<usize> {
    match page {
        Page::Note(slug) => {
            let (_, note) = content.notes.iter().find(|(_, note)| note.slug == *slug)?;
            Some(of_text(&note.body))
        }
        Page::Chapter { note, id } => content.chapter(note, id).map(|(_, text)| of_text(text)),
        Page::Lab(slug) => content.labs.iter().find(|(_, lab)| lab.slug == *slug).map(|(_, lab)| lab.minutes as usize),
        Page::Question(_) => Some(QUESTION_MINUTES),
        Page::Trial(_) => Some(crate::trial::MINUTES as usize),
        Page::Link { .. } if page.drills().is_some() => Some(ROUND_MINUTES),
        Page::Link { path, .. } => path.starts_with("incidents").then_some(INCIDENT_MINUTES),
    }
}

/// The minutes for a note or a chapter.
pub fn of_text(blocks: &[Block]) -> usize {
    blocks.iter().map(seconds).sum::<usize>().div_ceil(60)
}

/// The time to read a block, and to do what it asks for.
fn seconds(block: &Block) -> usize {
    let doing = match block {
        Block::Run(run) if run.prediction.is_some() => 60,
        Block::Run(_) | Block::Quiz(_) | Block::Live(_) => 30,
        Block::Step(step) => {
            let typing = if step.task.is_asked { 60 } else { 15 };
            typing + if step.prediction.is_some() { 30 } else { 0 }
        }
        Block::Figure(figure) => 10 * figure.captions.len(),
        Block::Scene(_) => 90,
        Block::Question { .. } => QUESTION_MINUTES * 60,
        _ => 0,
    };
    doing + block_text(block).split_whitespace().count() * 60 / WORDS_PER_MINUTE
}
