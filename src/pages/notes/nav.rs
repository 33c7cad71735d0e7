//! The list that unfolds above a page: the pages of the learner's track, the labs of one subject, or all notes.

use crate::base::{dom, layout::Piece, route::Route, router::Router};
use crate::link::{
    catalog::{Catalog, Loaded},
    progress::{Progress, Trail},
};
use crate::views::hooks::{Overridable, in_next_frame};
use leptos::{either::EitherOf3, html, prelude::*};
use lesson::Index;

/// What the list shows.
#[derive(Clone, PartialEq)]
enum Listed {
    Nothing,
    Notes,
    /// The labs with this subject.
    Labs(Option<String>),
    Track(Trail),
}

#[component]
pub fn NotesNav() -> impl IntoView {
    let catalog: Catalog = expect_context();
    let router: Router = expect_context();
    let progress: Progress = expect_context();

    // Wherever you go, the text needs the room.
    let open = Overridable::<bool>::until(move || (router.route.get(), router.visits.get()));

    let listed = Memo::new(move |_| {
        let route = router.route.get();
        let trail = progress.trail.get().filter(|trail| trail.steps.iter().any(|(step, ..)| *step == route.path()));
        match (route, trail) {
            // The essay stands alone.
            (route, _) if route.path() == lesson::site::ESSAY => Listed::Nothing,
            (Route::Note(_) | Route::Lab(_), Some(trail)) => Listed::Track(trail),
            (Route::Lab(slug), _) => Listed::Labs(catalog.look(|index| Some(index.lab(&slug)?.subject().to_owned()))),
            (Route::Tour | Route::Note(_) | Route::Cluster | Route::Console, _) => Listed::Notes,
            _ => Listed::Nothing,
        }
    });
    let label = move || match listed.get() {
        Listed::Labs(_) => "Labs",
        Listed::Track(_) => "Your track",
        Listed::Notes | Listed::Nothing => "Notes",
    };

    let nav = NodeRef::<html::Nav>::new();
    Effect::new(move |_| {
        catalog.index.track();
        if open.get() {
            in_next_frame(move || _ = nav.get_untracked().and_then(|nav| show_current(&nav)));
        }
    });

    let list = move || match catalog.index.get() {
        Loaded::Loading => EitherOf3::A(view! { <p class="quiet">"Loading the list…"</p> }),
        Loaded::Failed(reason) => EitherOf3::B(view! {
            <p class="quiet">{format!("The list could not be loaded: {reason}.")}</p>
            <button type="button" class="button" on:click=move |_| catalog.fetch_index()>"Fetch it again"</button>
        }),
        Loaded::Here(index) => {
            let groups = if open.get() { groups(&index, listed.get()) } else { Vec::new() };
            let piece = |group: Group| view! { <Piece><LinkGroup group=group.clone() /></Piece> };
            EitherOf3::C(groups.into_iter().map(piece).collect_view())
        }
    };

    view! {
        <nav
            node_ref=nav
            class="notes-nav"
            class:open=move || open.get()
            aria-label=label
            hidden=move || listed.get() == Listed::Nothing
        >
            <button
                type="button"
                class="notes-nav-toggle"
                aria-expanded=move || open.get().to_string()
                aria-controls="notes-list"
                on:click=move |_| open.set(!open.get())
            >
                "Contents"
            </button>
            <div class="notes-list" id="notes-list">{list}</div>
        </nav>
    }
}

/// Scrolls the list to the open page. `scrollIntoView` would also move the place at which the Tab key begins.
fn show_current(nav: &web_sys::Element) -> Option<()> {
    let (list, link) = (nav.get_bounding_client_rect(), dom::query(nav, "[aria-current]")?.get_bounding_client_rect());
    if link.top() < list.top() || link.bottom() > list.bottom() {
        nav.set_scroll_top(nav.scroll_top() + (link.top() - list.top() - list.height() / 2.0) as i32);
    }
    Some(())
}

/// A heading, if any, and its pages, each with its path, its title and whether it has been read.
type Group = (Option<String>, Vec<(String, String, bool)>);

fn groups(index: &Index, listed: Listed) -> Vec<Group> {
    let page = |route: Route, title: &str| (route.path(), title.to_owned(), false);
    let (top, sections, route): (_, _, fn(String) -> Route) = match listed {
        Listed::Nothing => return Vec::new(),
        Listed::Track(Trail { slug, title, steps }) => {
            let top = vec![page(Route::Track(slug), "About the track"), page(Route::Notes, "All notes")];
            return vec![(None, top), (Some(title), steps)];
        }
        Listed::Notes => (vec![page(Route::Notes, "All notes")], index.sections(), Route::Note),
        Listed::Labs(subject) => {
            let mut sections = index.lab_sections();
            sections.retain(|section| section.pages.first().map(|lab| lab.subject()) == subject.as_deref());
            (vec![page(Route::Labs, "All labs")], sections, Route::Lab)
        }
    };
    let sections = sections.iter().map(|section| {
        let pages = section.pages.iter().map(|entry| page(route(entry.slug.clone()), &entry.title));
        (Some(section.title.to_owned()), pages.collect())
    });
    std::iter::once((None, top)).chain(sections).collect()
}

#[component]
fn LinkGroup(group: Group) -> impl IntoView {
    let (heading, pages) = group;
    let link = |(path, title, is_read)| view! { <PageLink path title is_read /> };

    view! {
        {heading.map(|heading| view! { <p class="nav-section">{heading}</p> })}
        <ul>{pages.into_iter().map(link).collect_view()}</ul>
    }
}

#[component]
fn PageLink(path: String, title: String, is_read: bool) -> impl IntoView {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let route = Route::parse(&path);
    let href = if path.contains('#') { router.asset(&path) } else { router.href_like(&route, &path) };

    let lab = if let Route::Lab(slug) = &route { Some(slug.clone()) } else { None };
    let mark = move || {
        let state = match &lab {
            Some(slug) => (progress.of(slug) == Some(true)).then_some("solved"),
            None => is_read.then_some("done"),
        };
        state.map(|state| view! { <span class="solved-mark" role="img" aria-label=state>"✓"</span> })
    };
    let current = move || (router.route.get() == route).then_some("page");

    view! { <li><a href=href aria-current=current>{title}</a>{mark}</li> }
}
