//! The parser for expressions.

use super::lexer::{Token, words};

/// An expression. Operators are function calls with the operator's name.
#[derive(Clone, Debug, PartialEq)]
pub enum Expr {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Double(f64),
    Text(String),
    /// A name and its byte offset.
    Name(String, usize),
    /// `a.b`, or `a.?b`, which is an empty optional value if the field is missing.
    Select(Box<Expr>, String, bool),
    /// `a[b]`, and `a[?b]`.
    Index(Box<Expr>, Box<Expr>, bool),
    /// `has(a.b)`
    Has(Box<Expr>, String),
    Call(Option<Box<Expr>>, String, Vec<Expr>),
    List(Vec<Expr>),
    Map(Vec<(Expr, Expr)>),
    /// `Object.spec{replicas: 1}`, with the byte offset of the type's name.
    Message(String, usize, Vec<(Expr, Expr)>),
    /// `[?a]`, `{?'b': a}`: an item that is left out if its optional value is empty.
    Maybe(Box<Expr>),
    /// `a.all(name, step)` and similar macros, which evaluate an expression for each item of a list or each key of a
    /// map.
    Each(Box<Expr>, &'static str, String, Vec<Expr>),
    Choice(Box<[Expr; 3]>),
}

/// Macros for lists, maps and optional values. Their first argument declares a variable.
const MACROS: [&str; 7] = ["all", "exists", "exists_one", "map", "filter", "optMap", "optFlatMap"];
/// The binary operators, those with the lowest precedence first.
const LEVELS: [&[&str]; 5] =
    [&["||"], &["&&"], &["==", "!=", "<=", ">=", "<", ">", "in"], &["+", "-"], &["*", "/", "%"]];
/// The tokens with which an expression can begin, as the real parser lists them in errors.
const STARTS: &str = "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, \
    IDENTIFIER}";
/// The maximum nesting depth of an expression.
const DEPTH: usize = 60;
/// The most operators and selections in an expression.
const LINKS: usize = 600;

/// An error in an expression, with its byte offset.
#[derive(Clone, Debug, PartialEq)]
pub struct Wrong {
    pub why: String,
    pub at: usize,
}

/// Parses an expression.
///
/// # Errors
/// A syntax error.
pub fn parse(text: &str) -> Result<Expr, Wrong> {
    let words = words(text).map_err(|(why, at)| Wrong { why, at })?;
    let mut parser = Parser { words, at: 0, depth: 0, links: 0 };
    let expr = parser.expression().and_then(|expr| match parser.peek() {
        Token::End => Ok(expr),
        other => Err(format!("Syntax error: mismatched input '{}' expecting <EOF>", other.show())),
    });
    expr.map_err(|why| Wrong { why, at: parser.place() })
}

struct Parser {
    words: Vec<(Token, usize)>,
    at: usize,
    depth: usize,
    links: usize,
}

impl Parser {
    fn peek(&self) -> &Token {
        self.words.get(self.at).map_or(&Token::End, |(token, _)| token)
    }

    /// The offset of the next token.
    fn place(&self) -> usize {
        self.words.get(self.at).or(self.words.last()).map_or(0, |(_, at)| *at)
    }

    fn next(&mut self) -> Token {
        let token = self.peek().clone();
        self.at += 1;
        token
    }

    fn takes(&mut self, sign: &str) -> bool {
        let is_it = matches!(self.peek(), Token::Sign(known) if *known == sign);
        self.at += usize::from(is_it);
        is_it
    }

    fn expect(&mut self, sign: &str) -> Result<(), String> {
        if self.takes(sign) {
            return Ok(());
        }
        Err(format!("Syntax error: mismatched input '{}' expecting '{sign}'", self.peek().show()))
    }

    fn expression(&mut self) -> Result<Expr, String> {
        self.depth += 1;
        if self.depth > DEPTH {
            return Err("expression nests too deeply".into());
        }
        let condition = self.binary(0)?;
        let expr = if self.takes("?") {
            let yes = self.binary(0)?;
            self.expect(":")?;
            Expr::Choice(Box::new([condition, yes, self.expression()?]))
        } else {
            condition
        };
        self.depth -= 1;
        Ok(expr)
    }

    /// Counts an operator or a selection. A chain of them is as deep as it is long.
    fn link(&mut self) -> Result<(), String> {
        self.links += 1;
        if self.links > LINKS { Err("expression has too many operations".into()) } else { Ok(()) }
    }

    fn binary(&mut self, level: usize) -> Result<Expr, String> {
        let Some(signs) = LEVELS.get(level) else { return self.unary() };
        let mut left = self.binary(level + 1)?;
        loop {
            let sign = match self.peek() {
                Token::Sign(sign) => signs.iter().find(|known| *known == sign),
                Token::Name(name) => signs.iter().find(|known| **known == "in" && name == "in"),
                _ => None,
            };
            let Some(sign) = sign else { return Ok(left) };
            self.at += 1;
            self.link()?;
            let right = self.binary(level + 1)?;
            left = Expr::Call(None, (*sign).to_owned(), vec![left, right]);
        }
    }

    fn unary(&mut self) -> Result<Expr, String> {
        let (mut negations, mut sign) = (0, "");
        for known in ["!", "-"] {
            while self.takes(known) {
                (negations, sign) = (negations + 1, known);
            }
            if negations > 0 {
                break;
            }
        }
        let expr = self.member()?;
        Ok(match expr {
            // The smallest integer has no positive counterpart.
            Expr::Int(number) if sign == "-" && negations % 2 == 1 => Expr::Int(number.wrapping_neg()),
            expr if negations % 2 == 0 => expr,
            expr => Expr::Call(None, sign.to_owned(), vec![expr]),
        })
    }

