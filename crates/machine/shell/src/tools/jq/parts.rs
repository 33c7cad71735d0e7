//! The content of an array or an object. Values share it, and a change only copies it while they do, so a filter that
//! changes each part in turn takes time in proportion to their number.

use super::value::Value;
use crate::os::meter::{self, Work};
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The bytes of an item of an array or object, without its content.
pub const ITEM: usize = 24;
/// The most items that are searched one by one.
const FEW: usize = 16;

/// A key of an object with its value.
pub type Field = (Rc<str>, Value);

/// An item of an array or a field of an object.
pub trait Part: Clone {
    fn value(&self) -> &Value;
    fn value_mut(&mut self) -> &mut Value;
}

impl Part for Value {
    fn value(&self) -> &Value {
        self
    }

    fn value_mut(&mut self) -> &mut Value {
        self
    }
}

impl Part for Field {
    fn value(&self) -> &Value {
        &self.1
    }

    fn value_mut(&mut self) -> &mut Value {
        &mut self.1
    }
}

/// The items of an array or the fields of an object.
#[derive(Debug, Clone)]
pub struct Parts<T> {
    content: Rc<Content<T>>,
    /// The depth of the value, so that a filter can stop before the stack is too small to print, compare or free it.
    /// With more than [`FEW`] parts, it does not shrink when one is replaced.
    pub depth: usize,
}

#[derive(Debug)]
struct Content<T> {
    all: Vec<T>,
    /// The position of each key of a large object, from the first search on.
    positions: OnceCell<BTreeMap<Rc<str>, usize>>,
}

impl<T: Clone> Clone for Content<T> {
    fn clone(&self) -> Self {
        meter::count(Work::Copy, self.all.len() * ITEM);
        Self { all: self.all.clone(), positions: self.positions.clone() }
    }
}

impl<T: PartialEq> PartialEq for Parts<T> {
    fn eq(&self, other: &Self) -> bool {
        self.content.all == other.content.all
    }
}

impl<T> std::ops::Deref for Parts<T> {
    type Target = Vec<T>;

    fn deref(&self) -> &Vec<T> {
        &self.content.all
    }
}

fn depth_of<T: Part>(all: &[T]) -> usize {
    all.iter().map(|part| part.value().depth()).max().unwrap_or(0) + 1
}

impl<T: Part> Parts<T> {
    pub fn new(all: Vec<T>) -> Self {
        meter::count(Work::Copy, all.len() * ITEM);
        Self { depth: depth_of(&all), content: Rc::new(Content { all, positions: OnceCell::new() }) }
    }

    pub fn is_shared(&self) -> bool {
        Rc::strong_count(&self.content) > 1
    }

    /// Takes the value at a position, and leaves null there. Its own parts can then change without a copy.
    pub fn take(&mut self, at: usize) -> Value {
        std::mem::replace(Rc::make_mut(&mut self.content).all[at].value_mut(), Value::Null)
    }

    /// Replaces the value at a position.
    pub fn put(&mut self, at: usize, value: Value) {
        let depth = self.depth.max(value.depth() + 1);
        *Rc::make_mut(&mut self.content).all[at].value_mut() = value;
        self.depth = if self.len() <= FEW { depth_of(self) } else { depth };
    }
}

impl Parts<Value> {
    /// Appends items, unless the process has no memory for them.
    pub fn append(&mut self, items: &[Value]) {
        meter::count(Work::Copy, items.len() * ITEM);
        meter::need(((self.len() + items.len()) as u64) * ITEM as u64);
        if !meter::is_exceeded() {
            self.depth = self.depth.max(depth_of(items));
            Rc::make_mut(&mut self.content).all.extend_from_slice(items);
        }
    }
}

impl Parts<Field> {
    pub fn position(&self, key: &str) -> Option<usize> {
        if self.len() <= FEW {
            return self.iter().position(|(own, _)| &**own == key);
        }

        let index = || {
            meter::count(Work::Scan, self.len());
            self.iter().enumerate().map(|(at, (key, _))| (key.clone(), at)).collect()
        };
        self.content.positions.get_or_init(index).get(key).copied()
    }

    /// The position of a key, which is appended with the value null if it is missing.
    pub fn entry(&mut self, key: &Rc<str>) -> usize {
        if let Some(at) = self.position(key) {
            return at;
        }

        meter::count(Work::Copy, ITEM);
        let Content { all, positions } = Rc::make_mut(&mut self.content);
        if let Some(positions) = positions.get_mut() {
            positions.insert(key.clone(), all.len());
        }
        all.push((key.clone(), Value::Null));
        all.len() - 1
    }

    /// Sets a field. One that exists keeps its place.
    pub fn insert(&mut self, key: &Rc<str>, value: Value) {
        let at = self.entry(key);
        self.put(at, value);
    }
}
