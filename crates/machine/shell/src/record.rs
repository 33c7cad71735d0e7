//! A record of the latest command lines: which programs they ran, and what those reported about their failures.
//!
//! Recording takes no virtual time, and only `why` depends on the record.

use crate::effects::Effects;
use crate::interp::session::{Session, SessionHandle};
use crate::io::{Link, Tty, WeakTty};
use crate::os::kernel::Kernel;
use crate::os::process::{Child, Process};
use crate::vfs::{Files, PipelineStage, User};
use std::any::Any;
use std::cell::{Cell, Ref, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

const LINES_MAX: usize = 16;
/// The most older lines that are kept for their effects.
const CHANGES_MAX: usize = 32;
/// How many of the first runs of a line are recorded, and how many of the latest ones after those.
pub const RUNS_MAX: usize = 24;
const LATEST_RUNS_MAX: usize = 8;
/// The most facts of a run. Later ones are not recorded.
const FACTS_MAX: usize = 32;
/// The most bytes of a run's error message.
const ERROR_MAX: usize = 1 << 10;
/// The most bytes of a line, of the arguments of a run, or of a text in a fact.
pub const TEXT_MAX: usize = 16 << 10;

/// The latest lines of the machines that share this handle.
#[derive(Clone, Default)]
pub struct Recorder(Rc<RefCell<VecDeque<Rc<Line>>>>, Rc<Typed>);

#[derive(Default)]
struct Typed {
    /// How often Enter has been pressed at any terminal.
    submissions: Cell<usize>,
    /// Typed lines before the latest ones that have changed something, so that looking around does not push them out.
    changes: RefCell<VecDeque<Rc<Line>>>,
    /// The id of the latest command on any machine.
    latest_command: Cell<u64>,
    /// The open links to containers, each with the command of its client.
    links: RefCell<Vec<(u64, Weak<Link>)>>,
}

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
    /// The [submission](Recorder::count_submission) that has begun it.
    pub submission: usize,
    /// The working directory before it ran.
    pub cwd: String,
    /// Who typed it.
    pub user: Rc<User>,
    pub(crate) stage: Cell<Stage>,
    pub(crate) effects: RefCell<Effects>,
    pub(crate) tty: Option<WeakTty>,
    /// See [`Tty::console`].
    pub(crate) console: Option<WeakTty>,
    kernel: Weak<Kernel>,
    session: Weak<RefCell<Session>>,
    runs: RefCell<Vec<Rc<Run>>>,
    commands: RefCell<Vec<Rc<Run>>>,
}

/// A command that a line has run, on any machine: a simple command of a shell, or one of `xargs` or `find`.
pub struct Run {
    /// The words after all expansions; never empty.
    pub args: Vec<String>,
    pub cwd: String,
    /// The function, script or `xargs` that has run it; `None` for a command of the line itself, and for a helper.
    pub caller: Option<Rc<Run>>,
    /// Whether a program has run it for its own purposes, as `systemctl` does with the script of a unit.
    pub is_helper: bool,
    /// The script in which it is written; empty if it is in none.
    pub file: String,
    pub(crate) may_fail: Cell<bool>,
    line: u64,
    /// The position in `args` at which [`Run::words`] begin.
    start: Cell<usize>,
    code: Cell<Option<i32>>,
    kernel: Weak<Kernel>,
    facts: RefCell<Vec<Rc<dyn Any>>>,
    last_error: RefCell<Option<String>>,
}

/// What a process is running. Its children inherit this.
#[derive(Clone, Default)]
pub(crate) struct Activity {
    pub run: Option<Rc<Run>>,
    /// See [`Run::is_helper`].
    pub is_helper: bool,
    /// The command of the innermost pipeline of which it is a part.
    pub stage: Option<Rc<PipelineStage>>,
}

/// The fact that a command did not start, because one of its redirections failed.
pub struct FailedRedirection;

impl Recorder {
    /// Gives the next number, from 1 on, to the text that a terminal is about to get.
    pub fn count_submission(&self) {
        self.1.submissions.set(self.latest_submission() + 1);
    }

    pub(crate) fn latest_submission(&self) -> usize {
        self.1.submissions.get()
    }

    /// The id for a new command, which is above all earlier ones and not below `least`.
    pub(crate) fn next_command(&self, least: u64) -> u64 {
        self.1.latest_command.set(least.max(self.1.latest_command.get() + 1));
        self.1.latest_command.get()
    }

    pub(crate) fn add_link(&self, command: u64, link: &Rc<Link>) {
        let mut links = self.1.links.borrow_mut();
        links.retain(|(_, other)| other.strong_count() > 0);
        links.push((command, Rc::downgrade(link)));
    }

    pub(crate) fn link_of(&self, command: u64) -> Option<Rc<Link>> {
        self.1.links.borrow().iter().rfind(|(client, _)| *client == command && command != 0)?.1.upgrade()
    }

    /// Typed lines before [`Self::lines`] that have effects, the oldest first.
    pub fn older_changes(&self) -> Vec<Rc<Line>> {
        self.1.changes.borrow().iter().cloned().collect()
    }

