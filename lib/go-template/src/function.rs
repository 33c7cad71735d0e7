//! Functions that templates call, and the checks of their arguments (`text/template/exec.go`, `evalCall`).

use std::borrow::Cow;
use std::rc::Rc;

use sorted::SortedMap;

use crate::value::{Dict, Shape, Value};
use crate::{Engine, Error, ITEM, builtin};

/// The result of a function.
pub type Outcome = Result<Value, Error>;

/// A function or a method.
pub struct Function {
    names: &'static str,
    parameters: &'static str,
    run: fn(&Call) -> Outcome,
}

/// A row in a table of functions. `names` has blanks between them.
///
/// `parameters` has a letter for each one, and `*` if the last one can be repeated or left out: `s` string, `i` int, `f` float64,
/// `b` bool, `m` map, `t` time, `a` any value, and `d` any value that the function reads to its full depth.
pub const fn function(names: &'static str, parameters: &'static str, run: fn(&Call) -> Outcome) -> Function {
    Function { names, parameters, run }
}

/// A successful result.
pub fn ok(value: impl Into<Value>) -> Outcome {
    Ok(value.into())
}

pub(crate) type Functions = SortedMap<&'static str, &'static Function>;

/// The functions of the language and of these tables.
pub(crate) fn by_name(tables: &[&'static [Function]]) -> Functions {
    let mut all = SortedMap::new();
    for table in [builtin::ALL].iter().chain(tables) {
        for function in *table {
            for name in function.names() {
                all.insert(name, function);
            }
        }
    }
    all
}

impl Function {
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> {
        self.names.split(' ')
    }

    fn parameter(&self, at: usize) -> u8 {
        let letters = self.parameters.trim_end_matches('*').as_bytes();
        letters.get(at).or(letters.last()).copied().unwrap_or(b'a')
    }

    /// Checks the number of arguments.
    pub(crate) fn check_count(&self, name: &str, count: usize) -> Result<(), String> {
        let (fits, wanted, least) = match self.parameters.strip_suffix('*') {
            Some(letters) => (count >= letters.len() - 1, letters.len() - 1, "at least "),
            None => (count == self.parameters.len(), self.parameters.len(), ""),
        };
        if fits { Ok(()) } else { Err(format!("wrong number of args for {name}: want {least}{wanted} got {count}")) }
    }

    /// Checks the type of an argument (`validateType`). `literal` is its text if it is a constant, which Go converts.
    pub(crate) fn accept(&self, at: usize, value: Option<Value>, literal: Option<&str>) -> Result<Value, String> {
        let (wanted, word) = match (self.parameter(at), &value) {
            (b'a' | b'd', _)
            | (b's', Some(Value::Text(_) | Value::Binary(_)))
            | (b'i', Some(Value::Int(_)))
            | (b'f', Some(Value::Float(_)))
            | (b'b', Some(Value::Bool(_)))
            | (b'm', None | Some(Value::Map(_, Shape::Any | Shape::Named(_)))) => return Ok(value.unwrap_or_default()),
            (b'f', Some(Value::Int(number))) if literal.is_some() => return Ok(Value::Float(*number as f64)),
            (b't', Some(time)) if time.type_name() == "time.Time" => return Ok(time.clone()),
            (b's', _) => ("string", "string"),
            (b'i', _) => ("int", "integer"),
            (b'f', _) => ("float64", "float"),
            (b'b', _) => ("bool", "bool"),
            (b't', _) => ("time.Time", "time.Time"),
            _ => ("map[string]interface {}", "map[string]interface {}"),
        };
        Err(match (value, literal) {
            (None, Some(_)) => format!("cannot assign nil to {wanted}"),
            (_, Some(text)) => format!("expected {word}; found {text}"),
            (None, _) => format!("invalid value; expected {wanted}"),
            (Some(Value::Nil), _) => format!("wrong type for value; expected {wanted}; got interface {{}}"),
            (Some(value), _) => format!("wrong type for value; expected {wanted}; got {}", value.type_name()),
        })
    }

    /// Runs the function, and pays for what it reads and makes.
    pub(crate) fn call(&self, call: &Call) -> Outcome {
        let budget = &call.engine.budget;
        for (at, value) in call.arguments.iter().enumerate() {
            match self.parameter(at) {
                b'd' => budget.walk(value)?,
                b's' => budget.touch(value)?,
                _ => {}
            }
        }
        let result = (self.run)(call)?;
        let is_shared = match &result {
            Value::Text(text) => Rc::strong_count(text) > 1,
            Value::List(items, _) => Rc::strong_count(items) > 1,
            Value::Map(map, _) => Rc::strong_count(map) > 1,
            _ => false,
        };
        match &result {
            _ if is_shared => {}
            // The smallest node of a tree has room for eleven entries.
            Value::Map(map, _) => budget.spend((map.0.borrow().len() + 6) * 2 * ITEM)?,
            _ => budget.touch(&result)?,
        }
        Ok(result)
    }
}

/// The arguments of a call, whose number and types are checked.
pub struct Call<'a> {
    pub engine: &'a Engine<'a>,
    pub name: &'a str,
    pub arguments: Vec<Value>,
    /// Whether a nil among them is no value at all, such as a missing field.
    pub(crate) lacks_value: bool,
}

impl Call<'_> {
    /// An argument; nil if it is left out.
    pub fn any(&self, at: usize) -> Value {
        self.arguments.get(at).cloned().unwrap_or_default()
    }

    /// The arguments from this one on.
    pub fn from(&self, at: usize) -> &[Value] {
        self.arguments.get(at..).unwrap_or_default()
    }

    /// The bytes of a string.
    pub fn bytes(&self, at: usize) -> &[u8] {
        self.arguments.get(at).and_then(Value::bytes).unwrap_or_default()
    }

    /// A string.
    pub fn text(&self, at: usize) -> Cow<'_, str> {
        match self.arguments.get(at) {
            Some(Value::Text(text)) => Cow::Borrowed(text),
            _ => String::from_utf8_lossy(self.bytes(at)),
        }
    }

    /// An `int`.
    pub fn int(&self, at: usize) -> i64 {
        self.arguments.get(at).and_then(Value::integer).unwrap_or(0)
    }

    /// An `int` as a length, which is 0 if it is negative.
    pub fn size(&self, at: usize) -> usize {
        usize::try_from(self.int(at).max(0)).unwrap_or(usize::MAX)
    }

    /// A map; nil is an empty one.
    pub fn map(&self, at: usize) -> Rc<Dict> {
        if let Some(Value::Map(map, _)) = self.arguments.get(at) { map.clone() } else { Rc::default() }
    }

    /// Checks the length of a text before it is made.
    pub fn allow(&self, length: usize) -> Result<(), String> {
        self.engine.budget.allow(length)
    }
}
