//! Follows the commands of a note as a shell would, to find the files that they read.
//!
//! Nothing runs, so whatever is in doubt stays out, and becomes a [`Lack`].

mod inputs;
mod lack;
mod projects;
mod tools;
mod words;

pub(crate) use lack::Lack;

use crate::tree::Tree;
use std::collections::{BTreeMap, BTreeSet};
use tools::{Input, Reading};
use tutorial::notes::references::{References, simple_commands};
use tutorial::notes::{folder_of, is_among, name_of};
use words::{Form, Scope, Word, enclosed};

/// The words that run the command after them and their options.
const WRAPPERS: &str = "command elif env exec if k3s microk8s nohup sudo time timeout until watch while xargs";
/// The deepest nesting of scripts and substitutions, and the most scripts that one note runs.
const DEPTH_MAX: usize = 8;
const SCRIPTS_MAX: usize = 200;

/// What the commands of all notes read. All paths are whole ones.
#[derive(Debug, Default)]
pub(crate) struct Reads {
    /// These exist, but need not be listed.
    pub files: BTreeSet<String>,
    pub lacks: Vec<Lack>,
}

/// Follows one note.
struct Reader<'a> {
    tree: &'a Tree<'a>,
    reads: &'a mut Reads,
    note: &'a str,
    /// The command of the note that it follows at the moment.
    command: &'a str,
    shell: Shell,
    /// The whole paths of the files that the note has overwritten.
    written: BTreeSet<String>,
    /// The names of the files that the note writes or saves itself, so that it lacks no namesake.
    own_names: BTreeSet<String>,
    depth: usize,
    scripts: usize,
}

/// What a subshell or a script cannot change for its caller.
#[derive(Clone)]
struct Shell {
    /// The whole path of the working directory; `None` if that is not in the folder.
    here: Option<String>,
    variables: BTreeMap<String, Word>,
}

impl Reads {
    pub fn add(&mut self, note: &str, references: &References, tree: &Tree) {
        let mut reader = Reader {
            tree,
            reads: self,
            note,
            command: "",
            shell: Shell { here: Some(folder_of(note).to_owned()), variables: BTreeMap::new() },
            written: BTreeSet::new(),
            own_names: references.saved.iter().map(|path| name_of(path).to_owned()).collect(),
            depth: 0,
            scripts: 0,
        };
        for command in &references.commands {
            reader.command = command;
            reader.run(command);
        }
    }
}

/// A whole path as the site's shell spells it, which has the folder in its home directory.
fn in_home(path: &str) -> Word {
    Word::plain(&format!("~/{path}"))
}

impl Scope for Reader<'_> {
    fn variable(&self, name: &str) -> Option<Word> {
        match name {
            "HOME" => Some(Word::plain("~")),
            "PWD" => self.shell.here.as_deref().map(in_home),
            "BASH_SOURCE" | "BASH_SOURCE[0]" => self.variable("0"),
            _ => self.shell.variables.get(name).cloned(),
        }
    }

    fn output(&mut self, script: &str) -> Option<Word> {
        if self.depth == DEPTH_MAX {
            return None;
        }
        let outer = self.shell.clone();
        self.depth += 1;
        let output = self.run(script);
        self.depth -= 1;
        self.shell = outer;
        output
    }
}

