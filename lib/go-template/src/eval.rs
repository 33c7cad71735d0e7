//! Runs templates (`text/template/exec.go`).
//!
//! Go tells a nil in a map from no value at all: a field of the first is an error, and a field of the second, as in
//! `(.a).b`, is no value again. Here they are `Some(Value::Nil)` and `None`.

use go_compat::quote;

use super::format::shown;
use super::tree::{Base, Block, Command, Node, Pipeline, Span, Term, Tree};
use super::value::{Shape, Value};
use super::{Call, DEEPEST, Engine, Error, Function, ITEM, MissingKey};

/// What Go prints for nil.
pub const NO_VALUE: &str = "<no value>";
/// How many levels of nesting parentheses or the call of a template count as, for the stack that they take.
const CALL: usize = 4;

/// Appends the output of a template.
pub fn run(engine: &Engine, tree: &Tree, dot: &Value, out: &mut String) -> Result<(), Error> {
    let mut machine = Machine { engine, tree, variables: vec![("$", dot.clone())], out };
    machine.nested(CALL, |machine| machine.nodes(&tree.nodes, dot)).map(|_| ())
}

/// How a list of nodes has ended.
#[derive(PartialEq)]
enum Flow {
    Done,
    Break,
    Continue,
}

struct Machine<'a> {
    engine: &'a Engine<'a>,
    tree: &'a Tree,
    variables: Vec<(&'a str, Value)>,
    out: &'a mut String,
}

/// The result of the previous command of a pipeline, if there is one.
type Piped = Option<Option<Value>>;

impl<'a> Machine<'a> {
    fn place(&self, span: &Span) -> String {
        let (line, column) = self.tree.source.position(span.at);
        format!("{}:{line}:{column}", self.tree.source.name)
    }

    fn error(&self, span: &Span, why: impl AsRef<str>) -> Error {
        let (place, name, text) = (self.place(span), quote(&self.tree.name), &self.tree.source.text[span.text.clone()]);
        // Each level of an endless recursion would add to the message.
        let why = why.as_ref();
        let why = &why[why.ceil_char_boundary(why.len().saturating_sub(4_000))..];
        Error::Failed(format!("template: {place}: executing {name} at <{}>: {why}", text.trim_end()))
    }

    fn nested<T>(&mut self, levels: usize, inner: impl FnOnce(&mut Self) -> T) -> T {
        let depth = self.engine.depth.get();
        self.engine.depth.set(depth + levels);
        let result = inner(self);
        self.engine.depth.set(depth);
        result
    }

    fn write(&mut self, text: &str) -> Result<(), String> {
        self.engine.budget.allow(self.out.len() + text.len())?;
        self.engine.budget.spend(text.len() + 1)?;
        self.out.push_str(text);
        Ok(())
    }

    fn nodes(&mut self, nodes: &'a [Node], dot: &Value) -> Result<Flow, Error> {
        let tree = self.tree;
        for node in nodes {
            match node {
                Node::Text(at) => {
                    let written = self.write(&tree.source.text[at.clone()]);
                    written.map_err(|why| format!("template: {}: {why}", tree.source.name))?;
                }
                Node::Action(pipeline) => self.action(pipeline, dot)?,
                Node::Template(name, argument) => self.template(name, argument, dot)?,
                Node::Break => return Ok(Flow::Break),
                Node::Continue => return Ok(Flow::Continue),
                Node::If(block) | Node::With(block) | Node::Range(block) => {
                    let known = self.variables.len();
                    let flow = self.nested(1, |machine| machine.block(node, block, dot))?;
                    self.variables.truncate(known);
                    if flow != Flow::Done {
                        return Ok(flow);
                    }
                }
            }
        }
        Ok(Flow::Done)
    }

    fn action(&mut self, pipeline: &'a Pipeline, dot: &Value) -> Result<(), Error> {
        let written = match self.pipeline(pipeline, dot)? {
            _ if !pipeline.variables.is_empty() => Ok(()),
            None => self.write(NO_VALUE),
            Some(Value::Text(text)) => self.write(&text),
            Some(value) => self.engine.budget.walk(&value).and_then(|()| self.write(&shown(&value))),
        };
        written.map_err(|why| self.error(&pipeline.span, why))
    }

    fn template(&mut self, name: &str, argument: &'a Pipeline, dot: &Value) -> Result<(), Error> {
        let failed = |why: String| {
            let text = self.tree.source.text[argument.span.text.clone()].trim_end();
            let (place, own) = (self.place(&argument.span), quote(&self.tree.name));
            format!("template: {place}: executing {own} at <{{{{template {text}}}}}>: {why}")
        };
        let tree = self.engine.find(name).ok_or_else(|| failed(format!("template {} not defined", quote(name))))?;
        if self.engine.is_too_deep() {
            self.engine.budget.refuse("exceeded maximum template depth (100000)").map_err(failed)?;
        }
        let dot = self.pipeline(argument, dot)?.unwrap_or_default();
        run(self.engine, &tree, &dot, self.out)
    }

