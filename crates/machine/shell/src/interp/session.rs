//! The state of a shell between commands.

use super::jobs::SharedJobs;
use crate::os::loader::DEFAULT_PATH;
use sorted::SortedMap;
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

/// The maximum number of lines in `history`.
const HISTORY_LIMIT: usize = 1000;

/// A session that its owner shares with the running command.
pub type SessionHandle = Rc<RefCell<Session>>;

/// The state of a shell between commands: variables, functions, directory, options, history. A clone is independent.
#[derive(Clone)]
pub struct Session {
    pub(crate) vars: SortedMap<String, Var>,
    pub(crate) functions: SortedMap<String, Rc<crate::grammar::ast::Function>>,
    pub(crate) aliases: SortedMap<String, String>,
    /// The specifications of `complete` by command.
    pub(crate) completions: SortedMap<String, Completion>,
    pub(crate) positional: Vec<String>,
    /// `$0`.
    pub(crate) name: String,
    pub(crate) status: i32,
    pub(crate) pipe_status: Vec<i32>,
    pub(crate) options: Options,
    /// `$_`: the last word of the previous command.
    pub(crate) last_word: String,
    pub(crate) last_background: Option<u32>,
    pub(crate) jobs: SharedJobs,
    pub(crate) history: VecDeque<String>,
    /// The number of lines that were removed from the start of `history`.
    pub(crate) history_start: usize,
    /// The variables that `local` has to restore, one frame for each running function.
    pub(crate) frames: Vec<SortedMap<String, Option<Var>>>,
    pub(crate) pid: u32,
    /// The start of `$SECONDS`, in virtual microseconds; `None` from an assignment to it until that command ends.
    pub(crate) started: Option<u64>,
    cwd: String,
}

#[derive(Clone, Default)]
pub(crate) struct Var {
    pub value: Value,
    pub exported: bool,
    pub readonly: bool,
    pub integer: bool,
    /// Whether values are converted to upper case or, if false, to lower case.
    pub case: Option<bool>,
    /// Whether the value is the name of another variable, which this one stands for.
    pub refers: bool,
}

#[derive(Clone, Default, PartialEq)]
pub(crate) enum Value {
    #[default]
    Unset,
    Text(String),
    Array(BTreeMap<u64, String>),
    Map(BTreeMap<String, String>),
}

/// Creates the content of an array. `collect` would add a sort for each type to the wasm module.
pub(crate) fn array_of<K: Ord>(items: impl IntoIterator<Item = (K, String)>) -> BTreeMap<K, String> {
    let mut array = BTreeMap::new();
    array.extend(items);
    array
}

/// What completes the arguments of a command.
#[derive(Clone, Default)]
pub(crate) struct Completion {
    /// The options of `complete`, as typed.
    pub options: String,
    /// The function of `-F`.
    pub function: String,
    /// The words of `-W`.
    pub words: String,
}

/// The options of `set`.
#[derive(Clone, Copy, Default)]
pub(crate) struct Options {
    pub exit_on_error: bool,
    pub unset_is_error: bool,
    pub trace: bool,
    pub no_glob: bool,
    pub no_clobber: bool,
    pub no_exec: bool,
    pub export_all: bool,
    pub pipefail: bool,
    pub interactive: bool,
    /// Whether `exit` or `set -e` has ended its last script.
    pub has_exited: bool,
    /// Whether `~/.bashrc` was read.
    pub has_started: bool,
    /// Whether functions and subshells inherit the ERR trap (`-E`).
    pub inherits_errors: bool,
    /// Whether they inherit the DEBUG and RETURN traps (`-T`).
    pub inherits_debug: bool,
    /// The options of `shopt`, a bit for each.
    pub shopt: u64,
}

impl Session {
    /// A login session of `root` with this home directory and the usual environment.
    pub fn new(home: &str) -> Self {
        let mut session = Self::bare(home);
        for (name, value) in [
            ("HOME", home),
            ("PATH", DEFAULT_PATH),
            ("USER", "root"),
            ("SHELL", "/bin/bash"),
            ("TERM", "xterm-256color"),
            ("SHLVL", "1"),
        ] {
            session.set_env(name, value);
        }
        session
    }

