//! Drills: the page `/drills` with its map, and the rounds on that page and at the end of notes.
//!
//! All but this file is the part `drills`. A round has a worker of its own, so it never touches the learner's cluster.

mod backup;
mod changes;
mod link;
mod log;
mod map;
mod progress;
mod screen;
mod summary;
mod text;
mod turn;
mod verdict;
mod world;

use crate::base::dom;
use crate::base::island::{Mount, Place};
use crate::base::lazy::Lazy;
use crate::base::router::{MAIN, Router};
use leptos::{either::Either, ev, prelude::*};
use screen::lazy_screen;

/// Where drills are shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Setting {
    /// They have the page to themselves.
    Page,
    /// They end a note.
    Note,
}

/// Brings a place for drills to life. What the build has written there stands in for them until they have loaded.
#[component]
pub fn Drills(
    place: Place,
    /// The drills at the end of a note; empty on the page of the drills.
    ids: Vec<String>,
) -> impl IntoView {
    let stand_in = place.find(".drills-stand-in")?;
    Some(view! {
        <Mount at=place>
            {if ids.is_empty() {
                Either::Left(view! { <OnPage stand_in /> })
            } else {
                Either::Right(view! { <InNote link=stand_in names=ids.join(",") /> })
            }}
        </Mount>
    })
}

/// Shows the drills that the address names, or the map.
#[component]
fn OnPage(stand_in: Place) -> impl IntoView {
    let router: Router = expect_context();
    // The link that skips to the content must not end a round.
    let names = Memo::new(move |last: Option<&String>| match router.fragment.get() {
        fragment if fragment == MAIN => last.cloned().unwrap_or_default(),
        fragment => fragment,
    });
    // The stand-in says that the drills are loading.
    let on_failure = move || stand_in.element().remove();

    view! { <Lazy view=move || lazy_screen(names.into(), Setting::Page, stand_in) fallback=|| () on_failure /> }
}

/// Starts a round in place of a link, once that is followed.
#[component]
fn InNote(link: Place, names: String) -> impl IntoView {
    let names = Signal::stored(names);
    let is_started = RwSignal::new(false);
    dom::listen(link.element(), ev::click, move |event| {
        event.prevent_default();
        is_started.set(true);
    });

    view! {
        <Show when=move || is_started.get()>
            <Lazy view=move || lazy_screen(names, Setting::Note, link) fallback=|| () />
        </Show>
    }
}