    fn block(&mut self, node: &Node, block: &'a Block, dot: &Value) -> Result<Flow, Error> {
        let value = self.pipeline(&block.head, dot)?.unwrap_or_default();
        match node {
            Node::Range(_) => self.range(block, &value, dot),
            _ if !value.is_true() => self.nodes(&block.otherwise, dot),
            Node::With(_) => self.nodes(&block.body, &value),
            _ => self.nodes(&block.body, dot),
        }
    }

    fn range(&mut self, block: &'a Block, over: &Value, dot: &Value) -> Result<Flow, Error> {
        let head = &block.head;
        let span = head.commands.last().map_or(&head.span, |command| &command.span);
        let pairs: Box<dyn Iterator<Item = (Value, Value)>> = match (over, over.dict()) {
            (Value::List(items, _), _) => Box::new((0..).map(Value::Int).zip(items.0.iter().cloned())),
            (_, Some(map)) => {
                self.engine.budget.spend(map.0.borrow().len()).map_err(|why| self.error(span, why))?;
                Box::new(map.entries().into_iter().map(|(key, value)| (Value::Text(key), value)))
            }
            (Value::Int(count) | Value::Int64(count), _) if head.variables.len() > 1 => {
                return Err(self.error(span, format!("can't use {count} to iterate over more than one variable")));
            }
            (Value::Int(count), _) => Box::new((0..*count).map(|at| (Value::Nil, Value::Int(at)))),
            (Value::Int64(count), _) => Box::new((0..*count).map(|at| (Value::Nil, Value::Int64(at)))),
            (Value::Nil, _) => Box::new(std::iter::empty()),
            _ => return Err(self.error(span, format!("range can't iterate over {}", shown(over)))),
        };
        let (known, mut is_empty) = (self.variables.len(), true);
        for (key, item) in pairs {
            is_empty = false;
            self.engine.budget.spend(ITEM).map_err(|why| self.error(span, why))?;
            for (name, value) in head.variables.iter().rev().zip([item.clone(), key]) {
                *self.variable(name, span)? = value;
            }
            let flow = self.nodes(&block.body, &item)?;
            self.variables.truncate(known);
            if flow == Flow::Break {
                break;
            }
        }
        if is_empty { self.nodes(&block.otherwise, dot) } else { Ok(Flow::Done) }
    }

    fn variable(&mut self, name: &str, span: &Span) -> Result<&mut Value, Error> {
        self.engine.budget.spend(self.variables.len() / 8).map_err(|why| self.error(span, why))?;
        match self.variables.iter().rposition(|(known, _)| *known == name) {
            Some(at) => Ok(&mut self.variables[at].1),
            None => Err(self.error(span, format!("undefined variable: {name}"))),
        }
    }

    fn pipeline(&mut self, pipeline: &'a Pipeline, dot: &Value) -> Result<Option<Value>, Error> {
        self.engine.budget.spend(ITEM).map_err(|why| self.error(&pipeline.span, why))?;
        let mut piped = None;
        for command in &pipeline.commands {
            piped = Some(self.command(command, dot, piped)?.filter(|value| !value.is_nil()));
        }
        let result = piped.flatten();
        for name in &pipeline.variables {
            let value = result.clone().unwrap_or_default();
            match pipeline.assigns {
                true => *self.variable(name, &pipeline.span)? = value,
                false => self.variables.push((name, value)),
            }
        }
        Ok(result)
    }

    fn command(&mut self, command: &'a Command, dot: &Value, piped: Piped) -> Result<Option<Value>, Error> {
        if matches!(command.first.base, Base::Literal(Value::Nil)) {
            return Err(self.error(&command.span, "nil is not a command"));
        }
        self.term(&command.first, &command.span, &command.arguments, dot, piped)
    }

