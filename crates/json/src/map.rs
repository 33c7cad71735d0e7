//! The fields of a JSON object.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::{fmt, iter, slice, vec};

use crate::{Text, Value, word};

/// The name of a field.
pub type Key = Text;

type Field = (Key, Value);

/// The most fields that are found by their tags. Nearly all objects have fewer.
const FEW: usize = 24;

/// The fields of an object, in the order of insertion. Equality ignores the order.
///
/// A clone shares the fields. The first method that can change them makes a copy of this level.
#[derive(Clone, Default)]
pub struct Map(Option<Arc<Table>>);

#[derive(Clone, Default)]
struct Table {
    fields: Vec<Field>,
    /// The [`tag`] of each of the first fields. A search only reads the fields that have the right one.
    tags: [u8; FEW],
    /// The position of each field, if there are more than [`FEW`].
    #[allow(clippy::box_collection, reason = "most tables have none, and a pointer is smaller")]
    positions: Option<Box<BTreeMap<Key, usize>>>,
}

/// A byte that differs for most names, from their length and three of their bytes.
fn tag(name: &str) -> u8 {
    let bytes = name.as_bytes();
    let (Some(first), Some(last)) = (bytes.first(), bytes.last()) else { return 0 };
    (bytes.len() as u8).wrapping_mul(37) ^ first.rotate_left(3) ^ bytes[bytes.len() / 2].rotate_left(6) ^ last
}

/// Whether two names are equal. For short ones, this is quicker than the function that `==` calls.
#[inline(always)]
fn is_same_name(one: &str, other: &str) -> bool {
    let (one, other) = (one.as_bytes(), other.as_bytes());
    one.len() == other.len()
        && match one.len() {
            4..=8 => have_same_ends::<4>(one, other),
            9..=16 => have_same_ends::<8>(one, other),
            _ => one == other,
        }
}

/// Whether the first `N` bytes are equal, and the last `N` too.
#[inline(always)]
fn have_same_ends<const N: usize>(one: &[u8], other: &[u8]) -> bool {
    one.first_chunk::<N>() == other.first_chunk() && one.last_chunk::<N>() == other.last_chunk()
}

impl Table {
    fn position(&self, name: &str) -> Option<usize> {
        if let Some(positions) = &self.positions {
            return positions.get(name).copied();
        }
        let wanted = tag(name);
        for (first, tags) in (0..self.fields.len()).step_by(8).zip(self.tags.as_chunks().0) {
            for at in word::equal(*tags, wanted) {
                if is_same_name(&self.fields.get(first + at)?.0, name) {
                    return Some(first + at);
                }
            }
        }
        None
    }

    fn push(&mut self, name: &str, value: Value) {
        let at = self.fields.len();
        self.fields.push((name.into(), value));
        match (&mut self.positions, self.tags.get_mut(at)) {
            (Some(positions), _) => drop(positions.insert(name.into(), at)),
            (None, Some(place)) => *place = tag(name),
            (None, None) => self.reindex(),
        }
    }

    /// Rebuilds tags and positions after fields have moved.
    fn reindex(&mut self) {
        self.tags.iter_mut().zip(&self.fields).for_each(|(place, (name, _))| *place = tag(name));
        self.positions = (self.fields.len() > FEW).then(|| {
            let mut positions = BTreeMap::new();
            for (at, (name, _)) in self.fields.iter().enumerate() {
                positions.insert(name.clone(), at);
            }
            Box::new(positions)
        });
    }
}

impl Map {
    pub const fn new() -> Self {
        Self(None)
    }

    pub(crate) fn with_capacity(capacity: usize) -> Self {
        Self((capacity > 0).then(|| Arc::new(Table { fields: Vec::with_capacity(capacity), ..Table::default() })))
    }

    fn fields(&self) -> &[Field] {
        self.0.as_ref().map_or(&[], |table| &table.fields)
    }

    /// The table of this map alone: a shared one is copied first.
    fn table(&mut self) -> &mut Table {
        Arc::make_mut(self.0.get_or_insert_default())
    }

    fn fields_mut(&mut self) -> &mut [Field] {
        if self.is_empty() { &mut [] } else { &mut self.table().fields }
    }

    fn position(&self, name: &str) -> Option<usize> {
        self.0.as_ref()?.position(name)
    }

    /// Whether both share their fields, and so are equal without a comparison.
    pub fn is(&self, other: &Self) -> bool {
        std::ptr::eq(self.fields(), other.fields()) || (self.is_empty() && other.is_empty())
    }

    pub fn len(&self) -> usize {
        self.fields().len()
    }

    pub fn is_empty(&self) -> bool {
        self.fields().is_empty()
    }

    pub fn contains_key(&self, name: &str) -> bool {
        self.position(name).is_some()
    }

    pub fn get(&self, name: &str) -> Option<&Value> {
        Some(&self.fields()[self.position(name)?].1)
    }

    pub fn get_mut(&mut self, name: &str) -> Option<&mut Value> {
        let at = self.position(name)?;
        Some(&mut self.table().fields[at].1)
    }

    /// The value of a field, which is appended with the value `default` if it is missing.
    pub fn get_or_insert(&mut self, name: &str, default: Value) -> &mut Value {
        let at = self.position(name).unwrap_or_else(|| {
            self.table().push(name, default);
            self.len() - 1
        });
        &mut self.table().fields[at].1
    }

    /// Sets a field and returns its old value. An existing field keeps its place, a new one is appended.
    pub fn insert(&mut self, name: impl AsRef<str>, value: Value) -> Option<Value> {
        self.set(name.as_ref(), value)
    }

    fn set(&mut self, name: &str, value: Value) -> Option<Value> {
        match self.position(name) {
            Some(at) => Some(std::mem::replace(&mut self.table().fields[at].1, value)),
            None => {
                self.table().push(name, value);
                None
            }
        }
    }

