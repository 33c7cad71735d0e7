//! Facts about single revisions that follow from a history, apart from the calls that were answered with them. They
//! narrow down the effects of calls with an unknown outcome.

use std::collections::{BTreeMap, BTreeSet};

use sim::Time;

use crate::history::{History, Moment, Outcome};
use crate::model::{Change, Item, Key, Keys, Op, Revision, State, Value};

/// Observations by revision.
pub(crate) struct Facts<'a> {
    history: &'a History,
    /// The call that was answered with a revision that it created itself.
    claimed: BTreeMap<Revision, usize>,
    /// The revision at which a value of a call without a response was seen.
    pinned: BTreeMap<usize, Revision>,
    /// What is known about revisions that no call claims, from watchers and from later reads of an item: a key, and its
    /// value unless it was deleted.
    told: BTreeMap<Revision, BTreeSet<(Key, Option<Value>)>>,
    /// Items as watchers saw them when they were written. The version and the revision of creation tell what happened
    /// to the key before, and so which of several possible changes was made at a revision that no call claims.
    written: BTreeMap<(Revision, Key), Item>,
    /// The keys whose deletion watchers saw, with the previous item if they requested it. A call that deletes a range
    /// is only answered with a number.
    deleted: BTreeMap<Revision, BTreeMap<Key, Item>>,
    /// For each revision that was the highest known at the time: when a client first knew that it had been reached.
    known: BTreeMap<Revision, Moment>,
    /// Reads at a revision that is not, or not certainly, the latest one.
    snapshots: BTreeMap<Revision, Vec<usize>>,
    /// For each watcher, the revision up to which it received everything, and the changes that it received.
    heard: Vec<(Revision, BTreeSet<(Revision, Key)>)>,
    /// Whether watchers and local reads also count against calls that were answered.
    trusts_observers: bool,
}

