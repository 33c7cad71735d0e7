//! The store outside of its own view: your latest call and a key in the panel, and all keys as a closeup.

use super::keys::{Extent, LiveStore};
use crate::base::component::Family;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::use_painter;
use crate::base::shown::{Closeup, ShownEvent};
use crate::link::world_link::EtcdFacet;
use crate::views::{
    closeup::{CloseupButton, CloseupFrame},
    panel::PanelFrame,
};
use leptos::{html::Div, prelude::*};
use picture::store::history;
use web_sys::MouseEvent;

#[wasm_split(stories, fallible)]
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

    let buttons = || view! { <CloseupButton closeup=Closeup::Keys label="All keys" /> };
    view! {
        <PanelFrame title="The store of etcd" family=Family::Etcd on_close=ShownEvent::StoreClosed buttons>
            <div class="side-store"><LiveStore shown extent=Extent::Brief /></div>
        </PanelFrame>
    }
}

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_key_panel(key: Vec<u8>) -> LazyView {
    Ok(ViewFn::from(move || view! { <KeyPanel key=key.clone() /> }))
}

#[component]
fn KeyPanel(key: Vec<u8>) -> impl IntoView {
    let inside = EtcdFacet::from_context().inside;
    let title = String::from_utf8_lossy(&key).into_owned();

    let host = NodeRef::<Div>::new();
    let painted = use_painter(host, move || {
        let keys = inside.keys.read().open()?;
        (keys.history.as_ref()?.key == key).then(|| history::draw(&keys))
    });
    let click = move |event: MouseEvent| {
        if let Some(press) = painted.pressed(&event) {
            inside.keys_query.update(|query| press.apply(query));
        }
    };

    view! {
        <PanelFrame title family=Family::Etcd>
            <p class="panel-lead">"A key in etcd. Each write adds a version, which stays until a compaction."</p>
            <div class="store-history" node_ref=host on:click=click></div>
        </PanelFrame>
    }
}

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_all_keys() -> LazyView {
    Ok(ViewFn::from(|| {
        let is_page_hidden = EtcdFacet::from_context().inside.is_page_hidden;
        let shown = Signal::derive(move || !is_page_hidden.get());
        view! { <CloseupFrame title="All keys".into()><LiveStore shown extent=Extent::AllKeys /></CloseupFrame> }
    }))
}
