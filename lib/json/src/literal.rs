//! The macro `json!`.
//!
//! A literal expands to a table of references, which one function converts. Unlike a call for each field, this adds
//! hardly any code to compile and to download.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::{Map, Number, Text, Value};

/// A type that you can use in [`json!`](crate::json).
pub trait ToJson {
    fn to_json(&self) -> Value;
}

/// An object in [`json!`](crate::json).
#[doc(hidden)]
pub struct Fields<'a>(pub &'a [(&'a str, &'a dyn ToJson)]);

impl ToJson for Fields<'_> {
    fn to_json(&self) -> Value {
        Value::Object(self.0.iter().map(|(name, value)| (name, value.to_json())).collect())
    }
}

/// An array in [`json!`](crate::json).
#[doc(hidden)]
pub struct Items<'a>(pub &'a [&'a dyn ToJson]);

impl ToJson for Items<'_> {
    fn to_json(&self) -> Value {
        self.0.to_json()
    }
}

macro_rules! cloned {
    ($($from:ty),*) => {$(
        impl ToJson for $from {
            fn to_json(&self) -> Value {
                self.to_owned().into()
            }
        }
    )*};
}

cloned!(bool, f64, Number, Text, Map, Value);

macro_rules! texts {
    ($($text:ty),*) => {$(
        impl ToJson for $text {
            fn to_json(&self) -> Value {
                self[..].into()
            }
        }
    )*};
}

texts!(str, String, Cow<'_, str>);

macro_rules! pointers {
    ($($pointer:ty),*) => {$(
        impl<T: ToJson + ?Sized> ToJson for $pointer {
            fn to_json(&self) -> Value {
                (**self).to_json()
            }
        }
    )*};
}

pointers!(&T, &mut T, Box<T>, Arc<T>);

impl<T: ToJson> ToJson for Option<T> {
    fn to_json(&self) -> Value {
        self.as_ref().map_or(Value::Null, ToJson::to_json)
    }
}

macro_rules! lists {
    ($($list:ty),*) => {$(
        impl<T: ToJson> ToJson for $list {
            fn to_json(&self) -> Value {
                Value::Array(self.iter().map(ToJson::to_json).collect())
            }
        }
    )*};
}

lists!([T], Vec<T>, BTreeSet<T>);

impl<T: ToJson, const N: usize> ToJson for [T; N] {
    fn to_json(&self) -> Value {
        self[..].to_json()
    }
}

impl<K: AsRef<str>, V: ToJson> ToJson for BTreeMap<K, V> {
    fn to_json(&self) -> Value {
        Value::Object(self.iter().map(|(name, value)| (name, value.to_json())).collect())
    }
}

/// Builds a [`Value`] from JSON syntax. A value can also be any expression that implements [`ToJson`], which is
/// borrowed. The name of a field is a string literal, a variable, or an expression in parentheses.
///
/// ```
/// let replicas = 3;
/// let spec = json::json!({ "replicas": replicas, "ports": [80, replicas + 1], "selector": null });
/// assert_eq!(spec.to_string(), r#"{"replicas":3,"ports":[80,4],"selector":null}"#);
/// ```
#[macro_export]
macro_rules! json {
    ($($value:tt)+) => {{ $crate::ToJson::to_json($crate::literal!($($value)+)) }};
}

/// A reference to something that implements [`ToJson`].
#[doc(hidden)]
#[macro_export]
macro_rules! literal {
    // These rules take the next item or field: a value of one token can be JSON, and a longer one is Rust.
    (@items [$($done:expr,)*]) => { &$crate::Items(&[$($done),*]) };
    (@items [$($done:expr,)*] $item:tt $(, $($rest:tt)*)?) => {
        $crate::literal!(@items [$($done,)* $crate::literal!($item),] $($($rest)*)?)
    };
    (@items [$($done:expr,)*] $item:expr $(, $($rest:tt)*)?) => {
        $crate::literal!(@items [$($done,)* &$item,] $($($rest)*)?)
    };
    (@fields [$($done:expr,)*]) => { &$crate::Fields(&[$($done),*]) };
    (@fields [$($done:expr,)*] $name:tt : $value:tt $(, $($rest:tt)*)?) => {
        $crate::literal!(@fields [$($done,)* (&$name, $crate::literal!($value)),] $($($rest)*)?)
    };
    (@fields [$($done:expr,)*] $name:tt : $value:expr $(, $($rest:tt)*)?) => {
        $crate::literal!(@fields [$($done,)* (&$name, &$value),] $($($rest)*)?)
    };
    (null) => { &$crate::Value::Null };
    ([$($items:tt)*]) => { $crate::literal!(@items [] $($items)*) };
    ({$($fields:tt)*}) => { $crate::literal!(@fields [] $($fields)*) };
    ($value:expr) => { &$value };
}
