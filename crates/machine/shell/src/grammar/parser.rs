//! Parses lists, pipelines and simple commands.

use super::ast::{
    AssignValue, Assignment, Command, Item, Kind, Link, List, Part, Pipeline, Redirect, Simple, Target, TimeFormat,
    Word,
};
use super::error::ParseError;
use super::lexer::{Pending, Token, is_name};
use crate::limits::Limit;
use std::rc::Rc;

/// The maximum nesting depth of commands. Deeper ones are rejected, because they could overflow the stack.
const MAX_DEPTH: u32 = 40;

pub(super) type Parsed<T> = Result<T, ParseError>;

/// Parses one complete command at a time.
pub struct Parser {
    pub(super) chars: Rc<[char]>,
    pub(super) pos: usize,
    pub line: u32,
    pub(super) peeked: Option<Token>,
    /// Where the peeked token begins, including the blanks before it.
    pub(super) before: usize,
    pub(super) heredocs: Vec<Pending>,
    pub(super) depth: u32,
    /// Whether to wait for more input if a here-document has no end.
    pub(super) interactive: bool,
    /// Whether words can contain patterns like `@(a|b)` (`shopt -s extglob`).
    pub extended: bool,
    /// Whether words keep their source text instead of their parts, to print them.
    pub(super) verbatim: bool,
    /// Warnings that bash prints before it runs the text.
    pub warnings: Vec<String>,
    /// The aliases from which the text comes.
    aliases: Vec<String>,
}

impl Parser {
    pub fn new(text: &str, interactive: bool) -> Self {
        // A last line without a line break counts as a line, also in the line numbers of messages.
        let end = if text.ends_with('\n') { None } else { Some('\n') };
        Self::over(text.chars().chain(end).collect(), interactive)
    }

    /// A parser whose tree contains every word as it was written.
    pub fn verbatim(text: &str) -> Self {
        Self { extended: true, verbatim: true, ..Self::new(text, false) }
    }

    /// Parses the whole text of an alias, which is the last of `aliases`.
    pub fn alias(text: &str, aliases: Vec<String>, line: u32) -> Option<List> {
        let mut parser = Self { line, aliases, ..Self::new(text, false) };
        let list = parser.list_until(false, &[]).ok()?;
        matches!(parser.next(), Ok(Token::End)).then_some(list)
    }

    pub(super) fn over(chars: Rc<[char]>, interactive: bool) -> Self {
        Self {
            chars,
            pos: 0,
            line: 1,
            peeked: None,
            before: 0,
            heredocs: Vec::new(),
            depth: 0,
            interactive,
            extended: interactive,
            verbatim: false,
            warnings: Vec::new(),
            aliases: Vec::new(),
        }
    }

    /// Creates a parser for a part of this text.
    pub(super) fn nested(&self, text: &str) -> Parser {
        let Self { line, depth, extended, verbatim, .. } = *self;
        let aliases = self.aliases.clone();
        Parser { line, depth, extended, verbatim, aliases, ..Parser::over(text.chars().collect(), false) }
    }

    /// The text of a line, for error messages.
    pub fn line_text(&self, line: u32) -> String {
        let wanted = line.saturating_sub(1) as usize;
        self.chars.split(|c| *c == '\n').nth(wanted).map(|l| l.iter().collect()).unwrap_or_default()
    }

    /// Parses the next complete command, up to the end of its line. Returns `None` at the end of the text.
    ///
    /// # Errors
    /// A syntax error. Parsing cannot continue after it.
    pub fn next_command(&mut self) -> Parsed<Option<List>> {
        loop {
            match self.peek()? {
                Token::End => return Ok(None),
                Token::Newline => self.peeked = None,
                _ => break,
            }
        }
        let list = self.list_until(true, &[])?;
        match self.next()? {
            Token::Newline | Token::End => Ok(Some(list)),
            other => Err(self.unexpected(&other)),
        }
    }

