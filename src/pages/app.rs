//! The page: header, landmarks and workbench.

use crate::base::{
    dialog::Dialogs,
    dom,
    layout::{Layout, Stage, piece, prerendered::Prerendered},
    lazy::{Downloads, Lazy, use_downloads},
    route::Route,
    router::Router,
};
use crate::link::{
    catalog::{Catalog, Loaded},
    embed::{self, Event},
    progress::Progress,
    session, store,
    world_link::{self, AppFacet, Phase, REPLAY_PARAMETER, WorldLink},
};
use crate::pages::{
    author,
    dialogs::OpenDialog,
    header::{BrandMark, Header},
    notes, practice,
    workbench::Workbench,
};
use crate::views::{breakage::preload_captions, diagram::preload_diagram};
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

/// The delay before the worker loads, so that its code does not slow down the first paint.
const WORKER_DELAY_MS: i32 = 50;
/// The pause before everything else is downloaded, so that it does not slow down a command that was typed ahead.
const PREFETCH_DELAY_MS: i32 = 1_000;
/// How long a page without a cluster has the line to itself.
const OFFLINE_DELAY_MS: i32 = 15_000;

#[component]
pub fn App(prerendered: Prerendered) -> impl IntoView {
    let stage = Stage::new();
    provide_context(stage);
    provide_context(prerendered);
    let router = Router::start();
    if router.embedded {
        store::forget_with_the_page();
    } else {
        store::watch_for_races();
    }
    provide_context(router);
    provide_context(Downloads::default());
    provide_context(Dialogs::default());
    let site = piece(|| view! { <Site /> }.into_any());
    stage.build(prerendered);
    site
}

/// Connects the page to the world.
#[component]
fn Site() -> impl IntoView {
    let router: Router = expect_context();
    if router.route.get_untracked() == Route::Write {
        return view! { <Lazy view=author::lazy_write /> }.into_any();
    }
    world_link::provide(WorldLink::new(router, notes::arrival(router, expect_context())));
    piece(|| view! { <Page /> }.into_any())
}

/// Starts the worker once a page shows a cluster.
fn start_when_shown(router: Router, world: AppFacet, layout: Layout) {
    let stage: Stage = expect_context();
    Effect::new(move |_| {
        // The page around an embedded one waits for its cluster. A foreign lab starts it when it knows its world.
        let is_shown = if router.embedded { !router.is_foreign(&router.route.get()) } else { !layout.is_wide() };
        if stage.is_built() && is_shown && world.is_decided.get() {
            dom::after(WORKER_DELAY_MS, move || world.wake());
        }
    });

    dom::after(OFFLINE_DELAY_MS, move || {
        if world.phase.get_untracked() == Phase::Waiting {
            keep_offline(router);
        }
    });
}

/// Downloads what the first answer does not need.
fn prefetch(router: Router, world: AppFacet) {
    world.prefetch();
    keep_offline(router);
}

/// Has start.js let the browser cache the site. Visitors of another site did not ask for that.
fn keep_offline(router: Router) {
    if !router.embedded
        && let (Some(window), Ok(event)) = (dom::window(), web_sys::Event::new("kubarium-stands"))
    {
        let _ = window.dispatch_event(&event);
    }
}

#[component]
fn Page() -> impl IntoView {
    let router: Router = expect_context();
    let world = AppFacet::from_context();
    let catalog = Catalog::fetch(router);
    provide_context(catalog);
    provide_context(Progress::restore());
    let downloads = use_downloads();
    let layout = Layout::new(router);
    provide_context(layout);
    practice::provide_desk();
    start_when_shown(router, world, layout);
    Effect::new(move |_| {
        if world.phase.get() == Phase::Ready {
            spawn_local(async { _ = preload_diagram().await });
            embed::tell(router, Event::Ready);
        }
    });
    Effect::new(move |_| {
        if world.phase.get() == Phase::Ready && world.can_answer.get() {
            dom::after(PREFETCH_DELAY_MS, move || prefetch(router, world));
        }
    });
    Effect::new(move |_| {
        if world.has_common_code.get() {
            spawn_local(async { _ = preload_captions().await });
            downloads.start_background();
        }
    });
    // A link can lead to a step of a replay, and can contain a session.
    if let Some(moment) = router.asked(REPLAY_PARAMETER) {
        world.follow_link(&moment);
    }
    Effect::new(move |_| {
        let fragment = router.fragment.get();
        // An embedded page opens its session again after a reload.
        if fragment.starts_with(session::LINK) && !router.embedded {
            router.drop_fragment();
            layout.set_working(true);
        }
        world.open_link(&fragment);
    });
    title(router, catalog);
    let workbench = piece(|| view! { <Workbench /> }.into_any());
    if router.embedded {
        let remote = embed::start(router, *world);
        if let Some(body) = dom::document().and_then(|page| page.body()) {
            let _ = body.class_list().add_1("embedded");
        }
        return view! { {workbench}<EmbedBar remote /><OpenDialog /> }.into_any();
    }
    view! {
        {piece(|| view! { <Header /> }.into_any())}
        {workbench}
        <OpenDialog />
    }
    .into_any()
}

/// The title bar of an embedded page, with a link to the full site that includes the current session.
#[component]
fn EmbedBar(remote: RwSignal<bool>) -> impl IntoView {
    let router: Router = expect_context();
    let world = AppFacet::from_context();
    let href = move || router.own_page();
    // The session changes with every command, so the address is updated when the link is followed.
    let follow = move |event: MouseEvent| {
        if let Some(link) = event.current_target().and_then(|link| link.dyn_into::<Element>().ok()) {
            dom::set(&link, "href", &world.address());
        }
    };
    view! {
        <footer class="embed-bar">
            <BrandMark />
            <span>"Kubarium"</span>
            <div class="late-dialog">{move || remote.get().then(|| view! { <Lazy view=author::lazy_remote /> })}</div>
            <a href=href target="_blank" rel="noopener" on:click=follow on:auxclick=follow>
                "Open in Kubarium"
            </a>
        </footer>
    }
}

/// Keeps the document's title in sync with the current page.
fn title(router: Router, catalog: Catalog) {
    Effect::new(move |_| {
        let place = match router.route.get() {
            Route::Front | Route::Write => None,
            route if router.is_foreign(&route) => return,
            // Until the index has loaded, the prerendered title is the better one.
            Route::Note(_) | Route::Lab(_) | Route::Track(_)
                if catalog.index.with(|index| *index == Loaded::Loading) =>
            {
                return;
            }
            Route::Track(slug) => Some(catalog.track_title(&slug).unwrap_or(slug)),
            Route::Note(slug) => Some(catalog.look(|index| Some(index.note(&slug)?.document_title())).unwrap_or(slug)),
            Route::Lab(slug) => Some(catalog.look(|index| Some(index.lab(&slug)?.document_title())).unwrap_or(slug)),
            Route::Tour => Some("Tour".to_owned()),
            route => {
                let title = lesson::site::document_title(&route.path()).filter(|_| route != Route::NotFound);
                Some(title.unwrap_or("Not found").to_owned())
            }
        };
        let title = match place {
            Some(place) => format!("{place} · Kubarium"),
            None => "Kubarium: a Kubernetes cluster in your browser".to_owned(),
        };
        if let Some(document) = dom::document().filter(|document| document.title() != title) {
            document.set_title(&title);
        }
    });
}
