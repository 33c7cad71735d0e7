//! The machine on which the shell runs: an executor in virtual time, processes, files and installed programs.

pub mod future;
pub mod job;
pub(crate) mod kernel;
pub(crate) mod listing;
pub(crate) mod loader;
pub(crate) mod meter;
mod mirrors;
mod pausing;
pub mod process;
mod signal;
mod spawn_error;
pub mod usage;

use crate::code::Code;
use crate::interp::session::{Session, SessionHandle};
use crate::io::{Reader, Writer};
use crate::vfs::{Files, FsError, User, Vfs};
use future::LocalBoxFuture;
use job::JobHandle;
use kernel::Kernel;
use process::{Child, Process, Signal, SpawnError, Spec, Stdio};
use sorted::SortedMap;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Wake, Waker};
use usage::{Limits, Used};

/// An installed program.
pub trait Program {
    /// Runs the program and returns its exit code. When the process is killed, the future is dropped, so dropping must
    /// release all resources.
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32>;

    /// Completes a word. `words` are those typed so far, from the program's name to the unfinished word, which can be
    /// empty. Returns `None` while the code for it is being fetched, which the first call starts.
    fn complete(&self, words: &[String], files: &Files) -> Option<Vec<Candidate>> {
        let _ = (words, files);
        Some(Vec::new())
    }

    /// The time to start the program in microseconds; `None` for [`Costs::program`].
    fn start_cost(&self) -> Option<u64> {
        None
    }
}

/// A completion for the word being typed.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Candidate {
    /// The whole completed word.
    pub text: String,
    /// A short description; can be empty.
    pub help: String,
    /// Whether a blank can follow; false for `--flag=` and directories.
    pub complete: bool,
}

impl Candidate {
    /// A complete word without a description.
    pub fn word(text: impl Into<String>) -> Self {
        Self { text: text.into(), help: String::new(), complete: true }
    }
}

/// The duration of operations in virtual microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Costs {
    /// A builtin, an assignment, or an iteration of a loop.
    pub builtin: u64,
    /// Starting a text tool such as `grep`.
    pub tool: u64,
    /// Starting a [`Program`] that does not define its own cost.
    pub program: u64,
}

impl Default for Costs {
    fn default() -> Self {
        Self { builtin: 20, tool: 1_000, program: 3_000 }
    }
}

/// The result of [`Os::run`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// All tasks wait: for time, for input, or for an external event.
    Idle,
    /// The budget was used up. Call again.
    MoreToDo,
    /// Code is being fetched, see [`Process::load`]. Call again later. Until then, nothing runs and virtual time
    /// must not advance.
    Fetching,
}

/// The processes of a machine that do not run in its shell, such as the services and containers of a node.
pub trait Outside {
    /// Their ids and command lines.
    fn processes(&self) -> LocalBoxFuture<'static, Vec<(u32, String)>>;

    /// Sends a signal to one of them. Returns whether the process has taken it.
    fn signal(&self, pid: u32, signal: signal::Signal) -> LocalBoxFuture<'static, bool>;
}

/// A machine: files, clock, programs and processes. Clones are handles to the same machine.
#[derive(Clone)]
pub struct Os(Rc<Machine>);

struct Machine {
    kernel: Rc<Kernel>,
    tasks: RefCell<SortedMap<u64, Task>>,
    ready: Arc<Ready>,
}

struct Task {
    future: LocalBoxFuture<'static, ()>,
    waker: Waker,
}

/// The queue of woken tasks. A `Waker` must be `Send`, hence the lock, which is never contended.
#[derive(Default)]
struct Ready(Mutex<VecDeque<u64>>);

struct TaskWaker {
    id: u64,
    ready: Arc<Ready>,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.ready.push(self.id);
    }
}

impl Ready {
    fn push(&self, id: u64) {
        let mut queue = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if queue.back() != Some(&id) {
            queue.push_back(id);
        }
    }

    fn pop(&self) -> Option<u64> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).pop_front()
    }

    fn is_empty(&self) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).is_empty()
    }
}

impl Os {
    /// Creates a machine with the given files and installs the text tools in `/usr/bin`. `seed` determines
    /// `/dev/urandom` and `$RANDOM`.
    pub fn new(files: Vfs, seed: u64) -> Self {
        Self::with_code(files, seed, Code::LINKED)
    }

