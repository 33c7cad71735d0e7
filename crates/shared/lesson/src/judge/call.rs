//! A command in a form that does not depend on its spelling.

use super::flags::Flags;
use super::{etcdctl, kubectl, programs};
use crate::spotlight::script;
use protocol::record::RunRecord;

/// Programs that only run the rest of their words.
const WRAPPERS: &str = "command env nohup sudo time";
/// Programs that run the rest of their words with more arguments, or several times.
const REPEATERS: &str = "watch xargs";
/// The programs whose calls the judge understands.
const TOOLS: &str = "etcdctl kubectl systemctl";
/// Commands of a solution that only prepare or wait.
const PREPARATIONS: &str = "alias cd done export fi for sleep test true unset wait";

/// One request of a command. `kubectl get pods,services` makes two.
#[derive(Clone, Debug, Default)]
pub(super) struct Call {
    pub program: String,
    /// Its subcommands, such as `member list`.
    pub verb: String,
    /// The kind of its object, in lower case and in the singular.
    pub kind: String,
    /// Its object, key or unit.
    pub subject: String,
    /// The arguments after that.
    pub operands: Vec<String>,
    /// By their long names, without hyphens. A switch has an empty value.
    pub options: Vec<(String, String)>,
    /// The words after `--`.
    pub inner: Vec<String>,
    /// The machine on which it runs. A solution only has one after `ssh`.
    pub host: String,
    /// Whether some of its words cannot be read, so that it may mean anything.
    pub is_unclear: bool,
}

impl Call {
    /// The value of an option; empty for a switch.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.iter().rfind(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// Whether it has an option that is not turned off.
    pub fn has(&self, name: &str) -> bool {
        self.option(name).is_some_and(|value| !matches!(value, "false" | "none"))
    }

    /// Whether any of its options with this name has a value, also in a list with commas.
    pub fn has_value(&self, name: &str, value: &str) -> bool {
        let has_it = |own: &str| is_same_word(own, value) || own.split(',').any(|item| item == value);
        self.options.iter().any(|(own_name, own)| own_name == name && has_it(own))
    }

    /// The program with its subcommands.
    pub fn title(&self) -> String {
        format!("{} {}", self.program, self.verb).trim_end().to_owned()
    }

    /// Whether it changes nothing.
    pub fn is_look(&self) -> bool {
        match self.program.as_str() {
            "etcdctl" => etcdctl::is_look(self),
            "kubectl" => kubectl::is_look(self),
            _ => programs::is_look(self),
        }
    }

    pub fn is_of_tool(&self) -> bool {
        is_among(&self.program, TOOLS)
    }

    /// Sorts the words after the program into options, operands and the inner command.
    fn read_arguments(&mut self, arguments: &[String], flags: &Flags) {
        let mut words = arguments.iter().enumerate();
        while let Some((index, word)) = words.next() {
            if word == "--" {
                self.inner = arguments[index + 1..].to_vec();
                return;
            }

            let open_option = match word.strip_prefix('-') {
                Some(long) if long.starts_with('-') => self.read_long_option(word, flags),
                Some(letters) if !letters.is_empty() => self.read_letters(letters, flags),
                _ if flags.end_at(index) => return self.operands.extend_from_slice(&arguments[index..]),
                _ => {
                    self.operands.push(word.clone());
                    None
                }
            };
            if let Some(name) = open_option {
                self.options.push((name.to_owned(), words.next().map(|(_, value)| value.clone()).unwrap_or_default()));
            }
        }
    }

    /// Returns the name of the option if the next word is its value.
    fn read_long_option(&mut self, word: &str, flags: &Flags) -> Option<&'static str> {
        let (spelling, value) = word.split_once('=').unwrap_or((word, ""));
        let name = match flags.find(spelling) {
            Some(flag) if flag.takes_value && spelling == word => return Some(flag.name),
            Some(flag) => flag.name,
            None => {
                self.is_unclear |= spelling == word;
                spelling.trim_start_matches('-')
            }
        };
        self.options.push((name.to_owned(), value.to_owned()));
        None
    }

    /// The same for a word such as `-it` or `-owide`.
    fn read_letters(&mut self, word: &str, flags: &Flags) -> Option<&'static str> {
        let mut letters = word.chars();
        while let Some(letter) = letters.next() {
            let Some(flag) = flags.find(&format!("-{letter}")) else {
                self.is_unclear = true;
                return None;
            };

            let rest = letters.as_str();
            if !flag.takes_value {
                self.options.push((flag.name.to_owned(), String::new()));
            } else if rest.is_empty() {
                return Some(flag.name);
            } else {
                self.options.push((flag.name.to_owned(), rest.trim_start_matches('=').to_owned()));
                return None;
            }
        }
        None
    }

    /// Removes the first operand; empty if there is none.
    pub fn take_operand(&mut self) -> String {
        if self.operands.is_empty() { String::new() } else { self.operands.remove(0) }
    }

    /// Takes the verb from the operands. Those in `groups` have a second word.
    pub fn take_verb(&mut self, groups: &str) {
        self.verb = self.take_operand();
        if is_among(&self.verb, groups) && !self.operands.is_empty() {
            let second = self.take_operand();
            self.verb = format!("{} {second}", self.verb);
        }
    }
}

