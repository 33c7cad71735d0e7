//! The values of templates, with Go's types.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use json::Value as Json;

use crate::{Engine, Function};

/// A value. Copies of a map share its entries.
#[derive(Clone, Default, PartialEq)]
pub enum Value {
    #[default]
    Nil,
    Bool(bool),
    /// A number in a template.
    Int(i64),
    /// A whole number from JSON, or the result of arithmetic.
    Int64(i64),
    Float(f64),
    Text(Rc<str>),
    /// A string that is not UTF-8.
    Binary(Rc<[u8]>),
    /// `[]byte`
    Bytes(Rc<[u8]>),
    List(Rc<Items>, Of),
    Map(Rc<Dict>, Shape),
    /// A struct that only has methods, such as `time.Time`.
    Opaque(Rc<dyn Opaque>, &'static Type),
}

/// The type of a list's items.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Of {
    Any,
    /// A nil slice, which is empty and becomes null in JSON.
    Nothing,
    Texts,
    Ints,
    /// The list has a type of its own.
    Named(&'static Type),
}

/// The Go type that a map stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    Any,
    Texts,
    /// A type that is defined as `map[string]any`.
    Named(&'static Type),
    /// A type that is defined as `map[string][]byte`.
    Bytes(&'static Type),
    /// The fields of a struct.
    Struct(&'static Type),
}

/// A type that a program defines.
pub struct Type {
    /// `%T`, which begins with `*` for a pointer.
    pub name: &'static str,
    /// They get the value as their first argument.
    pub methods: &'static [Function],
    /// `fmt.Stringer`, which the type of a [`Value::Opaque`] must have.
    pub string: Option<fn(&Value) -> String>,
    /// `json.Marshaler`
    pub json: Option<fn(&Value) -> Json>,
    /// Learns the name of a method that a [`Value::Opaque`] lacks, because the real type may have it.
    pub on_missing_method: fn(&Engine, &Type, &str),
}

impl Type {
    /// A type that is formatted like the one that it is defined as.
    pub const fn new(name: &'static str, methods: &'static [Function]) -> Self {
        Self { name, methods, string: None, json: None, on_missing_method: |_, _, _| {} }
    }
}

impl PartialEq for Type {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Type {}

/// The content of a struct without exported fields.
pub trait Opaque: Any {
    /// Whether `other` has the same type and content.
    fn equals(&self, other: &dyn Any) -> bool;
}

impl<T: Any + PartialEq> Opaque for T {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

impl PartialEq for dyn Opaque {
    fn eq(&self, other: &Self) -> bool {
        self.equals(other)
    }
}

/// The items of a list.
#[derive(PartialEq)]
pub struct Items(pub Vec<Value>);

/// The entries of a map.
#[derive(Default, PartialEq)]
pub struct Dict(pub RefCell<BTreeMap<Rc<str>, Value>>);

/// Frees values without recursion, because a loop can nest them to any depth.
fn release(mut all: Vec<Value>) {
    while let Some(value) = all.pop() {
        match value {
            Value::List(items, _) => all.extend(Rc::into_inner(items).into_iter().flat_map(Items::into_values)),
            Value::Map(map, _) => {
                all.extend(Rc::into_inner(map).into_iter().flat_map(|map| map.0.take().into_values()))
            }
            _ => {}
        }
    }
}

impl Items {
    fn into_values(mut self) -> Vec<Value> {
        std::mem::take(&mut self.0)
    }
}

impl Drop for Items {
    fn drop(&mut self) {
        release(std::mem::take(&mut self.0));
    }
}

impl Drop for Dict {
    fn drop(&mut self) {
        release(self.0.take().into_values().collect());
    }
}

impl Dict {
    /// The value of a key.
    pub fn get(&self, key: &str) -> Option<Value> {
        self.0.borrow().get(key).cloned()
    }

    /// A copy of the entries, sorted by key.
    pub fn entries(&self) -> Vec<(Rc<str>, Value)> {
        self.0.borrow().iter().map(|(key, value)| (key.clone(), value.clone())).collect()
    }
}

impl Value {
    /// `[]any`
    pub fn list(items: impl IntoIterator<Item = Self>) -> Self {
        Self::list_of(Of::Any, items)
    }

    /// A list whose items have this type.
    pub fn list_of<T: Into<Self>>(of: Of, items: impl IntoIterator<Item = T>) -> Self {
        Self::List(Rc::new(Items(items.into_iter().map(Into::into).collect())), of)
    }

    /// A map or a struct.
    pub fn map<K: Into<Rc<str>>>(shape: Shape, entries: impl IntoIterator<Item = (K, Self)>) -> Self {
        // `collect` would sort the entries first, which takes much code.
        let mut all = BTreeMap::new();
        all.extend(entries.into_iter().map(|(key, value)| (key.into(), value)));
        Self::Map(Rc::new(Dict(RefCell::new(all))), shape)
    }

    /// A string with these bytes.
    pub fn string(bytes: &[u8]) -> Self {
        str::from_utf8(bytes).map_or_else(|_| Self::Binary(bytes.into()), Self::from)
    }

    /// The bytes of a string or of `[]byte`.
    pub fn bytes(&self) -> Option<&[u8]> {
        match self {
            Self::Text(text) => Some(text.as_bytes()),
            Self::Binary(bytes) | Self::Bytes(bytes) => Some(bytes),
            _ => None,
        }
    }

    /// Whether it is a `string`, which `[]byte` is not.
    pub fn is_string(&self) -> bool {
        matches!(self, Self::Text(_) | Self::Binary(_))
    }

    /// Whether it is nil, or no value at all.
    pub fn is_nil(&self) -> bool {
        matches!(self, Self::Nil)
    }

    /// The value of an `int` or an `int64`.
    pub fn integer(&self) -> Option<i64> {
        if let Self::Int(number) | Self::Int64(number) = self { Some(*number) } else { None }
    }

    /// The entries of a map, which a struct is not.
    pub fn dict(&self) -> Option<&Rc<Dict>> {
        match self {
            Self::Map(_, Shape::Struct(_)) => None,
            Self::Map(map, _) => Some(map),
            _ => None,
        }
    }

    /// The content of a [`Self::Opaque`], if it is a `T`.
    pub fn opaque<T: Any>(&self) -> Option<&T> {
        let Self::Opaque(content, _) = self else { return None };
        (&**content as &dyn Any).downcast_ref()
    }

    /// Its type, if the program has defined that.
    pub(crate) fn named(&self) -> Option<&'static Type> {
        match self {
            Self::List(_, Of::Named(own)) | Self::Opaque(_, own) => Some(own),
            Self::Map(_, Shape::Named(own) | Shape::Bytes(own) | Shape::Struct(own)) => Some(own),
            _ => None,
        }
    }

    pub(crate) fn method(&self, name: &str) -> Option<&'static Function> {
        self.named()?.methods.iter().find(|method| method.names().any(|own| own == name))
    }

    /// Whether `if` takes it as true.
    pub fn is_true(&self) -> bool {
        match self {
            Self::Nil => false,
            Self::Bool(is_set) => *is_set,
            Self::Int(number) | Self::Int64(number) => *number != 0,
            Self::Float(number) => *number != 0.0,
            Self::Text(text) => !text.is_empty(),
            Self::Binary(bytes) | Self::Bytes(bytes) => !bytes.is_empty(),
            Self::List(items, _) => !items.0.is_empty(),
            Self::Map(map, _) => !map.0.borrow().is_empty(),
            Self::Opaque(..) => true,
        }
    }

    /// `reflect.Kind`
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Nil => "invalid",
            Self::Bytes(_) | Self::List(..) => "slice",
            _ if self.type_name().starts_with('*') => "ptr",
            Self::Opaque(..) | Self::Map(_, Shape::Struct(_)) => "struct",
            Self::Map(..) => "map",
            _ => self.type_name(),
        }
    }

    /// `%T`
    pub fn type_name(&self) -> &'static str {
        match self {
            Self::Nil => "<nil>",
            Self::Bool(_) => "bool",
            Self::Int(_) => "int",
            Self::Int64(_) => "int64",
            Self::Float(_) => "float64",
            Self::Text(_) | Self::Binary(_) => "string",
            Self::Bytes(_) => "[]uint8",
            Self::List(_, Of::Any | Of::Nothing) => "[]interface {}",
            Self::List(_, Of::Texts) => "[]string",
            Self::List(_, Of::Ints) => "[]int",
            Self::Map(_, Shape::Any) => "map[string]interface {}",
            Self::Map(_, Shape::Texts) => "map[string]string",
            Self::List(_, Of::Named(own))
            | Self::Map(_, Shape::Named(own) | Shape::Bytes(own) | Shape::Struct(own))
            | Self::Opaque(_, own) => own.name,
        }
    }