    /// The value of an operand. `whole` is the command that it begins.
    fn term(
        &mut self,
        term: &'a Term,
        whole: &Span,
        arguments: &'a [Term],
        dot: &Value,
        piped: Piped,
    ) -> Result<Option<Value>, Error> {
        self.engine.budget.spend(ITEM / 4 + term.fields.len()).map_err(|why| self.error(&term.span, why))?;
        let has_arguments = !arguments.is_empty() || piped.is_some();
        let site = |name: &'a str, function, receiver| Site { name, function, receiver, own: &term.span, whole };
        let start = match &term.base {
            Base::Function(name, function) if term.fields.is_empty() => {
                return self.call(site(name, function, None), arguments, dot, piped);
            }
            _ if has_arguments && term.fields.is_empty() => {
                let text = &self.tree.source.text[term.span.text.clone()];
                return Err(self.error(&term.span, format!("can't give argument to non-function {text}")));
            }
            Base::Function(name, function) => self.call(site(name, function, None), &[], dot, None)?,
            Base::Dot => Some(dot.clone()),
            Base::Variable(name) => Some(self.variable(name, &term.span)?.clone()),
            Base::Literal(value) => Some(value.clone()),
            Base::Group(_) if self.engine.depth.get() >= DEEPEST + CALL => {
                return Err(self.error(&term.span, "the nesting is too deep"));
            }
            Base::Group(pipeline) => self.nested(CALL, |machine| machine.pipeline(pipeline, dot))?,
        };
        let mut found = start.filter(|value| !value.is_nil());
        for (at, name) in term.fields.iter().enumerate() {
            let is_last = at + 1 == term.fields.len();
            let here = match found {
                Some(here) => here,
                None if self.engine.missing_key != MissingKey::Error => return Ok(None),
                None => return Err(self.error(&term.span, format!("nil data; no entry for key {}", quote(name)))),
            };
            found = match here.method(name) {
                Some(method) if is_last => return self.call(site(name, method, Some(here)), arguments, dot, piped),
                Some(method) => self.call(site(name, method, Some(here)), &[], dot, None)?,
                None => self.field(&here, name, is_last && has_arguments).map_err(|why| self.error(&term.span, why))?,
            };
        }
        Ok(found)
    }

    fn field(&self, of: &Value, name: &str, has_arguments: bool) -> Result<Option<Value>, String> {
        let unknown = |type_name: &str| format!("can't evaluate field {name} in type {type_name}");
        match of {
            Value::Nil => Err(format!("nil pointer evaluating interface {{}}.{name}")),
            Value::Map(..) if has_arguments => Err(format!("{name} is not a method but has arguments")),
            Value::Map(map, Shape::Struct(_)) => map.get(name).map(Some).ok_or_else(|| unknown("interface {}")),
            Value::Map(map, shape) => match (map.get(name), self.engine.missing_key) {
                (None, MissingKey::Zero) => Ok(Some(if *shape == Shape::Texts { "".into() } else { Value::Nil })),
                (None, MissingKey::Error) => Err(format!("map has no entry for key {}", quote(name))),
                (found, _) => Ok(found),
            },
            Value::Opaque(_, own) => {
                (own.on_missing_method)(self.engine, own, name);
                Err(unknown(own.name))
            }
            _ => Err(unknown("interface {}")),
        }
    }

    fn call(&mut self, site: Site, terms: &'a [Term], dot: &Value, piped: Piped) -> Result<Option<Value>, Error> {
        let (name, function) = (site.name, site.function);
        function
            .check_count(name, terms.len() + usize::from(piped.is_some()))
            .map_err(|why| self.error(site.own, why))?;
        let mut arguments: Vec<Value> = site.receiver.into_iter().collect();
        let (mut last, mut lacks_value) = (site.own, matches!(piped, Some(None)));
        for (at, term) in terms.iter().enumerate() {
            last = &term.span;
            let value = self.term(term, last, &[], dot, None)?;
            lacks_value |= value.is_none();
            let literal = matches!(term.base, Base::Literal(_)).then(|| &self.tree.source.text[last.text.clone()]);
            let value = function.accept(at, value, literal).map_err(|why| self.error(last, why))?;
            // `and` and `or` stop at the first argument that decides.
            if name == "and" && !value.is_true() || name == "or" && value.is_true() {
                return Ok(Some(value));
            }
            arguments.push(value);
        }
        if let Some(value) = piped {
            arguments.push(function.accept(terms.len(), value, None).map_err(|why| self.error(last, why))?);
        }
        match function.call(&Call { engine: self.engine, name, arguments, lacks_value }) {
            Ok(value) => Ok(Some(value)),
            Err(Error::Failed(why)) => Err(self.error(site.whole, format!("error calling {name}: {why}"))),
            Err(Error::Refused(_, why)) => Err(Error::Refused(self.place(site.whole), why)),
        }
    }
}

/// A call of a function or a method in a template.
struct Site<'s> {
    name: &'s str,
    function: &'static Function,
    receiver: Option<Value>,
    /// The place of the name, and that of the command.
    own: &'s Span,
    whole: &'s Span,
}
