//! An answer in a few words, for the diagram.

use crate::actions::{Action, FileEdit};
use crate::case::{Answer, Purpose};
use crate::labels::Label;
use crate::objects::Named;

/// The labels that the links of an answer have, or else its deepest cause.
pub fn of(answer: &Answer) -> Vec<Label> {
    let labels = answer.chain.iter().filter_map(|link| Some(Label { place: link.place()?, words: link.label()? }));
    let labels: Vec<Label> = labels.collect();

    // A budget only matters once the node that it holds back is being drained.
    if answer.verdict.is_fine() && labels.iter().all(|label| label.place != answer.subject) {
        return Vec::new();
    }
    if labels.is_empty() { deepest(answer).into_iter().collect() } else { labels }
}

/// `None` unless the chain leads to a change. Without one, it mostly tells of something that is still starting.
fn deepest(answer: &Answer) -> Option<Label> {
    let change = answer.blamed().next()?;
    let sentences = super::cause(answer)?;
    let fact = answer.first_fault().iter().rfind(|link| link.purpose() == Purpose::Fact)?;
    let place = fact.place()?;

    // The edited line says more than the beginning of a log.
    if let Action::File { path, edit: FileEdit::Lines { added, .. }, .. } = &*change.action
        && let [line] = &added[..]
    {
        let file = path.rsplit('/').next().unwrap_or(path);
        let words = format!("{file} now has {}", line.trim().trim_start_matches("- "));
        return Some(Label { place, words });
    }

    // The object needs no name on itself.
    let name = Named::new(&place.kind, &place.name).to_string();
    let words = sentences.replace(&format!("{} ", super::say(&name).text), "It ");
    Some(Label { place, words })
}