    /// The value as `encoding/json` writes it. It must have passed [`super::Budget::walk`].
    pub fn to_json(&self) -> Json {
        if let Some(json) = self.named().and_then(|own| own.json) {
            return json(self);
        }
        match self {
            Self::Nil | Self::List(_, Of::Nothing) => Json::Null,
            Self::Bool(is_set) => (*is_set).into(),
            Self::Int(number) | Self::Int64(number) => (*number).into(),
            Self::Float(number) if number.fract() == 0.0 && number.abs() < 9e18 => (*number as i64).into(),
            Self::Float(number) => (*number).into(),
            Self::Text(text) => (&**text).into(),
            Self::Binary(bytes) => String::from_utf8_lossy(bytes).into_owned().into(),
            Self::Bytes(bytes) => STANDARD.encode(bytes).into(),
            Self::List(items, _) => items.0.iter().map(Self::to_json).collect(),
            Self::Map(map, _) => Json::Object(map.0.borrow().iter().map(|(key, one)| (key, one.to_json())).collect()),
            Self::Opaque(..) => crate::format::shown(self).into(),
        }
    }
}

impl From<&Json> for Value {
    fn from(json: &Json) -> Self {
        match json {
            Json::Null => Self::Nil,
            Json::Bool(is_set) => Self::Bool(*is_set),
            Json::Number(_) => json.as_i64().map_or_else(|| Self::Float(json.as_f64().unwrap_or(0.0)), Self::Int64),
            Json::String(text) => text.as_str().into(),
            Json::Array(items) => Self::list(items.iter().map(Self::from)),
            Json::Object(fields) => Self::map(Shape::Any, fields.iter().map(|(key, one)| (key.as_str(), one.into()))),
        }
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.into())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text.into())
    }
}

impl From<bool> for Value {
    fn from(is_set: bool) -> Self {
        Self::Bool(is_set)
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Self::Float(number)
    }
}
