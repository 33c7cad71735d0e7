//! The syntax tree. Words keep their quoting, because it determines which expansions apply.

use std::cell::OnceCell;
use std::rc::Rc;

/// A sequence of commands.
#[derive(Debug, Default)]
pub struct List {
    pub items: Vec<Item>,
}

/// Pipelines joined by `&&` and `||`, which can run in the background.
#[derive(Debug)]
pub struct Item {
    pub first: Pipeline,
    pub rest: Vec<(Link, Pipeline)>,
    pub background: bool,
    /// The source text, as `jobs` shows it.
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Link {
    And,
    Or,
}

#[derive(Debug, Clone)]
pub struct Pipeline {
    /// The beginning of the source text.
    pub text: Rc<str>,
    pub negated: bool,
    pub timed: Option<TimeFormat>,
    pub commands: Vec<Rc<Command>>,
}

/// The output format of `time`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimeFormat {
    Bash,
    Posix,
}

#[derive(Debug)]
pub struct Command {
    pub kind: Kind,
    pub redirects: Vec<Redirect>,
    pub line: u32,
}

#[derive(Debug)]
pub enum Kind {
    Simple(Simple),
    Subshell(List),
    Group(List),
    If {
        arms: Vec<(List, List)>,
        otherwise: Option<List>,
    },
    /// `words` is `None` for `for x do`, which iterates over the positional parameters.
    For {
        /// `for … in …` as written, for `set -x`.
        text: Rc<str>,
        name: String,
        words: Option<Vec<Word>>,
        body: List,
    },
    /// Like `For`, but the user picks the words.
    Select {
        name: String,
        words: Option<Vec<Word>>,
        body: List,
    },
    /// A command in the background, whose pipes are in the array with this name.
    Coproc {
        name: String,
        body: Rc<Command>,
    },
    /// The three expressions are arithmetic texts and can be empty.
    ForArith {
        init: Word,
        test: Word,
        step: Word,
        body: List,
    },
    While {
        until: bool,
        test: List,
        body: List,
    },
    Case {
        /// `case … in` as written.
        text: Rc<str>,
        subject: Word,
        arms: Vec<CaseArm>,
    },
    Function(Rc<Function>),
    Arith(Word),
    Cond(Cond),
}

#[derive(Debug, Default)]
pub struct Simple {
    pub assignments: Vec<Assignment>,
    pub words: Vec<Word>,
    /// The aliases from whose text it comes. They are not expanded again.
    pub aliases: Vec<String>,
}

#[derive(Debug)]
pub struct Function {
    pub name: String,
    pub body: Rc<Command>,
    /// The body as written.
    pub source: Rc<str>,
    /// The file that defined it.
    pub file: OnceCell<String>,
}

#[derive(Debug)]
pub struct CaseArm {
    pub patterns: Vec<Word>,
    pub body: List,
    pub end: CaseEnd,
}

/// What happens after the body of a matching `case` clause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CaseEnd {
    /// `;;`
    Break,
    /// `;&`: also run the next body.
    Fall,
    /// `;;&`: also test the next clauses.
    Resume,
}

#[derive(Debug, Clone)]
pub struct Assignment {
    pub name: String,
    pub index: Option<Word>,
    pub append: bool,
    pub value: AssignValue,
}

#[derive(Debug, Clone)]
pub enum AssignValue {
    Word(Word),
    /// Elements with their optional `[index]=`.
    Array(Vec<(Option<Word>, Word)>),
}

#[derive(Debug, Clone)]
pub struct Redirect {
    pub fd: u32,
    /// The variable that receives the descriptor, or contains the one to close: `{name}>`.
    pub variable: Option<String>,
    pub target: Target,
}

#[derive(Debug, Clone)]
pub enum Target {
    Read(Word),
    Write(Word),
    /// `>|`
    Clobber(Word),
    Append(Word),
    ReadWrite(Word),
    /// `>&` or `<&` with the descriptor, or `-` to close it.
    Dup(Word),
    /// `&>`, `>& file`
    Both(Word),
    /// `&>>`
    BothAppend(Word),
    HereString(Word),
    /// The body, which follows later, and the operator with the delimiter (`<<-'EOF'`).
    HereDoc(Rc<OnceCell<Word>>, String),
}

/// A word as written.
#[derive(Debug, Clone, Default)]
pub struct Word {
    pub parts: Vec<Part>,
}

#[derive(Debug, Clone)]
pub enum Part {
    /// Unquoted text, in which braces, tildes and glob characters are special.
    Text(String),
    /// Literal text.
    Quoted(String),
    /// Inside double quotes.
    Double(Vec<Part>),
    Param(Rc<Param>),
    Command(Rc<List>),
    Arith(Rc<Word>),
    /// `<( )` or `>( )`. The flag is true if the command's output is read.
    Process(Rc<List>, bool),
    /// An invalid `${…}`, which is an error when it is expanded.
    Bad(String),
    /// `( … )` after `name=` in the arguments of `declare` and similar builtins.
    Array(Rc<Vec<(Option<Word>, Word)>>),
}

#[derive(Debug)]
pub struct Param {
    pub name: String,
    pub index: Option<Index>,
    /// `${!name}`
    pub indirect: bool,
    pub op: ParamOp,
}

#[derive(Debug)]
pub enum Index {
    All,
    Star,
    At(Word),
}

#[derive(Debug)]
pub enum ParamOp {
    Plain,
    Length,
    /// `${!prefix*}`
    Names,
    /// `${!name[@]}`
    Keys,
    /// `-`. The flag of these four operators is true if empty counts as unset (`:-`).
    Default(Word, bool),
    Assign(Word, bool),
    Alternative(Word, bool),
    Error(Word, bool),
    TrimStart {
        pattern: Word,
        longest: bool,
    },
    TrimEnd {
        pattern: Word,
        longest: bool,
    },
    Replace {
        pattern: Word,
        with: Word,
        mode: ReplaceMode,
    },
    Slice {
        offset: Word,
        length: Option<Word>,
    },
    Case {
        upper: bool,
        all: bool,
        /// A pattern for the characters that change. Empty means all.
        only: Word,
    },
    /// `${x@Q}` and similar.
    Transform(char),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplaceMode {
    First,
    All,
    Start,
    End,
}

/// `[[ … ]]`
#[derive(Debug)]
pub enum Cond {
    Not(Box<Cond>),
    And(Box<Cond>, Box<Cond>),
    Or(Box<Cond>, Box<Cond>),
    Unary(String, Word),
    Binary(Word, String, Word),
    Word(Word),
}

impl Word {
    /// The text of a word without quoting or expansions, as needed for keywords and names.
    pub fn plain(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [Part::Text(text)] => Some(text),
            _ => None,
        }
    }

    /// A word that consists of one quoted string.
    pub fn quoted(text: impl Into<String>) -> Self {
        Self { parts: vec![Part::Quoted(text.into())] }
    }
}
