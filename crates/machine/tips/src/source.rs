//! Finds the arguments of a run in the typed line, so that a correction keeps your quotes, variables and pipes.

use shell::TokenKind;
use std::ops::Range;

/// The words of a command. Its methods return edited copies.
#[derive(Clone, PartialEq)]
pub struct Args(pub Vec<String>);

impl Args {
    pub fn new(words: &[&str]) -> Self {
        Self(words.iter().map(|word| (*word).to_owned()).collect())
    }

    pub fn splice(&self, range: Range<usize>, words: &[&str]) -> Self {
        let mut args = self.0.clone();
        args.splice(range.start.min(args.len())..range.end.min(args.len()), Self::new(words).0);
        Self(args)
    }

    /// Replaces the first argument that equals `word`.
    pub fn replace(&self, word: &str, words: &[&str]) -> Self {
        match self.0.iter().skip(1).position(|arg| arg == word) {
            Some(index) => self.splice(index + 1..index + 2, words),
            None => self.clone(),
        }
    }

    /// Replaces the last argument that is `part`, or else such a part of one: `web` in `pod/web` or `--name=web`.
    pub fn replace_part(&self, part: &str, new: &str) -> Self {
        let mut args = self.0.clone();
        let whole = args.iter().rposition(|arg| arg == part);
        if let Some(index) = whole.or_else(|| args.iter().rposition(|arg| find_word(arg, part).is_some()))
            && let Some(span) = find_word(&args[index], part)
        {
            args[index].replace_range(span, new);
        }
        Self(args)
    }

    /// Adds words at the end, but before `--`.
    pub fn add(&self, words: &[&str]) -> Self {
        let end = self.0.iter().position(|arg| arg == "--").unwrap_or(self.0.len());
        self.splice(end..end, words)
    }

    pub fn has(&self, word: &str) -> bool {
        self.0.iter().any(|arg| arg == word)
    }

    pub fn words(&self) -> Vec<&str> {
        self.0.iter().map(String::as_str).collect()
    }

    /// As you would type them.
    pub fn line(&self) -> String {
        self.0.iter().map(|arg| quote(arg)).collect::<Vec<_>>().join(" ")
    }
}

/// A word with the quotes that it needs in a shell.
pub fn quote(word: &str) -> String {
    let is_plain = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "_-./:=@%+,".contains(c));
    match word.split_once('=') {
        _ if !word.is_empty() && is_plain(word) => word.to_owned(),
        Some((name, value)) if is_plain(name) => format!("{name}={}", quote(value)),
        _ => format!("'{}'", word.replace('\'', r"'\''")),
    }
}

/// The last place where `word` is in `text`, other than inside a longer name.
pub fn find_word(text: &str, word: &str) -> Option<Range<usize>> {
    let is_name = |c: char| c.is_alphanumeric() || c == '-';
    let mut spans = text.rmatch_indices(word).map(|(start, _)| start..start + word.len());
    spans.find(|span| {
        !span.is_empty() && !text[..span.start].ends_with(is_name) && !text[span.end..].starts_with(is_name)
    })
}

/// A typed word.
#[derive(Clone)]
pub struct Word {
    pub span: Range<usize>,
    /// `None` if it has an expansion.
    pub value: Option<String>,
}

/// The words of each simple command in a line, up to its first redirection.
pub fn commands(text: &str) -> Vec<Vec<Word>> {
    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut is_redirected = false;
    for token in shell::tokens(text) {
        match token.kind {
            TokenKind::Word(value) if !is_redirected => words.push(Word { span: token.span, value }),
            TokenKind::Word(_) | TokenKind::Descriptor => {}
            TokenKind::Operator(operator) if operator.contains(['<', '>']) => is_redirected = true,
            TokenKind::Operator(_) | TokenKind::Newline => {
                commands.push(std::mem::take(&mut words));
                is_redirected = false;
            }
        }
    }

    commands.push(words);
    commands.retain(|words| !words.is_empty());
    commands
}

/// The part of a line that has started a run.
pub struct Source {
    pub span: Range<usize>,
    /// Empty for a command inside a word, such as `$( )`.
    pub words: Vec<Word>,
}

impl Source {
    /// `None` if the text does not have the command. `programs` are the first words of all runs of the line.
    pub fn find(text: &str, args: &Args, programs: &[&str]) -> Option<Self> {
        let mut best: Option<Vec<Word>> = None;
        for words in commands(text) {
            let named = words.iter().position(|word| word.value.as_ref() == args.0.first());
            // An alias or a variable can stand for the program.
            let is_other = |name: &str| programs.contains(&name) || name.contains('=');
            let may_be_alias = !words[0].value.as_deref().is_some_and(is_other)
                && (words.iter().skip(1).any(|word| word.value.is_some())
                    || programs.len() == 1 && text.starts_with('$'));
            let Some(start) = named.or(may_be_alias.then_some(0)) else { continue };

            let mut rest = args.0.iter().skip(1);
            let literals = words[start + 1..].iter().filter_map(|word| word.value.as_ref());
            let fits = literals
                .filter(|value| !value.contains(['*', '?', '~', '{', '[']))
                .all(|value| rest.any(|arg| arg == value));
            if fits && best.as_ref().is_none_or(|best| best.len() < words.len() - start) {
                best = Some(words[start..].to_vec());
            }
        }

        match best {
            Some(words) => Some(Self { span: words.first()?.span.start..words.last()?.span.end, words }),
            None => Some(Self { span: find_word(text, &args.0.join(" "))?, words: Vec::new() }),
        }
    }

    /// The line with other arguments in place of `old`.
    pub fn rewrite(&self, text: &str, old: &Args, new: &Args) -> String {
        let typed = |arg: &String| {
            let by_position = old.0.iter().position(|old| old == arg).filter(|_| old.0.len() == self.words.len());
            let by_value = self.words.iter().find(|word| word.value.as_ref() == Some(arg) && old.has(arg));
            let word = by_value.or(by_position.map(|index| &self.words[index]));
            word.map_or_else(|| quote(arg), |word| text[word.span.clone()].to_owned())
        };
        replaced(text, self.span.clone(), &new.0.iter().map(typed).collect::<Vec<_>>().join(" "))
    }
}

/// A text with `new` in place of some bytes.
pub fn replaced(text: &str, span: Range<usize>, new: &str) -> String {
    [&text[..span.start], new, &text[span.end..]].concat()
}
