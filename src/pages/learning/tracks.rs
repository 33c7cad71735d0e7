//! The learner's progress on Learn and on the page of a track (`xtask/src/build/pages/tracks.rs`).

use super::course::{use_course, use_progress_changes};
use super::links::{Signpost, record};
use crate::base::{
    dom,
    island::{Mount, Place, Text},
    route::{Route, below_base},
    router::Router,
};
use crate::link::store;
use leptos::{ev, prelude::*};
use lesson::data::Island;
use page::track::{Following, History, Standing, TrackProgress, Vantage};
use picture::map::mastery;
use wasm_bindgen::JsCast;

#[component]
pub fn TrackIslands(text: Text) -> impl IntoView {
    let course = use_course();
    let changes = use_progress_changes();
    let map = text.islands(|island| matches!(island, Island::Mastery).then_some(()));
    let cards = text.islands(|island| if let Island::TrackCard(slug) = island { Some(slug.clone()) } else { None });
    let pages = text.islands(|island| if let Island::Track(slug) = island { Some(slug.clone()) } else { None });

    move || {
        changes.track();
        let course = course.get()??;
        let history = History::read(store::get(), &course);
        let progress_of = |slug: &str| Some(TrackProgress::new(course.track(slug)?, &history));

        let next = history.next(Vantage::Home);
        let current_track = next.following.track();

        for (place, ()) in &map {
            light_up(*place, &history);
        }
        let cards = cards
            .iter()
            .filter_map(|(place, slug)| Some(track_card(*place, &progress_of(slug)?, current_track == Some(slug))));
        let pages = pages.iter().filter_map(|(place, slug)| Some(track_page(*place, &progress_of(slug)?, &history)));

        Some((cards.collect_view(), pages.collect_view()))
    }
}

fn light_up(place: Place, history: &History<'_>) {
    let router: Router = expect_context();
    let base = router.asset("");
    place.element().set_inner_html(&mastery::markup(&base, |part| history.of_part(part)));

    // The router only follows links of HTML.
    dom::listen(place.element(), ev::click, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let address = target.and_then(|target| target.closest("a").ok()??.get_attribute("href"));
        let is_plain = !(event.ctrl_key() || event.meta_key() || event.shift_key());

        if let Some(path) = address.as_deref().and_then(|address| below_base(&base, address)).filter(|_| is_plain) {
            event.prevent_default();
            router.go(&Route::parse(path));
        }
    });
}

fn track_card(place: Place, progress: &TrackProgress<'_>, is_current: bool) -> impl IntoView + use<> {
    mark_current(place, is_current);
    progress_bar(progress).map(|bar| view! { <Mount at=place>{bar}</Mount> })
}

fn mark_current(place: Place, is_current: bool) {
    if is_current {
        dom::set(&place.element(), "aria-current", "step");
    } else {
        let _ = place.element().remove_attribute("aria-current");
    }
}

/// Marks the items of a track, and says where to go on.
fn track_page(place: Place, progress: &TrackProgress<'_>, history: &History<'_>) -> impl IntoView + use<> {
    let track = progress.track;
    let current = history.current(track);

    let items = place.all("li.standing").into_iter().zip(&track.items).zip(&progress.marks);
    let items = items.map(|((place, item), &standing)| {
        let score = history.score(item);
        view! { <TrackItem place standing score is_current=current == Some(item) following=Following::item(track, item) /> }
    });

    if let Some(shortcut) = place.find(".shortcuts") {
        _ = shortcut.element().toggle_attribute_with_force("hidden", progress.is_passed());
    }

    let bar = progress_bar(progress);
    let mut lead = history.next(Vantage::Track(track));
    if current.is_some() {
        lead.reason = if bar.is_some() { "Continue" } else { "Start the track" }.to_owned();
    }
    let state = place.find(".track-state").map(|at| view! { <Mount at replace=true><Signpost lead />{bar}</Mount> });

    (items.collect_view(), state)
}

#[component]
fn TrackItem(
    place: Place,
    standing: Standing,
    score: Option<String>,
    is_current: bool,
    following: Following,
) -> impl IntoView {
    if let Some(link) = place.find("a") {
        let follow = move |_| record(&following);
        dom::listen(link.element(), ev::click, follow.clone());
        dom::listen(link.element(), ev::auxclick, follow);
    }
    place.element().set_class_name(&format!("standing {}", standing.class()));
    mark_current(place, is_current);

    let facts = place.find(".lab-facts").filter(|_| standing != Standing::New);
    let is_score = score.is_some();
    let words = score.unwrap_or_else(|| standing.words().to_owned());
    facts.map(|at| {
        view! { <Mount at><span class="standing-words" class:is-score=is_score>" · " <strong>{words}</strong></span></Mount> }
    })
}

/// One segment for each item; `None` before the learner has begun.
fn progress_bar(progress: &TrackProgress<'_>) -> Option<impl IntoView + use<>> {
    let summary = progress.summary()?;
    let segments = progress.marks.iter().map(|standing| view! { <i class=standing.class()></i> }).collect_view();

    // The text beside the bar says the same.
    Some(view! {
        <p class="track-progress segmented">
            <span class="segments" aria-hidden="true">{segments}</span>
            <span>{summary}</span>
        </p>
    })
}
