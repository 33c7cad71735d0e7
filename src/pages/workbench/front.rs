//! The front page and `/etcd`: text and four buttons around the cluster and the console. The build writes their HTML
//! (`xtask/src/pages/front.rs`).

use crate::base::{
    dom, fetch,
    layout::{Breakage, Layout, Stage, prerendered::Prerendered},
    lazy::Lazy,
    router::Router,
};
use crate::link::world_link::{Phase, WorkbenchFacet};
use crate::pages::notes::Body;
use crate::views::{breakage::lazy_captions, diagram::preload_diagram, etcd_page::lazy_choices};
use leptos::prelude::*;
use page::breakage::{EtcdStory, FRONT_STORIES};
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

/// Where the cluster and the console go in the text.
const CONTROLS: &str = "<!--controls-->";

/// The attribute that names a button. `js/start.js` copies it to the root element after a press that comes before
/// this code.
const NAME: &str = "data-break";
const BUTTONS: &str = "button[data-break]";

/// Takes the place of the text if that cannot be fetched.
const UNAVAILABLE: &str = "<div class=\"front-head\"><h1>Kubarium</h1><p role=\"alert\">A part of this page could not be \
    loaded. Check your connection, and reload it.</p></div>";

fn breakage(element: &Element) -> Option<Breakage> {
    Some(match element.get_attribute(NAME)?.as_str() {
        "write" => Breakage::Etcd(EtcdStory::Write),
        "leader" => Breakage::Etcd(EtcdStory::KillLeader),
        "split" => Breakage::Etcd(EtcdStory::Split),
        "restore" => Breakage::Etcd(EtcdStory::Restore),
        name => FRONT_STORIES.iter().find(|(known, _)| *known == name)?.1,
    })
}

/// What comes before the cluster and the console, and what comes after them.
pub fn views(layout: Layout) -> (AnyView, AnyView) {
    let is_front = Memo::new(move |_| layout.is_front());
    let is_etcd = Memo::new(move |_| layout.is_etcd());
    let is_kubernetes = Memo::new(move |_| layout.is_front() && !layout.is_etcd());
    let kubernetes_html = text("front", is_kubernetes);
    let etcd_html = text("lists/etcd", is_etcd);
    follow_presses(layout, is_kubernetes, is_etcd);
    WorkbenchFacet::from_context().welcome_visitors(is_kubernetes);
    let part = move |at: usize| {
        move || {
            let html = if is_etcd.get() { etcd_html } else { kubernetes_html };
            let html = html.get().filter(|_| is_front.get())?.split(CONTROLS).nth(at)?.to_owned();
            Some(view! { <Body html class="front-part" /> })
        }
    };
    let press = move |event: MouseEvent| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if let Some(pressed) = target.and_then(|target| breakage(&target.closest(BUTTONS).ok()??)) {
            layout.pressed.set(Some(pressed));
        }
    };
    let is_telling = Memo::new(move |_| layout.pressed.with(Option::is_some) && is_front.get_untracked());
    let above = view! {
        <div class="front-part" class:telling=move || is_telling.get() on:click=press>
            {part(0)}
            {move || is_etcd.get().then(|| view! { <Lazy view=lazy_choices fallback=|| () /> })}
            {move || is_telling.get().then(|| view! { <div class="front-story"><Lazy view=lazy_captions /></div> })}
        </div>
    };
    (above.into_any(), part(1).into_any())
}

/// The page's HTML, which is fetched unless the visit has begun here.
fn text(name: &'static str, is_shown: Memo<bool>) -> RwSignal<Option<String>> {
    let (router, prerendered, stage): (Router, Prerendered, Stage) =
        (expect_context(), expect_context(), expect_context());
    let html = RwSignal::new(prerendered.html(name));
    Effect::new(move |_| match html.get_untracked() {
        _ if !is_shown.get() || !stage.is_built() => {}
        Some(html) => {
            let top = prerendered.take_scrolled(&html);
            if let Some(main) = dom::document().filter(|_| top > 0).and_then(|page| page.get_element_by_id("main")) {
                main.set_scroll_top(top);
            }
        }
        None => wasm_bindgen_futures::spawn_local(async move {
            let found = fetch::text(&router.asset(&format!("content/pages/{name}.html"))).await;
            html.set(Some(found.unwrap_or_else(|_| UNAVAILABLE.to_owned())));
        }),
    });
    html
}

/// Takes up an early press, marks the pressed button, and ends its story when the visitor leaves.
fn follow_presses(layout: Layout, is_kubernetes: Memo<bool>, is_etcd: Memo<bool>) {
    let stage: Stage = expect_context();
    let root = || dom::document().and_then(|page| page.document_element());
    Effect::new(move |_| {
        let Some(root) = root().filter(|_| stage.is_built()) else { return };
        let early = breakage(&root);
        layout.pressed.set(if is_kubernetes.get() || is_etcd.get() { early } else { None });
        let _ = root.remove_attribute(NAME);
    });
    Effect::new(move |_| {
        let pressed = layout.pressed.get();
        for button in root().filter(|_| stage.is_built()).map(|root| dom::all(&root, BUTTONS)).unwrap_or_default() {
            dom::set(&button, "aria-current", if breakage(&button) == pressed { "true" } else { "false" });
        }
    });
}

/// The picture of the first paint, until the live diagram replaces it.
pub fn poster() -> AnyView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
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
    let poster = dom::document().and_then(|page| page.query_selector("#shell .poster").ok()?);
    // It shows the cluster of a first visit.
    let html =
        RwSignal::new(poster.filter(|_| world.setup() == crate::link::session::TOUR).map(|poster| poster.inner_html()));
    Effect::new(move |_| {
        let is_starting = || match world.phase.get() {
            Phase::Failed { .. } => false,
            Phase::Ready => diagram_has_loaded.get() != Some(true),
            _ => true,
        };
        if html.with_untracked(Option::is_some) && !(layout.is_front() && !layout.is_etcd() && is_starting()) {
            // The diagram is measured in one frame, and drawn in the next.
            dom::on_next_frame(move |_| dom::on_next_frame(move |_| html.set(None)));
        }
    });
    (move || html.get().map(|html| view! { <div class="poster" inner_html=html></div> })).into_any()
}
