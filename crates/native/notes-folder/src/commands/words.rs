//! Expands the words of a command as far as that is possible without running anything.

/// The most values of one word.
const VALUES_MAX: usize = 100;
/// The most bytes of one value, which is also the limit of a path on Linux.
const LENGTH_MAX: usize = 4096;

/// A word after its expansions.
#[derive(Clone, Debug)]
pub(super) struct Word {
    /// At least one. With the variable of a loop, it has one for each round.
    pub values: Vec<String>,
    pub form: Form,
}

/// How well the text of a word tells its files. A later form tells less.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Form {
    Plain,
    Pattern,
    /// A part of it is only known when the command runs.
    Computed,
}

/// What knows the values of variables and substitutions.
pub(super) trait Scope {
    fn variable(&self, name: &str) -> Option<Word>;

    /// Follows the commands in a substitution, and returns their output if that is known.
    fn output(&mut self, script: &str) -> Option<Word>;
}

impl Word {
    pub fn plain(text: &str) -> Self {
        Self { values: vec![text.to_owned()], form: Form::Plain }
    }

    pub fn computed() -> Self {
        Self { values: vec!["$".to_owned()], form: Form::Computed }
    }

    /// Its first value.
    pub fn text(&self) -> &str {
        &self.values[0]
    }

    /// A word whose values are a part of each of this word's values.
    pub fn map(&self, part: impl Fn(&str) -> &str) -> Self {
        Self { values: self.values.iter().map(|value| part(value).to_owned()).collect(), form: self.form }
    }

    /// A word whose values are the items of this word's list, as in `-f a.yaml,b.yaml`.
    pub fn items(&self) -> Self {
        if self.text().contains('{') {
            return self.clone();
        }
        let values = self.values.iter().flat_map(|value| value.split(',')).map(str::to_owned).collect();
        Self { values, form: self.form }
    }

    /// Expands a word as it is written, with its quotes.
    pub fn expand(written: &str, scope: &mut impl Scope) -> Self {
        let mut word = Self::plain("");
        let mut quote = None;
        let mut rest = written;
        while let Some(letter) = rest.chars().next() {
            rest = &rest[letter.len_utf8()..];
            match (quote, letter) {
                (Some(open), _) if open == letter => quote = None,
                (Some('\''), _) => word.push(letter),
                (None, '\'' | '"') => quote = Some(letter),
                (_, '\\') => rest = word.push_escaped(rest),
                (_, '$') | (None, '<') if rest.starts_with('(') => {
                    let (script, after) = enclosed(rest);
                    word.append(scope.output(script));
                    rest = after;
                }
                (_, '`') => {
                    let (script, after) = rest.split_once('`').unwrap_or((rest, ""));
                    word.append(scope.output(script));
                    rest = after;
                }
                (_, '$') => {
                    let (name, after) = variable_name(rest);
                    word.append(scope.variable(name));
                    rest = after;
                }
                (None, '*' | '?' | '[' | '{') => {
                    word.form = word.form.max(if rest == "}" { Form::Computed } else { Form::Pattern });
                    word.push(letter);
                }
                _ => word.push(letter),
            }
        }
        word
    }

    fn push(&mut self, letter: char) {
        self.values.iter_mut().for_each(|value| value.push(letter));
    }

    /// Adds what a backslash before this text means, and returns the rest of the text.
    fn push_escaped<'a>(&mut self, text: &'a str) -> &'a str {
        match text.chars().next() {
            // Nobody escapes a letter, so this is a path from Windows, which the page's button corrects.
            Some(next) if next.is_alphanumeric() => self.push('/'),
            Some(next) => {
                self.push(next);
                return &text[next.len_utf8()..];
            }
            None => {}
        }
        text
    }

    fn append(&mut self, part: Option<Self>) {
        let fits = |part: &Self| {
            self.values.len() * part.values.len() <= VALUES_MAX
                && part.values.iter().all(|value| self.text().len() + value.len() <= LENGTH_MAX)
        };
        let part = part.filter(fits).unwrap_or_else(Self::computed);

        let mut values = Vec::new();
        for start in &self.values {
            values.extend(part.values.iter().map(|end| format!("{start}{end}")));
        }
        *self = Self { values, form: self.form.max(part.form) };
    }
}

/// Splits a text that begins with a parenthesis into what that encloses, and the rest.
pub(super) fn enclosed(text: &str) -> (&str, &str) {
    let mut depth = 0;
    for (at, letter) in text.char_indices() {
        match letter {
            '(' => depth += 1,
            ')' if depth == 1 => return (&text[1..at], &text[at + 1..]),
            ')' => depth -= 1,
            _ => {}
        }
    }
    (&text[1..], "")
}

/// Splits the text after a `$` into the name of a variable, and the rest.
fn variable_name(text: &str) -> (&str, &str) {
    match text.strip_prefix('{') {
        Some(inside) => inside.split_once('}').unwrap_or((inside, "")),
        None => text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len())),
    }
}
