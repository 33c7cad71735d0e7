//! How views read their fields. The methods of views are inlined, and leave only a call of a function in this file.

use json::Value;

/// The type of a field, of the items of a list, or of the values of a map.
pub trait Read<'a>: Sized {
    /// Reads a value. One of another type counts as missing.
    fn read(value: &'a Value) -> Self;

    /// Reads a field of an object.
    #[inline]
    fn field(object: &'a Value, name: &str) -> Self {
        Self::read(lookup(object, name))
    }
}

#[inline(never)]
fn lookup<'a>(object: &'a Value, name: &str) -> &'a Value {
    object.as_object().and_then(|fields| fields.get(name)).unwrap_or(&Value::Null)
}

impl<'a> Read<'a> for &'a Value {
    #[inline]
    fn read(value: &'a Value) -> Self {
        value
    }
}

macro_rules! scalars {
    ($($scalar:ty = $read:expr;)*) => {$(
        impl<'a> Read<'a> for $scalar {
            fn read(value: &'a Value) -> Self {
                $read(value)
            }

            #[inline(never)]
            fn field(object: &'a Value, name: &str) -> Self {
                Self::read(lookup(object, name))
            }
        }
    )*};
}

scalars! {
    Option<&'a str> = Value::as_str;
    Option<i64> = Value::as_i64;
    Option<f64> = Value::as_f64;
    Option<bool> = Value::as_bool;
    &'a str = or_zero;
    i64 = or_zero;
    f64 = or_zero;
    bool = or_zero;
}

/// A string that is not a pointer in Go, if it is set.
pub fn non_empty(text: &str) -> Option<&str> {
    (!text.is_empty()).then_some(text)
}

/// Go omits the zero value of a field that is not a pointer.
fn or_zero<'a, T: Default>(value: &'a Value) -> T
where
    Option<T>: Read<'a>,
{
    Option::read(value).unwrap_or_default()
}
