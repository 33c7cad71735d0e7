//! [`page::store`] in the real browser. No other module touches the browser's storage, so the export is always complete.

pub mod compression;
mod database;
mod local;
pub mod locks;
mod setting;

pub use database::Web;
pub use local::{forget_with_the_page, is_lasting, scratch, set_scratch};
pub use page::store::*;
pub use setting::use_setting;

use crate::base::dom;
use crate::base::lazy::wasm_split;
use leptos::{ev, prelude::window};
use wasm_split_helpers::SplitLoaderError;
use web_sys::Event;

/// The store of this page.
pub fn get() -> &'static Store<database::Web> {
    thread_local! {
        static STORE: &'static Store<database::Web> = Box::leak(Box::new(Store::new(database::Web)));
    }
    STORE.with(|store| *store)
}

/// The text of a record; empty if there is none.
pub fn read(kind: Kind) -> String {
    get().record(kind)
}

/// Changes a record, starting from what any tab has written last. Returns whether the browser has stored it; if not, the
/// page keeps it.
pub fn change(kind: Kind, change: impl FnOnce(&str) -> String) -> bool {
    get().set_record(kind, change(&read(kind)))
}

/// Calls a function whenever another tab or an import may have changed a record, until the current owner is cleaned up.
pub fn watch(changed: impl Fn() + 'static) {
    dom::listen(window(), ev::Custom::<Event>::new("storage"), move |_| changed());
}

/// Calls the functions of [`watch`]. The browser only does so for changes in other tabs.
pub fn announce() {
    if let Ok(event) = Event::new("storage") {
        let _ = window().dispatch_event(&event);
    }
}

/// Starts a listener that restores a change that another tab overwrites at the same instant.
pub fn watch_for_races() {
    watch(|| {
        let now = Web.now();
        if get().may_have_raced(now) {
            wasm_bindgen_futures::spawn_local(async move { _ = settle_race(now).await });
        }
    });
}

// The rules for merging stay out of the first download.
#[wasm_split(library, fallible)]
fn settle_race(at: u64) -> Result<(), SplitLoaderError> {
    if get().settle_race(at) {
        announce();
    }
    Ok(())
}

/// Adds the ticks that an earlier release has only stored with its clusters to the record of learning, once.
pub fn carry_ticks() {
    if get().may_have_uncarried_ticks() {
        wasm_bindgen_futures::spawn_local(async { _ = start_carrying().await });
    }
}

#[wasm_split(library, fallible)]
fn start_carrying() -> Result<(), SplitLoaderError> {
    wasm_bindgen_futures::spawn_local(async {
        let before = read(Kind::Levels);
        get().carry_all_ticks().await;
        if read(Kind::Levels) != before {
            announce();
        }
    });
    Ok(())
}

/// Leaves unwritten work for the next page whenever this one may end, and has the browser ask before work is lost.
/// `post` hands over the latest changes.
pub fn guard(post: impl Fn() + Copy + 'static) {
    if !is_lasting() {
        return;
    }

    // A phone may end a hidden page without another event.
    for name in ["visibilitychange", "pagehide", "beforeunload"] {
        dom::listen(window(), ev::Custom::<Event>::new(name), move |event| {
            post();
            if !get().leave() || get().has_unwritten_work() {
                event.prevent_default();
            }
        });
    }
}
