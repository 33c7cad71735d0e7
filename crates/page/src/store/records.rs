//! Reads and writes small records. Each is one value in `localStorage`, so a change is stored at once.

use super::{Browser, Kind, Store};

/// The small records of a [`Store`], for code that needs nothing else of it.
pub trait Records {
    /// The text of a record; empty if there is none.
    fn record(&self, kind: Kind) -> String;
    /// Replaces the text that [`Self::record`] has just returned. Returns whether it is stored; if not, the page keeps it.
    fn set_record(&self, kind: Kind, text: String) -> bool;
}

/// A record that the browser has refused.
pub(super) struct Unwritten {
    kind: Kind,
    /// The stored text that it is based on.
    base: String,
    text: String,
}

impl<B: Browser> Store<B> {
    fn stored(&self, kind: Kind) -> String {
        self.browser.get(kind.key()).unwrap_or_default()
    }

    /// Merges the refused records with the stored ones, and tries again. Returns whether all are stored.
    pub fn flush_records(&self) -> bool {
        for Unwritten { kind, base, text } in self.unwritten.take() {
            let stored = self.stored(kind);
            self.set_record(kind, if stored == base { text } else { kind.merge(&text, &stored).unwrap_or(text) });
        }
        self.unwritten.borrow().is_empty()
    }

    /// Whether the end of the page would lose a record that the learner would miss.
    pub fn has_unwritten_work(&self) -> bool {
        self.unwritten.borrow().iter().any(|one| one.kind.is_work(&one.text))
    }
}

impl<B: Browser> Records for Store<B> {
    fn record(&self, kind: Kind) -> String {
        let unwritten = self.unwritten.borrow();
        unwritten.iter().find(|one| one.kind == kind).map_or_else(|| self.stored(kind), |one| one.text.clone())
    }

    fn set_record(&self, kind: Kind, text: String) -> bool {
        let (mut unwritten, stored) = (self.unwritten.borrow_mut(), self.stored(kind));
        let earlier = unwritten.iter().position(|one| one.kind == kind);
        let base = earlier.map_or_else(|| stored.clone(), |at| unwritten.remove(at).base);
        // If another tab has written meanwhile, the record waits for `flush_records`, which has the code for merging.
        let is_stored = text == stored || base == stored && self.browser.set(kind.key(), &text);
        if !is_stored {
            unwritten.push(Unwritten { kind, base, text });
        }
        is_stored
    }
}
