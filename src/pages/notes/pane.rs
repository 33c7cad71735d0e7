//! The pane of the notes, which shows the page of the address.

use super::messages::{Failed, Loading, Missing};
use super::{Page, nav::NotesNav, scroll::Scroll};
use crate::base::{
    fetch,
    layout::{Piece, prerendered::Prerendered},
    route::Route,
    router::{Router, TEXT},
};
use crate::link::{
    catalog::{Catalog, Loaded},
    embed::{self, Event},
    world_link::{Narrator, NoteFacet},
};
use crate::views::task_bar::TaskLead;
use leptos::either::{Either, EitherOf5};
use leptos::prelude::*;
use lesson::data::PageData;
use page::{cluster::Need, note::Shown};

/// What the pane shows, once the index and the prerendered page are taken into account.
#[derive(Clone, PartialEq)]
enum Content {
    Loading,
    /// The text with this name.
    Text(String),
    /// The component of this route.
    Component(Route),
    Missing,
    /// The index has not arrived, for this reason.
    NoIndex(String),
}

#[component]
pub fn NotesPane(
    /// Draws a page that is not a text from the build.
    component_of: fn(&Route) -> AnyView,
) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let prerendered: Prerendered = expect_context();
    let content = use_content(router, catalog);
    let scroll = Scroll::new(router);

    let page = move || {
        let content = content.get();
        if !matches!(content, Content::Loading | Content::Text(_)) {
            // A reader of the prerendered copy of a hosted note keeps their place.
            let copy = prerendered.html(&router.route.get_untracked().path());
            scroll.follow(move || copy.as_ref().map_or(0, |html| prerendered.take_scrolled(html)));
        }
        match content {
            Content::Loading => EitherOf5::A(Loading),
            Content::Text(name) => EitherOf5::B(view! { <NamedPage name scroll /> }),
            Content::Component(route) => EitherOf5::C(untrack(|| component_of(&route))),
            Content::Missing => EitherOf5::D(Missing),
            Content::NoIndex(reason) => {
                EitherOf5::E(view! { <Failed reason try_again=move || catalog.fetch_index() /> })
            }
        }
    };

    view! {
        <div class="notes" hidden=move || router.route.get() == Route::Playground>
            <Piece><NotesNav /></Piece>
            <div class="note-scroll" id=TEXT tabindex="-1" node_ref=scroll.pane on:scroll=move |_| scroll.remember()>
                {page}
            </div>
            <TaskLead />
        </div>
    }
}

/// Follows the address.
fn use_content(router: Router, catalog: Catalog) -> Memo<Content> {
    let world = NoteFacet::from_context();
    let prerendered: Prerendered = expect_context();

    let content = Memo::new(move |previous: Option<&Content>| {
        let route = router.route.get();
        // The page stays behind a pane that fills the screen.
        if let (Route::Cluster | Route::Console, Some(previous)) = (&route, previous)
            && *previous != Content::Loading
        {
            return previous.clone();
        }
        if router.is_foreign(&route) {
            return Content::Component(route);
        }

        match catalog.look(|index| Some(Shown::at(&route, Some(index)))).unwrap_or_else(|| Shown::at(&route, None)) {
            Shown::Nothing => Content::Loading,
            Shown::Text(name) => Content::Text(name),
            Shown::Unconfirmed(name) if prerendered.html(&name).is_some() => Content::Text(name),
            Shown::Unconfirmed(_) => match catalog.index.get() {
                Loaded::Failed(reason) => Content::NoIndex(reason),
                _ => Content::Loading,
            },
            Shown::Component => Content::Component(route),
            Shown::Missing => Content::Missing,
        }
    });

    Effect::new(move || match (router.route.get(), content.get()) {
        (Route::Front | Route::Etcd | Route::Playground, _) => world.shown.narrate(Narrator::Text, None),
        (Route::Cluster | Route::Console, _) => {}
        (_, Content::Missing) => untrack(|| {
            embed::tell(router, Event::Missing);
            world.require(Need::Any);
        }),
        _ => {}
    });
    content
}

/// The page in `content/pages/NAME.html`, which is fetched unless the visit has begun with it.
#[component]
fn NamedPage(name: String, scroll: Scroll) -> impl IntoView {
    let router: Router = expect_context();
    let prerendered: Prerendered = expect_context();
    if let Some(html) = prerendered.html(&name) {
        return Either::Left(view! { <OpenedPage html scroll /> });
    }

    let fetched = LocalResource::new(move || fetch_page(router.asset(&format!("content/pages/{name}.html"))));
    let try_again = move || {
        fetched.set(None);
        fetched.refetch();
    };

    // The page itself is outside of the `Suspense`, which would hide it again whenever one of its islands is loading.
    Either::Right(view! {
        <Suspense fallback=Loading>
            {move || fetched.get()?.err().map(|reason| view! { <Failed reason try_again /> })}
        </Suspense>
        {move || fetched.get()?.ok().map(|html| view! { <OpenedPage html scroll /> })}
    })
}

async fn fetch_page(address: String) -> Result<String, String> {
    let html = fetch::text(&address).await?;
    PageData::read(&html).map_err(|_| "the site has been updated, so reload it")?;
    Ok(html)
}

/// A page of the site, which also sets up the view beside it.
#[component]
fn OpenedPage(html: String, scroll: Scroll) -> impl IntoView {
    let world = NoteFacet::from_context();
    let router: Router = expect_context();
    let prerendered: Prerendered = expect_context();
    let spotlight = PageData::of(&html).spotlight;
    on_cleanup(move || world.shown.narrate(Narrator::Text, None));

    Effect::new(move || {
        if matches!(router.route.get(), Route::Front | Route::Etcd | Route::Playground) {
            return;
        }
        world.shown.narrate(Narrator::Text, Some(spotlight.clone()));
    });

    // A reader of the prerendered copy keeps their place.
    let own_html = html.clone();
    scroll.follow(move || prerendered.take_scrolled(&own_html));

    view! { <Page html /> }
}
