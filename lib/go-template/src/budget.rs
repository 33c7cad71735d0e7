//! Bounds the time and the memory of one rendering. Go has no such limit, but it does not share a browser tab.

use std::cell::Cell;

use super::value::Value;

/// The longest text in bytes.
pub const LONGEST: usize = 16 << 20;
/// The cost of a step, and of an item of a list or a map. A byte of text costs 1.
pub const ITEM: usize = 32;
/// The deepest nesting of values, and of blocks and templates together.
pub const DEEPEST: usize = 200;
/// Large Helm charts need less than a third of this.
const TOTAL: usize = 160 << 20;

/// The work that is left.
pub struct Budget {
    left: Cell<usize>,
    is_exceeded: Cell<bool>,
}

impl Budget {
    pub(crate) fn new() -> Self {
        Self { left: Cell::new(TOTAL), is_exceeded: Cell::new(false) }
    }

    /// Whether a limit has stopped the rendering.
    pub fn is_exceeded(&self) -> bool {
        self.is_exceeded.get()
    }

    pub(crate) fn refuse(&self, why: &str) -> Result<(), String> {
        self.is_exceeded.set(true);
        Err(why.to_owned())
    }

    /// Pays for work.
    pub fn spend(&self, cost: usize) -> Result<(), String> {
        let Some(left) = self.left.get().checked_sub(cost) else {
            return self.refuse("the templates take too much time or memory");
        };
        self.left.set(left);
        Ok(())
    }

    /// Checks the length of a text before it is made.
    pub fn allow(&self, length: usize) -> Result<(), String> {
        if length > LONGEST { self.refuse("the text would be too long") } else { Ok(()) }
    }

    /// Pays for one more level of a recursion.
    pub fn descend(&self, depth: usize) -> Result<(), String> {
        if depth > DEEPEST { self.refuse("the nesting is too deep, or never ends") } else { self.spend(ITEM) }
    }

    /// Pays for the text or the items of a value, but not for what they contain.
    pub fn touch(&self, value: &Value) -> Result<(), String> {
        match value {
            Value::List(items, _) => self.spend(items.0.len().saturating_mul(ITEM)),
            _ => {
                let length = value.bytes().map_or(0, <[u8]>::len);
                self.allow(length).and_then(|()| self.spend(length))
            }
        }
    }

    /// Pays for all parts of a value. Afterwards, code can walk through it without further checks.
    pub fn walk(&self, value: &Value) -> Result<(), String> {
        self.walk_at(value, 0, &mut 0)
    }

    fn walk_at(&self, value: &Value, depth: usize, length: &mut usize) -> Result<(), String> {
        self.descend(depth)?;
        // Formats indent a line by its depth.
        *length += 2 * depth + value.bytes().map_or(0, <[u8]>::len);
        self.allow(*length)?;
        match value {
            Value::List(items, _) => items.0.iter().try_for_each(|item| self.walk_at(item, depth + 1, length)),
            Value::Map(map, _) => map.0.borrow().iter().try_for_each(|(key, item)| {
                *length += key.len();
                self.spend(key.len())?;
                self.walk_at(item, depth + 1, length)
            }),
            _ => self.touch(value),
        }
    }
}
