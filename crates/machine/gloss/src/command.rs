//! A program with its subcommands, flags and operands.

use crate::operands::Operands;
use crate::{Gloss, manual, script};
use program::{Declaration, DeclaredFlag};
use protocol::help::Role;
use std::task::Poll;

/// A word of a command.
#[derive(Clone, Copy)]
pub struct Argument<'a> {
    /// As typed.
    pub text: &'a str,
    /// Without quotes; as typed if it is expanded.
    pub value: &'a str,
    /// Whether the shell replaces a part of it.
    pub is_expanded: bool,
}

impl<'a> Argument<'a> {
    pub fn new(text: &'a str, literal: Option<&'a str>) -> Self {
        Self { text, value: literal.unwrap_or(text), is_expanded: literal.is_none() }
    }

    /// Adds it with a meaning, and with what the shell does to it first.
    pub fn explain(&self, gloss: &mut Gloss, role: Role, meaning: &str) {
        if let Some((opening, inner, closing)) = self.substitution() {
            gloss.add(opening, role, format!("{meaning}, from the output of:"));
            gloss.nested(&|gloss| script::explain(gloss, inner));
            return gloss.add(closing, Role::Shell, "ends the inner command");
        }

        let note = match self.is_expanded {
            true if self.text.contains('$') => "; the shell first fills in what follows `$`",
            false if self.value.contains(' ') && self.text.ends_with(['\'', '"']) => "; the quotes keep it one word",
            _ => "",
        };
        gloss.add(self.text, role, format!("{meaning}{note}"));
    }

    /// The text around and inside of `$( )`, if the word ends with its only one.
    fn substitution(&self) -> Option<(&'a str, &'a str, &'a str)> {
        let start = self.text.find("$(").filter(|_| self.is_expanded)? + 2;
        let end = self.text.trim_end_matches('"').strip_suffix(')')?.len();
        let inner = self.text.get(start..end).filter(|inner| !inner.starts_with('(') && !inner.contains("$("))?;
        Some((&self.text[..start], inner, &self.text[end..]))
    }
}

pub fn explain(gloss: &mut Gloss, program: &Argument, arguments: &[Argument]) {
    let name = shell::path::file_name(program.value);
    let is_function = gloss.functions.iter().any(|function| function == program.value);

    let Some(declaration) = declaration(gloss, name, arguments).filter(|_| !is_function) else {
        match is_function {
            true => program.explain(gloss, Role::Program, "runs the function from above"),
            false if program.is_expanded => program.explain(gloss, Role::Program, "the command to run"),
            false if program.value.contains('/') => program.explain(gloss, Role::Program, "runs this file"),
            false => program.explain(gloss, Role::Unknown, "Kubarium has no description of this command"),
        }
        return arguments.iter().for_each(|argument| argument.explain(gloss, Role::Argument, "an argument"));
    };

    let mut summaries = declaration.summaries.iter().map(|summary| phrase(summary));
    summaries.next().iter().for_each(|summary| program.explain(gloss, Role::Program, summary));

    let mut operands = Operands::new(declaration.usage);
    arguments.iter().for_each(|argument| operands.note_flag(argument.value));

    let mut lacks_subcommand = declaration.needs_subcommand;
    let mut reads_flags = true;
    let mut rest = arguments;

    while let [word, after @ ..] = rest
        && !gloss.is_full()
    {
        let is_flag = reads_flags && word.value.len() > 1 && word.value.starts_with('-');

        if is_flag && word.value == "--" {
            gloss.add(word.text, Role::Flag, format!("ends the flags of `{name}`"));
            reads_flags = false;
            operands.skip_to_command();
        } else if is_flag {
            rest = flag(gloss, &declaration.flags, word, after);
            continue;
        } else if let Some(summary) = summaries.next() {
            word.explain(gloss, Role::Subcommand, &summary);
        } else if std::mem::take(&mut lacks_subcommand) {
            word.explain(gloss, Role::Unknown, "an unknown subcommand; --help lists the known ones");
        } else if operands.is_at_command() && !word.value.starts_with('-') {
            return gloss.nested(&|gloss| inner_command(gloss, rest));
        } else {
            let meaning = operands.describe(gloss, word);
            word.explain(gloss, Role::Argument, &meaning);
        }
        rest = after;
    }
}

