//! Records which part of a script is running, so that a copy of the machine can continue there.

use super::session::{Options, SessionHandle};
use super::shell::Shell;
use crate::os::process::{Child, Signal, SpawnError};
use sorted::SortedMap;
use std::cell::RefCell;
use std::rc::Rc;

/// The commands of the ERR, RETURN and DEBUG traps.
pub(crate) type Traps = SortedMap<&'static str, String>;

/// One level on the way from the script to the running command.
#[derive(Clone)]
pub(crate) enum Step {
    /// The number of the part in a text, list, `&&`/`||` chain or compound command.
    Part(usize),
    /// The current iteration of a `for` loop, with the loop's words.
    Turn(Rc<[String]>, usize),
    /// A function call, with the caller's parameters and the traps that the function does not inherit.
    Call(String, Vec<String>, Traps),
    /// A program with its arguments and start time.
    Program(Vec<String>, u64),
    /// Subshells.
    Forks(Vec<Child>),
    /// A builtin command or a trap, which the copy runs again from the start.
    Whole,
}

/// The state of a shell's script, stored in its process record.
pub(crate) struct Script {
    pub session: SessionHandle,
    pub steps: RefCell<Vec<Step>>,
    pub exit_trap: RefCell<Option<String>>,
    /// The commands to run after a signal; empty to ignore it.
    pub signal_traps: RefCell<Vec<(Signal, String)>>,
    pub other_traps: RefCell<Traps>,
}

impl Script {
    pub fn new(session: SessionHandle) -> Self {
        let (steps, exit_trap, signal_traps, other_traps) = Default::default();
        Self { session, steps, exit_trap, signal_traps, other_traps }
    }

    /// Removes the traps that a function does not inherit, and returns them.
    pub fn suspend_traps(&self, options: Options) -> Traps {
        let mut traps = self.other_traps.borrow_mut();
        let names = ["DEBUG", "ERR", "RETURN"].into_iter().filter(|name| !options.inherits(name));
        names.filter_map(|name| Some((name, traps.remove(name)?))).collect()
    }

    /// Sets these traps again after the function, except those that it replaced.
    pub fn resume_traps(&self, suspended: Traps) {
        let mut traps = self.other_traps.borrow_mut();
        for (name, trap) in suspended {
            traps.entry(name).or_insert(trap);
        }
    }

    /// A copy of the current state, for a copy of the machine.
    pub fn copy(&self) -> Self {
        let session = self.session.borrow();
        let copy = session.clone();
        copy.jobs.handle().replace(session.jobs.handle().borrow().clone());
        // An interactive shell waits for its next line.
        let goes_on = |step: &&Step| !session.options.interactive && !matches!(step, Step::Whole);
        let steps = self.steps.borrow().iter().take_while(goes_on).cloned().collect();
        Self {
            session: copy.into_handle(),
            steps: RefCell::new(steps),
            exit_trap: self.exit_trap.clone(),
            signal_traps: self.signal_traps.clone(),
            other_traps: self.other_traps.clone(),
        }
    }
}

/// Removes a step when it is dropped.
pub(super) struct Under<'a>(&'a Script, usize);

impl Drop for Under<'_> {
    fn drop(&mut self) {
        self.0.steps.borrow_mut().truncate(self.1);
    }
}

impl Shell {
    /// Records a step until the result is dropped.
    pub(super) fn under(&self, step: Step) -> Under<'_> {
        let mut steps = self.script.steps.borrow_mut();
        steps.push(step);
        Under(&self.script, steps.len() - 1)
    }

    /// The next step towards the command with which a copy continues; `None` if the copy runs from the beginning.
    pub(super) fn ahead(&self) -> Option<Step> {
        let mut ahead = self.ahead.borrow_mut();
        if ahead.is_empty() { None } else { Some(ahead.remove(0)) }
    }

    /// The same for a part; returns its number.
    pub(super) fn part_ahead(&self) -> Option<usize> {
        match self.ahead()? {
            Step::Part(number) => Some(number),
            _ => None,
        }
    }

    /// The same for subshells.
    pub(super) fn forks_ahead(&self) -> Vec<Child> {
        match self.ahead() {
            Some(Step::Forks(children)) => children,
            _ => Vec::new(),
        }
    }

    /// Starts a subshell. In a copy, it gets the process id of the original subshell, unless that had already ended.
    pub(super) fn again(
        &self,
        past: Option<&Child>,
        start: impl FnOnce() -> Result<Child, SpawnError>,
    ) -> Result<Child, SpawnError> {
        let Some(child) = past else { return start() };
        if !self.kernel().past.borrow().contains_key(&child.pid()) {
            return Ok(child.clone());
        }
        let next = self.kernel().next_pid.replace(child.pid());
        let started = start();
        self.kernel().next_pid.set(next);
        started
    }

    /// Restarts the background jobs in a copy.
    pub(super) fn start_jobs_again(&self) {
        let jobs = self.jobs.borrow().all();
        for job in jobs {
            let started = self.again(Some(&job.child), || self.fork_item(&job.item, &self.io));
            let mut jobs = self.jobs.borrow_mut();
            if let (Ok(child), Some(job)) = (started, jobs.list.iter_mut().find(|one| one.number == job.number)) {
                job.child = child;
            }
        }
    }
}
