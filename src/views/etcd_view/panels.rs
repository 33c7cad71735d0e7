//! The store outside of its own view: your latest call and a key in the panel, and all keys as a closeup.

use super::keys::{Extent, LiveStore, TablesOrWatch, use_lease_time, use_store};
use super::rows::ask;
use crate::base::component::Family;
use crate::base::layout::mark_page;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::use_painter;
use crate::base::shown::{Closeup, ShownEvent};
use crate::link::world_link::EtcdFacet;
use crate::views::{
    closeup::{CloseupButton, CloseupFrame},
    panel_frame::{BriefPanel, PanelFrame},
};
use leptos::{
    html::{Div, Span},
    prelude::*,
};
use page::shown::{Selection, StoreEntry};
use picture::element::el;
use picture::raft::{self, members::Clusters};
use picture::store::{Press, briefs, draw, history, with_all_keys};
use protocol::KeysQuery;
use web_sys::MouseEvent;

#[wasm_split(etcd_panels, fallible)]
pub(crate) fn lazy_store_panel() -> LazyView {
    Ok(ViewFn::from(StorePanel))
}

#[component]
fn StorePanel() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let shown = Signal::derive(move || !world.inside.is_page_hidden.get());

    // Only the store hears of a command that has sent nothing. The arrow of the one before would contradict it.
    let is_silent = Memo::new(move |_| {
        let command = world.inside.keys.read().open().and_then(|keys| keys.command);
        command.is_some_and(|command| command.deeds.is_empty() && command.exit_code.is_some())
    });
    Effect::new(move |previous: Option<()>| {
        if is_silent.get() && previous.is_some() {
            world.inside.direct_call.set(None);
        }
    });

    let has_failed = follow_failure(world);
    let (keys, scene) = use_store(shown, Extent::Brief);
    let (title, details) = (NodeRef::<Span>::new(), NodeRef::<Div>::new());
    // While you watch Kubernetes, the panel is about that, and not about the commands that cause the events.
    let is_watching = Memo::new(move |_| keys.read().watched.is_some());
    use_painter(title, move || {
        Some(vec![if is_watching.get() {
            el("span", "").text("What you watch")
        } else {
            draw::title("span", &scene.read())
        }])
    });
    use_painter(details, move || Some(Vec::from_iter(draw::details(&scene.read()).filter(|_| !is_watching.get()))));
    // The world reports one table at a time, and the events of a watch beside it.
    let has_room = move || !has_failed.get() && world.shown.closeup.get() != Some(Closeup::Keys);
    let has_tables = move || is_watching.get() || has_room();

    let heading = move || view! { <span node_ref=title></span> };
    let buttons = || view! { <CloseupButton closeup=Closeup::Keys label="All keys" /> };
    view! {
        <PanelFrame title="The store of etcd" heading family=Family::Etcd on_close=ShownEvent::StoreClosed buttons>
            <Show when=move || has_failed.get()>{mark_page("has-failed-call")}</Show>
            <div class="side-store">
                <div class="store">
                    <div node_ref=details></div>
                    <Show when=has_tables><TablesOrWatch keys scene shown /></Show>
                </div>
            </div>
        </PanelFrame>
    }
}

/// Whether the panel is about a command that has failed. Your next line then closes it.
fn follow_failure(world: EtcdFacet) -> Memo<bool> {
    let has_failed = Memo::new(move |_| {
        let command = world.inside.keys.read().open().and_then(|keys| keys.command);
        command.is_some_and(|command| command.exit_code.is_some_and(|code| code != 0))
    });

    // If that line calls etcd, its call opens the panel again.
    let close = move || {
        if has_failed.get_untracked() {
            world.shown.send(ShownEvent::StoreClosed);
        }
    };
    Effect::watch(move || world.playback.logged.get(), move |_, _, _| close(), false);
    has_failed
}

#[wasm_split(etcd_panels, fallible)]
pub(crate) fn lazy_key_panel(key: Vec<u8>) -> LazyView {
    Ok(ViewFn::from(move || view! { <KeyPanel key=key.clone() /> }))
}

#[component]
fn KeyPanel(key: Vec<u8>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let query = world.inside.keys_query;
    let title = String::from_utf8_lossy(&key).into_owned();

    // Other views replace the query when they come and go.
    let wanted = key.clone();
    Effect::new(move || {
        if query.with(|query| query.key.as_ref() != Some(&wanted)) {
            ask(world, Press::Key(wanted.clone()));
        }
    });
    on_cleanup(move || _ = query.try_update(|query| query.key = None));

    let host = NodeRef::<Div>::new();
    let painted = use_painter(host, move || {
        let keys = world.inside.keys.read().open()?;
        (keys.history.as_ref()?.key == key).then(|| history::draw(&keys))
    });
    let click = move |event: MouseEvent| {
        if let Some(press) = painted.pressed(&event) {
            ask(world, press);
        }
    };

    view! {
        <PanelFrame title family=Family::Etcd>
            <p class="panel-lead">{history::ABOUT_KEY}</p>
            <div class="store-history" node_ref=host on:click=click></div>
        </PanelFrame>
    }
}

#[wasm_split(etcd_panels, fallible)]
pub(crate) fn lazy_entry_panel(entry: StoreEntry) -> LazyView {
    Ok(ViewFn::from(move || {
        let world = EtcdFacet::from_context();
        let inside = world.inside;
        let keys = Memo::new(move |_| inside.keys.read().open().unwrap_or_default());
        let now = use_lease_time(keys, Signal::derive(move || !inside.is_page_hidden.get()));
        let entry = entry.clone();
        let brief = Signal::derive(move || {
            let of_members = raft::briefs::of(&entry, &Clusters::of(&world.members.read(), &inside.raft.read()));
            of_members.or_else(|| briefs::of(&Selection::Entry(entry.clone()), &keys.read(), now.get()))
        });
        view! { <BriefPanel brief family=Family::Etcd /> }
    }))
}

#[wasm_split(etcd_panels, fallible)]
pub(crate) fn lazy_all_keys() -> LazyView {
    Ok(ViewFn::from(AllKeys))
}

#[component]
fn AllKeys() -> impl IntoView {
    let inside = EtcdFacet::from_context().inside;
    let shown = Signal::derive(move || !inside.is_page_hidden.get());

    let query = inside.keys_query;
    query.set(with_all_keys(KeysQuery::default()));
    Effect::new(move || {
        let wanted = with_all_keys(query.get());
        if query.with(|query| *query != wanted) {
            query.set(wanted);
        }
    });
    on_cleanup(move || _ = query.try_set(KeysQuery::default()));

    view! { <CloseupFrame title="All keys".into()><LiveStore shown extent=Extent::AllKeys /></CloseupFrame> }
}
