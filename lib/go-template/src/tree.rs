//! Parsed templates (`text/template/parse/node.go`).

use std::ops::Range;
use std::rc::Rc;

use super::Function;
use super::value::Value;

/// A text with its name.
pub struct Source {
    pub name: String,
    pub text: String,
}

impl Source {
    /// The line and the column of a byte.
    pub fn position(&self, at: usize) -> (usize, usize) {
        let before = &self.text.as_bytes()[..at.min(self.text.len())];
        let line = 1 + before.iter().filter(|byte| **byte == b'\n').count();
        (line, before.iter().rev().take_while(|byte| **byte != b'\n').count())
    }
}

/// The part of the source that an error quotes, and the byte at which it points.
#[derive(Clone)]
pub struct Span {
    pub text: Range<usize>,
    pub at: usize,
}

/// A named template.
pub struct Tree {
    pub name: String,
    pub source: Rc<Source>,
    pub nodes: Vec<Node>,
}

impl Tree {
    /// Whether it has nothing but white space.
    pub fn is_empty(&self) -> bool {
        self.nodes.iter().all(|node| matches!(node, Node::Text(at) if self.source.text[at.clone()].trim().is_empty()))
    }
}

/// A part of a template.
pub enum Node {
    Text(Range<usize>),
    Action(Pipeline),
    If(Block),
    With(Block),
    Range(Block),
    Template(String, Pipeline),
    Break,
    Continue,
}

/// The parts of `if`, `with` and `range`.
pub struct Block {
    pub head: Pipeline,
    pub body: Vec<Node>,
    pub otherwise: Vec<Node>,
}

/// Commands, of which each passes its result as the last argument to the next one.
pub struct Pipeline {
    pub span: Span,
    /// The variables that get the result.
    pub variables: Vec<String>,
    /// Whether they exist already: `=` instead of `:=`.
    pub assigns: bool,
    pub commands: Vec<Command>,
}

/// An operand with its arguments.
pub struct Command {
    pub span: Span,
    pub first: Term,
    pub arguments: Vec<Term>,
}

/// An operand, and the fields that follow it.
pub struct Term {
    pub span: Span,
    pub base: Base,
    pub fields: Vec<String>,
}

/// What an operand begins with.
pub enum Base {
    Dot,
    Variable(String),
    Literal(Value),
    Function(Box<str>, &'static Function),
    Group(Pipeline),
}
