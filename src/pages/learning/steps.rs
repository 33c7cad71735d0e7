//! Where the learner is in a track, and the link to the next step below a note or a lab.

use super::{Page, add};
use crate::base::{
    dom, fetch,
    paint::{Create, el},
};
use crate::link::store;
use crate::link::{progress::Trail, store::kinds::learning::Record};
use leptos::prelude::*;
use lesson::track::{Outline, Step, read_outlines};
use page::today::{History, TrackProgress};
use web_sys::{Element, Event};

/// The outlines of all tracks; `None` if they cannot be fetched.
pub(super) async fn outlines(page: &Page) -> Option<Vec<Outline>> {
    fetch::text(&page.router.asset("content/pages/tracks.txt")).await.ok().map(|text| read_outlines(&text))
}

fn trail(way: &TrackProgress) -> Trail {
    let step = |(step, is_done): (&Step, &bool)| (step.path.clone(), step.title.clone(), *is_done);
    let steps = way.track.steps.iter().zip(&way.done).map(step).collect();
    Trail { slug: way.track.slug.clone(), title: way.track.title.clone(), steps }
}

/// Draws a bar with the number of finished steps.
pub(super) fn draw_progress(way: &TrackProgress, parent: &Element) -> Option<()> {
    let line = el("p", "track-progress").add_to(parent)?;
    // The text beside it says the same.
    el("progress", "")
        .with("max", &way.done.len().to_string())
        .with("value", &way.finished().to_string())
        .with("aria-hidden", "true")
        .add_to(&line)?;
    add(&line, "span", "", &format!("{} of {} steps done", way.finished(), way.done.len())).map(drop)
}

/// Makes a link to a step choose this track. A page that is no note or lab counts as done when it is opened.
pub(super) fn follow(way: &TrackProgress, link: &Element, step: &Step) {
    let (track, visited) = (way.track.slug.clone(), (step.id != step.path).then(|| step.id.clone()));
    on_follow(link, move |record| {
        record.track.clone_from(&track);
        visited.iter().for_each(|step| record.finish(step));
    });
}

/// Changes the record when a link is followed, also into another tab.
fn on_follow(link: &Element, change: impl Fn(&mut Record) + Clone + 'static) {
    for name in ["click", "auxclick"] {
        let change = change.clone();
        dom::listen(link, name, move |_: Event| _ = Record::change(store::get(), &change));
    }
}

/// Remembers the open note or lab, and adds the next step to it.
pub(super) async fn build(page: &Page) -> Option<()> {
    let (place, path) = (dom::query(&page.body, ".note-footer, .step-place")?, page.route.path());
    let title = dom::query(&page.body.closest(".note").ok()??, "h1")?.text_content()?;
    Record::change(store::get(), |record| record.last = Some((path.clone(), title)));
    let tracks = outlines(page).await?;
    let history = History::read(store::get());
    let followed = tracks.iter().find(|track| track.slug == history.learning.track);
    let mut way = followed.map(|track| TrackProgress::new(track, &history));
    page.progress.trail.set(way.as_ref().map(trail));
    if let Some((way, at)) = way.as_mut().and_then(|way| way.position(&path).map(|at| (way, at))) {
        // In a track, its next step replaces the reading order.
        dom::query(&place, ".neighbours, .next-lab").iter().for_each(Element::remove);
        return next_step(page, &place, way, at);
    }
    // The card of a solved lab already names the next lab.
    if !place.class_list().contains("note-footer") {
        return None;
    }
    let line = el("p", "in-tracks").add_to(&place)?;
    if let Some(track) = followed {
        add(&line, "span", "", "Back to your track:")?;
        return page.link(&line, "", &format!("tracks/{}", track.slug), &track.title).map(drop);
    }
    for track in tracks.iter().filter(|track| track.steps.iter().any(|step| step.path == path)) {
        if !line.has_child_nodes() {
            add(&line, "span", "", "Tracks with this page:")?;
        }
        page.link(&line, "", &format!("tracks/{}", track.slug), &track.title)?;
    }
    Some(())
}

fn next_step(page: &Page, place: &Element, way: &mut TrackProgress, at: usize) -> Option<()> {
    let (nav, overview) = (el("div", "track-nav").add_to(place)?, format!("tracks/{}", way.track.slug));
    let line = add(&nav, "p", "", &format!("Step {} of {} in ", at + 1, way.done.len()))?;
    page.link(&line, "", &overview, &way.track.title)?;
    way.done[at] = true;
    let link = match way.open_from(at) {
        Some(step) => {
            let link = page.signpost(&nav, &step.path, "Next step", &step.title)?;
            follow(way, &link, step);
            link
        }
        None => page.signpost(&nav, &overview, "This is your last step", "See your progress")?,
    };
    // A lab is only finished by solving it.
    let here = way.track.steps[at].id.clone();
    if here.starts_with("notes/") {
        on_follow(&link, move |record| record.finish(&here));
    }
    Some(())
}
