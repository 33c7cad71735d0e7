//! Lines that wait for the prompt are not in the session yet, so the tab keeps them over a reload.

use crate::base::dom;
use crate::link::{store, world_link::ConsoleFacet};
use leptos::{ev, prelude::*};

/// Another page may have another cluster.
fn key() -> Option<String> {
    Some(format!("kubarium.waiting.{}", location().pathname().ok()?))
}

/// Puts the lines from before a reload at the prompt. They do not run by themselves, because what they waited for is gone.
pub fn keep_over_reload(waiting: Memo<Vec<String>>) {
    let world = ConsoleFacet::from_context();

    dom::listen(window(), ev::pagehide, move |_| {
        if let Some(key) = key() {
            store::set_scratch(&key, &waiting.get_untracked().join("\n"));
        }
    });

    let Some(key) = key() else { return };
    let lines = store::scratch(&key);
    if !lines.is_empty() {
        store::set_scratch(&key, "");
        world.selects_draft.set(true);
        world.draft.set(Some(lines));
    }
}
