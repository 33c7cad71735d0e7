//! What the processes of a line have changed. A process works for the line of the one that has started it, on any machine.
//!
//! Noting an effect takes no virtual time, and no program reads it.

use crate::os::process::Proc;
use crate::record::{Activity, Line, Stage};
use crate::vfs::path;
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

/// The most files of a line, and the most other effects.
const EFFECTS_MAX: usize = 64;

thread_local! {
    /// The process whose turn it is.
    static RUNNING: RefCell<Option<Rc<Proc>>> = const { RefCell::new(None) };
    /// Whether the current use of files is that process's own, and not the machine's.
    static IS_OWN_ACCESS: Cell<bool> = const { Cell::new(false) };
}

/// A file or a folder that was created, changed or removed.
#[derive(Clone, Debug)]
pub struct ChangedFile {
    /// The real path in its own file system.
    pub path: String,
    /// The program that changed it first.
    pub program: String,
    /// Its bytes before the line and now; `None` if it does not exist. Only a regular file has any.
    pub before: Option<u64>,
    pub after: Option<u64>,
}

/// The effect that a job or a daemon was started, or that a process was signaled.
#[derive(PartialEq, Eq)]
pub struct ChangedProcess;

/// The effect that an interactive shell has another environment, directory or alias.
#[derive(PartialEq, Eq)]
pub struct ChangedShell;

/// The effects of a line, each once.
#[derive(Default)]
pub struct Effects {
    pub files: Vec<ChangedFile>,
    others: Vec<Box<dyn Any>>,
    /// Whether some did not fit.
    pub is_cut: bool,
    /// How often they have changed while the line ran.
    pub version: usize,
}

impl Effects {
    pub fn is_empty(&self) -> bool {
        self.files.is_empty() && self.others.is_empty() && !self.is_cut
    }

    /// Those of a type, in order.
    pub fn of_type<T: Any>(&self) -> impl Iterator<Item = &T> {
        self.others.iter().filter_map(|effect| effect.downcast_ref())
    }
}

impl Line {
    /// Adds an effect of any type.
    pub fn note<T: Any + PartialEq>(&self, effect: T) {
        let mut effects = self.effects.borrow_mut();
        if effects.others.len() == EFFECTS_MAX {
            effects.is_cut = true;
        } else if !effects.of_type::<T>().any(|known| *known == effect) {
            effects.others.push(Box::new(effect));
            effects.version += usize::from(self.stage() == Stage::Running);
        }
    }

    fn note_file(&self, file: &str, before: Option<u64>, after: Option<u64>, process: &Proc) {
        let mut effects = self.effects.borrow_mut();
        match effects.files.iter().rposition(|known| known.path == file) {
            // A temporary file leaves nothing behind.
            Some(index) if after.is_none() && effects.files[index].before.is_none() => {
                effects.files.remove(index);
            }
            Some(index) => {
                effects.files[index].after = after;
                return;
            }
            None if effects.files.len() == EFFECTS_MAX => {
                effects.is_cut = true;
                return;
            }
            None => {
                let program = path::file_name(process.line.borrow().split(' ').next().unwrap_or_default()).to_owned();
                effects.files.push(ChangedFile { path: file.to_owned(), program, before, after });
            }
        }
        effects.version += usize::from(self.stage() == Stage::Running);
    }
}

/// Adds an effect to the line for which the running process works, if there is one.
pub fn note<T: Any + PartialEq>(effect: T) {
    if let Some(line) = current_line().upgrade() {
        line.note(effect);
    }
}

/// See [`ChangedFile`] for the sizes.
pub(crate) fn note_file(file: &str, before: Option<u64>, after: Option<u64>) {
    if IS_OWN_ACCESS.get()
        && let Some(process) = RUNNING.with_borrow(Clone::clone)
        && let Some(line) = current_line().upgrade()
    {
        line.note_file(file, before, after, &process);
    }
}

/// The [`Line::submission`] that is changing a file; `None` if the machine itself is.
pub(crate) fn current_writer() -> Option<usize> {
    if IS_OWN_ACCESS.get() { current_line().upgrade().map(|line| line.submission) } else { None }
}

/// The process whose turn it is; `None` while the machine itself runs.
pub(crate) fn running_process() -> Option<Rc<Proc>> {
    RUNNING.with_borrow(Clone::clone)
}

pub(crate) fn current_line() -> Weak<Line> {
    RUNNING.with_borrow(|running| running.as_ref().map_or_else(Weak::new, |process| process.origin.borrow().clone()))
}

pub(crate) fn current_activity() -> Activity {
    RUNNING.with_borrow(|running| running.as_ref().map(|process| process.activity.borrow().clone()).unwrap_or_default())
}

/// Begins or ends the turn of a process. Returns the previous one.
pub(crate) fn set_running(process: Option<Rc<Proc>>) -> Option<Rc<Proc>> {
    RUNNING.replace(process)
}

/// Sets whether changes of files count as effects. Returns the previous setting.
pub(crate) fn set_own_access(is_own: bool) -> bool {
    IS_OWN_ACCESS.replace(is_own)
}
