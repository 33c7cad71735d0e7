//! The learner's progress on the list of tracks and on the page of a track (`xtask/src/pages/tracks.rs`).

use super::{
    Page, add,
    steps::{draw_progress, follow, outlines},
};
use crate::base::dom::{self, all};
use crate::link::store;
use crate::link::store::kinds::learning::Record;
use page::today::{History, TrackProgress};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

pub(super) async fn build_list(page: &Page) -> Option<()> {
    let tracks = outlines(page).await?;
    let history = History::read(store::get());
    for track in &tracks {
        let item = dom::query(&page.body, &format!("[data-track='{}']", track.slug))?;
        if track.slug == history.learning.track {
            let mark = add(&item, "span", "lab-state your-track", "Your track")?;
            dom::query(&item, "a")?.insert_adjacent_element("afterend", &mark).ok()?;
        }
        let way = TrackProgress::new(track, &history);
        if way.finished() > 0 {
            draw_progress(&way, &item)?;
        }
    }
    Some(())
}

pub(super) async fn build_track(page: &Page, slug: &str) -> Option<()> {
    // The first link may be followed before the outlines have arrived.
    let (track, steps) = (slug.to_owned(), dom::query(&page.body, ".learning")?);
    dom::listen(&steps, "click", move |event: Event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if target
            .is_some_and(|target| matches!(target.closest("[data-step] a, .track-state.neighbours a"), Ok(Some(_))))
        {
            Record::change(store::get(), |record| record.track.clone_from(&track));
        }
    });
    let tracks = outlines(page).await?;
    let history = History::read(store::get());
    let way = TrackProgress::new(tracks.iter().find(|track| track.slug == slug)?, &history);
    let current = way.current(&history);
    for ((item, step), is_done) in all(&page.body, "[data-step]").iter().zip(&way.track.steps).zip(&way.done) {
        let link = dom::query(item, "a")?;
        follow(&way, &link, step);
        if *is_done {
            item.set_class_name("done");
            add(item, "span", "visually-hidden", "Done")?;
        } else if current == Some(step) {
            dom::set(item, "aria-current", "step");
        }
    }
    let state = dom::query(&page.body, ".track-state")?;
    state.set_class_name("track-state");
    state.set_text_content(None);
    match current {
        Some(step) => {
            let above =
                if way.finished() > 0 || history.learning.track == slug { "Continue" } else { "Start the track" };
            follow(&way, &page.signpost(&state, &step.path, above, &step.title)?, step);
        }
        None => _ = page.signpost(&state, "tracks", "You have finished this track", "Choose another track")?,
    }
    draw_progress(&way, &state)
}
