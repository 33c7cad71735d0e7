//! The front page and `/etcd`: text and four buttons around the cluster and the console. The build writes their HTML
//! (`xtask/src/build/pages/front.rs`).

use crate::base::button::is_second_click;
use crate::base::shown::ShownEvent;
use crate::base::{
    dom, fetch,
    island::{Mount, Text},
    layout::{Arrangement, Breakage, ClusterView, Layout, Pane, Stage, prerendered::Prerendered},
    lazy::Lazy,
    route::Route,
    router::{MAIN, Router},
};
use crate::link::own_notes::OwnNotes;
use crate::link::world_link::{Phase, WorkbenchFacet};
use crate::pages::notes::Body;
use crate::views::{diagram::preload_diagram, etcd_page::lazy_choices, hooks::closest, scaling::UnansweredPress};
use leptos::{html, prelude::*, task::spawn_local};
use page::room::Emphasis;
use protocol::Frame;
use web_sys::{Element, MouseEvent};

/// Where the cluster and the console go in the text.
const CONTROLS: &str = "<!--controls-->";

/// The attribute that names a button. `js/start.js` copies it to the root element after a press that comes before
/// this code.
const NAME: &str = "data-break";
const BUTTONS: &str = "button[data-break]";

/// The content of the poster, for a visit that begins on a page without it.
const POSTER: &str = "content/pages/lists/stills.html";

/// Takes the place of the text if that cannot be fetched.
const UNAVAILABLE: &str = "<div class=\"front-head\"><h1>Kubarium</h1><p role=\"alert\">A part of this page could not be \
    loaded. Check your connection, and reload it.</p></div>";

fn breakage(element: &Element) -> Option<Breakage> {
    Breakage::named(&element.get_attribute(NAME)?)
}

/// The HTML of the page that is open, if it is one of the two.
pub fn use_front_text() -> Signal<Option<String>> {
    let layout: Layout = expect_context();
    let is_etcd = Memo::new(move |_| layout.is_etcd());
    let is_kubernetes = Memo::new(move |_| layout.is_front() && !layout.is_etcd());
    let kubernetes_html = text("front", is_kubernetes);
    let etcd_html = text("lists/etcd", is_etcd);
    follow_presses(layout);
    let has_audience = Memo::new(move |_| is_kubernetes.get() || layout.is(Arrangement::Teach));
    WorkbenchFacet::from_context().welcome_visitors(has_audience);

    Signal::derive(move || match (is_kubernetes.get(), is_etcd.get()) {
        (true, _) => kubernetes_html.get(),
        (_, true) => etcd_html.get(),
        _ => None,
    })
}

/// What comes before the cluster and the console.
#[component]
pub fn FrontHead(text: Signal<Option<String>>) -> impl IntoView {
    let layout: Layout = expect_context();
    let world = WorkbenchFacet::from_context();
    let press = move |event: MouseEvent| {
        if is_second_click(&event) {
            return;
        }
        if let Some(command) = closest(&event, "a.front-try").and_then(|link| dom::query(&link, "code")) {
            world.run(command.text_content().unwrap_or_default());
        }
        if let Some(pressed) = closest(&event, BUTTONS).as_ref().and_then(breakage) {
            layout.shown.send(ShownEvent::StoryBegun(pressed));
        }
    };

    let has_output = RwSignal::new(false);
    world.on_frame(move |frame: &Frame| {
        if !frame.console.is_empty() && !has_output.get_untracked() {
            has_output.set(true);
        }
    });
    world.on_reset(move || has_output.set(false));
    let is_console_used = move || has_output.get() || layout.room().emphasis() != Emphasis::Neither;

    let UnansweredPress(unanswered) = expect_context();
    Effect::watch(move || world.playback.latest.track(), move |_, _, _| unanswered.set(None), false);
    let has_latest = move || unanswered.read().is_some() || world.playback.latest.read().is_some();

    view! {
        <div class="front-part" class:console-used=is_console_used class:has-latest=has_latest on:click=press>
            {move || part(text, 0)}
            <Show when=has_latest><LatestCommand /></Show>
            <Show when=move || layout.is_etcd()>
                <Lazy view=lazy_choices fallback=|| () />
            </Show>
        </div>
    }
}

/// A phone has the console below its first screen, so your latest command takes the place of the suggestion. If it has not
/// reached the cluster, only the console can say why.
#[component]
fn LatestCommand() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let UnansweredPress(unanswered) = expect_context();

    let button = NodeRef::<html::Button>::new();
    Effect::new(move || {
        if let Some(button) = button.get().filter(|_| unanswered.read().is_some())
            && world.shown.panel.read_untracked().is_none()
        {
            dom::keep_in_sight(&button);
        }
    });

    let command = move || unanswered.get().or_else(|| world.playback.latest.get().map(|(_, command)| command));
    let press = move |_| {
        if unanswered.read_untracked().is_some() {
            document().get_element_by_id(Pane::Console.id()).iter().for_each(dom::keep_in_sight);
        } else if let Some((id, _)) = world.playback.latest.get_untracked() {
            world.replay(id);
        }
    };

    view! {
        <button type="button" class="front-try front-latest" node_ref=button on:click=press>
            <code translate="no">{command}</code>
            " "
            <span>{move || if unanswered.read().is_some() { "Console" } else { "Follow" }}</span>
        </button>
    }
}