    fn member(&mut self) -> Result<Expr, String> {
        let mut expr = self.primary()?;
        loop {
            let optional = matches!(self.peek(), Token::Sign(".?" | "[?"));
            if matches!(self.peek(), Token::Sign("." | ".?" | "[" | "[?")) {
                self.link()?;
            }
            if self.takes(".") || self.takes(".?") {
                let Token::Name(name) = self.next() else {
                    self.at -= 1;
                    return Err(format!("Syntax error: no viable alternative at input '.{}'", self.peek().show()));
                };
                expr = match !optional && self.takes("(") {
                    true => self.method(expr, name)?,
                    false => Expr::Select(Box::new(expr), name, optional),
                };
            } else if self.takes("[") || self.takes("[?") {
                let index = self.expression()?;
                self.expect("]")?;
                expr = Expr::Index(Box::new(expr), Box::new(index), optional);
            } else if let Some((name, at)) = type_name(&expr)
                && self.takes("{")
            {
                expr = Expr::Message(name, at, self.entries(true)?);
            } else {
                return Ok(expr);
            }
        }
    }

    fn method(&mut self, target: Expr, name: String) -> Result<Expr, String> {
        let arguments = self.list(")")?;
        let Some(known) = MACROS.iter().find(|known| **known == name) else {
            return Ok(Expr::Call(Some(Box::new(target)), name, arguments));
        };
        let mut arguments = arguments.into_iter();
        let (variable, steps) = (arguments.next(), arguments.collect::<Vec<_>>());
        match variable {
            Some(Expr::Name(variable, _)) if steps.len() == 1 || (steps.len() == 2 && name == "map") => {
                Ok(Expr::Each(Box::new(target), known, variable, steps))
            }
            _ => Err(format!("argument must be a simple name: {name}")),
        }
    }

    /// Parses a comma-separated list up to the closing bracket.
    fn list(&mut self, end: &str) -> Result<Vec<Expr>, String> {
        let mut items = Vec::new();
        while !self.takes(end) {
            if !items.is_empty() {
                self.expect(",")?;
                if self.takes(end) {
                    break;
                }
            }
            items.push(self.expression()?);
        }
        Ok(items)
    }

    /// The items of a list. An item after a question mark is optional; the caller has already read the first one's.
    fn items(&mut self, mut is_optional: bool) -> Result<Vec<Expr>, String> {
        let mut items = Vec::new();
        while is_optional || !self.takes("]") {
            if !items.is_empty() {
                self.expect(",")?;
                if self.takes("]") {
                    break;
                }
            }
            is_optional |= self.takes("?");
            let item = self.expression()?;
            items.push(if is_optional { Expr::Maybe(Box::new(item)) } else { item });
            is_optional = false;
        }
        Ok(items)
    }

    /// The entries of a map, or the fields of a message, whose names are not expressions.
    fn entries(&mut self, of_message: bool) -> Result<Vec<(Expr, Expr)>, String> {
        let mut entries = Vec::new();
        while !self.takes("}") {
            if !entries.is_empty() {
                self.expect(",")?;
                if self.takes("}") {
                    break;
                }
            }
            let is_optional = self.takes("?");
            let key = match self.peek().clone() {
                Token::Name(name) if of_message => {
                    self.at += 1;
                    Expr::Text(name)
                }
                _ => self.expression()?,
            };
            self.expect(":")?;
            let value = self.expression()?;
            entries.push((key, if is_optional { Expr::Maybe(Box::new(value)) } else { value }));
        }
        Ok(entries)
    }

    fn primary(&mut self) -> Result<Expr, String> {
        let place = self.place();
        Ok(match self.next() {
            Token::Int(number) => Expr::Int(number),
            Token::Uint(number) => Expr::Uint(number),
            Token::Double(number) => Expr::Double(number),
            Token::Text(text) | Token::Bytes(text) => Expr::Text(text),
            Token::Name(name) => match name.as_str() {
                "null" => Expr::Null,
                "true" | "false" => Expr::Bool(name == "true"),
                _ if !self.takes("(") => Expr::Name(name, place),
                "has" => match <[Expr; 1]>::try_from(self.list(")")?) {
                    Ok([Expr::Select(of, field, _)]) => Expr::Has(of, field),
                    _ => return Err("invalid argument to has() macro".into()),
                },
                _ => Expr::Call(None, name, self.list(")")?),
            },
            Token::Sign("(") => {
                let expr = self.expression()?;
                self.expect(")")?;
                expr
            }
            Token::Sign(sign @ ("[" | "[?")) => Expr::List(self.items(sign == "[?")?),
            Token::Sign("{") => Expr::Map(self.entries(false)?),
            other => {
                self.at -= 1;
                return Err(format!("Syntax error: mismatched input '{}' expecting {STARTS}", other.show()));
            }
        })
    }
}

/// The type's name if the expression can be one (`Object.spec`), with its byte offset.
fn type_name(expr: &Expr) -> Option<(String, usize)> {
    match expr {
        Expr::Name(name, at) => Some((name.clone(), *at)),
        Expr::Select(of, name, false) => type_name(of).map(|(of, at)| (format!("{of}.{name}"), at)),
        _ => None,
    }
}
