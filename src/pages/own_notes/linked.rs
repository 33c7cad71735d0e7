//! The note that has come with a shared link. It is not stored unless you keep it.

use super::{PageTitle, outline::Outline, reader::Reader, start::add_text};
use crate::base::router::Router;
use crate::link::own_notes::OwnNotes;
use leptos::{either::Either, prelude::*, task::spawn_local};
use page::linked_note::LinkedNote;
use tutorial::notes::{Library, Page, intake::Kind};

#[component]
pub fn LinkedPage(outline: Outline) -> impl IntoView {
    let own_notes: OwnNotes = expect_context();
    move || match LinkedNote::decode(&own_notes.linked.read()).filter(|note| Kind::of(&note.name) == Some(Kind::Note)) {
        Some(note) => {
            let page = Page::read(&note.name, &note.text, &Library::default());
            Either::Left(view! { <Keep note /><Reader page anchor=Signal::default() outline /> })
        }
        None => Either::Right(view! {
            <div class="note">
                <PageTitle words="The shared note cannot be read".to_owned() />
                <p class="summary">"Its link is damaged or cut short, or was opened in another tab."</p>
            </div>
        }),
    }
}

#[component]
fn Keep(note: LinkedNote) -> impl IntoView {
    let router: Router = expect_context();
    let failure = RwSignal::new(None::<String>);
    let keep = move |_| {
        let LinkedNote { name, text } = note.clone();
        spawn_local(async move {
            if let Err(reason) = add_text(router, &name, text).await {
                failure.try_set(Some(format!("Nothing was added: {reason}.")));
            }
        });
    };

    view! {
        <div class="own-linked">
            <p>"This note has come with a link."</p>
            <button type="button" class="button small" on:click=keep>"Keep it in your notes"</button>
            {move || failure.get().map(|words| view! { <p role="alert">{words}</p> })}
        </div>
    }
}