/// What comes after them.
#[component]
pub fn FrontTail(text: Signal<Option<String>>) -> impl IntoView {
    move || part(text, 1)
}

fn part(text: Signal<Option<String>>, place: usize) -> Option<impl IntoView> {
    let html = text.get()?.split(CONTROLS).nth(place)?.to_owned();
    let islands =
        |text: Text| text.root().find(".front-uses").map(|at| view! { <Mount at><WayToOwnNotes /></Mount> }).into_any();
    Some(view! { <Body html class="front-part" islands=Callback::new(islands) /> })
}

/// One more way to begin, once you have notes.
#[component]
fn WayToOwnNotes() -> impl IntoView {
    let router: Router = expect_context();
    let own_notes: OwnNotes = expect_context();

    move || {
        let href = own_notes.door().or_else(|| Some(own_notes.entrance.get()?.href))?;
        Some(
            view! { <a class="to-own-notes" href=router.asset(&href)><strong>"Open your notes"</strong>" "<span>"With a button for each command"</span></a> },
        )
    }
}

/// The page's HTML, which is fetched unless the visit has begun here.
fn text(name: &'static str, is_shown: Memo<bool>) -> RwSignal<Option<String>> {
    let router: Router = expect_context();
    let prerendered: Prerendered = expect_context();
    let stage: Stage = expect_context();

    let html = RwSignal::new(prerendered.html(name));
    Effect::new(move |_| match html.get_untracked() {
        _ if !is_shown.get() || !stage.is_built() => {}
        Some(html) => {
            let top = prerendered.take_scrolled(&html);
            if let Some(main) = document().get_element_by_id(MAIN).filter(|_| top > 0) {
                main.set_scroll_top(top);
            }
        }
        None => spawn_local(async move {
            let found = fetch::text(&router.asset(&format!("content/pages/{name}.html"))).await;
            html.set(Some(found.unwrap_or_else(|_| UNAVAILABLE.to_owned())));
        }),
    });
    html
}

/// Takes up an early press, and marks the pressed button.
fn follow_presses(layout: Layout) {
    let stage: Stage = expect_context();
    let root = || document().document_element();
    Effect::new(move |_| {
        let Some(root) = root().filter(|_| stage.is_built()) else { return };
        if let Some(early) = breakage(&root).filter(|_| untrack(|| layout.is_front())) {
            layout.shown.send(ShownEvent::StoryBegun(early));
        }
        let _ = root.remove_attribute(NAME);
    });
    Effect::new(move |_| {
        let pressed = layout.shown.story.get();
        for button in root().filter(|_| stage.is_built()).map(|root| dom::all(&root, BUTTONS)).unwrap_or_default() {
            dom::set(&button, "aria-current", if breakage(&button) == pressed { "true" } else { "false" });
        }
    });
}

/// The picture of the first paint, until the live diagram replaces it.
#[component]
pub fn Poster() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let is_ready = Memo::new(move |_| world.phase.get() == Phase::Ready);
    let diagram_has_loaded = LocalResource::new(move || {
        let is_ready = is_ready.get();
        async move {
            if is_ready {
                _ = preload_diagram().await;
            }
            is_ready
        }
    });

    // It shows the cluster of a first visit.
    let fits = Memo::new(move |_| {
        world.phase.track();
        let is_its_cluster =
            !world.is_decided.get() || world.setup() == page::session::TOUR && world.entry().inputs == 0;
        layout.has_poster() && is_its_cluster && layout.shown.view.get() == ClusterView::Diagram
    });
    let is_starting = move || match world.phase.get() {
        Phase::Failed { .. } => false,
        Phase::Ready => diagram_has_loaded.get() != Some(true),
        _ => true,
    };
    // Once that cluster has been live, it may have changed.
    let is_outdated = Memo::new(move |was_outdated| {
        was_outdated == Some(&true) || fits.get() && world.is_decided.get() && !is_starting()
    });
    let is_wanted = Memo::new(move |_| fits.get() && !is_outdated.get() && is_starting());

    let poster = document().query_selector("#shell .poster").ok().flatten();
    let html = RwSignal::new(poster.map(|poster| poster.inner_html()));
    Effect::new(move |_| {
        let follow = move |found: Option<String>| {
            _ = html.try_set(found.filter(|_| is_wanted.try_get_untracked() == Some(true)))
        };
        match (is_wanted.get(), html.with_untracked(Option::is_some)) {
            // The visit has begun on another page. Without the poster, the page still says that the cluster is starting.
            (true, false) => spawn_local(async move { follow(fetch::text(&router.asset(POSTER)).await.ok()) }),
            // The diagram is measured in one frame, and drawn in the next.
            (false, true) => {
                request_animation_frame(move || request_animation_frame(move || follow(html.get_untracked())))
            }
            _ => {}
        }
    });
    let has_scaler = move || router.route.get() == Route::Front;
    move || html.get().map(|html| view! { <div class="poster" class:has-scaler=has_scaler inner_html=html></div> })
}
