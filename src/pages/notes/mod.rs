//! The notes: the list, the open note, the tour, and the messages while a page is loading or if it fails to load.
//!
//! A page is an HTML fragment that the build creates from its Markdown file. It contains no data of the reader.

mod enhance;
pub mod lab;
mod nav;
pub mod search;
pub mod worlds;

use crate::base::{
    component::named,
    fetch,
    layout::{ClusterView, Layout, Stage, piece, prerendered::Prerendered},
    lazy::Lazy,
    route::Route,
    router::{Router, TEXT},
};
use crate::link::{
    catalog::{Catalog, Loaded},
    embed::{self, Event},
    world_link::{NoteFacet, REPLAY_PARAMETER},
};
use crate::pages::{author, practice};
pub use enhance::{Body, all};
pub use lab::{CONTROLS, PageWithControls};
use leptos::prelude::*;
use nav::NotesNav;
use page::cluster::Need;

/// The visible page.
#[derive(Clone, PartialEq)]
enum Page {
    Loading,
    /// The tour, a note, a lab or a list of them, as HTML.
    Opened(String),
    Exam,
    /// A lab from the address.
    Foreign,
    Missing,
    Failed(String),
    Incidents,
}

#[component]
pub fn NotesPane() -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let page = RwSignal::new(Page::Loading);
    let pane = NodeRef::<leptos::html::Div>::new();
    follow_route(router, catalog, page);
    let stage: Stage = expect_context();
    let prerendered: Prerendered = expect_context();
    // How far each page was scrolled, in pixels. The browser only restores this for the window.
    let places = StoredValue::new(Vec::<(Route, i32)>::new());
    let remember = move |_: web_sys::Event| {
        let (route, is_open) = (router.route.get_untracked(), page.with_untracked(|page| *page != Page::Loading));
        if let Some(pane) = pane.get_untracked().filter(|_| is_open) {
            places.update_value(|places| {
                places.retain(|(of, _)| *of != route);
                places.push((route, pane.scroll_top()));
            });
        }
    };
    // A new page is scrolled to its top, or to the heading in the address. If you return to a page, or are already reading
    // its prerendered copy, you keep your place.
    Effect::new(move |_| {
        if !stage.is_built() {
            return;
        }
        let top = page.with(|page| match page {
            Page::Opened(html) => prerendered.take_scrolled(html),
            _ => 0,
        });
        let (fragment, route) = (router.fragment.get(), router.route.get_untracked());
        let left = places.with_value(|places| places.iter().find(|(of, _)| *of == route).map(|(_, top)| *top));
        let top = left.filter(|_| router.has_returned.get_untracked()).unwrap_or(top);
        crate::base::dom::on_next_frame(move |_| {
            if fragment.is_empty() {
                if let Some(pane) = pane.get_untracked() {
                    pane.set_scroll_top(top);
                }
            } else if let Some(found) = crate::base::dom::document().and_then(|page| page.get_element_by_id(&fragment))
            {
                found.scroll_into_view();
            }
        });
    });
    view! {
        <div class="notes" hidden=move || router.route.get() == Route::Playground>
            {piece(|| view! { <NotesNav /> }.into_any())}
            <div class="note-scroll" id=TEXT tabindex="-1" node_ref=pane on:scroll=remember>
                {move || draw(page.get(), catalog)}
            </div>
        </div>
    }
}

fn draw(page: Page, catalog: Catalog) -> AnyView {
    match page {
        Page::Incidents => view! { <Lazy view=practice::incidents::lazy_page /> }.into_any(),
        Page::Loading => view! { <Body html=LOADING.to_owned() class="note note-loading" /> }.into_any(),
        Page::Opened(html) if html.contains(CONTROLS) => view! { <PageWithControls html=html /> }.into_any(),
        Page::Opened(html) => view! { <Body html=html class=enhance::NOTE /> }.into_any(),
        Page::Exam => view! { <Lazy view=practice::exam::lazy_page /> }.into_any(),
        Page::Foreign => view! { <Lazy view=author::lazy_foreign_lab /> }.into_any(),
        Page::Missing => view! { <Body html=MISSING.to_owned() class="note" /> }.into_any(),
        Page::Failed(reason) => view! {
            <div class="note">
                <h1>"This page could not be loaded"</h1>
                <p role="alert">{format!("The reason: {reason}.")}</p>
                <p>
                    <button type="button" class="button" on:click=move |_| catalog.fetch_index()>"Try again"</button>
                </p>
            </div>
        }
        .into_any(),
    }
}

const LOADING: &str = "<p class=\"visually-hidden\" role=\"status\">The page is loading.</p>\
    <div class=\"bone bone-title\"></div><div class=\"bone\"></div><div class=\"bone\"></div>\
    <div class=\"bone bone-short\"></div>";