    pub(super) fn enter(&mut self) -> Parsed<()> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            Limit::Nesting.report();
            return Err(ParseError::other("syntax error: commands are nested too deeply", self.line));
        }
        Ok(())
    }

    pub(super) fn unexpected(&self, token: &Token) -> ParseError {
        match token {
            Token::End => ParseError::end(self.line),
            Token::Newline => ParseError::unexpected("newline", self.line.saturating_sub(1).max(1)),
            Token::Op(op) => ParseError::unexpected(op, self.line),
            Token::Number(_) | Token::Word(_) => {
                let text: String = self.chars[self.before..self.pos.min(self.chars.len())].iter().collect();
                ParseError::unexpected(text.trim(), self.line)
            }
        }
    }

    /// Parses a list inside a compound command, up to one of the closing words or operators, which is not consumed.
    pub(super) fn list(&mut self, closers: &[&str]) -> Parsed<List> {
        self.enter()?;
        let list = self.list_until(false, closers)?;
        self.depth -= 1;
        if list.items.is_empty() {
            let token = self.next()?;
            return Err(self.unexpected(&token));
        }
        Ok(list)
    }

    fn closes(&mut self, closers: &[&str]) -> Parsed<bool> {
        Ok(match self.peek()? {
            Token::End => true,
            Token::Op(op) => {
                matches!(*op, ")" | ";;" | ";&" | ";;&") && (closers.contains(op) || closers.contains(&";;"))
            }
            Token::Word(word) => word.plain().is_some_and(|text| closers.contains(&text)),
            _ => false,
        })
    }

    pub(super) fn list_until(&mut self, one_line: bool, closers: &[&str]) -> Parsed<List> {
        let mut list = List::default();
        loop {
            if !one_line {
                self.skip_newlines()?;
            }
            if self.closes(closers)? || (one_line && matches!(self.peek()?, Token::Newline)) {
                return Ok(list);
            }
            self.peek()?;
            let start = self.before;
            let first = self.pipeline()?;
            let mut rest = Vec::new();
            loop {
                let link = if self.accept("&&")? {
                    Link::And
                } else if self.accept("||")? {
                    Link::Or
                } else {
                    break;
                };
                self.skip_newlines()?;
                rest.push((link, self.pipeline()?));
            }
            self.peek()?;
            let text = self.source(start);
            let background = self.accept("&")?;
            let separated = background || self.accept(";")?;
            list.items.push(Item { first, rest, background, text });
            if !separated {
                match self.peek()? {
                    Token::Newline if !one_line => {}
                    _ => return Ok(list),
                }
            }
        }
    }

    pub(super) fn skip_newlines(&mut self) -> Parsed<()> {
        while matches!(self.peek()?, Token::Newline) {
            self.peeked = None;
        }
        Ok(())
    }

    fn pipeline(&mut self) -> Parsed<Pipeline> {
        self.peek()?;
        let start = self.before;
        let mut pipeline = self.pipeline_parts()?;
        self.peek()?;
        pipeline.text = self.source(start).into();
        Ok(pipeline)
    }

    /// The beginning of the source text from here up to the next token.
    pub(super) fn source(&self, start: usize) -> String {
        self.chars[start..self.before.max(start)].iter().take(400).collect::<String>().trim().to_owned()
    }

    fn pipeline_parts(&mut self) -> Parsed<Pipeline> {
        let mut pipeline = Pipeline { text: "".into(), negated: false, timed: None, commands: Vec::new() };
        loop {
            if self.accept_keyword("!")? {
                pipeline.negated = !pipeline.negated;
            } else if pipeline.timed.is_none() && self.accept_keyword("time")? {
                pipeline.timed = Some(if self.accept_keyword("-p")? { TimeFormat::Posix } else { TimeFormat::Bash });
            } else {
                break;
            }
        }
        if (pipeline.timed.is_some() || pipeline.negated)
            && matches!(self.peek()?, Token::Newline | Token::End | Token::Op(";"))
        {
            return Ok(pipeline);
        }
        loop {
            let mut command = self.command()?;
            let both = self.accept("|&")?;
            if both {
                command.redirects.push(Redirect { fd: 2, variable: None, target: Target::Dup(Word::quoted("1")) });
            }
            pipeline.commands.push(Rc::new(command));
            if !both && !self.accept("|")? {
                return Ok(pipeline);
            }
            self.skip_newlines()?;
        }
    }

    pub(super) fn command(&mut self) -> Parsed<Command> {
        let token = self.peek()?;
        if let Token::End | Token::Newline = token {
            let token = self.next()?;
            return Err(self.unexpected(&token));
        }
        let line = self.line;
        if let Some(kind) = self.compound()? {
            let mut redirects = Vec::new();
            while let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
            }
            return Ok(Command { kind, redirects, line });
        }
        self.simple(line)
    }

    fn simple(&mut self, line: u32) -> Parsed<Command> {
        let mut simple = Simple { aliases: self.aliases.clone(), ..Simple::default() };
        let mut redirects = Vec::new();
        loop {
            if let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
                continue;
            }
            let variable = self.peek_plain()?.and_then(descriptor_variable).map(str::to_owned);
            if variable.is_some() && matches!(self.at(0), Some('<' | '>')) {
                self.peeked = None;
                if let Some(redirect) = self.redirect()? {
                    redirects.push(Redirect { variable, ..redirect });
                }
                continue;
            }
            let Token::Word(_) = self.peek()? else { break };
            let Token::Word(mut word) = self.next()? else { break };
            if simple.words.is_empty() {
                word = match self.assignment(word)? {
                    Ok(assignment) => {
                        simple.assignments.push(assignment);
                        continue;
                    }
                    Err(word) => word,
                };
                if simple.assignments.is_empty() && redirects.is_empty() && self.at_function_parens(&word) {
                    return self.function_body(word.plain().unwrap_or_default().to_owned(), line);
                }
            } else if self.at(0) == Some('(') && ends_with_equals(&word) && declares(&simple.words[0]) {
                let elements = self.array()?;
                word.parts.push(Part::Array(Rc::new(elements)));
            }
            simple.words.push(word);
        }
        if simple.words.is_empty() && simple.assignments.is_empty() && redirects.is_empty() {
            let token = self.next()?;
            return Err(self.unexpected(&token));
        }
        Ok(Command { kind: Kind::Simple(simple), redirects, line })
    }

    /// Whether the word is a valid function name and `()` follows it.
    fn at_function_parens(&mut self, word: &Word) -> bool {
        if word.plain().is_none_or(|name| name.contains(['=', '$'])) {
            return false;
        }
        let mut at = 0;
        while matches!(self.at(at), Some(' ' | '\t')) {
            at += 1;
        }
        if self.at(at) != Some('(') {
            return false;
        }
        at += 1;
        while matches!(self.at(at), Some(' ' | '\t')) {
            at += 1;
        }
        if self.at(at) != Some(')') {
            return false;
        }
        self.pos += at + 1;
        true
    }

    /// Parses `name=…`, `name+=…` or `name[i]=…` as an assignment. Other words are returned unchanged.
    fn assignment(&mut self, mut word: Word) -> Parsed<Result<Assignment, Word>> {
        let Some(Part::Text(first)) = word.parts.first() else { return Ok(Err(word)) };
        let Some((name, index, append, length)) = split_assignment(first) else {
            let Some((name, _)) = first.split_once('[').filter(|(name, _)| is_name(name)) else { return Ok(Err(word)) };
            let name = name.to_owned();
            return Ok(match take_index(&mut word, name.len() + 1) {
                Some((index, append)) => {
                    Ok(Assignment { name, index: Some(index), append, value: AssignValue::Word(word) })
                }
                None => Err(word),
            });
        };
        let index = match index {
            Some(text) => Some(self.nested(&text).here_text()?),
            None => None,
        };
        let rest = first[length..].to_owned();
        if rest.is_empty() && word.parts.len() == 1 && self.at(0) == Some('(') {
            let value = AssignValue::Array(self.array()?);
            return Ok(Ok(Assignment { name, index, append, value }));
        }
        if rest.is_empty() {
            word.parts.remove(0);
        } else {
            word.parts[0] = Part::Text(rest);
        }
        Ok(Ok(Assignment { name, index, append, value: AssignValue::Word(word) }))
    }

    /// Parses `( word … )`, with an optional `[index]=` before each word.
    fn array(&mut self) -> Parsed<Vec<(Option<Word>, Word)>> {
        self.enter()?;
        self.pos += 1;
        let mut elements = Vec::new();
        loop {
            match self.next()? {
                Token::Newline => {}
                Token::Op(")") => break,
                Token::Word(mut word) => {
                    let mut key = None;
                    if let Some(Part::Text(first)) = word.parts.first()
                        && first.starts_with('[')
                    {
                        if let Some(close) = first.find("]=") {
                            key = Some(self.nested(&first[1..close]).here_text()?);
                            word.parts[0] = Part::Text(first[close + 2..].to_owned());
                        } else {
                            key = take_index(&mut word, 1).map(|(index, _)| index);
                        }
                    }
                    elements.push((key, word));
                }
                other => return Err(self.unexpected(&other)),
            }
        }
        self.depth -= 1;
        Ok(elements)
    }

    pub(super) fn redirect(&mut self) -> Parsed<Option<Redirect>> {
        let mut fd = None;
        if let Token::Number(number) = self.peek()? {
            fd = Some(*number);
            self.peeked = None;
        }
        let Token::Op(operator) = self.peek()? else { return Ok(None) };
        let operator = *operator;
        if !matches!(operator, "<" | ">" | ">>" | "<<" | "<<-" | "<<<" | "<&" | ">&" | "<>" | ">|" | "&>" | "&>>") {
            return Ok(None);
        }
        self.peeked = None;
        // The quotes of a delimiter have a meaning.
        let verbatim = self.verbatim;
        self.verbatim &= !matches!(operator, "<<" | "<<-");
        let token = self.next()?;
        self.verbatim = verbatim;
        let Token::Word(word) = token else { return Err(self.unexpected(&token)) };
        let fd_or = |default| fd.unwrap_or(default);
        let (fd, target) = match operator {
            "<" => (fd_or(0), Target::Read(word)),
            ">" => (fd_or(1), Target::Write(word)),
            ">|" => (fd_or(1), Target::Clobber(word)),
            ">>" => (fd_or(1), Target::Append(word)),
            "<>" => (fd_or(0), Target::ReadWrite(word)),
            "<&" => (fd_or(0), Target::Dup(word)),
            ">&" if fd.is_none() && !is_descriptor(&word) => (1, Target::Both(word)),
            ">&" => (fd_or(1), Target::Dup(word)),
            "&>" => (1, Target::Both(word)),
            "&>>" => (1, Target::BothAppend(word)),
            "<<<" => (fd_or(0), Target::HereString(word)),
            _ => (fd_or(0), self.announce_heredoc(&word, operator == "<<-")),
        };
        Ok(Some(Redirect { fd, variable: None, target }))
    }
}