impl<'a> Facts<'a> {
    pub(crate) fn of(history: &'a History) -> Facts<'a> {
        let mut facts = Facts {
            history,
            claimed: BTreeMap::new(),
            pinned: BTreeMap::new(),
            told: BTreeMap::new(),
            written: BTreeMap::new(),
            deleted: BTreeMap::new(),
            known: history.known().into_iter().map(|(at, revision)| (revision, at)).collect(),
            snapshots: BTreeMap::new(),
            heard: history.watches.iter().map(|watch| (watch.heard(), watch.told().collect())).collect(),
            trusts_observers: true,
        };
        // The writer of each value; `None` if there may be several.
        let mut writers: BTreeMap<Value, Option<usize>> = BTreeMap::new();
        for (number, call) in history.calls.iter().enumerate() {
            for value in call.values() {
                writers.entry(value).and_modify(|writer| *writer = None).or_insert(Some(number));
            }
            let Outcome::Answered { revision: Some(revision), .. } = call.outcome else { continue };
            if call.certainly_changed() {
                facts.claimed.insert(revision, number);
            }
            match call.op {
                Op::Local(_) => facts.snapshots.entry(revision).or_default().push(number),
                Op::Past { revision: past, .. } => facts.snapshots.entry(past).or_default().push(number),
                _ => {}
            }
        }
        // Every item that was seen proves that its last change was made at its revision, by the writer of its value.
        // This includes the previous items in events: for a watcher without puts, they are the only sign of a write.
        let mut see = |key: Key, item: Item| {
            if let Some(Some(writer)) = writers.get(&item.value)
                && history.calls[*writer].outcome == Outcome::Unknown
            {
                facts.pinned.insert(*writer, item.modified);
            }
            if !facts.claimed.contains_key(&item.modified) {
                facts.told.entry(item.modified).or_default().insert((key, Some(item.value)));
            }
        };
        for (key, item) in history.calls.iter().flat_map(|call| call.items()) {
            see(*key, *item);
        }
        let events = || history.watches.iter().flat_map(|watch| &watch.batches).flat_map(|batch| &batch.events);
        for change in events().map(|event| event.change) {
            [change.now, change.before].into_iter().filter(Item::exists).for_each(|item| see(change.key, item));
        }
        for event in events() {
            let Change { key, now, before } = event.change;
            for item in [now, before].into_iter().filter(Item::exists) {
                facts.written.insert((item.modified, key), item);
            }
            if now.exists() {
                continue;
            }
            let deleted = facts.deleted.entry(event.revision).or_default().entry(key).or_default();
            if before.exists() {
                *deleted = before;
            }
            if !facts.claimed.contains_key(&event.revision) {
                facts.told.entry(event.revision).or_default().insert((key, None));
            }
        }
        facts
    }

    /// Stops relying on what watchers saw and did not see, and on the revisions of local reads.
    pub(crate) fn doubt_observers(&mut self) {
        self.deleted.clear();
        self.written.clear();
        self.trusts_observers = false;
    }

    /// The last revision that was certainly reached.
    pub(crate) fn last(&self) -> Revision {
        // A local read may be the only sign of the last revision.
        let known = self.known.last_key_value().filter(|_| self.trusts_observers).map(|(revision, _)| *revision);
        self.told.last_key_value().map(|(revision, _)| *revision).max(known).unwrap_or(0)
    }

    /// Whether a call whose response does not prove a change, or that has none, may have created this revision.
    pub(crate) fn may_have_made(&self, call: usize, revision: Revision) -> bool {
        let known = self.known_at(revision);
        !self.claimed.contains_key(&revision)
            && self.pinned.get(&call).is_none_or(|pinned| *pinned == revision)
            && known.is_none_or(|known| self.history.calls[call].called < known)
    }

    /// Whether the expiry of a lease that cannot expire before `deadline` may have created this revision.
    pub(crate) fn may_have_run_out(&self, deadline: Time, revision: Revision) -> bool {
        !self.claimed.contains_key(&revision) && self.known_at(revision).is_none_or(|known| deadline <= known.at)
    }

    /// When a client first knew that this revision had been reached.
    fn known_at(&self, revision: Revision) -> Option<Moment> {
        self.known.range(revision..).next().map(|(_, at)| *at)
    }

    /// The reason why these changes cannot have led to a state, if there is one.
    pub(crate) fn objection(&self, state: &State, changes: &[Change]) -> Option<String> {
        let revision = state.revision;
        let is_claimed = self.claimed.contains_key(&revision);
        if !is_claimed {
            let value = |change: &Change| change.now.exists().then_some(change.now.value);
            let made = |told: &(Key, Option<Value>)| changes.iter().any(|c| (c.key, value(c)) == *told);
            if let Some(told) = self.told.get(&revision).into_iter().flatten().find(|told| !made(told)) {
                return Some(format!("somebody was told of another change of {}", crate::text::key(told.0)));
            }
        }
        // The response to a deletion does not name the keys, so a watcher's silence may be the only sign of them.
        if (self.trusts_observers || !is_claimed)
            && let Some(change) = changes.iter().find(|change| self.was_silent(revision, change))
        {
            return Some(format!("a watcher of {} was told of nothing", crate::text::key(change.key)));
        }
        let differs = |change: &&Change| {
            let told = self.written.get(&(revision, change.key));
            told.is_some_and(|told| change.now.exists() && *told != change.now)
        };
        if let Some(change) = changes.iter().find(differs) {
            return Some(format!("a watcher of {} was told of another version", crate::text::key(change.key)));
        }
        let was_deleted = |(key, before): &(&Key, &Item)| {
            let same = |change: &Change| change.key == **key && !change.now.exists();
            changes.iter().any(|change| same(change) && (!before.exists() || change.before == **before))
        };
        if let Some((key, _)) = self.deleted.get(&revision).into_iter().flatten().find(|told| !was_deleted(told)) {
            return Some(format!("a watcher was told of another deletion of {}", crate::text::key(*key)));
        }
        let snapshots = self.snapshots.get(&revision).into_iter().flatten();
        snapshots.copied().find(|read| !self.shows(*read, state)).map(|read| {
            let call = &self.history.calls[read];
            format!("a read saw that revision differently: {}", crate::text::call(call))
        })
    }

    /// Whether a watcher did not receive a change that it should have received.
    fn was_silent(&self, revision: Revision, change: &Change) -> bool {
        self.history.watches.iter().zip(&self.heard).any(|(watch, (heard, told))| {
            let covered = watch.from.is_some_and(|from| from <= revision) && revision <= *heard;
            covered && watch.wants(change) && !told.contains(&(revision, change.key))
        })
    }

    fn shows(&self, read: usize, state: &State) -> bool {
        let call = &self.history.calls[read];
        let keys = match call.op {
            Op::Local(keys) | Op::Past { keys, .. } => keys,
            _ => Keys::all(),
        };
        call.items().eq(state.read(keys).iter())
    }
}
