//! The sessions that are not in the database yet. The database may not finish a write of a page that closes, but
//! `localStorage` does, so such a page leaves them there for the next one.

use super::{Browser, Draft, Entry, Store};
use crate::session;
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::Digest;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The prefixes of the keys: for a whole session, and for one without the inputs up to its base. The value of such a key
/// never changes, so any tab can remove it once that value is in the database.
pub(super) const WHOLE: &str = "kubarium.unsaved.";
pub(super) const TAIL: &str = "kubarium.tail.";
/// Up to this size in bytes, a session is left whole, and so opens even without the database.
const WHOLE_MAX: u64 = 32 << 10;

/// A draft in the outbox.
#[derive(Clone)]
pub(super) struct Posted {
    pub draft: Rc<Draft>,
    /// Whether this page has made it.
    pub is_own: bool,
    /// Whether it gives up earlier inputs. Another draft has their copy, and must be stored first.
    pub goes_back: bool,
    /// The keys that have it or an earlier state of it.
    pub keys: Vec<String>,
    /// The digest of the latest of these states.
    pub left: Option<Digest>,
}

impl Posted {
    fn new(draft: Draft) -> Self {
        let goes_back = draft.base.is_some_and(|base| !draft.continues(base));
        Self { draft: Rc::new(draft), is_own: true, goes_back, keys: Vec::new(), left: None }
    }

    /// Whether its inputs outlast the page.
    fn is_safe(&self) -> bool {
        self.left.or(self.draft.base) == Some(self.draft.entry.digest)
    }
}

/// Where a session in `localStorage` belongs. Stored: earlier releases have only the first two fields.
#[derive(Serialize, Deserialize)]
pub(super) struct Header {
    pub entry: Entry,
    /// See [`Draft::base`].
    pub base: Option<Digest>,
    /// The digest of a write that was under way. If the database has committed it, this is the true base.
    pub unacknowledged: Option<Digest>,
}

/// The value of a key with a session: a line with its header, and its file.
pub(super) fn to_value(header: &Header, text: &str) -> String {
    format!("{}\n{text}", STANDARD.encode(session::encode(header)))
}

pub(super) fn from_value(value: &str) -> Option<(Header, &str)> {
    let (first, text) = value.split_once('\n')?;
    let mut bytes = STANDARD.decode(first).ok()?;

    // `None` is encoded as a zero, which completes the header of an earlier release.
    bytes.push(0);
    Some((protocol::decode(&bytes).ok()?, text))
}

impl<B: Browser> Store<B> {
    /// Adds a draft in place of the earlier states of its session.
    pub fn post(&self, draft: Draft) {
        let (mut outbox, mut new) = (self.outbox.borrow_mut(), Posted::new(draft));
        outbox.retain_mut(|old| {
            let continues = new.draft.continues(old.draft.entry.digest);
            let is_replaced = old.draft.entry.id == new.draft.entry.id && (old.is_own || continues);
            if is_replaced {
                new.goes_back |= old.goes_back || !continues;
                new.keys.append(&mut old.keys);
                new.left = old.left.or(new.left);
            }
            !is_replaced
        });
        outbox.push(new);
    }

    /// Holds the draft of a session back until the others are stored, because one of them has what it replaces.
    pub fn write_last(&self, id: &str) {
        for posted in self.outbox.borrow_mut().iter_mut().filter(|one| one.draft.entry.id == id) {
            posted.goes_back = true;
        }
    }

    /// Adds a draft that another page has left under a key.
    pub(super) fn adopt(&self, draft: Draft, key: String) {
        let left = Some(draft.entry.digest);
        self.outbox.borrow_mut().push(Posted { is_own: false, keys: vec![key], left, ..Posted::new(draft) });
    }

    /// The state of a session that this page has not written yet.
    pub fn posted(&self, id: &str) -> Option<Draft> {
        let outbox = self.outbox.borrow();
        outbox.iter().find(|one| one.is_own && one.draft.entry.id == id).map(|one| Draft::clone(&one.draft))
    }

    /// All drafts in the outbox.
    pub fn unwritten(&self) -> Vec<Draft> {
        self.outbox.borrow().iter().map(|one| Draft::clone(&one.draft)).collect()
    }

    /// Whether this page or an earlier one has something to write.
    pub fn has_pending(&self) -> bool {
        let has_left = [WHOLE, TAIL].iter().any(|prefix| !self.browser.keys(prefix).is_empty());
        has_left || !self.outbox.borrow().is_empty()
    }

    /// Copies the outbox to `localStorage`. Returns whether all inputs now outlast the page.
    pub fn leave(&self) -> bool {
        super::heads::end_replay(self);

        let mut outbox = self.outbox.borrow_mut();
        [false, true].into_iter().all(|goes_back| {
            let mut are_safe = true;
            for posted in outbox.iter_mut().filter(|one| one.is_own && one.goes_back == goes_back) {
                self.leave_one(posted);
                are_safe &= posted.is_safe();
            }
            are_safe
        })
    }

    fn leave_one(&self, posted: &mut Posted) {
        let Draft { entry, course: Ok(course), base, .. } = &*posted.draft else { return };
        let stored = base.filter(|_| entry.size > WHOLE_MAX).and_then(|base| course.inputs_at(base));
        let mut tail = course.session().clone();
        tail.log = tail.log.split_off(stored.unwrap_or(0));
        let key = format!("{}{}", if stored.is_some() { TAIL } else { WHOLE }, self.browser.new_id());

        let writing = self.writing.borrow();
        let unacknowledged =
            writing.as_ref().filter(|draft| draft.entry.id == entry.id).map(|draft| draft.entry.digest);
        let header = Header { entry: entry.clone(), base: *base, unacknowledged };

        if self.browser.set(&key, &to_value(&header, &session::to_text(&tail))) {
            std::mem::replace(&mut posted.keys, vec![key]).iter().for_each(|key| self.browser.remove(key));
            posted.left = Some(entry.digest);
        }
    }
}
