//! `/design`: the tokens, and every component and picture in its states, for people who work on the site.
//!
//! What the build renders, such as steps and still pictures, comes from `xtask/src/build/pages/design.rs`.

mod components;
mod tokens;

use crate::base::{
    fetch,
    lazy::{LazyView, LoadingMessage, wasm_split},
    router::Router,
};
use crate::link::world_link::NoteFacet;
use crate::pages::notes::{Body, Failed};
use components::Components;
use leptos::{either::EitherOf3, prelude::*};
use lesson::data::PageData;
use tokens::Tokens;

#[wasm_split(author, fallible)]
pub(crate) fn lazy_page() -> LazyView {
    Ok(ViewFn::from(Page))
}

#[component]
fn Page() -> impl IntoView {
    let router: Router = expect_context();
    let fetched = LocalResource::new(move || {
        let address = router.asset("content/pages/lists/design.html");
        async move { fetch::text(&address).await }
    });
    let rendered = move || match fetched.get() {
        None => EitherOf3::A(LoadingMessage),
        Some(Ok(html)) => EitherOf3::B(view! { <Rendered html /> }),
        Some(Err(reason)) => EitherOf3::C(view! { <Failed reason try_again=move || fetched.refetch() /> }),
    };

    view! {
        <div class="note design">
            <h1>"Design"</h1>
            <p class="summary">"The tokens, components and pictures of this site, drawn by its own code."</p>
            <Tokens />
            <Components />
            {rendered}
        </div>
    }
}

/// The part from the build, with the cluster that its steps and live figures need.
#[component]
fn Rendered(html: String) -> impl IntoView {
    let world = NoteFacet::from_context();
    let need = page::note::need(&PageData::of(&html));
    Effect::new(move || {
        untrack(|| {
            world.require(need.clone());
            // A page with the whole width does not start its cluster by itself.
            world.wake();
        });
    });

    view! { <Body html class="design-rendered" /> }
}

/// One thing in one state, with its name.
#[component]
fn Specimen(#[prop(into)] name: String, children: Children) -> impl IntoView {
    view! { <figure class="specimen"><figcaption>{name}</figcaption><div>{children()}</div></figure> }
}