fn declaration(gloss: &mut Gloss, name: &str, arguments: &[Argument]) -> Option<Declaration> {
    let values: Vec<String> = arguments.iter().map(|argument| argument.value.to_owned()).collect();
    let is_alias = name == "k";

    match (gloss.tools)(if is_alias { "kubectl" } else { name }, &values) {
        Some(Poll::Ready(mut declaration)) => {
            if is_alias {
                declaration.summaries[0] = "the usual alias for `kubectl`";
            }
            Some(declaration)
        }
        None => manual::find(name, &values),
        Some(Poll::Pending) => {
            gloss.is_loading = true;
            None
        }
    }
}

/// The command that another one runs, as separate words or as a script in quotes.
fn inner_command(gloss: &mut Gloss, words: &[Argument]) {
    match words {
        [word] if word.text.starts_with(['\'', '"']) && !word.is_expanded => {
            let quote = &word.text[..1];
            gloss.add(quote, Role::Shell, "begins the commands to run");
            script::explain(gloss, word.value);
            gloss.add(quote, Role::Shell, "ends them");
        }
        _ => script::statement(gloss, words),
    }
}

/// Explains a flag with its value, and returns the words after them.
fn flag<'a, 'b>(
    gloss: &mut Gloss,
    flags: &[DeclaredFlag],
    word: &Argument,
    after: &'a [Argument<'b>],
) -> &'a [Argument<'b>] {
    let Some((given, has_value)) = read_flags(flags, word.value) else {
        word.explain(gloss, Role::Unknown, "Kubarium has no description of such a flag for this command");
        return after;
    };

    let describe =
        |flag: &&DeclaredFlag| match flag.names.last().filter(|name| !word.value.starts_with(*name) || given.len() > 1)
        {
            Some(name) => format!("`{name}`: {}", phrase(flag.summary)),
            None => phrase(flag.summary),
        };
    let mut meaning = given.iter().map(describe).collect::<Vec<_>>().join("; ");
    let takes_value = given.last().is_some_and(|flag| flag.takes_value);

    match after {
        [value, rest @ ..] if takes_value && !has_value => {
            Argument { text: &format!("{} {}", word.text, value.text), ..*value }.explain(gloss, Role::Flag, &meaning);
            return rest;
        }
        [] if takes_value && !has_value => meaning += "; its value is missing",
        _ if !takes_value && word.value.ends_with("=false") => meaning += "; `=false` turns this off",
        _ => {}
    }
    word.explain(gloss, Role::Flag, &meaning);
    after
}

/// The flags in a word such as `--output=json` or `-it`, and whether a value is attached. pflag and getopt agree on this.
fn read_flags<'a>(flags: &'a [DeclaredFlag], word: &str) -> Option<(Vec<&'a DeclaredFlag>, bool)> {
    let find = |name: &str| flags.iter().find(|flag| flag.names.iter().any(|own| own == name));
    let name = word.split_once('=').map_or(word, |(name, _)| name);

    let is_number = word[1..].parse::<u32>().is_ok();
    if let Some(flag) = find(name).or_else(|| find("-NUMBER").filter(|_| is_number)) {
        return Some((vec![flag], name != word));
    }

    let mut given = Vec::new();
    let mut letters = word[1..].chars();
    while let Some(letter) = letters.next() {
        let flag = find(&format!("-{letter}"))?;
        given.push(flag);
        if flag.takes_value {
            return Some((given, letters.next().is_some()));
        }
    }
    Some((given, false))
}

/// A sentence of a help text as a label, without its capital letter and its period.
fn phrase(summary: &str) -> String {
    let mut phrase = summary.trim_end_matches('.').to_owned();
    let first_word = summary.split(' ').next().unwrap_or(summary);
    let is_name = first_word == "Kubernetes" || first_word.chars().skip(1).any(char::is_uppercase);

    if let Some(initial) = phrase.get_mut(..1).filter(|_| !is_name) {
        initial.make_ascii_lowercase();
    }
    phrase
}
