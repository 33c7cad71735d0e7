//! Parses `sed` scripts.

use crate::tools::lossless;
use crate::tools::regex::Regex;
use std::rc::Rc;

pub enum Address {
    Line(u64),
    Step(u64, u64),
    Last,
    Match(Rc<Regex>),
}

/// The lines to which a command applies.
pub struct Range {
    pub first: Option<Address>,
    pub second: Option<Second>,
    pub negated: bool,
}

pub enum Second {
    Address(Address),
    /// `addr,+N`
    Plus(u64),
}

pub struct Command {
    pub range: Range,
    pub action: Action,
}

pub enum Action {
    Substitute {
        regex: Rc<Regex>,
        with: Vec<Piece>,
        global: bool,
        nth: u64,
        print: bool,
        /// The file for changed lines (`w`).
        file: Option<String>,
    },
    Translate(Vec<(char, char)>),
    Print,
    PrintFirst,
    Delete,
    DeleteFirst,
    Next,
    AppendNext,
    Quit(i32, bool),
    Number,
    Append(String),
    /// A file to print after the line, with its content.
    Read(String, Vec<u8>),
    Insert(String),
    Change(String),
    Hold,
    HoldAppend,
    Get,
    GetAppend,
    Exchange,
    List,
    Label(String),
    Branch(String),
    BranchIf(String),
    /// `T`
    BranchUnless(String),
    /// `w`
    Write(String),
    /// `F`
    FileName,
    /// `z`
    Empty,
    /// `{`: the index of its `}`.
    Block(usize),
}

/// A part of a replacement.
pub enum Piece {
    Text(String),
    Group(usize),
    /// `\U`, `\L`, `\u`, `\l`, `\E`
    Case(char),
}

struct Reader {
    chars: Vec<char>,
    at: usize,
    extended: bool,
    last: Option<Rc<Regex>>,
}

pub fn parse(text: &str, extended: bool) -> Result<Vec<Command>, String> {
    let mut reader = Reader { chars: text.chars().collect(), at: 0, extended, last: None };
    let mut commands: Vec<Command> = Vec::new();
    let mut open = Vec::new();
    loop {
        reader.skip(" \t\n;");
        if reader.peek().is_none() {
            return if open.is_empty() { Ok(commands) } else { Err("char 0: unmatched `{'".to_owned()) };
        }
        if reader.peek() == Some('}') {
            reader.at += 1;
            let Some(start) = open.pop() else { return Err(reader.fail("unexpected `}'")) };
            let end = commands.len();
            if let Some(Command { action: Action::Block(target), .. }) = commands.get_mut(start) {
                *target = end;
            }
            continue;
        }
        let command = reader.command()?;
        if let Action::Block(_) = command.action {
            open.push(commands.len());
        }
        commands.push(command);
    }
}

