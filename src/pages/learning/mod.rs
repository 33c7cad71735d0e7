//! The learner's path: Today, tracks, the next step, quizzes with their review, and the steps of notes.
//!
//! All of it is a part of its own, which works on the elements of a page. Without it, the page stays as the build has
//! written it, and answers are folded away.

mod quiz;
mod reading;
mod review;
mod steps;
mod today;
mod tracks;

use crate::base::{
    dom,
    layout::Layout,
    lazy,
    paint::{Create, el},
    route::Route,
    router::Router,
};
use crate::link::{progress::Progress, store, world_link::ReadingFacet};
use leptos::prelude::*;
use page::today::is_returning;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};
use web_sys::Element;

/// What is added to, and for whom.
struct Page {
    body: Element,
    route: Route,
    router: Router,
    progress: Progress,
    world: ReadingFacet,
    layout: Layout,
}

/// Adds the learner's path to a page, or to a piece of it.
pub fn add_to(body: &Element) {
    let (Some(router), Some(progress)) = (use_context::<Router>(), use_context::<Progress>()) else { return };
    let route = router.route.get_untracked();
    let is_needed = match route {
        // A first visit does not need the part.
        Route::Front | Route::Notes => is_returning(store::get()) && dom::query(body, ".resume-place").is_some(),
        // The tour is also shown behind the cluster and the console.
        Route::Tour | Route::Cluster | Route::Console => false,
        _ => dom::query(body, ".note-footer, .note-step, .quiz, .predict, .learning, .step-place").is_some(),
    };
    if is_needed {
        let page = Page {
            body: body.clone(),
            route,
            router,
            progress,
            world: ReadingFacet::from_context(),
            layout: expect_context(),
        };
        lazy::enable_styles();
        // The next page tries again if the part cannot be fetched.
        spawn_local(async move { _ = build(page).await });
    }
}

#[wasm_split(learning, fallible)]
fn build(page: Page) -> Result<(), SplitLoaderError> {
    let note = if let Route::Note(slug) = &page.route { Some(slug.as_str()) } else { None };
    for section in dom::all(&page.body, ".quiz") {
        quiz::build(&section, note.filter(|_| !page.router.embedded));
    }
    if page.body.is_connected() {
        reading::build(&page);
    }
    if !page.router.embedded && page.body.is_connected() {
        spawn_local(async move {
            today::build_card(&page).await;
            match &page.route {
                Route::Learn | Route::Tracks => tracks::build_list(&page).await,
                Route::Track(slug) => tracks::build_track(&page, slug).await,
                Route::Today => today::build_page(&page).await,
                Route::Note(_) | Route::Lab(_) => steps::build(&page).await,
                _ => None,
            };
        });
    }
    Ok(())
}

/// Creates an element with a text in `parent`.
fn add(parent: &Element, tag: &'static str, class: &str, text: &str) -> Option<Element> {
    el(tag, class).text(text).add_to(parent)
}

impl Page {
    /// Creates a link to an address below the site's base.
    fn link(&self, parent: &Element, class: &str, path: &str, text: &str) -> Option<Element> {
        let link = add(parent, "a", class, text)?;
        dom::set(&link, "href", &self.router.asset(path));
        Some(link)
    }

    /// Creates a large link with a small line above its title.
    fn signpost(&self, parent: &Element, path: &str, above: &str, title: &str) -> Option<Element> {
        let link = self.link(parent, "signpost", path, "")?;
        add(&link, "span", "direction", above)?;
        add(&link, "span", "", title)?;
        Some(link)
    }
}

/// `1 question`, `2 questions`
pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
