//! The lexer for SQL, and its expressions as far as tutorials use them.

use std::cmp::Ordering;

/// A token.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    /// A keyword or an identifier.
    Word(String),
    /// An identifier in backquotes, which is never a keyword.
    Name(String),
    Text(String),
    Number(String),
    Symbol(&'static str),
}

const SYMBOLS: [&str; 19] =
    ["<=", ">=", "<>", "!=", "@@", "@", "=", "<", ">", "(", ")", ",", ";", "*", "+", "-", "/", "%", "."];

/// Splits text into tokens with their offsets. Returns the rest of the text if a token is invalid.
pub(super) fn tokens(text: &str) -> Result<Vec<(Token, usize)>, &str> {
    let (mut found, mut at) = (Vec::new(), 0);
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        if first.is_whitespace() {
            at += first.len_utf8();
        } else if rest.starts_with("-- ") || first == '#' {
            at += rest.find('\n').unwrap_or(rest.len());
        } else if rest.starts_with("/*") {
            at += rest.find("*/").ok_or(rest)? + 2;
        } else if matches!(first, '\'' | '"' | '`') {
            let (content, length) = quoted(rest, first).ok_or(rest)?;
            found.push((if first == '`' { Token::Name(content) } else { Token::Text(content) }, at));
            at += length;
        } else if first.is_ascii_digit() {
            let length = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
            found.push((Token::Number(rest[..length].to_owned()), at));
            at += length;
        } else if first.is_alphabetic() || first == '_' {
            let length = rest.find(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | '$')).unwrap_or(rest.len());
            found.push((Token::Word(rest[..length].to_owned()), at));
            at += length;
        } else {
            let symbol = SYMBOLS.into_iter().find(|symbol| rest.starts_with(symbol)).ok_or(rest)?;
            found.push((Token::Symbol(symbol), at));
            at += symbol.len();
        }
    }
    Ok(found)
}

/// The content of a quoted string, and its length including the quotes. Quotes inside are doubled or escaped.
fn quoted(text: &str, quote: char) -> Option<(String, usize)> {
    let mut content = String::new();
    let mut rest = text.char_indices().skip(1).peekable();
    while let Some((at, c)) = rest.next() {
        match c {
            '\\' if quote != '`' => content.push(match rest.next()?.1 {
                'n' => '\n',
                't' => '\t',
                other => other,
            }),
            _ if c == quote => match rest.next_if(|(_, next)| *next == quote) {
                Some(_) => content.push(quote),
                None => return Some((content, at + c.len_utf8())),
            },
            _ => content.push(c),
        }
    }
    None
}

/// The value of a column or an expression.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) enum Value {
    #[default]
    Null,
    Number(f64),
    Text(String),
}

impl Value {
    pub(super) fn of(flag: bool) -> Self {
        Self::Number(f64::from(u8::from(flag)))
    }

    /// Converts the value to a number. A string is converted by its numeric prefix.
    pub(super) fn number(&self) -> f64 {
        match self {
            Self::Null => 0.0,
            Self::Number(number) => *number,
            Self::Text(text) => {
                let text = text.trim();
                let end = text.find(|c: char| !c.is_ascii_digit() && !matches!(c, '.' | '-')).unwrap_or(text.len());
                text[..end].parse().unwrap_or(0.0)
            }
        }
    }

    pub(super) fn is_true(&self) -> bool {
        self.number() != 0.0
    }

    /// Converts the value to text; `None` for NULL.
    pub(super) fn text(&self) -> Option<String> {
        match self {
            Self::Null => None,
            Self::Number(number) => Some(number.to_string()),
            Self::Text(text) => Some(text.clone()),
        }
    }

    /// Compares two values: strings without regard to case, and a string and a number as numbers. `None` if one is
    /// NULL.
    pub(super) fn compare(&self, other: &Self) -> Option<Ordering> {
        match (self, other) {
            (Self::Null, _) | (_, Self::Null) => None,
            (Self::Text(one), Self::Text(two)) => Some(one.to_lowercase().cmp(&two.to_lowercase())),
            (one, two) => one.number().partial_cmp(&two.number()),
        }
    }

    /// The sort order, in which NULL comes first.
    pub(super) fn order(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Null, Self::Null) => Ordering::Equal,
            (Self::Null, _) => Ordering::Less,
            (_, Self::Null) => Ordering::Greater,
            (Self::Text(one), Self::Text(two)) => one.to_lowercase().cmp(&two.to_lowercase()),
            (one, two) => one.number().total_cmp(&two.number()),
        }
    }
}

