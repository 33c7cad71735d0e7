//! The command-line arguments of `vi` (`:help starting`).

use super::Vi;
use crate::{Files, Place, Step, Text, key};

/// The parsed arguments.
#[derive(Clone, Debug, Default)]
pub struct Start {
    names: Vec<String>,
    commands: Vec<String>,
    /// Run commands from standard input, without a screen (`-es`).
    pub silent: bool,
    read_only: bool,
    /// Skip `.vimrc`, or read another file instead.
    rc: Option<String>,
    /// Read the text from standard input.
    pub from_input: bool,
    /// A file with keys to press first (`-s`).
    keys: Option<String>,
}

impl Start {
    /// Parses the arguments. The program's name matters as well: `view`, `ex`.
    ///
    /// # Errors
    /// The message to print before exiting.
    pub fn of(program: &str, words: &[String]) -> Result<Self, String> {
        let mut start = Self { read_only: program == "view", silent: false, ..Self::default() };
        let (mut ex, mut batch) = (program == "ex", None);
        let mut words = words.iter().cloned();
        let mut only_names = false;
        while let Some(word) = words.next() {
            let argument = |words: &mut dyn Iterator<Item = String>| {
                words.next().ok_or_else(|| format!("Argument missing after: \"{word}\""))
            };
            if only_names || !word.starts_with(['-', '+']) {
                start.names.push(word);
                continue;
            }
            if let Some(command) = word.strip_prefix('+') {
                start.commands.push(if command.is_empty() { "$".to_owned() } else { command.to_owned() });
                continue;
            }
            match word.as_str() {
                "--" => only_names = true,
                "-" => start.from_input = true,
                "--clean" => start.rc = Some("NONE".to_owned()),
                "--not-a-term" | "--noplugin" => {}
                "--cmd" => {
                    argument(&mut words)?;
                }
                "--version" => return Err("VIM - Vi IMproved 9.0, as far as Kubarium has it".to_owned()),
                word if word.starts_with("--") => return Err(format!("Unknown option argument: \"{word}\"")),
                flags => {
                    let flags = &flags[1..];
                    for (at, flag) in flags.char_indices() {
                        let rest = &flags[at + flag.len_utf8()..];
                        let value = |words: &mut dyn Iterator<Item = String>| match rest {
                            "" => argument(words),
                            rest => Ok(rest.to_owned()),
                        };
                        match flag {
                            'e' | 'E' => ex = true,
                            's' if ex => start.silent = true,
                            's' => batch = Some(value(&mut words)?),
                            'R' | 'M' => start.read_only = true,
                            'c' => start.commands.push(value(&mut words)?),
                            'S' => {
                                let name = if rest.is_empty() { argument(&mut words)? } else { rest.to_owned() };
                                start.commands.push(format!("source {name}"));
                            }
                            'u' => start.rc = Some(value(&mut words)?),
                            'T' | 'i' | 'w' | 'W' | 't' => drop(value(&mut words)?),
                            'N' | 'n' | 'b' | 'X' | 'v' | 'y' | 'o' | 'O' | 'p' | 'f' | 'Z' | 'L' | 'r' => {}
                            '0'..='9' | 'V' => break,
                            _ => return Err(format!("Unknown option argument: \"{word}\"")),
                        }
                        if matches!(flag, 'c' | 'S' | 'u' | 'T' | 'i' | 'w' | 'W' | 't') || flag == 's' && !ex {
                            break;
                        }
                    }
                }
            }
        }
        start.keys = batch;
        Ok(start)
    }

    /// Opens the editor. `input` is the text from standard input, if the arguments require it.
    pub fn open(self, input: &str, files: &dyn Files) -> (Vi, Step) {
        let mut vi = Vi::new(Text::of(input));
        (vi.silent, vi.read_only) = (self.silent, self.read_only);
        if !self.silent {
            // Like Debian's vim without a `.vimrc`.
            vi.options.syntax = true;
            let name = self.rc.as_deref().unwrap_or("~/.vimrc");
            if let Ok(Some(script)) = files.read(name) {
                vi.source(&String::from_utf8_lossy(&script), files);
                vi.message.clear();
            }
        }
        vi.names = self.names;
        if let Some(name) = vi.names.first().cloned() {
            // Errors are shown on the screen.
            let _ = vi.open(&name, files);
        }
        vi.failed = false;
        for command in &self.commands {
            // Errors are shown on the screen.
            let _ = vi.ex(command, files);
            vi.text.settle(Place::default());
            if vi.step != Step::More {
                break;
            }
        }
        if let Some(keys) = self.keys.and_then(|name| files.read(&name).ok().flatten()) {
            for key in key::decode(&String::from_utf8_lossy(&keys)) {
                if vi.step != Step::More {
                    break;
                }
                vi.step = vi.key(if key == '\n' { key::ENTER } else { key }, files);
            }
        }
        let step = std::mem::replace(&mut vi.step, Step::More);
        (vi, step)
    }
}

impl Vi {
    /// Sets the options for the file's type.
    pub(super) fn file_type(&mut self) {
        let is_yaml =
            self.name.ends_with(".yaml") || self.name.ends_with(".yml") || self.name.ends_with("/.kube/config");
        self.options.yaml = is_yaml && !self.silent;
        if self.options.yaml {
            (self.options.expand_tab, self.options.auto_indent) = (true, true);
            (self.options.shift_width, self.options.soft_tab_stop) = (2, 2);
        }
    }
}