impl Reader {
    fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.at += 1;
        Some(c)
    }

    fn skip(&mut self, set: &str) {
        while self.peek().is_some_and(|c| set.contains(c)) {
            self.at += 1;
        }
        if self.peek() == Some('#') && set.contains('\n') {
            while self.peek().is_some_and(|c| c != '\n') {
                self.at += 1;
            }
            self.skip(set);
        }
    }

    fn fail(&self, what: &str) -> String {
        format!("char {}: {what}", self.at)
    }

    fn number(&mut self) -> Option<u64> {
        let digits: String = self.chars[self.at..].iter().take_while(|c| c.is_ascii_digit()).collect();
        self.at += digits.len();
        digits.parse().ok()
    }

    fn regex(&mut self, text: &str, ignore_case: bool) -> Result<Rc<Regex>, String> {
        if text.is_empty() {
            return self.last.clone().ok_or_else(|| self.fail("no previous regular expression"));
        }
        let text = &with_bytes(text, b"\\");
        let compiled = if self.extended { Regex::extended(text, ignore_case) } else { Regex::basic(text, ignore_case) };
        let regex = Rc::new(compiled.map_err(|error| self.fail(&error))?);
        self.last = Some(regex.clone());
        Ok(regex)
    }

    fn address(&mut self) -> Result<Option<Address>, String> {
        Ok(match self.peek() {
            Some('$') => {
                self.at += 1;
                Some(Address::Last)
            }
            Some(c) if c.is_ascii_digit() => {
                let line = self.number().unwrap_or(0);
                if self.peek() == Some('~') {
                    self.at += 1;
                    return Ok(Some(Address::Step(line, self.number().unwrap_or(0))));
                }
                Some(Address::Line(line))
            }
            Some('/' | '\\') => {
                if self.next() == Some('\\') {
                    self.at += 1;
                }
                let delimiter = self.chars[self.at - 1];
                let Some(text) = self.until(delimiter, true) else {
                    return Err(self.fail("unterminated address regex"));
                };
                let ignore_case = self.peek() == Some('I');
                self.at += usize::from(ignore_case);
                Some(Address::Match(self.regex(&text, ignore_case)?))
            }
            _ => None,
        })
    }

    /// Reads text up to an unescaped delimiter, which is consumed.
    fn until(&mut self, delimiter: char, regex: bool) -> Option<String> {
        let mut text = String::new();
        let mut bracket = false;
        loop {
            match self.next()? {
                '\\' => match self.next()? {
                    'n' if regex && delimiter != 'n' => text.push('\n'),
                    c if c == delimiter => text.push(c),
                    c => text.extend(['\\', c]),
                },
                c if c == delimiter && !bracket => return Some(text),
                c => {
                    if regex && c == '[' {
                        bracket = true;
                    } else if c == ']' && !text.ends_with('[') && !text.ends_with("[^") {
                        bracket = false;
                    }
                    text.push(c);
                }
            }
        }
    }

    fn command(&mut self) -> Result<Command, String> {
        let first = self.address()?;
        let mut second = None;
        self.skip(" \t");
        if first.is_some() && self.peek() == Some(',') {
            self.at += 1;
            self.skip(" \t");
            second = if self.peek() == Some('+') {
                self.at += 1;
                Some(Second::Plus(self.number().unwrap_or(0)))
            } else {
                match self.address()? {
                    Some(address) => Some(Second::Address(address)),
                    None => return Err(self.fail("unexpected `,'")),
                }
            };
        }
        let ends_by_pattern = matches!(second, Some(Second::Address(Address::Match(_))));
        if matches!(first, Some(Address::Line(0))) && !ends_by_pattern {
            return Err(self.fail("invalid usage of line address 0"));
        }
        self.skip(" \t");
        let mut negated = false;
        while self.peek() == Some('!') {
            negated = true;
            self.at += 1;
            self.skip(" \t");
        }
        let range = Range { first, second, negated };
        let Some(letter) = self.next() else { return Err(self.fail("missing command")) };
        let action = self.action(letter)?;
        if !matches!(action, Action::Block(_)) {
            self.skip(" \t");
            match self.peek() {
                None | Some('\n' | ';' | '}' | '#') => {}
                Some(_) => {
                    self.at += 1;
                    return Err(self.fail(if letter == 's' {
                        "unknown option to `s'"
                    } else {
                        "extra characters after command"
                    }));
                }
            }
        }
        Ok(Command { range, action })
    }

    fn action(&mut self, letter: char) -> Result<Action, String> {
        Ok(match letter {
            '{' => Action::Block(0),
            's' => return self.substitute(),
            'y' => return self.translate(),
            'p' => Action::Print,
            'P' => Action::PrintFirst,
            'd' => Action::Delete,
            'D' => Action::DeleteFirst,
            'n' => Action::Next,
            'N' => Action::AppendNext,
            'q' | 'Q' => {
                self.skip(" \t");
                Action::Quit(self.number().unwrap_or(0) as i32, letter == 'q')
            }
            '=' => Action::Number,
            'a' => Action::Append(self.text()),
            'i' => Action::Insert(self.text()),
            'c' => Action::Change(self.text()),
            'h' => Action::Hold,
            'H' => Action::HoldAppend,
            'g' => Action::Get,
            'G' => Action::GetAppend,
            'x' => Action::Exchange,
            'l' => Action::List,
            ':' => Action::Label(self.label()),
            'b' => Action::Branch(self.label()),
            't' => Action::BranchIf(self.label()),
            'T' => Action::BranchUnless(self.label()),
            'F' => Action::FileName,
            'z' => Action::Empty,
            'w' => {
                let name = self.file_name();
                if name.is_empty() {
                    return Err(self.fail("missing filename in r/R/w/W commands"));
                }
                Action::Write(name)
            }
            'r' => Action::Read(self.file_name(), Vec::new()),
            'e' | 'R' | 'W' => {
                return Err(self.fail(&format!("the command `{letter}' is not known here")));
            }
            _ => return Err(self.fail(&format!("unknown command: `{letter}'"))),
        })
    }

    /// Reads a file name, which extends to the end of the line.
    fn file_name(&mut self) -> String {
        self.skip(" \t");
        let name: String = self.chars[self.at..].iter().take_while(|c| **c != '\n').collect();
        self.at += name.chars().count();
        name
    }

    fn label(&mut self) -> String {
        self.skip(" \t");
        let label: String = self.chars[self.at..].iter().take_while(|c| !"\n;}".contains(**c)).collect();
        self.at += label.chars().count();
        label.trim().to_owned()
    }

    /// Reads the text of `a`, `i` or `c`, in the one-line form or after a backslash and a newline. A backslash
    /// preserves the blanks after it.
    fn text(&mut self) -> String {
        self.skip(" \t");
        if self.peek() == Some('\\') {
            self.at += 1;
            if self.peek() == Some('\n') {
                self.at += 1;
            }
        }
        let mut text = String::new();
        while let Some(c) = self.peek() {
            self.at += 1;
            match c {
                '\n' => {
                    self.at -= 1;
                    break;
                }
                '\\' => text.extend(self.next().map(|c| match c {
                    'n' => '\n',
                    't' => '\t',
                    c => c,
                })),
                c => text.push(c),
            }
        }
        text
    }

    fn substitute(&mut self) -> Result<Action, String> {
        let Some(delimiter) = self.next().filter(|c| *c != '\n' && *c != '\\') else {
            return Err(self.fail("unterminated `s' command"));
        };
        let Some(pattern) = self.until(delimiter, true) else { return Err(self.fail("unterminated `s' command")) };
        let Some(with) = self.until(delimiter, false) else { return Err(self.fail("unterminated `s' command")) };
        let (mut global, mut nth, mut print, mut ignore_case) = (false, 1, false, false);
        let mut file = None;
        loop {
            match self.peek() {
                Some('g') => global = true,
                Some('p') => print = true,
                Some('i' | 'I') => ignore_case = true,
                Some('m' | 'M') => {}
                Some('w') => {
                    self.at += 1;
                    file = Some(self.file_name());
                    break;
                }
                Some(c) if c.is_ascii_digit() => {
                    nth = self.number().unwrap_or(1);
                    if nth == 0 {
                        return Err(self.fail("number option to `s' command may not be zero"));
                    }
                    continue;
                }
                _ => break,
            }
            self.at += 1;
        }
        let regex = self.regex(&pattern, ignore_case)?;
        let with = replacement(&with);
        let groups = regex.group_names().len();
        let missing = with.iter().find_map(|piece| match piece {
            Piece::Group(number) if *number >= groups => Some(*number),
            _ => None,
        });
        if let Some(number) = missing {
            return Err(self.fail(&format!("invalid reference \\{number} on `s' command's RHS")));
        }
        Ok(Action::Substitute { regex, with, global, nth, print, file })
    }

    fn translate(&mut self) -> Result<Action, String> {
        let delimiter = self.next().unwrap_or('/');
        let (Some(from), Some(to)) = (self.until(delimiter, false), self.until(delimiter, false)) else {
            return Err(self.fail("unterminated `y' command"));
        };
        let read = |text: &str| text.replace("\\n", "\n").replace("\\t", "\t").replace("\\\\", "\\");
        let (from, to): (Vec<char>, Vec<char>) = (read(&from).chars().collect(), read(&to).chars().collect());
        if from.len() != to.len() {
            return Err(self.fail("strings for `y' command are different lengths"));
        }
        Ok(Action::Translate(from.into_iter().zip(to).collect()))
    }
}

