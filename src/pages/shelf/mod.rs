//! The dialog "Your clusters".

mod actions;
mod row;

use crate::base::{
    dialog::{Dialog, use_dialogs},
    lazy::{LazyView, wasm_split},
};
use crate::link::{
    opening::Chosen,
    store::{self, Entry, Kind, Origin, kinds::edits},
    world_link::WorldLink,
};
use crate::views::share::FileButton;
use actions::Shelf;
use leptos::prelude::*;
use row::Row;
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
    let listing = LocalResource::new(move || {
        shelf.changes.track();
        read_listing(shelf.world)
    });

    let entries = move || listing.get().map(|listing| listing.entries).unwrap_or_default();
    let status = move || shelf.said.get().or_else(|| listing.get()?.warning);
    let import = move |event: Event| {
        let chosen = Chosen::of(&event);
        shelf.change(async move { shelf.import(chosen.await?).await });
    };

    view! {
        <Dialog class="search share clusters" attr:aria-labelledby="clusters" on_close=move || dialogs.close()>
            <h2 id="clusters" tabindex="-1" node_ref=shelf.heading>"Your clusters"</h2>
            <Safety />
            <Transition fallback=Reading>
                <Show when=move || !entries().is_empty() fallback=Nothing>
                    <ul>
                        <For each=entries key=|entry| (entry.id.clone(), entry.name.clone(), entry.changed_at) let:entry>
                            <Row shelf entry />
                        </For>
                    </ul>
                </Show>
            </Transition>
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

/// The stored clusters in which something was done.
#[derive(Clone)]
struct Listing {
    entries: Vec<Entry>,
    warning: Option<String>,
}

async fn read_listing(world: WorldLink) -> Listing {
    world.saved().await;
    let (mut entries, trouble) = store::get().list().await;

    let edited = store::read(Kind::Edits);
    let has_edits = |entry: &Entry| !edits::of(&edited, &entry.id).is_empty();
    entries.retain(|entry| entry.inputs > 0 || entry.origin == Origin::Damaged || has_edits(entry));

    let warning = trouble.map(|trouble| format!("The list may be incomplete: {}.", String::from(trouble)));
    Listing { entries, warning }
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
