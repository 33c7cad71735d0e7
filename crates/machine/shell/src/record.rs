//! A record of the latest command lines: which programs they ran, and what those reported about their failures.
//!
//! Recording takes no virtual time, and only `why` depends on the record.

use crate::interp::session::{Session, SessionHandle};
use crate::io::{Tty, WeakTty};
use crate::os::kernel::Kernel;
use crate::os::process::Process;
use crate::vfs::{Files, User};
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

const LINES_MAX: usize = 16;
/// The most runs of a line, and the most facts of a run. Later ones are not recorded.
pub const RUNS_MAX: usize = 24;
const FACTS_MAX: usize = 32;
/// The most bytes of a line, of the arguments of a run, or of a text in a fact.
pub const TEXT_MAX: usize = 16 << 10;

/// The latest lines of the machines that share this handle.
#[derive(Clone, Default)]
pub struct Recorder(Rc<RefCell<VecDeque<Rc<Line>>>>);

/// How far a line has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The shell waits for the rest of it.
    Incomplete,
    Running,
    /// With its exit code.
    Ended(i32),
}

/// A command line. It refers to its shell weakly, because the shell's machine owns the record.
pub struct Line {
    /// Counts from 1.
    pub id: u64,
    /// See [`Process::command_id`]; 0 if the line did not run.
    pub command: u64,
    /// Without the last line break; empty if it is longer than [`TEXT_MAX`].
    pub text: String,
    /// In virtual microseconds.
    pub started: u64,
    /// The working directory before it ran.
    pub cwd: String,
    /// Who typed it.
    pub user: Rc<User>,
    pub(crate) stage: Cell<Stage>,
    pub(crate) tty: Option<WeakTty>,
    kernel: Weak<Kernel>,
    session: Weak<RefCell<Session>>,
    runs: RefCell<Vec<Rc<Run>>>,
}

/// A simple command that a line has run, on any machine.
pub struct Run {
    /// The words after all expansions; never empty.
    pub args: Vec<String>,
    pub cwd: String,
    pub(crate) code: Cell<Option<i32>>,
    kernel: Weak<Kernel>,
    facts: RefCell<Vec<Rc<dyn Any>>>,
}

/// The fact that a command did not start, because one of its redirections failed.
pub struct FailedRedirection;

impl Recorder {
    /// The lines, the oldest first.
    pub fn lines(&self) -> Vec<Rc<Line>> {
        self.0.borrow().iter().cloned().collect()
    }

    /// The latest of the lines that have ended, if it has failed.
    pub fn fresh_failure(&self) -> Option<Rc<Line>> {
        let line = self.0.borrow().iter().rfind(|line| matches!(line.stage(), Stage::Ended(_))).cloned();
        line.filter(|line| line.stage() != Stage::Ended(0))
    }

    /// Adds a fact to the latest unfinished run of a command, for a part of the machine that knows no process.
    pub fn record(&self, command: u64, fact: impl Any) {
        if let Some(run) = self.unfinished_run(command, &[]) {
            run.add(Rc::new(fact));
        }
    }

    fn running_line(&self, command: u64) -> Option<Rc<Line>> {
        self.0.borrow().iter().rfind(|line| line.command == command && line.stage() == Stage::Running).cloned()
    }

    /// The run with room for a fact whose words end with `args`. Those of `sudo` and `timeout` begin with more.
    fn unfinished_run(&self, command: u64, args: &[String]) -> Option<Rc<Run>> {
        let line = self.running_line(command)?;
        let run = line.runs.borrow().iter().rfind(|run| run.code().is_none() && run.args.ends_with(args)).cloned();
        run.filter(|run| run.facts.borrow().len() < FACTS_MAX)
    }
}

impl Line {
    pub fn stage(&self) -> Stage {
        self.stage.get()
    }

    /// The simple commands in the order in which they started.
    pub fn runs(&self) -> Vec<Rc<Run>> {
        self.runs.borrow().clone()
    }

    /// The recorded lines before it, the oldest first; none once its machine is gone.
    pub fn earlier(&self) -> Vec<Rc<Line>> {
        let mut lines =
            self.kernel.upgrade().map_or_else(Vec::new, |kernel| kernel.notices.borrow().recorder().lines());
        lines.retain(|line| line.id < self.id);
        lines
    }

    /// The current state of its shell; `None` once that has ended.
    pub fn session(&self) -> Option<SessionHandle> {
        self.session.upgrade()
    }

