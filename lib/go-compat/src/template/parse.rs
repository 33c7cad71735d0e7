//! Parses Go templates.

use json::Value;

use super::{Node, Pipeline, Term};

/// The available functions.
pub const FUNCTIONS: [&str; 19] = [
    "len",
    "index",
    "print",
    "println",
    "printf",
    "eq",
    "ne",
    "lt",
    "le",
    "gt",
    "ge",
    "and",
    "or",
    "not",
    "base64decode",
    "exists",
    "slice",
    "html",
    "js",
];

/// An action, or the text outside of actions.
enum Piece {
    Text(String),
    Action(String),
}

/// Parses a template.
pub fn template(source: &str) -> Result<Vec<Node>, String> {
    let mut parser = Parser { pieces: pieces(source)?, at: 0 };
    let (nodes, end) = parser.nodes(0)?;
    match end {
        None => Ok(nodes),
        Some(word) => Err(format!("unexpected {{{{{word}}}}}")),
    }
}

fn pieces(source: &str) -> Result<Vec<Piece>, String> {
    let mut all = Vec::new();
    let mut rest = source;
    let mut trim = false;
    while let Some(open) = rest.find("{{") {
        let after = &rest[open + 2..];
        let close = closing(after).ok_or("unclosed action")?;
        let blank = char::is_whitespace;
        let (action, trims_before) = match after[..close].strip_prefix('-').filter(|rest| rest.starts_with(blank)) {
            Some(action) => (action, true),
            None => (&after[..close], false),
        };
        let (action, trims_after) = match action.strip_suffix('-').filter(|rest| rest.ends_with(blank)) {
            Some(action) => (action, true),
            None => (action, false),
        };
        let mut text = &rest[..open];
        if trim {
            text = text.trim_start();
        }
        if trims_before {
            text = text.trim_end();
        }
        all.push(Piece::Text(text.to_owned()));
        let action = action.trim();
        if !(action.starts_with("/*") && action.ends_with("*/")) {
            all.push(Piece::Action(action.to_owned()));
        }
        trim = trims_after;
        rest = &after[close + 2..];
    }
    all.push(Piece::Text(if trim { rest.trim_start() } else { rest }.to_owned()));
    Ok(all)
}

fn closing(text: &str) -> Option<usize> {
    // Quotes in a comment do not begin a string.
    if text.strip_prefix('-').unwrap_or(text).trim_start().starts_with("/*") {
        let end = text.find("*/")?;
        return text[end..].find("}}").map(|at| end + at);
    }
    let (mut quote, mut escaped) = (None, false);
    for (at, c) in text.char_indices() {
        match (quote, c) {
            _ if escaped => escaped = false,
            (Some('"'), '\\') => escaped = true,
            (Some(open), c) if open == c => quote = None,
            (None, '"' | '`') => quote = Some(c),
            (None, '}') if text[at..].starts_with("}}") => return Some(at),
            _ => {}
        }
    }
    None
}

/// The maximum nesting depth of blocks.
const DEEPEST: usize = 100;

struct Parser {
    pieces: Vec<Piece>,
    at: usize,
}

impl Parser {
    /// The nodes up to an `end` or `else`, and the text of that action.
    fn nodes(&mut self, depth: usize) -> Result<(Vec<Node>, Option<String>), String> {
        if depth > DEEPEST {
            return Err("blocks are nested too deeply".to_owned());
        }
        let mut all = Vec::new();
        while let Some(piece) = self.pieces.get_mut(self.at) {
            self.at += 1;
            let action = match piece {
                Piece::Text(text) => {
                    all.push(Node::Text(std::mem::take(text)));
                    continue;
                }
                Piece::Action(action) => std::mem::take(action),
            };
            // A blank after the keyword is optional: `{{range.items}}`.
            let (word, rest) = action.split_at(action.find(|c: char| !c.is_alphanumeric()).unwrap_or(action.len()));
            match word {
                "end" | "else" => return Ok((all, Some(action))),
                "if" | "with" | "range" => all.push(self.block(word, rest.trim(), depth)?),
                "define" | "block" => {
                    let name = self.name(rest)?;
                    let (_, end) = self.nodes(depth + 1)?;
                    if end.as_deref() != Some("end") {
                        return Err("unexpected EOF".to_owned());
                    }
                    if word == "block" {
                        all.push(Node::Template(name));
                    }
                }
                "template" => all.push(Node::Template(self.name(rest)?)),
                "break" if rest.is_empty() => all.push(Node::Break),
                "continue" if rest.is_empty() => all.push(Node::Continue),
                _ => all.push(self.statement(&action)?),
            }
        }
        Ok((all, None))
    }

    /// The quoted name of a template.
    fn name(&self, text: &str) -> Result<String, String> {
        let text = text.trim();
        let quoted = text.get(1..).and_then(|rest| rest.find('"')).map(|end| text.split_at(end + 2));
        let (name, _) = quoted.ok_or("missing name of a template")?;
        Ok(name.trim_matches('"').to_owned())
    }