/// Relative addresses are resolved against the site's base.
const MISSING: &str = "<h1>There is no such page</h1>\
    <p class=\"summary\">There is nothing at this address. Your work is kept.</p>\
    <ul class=\"tiles\"><li><a href=\"./\">Break a cluster</a></li><li><a href=\"notes\">All notes</a></li>\
    <li><a href=\"labs\">All labs</a></li></ul>";

/// The value of an attribute in the head of a page, by the text before it.
fn in_head<'a>(html: &'a str, before: &str) -> &'a str {
    html.split_once(before).and_then(|(_, rest)| rest.split_once('"')).map_or("", |(value, _)| value)
}

/// Keeps `page` in sync with the address.
fn follow_route(router: Router, catalog: Catalog, page: RwSignal<Page>) {
    let world = NoteFacet::from_context();
    let prerendered: Prerendered = expect_context();
    let layout: Layout = expect_context();
    // Responses that arrive after the reader has left the page are ignored.
    let turn = StoredValue::new(0_u32);
    let show = move |shown: Page| {
        if shown == Page::Missing {
            embed::tell(router, Event::Missing);
            world.require(Need::Any);
        }
        if matches!(shown, Page::Failed(_)) && !world.is_decided.get_untracked() {
            world.require(Need::Own);
        }
        if let Page::Opened(html) = &shown {
            // The diagram highlights the components of the page.
            world.highlighted.set(in_head(html, "data-focus=\"").split_whitespace().map(named).collect());
            // An embedded page may have been asked for a view, and a replay needs the diagram.
            let may_choose = page.with_untracked(|page| *page != shown)
                && router.route.with_untracked(|route| matches!(route, Route::Tour | Route::Note(_)))
                && router.asked(crate::base::inside::PARAMETER).is_none()
                && router.asked("view=").or(router.asked(REPLAY_PARAMETER)).is_none();
            if let Some(view) = ClusterView::named(in_head(html, "data-view=\"")).filter(|_| may_choose) {
                layout.view.set(view);
            }
        }
        if page.with_untracked(|page| *page != shown) {
            page.set(shown);
        }
    };
    Effect::new(move |_| {
        turn.update_value(|turn| *turn = turn.wrapping_add(1));
        let mine = turn.get_value();
        let name = match router.route.get() {
            // The notes are unchanged behind a pane that fills the screen; on the first visit, they show the tour.
            Route::Cluster | Route::Console if page.with_untracked(|page| *page != Page::Loading) => return,
            Route::Tour | Route::Cluster | Route::Console => "tour".to_owned(),
            Route::Front | Route::Etcd | Route::Playground => {
                world.highlighted.set(Vec::new());
                return show(Page::Loading);
            }
            route @ Route::Document(_) => match lesson::site::document_title(&route.path()) {
                Some(_) => route.path(),
                None => return show(Page::Missing),
            },
            Route::Learn => "lists/learn".to_owned(),
            Route::Incidents => return show(Page::Incidents),
            Route::Tracks => "lists/tracks".to_owned(),
            Route::Today => "lists/today".to_owned(),
            Route::Notes => "lists/notes".to_owned(),
            Route::Drills => "lists/drills".to_owned(),
            Route::Labs => "lists/labs".to_owned(),
            Route::Exam => return show(Page::Exam),
            Route::NotFound | Route::Write => return show(Page::Missing),
            route if router.is_foreign(&route) => return show(Page::Foreign),
            // Hosts answer unknown addresses with this same page, so only the index shows which pages exist.
            ref route @ (Route::Note(ref slug) | Route::Lab(ref slug) | Route::Track(ref slug)) => {
                let name = if matches!(route, Route::Note(_)) { slug.clone() } else { route.path() };
                match catalog.index.get() {
                    Loaded::Loading => return show(prerendered.html(&name).map_or(Page::Loading, Page::Opened)),
                    Loaded::Failed(reason) => {
                        return show(prerendered.html(&name).map_or(Page::Failed(reason), Page::Opened));
                    }
                    Loaded::Here(index) => {
                        let entry = match route {
                            Route::Lab(_) => index.lab(slug),
                            Route::Track(_) => index.track(slug),
                            _ => index.note(slug),
                        };
                        if entry.is_none() {
                            return show(Page::Missing);
                        }
                        name
                    }
                }
            }
        };
        if let Some(html) = prerendered.html(&name) {
            return show(Page::Opened(html));
        }
        show(Page::Loading);
        wasm_bindgen_futures::spawn_local(async move {
            let found = fetch::text(&router.asset(&format!("content/pages/{name}.html"))).await;
            if turn.get_value() == mine {
                show(found.map_or_else(Page::Failed, Page::Opened));
            }
        });
    });
}

/// Runs a block of the notes and makes the console visible.
fn run_in_console(world: NoteFacet, layout: Layout, script: String) {
    layout.reveal_result();
    world.run(script);
}
