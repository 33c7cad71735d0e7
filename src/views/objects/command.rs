//! Commands that the view and the panel offer for the console.

use crate::base::layout::{Layout, Pane};
use crate::link::world_link::ObjectsFacet;
use leptos::prelude::*;

/// A button that puts a command into the console.
#[component]
pub fn Command(#[prop(into)] line: Signal<String>) -> impl IntoView {
    let world = ObjectsFacet::from_context();
    let layout: Layout = expect_context();

    let put = move |_| {
        layout.reveal(Pane::Console);
        // By then, the prompt can take the focus: it is visible, and no dialog lies over it.
        let line = line.get_untracked();
        request_animation_frame(move || world.draft.set(Some(line)));
    };

    view! {
        <button type="button" class="object-command" title="Put into the console" on:click=put>
            <code>{line}</code>
        </button>
    }
}
