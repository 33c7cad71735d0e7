//! The specification for histories: a store with a single copy of the data that handles one request after the other. It
//! is an independent implementation and shares no code with the store under test.

use sim::{Micros, Time};

/// The number of keys that clients use; they are called `a` to `h`.
pub const KEYS: usize = 8;

/// A key, counted from 0.
pub type Key = u8;
/// A value. A storm never writes the same value twice, so a value identifies its writer.
pub type Value = u32;
/// A revision of the store.
pub type Revision = u32;
/// A lease; 0 is none.
pub type Lease = u32;

/// The keys from `first` up to, but not including, `end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Keys {
    /// The first key.
    pub first: Key,
    /// The key after the last one.
    pub end: Key,
}

impl Keys {
    /// A single key.
    pub const fn one(key: Key) -> Keys {
        Keys { first: key, end: key + 1 }
    }

    /// All keys.
    pub const fn all() -> Keys {
        Keys { first: 0, end: KEYS as Key }
    }

    /// Whether a key is in the range.
    pub const fn contains(&self, key: Key) -> bool {
        self.first <= key && key < self.end
    }

    fn range(self) -> core::ops::Range<usize> {
        usize::from(self.first)..usize::from(self.end)
    }
}

/// A key's value and history. All zero stands for a key that does not exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Item {
    /// The value.
    pub value: Value,
    /// The revision at which it was created.
    pub created: Revision,
    /// The revision of its last change.
    pub modified: Revision,
    /// The number of changes since its creation.
    pub version: u32,
    /// The lease it is attached to.
    pub lease: Lease,
}

impl Item {
    /// Whether the key exists.
    pub const fn exists(&self) -> bool {
        self.modified > 0
    }
}

/// An operation of a transaction, or a plain request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// Reads keys.
    Get(Keys),
    /// Writes a key.
    Put {
        /// The key.
        key: Key,
        /// Its new value.
        value: Value,
        /// The lease to attach it to, or 0.
        lease: Lease,
    },
    /// Deletes keys.
    Delete(Keys),
}

/// The field that a condition compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The value. For a key that does not exist, every such condition fails.
    Value,
    /// The revision of the last change; 0 if the key does not exist.
    Modified,
    /// The revision at which it was created; 0 if the key does not exist.
    Created,
    /// The version; 0 if the key does not exist.
    Version,
}

/// A condition of a transaction: a field of a key equals a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Condition {
    /// The key.
    pub key: Key,
    /// The field.
    pub field: Field,
    /// The expected number.
    pub is: u32,
}

/// A request of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// A single operation.
    Act(Act),
    /// Operations that depend on conditions.
    Txn {
        /// The conditions, all of which must hold.
        conditions: Vec<Condition>,
        /// The operations to run if they hold.
        then: Vec<Act>,
        /// The operations to run otherwise.
        otherwise: Vec<Act>,
    },
    /// A read at a past revision.
    Past {
        /// The keys.
        keys: Keys,
        /// The revision.
        revision: Revision,
    },
    /// A serializable read from a single member, which may lag.
    Local(Keys),
    /// Grants a lease.
    Grant {
        /// Its id.
        lease: Lease,
        /// Its time to live.
        ttl: Micros,
    },
    /// Revokes a lease and deletes its keys.
    Revoke(Lease),
    /// Renews a lease.
    Renew {
        /// The lease.
        lease: Lease,
        /// Its time to live.
        ttl: Micros,
    },
    /// Compacts the history before a revision.
    Compact(Revision),
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Seen {
    /// The items read.
    Items(Vec<(Key, Item)>),
    /// The write succeeded.
    Put,
    /// The number of deleted keys.
    Deleted(u32),
}

/// A response to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The results of the operations, and whether the conditions held.
    Done {
        /// Whether they held; true if there were none.
        held: bool,
        /// One result for each operation.
        seen: Vec<Seen>,
    },
    /// Success without further data.
    Ok,
    /// The lease does not exist.
    NoLease,
    /// The lease already exists.
    LeaseExists,
    /// The revision was compacted.
    Compacted,
    /// The revision does not exist yet.
    Future,
}

/// A change of a key. `now` does not exist if the key was deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// The key.
    pub key: Key,
    /// The item after the change.
    pub now: Item,
    /// The item before the change.
    pub before: Item,
}

/// The state of the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The current revision.
    pub revision: Revision,
    /// The compacted revision.
    pub compacted: Revision,
    /// The keys.
    pub items: [Item; KEYS],
    /// The existing leases, each with the earliest time at which it can expire.
    pub leases: Vec<(Lease, Time)>,
}

