//! Syntax errors.

/// A syntax error, or incomplete input.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParseError {
    /// The message after `bash: `.
    pub message: String,
    pub line: u32,
    /// Whether more input could complete the command.
    pub incomplete: bool,
    /// What the input must contain before it is worth parsing again. This avoids parsing a long here-document after
    /// each line.
    pub awaits: Option<Awaits>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Awaits {
    /// A line that equals this delimiter. If the flag is set, leading tabs are ignored.
    Delimiter(String, bool),
    /// A line that contains this character.
    Char(char),
}

impl Awaits {
    /// Whether a line has what is missing.
    pub fn is_in(&self, line: &str) -> bool {
        match self {
            Self::Char(c) => line.contains(*c),
            Self::Delimiter(delimiter, strip) => {
                let line = line.trim_end_matches('\n');
                (if *strip { line.trim_start_matches('\t') } else { line }) == delimiter
            }
        }
    }
}

impl ParseError {
    pub fn unexpected(token: &str, line: u32) -> Self {
        let message = format!("syntax error near unexpected token `{token}'");
        Self { message, line, incomplete: false, awaits: None }
    }

    pub fn end(line: u32) -> Self {
        Self { message: "syntax error: unexpected end of file".to_owned(), line, incomplete: true, awaits: None }
    }

    pub fn unmatched(quote: char, line: u32) -> Self {
        Self {
            message: format!("unexpected EOF while looking for matching `{quote}'"),
            line,
            incomplete: true,
            awaits: (quote != '}' && quote != ')').then_some(Awaits::Char(quote)),
        }
    }

    pub fn other(message: impl Into<String>, line: u32) -> Self {
        Self { message: message.into(), line, incomplete: false, awaits: None }
    }
}
