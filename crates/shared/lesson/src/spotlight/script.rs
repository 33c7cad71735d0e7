//! Splits a script into its simple commands. It only has to be good enough to guess what they are about.

/// What may stand before the name of a program.
const PREFIXES: [&str; 11] = ["!", "{", "do", "elif", "else", "if", "sudo", "then", "time", "until", "while"];

/// A program with its arguments.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Command {
    /// Without quotes, redirections and leading assignments.
    pub words: Vec<String>,
    /// Its here-document.
    pub document: String,
    /// The files after `<`, `>` and `>>`.
    pub redirections: Vec<String>,
}

impl Command {
    /// The name of its program, without a path.
    pub fn program(&self) -> &str {
        self.words.first().map_or("", |path| file_name(path))
    }

    /// The value of an option, after a space or an equals sign.
    pub fn option(&self, names: &[&str]) -> Option<&str> {
        self.words.iter().enumerate().find_map(|(index, word)| match word.split_once('=') {
            Some((name, value)) if names.contains(&name) => Some(value),
            _ if names.contains(&word.as_str()) => self.words.get(index + 1).map(String::as_str),
            _ => None,
        })
    }

    /// Its arguments before `--`, without options. Those in `with_value` take the next word too.
    pub fn operands(&self, with_value: &[&str]) -> Vec<&str> {
        let pairs = self.words.iter().zip(self.words.iter().skip(1)).take_while(|(_, word)| *word != "--");
        let operands = pairs.filter(|(before, word)| !word.starts_with('-') && !with_value.contains(&before.as_str()));
        operands.map(|(_, word)| word.as_str()).collect()
    }
}

/// The last part of a path.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// The commands of a script in order, including those in pipes, loops and substitutions.
pub(crate) fn commands(script: &str) -> Vec<Command> {
    let script = script.replace("\\\n", " ");
    let mut lines = script.lines();
    let mut all = Vec::new();

    while let Some(line) = lines.next() {
        for words in split(line) {
            let mut command = Command::default();
            let mut words = words.into_iter();
            while let Some(word) = words.next() {
                match word.as_str() {
                    "<<" => {
                        let end = words.next().unwrap_or_default();
                        let document = lines.by_ref().take_while(|line| line.trim() != end);
                        command.document = document.collect::<Vec<_>>().join("\n");
                    }
                    "<" | ">" | ">>" => command.redirections.extend(words.next()),
                    ">&" => _ = words.next(),
                    "timeout" if command.words.is_empty() => _ = words.next(),
                    _ if command.words.is_empty() && (PREFIXES.contains(&word.as_str()) || word.contains('=')) => {}
                    _ => command.words.push(word),
                }
            }
            all.push(command);
        }
    }

    all.retain(|command| !command.words.is_empty());
    all
}

/// The words of each command in a line. A redirection's operator is a word of its own.
fn split(line: &str) -> Vec<Vec<String>> {
    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;

    for letter in line.chars().chain([';']) {
        let is_in_operator = quote.is_none() && (word.ends_with(['<', '>']) || word == ">&");
        let is_operator = quote.is_none() && (matches!(letter, '<' | '>') || letter == '&' && word == ">");
        let ends_command = quote.is_none() && !is_operator && ";|&()`".contains(letter);
        let is_space = quote.is_none() && letter.is_whitespace();

        // The number of a stream is no argument.
        if is_operator && matches!(word.as_str(), "1" | "2") {
            word.clear();
        }
        if (ends_command || is_space || is_operator != is_in_operator) && !word.is_empty() {
            words.push(std::mem::take(&mut word));
        }

        match letter {
            _ if ends_command => commands.push(std::mem::take(&mut words)),
            _ if is_space => {}
            _ if quote == Some(letter) => quote = None,
            '\'' | '"' if quote.is_none() => quote = Some(letter),
            '#' if quote.is_none() && word.is_empty() => break,
            _ => word.push(letter),
        }
    }

    // A comment or an open quote has kept the last command from ending.
    commands.push(words);
    commands
}