    /// The session of a program that was started without a login, with an empty environment.
    pub fn of_program(cwd: &str) -> Self {
        let mut session = Self::bare(cwd);
        session.vars.remove("PWD");
        session
    }

    /// A session with an empty environment.
    pub(crate) fn bare(cwd: &str) -> Self {
        let mut session = Self {
            vars: SortedMap::new(),
            functions: SortedMap::new(),
            aliases: SortedMap::new(),
            completions: SortedMap::new(),
            positional: Vec::new(),
            name: "bash".to_owned(),
            status: 0,
            pipe_status: vec![0],
            options: Options::default(),
            last_word: String::new(),
            last_background: None,
            jobs: SharedJobs::default(),
            history: VecDeque::new(),
            history_start: 0,
            frames: Vec::new(),
            pid: 0,
            started: Some(0),
            cwd: cwd.to_owned(),
        };
        session.set_env("PWD", cwd);
        for (name, value) in [
            ("IFS", " \t\n"),
            ("OPTIND", "1"),
            ("BASH_VERSION", "5.2.15(1)-release"),
            ("BASH", "/bin/bash"),
            ("OSTYPE", "linux-gnu"),
            ("HOSTTYPE", "x86_64"),
            ("MACHTYPE", "x86_64-pc-linux-gnu"),
        ] {
            session.set(name, value);
        }
        session
    }

    /// Converts the session to the handle that [`Os::exec_script`](crate::Os::exec_script) and
    /// [`Terminal::new`](crate::Terminal::new) take.
    pub fn into_handle(self) -> SessionHandle {
        Rc::new(RefCell::new(self))
    }

    /// The working directory.
    pub fn cwd(&self) -> &str {
        &self.cwd
    }

    /// Changes the working directory. The caller has checked that it exists.
    pub fn set_cwd(&mut self, cwd: &str) {
        cwd.clone_into(&mut self.cwd);
    }

    /// The exit code of the last command.
    pub fn status(&self) -> i32 {
        self.status
    }

    /// Makes the aliases of an interactive shell work in a script that runs in this session.
    pub fn keep_aliases_in_scripts(&mut self) {
        if self.options.interactive {
            self.options.enable_shopt("expand_aliases");
        }
    }

    /// The text that an alias stands for.
    pub fn alias(&self, name: &str) -> Option<&str> {
        self.aliases.get(name).map(String::as_str)
    }

    /// Sets a variable and exports it.
    pub fn set_env(&mut self, name: &str, value: &str) {
        let var = self.vars.entry(name.to_owned()).or_default();
        var.value = Value::Text(value.to_owned());
        var.exported = true;
    }

    /// Sets a variable. This does not change whether it is exported.
    pub fn set(&mut self, name: &str, value: &str) {
        self.vars.entry(name.to_owned()).or_default().value = Value::Text(value.to_owned());
    }

    /// A variable's value (the first element of an array).
    pub fn get(&self, name: &str) -> Option<&str> {
        match &self.vars.get(self.resolved(name))?.value {
            Value::Unset => None,
            Value::Text(text) => Some(text),
            Value::Array(items) => items.get(&0).map(String::as_str),
            Value::Map(items) => items.get("0").map(String::as_str),
        }
    }

    /// The exported variables.
    pub fn env(&self) -> SortedMap<String, String> {
        let exported = self.vars.iter().filter(|(_, var)| var.exported);
        exported.filter_map(|(name, _)| Some((name.clone(), self.get(name)?.to_owned()))).collect::<SortedMap<_, _>>()
    }

    /// The lines of the history with their numbers, the oldest first.
    pub fn history(&self) -> impl DoubleEndedIterator<Item = (usize, &str)> {
        self.history.iter().enumerate().map(|(i, line)| (self.history_start + i + 1, line.as_str()))
    }

    pub(crate) fn remember(&mut self, line: &str) {
        let line = line.trim_end();
        if line.is_empty() || self.history.back().is_some_and(|last| last == line) {
            return;
        }
        self.history.push_back(line.to_owned());
        if self.history.len() > HISTORY_LIMIT {
            self.history.pop_front();
            self.history_start += 1;
        }
    }
}
