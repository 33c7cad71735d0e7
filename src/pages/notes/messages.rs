//! What the pane shows in place of a page.

use crate::link::world_link::NoteFacet;
use leptos::prelude::*;
use page::cluster::Need;

#[component]
pub fn Loading() -> impl IntoView {
    view! {
        <div class="note note-loading">
            <p class="visually-hidden" role="status">"The page is loading."</p>
            <div class="bone bone-title"></div>
            <div class="bone"></div>
            <div class="bone"></div>
            <div class="bone bone-short"></div>
        </div>
    }
}

#[component]
pub fn Missing() -> impl IntoView {
    // Relative addresses are resolved against the site's base.
    view! {
        <div class="note">
            <h1>"There is no such page"</h1>
            <p class="summary">"There is nothing at this address. Your work is kept."</p>
            <ul class="tiles">
                <li><a href="learn">"Learn"</a></li>
                <li><a href="./">"Break a cluster"</a></li>
                <li><a href="notes">"All notes"</a></li>
                <li><a href="labs">"All labs"</a></li>
            </ul>
        </div>
    }
}

#[component]
pub fn Failed(
    /// A clause without a full stop.
    reason: String,
    #[prop(into)] try_again: Callback<()>,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    // The text would have decided which cluster opens.
    Effect::new(move || {
        if !world.is_decided.get_untracked() {
            untrack(|| world.require(Need::Own));
        }
    });

    view! {
        <div class="note">
            <h1>"This page could not be loaded"</h1>
            <p role="alert">{format!("The reason: {reason}.")}</p>
            <p><button type="button" class="button" on:click=move |_| try_again.run(())>"Try again"</button></p>
        </div>
    }
}
