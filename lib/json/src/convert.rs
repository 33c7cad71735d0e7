//! Conversions from Rust's types, and comparisons with them.

use std::borrow::Cow;

use crate::{Map, Number, Text, ToJson, Value};

macro_rules! integers {
    ($($integer:ty),*) => {$(
        impl From<$integer> for Value {
            fn from(number: $integer) -> Self {
                Self::Number(number.into())
            }
        }

        impl ToJson for $integer {
            fn to_json(&self) -> Value {
                (*self).into()
            }
        }

        impl PartialEq<$integer> for Value {
            fn eq(&self, number: &$integer) -> bool {
                self.as_number() == Some(&(*number).into())
            }
        }

        impl PartialEq<$integer> for &Value {
            fn eq(&self, number: &$integer) -> bool {
                **self == *number
            }
        }
    )*};
}

integers!(u8, u16, u32, u64, usize, i32, i64);

macro_rules! from {
    ($($from:ty => $convert:expr;)*) => {$(
        impl From<$from> for Value {
            fn from(given: $from) -> Self {
                $convert(given)
            }
        }
    )*};
}

from! {
    bool => Self::Bool;
    Number => Self::Number;
    // JSON has no infinite numbers.
    f64 => |number| Number::from_f64(number).map_or(Self::Null, Self::Number);
    String => |text: String| Self::String(text.into());
    &str => |text: &str| Self::String(text.into());
    Text => Self::String;
    Cow<'_, str> => |text: Cow<str>| Self::String(text.into());
    Map => Self::Object;
}

impl<T: Into<Value>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Null, Into::into)
    }
}

impl<T: Into<Value>> From<Vec<T>> for Value {
    fn from(items: Vec<T>) -> Self {
        items.into_iter().collect()
    }
}

impl<T: Into<Value> + Clone> From<&[T]> for Value {
    fn from(items: &[T]) -> Self {
        items.iter().cloned().collect()
    }
}

impl<T: Into<Value>> FromIterator<T> for Value {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self::Array(items.into_iter().map(Into::into).collect())
    }
}

impl<K: AsRef<str>, V: Into<Value>> FromIterator<(K, V)> for Value {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(fields: I) -> Self {
        Self::Object(fields.into_iter().map(|(name, value)| (name, value.into())).collect())
    }
}

macro_rules! texts {
    ($($text:ty),*) => {$(
        impl PartialEq<$text> for Value {
            fn eq(&self, text: &$text) -> bool {
                self.as_str() == Some(&text[..])
            }
        }

        impl PartialEq<Value> for $text {
            fn eq(&self, value: &Value) -> bool {
                *value == *self
            }
        }
    )*};
}

texts!(str, &str, String, Text);

impl PartialEq<bool> for Value {
    fn eq(&self, is_true: &bool) -> bool {
        self.as_bool() == Some(*is_true)
    }
}

impl PartialEq<bool> for &Value {
    fn eq(&self, is_true: &bool) -> bool {
        **self == *is_true
    }
}
