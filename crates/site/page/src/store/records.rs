//! Reads and writes small records. Each is one value in `localStorage`, so a change is stored at once.

use super::{Browser, Kind, Store};

/// How long after a write another tab's write may not have seen it, in milliseconds.
const RACE_WINDOW: u64 = 2_000;

/// The small records of a [`Store`], for code that needs nothing else of it.
pub trait Records {
    /// The text of a record; empty if there is none.
    fn record(&self, kind: Kind) -> String;
    /// Replaces the text that [`Self::record`] has just returned. Returns whether it is stored; if not, the page keeps it.
    fn set_record(&self, kind: Kind, text: String) -> bool;
    /// The local day of a moment in a record; see [`Browser::day_of`].
    fn day_of(&self, moment: u64) -> u32;
}

/// A record that the browser has refused.
pub(super) struct Unwritten {
    kind: Kind,
    /// The stored text that it is based on.
    base: String,
    text: String,
}

/// The latest text of a kind that this page has stored.
#[derive(Default)]
pub(super) struct LatestWrite {
    text: String,
    /// In milliseconds since 1970.
    contested_until: u64,
}

impl<B: Browser> Store<B> {
    /// Whether a write of another tab at this time, in milliseconds since 1970, may have replaced one of this page.
    pub fn may_have_raced(&self, at: u64) -> bool {
        self.latest_writes.borrow().iter().any(|write| at < write.contested_until)
    }

    /// Adds this page's changes again to the records that another tab has written at about this time. Returns whether
    /// any was missing.
    ///
    /// A Web Lock would not prevent the race: browsers pass `localStorage` between tabs with a delay of its own.
    pub fn settle_race(&self, at: u64) -> bool {
        let mut has_changed = false;
        for &kind in Kind::ALL {
            let theirs = self.record(kind);
            let ours = match &mut self.latest_writes.borrow_mut()[kind as usize] {
                write if at < write.contested_until && write.text != theirs => std::mem::take(write).text,
                _ => continue,
            };

            // The other tab wins where only one can, because it may have seen this page's write after all.
            if let Some(merged) = kind.merge(&theirs, &ours).ok().filter(|merged| *merged != theirs) {
                has_changed = true;
                self.set_record(kind, merged);
            }
        }
        has_changed
    }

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
    fn day_of(&self, moment: u64) -> u32 {
        self.browser.day_of(moment)
    }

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
        } else if text != stored {
            let contested_until = self.browser.now() + RACE_WINDOW;
            self.latest_writes.borrow_mut()[kind as usize] = LatestWrite { text, contested_until };
        }
        is_stored
    }
}
