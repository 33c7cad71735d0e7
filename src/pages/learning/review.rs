//! `/review`: asks the questions that are due again. They are taken from the pages of their notes.

use super::{Page, add, count, quiz};
use crate::base::dom::today;
use crate::base::{dom, fetch, paint::el};
use crate::link::store;
use crate::link::store::kinds::learning::Record;

/// The most questions at a time, so that a long break does not end in a wall of them.
const QUESTIONS_MAX: usize = 10;

/// Says how many questions are due, or when the next one is.
pub(super) fn state(record: &Record) -> String {
    let today = today();
    match (record.due(today).count(), record.cards.iter().map(|card| card.due.saturating_sub(today)).min()) {
        (_, None) => "There is nothing to review. When you get a quiz in a note wrong, it appears here.".to_owned(),
        (0, Some(1)) => "Nothing is due today. The next question comes back tomorrow.".to_owned(),
        (0, Some(days)) => format!("Nothing is due today. The next question comes back in {days} days."),
        (due, _) => format!("Due today: {}.", count(due, "question")),
    }
}

pub(super) async fn build(page: &Page) -> Option<()> {
    let (place, record) = (dom::query(&page.body, ".learning")?, Record::read(store::get()));
    let said = el("p", "").add_to(&place)?;
    for card in record.due(today()).take(QUESTIONS_MAX) {
        let note = el("div", "").build()?;
        match fetch::text(&page.router.asset(&format!("content/pages/{}.html", card.note))).await {
            Ok(html) => note.set_inner_html(&html),
            Err(reason) if reason.contains("404") => {}
            Err(reason) => {
                add(&place, "p", "verdict wrong", &format!("A question could not be loaded: {reason}."))?;
                break;
            }
        }
        let Some(section) = dom::all(&note, ".quiz").into_iter().find(|it| quiz::id(it) == card.question) else {
            // A new release has reworded or removed the question.
            Record::change(store::get(), |record| record.cards.retain(|other| other != card));
            continue;
        };
        place.append_child(&section).ok()?;
        quiz::build(&section, Some(&card.note))?;
        let source = add(&place, "p", "quiz-source", "From the note ")?;
        page.link(&source, "", &format!("notes/{}", card.note), &dom::query(&note, "h1")?.text_content()?)?;
    }
    let record = Record::read(store::get());
    said.set_text_content(Some(&state(&record)));
    if record.due(today()).count() > QUESTIONS_MAX {
        add(&place, "p", "", "When you have answered these, open this page again for more.")?;
    }
    let path = if record.track.is_empty() { "tracks".to_owned() } else { format!("tracks/{}", record.track) };
    let words = if record.track.is_empty() { "Choose a track" } else { "Back to your track" };
    page.link(&el("p", "").add_to(&place)?, "", &path, words).map(drop)
}