    /// The innermost line of a command that still runs, or else its last one.
    pub fn line_of(&self, command: u64) -> Option<Rc<Line>> {
        self.running_line(command).or_else(|| self.0.borrow().iter().rfind(|line| line.command == command).cloned())
    }

    /// The lines, the oldest first.
    pub fn lines(&self) -> Vec<Rc<Line>> {
        self.0.borrow().iter().cloned().collect()
    }

    /// Adds a fact to the latest unfinished run of a command, for a part of the machine that knows no process.
    pub fn record(&self, command: u64, fact: impl Any) {
        if let Some(run) = self.unfinished_run(command, &[]) {
            run.add(Rc::new(fact));
        }
    }

    /// Removes the facts that have turned out to explain nothing from the latest unfinished run of a command.
    pub fn retract<T: Any>(&self, command: u64, is_void: impl Fn(&T) -> bool) {
        if let Some(run) = self.current_run(command, &[]) {
            run.facts.borrow_mut().retain(|fact| !fact.downcast_ref().is_some_and(&is_void));
        }
    }

    fn running_line(&self, command: u64) -> Option<Rc<Line>> {
        self.0.borrow().iter().rfind(|line| line.command == command && line.stage() == Stage::Running).cloned()
    }

    /// The unfinished run whose words end with `args`. Those of `sudo` and `timeout` begin with more. A pipeline has
    /// several, so that of the running process comes first.
    fn current_run(&self, command: u64, args: &[String]) -> Option<Rc<Run>> {
        let line = self.running_line(command)?;
        let fits = |run: &Rc<Run>| run.line == line.id && run.code().is_none() && run.args.ends_with(args);
        let own = crate::effects::current_activity().run.filter(fits);
        own.or_else(|| line.runs.borrow().iter().rfind(|run| fits(run)).cloned())
    }

    /// The same, if it has room for a fact.
    fn unfinished_run(&self, command: u64, args: &[String]) -> Option<Rc<Run>> {
        self.current_run(command, args).filter(|run| run.facts.borrow().len() < FACTS_MAX)
    }
}