impl Reader<'_> {
    /// Follows some commands, and returns the output of the last one if that is known.
    fn run(&mut self, script: &str) -> Option<Word> {
        let mut output = None;
        for written in simple_commands(script) {
            if written[0].starts_with('(') {
                output = self.output(enclosed(&written[0]).0);
                continue;
            }

            let (words, overwritten) = self.expand(&written);
            output = self.run_simple(words);
            for target in &overwritten {
                self.note_written(target.text());
            }
        }
        output
    }

    /// The words of a simple command, and the files that it overwrites. It reads the files after `<` at once.
    fn expand(&mut self, written: &[String]) -> (Vec<Word>, Vec<Word>) {
        let (mut words, mut overwritten) = (Vec::new(), Vec::new());
        let mut written = written.iter().map(String::as_str);
        while let Some(word) = written.next() {
            let unnumbered = word.trim_start_matches(|c: char| c.is_ascii_digit() || c == '&');
            let target = unnumbered.trim_start_matches(['<', '>']);
            let operator = &unnumbered[..unnumbered.len() - target.len()];
            if operator.is_empty() || target.starts_with('(') {
                words.push(Word::expand(word, self));
                continue;
            }

            let target = if target.is_empty() { written.next().unwrap_or_default() } else { target };
            let path = Word::expand(target, self);
            match operator {
                "<" => self.read(&Input { path, reading: Reading::File }),
                ">" => overwritten.push(path),
                _ => {}
            }
        }
        (words, overwritten)
    }

    fn run_simple(&mut self, mut words: Vec<Word>) -> Option<Word> {
        if words.iter().any(|word| word.text() == "xargs") {
            words.push(Word::computed());
        }
        let Some(start) = words.iter().position(|word| !is_before_program(word.text())) else {
            self.assign(&words);
            return None;
        };

        let (program, arguments) = (&words[start], &words[start + 1..]);
        let after = |flag: &str| arguments.iter().position(|word| word.text() == flag).map(|at| &arguments[at + 1..]);
        match name_of(program.text()) {
            "cd" | "pushd" => self.enter(arguments.first()),
            "export" | "local" | "readonly" | "declare" => self.assign(arguments),
            "for" => self.begin_loop(arguments),
            "pwd" => return self.variable("PWD"),
            "dirname" => return Some(arguments.last()?.map(folder_of)),
            "find" => {
                return self.run_simple(after("-exec")?.iter().take_while(|it| it.text() != "find").cloned().collect());
            }
            "bash" | "sh" if after("-c").is_some() => return self.output(after("-c")?.first()?.text()),
            name => {
                if program.text().contains('/') {
                    self.read(&Input { path: program.clone(), reading: Reading::Script });
                }
                for input in tools::inputs(name, arguments) {
                    self.read(&input);
                }
            }
        }
        None
    }

    fn assign(&mut self, words: &[Word]) {
        for word in words {
            if let Some((name, _)) = word.text().split_once('=') {
                let value = word.map(|text| text.split_once('=').map_or(text, |(_, value)| value));
                self.shell.variables.insert(name.to_owned(), value);
            }
        }
    }

    /// Gives the variable in `for NAME in WORDS` the values of all rounds.
    fn begin_loop(&mut self, words: &[Word]) {
        if let [name, _, items @ ..] = words
            && let Some(form) = items.iter().map(|item| item.form).max()
        {
            let values = items.iter().flat_map(|item| item.values.clone()).collect();
            self.shell.variables.insert(name.text().to_owned(), Word { values, form });
        }
    }

    fn enter(&mut self, target: Option<&Word>) {
        let Some(target) = target.filter(|target| target.form == Form::Plain) else {
            self.shell.here = None;
            return;
        };
        self.shell.here = self.locate(target.text()).filter(|path| self.tree.is_folder(path));
    }

    /// Follows the commands of a script that a command runs.
    fn run_script(&mut self, path: &str) {
        let Some(text) = self.tree.text(path) else { return };
        let interpreter = text.lines().next().and_then(|line| line.strip_prefix("#!"));
        if interpreter.is_some_and(|line| !line.contains("sh")) || self.scripts == SCRIPTS_MAX {
            return;
        }

        self.scripts += 1;
        let caller = self.shell.clone();
        self.shell.variables.insert("0".to_owned(), in_home(path));
        self.output(&text);
        self.shell = caller;
    }
}

/// Whether a word is an assignment, a wrapper, or one of a wrapper's options.
fn is_before_program(word: &str) -> bool {
    is_among(word, WRAPPERS)
        || word.contains('=')
        || word.starts_with('-')
        || word == "{}"
        || !word.contains('/') && word.starts_with(|c: char| c.is_ascii_digit())
}
