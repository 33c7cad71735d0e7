//! What the shell itself reads: operators, redirections, keywords and assignments (bash(1), "Shell Grammar").

use crate::Gloss;
use crate::command::{self, Argument};
use protocol::help::Role;
use shell::{Token, TokenKind};

pub fn explain(gloss: &mut Gloss, text: &str) {
    let tokens = shell::tokens(text);
    let ends_command = |token: &Token| match token.kind {
        TokenKind::Operator(operator) => !operator.contains(['<', '>']),
        _ => token.kind == TokenKind::Newline,
    };

    let mut rest = tokens.as_slice();
    while !rest.is_empty() && !gloss.is_full() {
        rest = match rest {
            [name, open, close, after @ ..]
                if open.kind == TokenKind::Operator("(") && close.kind == TokenKind::Operator(")") =>
            {
                gloss.functions.push(text[name.span.clone()].to_owned());
                gloss.add(&text[name.span.start..close.span.end], Role::Shell, "defines a function with this name");
                after
            }
            [first, after @ ..] if ends_command(first) => {
                match first.kind {
                    TokenKind::Operator(operator) => gloss.add(operator, Role::Shell, control_operator(operator)),
                    _ => gloss.starts_line = true,
                }
                after
            }
            _ => {
                let (own, after) = rest.split_at(rest.iter().position(ends_command).unwrap_or(rest.len()));
                simple_command(gloss, text, own);
                after
            }
        };
    }

    let unread = text[tokens.last().map_or(0, |last| last.span.end)..].trim();
    if unread.starts_with('#') {
        gloss.add(unread, Role::Shell, "a comment, which the shell ignores");
    } else if !unread.is_empty() {
        gloss.add(unread, Role::Unknown, "is unfinished: the shell waits for a closing quote, bracket or line");
    }
}

/// Explains the words of a command, and then its redirections.
fn simple_command(gloss: &mut Gloss, text: &str, tokens: &[Token]) {
    let mut arguments = Vec::new();
    let mut redirections = Vec::new();
    let mut descriptor = None;

    let mut tokens = tokens.iter();
    while let Some(token) = tokens.next() {
        match &token.kind {
            TokenKind::Word(value) => arguments.push(Argument::new(&text[token.span.clone()], value.as_deref())),
            TokenKind::Operator(operator) => {
                let start = descriptor.take().unwrap_or(token.span.start);
                let end = tokens.next().unwrap_or(token).span.end;
                let meaning = redirection(&text[start..token.span.start], operator, text[token.span.end..end].trim());
                redirections.push((&text[start..end], meaning));
            }
            TokenKind::Descriptor => descriptor = Some(token.span.start),
            TokenKind::Newline => {}
        }
    }

    statement(gloss, &arguments);
    redirections.into_iter().for_each(|(text, meaning)| gloss.add(text, Role::Shell, meaning));
}

/// Explains the keywords and assignments at the beginning of a command, and then the command.
pub fn statement(gloss: &mut Gloss, mut arguments: &[Argument]) {
    let has_program = arguments.iter().any(|word| keyword(word.text).is_none() && assigned_name(word).is_none());

    while let [first, rest @ ..] = arguments {
        if let Some(meaning) = keyword(first.text) {
            gloss.add(first.text, Role::Shell, meaning);
            if matches!(first.text, "for" | "case" | "[[") {
                return clause(gloss, first.text, rest);
            }
        } else if let Some(name) = assigned_name(first) {
            let scope = if has_program { " for this command only" } else { "" };
            first.explain(gloss, Role::Shell, &format!("sets the variable `{name}`{scope}"));
        } else {
            return command::explain(gloss, first, rest);
        }
        arguments = rest;
    }
}

/// The words after a keyword that are no command.
fn clause(gloss: &mut Gloss, keyword: &str, words: &[Argument]) {
    for (index, word) in words.iter().enumerate() {
        let (role, meaning) = match (keyword, index, word.text) {
            ("[[", _, "]]") => (Role::Shell, "ends the condition"),
            ("[[", ..) => (Role::Argument, "a part of the condition"),
            (_, 1, "in") => (Role::Shell, "begins the list"),
            ("for", 0, _) => (Role::Argument, "the variable that takes each value in turn"),
            ("for", ..) => (Role::Argument, "in the list of values"),
            (_, 0, _) => (Role::Argument, "the value to compare"),
            _ => (Role::Argument, "a pattern"),
        };
        word.explain(gloss, role, meaning);
    }
}

fn assigned_name<'a>(word: &Argument<'a>) -> Option<&'a str> {
    word.text.split_once('=').map(|(name, _)| name.trim_end_matches('+')).filter(|name| shell::is_name(name))
}

fn keyword(word: &str) -> Option<&'static str> {
    Some(match word {
        "for" => "repeats commands for each value of a list",
        "while" => "repeats as long as the next command succeeds",
        "until" => "repeats until the next command succeeds",
        "do" => "begins the commands to repeat",
        "done" => "ends the loop",
        "if" => "tests whether the next command succeeds",
        "then" => "begins what runs if it does",
        "elif" => "otherwise, tests the next command",
        "else" => "begins what runs otherwise",
        "fi" => "ends the `if`",
        "case" => "chooses commands by a pattern",
        "esac" => "ends the `case`",
        "[[" => "tests a condition",
        "{" => "begins a group of commands",
        "}" => "ends the group",
        "!" => "turns success into failure, and failure into success",
        "time" => "measures how long the command takes",
        _ => return None,
    })
}

fn control_operator(operator: &str) -> &'static str {
    match operator {
        "|" => "passes the output to the next command",
        "|&" => "passes output and errors to the next command",
        "&&" => "goes on only after a success",
        "||" => "goes on only after a failure",
        "&" => "runs the command in the background",
        ";" => "ends the command",
        "(" => "begins a group",
        ")" => "ends a group or a pattern",
        _ => "ends a branch of `case`",
    }
}

fn redirection(descriptor: &str, operator: &str, target: &str) -> String {
    let stream = |number: &str| match number {
        "" | "1" => "the output".to_owned(),
        "2" => "the errors".to_owned(),
        _ => format!("descriptor {number}"),
    };
    let source = if operator.starts_with('&') { "output and errors".to_owned() } else { stream(descriptor) };

    match operator {
        "<<" | "<<-" => format!("passes the next lines as input, up to `{}`", target.trim_matches(['\'', '"', '\\'])),
        "<<<" => "passes this text as input".to_owned(),
        "<" => "reads the input from this file".to_owned(),
        "<>" => "opens this file for reading and writing".to_owned(),
        "<&" | ">&" if target == "-" => "closes the descriptor".to_owned(),
        "<&" => "reads the input from this descriptor".to_owned(),
        ">&" if target.parse::<u32>().is_ok() => format!("sends {source} to the same place as {}", stream(target)),
        ">&" => redirection(descriptor, "&>", target),
        _ if target == "/dev/null" => format!("discards {source}"),
        ">>" | "&>>" => format!("appends {source} to this file"),
        _ => format!("writes {source} to this file, replacing its content"),
    }
}
