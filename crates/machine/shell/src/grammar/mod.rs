//! The shell's grammar, which turns text into a syntax tree.
//!
//! In bash, the meaning of a character depends on the surrounding constructs, so there is no separate lexing pass. The
//! [`lexer`] reads the next token when the [`parser`] asks for it, and [`word`] parses the inside of words and calls
//! the parser again for `$( )`.

pub mod arith;
pub mod ast;
mod compound;
mod cond;
pub mod error;
mod lexer;
mod parser;
mod tokens;
mod word;

pub use cond::is_unary;
pub use error::{Awaits, ParseError};
pub use lexer::{is_name, is_name_char};
pub use parser::Parser;
pub use tokens::{Token, TokenKind, syntax_error, tokens};

/// Whether a script is complete, with no open quote, loop or here-document at its end. A script with another syntax
/// error is complete: running it reports the error.
pub fn is_complete(text: &str) -> bool {
    open_end(text).is_none()
}

/// The error at the end of a script that is not complete.
fn open_end(text: &str) -> Option<ParseError> {
    syntax_error(text).filter(|error| error.incomplete)
}

/// Joins lines until they are a complete command. A long command is parsed again only after a line that may end it.
#[derive(Default)]
pub struct Statement {
    text: String,
    awaits: Option<Awaits>,
}

impl Statement {
    /// Adds a line without its line break. Returns the command if that completes it.
    pub fn push(&mut self, line: &str) -> Option<String> {
        let is_continued = self.text.trim_end().ends_with(['|', '&', '\\']);
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        let is_first = self.text.is_empty();
        self.text.push_str(line);
        let closes = || ["}", ")", "]]", "fi", "done", "esac", "`", "<<"].iter().any(|end| line.contains(end));
        if !self.awaits.as_ref().map_or_else(|| is_first || is_continued || closes(), |awaited| awaited.is_in(line)) {
            return None;
        }
        match open_end(&self.text) {
            Some(error) => self.awaits = error.awaits,
            None => return self.take(),
        }
        None
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// Takes the lines so far, complete or not; `None` if there are none.
    pub fn take(&mut self) -> Option<String> {
        Some(std::mem::take(self).text).filter(|text| !text.is_empty())
    }
}