    fn block(&mut self, word: &str, head: &str, depth: usize) -> Result<Node, String> {
        let (body, end) = self.nodes(depth + 1)?;
        let otherwise = match end.as_deref() {
            None => return Err("unexpected EOF".to_owned()),
            Some("end") => Vec::new(),
            Some("else") => match self.nodes(depth + 1)? {
                (nodes, Some(end)) if end == "end" => nodes,
                _ => return Err("unexpected EOF".to_owned()),
            },
            Some(chained) => {
                let rest = chained.trim_start_matches("else").trim();
                let (word, head) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
                vec![self.block(word, head.trim(), depth + 1)?]
            }
        };
        if word == "range" {
            let (names, over) = match head.split_once(":=") {
                Some((names, over)) if head.starts_with('$') => {
                    (names.split(',').map(|name| name.trim().to_owned()).collect(), over)
                }
                _ => (Vec::new(), head),
            };
            return Ok(Node::Range(names, self.pipeline(over)?, body, otherwise));
        }
        let node = |condition| match word {
            "if" => Node::If(condition, body, otherwise),
            _ => Node::With(condition, body, otherwise),
        };
        match head.split_once(":=").filter(|_| head.starts_with('$')) {
            // The variable only exists inside the block.
            Some((name, value)) => {
                let name = name.trim().to_owned();
                let itself = vec![vec![Term::Variable(name.clone(), Vec::new())]];
                let inner = vec![Node::Assign(name, self.pipeline(value)?, true), node(itself)];
                Ok(Node::If(vec![vec![Term::Literal(Value::Bool(true))]], inner, Vec::new()))
            }
            None => Ok(node(self.pipeline(head)?)),
        }
    }

    fn statement(&self, action: &str) -> Result<Node, String> {
        if action.starts_with('$') {
            for sign in [":=", "="] {
                if let Some((name, value)) = action.split_once(sign)
                    && name.trim().chars().skip(1).all(|c| c.is_alphanumeric() || c == '_')
                {
                    return Ok(Node::Assign(name.trim().to_owned(), self.pipeline(value)?, sign == ":="));
                }
            }
        }
        Ok(Node::Print(self.pipeline(action)?))
    }

    fn pipeline(&self, text: &str) -> Result<Pipeline, String> {
        let mut reader = Reader { chars: text.trim().chars().collect(), at: 0, depth: 0 };
        let found = reader.pipeline()?;
        match reader.at < reader.chars.len() {
            true => Err(format!("unexpected {:?} in command", reader.chars[reader.at])),
            false => Ok(found),
        }
    }
}

struct Reader {
    chars: Vec<char>,
    at: usize,
    depth: usize,
}

impl Reader {
    fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    fn blanks(&mut self) {
        while self.peek().is_some_and(char::is_whitespace) {
            self.at += 1;
        }
    }

    fn pipeline(&mut self) -> Result<Pipeline, String> {
        let mut commands = vec![Vec::new()];
        loop {
            self.blanks();
            match self.peek() {
                None | Some(')') => break,
                Some('|') => {
                    self.at += 1;
                    commands.push(Vec::new());
                }
                Some(_) => {
                    let term = self.term()?;
                    if let Some(command) = commands.last_mut() {
                        command.push(term);
                    }
                }
            }
        }
        match commands.iter().any(Vec::is_empty) {
            true => Err("missing value for command".to_owned()),
            false => Ok(commands),
        }
    }

    fn name(&mut self) -> String {
        let mut name = String::new();
        while let Some(c) = self.peek().filter(|c| c.is_alphanumeric() || *c == '_') {
            name.push(c);
            self.at += 1;
        }
        name
    }

    fn fields(&mut self) -> Vec<String> {
        let mut all = Vec::new();
        while self.peek() == Some('.') {
            self.at += 1;
            match self.name() {
                name if name.is_empty() => break,
                name => all.push(name),
            }
        }
        all
    }

    fn term(&mut self) -> Result<Term, String> {
        match self.peek() {
            Some('.') => Ok(Term::Field(self.fields())),
            Some('$') => {
                self.at += 1;
                let name = format!("${}", self.name());
                Ok(Term::Variable(name, self.fields()))
            }
            Some('(') => {
                self.at += 1;
                self.depth += 1;
                if self.depth > DEEPEST {
                    return Err("parentheses are nested too deeply".to_owned());
                }
                let inner = self.pipeline()?;
                self.depth -= 1;
                if self.peek() != Some(')') {
                    return Err("unclosed left paren".to_owned());
                }
                self.at += 1;
                Ok(Term::Group(inner, self.fields()))
            }
            Some(quote @ ('"' | '`')) => {
                let from = self.at;
                self.at += 1;
                let mut escaped = false;
                while let Some(c) = self.peek() {
                    self.at += 1;
                    match c {
                        _ if escaped => escaped = false,
                        '\\' if quote == '"' => escaped = true,
                        c if c == quote => {
                            let literal: String = self.chars[from..self.at].iter().collect();
                            let bytes = crate::unquote(&literal).ok_or("invalid syntax")?;
                            return Ok(Term::Literal(String::from_utf8_lossy(&bytes).into_owned().into()));
                        }
                        _ => {}
                    }
                }
                Err("unterminated quoted string".to_owned())
            }
            Some(c) if c.is_ascii_digit() || c == '-' => {
                let mut text = String::new();
                while let Some(c) = self.peek().filter(|c| c.is_ascii_digit() || matches!(c, '.' | '-' | 'e')) {
                    text.push(c);
                    self.at += 1;
                }
                json::from_str(&text).map(Term::Literal).map_err(|_| format!("bad number syntax: {text:?}"))
            }
            _ => match self.name().as_str() {
                "true" => Ok(Term::Literal(Value::Bool(true))),
                "false" => Ok(Term::Literal(Value::Bool(false))),
                "nil" => Ok(Term::Literal(Value::Null)),
                "" => Err(format!("unexpected {:?} in command", self.peek().unwrap_or(' '))),
                name if FUNCTIONS.contains(&name) => Ok(Term::Function(name.to_owned())),
                name => Err(format!("function {name:?} not defined")),
            },
        }
    }
}
