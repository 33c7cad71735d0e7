//! The list of notes beside the page.

use super::catalog::{Catalog, Loaded};
use crate::reactive::{Effect, Memo, RwSignal, each, live_flag, live_option, live_text, live_view, on};
use crate::{dom, layout::piece, practice::progress::Progress, route::Route, router::Router};
use leptos::prelude::*;
use lesson::Index;

/// On a screen of this width, the notes are too narrow for a list beside the text (`style/notes.css`).
const COLLAPSED: &str = "(max-width: 36rem)";

#[component]
pub fn NotesNav() -> impl IntoView {
    let catalog: Catalog = expect_context();
    let router: Router = expect_context();
    // In a narrow pane, the list is collapsed while a note is open.
    let open = RwSignal::new(false);
    Effect::new(move |_| open.set(matches!(router.route.get(), Route::Notes)));
    let is_collapsed = dom::follow_media(COLLAPSED);
    // On lab pages, the list contains the labs.
    let labs = Memo::new(move |_| matches!(router.route.get(), Route::Labs | Route::Lab(_) | Route::Incidents));
    // A phone only shows the list on request.
    let is_needed = Memo::new(move |_| open.get() || !is_collapsed.get());
    view! {
        <nav class="notes-nav" aria-label=live_text(move || if labs.get() { "Labs" } else { "Notes" }) class:open=live_flag(move || open.get())>
            <button
                type="button"
                class="notes-nav-toggle"
                aria-expanded=live_text(move || open.get().to_string())
                aria-controls="notes-list"
                on:click=on(move |_| open.update(|open| *open = !*open))
            >
                "Contents"
            </button>
            <div class="notes-list" id="notes-list">
                {live_view(move || match catalog.index.get() {
                    Loaded::Loading => view! { <p class="quiet">"Loading the list…"</p> }.into_any(),
                    Loaded::Failed(reason) => {
                        view! {
                            <p class="quiet">{format!("The list could not be loaded: {reason}.")}</p>
                            <button type="button" class="button" on:click=on(move |_| catalog.fetch_index())>
                                "Fetch it again"
                            </button>
                        }
                            .into_any()
                    }
                    Loaded::Here(_) if !is_needed.get() => ().into_any(),
                    Loaded::Here(index) => list(&index, labs.get(), router),
                })}
            </div>
        </nav>
    }
}

/// The mark after the name of a solved lab.
#[component]
fn SolvedMark() -> impl IntoView {
    view! { <span class="solved-mark" role="img" aria-label="solved" title="Solved">"✓"</span> }
}

fn list(index: &Index, labs: bool, router: Router) -> AnyView {
    let progress: Progress = expect_context();
    let link = move |route: Route, title: String, is_solved: bool| {
        let href = router.href(&route);
        let current = move || (router.route.get() == route).then_some("page");
        let solved = is_solved.then(|| view! { <SolvedMark /> });
        view! { <li><a href=href aria-current=live_option(current)>{title}</a>{solved}</li> }.into_any()
    };
    let (sections, route): (_, fn(String) -> Route) =
        if labs { (index.lab_sections(), Route::Lab) } else { (index.sections(), Route::Note) };
    let sections = each(sections.iter().map(|section| {
        let title = section.title.to_owned();
        let is_solved = |slug: &str| labs && progress.of(slug) == Some(true);
        let pages =
            section.pages.iter().map(|page| (route(page.slug.clone()), page.title.clone(), is_solved(&page.slug)));
        let pages: Vec<_> = pages.collect();
        piece(move || {
            let links = each(pages.iter().cloned().map(|(route, title, is_solved)| link(route, title, is_solved)));
            view! { <p class="nav-section">{title.clone()}</p><ul>{links}</ul> }.into_any()
        })
    }));
    view! {
        <ul>
            {(!labs).then(|| link(Route::Tour, "Tour".to_owned(), false))}
            {if labs {
                link(Route::Labs, "All labs".to_owned(), false)
            } else {
                link(Route::Notes, "All notes".to_owned(), false)
            }}
        </ul>
        {sections}
    }
    .into_any()
}
