//! Asks the quiz questions that are due again. They are taken from the pages of their notes.

use super::{Page, add, quiz};
use crate::base::dom::today;
use crate::base::{
    dom, fetch,
    paint::{Create, el},
};
use crate::link::store;
use crate::link::store::kinds::learning::Record;
use web_sys::Element;

/// The most questions at a time, so that a long break does not end in a wall of them.
const QUESTIONS_MAX: usize = 10;

/// Adds the questions to `place`.
pub(super) async fn ask(page: &Page, place: &Element) -> Option<()> {
    let record = Record::read(store::get());
    for card in record.due(today()).take(QUESTIONS_MAX) {
        let note = el("div", "").build()?;
        match fetch::text(&page.router.asset(&format!("content/pages/{}.html", card.note))).await {
            Ok(html) => note.set_inner_html(&html),
            Err(reason) if reason.contains("404") => {}
            Err(reason) => {
                add(place, "p", "verdict wrong", &format!("A question could not be loaded: {reason}."))?;
                break;
            }
        }
        let Some(section) = dom::all(&note, ".quiz").into_iter().find(|it| quiz::id(it) == Some(card.question)) else {
            add(
                place,
                "p",
                "quiz-source",
                "One of your questions is no longer in the notes, so it has left your review.",
            )?;
            Record::change(store::get(), |record| record.cards.retain(|other| other != card));
            continue;
        };
        place.append_child(&section).ok()?;
        quiz::build(&section, Some(&card.note))?;
        let source = add(place, "p", "quiz-source", "From the note ")?;
        page.link(&source, "", &format!("notes/{}", card.note), &dom::query(&note, "h1")?.text_content()?)?;
    }
    let record = Record::read(store::get());
    if record.due(today()).count() > QUESTIONS_MAX {
        add(place, "p", "", "When you have answered these, open this page again for more.")?;
    }
    Some(())
}