    /// Like [`Os::new`], with the location of the language and the tools.
    pub fn with_code(files: Vfs, seed: u64, code: Code) -> Self {
        let os = Self::bare(Kernel::new(files, seed, code));
        loader::prepare(&os);
        os
    }

    fn bare(kernel: Kernel) -> Self {
        Self(Rc::new(Machine { kernel: Rc::new(kernel), tasks: RefCell::default(), ready: Arc::default() }))
    }

    /// Creates a machine with a copy of the files, the same programs and clock, and no processes. The programs still
    /// have their connections to the outside, so install them again in the fork.
    pub fn fork_idle(&self) -> Self {
        Self::bare(self.0.kernel.fork_idle())
    }

    pub(crate) fn kernel(&self) -> &Rc<Kernel> {
        &self.0.kernel
    }

    /// The virtual time of the last [`Os::run`] in microseconds.
    pub fn now(&self) -> u64 {
        self.0.kernel.now.get()
    }

    /// Sets the wall clock (`date`) at virtual time zero, in seconds since 1970.
    pub fn set_epoch(&self, seconds: i64) {
        self.0.kernel.epoch.set(seconds);
        self.0.kernel.first_epoch.set(seconds);
    }

    /// Moves the calendar time by this many seconds, as `date --set` does.
    pub fn move_clock(&self, seconds: i64) {
        self.0.kernel.epoch.set(self.0.kernel.epoch.get().saturating_add(seconds));
    }

    /// A function that returns the machine's time in seconds since 1970. It does not keep the machine alive.
    pub fn clock(&self) -> Rc<dyn Fn() -> i64> {
        let kernel = Rc::downgrade(&self.0.kernel);
        let read = |kernel: Rc<Kernel>| kernel.epoch.get().saturating_add_unsigned(kernel.now.get() / 1_000_000);
        Rc::new(move || kernel.upgrade().map_or(0, read))
    }

    /// Lets `pgrep`, `kill` and their relatives see processes that do not run in the machine's shell.
    pub fn set_outside(&self, outside: Rc<dyn Outside>) {
        self.0.kernel.outside.replace(Some(outside));
    }

    /// Sets the state of the random numbers, so that a copy of a machine gets others.
    pub fn reseed(&self, seed: u64) {
        self.0.kernel.reseed(seed);
    }

    /// Sets the user as which programs start. The default is root.
    pub fn set_user(&self, user: User) {
        self.0.kernel.user.replace(Some(Rc::new(user)));
    }

    /// The machine's files with the permissions of that user.
    fn files_of_login(&self) -> Files {
        Files::new(self.0.kernel.files.clone(), self.0.kernel.user.borrow().clone())
    }

    /// Sets the limits of its control group. Only after this call, the machine counts the resource usage.
    pub fn set_limits(&self, limits: Limits) {
        self.0.kernel.usage.set_limits(limits);
    }

    /// The limits of its control group.
    pub fn limits(&self) -> Limits {
        self.0.kernel.usage.limits().unwrap_or_default()
    }

    /// The resource usage of its programs.
    pub fn used(&self) -> Used {
        self.0.kernel.usage.used(self.now())
    }

    /// The CPU time in microseconds, at a time that the clock of an idle machine may not have reached.
    pub fn cpu_time_at(&self, now: u64) -> u64 {
        self.0.kernel.usage.peek(now).cpu
    }

    /// Whether its programs were killed because they exceeded the memory limit.
    pub fn is_out_of_memory(&self) -> bool {
        self.0.kernel.usage.is_out_of_memory()
    }

    /// Sets where the notices of its programs go. A fork does not inherit this.
    pub fn set_notices(&self, notices: crate::Notices) {
        self.0.kernel.notices.replace(notices);
    }

