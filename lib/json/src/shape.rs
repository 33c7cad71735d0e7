//! The names of an object's fields. Objects with the same names in the same order share them, like the shapes or hidden
//! classes of a JavaScript engine.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::Key;
use crate::word::{self, Ends};

/// The most names in a shared shape, and in [`Table::buckets`]. Nearly all objects have fewer.
const FEW: usize = 24;
const BUCKETS: usize = 64;
/// The longest name in a shared shape, in bytes.
const LONGEST: usize = 128;

/// Distinct names in order.
#[derive(Clone, Default)]
pub(crate) struct Shape(Option<Arc<Table>>);

#[derive(Clone)]
struct Table {
    names: Vec<Key>,
    /// The ends of the first [`FEW`] names.
    ends: Vec<Ends>,
    /// Their positions in a hash table with linear probing. A free bucket has a position that does not exist.
    buckets: [u8; BUCKETS],
    /// The position of each name, if there are more.
    positions: BTreeMap<Key, usize>,
    /// A hash of the names, if this is one of the [`Transitions`].
    hash: Option<usize>,
    /// Whether JSON may have to escape a character in a name.
    has_escapes: bool,
}

impl Default for Table {
    fn default() -> Self {
        let (names, ends, positions) = Default::default();
        Self { names, ends, buckets: [u8::MAX; BUCKETS], positions, hash: None, has_escapes: false }
    }
}

impl Table {
    /// The position of a name, or the free bucket for it.
    #[inline(always)]
    fn search(&self, name: &str, ends: Ends) -> Result<usize, usize> {
        let mut bucket = ends.hash(0) % BUCKETS;
        loop {
            let at = usize::from(self.buckets[bucket]);
            if *self.ends.get(at).ok_or(bucket)? == ends && (ends.is_whole() || self.names[at] == name) {
                return Ok(at);
            }
            bucket = (bucket + 1) % BUCKETS;
        }
    }

    fn push(&mut self, name: &str) {
        let (at, ends) = (self.names.len(), Ends::of(name));
        self.names.push(name.into());
        self.has_escapes |= word::needs_escapes(name);
        if at >= FEW {
            for (at, name) in self.names.iter().enumerate().skip(self.positions.len()) {
                self.positions.insert(name.clone(), at);
            }
        } else if let Err(bucket) = self.search(name, ends) {
            self.buckets[bucket] = at as u8;
            self.ends.push(ends);
        }
    }
}

impl Shape {
    pub(crate) const EMPTY: Self = Self(None);

    pub(crate) fn names(&self) -> &[Key] {
        self.0.as_ref().map_or(&[], |table| &table.names)
    }

    /// Whether both share their names. Others can be equal too.
    pub(crate) fn is(&self, other: &Self) -> bool {
        self.0.as_ref().map(Arc::as_ptr) == other.0.as_ref().map(Arc::as_ptr)
    }

    /// `false` if JSON can write all names as they are.
    pub(crate) fn may_have_escapes(&self) -> bool {
        self.0.as_ref().is_some_and(|table| table.has_escapes)
    }

    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        let table = self.0.as_ref()?;
        if table.names.len() > FEW {
            return table.positions.get(name).copied();
        }
        table.search(name, Ends::of(name)).ok()
    }

    /// Appends a name that it does not have yet.
    pub(crate) fn push(&mut self, name: &str) {
        let hash = self.0.as_ref().map_or(Some(0), |table| table.hash);
        if let Some(hash) = hash.filter(|_| self.names().len() < FEW && name.len() <= LONGEST) {
            *self = TRANSITIONS.with_borrow_mut(|known| known.follow(self, hash, name));
            return;
        }
        let table = Arc::make_mut(self.0.get_or_insert_default());
        table.hash = None;
        table.push(name);
    }

    pub(crate) fn remove(&mut self, at: usize) {
        if let Some(table) = self.0.as_mut().filter(|table| table.names.len() > FEW + 1).map(Arc::make_mut) {
            table.positions.remove(&table.names.remove(at));
            table.positions.values_mut().for_each(|position| *position -= usize::from(*position > at));
            return;
        }
        let old = std::mem::take(self);
        old.names().iter().enumerate().filter(|(here, _)| *here != at).for_each(|(_, name)| self.push(name));
    }
}

thread_local! {
    static TRANSITIONS: RefCell<Transitions> = const { RefCell::new(Transitions { slots: Vec::new(), used: 0 }) };
}

/// The size of [`Transitions`], which is at most half full. A hash has as many values.
const SLOTS: usize = 8_192;

/// A cache of the shape that results from appending a name to another one: a hash table with linear probing. Its content
/// only affects time and memory, so worlds can share it.
struct Transitions {
    /// Before and after. The second is empty in a free slot.
    slots: Vec<(Shape, Shape)>,
    used: usize,
}

impl Transitions {
    fn follow(&mut self, from: &Shape, hash: usize, name: &str) -> Shape {
        let ends = Ends::of(name);
        let hash = ends.hash(hash);
        let mut at = hash % SLOTS;
        while let Some((before, after @ Shape(Some(table)))) = self.slots.get(at) {
            let is_last = || ends.is_whole() || table.names.last().is_some_and(|last| last == name);
            if before.is(from) && table.ends.last() == Some(&ends) && is_last() {
                return after.clone();
            }
            at = (at + 1) % SLOTS;
        }
        self.add(from, name, hash, at)
    }

    /// Creates a shape and stores it in a free slot.
    #[cold]
    fn add(&mut self, from: &Shape, name: &str, hash: usize, mut at: usize) -> Shape {
        // Names come from users, so there is no end to them. Shapes that are still needed come back.
        if self.slots.is_empty() || self.used == SLOTS / 2 {
            (self.slots, self.used, at) = (vec![Default::default(); SLOTS], 0, hash % SLOTS);
        }
        let mut table = Table { hash: Some(hash), ..from.0.as_deref().cloned().unwrap_or_default() };
        table.names.reserve_exact(1);
        table.ends.reserve_exact(1);
        table.push(name);
        let shape = Shape(Some(Arc::new(table)));
        self.slots[at] = (from.clone(), shape.clone());
        self.used += 1;
        shape
    }
}