/// Replaces `\xHH` and `\r` with their bytes. Those in `special` get a backslash.
fn with_bytes(text: &str, special: &[u8]) -> String {
    let mut bytes = Vec::new();
    let mut rest = text;
    while let Some((before, escape)) = rest.split_once('\\') {
        bytes.extend(lossless::encode(before));
        let (kind, after) = escape.split_at(escape.chars().next().map_or(0, char::len_utf8));
        let digits = after.bytes().take(2).take_while(u8::is_ascii_hexdigit).count();
        rest = after;

        match (kind, u8::from_str_radix(&after[..digits], 16)) {
            ("x", Ok(byte)) => {
                if special.contains(&byte) {
                    bytes.push(b'\\');
                }
                bytes.push(byte);
                rest = &after[digits..];
            }
            ("r", _) => bytes.push(b'\r'),
            _ => bytes.extend(lossless::encode(format!("\\{kind}"))),
        }
    }
    bytes.extend(lossless::encode(rest));
    lossless::decode(&bytes)
}

fn replacement(text: &str) -> Vec<Piece> {
    let text = with_bytes(text, b"\\&");
    let mut pieces = Vec::new();
    let mut literal = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        let piece = match c {
            '&' => Piece::Group(0),
            '\\' => match chars.next() {
                Some(c @ '0'..='9') => Piece::Group(c as usize - '0' as usize),
                Some(c @ ('U' | 'L' | 'u' | 'l' | 'E')) => Piece::Case(c),
                Some('n') => {
                    literal.push('\n');
                    continue;
                }
                Some('t') => {
                    literal.push('\t');
                    continue;
                }
                Some(c) => {
                    literal.push(c);
                    continue;
                }
                None => {
                    literal.push('\\');
                    continue;
                }
            },
            c => {
                literal.push(c);
                continue;
            }
        };
        if !literal.is_empty() {
            pieces.push(Piece::Text(std::mem::take(&mut literal)));
        }
        pieces.push(piece);
    }
    if !literal.is_empty() {
        pieces.push(Piece::Text(literal));
    }
    pieces
}
