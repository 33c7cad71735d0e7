//! Everything that a learner makes: sessions, their own [`notes`], and the small records in [`kinds`]. No other module touches the browser's
//! storage, so the export is always complete (docs/internals/store.md).
//!
//! [`Store`] only knows a [`Browser`], so its tests run natively. Its `async` functions belong into a part of the site.

pub mod attempts;
pub mod backup;
mod disk_tables;
mod draft;
pub mod file;
pub mod heads;
pub mod kinds;
mod listing;
pub mod memory;
mod merge;
pub mod notes;
mod outbox;
mod records;
mod remark;
mod sessions;
mod snapshot;
mod tables;
#[cfg(test)]
mod tests;

pub use draft::{Draft, Entry, Origin, Unreadable, Written};
pub use kinds::Kind;
pub use listing::Listed;
pub use records::Records;
pub use remark::Remark;
pub use snapshot::Snapshot;
pub use tables::{Table, Transaction, Trouble};

use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// What the tabs of a browser share: values that a page can also write while it closes, and a database.
#[expect(async_fn_in_trait, reason = "a page has one thread")]
pub trait Browser {
    fn get(&self, key: &str) -> Option<String>;
    /// Returns whether the value is stored.
    fn set(&self, key: &str, value: &str) -> bool;
    fn remove(&self, key: &str);
    /// The keys that begin with a prefix.
    fn keys(&self, prefix: &str) -> Vec<String>;
    /// The value of a key for this tab, or else the one that any tab has stored last.
    fn get_for_tab(&self, key: &str) -> Option<String> {
        self.get(key)
    }
    /// Stores or removes a value for this tab, and for tabs that open later.
    fn set_for_tab(&self, key: &str, value: Option<&str>) {
        match value {
            Some(value) => _ = self.set(key, value),
            None => self.remove(key),
        }
    }
    /// Milliseconds since 1970.
    fn now(&self) -> u64;
    /// The days since 1970 in the learner's time zone, at a moment in milliseconds since 1970.
    fn day_of(&self, moment: u64) -> u32;
    /// The days since 1970 in the learner's time zone.
    fn today(&self) -> u32 {
        self.day_of(self.now())
    }
    /// Identifies the code of the simulator.
    fn build(&self) -> String;
    fn random(&self) -> u64;
    /// A word that no tab has used before.
    fn new_id(&self) -> String {
        format!("{:x}", self.random())
    }
    async fn begin(&self, writes: bool) -> Result<impl Transaction, Trouble>;
    /// Deletes caches.
    async fn make_room(&self);
    /// Asks not to delete the data when the disk gets full.
    fn persist(&self);
}

/// The store as one page sees it: what the browser has, and what the page could not write yet.
pub struct Store<B> {
    browser: B,
    heads: RefCell<heads::Values>,
    outbox: RefCell<Vec<outbox::Posted>>,
    /// The draft of this page whose write the database has not acknowledged yet.
    writing: RefCell<Option<Rc<Draft>>>,
    unwritten: RefCell<Vec<records::Unwritten>>,
    /// In the order of [`Kind`].
    latest_writes: RefCell<[records::LatestWrite; Kind::ALL.len()]>,
    /// How often this page has changed the learner's notes.
    changes_of_notes: Cell<u32>,
}

impl<B: Browser> Store<B> {
    /// The source of the time and of random numbers.
    pub fn browser(&self) -> &B {
        &self.browser
    }

    /// The store of a page that has just loaded.
    pub fn new(browser: B) -> Self {
        Self {
            browser,
            heads: RefCell::default(),
            outbox: RefCell::default(),
            writing: RefCell::default(),
            unwritten: RefCell::default(),
            latest_writes: RefCell::default(),
            changes_of_notes: Cell::default(),
        }
    }

    /// The entry of a session that begins now, with a random id.
    pub fn new_entry(&self, name: String, origin: Origin) -> Entry {
        Entry::new(self.browser.new_id(), name, origin).touched(self.browser.now())
    }
}