impl Line {
    pub fn effects(&self) -> Ref<'_, Effects> {
        self.effects.borrow()
    }

    pub fn stage(&self) -> Stage {
        self.stage.get()
    }

    /// Its first and its latest runs, in the order in which they started.
    pub fn runs(&self) -> Vec<Rc<Run>> {
        self.runs.borrow().clone()
    }

    /// Its runs without the functions and scripts that have called others.
    pub fn programs(&self) -> Vec<Rc<Run>> {
        let all = self.runs.borrow();
        let is_caller = |run: &Rc<Run>| all.iter().flat_map(|other| &other.caller).any(|it| Rc::ptr_eq(it, run));
        all.iter().filter(|run| !is_caller(run)).cloned().collect()
    }

    /// The first simple commands of its shells, at most [`RUNS_MAX`]. This list only grows.
    pub fn commands(&self) -> Vec<Rc<Run>> {
        self.commands.borrow().clone()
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
    /// The program that has run, and its arguments: `args` without `sudo`, `env` and the like. Never empty.
    pub fn words(&self) -> &[String] {
        &self.args[self.start.get()..]
    }

    /// The last one in the chain of its callers, or else this run.
    pub fn outermost(&self) -> &Run {
        self.caller.as_deref().map_or(self, Run::outermost)
    }

    /// Whether its shell tests its exit code, or discards its errors.
    pub fn may_fail(&self) -> bool {
        self.may_fail.get()
    }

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

    /// The beginning of its last message on standard error, wherever that has gone.
    pub fn last_error(&self) -> Option<String> {
        self.last_error.borrow().clone()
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

impl Kernel {
    /// The id and the [number](crate::Running::number) for a command that no other one runs.
    pub(crate) fn next_command(&self) -> (u64, u64) {
        let number = self.commands.get() + 1;
        self.commands.set(number);
        // A fork has a new record, but its ids go on.
        (self.notices.borrow().recorder().next_command(number), number)
    }
}

impl Child {
    /// Separates a process that has not run yet from the command that has started it, so that its requests are not yours.
    pub fn leave_command(&self) {
        self.record.command.set(0);
    }

    /// Counts its effects for the running line of a command that has started it through the cluster.
    pub fn work_for(&self, recorder: &Recorder, command: u64) {
        if let Some(line) = recorder.running_line(command) {
            self.record.origin.replace(Rc::downgrade(&line));
        }
    }
}

impl Process {
    /// Records a typed fact that may explain the result of this program. `fact` is only called if there is room.
    pub fn record_fact<T: Any>(&self, fact: impl FnOnce() -> T) {
        self.record_fact_of(&self.args, fact);
    }

    /// Records a message that this program writes to standard error, for `why` to quote.
    pub fn record_error(&self, text: &[u8]) {
        let text = text.trim_ascii();
        if !text.is_empty()
            && let Some(run) = self.recorder().current_run(self.command_id(), &self.args)
        {
            run.last_error.replace(Some(String::from_utf8_lossy(&text[..text.len().min(ERROR_MAX)]).into_owned()));
        }
    }

    pub(crate) fn record_fact_of<T: Any>(&self, args: &[String], fact: impl FnOnce() -> T) {
        if let Some(run) = self.recorder().unfinished_run(self.command_id(), args) {
            run.add(Rc::new(fact()));
        }
    }

    /// Records a line that this shell has read. A shell in a container knows no `submission`, and gets the latest one.
    pub(crate) fn record_line(
        &self,
        text: &str,
        session: &SessionHandle,
        stage: Stage,
        submission: Option<usize>,
    ) -> Rc<Line> {
        let recorder = self.recorder();
        let mut lines = recorder.0.borrow_mut();
        let line = Rc::new(Line {
            id: lines.back().map_or(1, |last| last.id + 1),
            command: if stage == Stage::Running { self.command_id() } else { 0 },
            text: if text.len() > TEXT_MAX { "" } else { text.trim_end_matches('\n') }.to_owned(),
            started: self.now(),
            submission: submission.unwrap_or_else(|| recorder.latest_submission()),
            cwd: session.borrow().cwd().to_owned(),
            user: self.user(),
            stage: Cell::new(stage),
            effects: RefCell::default(),
            tty: self.stdin.terminal().map(|tty| tty.downgrade()),
            console: self.stdin.terminal().and_then(|tty| tty.console()).map(|tty| tty.downgrade()),
            kernel: Rc::downgrade(&self.kernel),
            session: Rc::downgrade(session),
            runs: RefCell::default(),
            commands: RefCell::default(),
        });

        // A line that goes on replaces its beginning.
        lines.retain(|old| old.stage() != Stage::Incomplete || !old.session.ptr_eq(&line.session));
        if lines.len() == LINES_MAX
            && let Some(oldest) = lines.pop_front().filter(|old| old.tty.is_some() && !old.effects().is_empty())
        {
            let mut changes = recorder.1.changes.borrow_mut();
            if changes.len() == CHANGES_MAX {
                changes.pop_front();
            }
            changes.push_back(oldest);
        }
        lines.push_back(line.clone());

        if stage == Stage::Running {
            self.record.origin.replace(Rc::downgrade(&line));
            self.record.activity.take();
        }
        line
    }

    /// Records a simple command that this shell is about to run. `file` is the script that contains it.
    pub(crate) fn begin_command(&self, args: &[String], cwd: &str, file: String) -> Option<Rc<Run>> {
        let line = self.recorder().running_line(self.command_id())?;
        let run = self.begin_run(args, cwd, file)?;
        let mut commands = line.commands.borrow_mut();
        if commands.len() < RUNS_MAX {
            commands.push(run.clone());
        }
        Some(run)
    }

    /// Records a command that this process is about to run. Until [`Self::end_run`], it is the caller of further ones.
    pub(crate) fn begin_run(&self, args: &[String], cwd: &str, file: String) -> Option<Rc<Run>> {
        let line = self.recorder().running_line(self.command_id())?;
        if args.is_empty() || args.iter().map(|arg| arg.len() + 1).sum::<usize>() > TEXT_MAX {
            return None;
        }

        let mut runs = line.runs.borrow_mut();
        if runs.len() == RUNS_MAX + LATEST_RUNS_MAX {
            let oldest = runs[RUNS_MAX..].iter().position(|run| run.code().is_some())?;
            runs.remove(RUNS_MAX + oldest);
        }

        let mut activity = self.record.activity.borrow_mut();
        let run = Rc::new(Run {
            args: args.to_vec(),
            cwd: cwd.to_owned(),
            caller: activity.run.clone().filter(|caller| caller.line == line.id && !activity.is_helper),
            is_helper: activity.is_helper,
            file,
            may_fail: Cell::new(false),
            line: line.id,
            start: Cell::new(0),
            code: Cell::new(None),
            kernel: Rc::downgrade(&self.kernel),
            facts: RefCell::default(),
            last_error: RefCell::default(),
        });
        activity.run = Some(run.clone());
        runs.push(run.clone());
        Some(run)
    }

    pub(crate) fn end_run(&self, run: &Run, code: i32) {
        run.code.set(Some(code));
        self.record.activity.borrow_mut().run.clone_from(&run.caller);
    }

    /// Records that this program only runs the command at the end of its arguments, as `sudo` does. Returns false if
    /// they do not end with `args`.
    pub fn record_wrapped(&self, args: &[String]) -> bool {
        let activity = self.record.activity.borrow();
        let Some(run) = activity.run.as_ref().filter(|run| !args.is_empty() && run.args.ends_with(args)) else {
            return false;
        };
        run.start.set(run.args.len() - args.len());
        true
    }

    /// Whether a child with these words is the command that this process has recorded, and so no helper.
    pub(crate) fn has_recorded(&self, args: &[String]) -> bool {
        self.record.activity.borrow().run.as_ref().is_some_and(|run| run.words() == args)
    }

    /// The record of its machine.
    pub fn recorder(&self) -> Recorder {
        self.kernel.notices.borrow().recorder()
    }
}