    /// Gives a notice whenever one of these programs starts.
    pub fn set_caveat(&self, programs: &'static [&'static str], text: &'static str) {
        self.0.kernel.caveat.set(Some((programs, text)));
    }

    /// Gives a notice that no process causes.
    pub fn notice(&self, text: String) {
        self.0.kernel.notices.borrow().give(0, text);
    }

    /// Sets the address of its network interface.
    pub fn set_address(&self, address: &str) {
        self.0.kernel.address.replace(Some(address.to_owned()));
    }

    /// Makes the tools behave like those of BusyBox.
    pub fn set_busybox(&self) {
        self.0.kernel.is_busybox.set(true);
    }

    /// Sets the duration of operations.
    pub fn set_costs(&self, costs: Costs) {
        self.0.kernel.costs.set(costs);
    }

    /// The machine's files.
    pub fn files(&self) -> Files {
        Files::new(self.0.kernel.files.clone(), None)
    }

    /// Installs or replaces a program, with its executable at `/usr/bin/NAME`.
    ///
    /// # Errors
    /// The file system is full.
    pub fn install(&self, name: &str, program: Rc<dyn Program>) -> Result<(), FsError> {
        self.register(name, program);
        self.files().write_executable(&format!("/usr/bin/{name}"), &loader::image(name))
    }

    /// Registers a program without an executable. Its file can come later, for example from an archive, with the
    /// content of [`Os::executable_image`].
    pub fn register(&self, name: &str, program: Rc<dyn Program>) {
        self.0.kernel.programs.borrow_mut().insert(name.to_owned(), program);
    }

    /// The content of an executable file that runs the registered program `name`.
    pub fn executable_image(name: &str) -> Vec<u8> {
        loader::image(name)
    }

    /// Runs a script in a session without a terminal, with captured output. The session keeps its variables, functions
    /// and directory for the next call.
    pub fn exec_script(&self, script: &str, session: &SessionHandle, stdin: Reader) -> JobHandle {
        job::start(self, script, session, stdin)
    }

    /// Starts a program on the streams of a process that can be on another machine, as `sshd` does. `session` is the
    /// login session, and `command` the id of the learner's command.
    ///
    /// # Errors
    /// There is no such program, or the process table is full.
    pub fn start(&self, args: Vec<String>, session: &Session, stdio: Stdio, command: u64) -> Result<Child, SpawnError> {
        let (env, cwd) = (session.env(), session.cwd().to_owned());
        let program = loader::find(self.kernel(), &self.files_of_login(), &args, &env, &cwd).inspect_err(|error| {
            loader::explain(self.kernel(), command, args.first().map_or("", String::as_str), error)
        })?;
        let program = self.after_catching_up(program, &cwd, &args);
        process::start(self.kernel(), program, Spec { args, env, cwd, stdio, group: None, command, parent: 1 })
    }

    /// Starts a container's process 1. It ignores all signals that it does not catch, except SIGKILL.
    ///
    /// # Errors
    /// As [`Os::start`].
    pub fn start_init(&self, args: Vec<String>, session: &Session, stdio: Stdio) -> Result<Child, SpawnError> {
        self.begin_numbers();
        let child = self.start(args, session, stdio, 0)?;
        child.record.is_init.set(true);
        Ok(child)
    }

    /// Starts the first process in a copy of a machine, where it continues the process `first` of the original: a
    /// script continues at its running command, any other program starts again.
    ///
    /// # Errors
    /// As [`Os::start`].
    pub fn go_on(
        &self,
        (original, first): (&Os, &Child),
        args: Vec<String>,
        session: &Session,
        stdio: Stdio,
    ) -> Result<Child, SpawnError> {
        let script = |process: &Rc<process::Proc>| process.script.borrow().as_ref().map(|script| script.copy());
        let processes = original.kernel().processes.borrow();
        let past = processes.iter().map(|(pid, process)| (*pid, script(process))).collect();
        self.kernel().past.replace(past);
        let next = self.kernel().next_pid.replace(first.pid());
        let child = self.start(args, session, stdio, 0)?;
        self.kernel().next_pid.set(next);
        child.record.is_init.set(first.record.is_init.get());
        Ok(child)
    }

    /// The first process gets the id 1, unless the machine has processes.
    fn begin_numbers(&self) {
        if self.kernel().processes.borrow().is_empty() {
            self.kernel().next_pid.set(1);
        }
    }

    /// Starts a process that only waits. If it `is_server`, it ends normally on SIGTERM, SIGQUIT or SIGINT, and goes on
    /// after other signals. Otherwise it handles none. With `is_init`, it is like that of [`Os::start_init`].
    ///
    /// # Errors
    /// The process table is full.
    pub fn start_resting(&self, args: Vec<String>, is_server: bool, is_init: bool) -> Result<Child, SpawnError> {
        let ends_with: &[Signal] = if is_server { &[Signal::Term, Signal::Quit, Signal::Int] } else { &[] };
        let child = self.start_waiting(args, ends_with)?;
        child.record.is_init.set(is_init);
        if is_server {
            Signal::ALL.into_iter().for_each(|signal| child.record.handle(signal));
        }
        Ok(child)
    }

    /// Starts a process that stands for one of another machine. It keeps its signals for [`Child::take_signal`], and
    /// only ends on SIGKILL.
    ///
    /// # Errors
    /// The process table is full.
    pub fn start_mirror(&self, args: Vec<String>) -> Result<Child, SpawnError> {
        let child = self.start_waiting(args, &[])?;
        child.record.is_init.set(child.pid() == 1);
        Signal::ALL.into_iter().for_each(|signal| child.record.handle(signal));
        Ok(child)
    }

    fn start_waiting(&self, args: Vec<String>, ends_with: &'static [Signal]) -> Result<Child, SpawnError> {
        self.begin_numbers();
        let stdio = Stdio { stdin: Reader::null(), stdout: Writer::null(), stderr: Writer::null() };
        let spec = Spec { args, env: SortedMap::new(), cwd: "/".into(), stdio, group: None, command: 0, parent: 0 };
        process::start_with(self.kernel(), spec, move |process| {
            Box::pin(async move {
                process.catch(ends_with).await;
                0
            })
        })
    }

    /// Runs tasks at the time `now` in microseconds until all of them wait or `budget` polls are used up. An earlier
    /// time than in the last call counts as the same time.
    pub fn run(&self, now: u64, budget: u32) -> Progress {
        let machine = &*self.0;
        machine.kernel.advance(now);
        let mut left = budget;
        loop {
            machine.settle();
            if machine.kernel.is_fetching() {
                return Progress::Fetching;
            }
            if left == 0 {
                return if machine.ready.is_empty() { Progress::Idle } else { Progress::MoreToDo };
            }
            let Some(id) = machine.ready.pop() else { return Progress::Idle };
            left -= u32::from(machine.poll(id));
        }
    }

    /// Whether an event since the last [`Os::run`] requires another call.
    pub fn is_stirred(&self) -> bool {
        let Machine { kernel, ready, .. } = &*self.0;
        !ready.is_empty() || !kernel.spawned.borrow().is_empty() || !kernel.killed.borrow().is_empty()
    }

    /// The wall clock in seconds since 1970.
    pub fn wall_clock(&self) -> i64 {
        self.0.kernel.epoch.get().saturating_add_unsigned(self.now() / 1_000_000)
    }

    /// The time of the next timer in microseconds; `None` if there is none.
    pub fn next_timer(&self) -> Option<u64> {
        self.0.kernel.next_timer()
    }

    /// Ends every process at once, as a power cut does.
    pub fn kill_all(&self) {
        let processes: Vec<_> = self.kernel().processes.borrow().values().cloned().collect();
        for process in &processes {
            self.kernel().signal(process, Signal::Kill);
        }
        self.0.settle();
    }

    /// Whether there are processes.
    pub fn is_busy(&self) -> bool {
        !self.0.tasks.borrow().is_empty() || !self.0.kernel.spawned.borrow().is_empty()
    }
}