    /// Whether its shell runs on this machine.
    pub fn is_on(&self, os: &crate::Os) -> bool {
        self.kernel.as_ptr() == Rc::as_ptr(os.kernel())
    }

    /// Whether it is running, and waits for a line from the keyboard.
    pub fn waits_for_input(&self) -> bool {
        self.running_at().is_some_and(|tty| tty.is_read() && !tty.is_raw())
    }

    /// Whether it is running, and a full-screen program has its terminal.
    pub fn is_full_screen(&self) -> bool {
        self.running_at().is_some_and(|tty| tty.is_raw())
    }

    fn running_at(&self) -> Option<Tty> {
        self.tty.as_ref().filter(|_| self.stage() == Stage::Running)?.upgrade()
    }
}

impl Run {
    /// The exit code; `None` while it runs, or if its shell was interrupted.
    pub fn code(&self) -> Option<i32> {
        self.code.get()
    }

    /// The facts of a type, in the order in which they were recorded.
    pub fn facts<T: Any>(&self) -> Vec<Rc<T>> {
        self.facts.borrow().iter().filter_map(|fact| fact.clone().downcast().ok()).collect()
    }

    /// The latest fact of a type.
    pub fn fact<T: Any>(&self) -> Option<Rc<T>> {
        self.facts().pop()
    }

    pub fn has_facts(&self) -> bool {
        !self.facts.borrow().is_empty()
    }

    /// The files of its machine; `None` once that is gone.
    pub fn files(&self) -> Option<Files> {
        Some(Files::new(self.kernel.upgrade()?.files.clone(), None))
    }

    /// The name of its machine; `None` once that is gone.
    pub fn hostname(&self) -> Option<String> {
        Some(self.kernel.upgrade()?.hostname())
    }

    pub(crate) fn add(&self, fact: Rc<dyn Any>) {
        self.facts.borrow_mut().push(fact);
    }
}

impl Process {
    /// Records a typed fact that may explain the result of this program. `fact` is only called if there is room.
    pub fn record_fact<T: Any>(&self, fact: impl FnOnce() -> T) {
        self.record_fact_of(&self.args, fact);
    }

    pub(crate) fn record_fact_of<T: Any>(&self, args: &[String], fact: impl FnOnce() -> T) {
        if let Some(run) = self.recorder().unfinished_run(self.command_id(), args) {
            run.add(Rc::new(fact()));
        }
    }

    /// Records a line that this shell has read.
    pub(crate) fn record_line(&self, text: &str, session: &SessionHandle, stage: Stage) -> Rc<Line> {
        let recorder = self.recorder();
        let mut lines = recorder.0.borrow_mut();
        let line = Rc::new(Line {
            id: lines.back().map_or(1, |last| last.id + 1),
            command: if stage == Stage::Running { self.command_id() } else { 0 },
            text: if text.len() > TEXT_MAX { "" } else { text.trim_end_matches('\n') }.to_owned(),
            started: self.now(),
            cwd: session.borrow().cwd().to_owned(),
            user: self.user(),
            stage: Cell::new(stage),
            tty: self.stdin.terminal().map(|tty| tty.downgrade()),
            kernel: Rc::downgrade(&self.kernel),
            session: Rc::downgrade(session),
            runs: RefCell::default(),
        });

        // A line that goes on replaces its beginning.
        lines.retain(|old| old.stage() != Stage::Incomplete || !old.session.ptr_eq(&line.session));
        if lines.len() == LINES_MAX {
            lines.pop_front();
        }
        lines.push_back(line.clone());
        line
    }

    /// Records a simple command that this shell is about to run.
    pub(crate) fn record_run(&self, args: &[String], cwd: &str) -> Option<Rc<Run>> {
        let line = self.recorder().running_line(self.command_id())?;
        let mut runs = line.runs.borrow_mut();
        if runs.len() == RUNS_MAX || args.is_empty() || args.iter().map(|arg| arg.len() + 1).sum::<usize>() > TEXT_MAX {
            return None;
        }

        runs.push(Rc::new(Run {
            args: args.to_vec(),
            cwd: cwd.to_owned(),
            code: Cell::new(None),
            kernel: Rc::downgrade(&self.kernel),
            facts: RefCell::default(),
        }));
        runs.last().cloned()
    }

    /// The record of its machine.
    pub fn recorder(&self) -> Recorder {
        self.kernel.notices.borrow().recorder()
    }
}
