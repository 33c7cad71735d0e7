//! Parses templates (`text/template/parse`: lex.go, parse.go).

use std::rc::Rc;

use go_compat::quote;

use super::SyntaxError;
use super::function::Functions;
use super::tree::{Base, Block, Command, Node, Pipeline, Source, Span, Term, Tree};
use super::value::Value;

/// The deepest nesting of blocks and parentheses. Each `else if` is a level.
const DEEPEST: usize = 120;
const BLANKS: [char; 4] = [' ', '\t', '\r', '\n'];

/// The templates that a file defines, and the file itself as the last one.
///
/// # Errors
/// The first mistake.
pub fn file(source: &Rc<Source>, functions: &Functions) -> Result<Vec<Rc<Tree>>, SyntaxError> {
    let (text, variables) = (source.text.as_str(), vec!["$".to_owned()]);
    let mut parser = Parser { source, text, at: 0, functions, variables, depth: 0, loops: 0, trees: Vec::new() };
    let parsed = parser.nodes().and_then(|(nodes, end)| match end {
        End::File => Ok(nodes),
        End::Block => Err("unexpected {{end}}".to_owned()),
        End::Else => Err("unexpected {{else}}".to_owned()),
    });
    let nodes = parsed
        .map_err(|why| SyntaxError { place: format!("{}:{}", source.name, source.position(parser.at).0), why })?;
    parser.trees.push(Rc::new(Tree { name: source.name.clone(), source: source.clone(), nodes }));
    Ok(parser.trees)
}

/// What ends a list of nodes.
#[derive(PartialEq)]
enum End {
    File,
    Block,
    /// The rest of the action is not read yet.
    Else,
}

