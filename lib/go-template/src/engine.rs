//! A set of named templates, and the state of their execution (`text/template/template.go`).

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;

use sorted::SortedMap;

use crate::function::{self, Function, Functions};
use crate::tree::{Source, Tree};
use crate::value::{Dict, Value};
use crate::{Budget, DEEPEST, eval, parse};

/// Why a template has stopped.
pub enum Error {
    /// Go's message, with the position.
    Failed(String),
    /// A function has stopped it on purpose: the position in the outermost template, and the message.
    Refused(String, String),
}

/// A mistake in the text of a template. `Display` returns Go's message.
pub struct SyntaxError {
    /// The name of the text, and the line: `output:1`.
    pub place: String,
    pub why: String,
}

/// What a field is that its map lacks (the option `missingkey`).
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MissingKey {
    /// No value, and so are its fields. This is Go's default.
    Invalid,
    /// The zero value of the map's items.
    Zero,
    Error,
}

/// Templates that can call each other, and share one budget.
pub struct Engine<'a> {
    /// What the program passes to its own functions.
    pub context: &'a dyn Any,
    pub budget: Budget,
    pub(crate) missing_key: MissingKey,
    /// How deeply blocks, parentheses and templates are nested at the moment.
    pub(crate) depth: Cell<usize>,
    functions: Functions,
    /// The named templates. Each running [`Self::scoped`] adds a layer.
    layers: RefCell<Vec<SortedMap<String, Rc<Tree>>>>,
    /// The maps that have got new entries. They can contain themselves, so they are emptied at the end.
    changed: RefCell<Vec<Rc<Dict>>>,
}

impl<'a> Engine<'a> {
    /// An engine without templates. `functions` add to those of the language, or replace them.
    pub fn new(functions: &[&'static [Function]], missing_key: MissingKey, context: &'a dyn Any) -> Self {
        let (layers, functions) = (RefCell::new(vec![SortedMap::new()]), function::by_name(functions));
        let (budget, depth, changed) = (Budget::new(), Cell::new(0), RefCell::default());
        Self { context, budget, missing_key, depth, functions, layers, changed }
    }

    /// Adds a text as a template, and the templates that it defines.
    ///
    /// # Errors
    /// The first mistake in the text.
    pub fn parse(&self, name: &str, text: &str) -> Result<(), SyntaxError> {
        let source = Rc::new(Source { name: name.to_owned(), text: text.to_owned() });
        self.add(&parse::file(&source, &self.functions)?);
        Ok(())
    }

    pub(crate) fn add(&self, trees: &[Rc<Tree>]) {
        for tree in trees {
            // An empty definition does not replace another one.
            if tree.name != tree.source.name && tree.is_empty() && self.has(&tree.name) {
                continue;
            }
            if let Some(layer) = self.layers.borrow_mut().last_mut() {
                layer.insert(tree.name.clone(), tree.clone());
            }
        }
    }

    pub(crate) fn find(&self, name: &str) -> Option<Rc<Tree>> {
        self.layers.borrow().iter().rev().find_map(|layer| layer.get(name)).cloned()
    }

    /// Whether a template has this name.
    pub fn has(&self, name: &str) -> bool {
        self.find(name).is_some()
    }

    /// Whether the running templates are nested too deeply to call another one. A function asks before it does.
    pub fn is_too_deep(&self) -> bool {
        self.depth.get() >= DEEPEST
    }

    /// Appends the output of a template, up to the first action that fails.
    ///
    /// # Errors
    /// That of the action, or there is no such template.
    pub fn execute(&self, name: &str, dot: &Value, out: &mut String) -> Result<(), Error> {
        let tree = self.find(name).ok_or_else(|| format!("template: no template {}", go_compat::quote(name)))?;
        eval::run(self, &tree, dot, out)
    }

    /// Runs `inner`, and then forgets the templates that it has added.
    pub fn scoped<T>(&self, inner: impl FnOnce() -> T) -> T {
        self.layers.borrow_mut().push(SortedMap::new());
        let result = inner();
        self.layers.borrow_mut().pop();
        result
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

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "template: {}: {}", self.place, self.why)
    }
}
