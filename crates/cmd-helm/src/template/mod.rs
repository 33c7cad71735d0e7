//! Go's templates as Helm runs them (`text/template`, `pkg/engine/engine.go`).
//!
//! `kubectl -o go-template` only reads JSON, and has a small engine of its own. Charts depend on more: Go's types, maps
//! that functions change in place, and errors with a position.

mod budget;
mod eval;
pub mod format;
mod parse;
mod tree;
pub mod value;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::functions::{self, Function, Host};
pub use budget::{Budget, DEEPEST, ITEM, LONGEST};
use tree::{Source, Tree};
use value::{Dict, Value};

/// Why a template has no output.
pub enum Error {
    /// Go's message, with the position.
    Failed(String),
    /// The chart has called `fail` or `required`: the position in the outermost template, and the chart's message.
    Refused(String, String),
}

/// The templates of a chart and its subcharts.
pub struct Engine<'a> {
    pub host: &'a Host,
    pub budget: Budget,
    functions: BTreeMap<&'static str, &'static Function>,
    /// The named templates. Each running `tpl` adds a layer.
    layers: RefCell<Vec<BTreeMap<String, Rc<Tree>>>>,
    /// How deeply blocks, parentheses and templates are nested at the moment.
    depth: Cell<usize>,
    /// The maps that have got new entries. They can contain themselves, so they are emptied at the end.
    changed: RefCell<Vec<Rc<Dict>>>,
}

impl<'a> Engine<'a> {
    pub fn new(host: &'a Host) -> Self {
        let (layers, functions) = (RefCell::new(vec![BTreeMap::new()]), functions::by_name());
        Self { host, budget: Budget::new(), functions, layers, depth: Cell::new(0), changed: RefCell::default() }
    }

    /// Parses a file and adds its definitions.
    ///
    /// # Errors
    /// Helm's message for a syntax error.
    pub fn add(&self, name: &str, text: &str) -> Result<(), String> {
        self.define(name, text).map_err(|(line, why)| format!("parse error at ({name}:{line}): {why}"))
    }

    fn define(&self, name: &str, text: &str) -> Result<(), (usize, String)> {
        let source = Rc::new(Source { name: name.to_owned(), text: text.to_owned() });
        for tree in parse::file(&source, &self.functions)? {
            // An empty definition does not replace another one.
            if tree.name != name && tree.is_empty() && self.find(&tree.name).is_some() {
                continue;
            }
            if let Some(layer) = self.layers.borrow_mut().last_mut() {
                layer.insert(tree.name.clone(), Rc::new(tree));
            }
        }
        Ok(())
    }

    fn find(&self, name: &str) -> Option<Rc<Tree>> {
        self.layers.borrow().iter().rev().find_map(|layer| layer.get(name)).cloned()
    }

    /// The output of a file.
    ///
    /// # Errors
    /// Helm's message for the first action that fails.
    pub fn render(&self, name: &str, scope: &Value) -> Result<String, String> {
        match self.include(name, scope) {
            Ok(text) => Ok(text.replace(eval::NO_VALUE, "")),
            Err(Error::Failed(why)) => Err(why),
            Err(Error::Refused(place, why)) => Err(format!("execution error at ({place}): {why}")),
        }
    }

    /// The output of a named template.
    pub fn include(&self, name: &str, dot: &Value) -> Result<String, Error> {
        let missing = || format!("template: no template {} associated with template \"gotpl\"", go_compat::quote(name));
        let tree = self.find(name).ok_or_else(missing)?;
        let mut out = String::new();
        eval::run(self, &tree, dot, &mut out)?;
        Ok(out)
    }

    /// The output of a text, whose definitions are forgotten afterwards.
    pub fn tpl(&self, text: &str, dot: &Value) -> Result<String, Error> {
        self.budget.spend(text.matches("{{").count().saturating_mul(8 * ITEM))?;
        self.layers.borrow_mut().push(BTreeMap::new());
        let result = self.define("gotpl", text).map(|()| self.include("gotpl", dot));
        self.layers.borrow_mut().pop();
        let quoted = || go_compat::quote(&text[..text.floor_char_boundary(2_000)]);
        match result {
            Err((line, why)) => {
                Err(format!("cannot parse template {}: template: gotpl:{line}: {why}", quoted()).into())
            }
            Ok(Err(Error::Failed(why))) => {
                Err(format!("error during tpl function execution for {}: {why}", quoted()).into())
            }
            Ok(output) => Ok(output?.replace(eval::NO_VALUE, "")),
        }
    }

    /// Sets an entry of a map that a template can already reach.
    pub fn set(&self, map: &Rc<Dict>, key: Rc<str>, value: Value) {
        if matches!(value, Value::Map(..) | Value::List(..)) {
            self.changed.borrow_mut().push(map.clone());
        }
        map.0.borrow_mut().insert(key, value);
    }
}

impl Drop for Engine<'_> {
    fn drop(&mut self) {
        self.changed.get_mut().drain(..).for_each(|map| drop(map.0.take()));
    }
}

impl From<String> for Error {
    fn from(why: String) -> Self {
        Self::Failed(why)
    }
}

impl From<&str> for Error {
    fn from(why: &str) -> Self {
        Self::Failed(why.to_owned())
    }
}