struct Parser<'a> {
    source: &'a Rc<Source>,
    text: &'a str,
    at: usize,
    functions: &'a Functions,
    /// The variables in scope.
    variables: Vec<String>,
    depth: usize,
    /// The number of enclosing ranges.
    loops: usize,
    trees: Vec<Rc<Tree>>,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn eat(&mut self, token: &str) -> bool {
        let is_next = self.rest().starts_with(token);
        self.at += if is_next { token.len() } else { 0 };
        is_next
    }

    fn take(&mut self, fits: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let taken = &rest[..rest.find(|c| !fits(c)).unwrap_or(rest.len())];
        self.at += taken.len();
        taken
    }

    fn blanks(&mut self) -> bool {
        !self.take(|c| BLANKS.contains(&c)).is_empty()
    }

    fn word(&mut self) -> &'a str {
        self.take(|c| c.is_alphanumeric() || c == '_')
    }

    /// A word that something other than a letter must end.
    fn name(&mut self) -> Result<&'a str, String> {
        let name = self.word();
        match self.rest().chars().next() {
            Some(c) if !BLANKS.contains(&c) && !".,|:()".contains(c) && !self.rest().starts_with("}}") => {
                Err(format!("bad character U+{:04X} '{c}'", u32::from(c)))
            }
            _ => Ok(name),
        }
    }

    fn is_closing(&self) -> bool {
        self.rest().starts_with("}}") || self.rest().starts_with("-}}") && self.text[..self.at].ends_with(BLANKS)
    }

    fn unexpected(&self, context: &str) -> String {
        match self.rest().chars().next() {
            None => "unclosed action".to_owned(),
            Some(_) if self.is_closing() => format!("unexpected \"}}}}\" in {context}"),
            Some(c) => format!("unexpected {} in {context}", quote(&c.to_string())),
        }
    }

    /// Reads the end of an action.
    fn close(&mut self, context: &str) -> Result<(), String> {
        self.blanks();
        if !self.is_closing() {
            return Err(self.unexpected(context));
        }
        if self.eat("-}}") {
            self.blanks();
        } else {
            self.eat("}}");
        }
        Ok(())
    }

    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Result<T, String>) -> Result<T, String> {
        self.depth += 1;
        let parsed = if self.depth > DEEPEST { Err("max expression depth exceeded".to_owned()) } else { parse(self) };
        self.depth -= 1;
        parsed
    }

    fn nodes(&mut self) -> Result<(Vec<Node>, End), String> {
        let mut all = Vec::new();
        loop {
            let rest = self.rest();
            let (text, action) = rest.split_at(rest.find("{{").unwrap_or(rest.len()));
            let trims = action.strip_prefix("{{-").is_some_and(|after| after.starts_with(BLANKS));
            let kept = if trims { text.trim_end_matches(BLANKS) } else { text };
            if !kept.is_empty() {
                all.push(Node::Text(self.at..self.at + kept.len()));
            }
            self.at += text.len();
            if action.is_empty() {
                return Ok((all, End::File));
            }
            self.at += if trims { 4 } else { 2 };
            if self.eat("/*") {
                self.comment()?;
                continue;
            }
            self.blanks();
            let start = self.at;
            match self.word() {
                "end" => return self.close("end").map(|()| (all, End::Block)),
                "else" => return Ok((all, End::Else)),
                word @ ("if" | "with" | "range") => all.push(self.nested(|parser| parser.block(word))?),
                "define" if self.depth == 0 => {
                    let name = self.quoted_name("define clause")?;
                    self.close("define clause")?;
                    self.definition(name, "define clause")?;
                }
                "define" => return Err("unexpected <define> in command".to_owned()),
                word @ ("template" | "block") => all.push(self.call(word)?),
                word @ ("break" | "continue") => {
                    self.close(word)?;
                    if self.loops == 0 {
                        return Err(format!("{{{{{word}}}}} outside {{{{range}}}}"));
                    }
                    all.push(if word == "break" { Node::Break } else { Node::Continue });
                }
                _ => {
                    self.at = start;
                    all.push(Node::Action(self.action("command")?));
                }
            }
        }
    }

    fn comment(&mut self) -> Result<(), String> {
        self.at += self.rest().find("*/").ok_or("unclosed comment")? + 2;
        let trims = self.rest().strip_prefix(BLANKS).is_some_and(|after| after.starts_with("-}}"));
        if !trims && !self.rest().starts_with("}}") {
            return Err("comment ends before closing delimiter".to_owned());
        }
        self.close("comment")
    }

    fn quoted_name(&mut self, context: &str) -> Result<String, String> {
        self.blanks();
        if !self.rest().starts_with(['"', '`']) {
            return Err(self.unexpected(context));
        }
        Ok(String::from_utf8_lossy(&self.string()?).into_owned())
    }

    /// The body of `define` or `block`.
    fn definition(&mut self, name: String, context: &str) -> Result<(), String> {
        let outer = (std::mem::replace(&mut self.variables, vec!["$".to_owned()]), std::mem::take(&mut self.loops));
        let nodes = match self.nested(Self::nodes)? {
            (nodes, End::Block) => nodes,
            (_, End::Else) => return Err(format!("unexpected {{{{else}}}} in {context}")),
            (_, End::File) => return Err("unexpected EOF".to_owned()),
        };
        (self.variables, self.loops) = outer;
        let tree = Tree { name, source: self.source.clone(), nodes };
        if !tree.is_empty() && self.trees.iter().any(|other| other.name == tree.name && !other.is_empty()) {
            return Err(format!("template: multiple definition of template {}", quote(&tree.name)));
        }
        self.trees.push(Rc::new(tree));
        Ok(())
    }

    /// `template` or `block`.
    fn call(&mut self, word: &str) -> Result<Node, String> {
        let context = format!("{word} clause");
        self.blanks();
        let start = self.at;
        let name = self.quoted_name(&context)?;
        let mut argument = self.pipeline(&context)?;
        argument.span = self.span(start);
        self.close(&context)?;
        if word == "block" {
            self.definition(name.clone(), &context)?;
        }
        Ok(Node::Template(name, argument))
    }

    fn block(&mut self, word: &str) -> Result<Node, String> {
        let known = self.variables.len();
        let head = self.action(word)?;
        let is_loop = usize::from(word == "range");
        self.loops += is_loop;
        let (body, end) = self.nodes()?;
        self.loops -= is_loop;
        let otherwise = match end {
            End::File => return Err("unexpected EOF".to_owned()),
            End::Block => Vec::new(),
            End::Else => self.otherwise(word)?,
        };
        self.variables.truncate(known);
        let block = Block { head, body, otherwise };
        Ok(match word {
            "if" => Node::If(block),
            "with" => Node::With(block),
            _ => Node::Range(block),
        })
    }

    fn otherwise(&mut self, of: &str) -> Result<Vec<Node>, String> {
        self.blanks();
        match self.word() {
            "" => self.close("else")?,
            word if word == of && of != "range" => return Ok(vec![self.nested(|parser| parser.block(of))?]),
            word => return Err(format!("unexpected <{word}> in input")),
        }
        match self.nodes()? {
            (nodes, End::Block) => Ok(nodes),
            (_, End::Else) => Err("expected end; found {{else}}".to_owned()),
            (_, End::File) => Err("unexpected EOF".to_owned()),
        }
    }

    fn span(&self, start: usize) -> Span {
        Span { text: start..self.at, at: start }
    }

    /// A pipeline up to the end of its action.
    fn action(&mut self, context: &str) -> Result<Pipeline, String> {
        let pipeline = self.pipeline(context)?;
        if self.rest().starts_with(')') {
            return Err("unexpected right paren".to_owned());
        }
        if pipeline.commands.is_empty() && self.is_closing() {
            return Err(format!("missing value for {context}"));
        }
        self.close(context).map(|()| pipeline)
    }

    /// The variables before `:=` or `=`, and whether it is the latter.
    fn declaration(&mut self, context: &str) -> Result<(Vec<String>, bool), String> {
        let (start, mut names) = (self.at, Vec::new());
        while self.eat("$") {
            names.push(format!("${}", self.name()?));
            self.blanks();
            let assigns = self.eat("=");
            if assigns || self.eat(":=") {
                self.variables.extend(names.iter().cloned());
                return Ok((names, assigns));
            }
            if !self.eat(",") {
                break;
            }
            if context != "range" || names.len() > 1 {
                return Err(format!("too many declarations in {context}"));
            }
            self.blanks();
        }
        self.at = start;
        Ok((Vec::new(), false))
    }

    fn pipeline(&mut self, context: &str) -> Result<Pipeline, String> {
        self.blanks();
        let start = self.at;
        let (variables, assigns) = self.declaration(context)?;
        let mut commands = Vec::new();
        loop {
            self.blanks();
            if self.is_closing() || self.rest().starts_with(')') {
                return Ok(Pipeline { span: self.span(start), variables, assigns, commands });
            }
            let command = self.command(context)?;
            let is_constant = matches!(command.first.base, Base::Literal(_) | Base::Dot);
            if !commands.is_empty() && is_constant && command.first.fields.is_empty() {
                return Err(format!("non executable command in pipeline stage {}", commands.len() + 1));
            }
            commands.push(command);
        }
    }

    fn command(&mut self, context: &str) -> Result<Command, String> {
        let start = self.at;
        let (first, mut arguments) = (self.term(context)?, Vec::new());
        loop {
            let span = self.span(start);
            let is_apart = self.blanks();
            if self.eat("|") || self.is_closing() || self.rest().starts_with(')') {
                return Ok(Command { span, first, arguments });
            }
            if !is_apart {
                return Err(self.unexpected("operand"));
            }
            arguments.push(self.term("operand")?);
        }
    }

    fn term(&mut self, context: &str) -> Result<Term, String> {
        let (start, mut fields) = (self.at, Vec::new());
        let is_digit = |c: char| c.is_ascii_digit();
        let base = match self.rest().chars().next() {
            Some('.') if !self.rest()[1..].starts_with(is_digit) => {
                self.at += 1;
                fields.extend(Some(self.name()?.to_owned()).filter(|name| !name.is_empty()));
                Base::Dot
            }
            Some('$') => {
                self.at += 1;
                let name = format!("${}", self.name()?);
                if !self.variables.contains(&name) {
                    return Err(format!("undefined variable {}", quote(&name)));
                }
                Base::Variable(name)
            }
            Some('(') => {
                self.at += 1;
                let inner = self.nested(|parser| parser.pipeline("parenthesized pipeline"))?;
                if !self.eat(")") {
                    return Err("unclosed left paren".to_owned());
                }
                if inner.commands.is_empty() {
                    return Err("missing value for parenthesized pipeline".to_owned());
                }
                Base::Group(inner)
            }
            Some('"' | '`') => Base::Literal(Value::string(&self.string()?)),
            Some('\'') => Base::Literal(self.character()?),
            Some('+' | '-' | '.' | '0'..='9') => Base::Literal(self.number()?),
            Some(c) if c.is_alphabetic() || c == '_' => match self.name()? {
                word @ ("true" | "false") => Base::Literal(Value::Bool(word == "true")),
                "nil" => Base::Literal(Value::Nil),
                word => match self.functions.get(word) {
                    Some(function) => Base::Function(word.into(), function),
                    None => return Err(format!("function {} not defined", quote(word))),
                },
            },
            _ => return Err(self.unexpected(context)),
        };
        // Errors in a chain point behind its first link.
        let (second, own) = (self.at, fields.len());
        while !matches!(base, Base::Literal(_)) && self.eat(".") {
            match self.name()? {
                "" => return Err("unexpected <.> in operand".to_owned()),
                name => fields.push(name.to_owned()),
            }
        }
        let span = Span { text: start..self.at, at: if fields.len() > own { second } else { start } };
        Ok(Term { span, base, fields })
    }

    /// The literal at this place, with its quotes.
    fn literal(&mut self, what: &str) -> Result<&'a str, String> {
        let (rest, mut is_escaped) = (self.rest(), false);
        let mark = rest.as_bytes()[0];
        for (at, byte) in rest.bytes().enumerate().skip(1) {
            if byte == b'\n' && mark != b'`' {
                break;
            }
            if byte == mark && !is_escaped {
                self.at += at + 1;
                return Ok(&rest[..=at]);
            }
            is_escaped = byte == b'\\' && mark != b'`' && !is_escaped;
        }
        Err(format!("unterminated {what}"))
    }

    fn string(&mut self) -> Result<Vec<u8>, String> {
        if self.rest().starts_with('`') {
            return Ok(self.literal("raw quoted string")?.trim_matches('`').replace('\r', "").into_bytes());
        }
        go_compat::unquote(self.literal("quoted string")?).ok_or_else(|| "invalid syntax".to_owned())
    }

    fn character(&mut self) -> Result<Value, String> {
        let literal = self.literal("character constant")?;
        let text = match &literal[1..literal.len() - 1] {
            "\"" => Some(b"\"".to_vec()),
            "\\'" => Some(b"'".to_vec()),
            inner => go_compat::unquote(&format!("\"{inner}\"")),
        };
        match String::from_utf8_lossy(&text.unwrap_or_default()).chars().collect::<Vec<_>>()[..] {
            [c] => Ok(Value::Int(u32::from(c).into())),
            _ => Err(format!("malformed character constant: {literal}")),
        }
    }

    fn number(&mut self) -> Result<Value, String> {
        let start = self.at;
        self.at += 1;
        while self.take(|c| c.is_alphanumeric() || matches!(c, '.' | '_')).ends_with(['e', 'E'])
            && (self.eat("-") || self.eat("+"))
        {}
        let text = &self.text[start..self.at];
        let float = || text.parse().ok().filter(|_| text.contains(['.', 'e', 'E'])).map(Value::Float);
        // `0x1p60` is a power of two.
        let binary = || {
            let (digits, exponent) = text.split_once(['p', 'P'])?;
            Some(Value::Float(go_compat::parse_int(digits, 0).ok()? as f64 * 2_f64.powi(exponent.parse().ok()?)))
        };
        let parsed = go_compat::parse_int(text, 0).ok().map(Value::Int).or_else(float).or_else(binary);
        parsed.ok_or_else(|| format!("bad number syntax: {}", quote(text)))
    }
}
