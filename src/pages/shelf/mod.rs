//! The dialog "Your clusters".

mod actions;
mod groups;
mod row;

use crate::base::{
    dialog::{Dialog, use_dialogs},
    lazy::{LazyView, wasm_split},
};
use crate::link::{opening::Chosen, store};
use crate::views::share::FileButton;
use actions::Shelf;
use groups::{Section, Selection};
use leptos::prelude::*;
use page::shelf::{Group, Listing};
use wasm_bindgen_futures::JsFuture;
use web_sys::Event;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_clusters() -> LazyView {
    Ok(ViewFn::from(ClustersDialog))
}

#[component]
fn ClustersDialog() -> impl IntoView {
    let dialogs = use_dialogs();
    let shelf = Shelf::new(expect_context(), dialogs);
    let stored = LocalResource::new(move || {
        shelf.changes.track();
        async move {
            shelf.world.saved().await;
            Listing::read(store::get()).await
        }
    });

    let listing = Memo::new(move |_| stored.get().unwrap_or_default());
    let is_empty = move || stored.get().is_some_and(|listing| listing.items.is_empty());
    let status = move || shelf.said.get().or_else(|| listing.read().warning.clone());
    let import = move |event: Event| {
        let chosen = Chosen::of(&event);
        shelf.said.set(Some("Importing…".to_owned()));
        shelf.change(async move { shelf.import(chosen.await?).await });
    };

    view! {
        <Dialog class="search share clusters" attr:aria-labelledby="clusters" on_close=move || dialogs.close()>
            <h2 id="clusters" tabindex="-1" node_ref=shelf.heading>"Your clusters"</h2>
            <div class="stored">
                <Safety />
                <Transition fallback=Reading>
                    <Show when=move || !is_empty() fallback=Nothing>
                        <div class="groups">{Group::ALL.map(|group| view! { <Section shelf listing group /> })}</div>
                    </Show>
                </Transition>
            </div>
            <Selection shelf listing />
            <p role="status">{status}</p>
            <div class="actions">
                <button type="button" class="button" on:click=move |_| shelf.run(shelf.export())>
                    "Export everything"
                </button>
                <FileButton on_change=import>"Import"</FileButton>
                <button type="button" class="button" on:click=move |_| dialogs.close()>"Close"</button>
            </div>
        </Dialog>
    }
}

/// Says whether the browser has promised to keep the data.
#[component]
fn Safety() -> impl IntoView {
    let is_persisted = LocalResource::new(|| async {
        let storage = Some(window().navigator().storage()).filter(|storage| !storage.is_undefined())?;
        JsFuture::from(storage.persisted().ok()?).await.ok()?.as_bool()
    });
    let promise = move || match is_persisted.get().flatten() {
        Some(true) => "They stay in this browser until you delete them.",
        _ => {
            "They stay in this browser, which may delete them when its disk is full. Safari does so after a week \
            without a visit. To be safe, export them."
        }
    };

    view! { <p class="quiet">{promise}</p> }
}

#[component]
fn Reading() -> impl IntoView {
    view! { <p class="late"><span class="spinner" aria-hidden="true"></span>"Reading the list…"</p> }
}

#[component]
fn Nothing() -> impl IntoView {
    view! {
        <p class="nothing">
            "A cluster appears here after your first command in it. An export also has your progress in drills, labs \
            and tracks."
        </p>
    }
}
