//! The root of the page: it provides the contexts, and frames the workbench.

use crate::base::button::{LatestRefusal, RefusalNote};
use crate::base::shown::ShownLink;
use crate::base::{
    dialog::Dialogs,
    ellipsis, escape,
    layout::{Layout, LayoutEvent, MarkedBody, Piece, Stage, mark_page, prerendered::Prerendered},
    lazy::{Downloads, Lazy},
    one_stop::OneStop,
    route::Route,
    router::Router,
    voice::{Voice, VoiceRegion},
};
use crate::link::{
    catalog::{Catalog, Loaded},
    embed,
    own_notes::OwnNotes,
    progress::Progress,
    session, store,
    theme::DocumentTheme,
    world_link::{self, WorldLink},
};
use crate::pages::{
    author,
    dialogs::OpenDialog,
    header::{BrandMark, Header},
    notes, practice, startup,
    workbench::Workbench,
};
use crate::views::{files::Hub, player::Players, task_bar::TaskPlace};
use leptos::{html, prelude::*};
use leptos_meta::{Title, provide_meta_context};
use page::linked_note;
use tutorial::notes::Address;

#[component]
pub fn App() -> impl IntoView {
    let router = Router::start();
    if router.embedded {
        store::forget_with_the_page();
    } else {
        store::watch_for_races();
        store::carry_ticks();
    }

    let prerendered = Prerendered::read();
    let stage = Stage::default();
    stage.build(prerendered);

    escape::listen();
    ellipsis::listen();
    provide_meta_context();
    provide_context(router);
    provide_context(prerendered);
    provide_context(stage);
    provide_context(Downloads::default());
    provide_context(Dialogs::default());
    provide_context(LatestRefusal::default());
    provide_context(Voice::default());

    // The editor for labs has no world. The router loads a new page on the way there and back.
    let has_world = router.route.get_untracked() != Route::Write;
    view! {
        <MarkedBody>
            {router.embedded.then(|| mark_page("embedded"))}
            <Piece>
                <Show when=move || has_world fallback=|| view! { <Lazy view=author::lazy_write /> }>
                    <Site />
                </Show>
            </Piece>
            <RefusalNote />
            <VoiceRegion />
        </MarkedBody>
    }
}

/// Everything that has a world. It stays the same from route to route, so that the cluster keeps running.
#[component]
fn Site() -> impl IntoView {
    let router: Router = expect_context();
    let shown = ShownLink::start();
    let world = WorldLink::new(router, shown, notes::arrival(router, expect_context()));
    world_link::provide(world);

    let task = TaskPlace::provide();
    let layout = Layout::new(router, shown, Signal::derive(move || task.is_taken()));
    provide_context(layout);
    provide_context(Players::default());
    provide_context(Catalog::fetch(router));
    provide_context(Progress::restore());
    provide_context(notes::LabIslands(|text| view! { <practice::Labs text /> }.into_any()));
    OwnNotes::provide(router);
    Hub::provide();
    practice::provide_desk();
    author::provide_typist();

    startup::schedule_downloads();
    open_linked_session(router, world, layout);

    view! {
        <PageTitle />
        <Show when=move || !router.embedded>
            <Piece><Header /></Piece>
        </Show>
        <Piece><Workbench /></Piece>
        <Show when=move || router.embedded>
            <EmbedBar />
        </Show>
        <OpenDialog />
        <OneStop />
    }
}

/// A link can contain a session.
fn open_linked_session(router: Router, world: WorldLink, layout: Layout) {
    let own_notes: OwnNotes = expect_context();
    Effect::new(move || {
        let fragment = router.fragment.get();
        // An embedded page opens its session again after a reload.
        if fragment.starts_with(session::LINK) && !router.embedded {
            match linked_note::in_fragment(&fragment).filter(|_| router.route.get_untracked() == Route::YourNotes) {
                Some(note) => {
                    own_notes.receive_linked(note);
                    router.replace_fragment(&Address::Linked.fragment());
                }
                None => router.drop_fragment(),
            }
            layout.send(LayoutEvent::Working(true));
        }
        world.open_link(&fragment);
    });
}

/// The title of the document.
#[component]
fn PageTitle() -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let own_notes: OwnNotes = expect_context();
    let prerendered_title = document().title();

    let title = Memo::new(move |shown: Option<&String>| {
        let route = router.route.get();
        let keep = || shown.unwrap_or(&prerendered_title).clone();
        match &*catalog.index.read() {
            // A foreign lab sets its own title.
            _ if router.is_foreign(&route) => keep(),
            _ if matches!(route, Route::HostedNote(_)) => own_notes.document_title.get().unwrap_or_else(keep),
            Loaded::Loading if matches!(route, Route::Note(_) | Route::Lab(_) | Route::Track(_) | Route::Trial(_)) => {
                keep()
            }
            Loaded::Here(index) => route.title(Some(index)),
            _ => route.title(None),
        }
    });
    view! {
        <Title text=move || title.get() />
        // A link loads no new document, so a screen reader would not notice the new page.
        <p class="visually-hidden" aria-live="polite">{move || (router.visits.get() > 0).then(|| title.get())}</p>
    }
}

/// The title bar of an embedded page, with a link to the full site that includes the current session.
#[component]
fn EmbedBar() -> impl IntoView {
    let router: Router = expect_context();
    let world: WorldLink = expect_context();
    let requests = embed::use_outer_page(router, world);

    // The session changes with every command, so the address is updated when the link is followed.
    let link = NodeRef::<html::A>::new();
    // The number of inputs in the session that was last offered as a file.
    let offered_inputs = StoredValue::new(None);
    let add_session = move |event: web_sys::MouseEvent| {
        let address = world.address();
        if address.is_none() {
            let whole = world.session();
            if offered_inputs.get_value() != Some(whole.log.len()) {
                offered_inputs.set_value(Some(whole.log.len()));
                world.notify(Some(page::cluster::wording::too_large_for_link(&session::to_text(&whole))));
                event.prevent_default();
            }
        }
        if let Some(link) = link.get_untracked() {
            link.set_href(&address.unwrap_or_else(|| untrack(|| router.own_page())));
        }
    };

    view! {
        <DocumentTheme theme=requests.theme />
        <footer class="embed-bar">
            <BrandMark />
            <span>"Kubarium"</span>
            <div class="late-dialog">
                <Show when=move || requests.wants_remote.get()>
                    <Lazy view=author::lazy_remote />
                </Show>
            </div>
            <a
                href=move || router.own_page()
                target="_blank"
                rel="noopener"
                node_ref=link
                on:click=add_session
                on:auxclick=add_session
            >
                "Open in Kubarium"
            </a>
        </footer>
    }
}