/// Whether the word after `>&` is a descriptor. If it contains expansions, their value decides.
fn is_descriptor(word: &Word) -> bool {
    match word.plain() {
        Some(text) => text == "-" || text.trim_end_matches('-').chars().all(|c| c.is_ascii_digit()),
        None => !matches!(word.parts.first(), Some(Part::Quoted(_) | Part::Text(_))),
    }
}

/// The name in `{name}` before a redirection.
fn descriptor_variable(word: &str) -> Option<&str> {
    let name = word.strip_prefix('{')?.strip_suffix('}')?;
    is_name(name.split('[').next()?).then_some(name)
}

fn declares(word: &Word) -> bool {
    matches!(word.plain(), Some("declare" | "typeset" | "local" | "export" | "readonly"))
}

fn ends_with_equals(word: &Word) -> bool {
    word.plain().is_some_and(|text| text.strip_suffix('=').is_some_and(|name| is_name(name.trim_end_matches('+'))))
}

/// Takes the index from `name[$i]=value`, in which it contains expansions or quotes, and leaves the value. The index
/// begins `start` bytes after the beginning of the word. Returns it, and whether `+=` follows.
fn take_index(word: &mut Word, start: usize) -> Option<(Word, bool)> {
    let end_in = |part: &Part| match part {
        Part::Text(text) => text.find("]=").or_else(|| text.find("]+=")),
        _ => None,
    };
    let (at, end) = word.parts.iter().enumerate().skip(1).find_map(|(at, part)| Some((at, end_in(part)?)))?;
    let value = word.parts.split_off(at);
    let mut index = std::mem::replace(&mut word.parts, value);
    if let (Some(Part::Text(first)), Some(Part::Text(last))) = (index.first_mut(), word.parts.first_mut()) {
        first.drain(..start);
        let append = last[end..].starts_with("]+");
        index.push(Part::Text(last[..end].to_owned()));
        last.drain(..end + 2 + usize::from(append));
        return Some((Word { parts: index }, append));
    }
    None
}

/// Splits the start of an assignment into the name, the index, whether it appends, and its length in bytes.
pub(crate) fn split_assignment(text: &str) -> Option<(String, Option<String>, bool, usize)> {
    let equals = text.find('=')?;
    let mut head = &text[..equals];
    let mut index = None;
    if let Some(open) = head.find('[') {
        // An index that contains `=`, as in `a[x==1]=2`, is rare and not supported.
        let close = head.trim_end_matches('+').strip_suffix(']')?.len();
        index = Some(head[open + 1..close].to_owned());
        let append = head.ends_with('+');
        let name = &head[..open];
        return is_name(name).then(|| (name.to_owned(), index, append, equals + 1));
    }
    let append = head.ends_with('+');
    if append {
        head = &head[..head.len() - 1];
    }
    is_name(head).then(|| (head.to_owned(), index, append, equals + 1))
}
