//! The store beside the diagram.

use super::keys::LiveStore;
use crate::base::escape::close_on_escape;
use crate::base::{
    dom,
    layout::{Layout, mark_page},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use leptos::{html::Div, prelude::*};

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_side_store() -> LazyView {
    Ok(ViewFn::from(SideStore))
}

#[component]
fn SideStore() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let layout: Layout = expect_context();
    let shown = Signal::derive(move || !world.inside.is_page_hidden.get());
    mark_page("shows-store");

    // On a phone, you have scrolled down to the console.
    let card = NodeRef::<Div>::new();
    Effect::new(move || {
        if let Some(card) = card.get() {
            in_next_frame(move || dom::keep_in_sight(&card));
        }
    });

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

    let close = move || {
        layout.is_store_open.set(false);
        request_animation_frame(|| dom::focus_first(".diagram [tabindex='0']"));
    };
    close_on_escape(close);

    view! {
        <div class="side-store-card" node_ref=card>
            <LiveStore shown is_brief=true>
                <button type="button" class="icon-button" aria-label="Back to the whole diagram" on:click=move |_| close()>
                    <span class="side-store-back">"Diagram"</span>
                    <span aria-hidden="true">"✕"</span>
                </button>
            </LiveStore>
        </div>
    }
}
