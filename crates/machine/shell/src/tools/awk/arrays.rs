//! The arrays of a program. They remember their changes, so that a part of the program can start again.

use super::value::Value;
use sorted::SortedMap;
use std::collections::BTreeMap;

/// Unlike the other maps here, a script's array can become large.
pub type Array = BTreeMap<String, Value>;

/// Creates an array. Of elements with the same key, the last one wins.
pub fn array_of(elements: impl Iterator<Item = (String, Value)>) -> Array {
    let mut array = Array::new();
    for (key, value) in elements {
        array.insert(key, value);
    }
    array
}

/// The bytes that an element takes besides its texts.
const ELEMENT: u64 = 96;

/// The bytes of an element whose key has this length.
fn element_size(key: usize, value: Option<&Value>) -> u64 {
    match value {
        None => 0,
        Some(Value::Text(text) | Value::Numeric(text, _)) => ELEMENT + (key + text.len()) as u64,
        Some(_) => ELEMENT + key as u64,
    }
}

fn array_size(array: &Array) -> u64 {
    array.iter().map(|(key, value)| element_size(key.len(), Some(value))).sum()
}

/// All arrays by name. One that does not exist is empty.
#[derive(Clone, Default)]
pub struct Arrays {
    all: SortedMap<String, Array>,
    /// The bytes of all elements, now and at the last [`Arrays::mark`].
    size: u64,
    marked_size: u64,
    remembers: bool,
    /// Changed elements: their array, key and old value.
    elements: Vec<(String, String, Option<Value>)>,
    /// Arrays that were replaced, with their content before that. Later changes of their elements do not matter.
    replaced: SortedMap<String, Array>,
}

impl Arrays {
    pub fn get(&self, name: &str) -> Option<&Array> {
        self.all.get(name)
    }

    /// The bytes of all elements.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Sets an element, or removes it.
    pub fn set(&mut self, name: &str, key: String, value: Option<Value>) {
        let Some(array) = self.all.get_mut(name) else {
            return self.replace(name, array_of(value.map(|value| (key, value)).into_iter()));
        };
        let remembered = (self.remembers && !self.replaced.contains_key(name)).then(|| key.clone());
        let length = key.len();
        self.size += element_size(length, value.as_ref());
        let old = match value {
            Some(value) => array.insert(key, value),
            None => array.remove(&key),
        };
        self.size -= element_size(length, old.as_ref());
        self.elements.extend(remembered.map(|key| (name.to_owned(), key, old)));
    }

    pub fn replace(&mut self, name: &str, array: Array) {
        self.size += array_size(&array);
        let old = self.all.insert(name.to_owned(), array).unwrap_or_default();
        self.size -= array_size(&old);
        if self.remembers {
            self.replaced.entry(name.to_owned()).or_insert(old);
        }
    }

    /// Starts to record changes, so that [`Arrays::undo`] can revert them.
    pub fn mark(&mut self) {
        self.remembers = true;
        self.marked_size = self.size;
        self.elements.clear();
        self.replaced.clear();
    }

    /// Returns to the state at the last [`Arrays::mark`].
    pub fn undo(&mut self) {
        self.size = self.marked_size;
        self.all.extend(std::mem::take(&mut self.replaced));
        for (name, key, old) in self.elements.drain(..).rev() {
            let Some(array) = self.all.get_mut(&name) else { continue };
            match old {
                Some(value) => array.insert(key, value),
                None => array.remove(&key),
            };
        }
    }
}