/// Whether text matches a pattern of `LIKE`.
pub(super) fn like(pattern: &str, text: &str) -> bool {
    let letters = |text: &str| text.to_lowercase().chars().collect::<Vec<char>>();
    let (pattern, text) = (letters(pattern), letters(text));
    let (mut at, mut place, mut last) = (0, 0, None);
    while place < text.len() {
        match pattern.get(at) {
            Some('%') => {
                at += 1;
                last = Some((at, place));
            }
            Some(letter) if *letter == '_' || *letter == text[place] => (at, place) = (at + 1, place + 1),
            // Lets the last `%` match one more character.
            _ => match &mut last {
                Some((after, start)) => {
                    *start += 1;
                    (at, place) = (*after, *start);
                }
                None => return false,
            },
        }
    }
    pattern[at..].iter().all(|letter| *letter == '%')
}

/// A parser for tokens.
#[derive(Clone)]
pub(super) struct Reader<'a> {
    pub(super) text: &'a str,
    pub(super) tokens: &'a [(Token, usize)],
    pub(super) at: usize,
    /// The nesting depth of the current expression.
    pub(super) depth: usize,
}

/// Resolves the names in an expression.
pub(super) trait NameResolver {
    /// The value of a column.
    fn column(&self, name: &str) -> Option<Value>;
    /// The value of a function, or of a system variable (`@@name`).
    fn call(&self, name: &str, arguments: &[Value]) -> Option<Value>;
    /// Counts steps of the evaluation.
    ///
    /// # Errors
    /// If the statement exceeds its maximum number of steps.
    fn spend(&self, steps: usize) -> Result<(), Fault>;
}

/// The reason why an expression has no value.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Fault {
    /// A syntax error at this offset.
    Syntax(usize),
    Column(String),
    Function(String),
    /// The expressions are nested too deeply.
    Depth,
    /// The evaluation takes too many steps.
    Time,
}

/// The maximum nesting depth of expressions.
const DEPTH: usize = 50;

type Evaluated = Result<Value, Fault>;