    /// Sets a field and moves it to the position `at`, or to the end if there are fewer fields.
    pub fn insert_at(&mut self, at: usize, name: &str, value: Value) {
        self.remove(name);
        let table = self.table();
        table.fields.reserve_exact(1);
        table.fields.insert(at.min(table.fields.len()), (name.into(), value));
        table.reindex();
    }

    /// Removes a field. The others keep their order.
    pub fn remove(&mut self, name: &str) -> Option<Value> {
        let at = self.position(name)?;
        let table = self.table();
        match &mut table.positions {
            Some(positions) => {
                positions.remove(name);
                positions.values_mut().for_each(|position| *position -= usize::from(*position > at));
            }
            None => table.tags.copy_within(at + 1.., at),
        }
        Some(table.fields.remove(at).1)
    }

    /// Removes the fields for which `keep` returns false. If there is none, the map stays shared.
    pub fn retain(&mut self, mut keep: impl FnMut(&Key, &Value) -> bool) {
        self.retain_dyn(&mut keep);
    }

    fn retain_dyn(&mut self, keep: &mut dyn FnMut(&Key, &Value) -> bool) {
        let Some(first) = self.fields().iter().position(|(name, value)| !keep(name, value)) else { return };
        let table = self.table();
        let mut positions = 0..;
        table.fields.retain(|(name, value)| match positions.next() {
            Some(at) if at <= first => at < first,
            _ => keep(name, value),
        });
        table.reindex();
    }

    /// Like [`Map::retain`], but `keep` can change the values.
    pub fn retain_mut(&mut self, mut keep: impl FnMut(&Key, &mut Value) -> bool) {
        let table = self.table();
        table.fields.retain_mut(|(name, value)| keep(name, value));
        table.reindex();
    }

    /// See [`Value::share`].
    pub(crate) fn share(&mut self, other: &Self) -> bool {
        if self.is(other) {
            return true;
        }
        let mut is_same = self.len() == other.len();
        // What is shared with a third value is only compared: to change it would take more memory, not less.
        match self.0.as_mut().and_then(Arc::get_mut) {
            Some(table) => {
                for (at, (name, value)) in table.fields.iter_mut().enumerate() {
                    let beside = other.fields().get(at).filter(|beside| is_same_name(&beside.0, name));
                    let beside = beside.map(|beside| &beside.1);
                    let is_shared = beside.or_else(|| other.get(name)).is_some_and(|old| value.share(old));
                    is_same &= is_shared && beside.is_some();
                }
                if !is_same {
                    table.fields.shrink_to_fit();
                }
            }
            None => is_same = is_same && self.is_identical(other),
        }
        if is_same {
            self.clone_from(other);
        }
        is_same
    }

    /// See [`Value::shrink_to_fit`].
    pub(crate) fn shrink_to_fit(&mut self) {
        if let Some(table) = self.0.as_mut().and_then(Arc::get_mut) {
            table.fields.shrink_to_fit();
            table.fields.iter_mut().for_each(|(_, value)| value.shrink_to_fit());
        }
    }

    pub(crate) fn is_identical(&self, other: &Self) -> bool {
        let is_same = |(one, other): (&Field, &Field)| is_same_name(&one.0, &other.0) && one.1.is_identical(&other.1);
        self.is(other) || (self.len() == other.len() && self.fields().iter().zip(other.fields()).all(is_same))
    }

    pub fn clear(&mut self) {
        self.0 = None;
    }

    /// Sorts the fields by name.
    pub fn sort_keys(&mut self) {
        if !self.fields().is_sorted_by(|one, next| one.0 <= next.0) {
            let table = self.table();
            table.fields.sort_unstable_by(|one, other| one.0.cmp(&other.0));
            table.reindex();
        }
    }

    pub fn iter(&self) -> Iter<'_> {
        Iter(self.fields().iter())
    }

    pub fn iter_mut(&mut self) -> IterMut<'_> {
        self.fields_mut().iter_mut().map(|(name, value)| (&*name, value))
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &Key> + ExactSizeIterator + Clone {
        self.fields().iter().map(|(name, _)| name)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &Value> + ExactSizeIterator + Clone {
        self.fields().iter().map(|(_, value)| value)
    }

    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut Value> {
        self.fields_mut().iter_mut().map(|(_, value)| value)
    }
}

impl PartialEq for Map {
    fn eq(&self, other: &Self) -> bool {
        // Versions of an object usually have their fields in the same order.
        let has = |((name, value), beside): (&Field, &Field)| match is_same_name(name, &beside.0) {
            true => *value == beside.1,
            false => other.get(name) == Some(value),
        };
        self.is(other) || (self.len() == other.len() && self.fields().iter().zip(other.fields()).all(has))
    }
}

impl Eq for Map {}

impl fmt::Debug for Map {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

/// The fields of a [`Map`].
#[derive(Clone, Debug)]
pub struct Iter<'a>(slice::Iter<'a, Field>);

impl<'a> Iterator for Iter<'a> {
    type Item = (&'a Key, &'a Value);

    fn next(&mut self) -> Option<Self::Item> {
        self.0.next().map(|(name, value)| (name, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

impl DoubleEndedIterator for Iter<'_> {
    fn next_back(&mut self) -> Option<Self::Item> {
        self.0.next_back().map(|(name, value)| (name, value))
    }
}

pub type IterMut<'a> = iter::Map<slice::IterMut<'a, Field>, fn(&'a mut Field) -> (&'a Key, &'a mut Value)>;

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
    type Item = Field;
    type IntoIter = vec::IntoIter<Field>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.map(|table| Arc::unwrap_or_clone(table).fields).unwrap_or_default().into_iter()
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