impl Default for State {
    fn default() -> State {
        State { revision: 1, compacted: 0, items: [Item::default(); KEYS], leases: Vec::new() }
    }
}

impl State {
    /// The existing items of some keys.
    pub fn read(&self, keys: Keys) -> Vec<(Key, Item)> {
        let items = (keys.first..keys.end).zip(&self.items[keys.range()]);
        items.filter(|(_, item)| item.exists()).map(|(key, item)| (key, *item)).collect()
    }

    /// Carries out a request made at `called`, and returns the response. Adds the changes to `changes`.
    pub fn apply(&mut self, op: &Op, called: Time, changes: &mut Vec<Change>) -> Answer {
        match op {
            Op::Act(act) => self.acts(true, core::slice::from_ref(act), changes),
            Op::Txn { conditions, then, otherwise } => {
                let held = conditions.iter().all(|condition| self.holds(condition));
                self.acts(held, if held { then } else { otherwise }, changes)
            }
            Op::Past { revision, .. } if *revision > self.revision => Answer::Future,
            Op::Past { revision, .. } if *revision < self.compacted => Answer::Compacted,
            // The response is compared with the state of that revision elsewhere.
            Op::Past { .. } | Op::Local(_) => Answer::Ok,
            Op::Grant { lease, .. } if self.lives(*lease) => Answer::LeaseExists,
            Op::Grant { lease, ttl } => {
                self.leases.push((*lease, called + *ttl));
                self.leases.sort_unstable();
                Answer::Ok
            }
            Op::Revoke(lease) if self.lives(*lease) => {
                self.end_lease(*lease, changes);
                Answer::Ok
            }
            Op::Renew { lease, ttl } => match self.leases.iter_mut().find(|(id, _)| id == lease) {
                Some((_, deadline)) => {
                    *deadline = (*deadline).max(called + *ttl);
                    Answer::Ok
                }
                None => Answer::NoLease,
            },
            Op::Revoke(_) => Answer::NoLease,
            Op::Compact(revision) if *revision > self.revision => Answer::Future,
            Op::Compact(revision) if *revision <= self.compacted => Answer::Compacted,
            Op::Compact(revision) => {
                self.compacted = *revision;
                Answer::Ok
            }
        }
    }

    /// Ends a lease that was revoked or has expired.
    pub fn end_lease(&mut self, lease: Lease, changes: &mut Vec<Change>) {
        self.leases.retain(|(id, _)| *id != lease);
        for key in 0..KEYS {
            if self.items[key].exists() && self.items[key].lease == lease {
                self.delete(key, changes);
            }
        }
        self.finish(changes);
    }

    fn lives(&self, lease: Lease) -> bool {
        self.leases.iter().any(|(id, _)| *id == lease)
    }

    fn holds(&self, condition: &Condition) -> bool {
        let item = &self.items[usize::from(condition.key)];
        match condition.field {
            Field::Value => item.exists() && item.value == condition.is,
            Field::Modified => item.modified == condition.is,
            Field::Created => item.created == condition.is,
            Field::Version => item.version == condition.is,
        }
    }

    fn acts(&mut self, held: bool, acts: &[Act], changes: &mut Vec<Change>) -> Answer {
        let no_lease = |act: &Act| matches!(act, Act::Put { lease, .. } if *lease != 0 && !self.lives(*lease));
        if acts.iter().any(no_lease) {
            return Answer::NoLease;
        }
        let seen = acts.iter().map(|act| self.act(act, changes)).collect();
        self.finish(changes);
        Answer::Done { held, seen }
    }

    fn act(&mut self, act: &Act, changes: &mut Vec<Change>) -> Seen {
        let revision = self.revision + 1;
        match *act {
            Act::Get(keys) => Seen::Items(self.read(keys)),
            Act::Put { key, value, lease } => {
                let item = &mut self.items[usize::from(key)];
                let before = *item;
                let created = if before.exists() { before.created } else { revision };
                *item = Item { value, created, modified: revision, version: before.version + 1, lease };
                changes.push(Change { key, now: *item, before });
                Seen::Put
            }
            Act::Delete(keys) => {
                let there = changes.len();
                keys.range().for_each(|key| self.delete(key, changes));
                Seen::Deleted((changes.len() - there) as u32)
            }
        }
    }

    fn delete(&mut self, key: usize, changes: &mut Vec<Change>) {
        let before = core::mem::take(&mut self.items[key]);
        if before.exists() {
            changes.push(Change { key: key as Key, now: Item::default(), before });
        }
    }

    /// Gives all changes of a request the same revision.
    fn finish(&mut self, changes: &[Change]) {
        if !changes.is_empty() {
            self.revision += 1;
        }
    }
}
