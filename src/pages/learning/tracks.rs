//! The learner's progress on the list of tracks and on the page of a track (`xtask/src/pages/tracks.rs`).

use super::links::{Signpost, record};
use crate::base::{
    dom, fetch,
    island::{Mount, Place},
    router::Router,
};
use crate::link::store;
use leptos::{either::Either, ev, prelude::*};
use leptos_use_event_listener::use_event_listener;
use lesson::track::{Outline, read_outlines};
use page::today::{History, TrackProgress};
use page::track::Following;

/// The outlines of all tracks; `None` if they cannot be fetched.
pub async fn fetch_outlines(router: Router) -> Option<Vec<Outline>> {
    fetch::text(&router.asset("content/pages/tracks.txt")).await.ok().map(|text| read_outlines(&text))
}

#[component]
pub fn TrackCards(
    /// Each with the slug of its track.
    cards: Vec<(Place, String)>,
) -> impl IntoView {
    let router: Router = expect_context();
    let tracks = LocalResource::new(move || fetch_outlines(router));

    move || {
        let tracks = tracks.get()??;
        let history = History::read(store::get());
        let card = |(place, slug): &(Place, String)| {
            let progress = TrackProgress::new(tracks.iter().find(|track| track.slug == *slug)?, &history);
            let (finished, count) = (progress.finished(), progress.done.len());
            let is_followed = *slug == history.learning.track;
            Some(view! { <TrackCard place=*place is_followed finished count /> })
        };
        Some(cards.iter().filter_map(card).collect_view())
    }
}

#[component]
fn TrackCard(place: Place, is_followed: bool, finished: usize, count: usize) -> impl IntoView {
    let mark = |at| view! { <Mount at after=true><span class="lab-state your-track">"Your track"</span></Mount> };
    view! {
        {place.find("a").filter(|_| is_followed).map(mark)}
        {(finished > 0).then(|| view! { <Mount at=place><ProgressBar finished count /></Mount> })}
    }
}

/// Marks the steps on the page of a track, and says where to go on.
#[component]
pub fn TrackSteps(place: Place, track: Outline) -> impl IntoView {
    let history = History::read(store::get());
    let progress = TrackProgress::new(&track, &history);
    let current = progress.current(&history);
    let (finished, count) = (progress.finished(), progress.done.len());

    let items = place.all("[data-step]").into_iter().zip(&track.steps).zip(&progress.done);
    let items = items.map(|((place, step), &is_done)| {
        view! { <StepItem place is_done is_current=current == Some(step) following=Following::step(&track, step) /> }
    });

    let signpost = match current {
        Some(step) => {
            let has_begun = finished > 0 || history.learning.track == track.slug;
            let above = if has_begun { "Continue" } else { "Start the track" };
            let following = Following::step(&track, step);
            Either::Left(view! { <Signpost path=step.path.clone() above title=step.title.clone() following /> })
        }
        None => Either::Right(view! {
            <Signpost path="tracks" above="You have finished this track" title="Choose another track" />
        }),
    };
    let state = place.find(".track-state");
    let state = state.map(|at| view! { <Mount at replace=true>{signpost}<ProgressBar finished count /></Mount> });

    (items.collect_view(), state)
}

#[component]
fn StepItem(place: Place, is_done: bool, is_current: bool, following: Following) -> impl IntoView {
    if let Some(link) = place.find("a") {
        let follow = move |_| record(&following);
        let _ = use_event_listener(link.element(), ev::click, follow.clone());
        let _ = use_event_listener(link.element(), ev::auxclick, follow);
    }
    if is_done {
        place.element().set_class_name("done");
    } else if is_current {
        dom::set(&place.element(), "aria-current", "step");
    }

    is_done.then(|| view! { <Mount at=place><span class="visually-hidden">"Done"</span></Mount> })
}

#[component]
fn ProgressBar(finished: usize, count: usize) -> impl IntoView {
    // The text beside the bar says the same.
    view! {
        <p class="track-progress">
            <progress max=count value=finished aria-hidden="true"></progress>
            <span>{format!("{finished} of {count} steps done")}</span>
        </p>
    }
}