/// Whether a list with spaces has a word.
pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|other| other == word)
}

/// Whether a word of a solution only gets its value when it runs.
pub(super) fn is_variable(word: &str) -> bool {
    word.contains('$')
}

/// The last part of a path.
pub(super) fn file_name(path: &str) -> &str {
    path.trim_end_matches('/').rsplit('/').next().unwrap_or(path)
}

/// Whether two words may name the same thing. The directory of a file and the registry of an image do not count.
pub(super) fn is_same_word(one: &str, other: &str) -> bool {
    if one.starts_with("https://") != other.starts_with("https://") {
        return false;
    }

    let short = |word| file_name(word).trim_end_matches(":latest").replace('~', "root");
    let (one, other) = (short(one), short(other));
    one == other || one.strip_suffix(":80") == Some(&other) || other.strip_suffix(":80") == Some(&one)
}

/// The calls of a command that has run.
pub(super) fn of_run(run: &RunRecord) -> Vec<Call> {
    of_words(&run.words, &run.host)
}

/// The calls of a script, without those that only prepare, wait, or look up a value for another command.
pub(super) fn of_script(text: &str) -> Vec<Call> {
    let mut calls = Vec::new();
    for command in script::commands(text) {
        let beginning = command.words.iter().take(2).cloned().collect::<Vec<_>>().join(" ");
        let is_substituted = text.contains(&format!("$({beginning}"));

        for mut call in of_command(&command) {
            // The local shell runs it before `ssh`.
            if text.contains(&format!("\"$({}", call.title())) {
                call.host.clear();
            }
            let waits = matches!(call.title().as_str(), "kubectl wait" | "kubectl rollout status");
            if !(waits || is_among(&call.program, PREPARATIONS) || is_substituted && call.is_look()) {
                calls.push(call);
            }
        }
    }
    calls
}

/// All calls of a script.
pub(super) fn all_of_script(text: &str) -> Vec<Call> {
    script::commands(text).iter().flat_map(of_command).collect()
}

fn of_command(command: &script::Command) -> Vec<Call> {
    match &command.words[..] {
        [ssh, host, remote @ ..] if ssh == "ssh" && !host.starts_with('-') => {
            let host = host.rsplit('@').next().unwrap_or(host);
            script::commands(&remote.join(" ")).iter().flat_map(|remote| of_words(&remote.words, host)).collect()
        }
        words => of_words(words, ""),
    }
}

fn of_words(mut words: &[String], host: &str) -> Vec<Call> {
    let mut is_unclear = false;
    let (program, arguments) = loop {
        words = match words {
            [first, _, rest @ ..] if first == "timeout" => rest,
            [first, rest @ ..] if is_among(first, WRAPPERS) || first.contains('=') => rest,
            [first, rest @ ..] if is_among(first, REPEATERS) || first.starts_with('-') => {
                is_unclear = true;
                &rest[rest.iter().position(|word| is_among(word, TOOLS)).unwrap_or(rest.len())..]
            }
            [program, arguments @ ..] => break (file_name(program), arguments),
            [] => return Vec::new(),
        };
    };

    let program = match program {
        "k" => "kubectl",
        "podman" => "docker",
        other => other,
    };
    let mut call = Call { program: program.to_owned(), host: host.to_owned(), is_unclear, ..Call::default() };
    match Flags::of(program, arguments) {
        Some(flags) => call.read_arguments(arguments, &flags),
        None => programs::read_undeclared(&mut call, arguments),
    }

    match program {
        "etcdctl" => vec![etcdctl::read(call)],
        "kubectl" => kubectl::read(call),
        _ => programs::read(call),
    }
}
