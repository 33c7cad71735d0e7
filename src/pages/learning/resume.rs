//! The card with which a returning visitor continues, on the front page and the indexes.

use super::course::{use_course, use_progress_changes};
use super::links::{LeadLink, Signpost, Suggestions};
use crate::base::island::{Mount, Place};
use crate::link::{progress::Progress, store};
use crate::views::hooks::use_today;
use leptos::{either::Either, prelude::*};
use lesson::site::TODAY;
use page::today::{Round, outlook, suggestions};
use page::track::{History, Lead, Vantage};
use page::words::count;

/// Without the files of the course, the page stays as it is for a newcomer.
#[component]
pub fn ResumeCard(place: Place) -> impl IntoView {
    let progress: Progress = expect_context();
    let course = use_course();
    let changes = use_progress_changes();
    let today = use_today();

    move || {
        changes.track();
        let course = course.get()??;
        let history = History::read(store::get(), &course);
        let round = Round::resume(progress.round.get_untracked(), &history, today.get());
        let leads = suggestions(&history, today.get());

        let advice = history.next(Vantage::Home);
        let (lead, afterward) = match round.remaining() {
            0 => (advice, None),
            _ => (to_today(&round), Some(advice)),
        };

        let next_step = view! {
            <Signpost lead />
            {afterward.map(|lead| view! { <p>"After that: " <LeadLink lead /></p> })}
        };

        Some(match greeting_place(place) {
            Some(greeting) => Either::Left(view! {
                <Mount at=greeting replace=true>
                    <section class="resume" aria-label="Where you were">
                        <h2>"Welcome back"</h2>
                        {next_step}
                    </section>
                </Mount>
                <Mount at=place replace=true><Suggestions leads /></Mount>
            }),
            None => Either::Right(view! {
                <Mount at=place replace=true>
                    <section class="resume" aria-label="Where you were">{next_step}<Suggestions leads /></section>
                </Mount>
            }),
        })
    }
}

/// The same on the page Practice, which also says what is due, or when something will be.
#[component]
pub fn DueCard(place: Place) -> impl IntoView {
    let progress: Progress = expect_context();
    let course = use_course();
    let changes = use_progress_changes();
    let today = use_today();

    move || {
        changes.track();
        let course = course.get()??;
        let history = History::read(store::get(), &course);
        let round = Round::resume(progress.round.get_untracked(), &history, today.get());
        let leads = suggestions(&history, today.get());

        let (lead, due) = match round.remaining() {
            0 => (history.next(Vantage::Home), format!("Nothing is due. {}", outlook(&history, today.get()))),
            _ => (to_today(&round), format!("Due today: {}.", round.contents())),
        };
        Some(view! {
            <Mount at=place replace=true>
                <section class="resume" aria-label="What is due"><Signpost lead /><p>{due}</p><Suggestions leads /></section>
            </Mount>
        })
    }
}

fn to_today(round: &Round) -> Lead {
    let reason = format!("Today, about {}", count(round.minutes(), "minute"));
    let title = format!("Repeat {}, then continue", super::count(round.remaining(), "thing"));
    Lead::new(TODAY.path, &reason, &title)
}

/// The place on the first screen of the front page, which only has room for the next step.
fn greeting_place(island: Place) -> Option<Place> {
    Place::new(island.element().closest("main.front").ok()??).find(".front-greeting")
}
