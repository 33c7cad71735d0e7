//! The fields of a JSON object.

use std::sync::Arc;
use std::{fmt, iter, mem, slice, vec};

use crate::shape::Shape;
use crate::{Text, Value};

/// The name of a field.
pub type Key = Text;

/// The fields of an object, in the order of insertion. Equality ignores the order.
///
/// A clone shares the fields. The first method that can change them makes a copy of this level.
#[derive(Clone, Default)]
pub struct Map {
    shape: Shape,
    /// The value for each name of the shape. Any further ones are null, and are room to grow.
    slots: Option<Arc<[Value]>>,
}

impl Map {
    pub const fn new() -> Self {
        Self { shape: Shape::EMPTY, slots: None }
    }

    /// An empty map with room for this number of fields.
    pub fn with_capacity(capacity: usize) -> Self {
        let mut map = Self::new();
        map.resize(capacity);
        map
    }

    /// A map of those fields that are present.
    pub fn of_present<const N: usize>(mut fields: [Option<(&str, Value)>; N]) -> Self {
        Self::take_present(&mut fields)
    }

    fn take_present(fields: &mut [Option<(&str, Value)>]) -> Self {
        let mut map = Self::with_capacity(fields.iter().flatten().count());
        map.extend(fields.iter_mut().filter_map(Option::take));
        map
    }

    pub(crate) fn shape(&self) -> &Shape {
        &self.shape
    }

    fn slots(&self) -> &[Value] {
        self.slots.as_deref().unwrap_or_default()
    }

    fn is_shared(&self) -> bool {
        self.slots.as_ref().is_some_and(|slots| Arc::strong_count(slots) > 1)
    }

    /// Moves or copies the values to new slots, which belong to this map alone.
    fn resize(&mut self, capacity: usize) {
        let mut new = (capacity > 0).then(|| iter::repeat_with(Value::default).take(capacity).collect::<Arc<[_]>>());
        let slots = unshared(&mut new).iter_mut();
        match self.is_shared() {
            // Null owns nothing, so it need not be dropped.
            true => slots.zip(self.slots()).for_each(|(new, old)| mem::forget(mem::replace(new, old.clone()))),
            false => slots.zip(unshared(&mut self.slots)).for_each(|(new, old)| mem::swap(new, old)),
        }
        self.slots = new;
    }

    /// The slots of this map alone: shared ones are copied first.
    fn slots_mut(&mut self) -> &mut [Value] {
        if self.is_shared() {
            self.resize(self.len());
        }
        unshared(&mut self.slots)
    }

    /// Makes room for this number of additional fields.
    pub fn reserve(&mut self, additional: usize) {
        if self.is_shared() || self.slots().len() < self.len() + additional {
            self.resize(self.len() + additional);
        }
    }

    /// Appends a field that does not exist yet.
    fn push(&mut self, name: &str, value: Value) -> &mut Value {
        let at = self.len();
        if self.is_shared() {
            self.resize(at + 1);
        } else if at == self.slots().len() {
            self.resize((at * 2).max(4));
        }
        self.shape.push(name);
        let slot = &mut unshared(&mut self.slots)[at];
        *slot = value;
        slot
    }

    /// Keeps the fields at these distinct positions, in this order.
    fn select(&mut self, positions: &[usize]) {
        let mut old = mem::replace(self, Self::with_capacity(positions.len()));
        for at in positions {
            let value = old.slots_mut()[*at].take();
            self.push(&old.shape.names()[*at], value);
        }
    }

    /// Whether both share their fields, and so are equal without a comparison.
    pub fn is(&self, other: &Self) -> bool {
        std::ptr::eq(self.slots(), other.slots()) || (self.is_empty() && other.is_empty())
    }

    pub fn len(&self) -> usize {
        self.shape.names().len()
    }

    pub fn is_empty(&self) -> bool {
        self.shape.is(&Shape::EMPTY)
    }

    pub fn contains_key(&self, name: &str) -> bool {
        self.shape.position(name).is_some()
    }

