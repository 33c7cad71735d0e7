//! The functions of templates: those of Go, of Sprig (`github.com/Masterminds/sprig`) and of Helm (`pkg/engine/funcs.go`).

mod builtin;
mod collections;
mod crypto;
mod encoding;
mod helm;
mod numbers;
mod paths;
mod text;
mod time;

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::template::format::shown;
use crate::template::value::{Dict, Of, Shape, Struct, Value};
use crate::template::{Engine, Error};
pub use paths::is_like;
pub use time::Time;

/// The arguments of `lookup`: API version, kind, namespace and name.
pub type Query = [String; 4];

/// What templates know of the world.
#[derive(Default)]
pub struct Host {
    /// Whether `required` and `fail` do not stop the rendering, as in `helm lint`.
    pub is_lenient: bool,
    /// Microseconds since 1970.
    pub now: i64,
    /// The state of the random numbers.
    pub seed: Cell<u64>,
    /// The cluster's answers to `lookup`.
    pub answers: BTreeMap<Query, Result<json::Value, String>>,
    /// The calls of `lookup` that had no answer yet, and have found nothing.
    pub questions: RefCell<BTreeSet<Query>>,
    pub notices: RefCell<BTreeSet<String>>,
}

impl Host {
    /// SplitMix64.
    fn random(&self) -> u64 {
        let seed = self.seed.get().wrapping_add(0x9e37_79b9_7f4a_7c15);
        self.seed.set(seed);
        let mixed = (seed ^ seed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ mixed >> 31
    }

    pub fn notice(&self, text: String) {
        self.notices.borrow_mut().insert(text);
    }
}

type Outcome = Result<Value, Error>;

/// A function or a method.
pub struct Function {
    /// Its names, with blanks between them.
    names: &'static str,
    /// A letter for each parameter, and `*` if the last one can be repeated or left out: `s` string, `i` int, `f` float64,
    /// `b` bool, `m` map, `t` time, `a` any value, and `d` any value that the function reads to its full depth.
    parameters: &'static str,
    run: fn(&Call) -> Outcome,
}

const fn function(names: &'static str, parameters: &'static str, run: fn(&Call) -> Outcome) -> Function {
    Function { names, parameters, run }
}

fn ok(value: impl Into<Value>) -> Outcome {
    Ok(value.into())
}

/// All functions.
pub fn by_name() -> BTreeMap<&'static str, &'static Function> {
    let tables =
        [builtin::ALL, collections::ALL, crypto::ALL, encoding::ALL, helm::ALL, numbers::ALL, paths::ALL, text::ALL];
    let all = tables.into_iter().chain([time::ALL]).flatten();
    all.flat_map(|function| function.names.split(' ').map(move |name| (name, function))).collect()
}

/// A method of a value, which gets the value as its first argument.
pub fn method(of: &Value, name: &str) -> Option<&'static Function> {
    let table = match of {
        Value::Map(_, Shape::Files) => helm::OF_FILES,
        Value::Map(_, Shape::Values) => helm::OF_VALUES,
        Value::Map(_, Shape::Struct(Struct::KubeVersion)) => helm::OF_KUBERNETES,
        Value::List(_, Of::Versions) => helm::OF_API_VERSIONS,
        Value::Version(_) => helm::OF_VERSION,
        Value::Time(_) => time::METHODS,
        _ => return None,
    };
    table.iter().find(|method| method.names.split(' ').any(|own| own == name))
}

impl Function {
    fn parameter(&self, at: usize) -> u8 {
        let letters = self.parameters.trim_end_matches('*').as_bytes();
        letters.get(at).or(letters.last()).copied().unwrap_or(b'a')
    }

    /// Checks the number of arguments.
    pub fn check_count(&self, name: &str, count: usize) -> Result<(), String> {
        let (fits, wanted, least) = match self.parameters.strip_suffix('*') {
            Some(letters) => (count >= letters.len() - 1, letters.len() - 1, "at least "),
            None => (count == self.parameters.len(), self.parameters.len(), ""),
        };
        if fits { Ok(()) } else { Err(format!("wrong number of args for {name}: want {least}{wanted} got {count}")) }
    }

    /// Checks the type of an argument (`validateType`). `literal` is its text if it is a constant, which Go converts.
    pub fn accept(&self, at: usize, value: Option<Value>, literal: Option<&str>) -> Result<Value, String> {
        let (wanted, word) = match (self.parameter(at), &value) {
            (b'a' | b'd', _)
            | (b's', Some(Value::Text(_) | Value::Binary(_)))
            | (b'i', Some(Value::Int(_)))
            | (b'f', Some(Value::Float(_)))
            | (b'b', Some(Value::Bool(_)))
            | (b't', Some(Value::Time(_)))
            | (b'm', None | Some(Value::Map(_, Shape::Any | Shape::Values))) => return Ok(value.unwrap_or_default()),
            (b'f', Some(Value::Int(number))) if literal.is_some() => return Ok(Value::Float(*number as f64)),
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
    pub fn call(&self, call: &Call) -> Outcome {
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
            Value::Map(map, _) => budget.spend((map.0.borrow().len() + 6) * 2 * crate::template::ITEM)?,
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
}

impl Call<'_> {
    fn any(&self, at: usize) -> Value {
        self.arguments.get(at).cloned().unwrap_or_default()
    }

    fn from(&self, at: usize) -> &[Value] {
        self.arguments.get(at..).unwrap_or_default()
    }

    fn bytes(&self, at: usize) -> &[u8] {
        self.arguments.get(at).and_then(Value::bytes).unwrap_or_default()
    }

    fn text(&self, at: usize) -> Cow<'_, str> {
        match self.arguments.get(at) {
            Some(Value::Text(text)) => Cow::Borrowed(text),
            _ => String::from_utf8_lossy(self.bytes(at)),
        }
    }

    fn int(&self, at: usize) -> i64 {
        self.arguments.get(at).and_then(Value::integer).unwrap_or(0)
    }

    /// An `int` as a length, which is 0 if it is negative.
    fn size(&self, at: usize) -> usize {
        usize::try_from(self.int(at).max(0)).unwrap_or(usize::MAX)
    }

    /// A map; nil is an empty one.
    fn map(&self, at: usize) -> Rc<Dict> {
        if let Some(Value::Map(map, _)) = self.arguments.get(at) { map.clone() } else { Rc::default() }
    }

    /// Checks the length of a text before it is made.
    fn allow(&self, length: usize) -> Result<(), String> {
        self.engine.budget.allow(length)
    }

    /// Fails with a notice.
    fn unsupported(&self) -> Outcome {
        let name = self.name;
        self.engine.host.notice(format!("Kubarium's Helm lacks the function {name}: a template that calls it fails."));
        Err("this function is not simulated".into())
    }
}

/// A value as text (Sprig: `strval`).
fn as_text(value: &Value) -> String {
    value.bytes().map_or_else(|| shown(value), |bytes| String::from_utf8_lossy(bytes).into_owned())
}
