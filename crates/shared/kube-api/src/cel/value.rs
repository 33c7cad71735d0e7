//! The values of expressions.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::rc::Rc;

use json::{Value as Json, json};

/// A value. Lists and maps of an object are borrowed from it.
#[derive(Clone, Debug)]
pub enum Value<'a> {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Double(f64),
    Text(Cow<'a, str>),
    /// A list or a map of an object.
    Json(&'a Json),
    List(Rc<Vec<Value<'a>>>),
    Map(Rc<Vec<(Value<'a>, Value<'a>)>>),
    /// In microseconds.
    Duration(i64),
    /// Seconds since 1970.
    Time(i64),
    /// In thousandths.
    Quantity(i128),
    Optional(Option<Rc<Value<'a>>>),
    Type(&'static str),
}

impl<'a> Value<'a> {
    /// Converts a JSON value.
    pub fn of(json: &'a Json) -> Self {
        match json {
            Json::Null => Self::Null,
            Json::Bool(value) => Self::Bool(*value),
            Json::Number(number) => match (number.as_i64(), number.as_u64()) {
                (Some(number), _) => Self::Int(number),
                (None, Some(number)) => Self::Uint(number),
                _ => Self::Double(number.as_f64().unwrap_or_default()),
            },
            Json::String(text) => Self::Text(text.as_str().into()),
            Json::Array(_) | Json::Object(_) => Self::Json(json),
        }
    }

    pub(super) fn text(text: impl Into<String>) -> Self {
        Self::Text(Cow::Owned(text.into()))
    }

    /// The items of a list.
    pub(super) fn items(&self) -> Option<Vec<Value<'a>>> {
        match self {
            Self::Json(Json::Array(items)) => Some(items.iter().map(Value::of).collect()),
            Self::List(items) => Some((**items).clone()),
            _ => None,
        }
    }

    /// The keys of a map.
    pub(super) fn keys(&self) -> Option<Vec<Value<'a>>> {
        match self {
            Self::Json(Json::Object(fields)) => {
                Some(fields.keys().map(|key| Self::Text(key.as_str().into())).collect())
            }
            Self::Map(pairs) => Some(pairs.iter().map(|(key, _)| key.clone()).collect()),
            _ => None,
        }
    }

    /// The value of a key in a map; `Err` if this is not a map.
    pub(super) fn field(&self, name: &Value) -> Result<Option<Value<'a>>, String> {
        match (self, name) {
            (Self::Json(Json::Object(fields)), Value::Text(name)) => Ok(fields.get(name.as_ref()).map(Value::of)),
            (Self::Json(Json::Object(_)), _) => Ok(None),
            (Self::Map(pairs), name) => {
                Ok(pairs.iter().find(|(key, _)| key.equals(name)).map(|(_, value)| value.clone()))
            }
            (Self::Optional(None), _) => Ok(None),
            (Self::Optional(Some(inner)), name) => inner.field(name),
            _ => Err("no such overload".into()),
        }
    }

    pub(super) fn type_name(&self) -> &'static str {
        match self {
            Self::Null => "null_type",
            Self::Bool(_) => "bool",
            Self::Int(_) => "int",
            Self::Uint(_) => "uint",
            Self::Double(_) => "double",
            Self::Text(_) => "string",
            Self::Json(Json::Array(_)) | Self::List(_) => "list",
            Self::Json(_) | Self::Map(_) => "map",
            Self::Duration(_) => "google.protobuf.Duration",
            Self::Time(_) => "google.protobuf.Timestamp",
            Self::Quantity(_) => "kubernetes.Quantity",
            Self::Optional(_) => "optional_type",
            Self::Type(_) => "type",
        }
    }

    /// Whether this is the zero value of its type: 0, or an empty string, list or map.
    pub(super) fn is_zero(&self) -> bool {
        match self {
            Self::Null | Self::Bool(false) | Self::Optional(None) | Self::Quantity(0) => true,
            Self::Int(number) | Self::Duration(number) | Self::Time(number) => *number == 0,
            Self::Uint(number) => *number == 0,
            Self::Double(number) => *number == 0.0,
            Self::Text(text) => text.is_empty(),
            _ => self.items().or_else(|| self.keys()).is_some_and(|items| items.is_empty()),
        }
    }

    pub(super) fn equals(&self, other: &Value) -> bool {
        match (self, other) {
            (Self::Null, Value::Null) => true,
            (Self::Bool(one), Value::Bool(other)) => one == other,
            (Self::Type(one), Value::Type(other)) => one == other,
            (Self::Optional(one), Value::Optional(other)) => match (one, other) {
                (Some(one), Some(other)) => one.equals(other),
                (one, other) => one.is_none() && other.is_none(),
            },
            _ => match (self.items(), other.items(), self.keys(), other.keys()) {
                (Some(one), Some(other), ..) => {
                    one.len() == other.len() && one.iter().zip(&other).all(|(one, other)| one.equals(other))
                }
                (_, _, Some(keys), Some(others)) => {
                    let same = |key: &Value| match (self.field(key), other.field(key)) {
                        (Ok(Some(one)), Ok(Some(other))) => one.equals(&other),
                        _ => false,
                    };
                    keys.len() == others.len() && keys.iter().all(same)
                }
                _ => self.order(other) == Some(Ordering::Equal),
            },
        }
    }

    /// Compares two values; `None` if they have no order.
    pub(super) fn order(&self, other: &Value) -> Option<Ordering> {
        let integer = |value: &Value| match value {
            Value::Int(number) => Some(i128::from(*number)),
            Value::Uint(number) => Some(i128::from(*number)),
            _ => None,
        };
        let double = |value: &Value| match value {
            Value::Int(number) => Some(*number as f64),
            Value::Uint(number) => Some(*number as f64),
            Value::Double(number) => Some(*number),
            _ => None,
        };
        match (self, other) {
            (Self::Text(one), Value::Text(other)) => Some(one.as_ref().cmp(other.as_ref())),
            (Self::Bool(one), Value::Bool(other)) => Some(one.cmp(other)),
            (Self::Duration(one), Value::Duration(other)) | (Self::Time(one), Value::Time(other)) => {
                Some(one.cmp(other))
            }
            (Self::Quantity(one), Value::Quantity(other)) => Some(one.cmp(other)),
            _ => match (integer(self), integer(other)) {
                (Some(one), Some(other)) => Some(one.cmp(&other)),
                _ => double(self)?.partial_cmp(&double(other)?),
            },
        }
    }

    /// Converts the value to JSON.
    pub fn to_json(&self) -> Json {
        match self {
            Self::Null | Self::Optional(None) => Json::Null,
            Self::Bool(value) => json!(value),
            Self::Int(number) => json!(number),
            Self::Uint(number) => json!(number),
            Self::Double(number) => json!(number),
            Self::Text(text) => json!(text),
            Self::Json(json) => (*json).clone(),
            Self::List(items) => items.iter().map(Value::to_json).collect(),
            Self::Map(pairs) => {
                let pair = |(key, value): &(Value, Value)| (key.shown(), value.to_json());
                Json::Object(pairs.iter().map(pair).collect())
            }
            Self::Optional(Some(inner)) => inner.to_json(),
            other => json!(other.shown()),
        }
    }

    /// The value as `string()` formats it.
    pub(super) fn shown(&self) -> String {
        match self {
            Self::Text(text) => text.to_string(),
            Self::Duration(micros) if micros % 1_000_000 == 0 => format!("{}s", micros / 1_000_000),
            Self::Duration(micros) => format!("{}s", *micros as f64 / 1e6),
            Self::Time(seconds) => calendar::rfc3339::seconds(*seconds),
            Self::Quantity(milli) => crate::quantity::show("memory", *milli),
            Self::Type(name) => (*name).to_owned(),
            other => other.to_json().to_string(),
        }
    }
}