    /// The position of a field, for [`Map::at`].
    pub fn position(&self, name: &str) -> Option<usize> {
        self.shape.position(name)
    }

    /// The value of the field at a position.
    pub fn at(&self, position: usize) -> Option<&Value> {
        self.values().as_slice().get(position)
    }

    #[inline]
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.slots().get(self.shape.position(name)?)
    }

    pub fn get_mut(&mut self, name: &str) -> Option<&mut Value> {
        let at = self.shape.position(name)?;
        self.slots_mut().get_mut(at)
    }

    /// The value of a field, which is appended with the value `default` if it is missing.
    pub fn get_or_insert(&mut self, name: &str, default: Value) -> &mut Value {
        match self.shape.position(name) {
            Some(at) => &mut self.slots_mut()[at],
            None => self.push(name, default),
        }
    }

    /// Sets a field and returns its old value. An existing field keeps its place, a new one is appended.
    pub fn insert(&mut self, name: impl AsRef<str>, value: Value) -> Option<Value> {
        self.set(name.as_ref(), value)
    }

    fn set(&mut self, name: &str, value: Value) -> Option<Value> {
        match self.shape.position(name) {
            Some(at) => Some(mem::replace(&mut self.slots_mut()[at], value)),
            None => {
                self.push(name, value);
                None
            }
        }
    }

    /// Sets a field and moves it to the position `at`, or to the end if there are fewer fields.
    pub fn insert_at(&mut self, at: usize, name: &str, value: Value) {
        self.remove(name);
        let (old, count) = (self.shape.clone(), self.len());
        let (before, after) = old.names().split_at(at.min(count));
        self.reserve(1);
        let moved = &mut unshared(&mut self.slots)[before.len()..=count];
        moved[after.len()] = value;
        (0..after.len()).rev().for_each(|at| moved.swap(at, at + 1));
        self.shape = Shape::EMPTY;
        before.iter().for_each(|name| self.shape.push(name));
        self.shape.push(name);
        after.iter().for_each(|name| self.shape.push(name));
    }

    /// Removes a field. The others keep their order.
    pub fn remove(&mut self, name: &str) -> Option<Value> {
        let (at, last) = (self.shape.position(name)?, self.len() - 1);
        let slots = self.slots_mut();
        (at..last).for_each(|at| slots.swap(at, at + 1));
        let value = slots[last].take();
        self.shape.remove(at);
        Some(value)
    }

    /// Removes the fields for which `keep` returns false. If there is none, the map stays shared.
    pub fn retain(&mut self, mut keep: impl FnMut(&Key, &Value) -> bool) {
        self.retain_dyn(&mut keep);
    }

    fn retain_dyn(&mut self, keep: &mut dyn FnMut(&Key, &Value) -> bool) {
        let mut verdicts = self.iter().map(|(name, value)| keep(name, value));
        let Some(first) = verdicts.position(|is_kept| !is_kept) else { return };
        let mut kept: Vec<usize> = (0..first).collect();
        (first + 1..).zip(verdicts).filter(|(_, is_kept)| *is_kept).for_each(|(at, _)| kept.push(at));
        self.select(&kept);
    }

    /// Like [`Map::retain`], but `keep` can change the values.
    pub fn retain_mut(&mut self, mut keep: impl FnMut(&Key, &mut Value) -> bool) {
        let mut verdicts = self.iter_mut().map(|(name, value)| keep(name, value)).collect::<Vec<_>>().into_iter();
        self.retain(|_, _| verdicts.next() == Some(true));
    }

    /// See [`Value::share`].
    pub(crate) fn share(&mut self, other: &Self) -> bool {
        if self.is(other) {
            return true;
        }
        // What is shared with a third value is only compared: to change it would take more memory, not less.
        let is_same = if self.is_shared() {
            self.is_identical(other)
        } else {
            let has_same_names = self.has_same_names(other);
            let fields = self.iter_mut().enumerate();
            let shared = fields.filter_map(|(at, (name, value))| {
                let old = if has_same_names { other.slots().get(at) } else { other.get(name) };
                value.share(old?).then_some(())
            });
            shared.count() == other.len() && has_same_names
        };
        if is_same {
            self.clone_from(other);
        }
        is_same
    }

    /// See [`Value::shrink_to_fit`].
    pub(crate) fn shrink_to_fit(&mut self) {
        if !self.is_shared() {
            if self.len() < self.slots().len() {
                self.resize(self.len());
            }
            self.values_mut().for_each(Value::shrink_to_fit);
        }
    }

    /// Whether both have the same names in the same order.
    fn has_same_names(&self, other: &Self) -> bool {
        self.shape.is(&other.shape) || self.shape.names() == other.shape.names()
    }

    pub(crate) fn is_identical(&self, other: &Self) -> bool {
        let mut values = self.values().zip(other.values());
        self.is(other) || (self.has_same_names(other) && values.all(|(one, other)| one.is_identical(other)))
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Sorts the fields by name.
    pub fn sort_keys(&mut self) {
        let names = self.shape.names();
        if !names.is_sorted() {
            let mut positions: Vec<usize> = (0..names.len()).collect();
            positions.sort_unstable_by_key(|at| &names[*at]);
            self.select(&positions);
        }
    }

    pub fn iter(&self) -> Iter<'_> {
        self.keys().zip(self.values())
    }

    pub fn iter_mut(&mut self) -> IterMut<'_> {
        self.slots_mut();
        self.shape.names().iter().zip(unshared(&mut self.slots))
    }

    pub fn keys(&self) -> slice::Iter<'_, Key> {
        self.shape.names().iter()
    }

    pub fn values(&self) -> slice::Iter<'_, Value> {
        self.slots().get(..self.len()).unwrap_or_default().iter()
    }

    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut Value> {
        self.iter_mut().map(|(_, value)| value)
    }
}

