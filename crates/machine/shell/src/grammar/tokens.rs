//! The tokens of a line with their positions, for code that points at words or replaces them.

use super::ast::Part;
use super::{ParseError, Parser, lexer};
use std::ops::Range;

/// A word or an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Its bytes in the text, including quotes.
    pub span: Range<usize>,
    pub kind: TokenKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// With its value without quotes; `None` if that depends on a variable or a command.
    Word(Option<String>),
    Operator(&'static str),
    /// The number before a redirection.
    Descriptor,
    /// A line break, with the here-documents after it.
    Newline,
}

/// The tokens of a text, up to a quote that is not closed.
pub fn tokens(text: &str) -> Vec<Token> {
    let offsets: Vec<usize> = text.char_indices().map(|(offset, _)| offset).collect();
    let offset = |position: usize| offsets.get(position).copied().unwrap_or(text.len());
    let mut parser = Parser::new(text, false);
    let mut found: Vec<Token> = Vec::new();

    loop {
        parser.skip_blanks();
        let start = offset(parser.pos);
        let kind = match parser.next() {
            Ok(lexer::Token::Word(word)) => {
                if let Some(TokenKind::Operator(operator @ ("<<" | "<<-"))) = found.last().map(|last| &last.kind) {
                    parser.announce_heredoc(&word, *operator == "<<-");
                }
                TokenKind::Word(literal(&word.parts))
            }
            Ok(lexer::Token::Op(operator)) => TokenKind::Operator(operator),
            Ok(lexer::Token::Number(_)) => TokenKind::Descriptor,
            Ok(lexer::Token::Newline) => TokenKind::Newline,
            Ok(lexer::Token::End) | Err(_) => return found,
        };

        let span = start..offset(parser.pos);
        if span.is_empty() {
            return found;
        }
        found.push(Token { span, kind });
    }
}

fn literal(parts: &[Part]) -> Option<String> {
    let value = |part: &Part| match part {
        Part::Text(text) | Part::Quoted(text) => Some(text.clone()),
        Part::Double(inner) => literal(inner),
        _ => None,
    };
    parts.iter().map(value).collect()
}

/// The first syntax error of a text, as an interactive shell sees it.
pub fn syntax_error(text: &str) -> Option<ParseError> {
    let mut parser = Parser::new(text, true);
    loop {
        match parser.next_command() {
            Ok(Some(_)) => {}
            Ok(None) => return None,
            Err(error) => return Some(error),
        }
    }
}
