//! The choice of whether a link takes the open note along.

use super::FileChoice;
use crate::base::{route::Route, router::Router};
use crate::link::own_notes::OwnNotes;
use leptos::{either::Either, prelude::*};
use page::linked_note::LinkedNote;
use tutorial::notes::intake::Kind;

/// Shows nothing unless your stored notes are open.
#[component]
pub fn NoteChoice(
    /// Gets the text to append to the link.
    suffix: RwSignal<String>,
    /// The note can also be among these files.
    files: FileChoice,
) -> impl IntoView {
    let router: Router = expect_context();
    if router.route.get_untracked() != Route::YourNotes {
        return None;
    }

    let Some((path, note)) = open_note() else {
        return Some(Either::Left(
            view! { <p class="quiet">"The link opens the cluster without your notes beside it."</p> },
        ));
    };

    let is_taken = move || !suffix.read().is_empty();
    let consequence = move || {
        if is_taken() {
            "The link shows the whole text of this note, without its pictures."
        } else if files.has(&path) {
            "The link does not show this note, but has its text as a file, because that is ticked above."
        } else {
            "This note stays in this browser, so the link opens without it."
        }
    };
    let checkbox = note.to_suffix().map(|encoded| {
        let choose =
            move |event| suffix.set(if event_target_checked(&event) { encoded.clone() } else { String::new() });
        view! {
            <label class="share-choice">
                <input type="checkbox" prop:checked=is_taken on:change=choose />
                <span>"Take the open note along: "<bdi>{note.name.clone()}</bdi></span>
            </label>
        }
    });
    let reason = checkbox.is_none().then_some("The open note is too long to be shown by a link. ");
    Some(Either::Right(view! { {checkbox}<p class="quiet">{reason}{consequence}</p> }))
}

/// The open note, and its path in the home directory.
fn open_note() -> Option<(String, LinkedNote)> {
    let (notes, path) = expect_context::<OwnNotes>().opened()?;
    let text = notes.text(&path).filter(|_| Kind::of(&path) == Some(Kind::Note))?;
    let note = LinkedNote { name: path.rsplit('/').next()?.to_owned(), text: text.to_owned() };
    Some((path, note))
}
