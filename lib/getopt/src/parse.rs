//! Parses a command line.

use std::iter::Peekable;
use std::slice::Iter;

use crate::{Error, Opt, Options, Spec, Style};

impl Spec {
    /// Parses the words after the tool's name.
    ///
    /// # Errors
    /// For the first option that is unknown or lacks its value.
    pub fn parse(&self, words: &[String]) -> Result<Options, Error> {
        let mut parser = Parser::new(self, words, None);
        parser.all()?;
        Ok(parser.options)
    }

    /// Parses the words after the tool's name, and skips the options that are unknown or lack their value. Also returns
    /// these. An unknown option is taken to have no value in the next word.
    pub fn parse_leniently(&self, words: &[String]) -> (Options, Vec<Error>) {
        let mut parser = Parser::new(self, words, Some(Vec::new()));
        // Only the last word can lack a value.
        let last = parser.all().err();
        (parser.options, parser.skipped.into_iter().flatten().chain(last).collect())
    }
}

struct Parser<'a> {
    spec: &'a Spec,
    rest: Peekable<Iter<'a, String>>,
    options: Options,
    /// The unknown options so far; `None` if the first one ends the parse.
    skipped: Option<Vec<Error>>,
}

impl<'a> Parser<'a> {
    fn new(spec: &'a Spec, words: &'a [String], skipped: Option<Vec<Error>>) -> Self {
        Self { spec, rest: words.iter().peekable(), options: Options::default(), skipped }
    }

    fn all(&mut self) -> Result<(), Error> {
        while self.options.operands.len() < self.spec.operands
            && let Some(word) = self.rest.next()
        {
            match word.as_str() {
                "--" => break,
                word if word == "-" || !word.starts_with('-') => self.options.operands.push(word.to_owned()),
                word => self.word(word)?,
            }
        }
        self.options.operands.extend(self.rest.by_ref().cloned());
        Ok(())
    }

    fn unknown(&mut self, option: &str) -> Result<(), Error> {
        let error = self.error(option, true);
        let Some(skipped) = &mut self.skipped else { return Err(error) };
        skipped.push(error);
        Ok(())
    }

    fn word(&mut self, word: &str) -> Result<(), Error> {
        let (name, value) = word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)));
        let style = self.spec.style;
        if (word.starts_with("--") || style == Style::OneDash)
            && let Some((option, name)) = self.named(name)
        {
            return self.add(option, name, value);
        }
        match style {
            Style::Gnu if word.starts_with("--") => self.unknown(word),
            _ if word.starts_with("--") => self.unknown(name),
            Style::OneDash => self.letters(word).map_err(|_| self.error(name, true)),
            _ => self.letters(word),
        }
    }

    /// The option that a whole word names, and its full name.
    fn named(&self, typed: &str) -> Option<(Opt, &'static str)> {
        let all = || self.spec.options().flat_map(|option| option.names().map(move |name| (option, name)));
        let exact = all().find(|(_, name)| *name == typed);
        exact.or_else(|| match self.spec.style {
            Style::Gnu => all().find(|(_, name)| typed.len() > 2 && name.starts_with(typed)),
            Style::Pflag => None,
            Style::OneDash => all().find(|(_, name)| name.trim_start_matches('-') == typed.trim_start_matches('-')),
        })
    }

    /// Parses a group of short options. The rest of the word after one with a value is that value.
    fn letters(&mut self, word: &str) -> Result<(), Error> {
        for (at, letter) in word.char_indices().skip(1) {
            let (name, tail) = (format!("-{letter}"), &word[at + letter.len_utf8()..]);
            let Some(option) = self.spec.find(&name) else {
                self.unknown(&name)?;
                continue;
            };
            match tail.strip_prefix('=').filter(|_| self.spec.style != Style::Gnu) {
                Some(value) => return self.add(option, &name, Some(value)),
                None if option.has_value() => {
                    return self.add(option, &name, Some(tail).filter(|tail| !tail.is_empty()));
                }
                None => self.add(option, &name, None)?,
            }
        }
        Ok(())
    }

    /// Adds an option with the value in its own word, or else that in the next word if it takes one.
    fn add(&mut self, option: Opt, name: &str, attached: Option<&str>) -> Result<(), Error> {
        let value = match attached {
            Some("false") if !option.has_value() && self.spec.style != Style::Gnu => {
                self.options.given.retain(|(given, _)| *given != option);
                return Ok(());
            }
            Some(value) => value,
            None if !option.has_value() => "",
            None if option.is_value_optional() => {
                let is_value = |word: &&String| !word.starts_with('-') || word.parse::<i64>().is_ok();
                self.rest.next_if(is_value).map_or("", String::as_str)
            }
            None => self.rest.next().ok_or_else(|| self.error(name, false))?,
        };
        self.options.given.push((option, value.to_owned()));
        Ok(())
    }

    fn error(&self, option: &str, is_unknown: bool) -> Error {
        Error { option: option.to_owned(), is_unknown, style: self.spec.style }
    }
}
