//! The choice of whether a link takes the open note along.

use crate::base::{route::Route, router::Router};
use crate::link::own_notes::OwnNotes;
use leptos::{either::Either, prelude::*};
use page::linked_note::LinkedNote;
use tutorial::notes::intake::Kind;

const STAYS: &str = "Your notes stay in this browser, so the link opens without them.";

/// Shows nothing unless your stored notes are open.
#[component]
pub fn NoteChoice(
    /// Gets the text to append to the link.
    suffix: RwSignal<String>,
) -> impl IntoView {
    let router: Router = expect_context();
    if router.route.get_untracked() != Route::YourNotes {
        return None;
    }

    let Some(note) = open_note() else { return Some(Either::Left(view! { <p class="quiet">{STAYS.to_owned()}</p> })) };
    let Some(encoded) = note.to_suffix() else {
        return Some(Either::Left(
            view! { <p class="quiet">{format!("The open note is too long for a link. {STAYS}")}</p> },
        ));
    };

    let is_taken = move || !suffix.read().is_empty();
    let choose = move |event| suffix.set(if event_target_checked(&event) { encoded.clone() } else { String::new() });
    let consequence = move || match is_taken() {
        true => "The link has the whole text of this note, but neither its pictures nor your other notes.",
        false => STAYS,
    };
    Some(Either::Right(view! {
        <label class="share-choice">
            <input type="checkbox" prop:checked=is_taken on:change=choose />
            <span>"Take the open note along: "<bdi>{note.name}</bdi></span>
        </label>
        <p class="quiet">{consequence}</p>
    }))
}

fn open_note() -> Option<LinkedNote> {
    let (notes, path) = expect_context::<OwnNotes>().opened()?;
    let text = notes.text(&path).filter(|_| Kind::of(&path) == Some(Kind::Note))?;
    Some(LinkedNote { name: path.rsplit('/').next()?.to_owned(), text: text.to_owned() })
}
