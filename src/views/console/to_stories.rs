//! The keyboard's way from the prompt to the buttons of the stories, past the timeline and the pictures.

use crate::base::{dom, layout::Layout, route::Route, router::Router, shown::Panel};
use leptos::prelude::*;

#[component]
pub fn ToStories() -> impl IntoView {
    let router: Router = expect_context();
    let panel = expect_context::<Layout>().shown.panel;
    let has_stories = move || match router.route.get() {
        _ if router.embedded => false,
        // Any other panel takes the place of the buttons there.
        Route::Front => matches!(*panel.read(), None | Some(Panel::Story)),
        route => route == Route::Etcd,
    };
    let go = |_| dom::focus_first("button[data-break]");

    view! {
        <Show when=has_stories>
            <button type="button" class="skip-link to-stories" on:click=go>"Go to the stories"</button>
        </Show>
    }
}