impl<'a> Reader<'a> {
    pub(super) fn peek(&self) -> Option<&'a Token> {
        self.tokens.get(self.at).map(|(token, _)| token)
    }

    pub(super) fn next(&mut self) -> Option<&'a Token> {
        let token = self.peek();
        self.at += 1;
        token
    }

    /// The offset of the next token.
    pub(super) fn place(&self) -> usize {
        self.tokens.get(self.at).map_or(self.text.len(), |(_, at)| *at)
    }

    pub(super) fn syntax<T>(&self) -> Result<T, Fault> {
        Err(Fault::Syntax(self.place()))
    }

    pub(super) fn is_word(&self, word: &str) -> bool {
        matches!(self.peek(), Some(Token::Word(next)) if next.eq_ignore_ascii_case(word))
    }

    /// Skips these words if all of them come next.
    pub(super) fn skip(&mut self, words: &str) -> bool {
        let start = self.at;
        for word in words.split(' ') {
            if !self.is_word(word) {
                self.at = start;
                return false;
            }
            self.at += 1;
        }
        true
    }

    pub(super) fn symbol(&mut self, symbol: &str) -> bool {
        let is_next = matches!(self.peek(), Some(Token::Symbol(next)) if *next == symbol);
        self.at += usize::from(is_next);
        is_next
    }

    /// Reads an identifier.
    pub(super) fn name(&mut self) -> Result<String, Fault> {
        match self.peek() {
            Some(Token::Word(name) | Token::Name(name)) => {
                self.at += 1;
                Ok(name.clone())
            }
            _ => self.syntax(),
        }
    }

    pub(super) fn expression(&mut self, names: &dyn NameResolver) -> Evaluated {
        if self.depth >= DEPTH {
            return Err(Fault::Depth);
        }
        self.depth += 1;
        let value = self.either(names);
        self.depth -= 1;
        value
    }

    fn either(&mut self, names: &dyn NameResolver) -> Evaluated {
        let mut value = self.both(names)?;
        while self.skip("or") {
            let other = self.both(names)?;
            value = Value::of(value.is_true() || other.is_true());
        }
        Ok(value)
    }

    fn both(&mut self, names: &dyn NameResolver) -> Evaluated {
        let mut value = self.negation(names)?;
        while self.skip("and") {
            let other = self.negation(names)?;
            value = Value::of(value.is_true() && other.is_true());
        }
        Ok(value)
    }

    fn negation(&mut self, names: &dyn NameResolver) -> Evaluated {
        let mut count = 0;
        while self.skip("not") {
            count += 1;
        }
        match self.comparison(names)? {
            value if count == 0 || value == Value::Null => Ok(value),
            value => Ok(Value::of(value.is_true() == (count % 2 == 0))),
        }
    }

    fn comparison(&mut self, names: &dyn NameResolver) -> Evaluated {
        let value = self.sum(names)?;
        if self.skip("is") {
            let wants_null = !self.skip("not");
            return if self.skip("null") { Ok(Value::of((value == Value::Null) == wants_null)) } else { self.syntax() };
        }
        let is_wanted = !self.skip("not");
        if self.skip("like") {
            let (Some(text), Some(pattern)) = (value.text(), self.sum(names)?.text()) else { return Ok(Value::Null) };
            names.spend(text.len().saturating_mul(pattern.len()))?;
            return Ok(Value::of(like(&pattern, &text) == is_wanted));
        }
        if self.skip("in") {
            let all = self.arguments(names)?;
            return Ok(Value::of(all.iter().any(|one| value.compare(one) == Some(Ordering::Equal)) == is_wanted));
        }
        if !is_wanted {
            return self.syntax();
        }
        for symbol in ["<=", ">=", "<>", "!=", "=", "<", ">"] {
            if self.symbol(symbol) {
                let other = self.sum(names)?;
                let fits = |order: Ordering| match symbol {
                    "=" => order.is_eq(),
                    "<" => order.is_lt(),
                    ">" => order.is_gt(),
                    "<=" => order.is_le(),
                    ">=" => order.is_ge(),
                    _ => order.is_ne(),
                };
                return Ok(value.compare(&other).map_or(Value::Null, |order| Value::of(fits(order))));
            }
        }
        Ok(value)
    }

    fn sum(&mut self, names: &dyn NameResolver) -> Evaluated {
        let mut value = self.product(names)?;
        loop {
            let sign = if self.symbol("+") {
                1.0
            } else if self.symbol("-") {
                -1.0
            } else {
                return Ok(value);
            };
            let other = self.product(names)?;
            value = Value::Number(value.number() + sign * other.number());
        }
    }

    fn product(&mut self, names: &dyn NameResolver) -> Evaluated {
        let mut value = self.single(names)?;
        while let Some(symbol) = ["*", "/", "%"].into_iter().find(|symbol| self.symbol(symbol)) {
            let (one, two) = (value.number(), self.single(names)?.number());
            value = match symbol {
                "*" => Value::Number(one * two),
                _ if two == 0.0 => Value::Null,
                "/" => Value::Number(one / two),
                _ => Value::Number(one % two),
            };
        }
        Ok(value)
    }

    fn arguments(&mut self, names: &dyn NameResolver) -> Result<Vec<Value>, Fault> {
        let mut all = Vec::new();
        if !self.symbol("(") {
            return self.syntax();
        }
        while !self.symbol(")") {
            if !all.is_empty() && !self.symbol(",") {
                return self.syntax();
            }
            all.push(self.expression(names)?);
        }
        Ok(all)
    }

    fn single(&mut self, names: &dyn NameResolver) -> Evaluated {
        if self.symbol("-") {
            let mut sign = -1.0;
            while self.symbol("-") {
                sign = -sign;
            }
            return Ok(Value::Number(sign * self.positive(names)?.number()));
        }
        self.positive(names)
    }

    fn positive(&mut self, names: &dyn NameResolver) -> Evaluated {
        names.spend(1)?;
        if self.symbol("(") {
            let value = self.expression(names)?;
            return if self.symbol(")") { Ok(value) } else { self.syntax() };
        }
        if self.symbol("@@") {
            let name = self.name()?;
            return names.call(&format!("@@{name}"), &[]).ok_or(Fault::Function(name));
        }
        let before = self.clone();
        match self.next() {
            Some(Token::Text(text)) => Ok(Value::Text(text.clone())),
            Some(Token::Number(number)) => Ok(Value::Number(number.parse().unwrap_or(0.0))),
            Some(Token::Word(word)) if word.eq_ignore_ascii_case("null") => Ok(Value::Null),
            Some(Token::Word(word)) if word.eq_ignore_ascii_case("true") => Ok(Value::of(true)),
            Some(Token::Word(word)) if word.eq_ignore_ascii_case("false") => Ok(Value::of(false)),
            Some(Token::Word(word)) if matches!(self.peek(), Some(Token::Symbol("("))) => {
                let arguments = self.arguments(names)?;
                names.call(&word.to_lowercase(), &arguments).ok_or_else(|| Fault::Function(word.clone()))
            }
            Some(Token::Word(word) | Token::Name(word)) => {
                // `table.column`
                let word = if self.symbol(".") { self.name()? } else { word.clone() };
                names.column(&word).ok_or(Fault::Column(word))
            }
            _ => before.syntax(),
        }
    }
}
