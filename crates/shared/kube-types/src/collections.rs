//! Views of lists and maps.

use std::marker::PhantomData;
use std::slice;

use json::{Map, ToJson, Value};

use crate::Read;

/// A list with items of the type `T`.
#[derive(Clone, Copy, PartialEq)]
pub struct List<'a, T>(&'a Value, PhantomData<T>);

impl<'a, T: Read<'a>> List<'a, T> {
    /// The JSON behind this view; null if it is missing.
    pub fn json(self) -> &'a Value {
        self.0
    }

    /// The items as JSON.
    pub fn as_slice(self) -> &'a [Value] {
        self.0.items()
    }

    /// A copy of the items, to change and write back.
    pub fn to_vec(self) -> Vec<Value> {
        self.as_slice().to_vec()
    }

    /// A copy of the items for which `keep` returns true.
    pub fn filtered(self, keep: impl Fn(T) -> bool) -> Vec<Value> {
        self.as_slice().iter().filter(|item| keep(T::read(item))).cloned().collect()
    }

    pub fn iter(self) -> Iter<'a, T> {
        Iter(self.as_slice().iter(), PhantomData)
    }

    pub fn first(self) -> Option<T> {
        self.iter().next()
    }

    pub fn len(self) -> usize {
        self.as_slice().len()
    }

    pub fn is_empty(self) -> bool {
        self.as_slice().is_empty()
    }
}

impl List<'_, &str> {
    pub fn contains(self, text: &str) -> bool {
        self.0.items().iter().any(|item| item == text)
    }
}

impl<'a, T> Read<'a> for List<'a, T> {
    fn read(value: &'a Value) -> Self {
        Self(value, PhantomData)
    }
}

impl<T> ToJson for List<'_, T> {
    fn to_json(&self) -> Value {
        self.0.to_json()
    }
}

impl<'a, T: Read<'a>> IntoIterator for List<'a, T> {
    type Item = T;
    type IntoIter = Iter<'a, T>;

    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}

/// The items of a [`List`].
#[derive(Clone)]
pub struct Iter<'a, T>(slice::Iter<'a, Value>, PhantomData<T>);

impl<'a, T: Read<'a>> Iterator for Iter<'a, T> {
    type Item = T;

    #[inline]
    fn next(&mut self) -> Option<T> {
        self.0.next().map(T::read)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

impl<'a, T: Read<'a>> DoubleEndedIterator for Iter<'a, T> {
    fn next_back(&mut self) -> Option<T> {
        self.0.next_back().map(T::read)
    }
}

/// A map from strings to values of the type `T`, such as labels or the amounts of resources.
#[derive(Clone, Copy, PartialEq)]
pub struct Entries<'a, T>(&'a Value, PhantomData<T>);

impl<'a, T: Read<'a>> Entries<'a, T> {
    /// The JSON behind this view; null if it is missing.
    pub fn json(self) -> &'a Value {
        self.0
    }

    /// The entries as JSON; `None` if the map is missing.
    pub fn as_map(self) -> Option<&'a Map> {
        self.0.as_object()
    }

    pub fn get(self, key: &str) -> Option<T> {
        self.0.get(key).map(T::read)
    }

    pub fn iter(self) -> impl Iterator<Item = (&'a str, T)> {
        self.as_map().into_iter().flatten().map(|(key, value)| (key.as_str(), T::read(value)))
    }

    pub fn is_empty(self) -> bool {
        self.as_map().is_none_or(Map::is_empty)
    }
}

impl<'a, T> Read<'a> for Entries<'a, T> {
    fn read(value: &'a Value) -> Self {
        Self(value, PhantomData)
    }
}

impl<T> ToJson for Entries<'_, T> {
    fn to_json(&self) -> Value {
        self.0.to_json()
    }
}
