//! Splits pages into passages at their headings. Answers, hints and solutions are omitted, because learners should find
//! them out themselves.

use super::Passage;
use crate::block::{Block, Run};
use crate::component::Components;
use crate::glossary::Glossary;
use crate::lab::Lab;
use crate::note::Note;
use crate::text::{block_text, inline_text, plain_text};

fn passage(page: &str, title: &str, anchor: &str, heading: &str, text: String) -> Passage {
    let [title, anchor, heading] = [title, anchor, heading].map(str::to_owned);
    Passage { page: Some(page.to_owned()), title, anchor, heading, text, synonyms: Vec::new() }
}

pub(crate) fn of_note(note: &Note, components: &Components) -> Vec<Passage> {
    let page = format!("notes/{}", note.slug);
    let mut out = vec![passage(&page, &note.title, "", "", format!("{}\n", note.summary))];
    out[0].synonyms = subjects(note, components);

    for block in &note.body {
        if let Block::Heading { id, text, .. } = block {
            out.push(passage(&page, &note.title, id, &inline_text(text), String::new()));
        } else if let Some(last) = out.last_mut() {
            last.text.push_str(&block_text(block));
            last.text.push('\n');

            // People paste the messages that they get. In a run block, the output of a prediction is its answer.
            if let Block::Step(step) = block {
                last.text.extend(step.task.drawn(0).expected.iter().flat_map(|piece| [piece, "\n"]));
            }
            if let Block::Run(Run { expect: Some(output), prediction: None, .. }) = block {
                last.text.push_str(output);
                last.text.push('\n');
            }
        }
    }
    out
}

/// The address of a note, and the names of the components that it explains.
fn subjects(note: &Note, components: &Components) -> Vec<String> {
    let mut names = vec![note.slug.clone()];
    for component in components.components.values().filter(|component| component.note == note.slug) {
        names.push(component.name.clone());
        // People say "scheduler" for kube-scheduler.
        names.extend(component.name.strip_prefix("kube-").map(str::to_owned));
    }
    names
}

pub(crate) fn of_lab(lab: &Lab) -> Passage {
    let text = [&lab.summary, "\n", &plain_text(&lab.situation), "\n", &plain_text(&lab.goal)].concat();
    let text = crate::exam::Values::of_lab(&lab.placeholders, None).fill(&text);
    passage(&format!("labs/{}", lab.slug), &lab.title, "", "", text)
}

pub(crate) fn of_page(page: &crate::site::Page) -> Passage {
    passage(page.path, page.title, "", "", page.summary.to_owned())
}

pub(crate) fn of_track(track: &crate::track::Track) -> Passage {
    passage(&format!("tracks/{}", track.slug), &track.title, "", "", track.summary.clone())
}

pub(crate) fn of_deck(deck: &crate::drill::Deck) -> Passage {
    let (page, commands) = (crate::site::DRILLS, deck.drills.iter().map(|drill| drill.command.as_str()));
    let text = format!("Practice {}: {}.", deck.tool, commands.collect::<Vec<_>>().join(", "));
    passage(page.path, page.title, &deck.slug, &deck.title, text)
}

pub(crate) fn of_terms(glossary: &Glossary) -> Vec<Passage> {
    let term = |term: &crate::Term| Passage {
        title: term.name.clone(),
        text: term.sentence.clone(),
        synonyms: term.synonyms.clone(),
        ..Passage::default()
    };
    glossary.terms.values().map(term).collect()
}