impl Machine {
    /// Adds new tasks and drops killed ones. Dropping can wake or kill other tasks, so no `RefCell` is borrowed
    /// meanwhile.
    fn settle(&self) {
        loop {
            let spawned = std::mem::take(&mut *self.kernel.spawned.borrow_mut());
            let killed = std::mem::take(&mut *self.kernel.killed.borrow_mut());
            if spawned.is_empty() && killed.is_empty() {
                return;
            }
            for (id, future) in spawned {
                let waker = Waker::from(Arc::new(TaskWaker { id, ready: self.ready.clone() }));
                self.tasks.borrow_mut().insert(id, Task { future, waker });
                self.ready.push(id);
            }
            for id in killed {
                let task = self.tasks.borrow_mut().remove(&id);
                drop(task);
            }
        }
    }

    /// Polls a task. Returns false if it no longer exists.
    fn poll(&self, id: u64) -> bool {
        let Some(mut task) = self.tasks.borrow_mut().remove(&id) else { return false };
        let waker = task.waker.clone();
        if task.future.as_mut().poll(&mut Context::from_waker(&waker)).is_pending() {
            self.tasks.borrow_mut().insert(id, task);
        }
        true
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        // Tasks hold the kernel, so the kernel must not keep tasks that were never started.
        let spawned = std::mem::take(&mut *self.kernel.spawned.borrow_mut());
        drop(spawned);
        let tasks = std::mem::take(&mut *self.tasks.borrow_mut());
        drop(tasks);
        // A script holds its subshells, which hold the kernel.
        let processes = std::mem::take(&mut *self.kernel.processes.borrow_mut());
        drop(processes);
    }
}
