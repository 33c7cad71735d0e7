//! The browser's `localStorage`. It may be disabled or full: reads then return nothing, and writes report the
//! failure.
//!
//! An embedded page (`/embed`) keeps everything in memory instead: it always starts in the state that its author
//! defined, and never changes the visitor's own session.

use leptos::prelude::window;
use std::cell::RefCell;

thread_local! {
    /// The values of an embedded page by key; there are only a few keys.
    static MEMORY: RefCell<Option<Vec<(String, String)>>> = const { RefCell::new(None) };
}

/// From now on, keeps everything in memory only.
pub fn forget_with_the_page() {
    MEMORY.with_borrow_mut(|memory| *memory = Some(Vec::new()));
}

fn local() -> Option<web_sys::Storage> {
    window().local_storage().ok().flatten()
}

/// The value of a key.
pub fn read(key: &str) -> Option<String> {
    MEMORY.with_borrow(|memory| match memory {
        Some(kept) => kept.iter().find(|(of, _)| of == key).map(|(_, value)| value.clone()),
        None => local().and_then(|storage| storage.get_item(key).ok().flatten()),
    })
}

/// Stores a value. Returns whether that succeeded.
pub fn write(key: &str, value: &str) -> bool {
    MEMORY.with_borrow_mut(|memory| match memory {
        Some(kept) => {
            kept.retain(|(of, _)| of != key);
            kept.push((key.to_owned(), value.to_owned()));
            true
        }
        None => local().is_some_and(|storage| storage.set_item(key, value).is_ok()),
    })
}

/// Removes a key.
pub fn remove(key: &str) {
    MEMORY.with_borrow_mut(|memory| match memory {
        Some(kept) => kept.retain(|(of, _)| of != key),
        None => {
            if let Some(storage) = local() {
                let _ = storage.remove_item(key);
            }
        }
    });
}

/// The keys that begin with a prefix.
pub fn keys(prefix: &str) -> Vec<String> {
    let Some(storage) = local().filter(|_| is_lasting()) else { return Vec::new() };
    let all = (0..storage.length().unwrap_or(0)).filter_map(|at| storage.key(at).ok().flatten());
    all.filter(|key| key.starts_with(prefix)).collect()
}

/// Whether anything outlasts the page.
pub fn is_lasting() -> bool {
    MEMORY.with_borrow(Option::is_none)
}

fn of_tab() -> Option<web_sys::Storage> {
    is_lasting().then(window)?.session_storage().ok().flatten()
}

/// What this tab has put by with [`set_scratch`]; empty if nothing.
pub fn scratch(key: &str) -> String {
    of_tab().and_then(|storage| storage.get_item(key).ok().flatten()).unwrap_or_default()
}

/// Keeps something half done until the tab closes, if the browser has room. It is not part of an export.
pub fn set_scratch(key: &str, text: &str) {
    if let Some(storage) = of_tab()
        && (text.is_empty() || storage.set_item(key, text).is_err())
    {
        let _ = storage.remove_item(key);
    }
}

/// The value of a key for this tab, or else the one that any tab has stored last.
pub fn read_for_tab(key: &str) -> Option<String> {
    of_tab().and_then(|storage| storage.get_item(key).ok().flatten()).or_else(|| read(key))
}

/// Stores or removes a value for this tab, and for tabs that open later.
pub fn set_for_tab(key: &str, value: Option<&str>) {
    // Without the value, the tab uses that of other tabs.
    let _ =
        of_tab().map(|storage| value.map_or_else(|| storage.remove_item(key), |value| storage.set_item(key, value)));
    match value {
        Some(value) => _ = write(key, value),
        None => remove(key),
    }
}
