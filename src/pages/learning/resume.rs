//! The card with which a returning visitor continues, on the front page and the indexes.

use super::course::{use_course, use_progress_changes};
use super::links::{Link, Signpost, Suggestions};
use crate::base::{
    dom,
    island::{Mount, Place},
    route::Route,
    router::Router,
};
use crate::link::{progress::Progress, store};
use leptos::prelude::*;
use lesson::site::TODAY;
use page::today::{Round, suggestions};
use page::track::{History, Lead};
use page::words::count;

/// Without the files of the course, the page stays as it is for a newcomer.
#[component]
pub fn ResumeCard(place: Place) -> impl IntoView {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let course = use_course();
    let changes = use_progress_changes();

    move || {
        changes.track();
        let course = course.get()??;
        let history = History::read(store::get(), &course);
        let round = Round::resume(progress.round.get_untracked(), &history, dom::today());
        let leads = suggestions(&history, dom::today());

        let continuation = history.continuation();
        let (lead, afterward) = match round.remaining() {
            0 => (continuation, None),
            things => {
                let reason = format!("Today, about {}", count(round.minutes(), "minute"));
                let title = format!("Repeat {}, then continue", super::count(things, "thing"));
                (Lead::new(TODAY.path, &reason, &title), Some(continuation))
            }
        };

        // The first screen of the front page ends with its heading, so Today goes before that.
        if let Some(parent) = place.element().parent_element().filter(|_| router.route.get_untracked() == Route::Front)
        {
            let _ = parent.insert_adjacent_element("afterbegin", &place.element());
        }

        Some(view! {
            <Mount at=place replace=true>
                <section class="resume" aria-label="Where you were">
                    <Signpost lead />
                    {afterward.map(|Lead { address, title, .. }| view! {
                        <p>"After that: " <Link path=address text=title /></p>
                    })}
                    <Suggestions leads />
                </section>
            </Mount>
        })
    }
}
