//! Everything that a learner makes: sessions, and the small records in [`kinds`]. No other module touches the browser's
//! storage, so the export is always complete (docs/internals/store.md).
//!
//! [`Store`] only knows a [`Browser`], so its tests run natively. Its `async` functions belong into a part of the site.

pub mod backup;
mod database;
mod draft;
pub mod heads;
pub mod kinds;
mod local;
pub mod locks;
mod merge;
mod outbox;
mod records;
mod sessions;
mod tables;
#[cfg(test)]
mod tests;

pub use draft::{Draft, Entry, Origin, Written};
pub use kinds::Kind;
pub use local::{forget_with_the_page, is_lasting};

use crate::base::dom;
use std::cell::RefCell;
use tables::{Transaction, Trouble};
use web_sys::Event;

/// What the tabs of a browser share: values that a page can also write while it closes, and a database.
pub trait Browser {
    fn get(&self, key: &str) -> Option<String>;
    /// Returns whether the value is stored.
    fn set(&self, key: &str, value: &str) -> bool;
    fn remove(&self, key: &str);
    /// The keys that begin with a prefix.
    fn keys(&self, prefix: &str) -> Vec<String>;
    /// A word that no tab has used before.
    fn new_id(&self) -> String;
    async fn begin(&self, writes: bool) -> Result<impl Transaction, Trouble>;
    /// Deletes caches.
    async fn make_room(&self);
    /// Asks not to delete the data when the disk gets full.
    fn persist(&self);
}

/// The store as one page sees it: what the browser has, and what the page could not write yet.
pub struct Store<B> {
    browser: B,
    outbox: RefCell<Vec<outbox::Posted>>,
    unwritten: RefCell<Vec<records::Unwritten>>,
}

impl<B: Browser> Store<B> {
    fn new(browser: B) -> Self {
        Self { browser, outbox: RefCell::default(), unwritten: RefCell::default() }
    }
}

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

/// Calls a function whenever another tab or an import may have changed a record.
pub fn watch(changed: impl Fn() + 'static) {
    if let Some(window) = dom::window() {
        dom::listen(&window, "storage", move |_: Event| changed());
    }
}

/// Calls the functions of [`watch`]. The browser only does so for changes in other tabs.
pub fn announce() {
    if let (Some(window), Ok(event)) = (dom::window(), Event::new("storage")) {
        let _ = window.dispatch_event(&event);
    }
}

/// Leaves unwritten work for the next page whenever this one may end, and has the browser ask before work is lost.
/// `post` hands over the latest changes.
pub fn guard(post: impl Fn() + Copy + 'static) {
    let Some(window) = dom::window().filter(|_| is_lasting()) else { return };
    // A phone may end a hidden page without another event.
    for name in ["visibilitychange", "pagehide", "beforeunload"] {
        dom::listen(&window, name, move |event: Event| {
            post();
            if !get().leave() || get().has_unwritten_work() {
                event.prevent_default();
            }
        });
    }
}