/// The slots of a map; none if it shares them.
fn unshared(slots: &mut Option<Arc<[Value]>>) -> &mut [Value] {
    slots.as_mut().and_then(Arc::get_mut).unwrap_or_default()
}

impl PartialEq for Map {
    fn eq(&self, other: &Self) -> bool {
        if self.shape.is(&other.shape) {
            return self.is(other) || self.values().as_slice() == other.values().as_slice();
        }
        self.len() == other.len() && self.iter().all(|(name, value)| other.get(name) == Some(value))
    }
}

impl Eq for Map {}

impl fmt::Debug for Map {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

/// The fields of a [`Map`].
pub type Iter<'a> = iter::Zip<slice::Iter<'a, Key>, slice::Iter<'a, Value>>;

pub type IterMut<'a> = iter::Zip<slice::Iter<'a, Key>, slice::IterMut<'a, Value>>;

impl<'a> IntoIterator for &'a Map {
    type Item = (&'a Key, &'a Value);
    type IntoIter = Iter<'a>;

    fn into_iter(self) -> Iter<'a> {
        self.iter()
    }
}

impl<'a> IntoIterator for &'a mut Map {
    type Item = (&'a Key, &'a mut Value);
    type IntoIter = IterMut<'a>;

    fn into_iter(self) -> IterMut<'a> {
        self.iter_mut()
    }
}

impl IntoIterator for Map {
    type Item = (Key, Value);
    type IntoIter = vec::IntoIter<Self::Item>;

    fn into_iter(mut self) -> Self::IntoIter {
        self.iter_mut().map(|(name, value)| (name.clone(), value.take())).collect::<Vec<_>>().into_iter()
    }
}

impl<K: AsRef<str>> Extend<(K, Value)> for Map {
    fn extend<I: IntoIterator<Item = (K, Value)>>(&mut self, fields: I) {
        for (name, value) in fields {
            self.set(name.as_ref(), value);
        }
    }
}

impl<K: AsRef<str>> FromIterator<(K, Value)> for Map {
    fn from_iter<I: IntoIterator<Item = (K, Value)>>(fields: I) -> Self {
        let fields = fields.into_iter();
        let mut map = Self::with_capacity(fields.size_hint().0);
        map.extend(fields);
        map
    }
}
