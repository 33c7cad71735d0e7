//! `value["name"]` and `value[0]`.

use std::ops;

use crate::{Key, Map, Value};

static NULL: Value = Value::Null;

/// What selects a part of a value: the name of a field, or the position of an item.
pub trait Index {
    fn find<'a>(&self, value: &'a Value) -> Option<&'a Value>;

    fn find_mut<'a>(&self, value: &'a mut Value) -> Option<&'a mut Value>;

    /// The part, for an assignment. A missing field is added as null, and a value that is not an object becomes one.
    ///
    /// # Panics
    /// If an array has no item at this position.
    fn place<'a>(&self, value: &'a mut Value) -> &'a mut Value;
}

impl Index for usize {
    fn find<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        value.as_array()?.get(*self)
    }

    fn find_mut<'a>(&self, value: &'a mut Value) -> Option<&'a mut Value> {
        value.as_array_mut()?.get_mut(*self)
    }

    fn place<'a>(&self, value: &'a mut Value) -> &'a mut Value {
        self.find_mut(value).expect("the array has this item")
    }
}

macro_rules! names {
    ($($name:ty),*) => {$(
        impl Index for $name {
            fn find<'a>(&self, value: &'a Value) -> Option<&'a Value> {
                value.as_object()?.get(self)
            }

            fn find_mut<'a>(&self, value: &'a mut Value) -> Option<&'a mut Value> {
                value.as_object_mut()?.get_mut(self)
            }

            fn place<'a>(&self, value: &'a mut Value) -> &'a mut Value {
                value.make_object().get_or_insert(self, Value::Null)
            }
        }
    )*};
}

names!(str, String, Key);

impl<T: Index + ?Sized> Index for &T {
    fn find<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        (**self).find(value)
    }

    fn find_mut<'a>(&self, value: &'a mut Value) -> Option<&'a mut Value> {
        (**self).find_mut(value)
    }

    fn place<'a>(&self, value: &'a mut Value) -> &'a mut Value {
        (**self).place(value)
    }
}

impl<I: Index> ops::Index<I> for Value {
    type Output = Value;

    fn index(&self, index: I) -> &Value {
        index.find(self).unwrap_or(&NULL)
    }
}

impl<I: Index> ops::IndexMut<I> for Value {
    fn index_mut(&mut self, index: I) -> &mut Value {
        index.place(self)
    }
}

impl ops::Index<&str> for Map {
    type Output = Value;

    fn index(&self, name: &str) -> &Value {
        self.get(name).unwrap_or(&NULL)
    }
}
