//! Processes: the interface to the machine for a program, and the interface to a child process for its parent.

use super::future::LocalBoxFuture;
use super::kernel::Kernel;
use super::meter::{self, Work};
use super::pausing::Pausing;
pub use super::signal::{ExitStatus, Signal};
pub use super::spawn_error::SpawnError;
use super::usage::{Busy, Memory};
use super::{Program, loader};
use crate::interp::script::Script;
use crate::io::{Reader, Writer};
use crate::lazy::Lazy;
use crate::limits::Limit;
use crate::vfs::{Files, User, path};
use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use std::task::{Poll, Waker};

/// The kernel's record of a process.
pub(crate) struct Proc {
    pub pid: u32,
    pub parent: u32,
    pub group: Cell<u32>,
    pub task: u64,
    /// The command line, as shown by `ps`. `exec` replaces it.
    pub line: RefCell<String>,
    /// The id of the learner's command to which it belongs.
    pub command: Cell<u64>,
    /// The line that gets its effects.
    pub origin: RefCell<std::rc::Weak<crate::record::Line>>,
    pub activity: RefCell<crate::record::Activity>,
    /// The user; `None` is root.
    pub user: RefCell<Option<Rc<User>>>,
    /// Its network namespace; empty for the default one.
    pub network: RefCell<Rc<str>>,
    pub status: Cell<Option<ExitStatus>>,
    caught: Cell<u32>,
    ignored: Cell<u32>,
    /// Whether its shell has released it (`disown`), so that it survives the end of the terminal.
    pub disowned: Cell<bool>,
    /// Whether a shell has started it with `&`.
    pub is_background: Cell<bool>,
    /// Whether it is process 1 of a container, which ignores signals that it does not catch.
    pub is_init: Cell<bool>,
    /// The time of the machine at which it started, in microseconds.
    pub started: u64,
    /// In a copy of a machine, how long it had already run in the original, in microseconds.
    pub elapsed: Cell<u64>,
    /// The running script, if it is a shell.
    pub script: RefCell<Option<Rc<Script>>>,
    /// Whether it is a shell that has not replaced itself with another program.
    pub is_shell: Cell<bool>,
    /// Whether it has caught a signal since it last ran.
    pub is_signalled: Cell<bool>,
    /// In BusyBox, the exit code for the error that it has reported.
    pub busybox_failure: Cell<Option<i32>>,
    pub pausing: Pausing,
    pending: RefCell<VecDeque<Signal>>,
    wakers: RefCell<Vec<Waker>>,
}

impl Proc {
    pub fn become_shell(&self, script: Rc<Script>) {
        self.script.replace(Some(script));
        self.is_shell.set(true);
    }

    pub fn catches(&self, signal: Signal) -> bool {
        self.caught.get() & signal.bit() != 0 && signal != Signal::Kill
    }

    pub fn ignores(&self, signal: Signal) -> bool {
        self.ignored.get() & signal.bit() != 0 && signal != Signal::Kill
    }

    pub fn catch(&self, signal: Signal) {
        self.caught.set(self.caught.get() | signal.bit());
    }

    /// Catches a signal even if it was ignored until now, as a program does that installs a handler.
    pub fn handle(&self, signal: Signal) {
        self.ignored.set(self.ignored.get() & !signal.bit());
        self.catch(signal);
    }

    pub fn ignore(&self, signal: Signal) {
        self.ignored.set(self.ignored.get() | signal.bit());
    }

    /// Removes all signal handlers, as `exec` does.
    pub fn reset_signals(&self) {
        self.caught.set(0);
        self.pending.borrow_mut().clear();
    }

    pub fn notify(&self, signal: Signal) {
        let mut pending = self.pending.borrow_mut();
        if !pending.contains(&signal) {
            pending.push_back(signal);
        }
        drop(pending);
        self.wake();
    }

    pub fn finish(&self, status: ExitStatus) {
        self.status.set(Some(status));
        self.script.take();
        self.wake();
    }

    fn wake(&self) {
        for waker in std::mem::take(&mut *self.wakers.borrow_mut()) {
            waker.wake();
        }
    }

    /// A received signal of these that was not handled yet.
    pub fn pending(&self, wanted: &[Signal]) -> Option<Signal> {
        self.take_pending(wanted.iter().fold(0, |mask, signal| mask | signal.bit()))
    }

    fn take_pending(&self, wanted: u32) -> Option<Signal> {
        let mut pending = self.pending.borrow_mut();
        let at = pending.iter().position(|s| wanted & s.bit() != 0)?;
        pending.remove(at)
    }

    pub async fn next_signal(&self, wanted: &[Signal]) -> Signal {
        let mask = wanted.iter().fold(0, |mask, s| mask | s.bit());
        std::future::poll_fn(|cx| match self.take_pending(mask) {
            Some(signal) => Poll::Ready(signal),
            None => {
                register(&self.wakers, cx.waker());
                Poll::Pending
            }
        })
        .await
    }

    pub async fn wait(&self) -> ExitStatus {
        std::future::poll_fn(|cx| match self.status.get() {
            Some(status) => Poll::Ready(status),
            None => {
                register(&self.wakers, cx.waker());
                Poll::Pending
            }
        })
        .await
    }
}

/// Registers a waker, without duplicates.
pub(crate) fn register(wakers: &RefCell<Vec<Waker>>, waker: &Waker) {
    let mut wakers = wakers.borrow_mut();
    if !wakers.iter().any(|w| w.will_wake(waker)) {
        wakers.push(waker.clone());
    }
}

/// The three standard streams of a new process.
#[derive(Clone)]
pub struct Stdio {
    pub stdin: Reader,
    pub stdout: Writer,
    pub stderr: Writer,
}

/// A running program's interface to the machine.
#[derive(Clone)]
pub struct Process {
    /// The words of the command; `args[0]` is the name by which it was called.
    pub args: Vec<String>,
    pub env: SortedMap<String, String>,
    /// The working directory, absolute.
    pub cwd: String,
    pub stdin: Reader,
    pub stdout: Writer,
    pub stderr: Writer,
    /// The prefix for messages of tools that the shell runs itself: `bash: line 1: `. Empty for a separate process.
    pub(crate) prefix: String,
    pub(crate) kernel: Rc<Kernel>,
    pub(crate) record: Rc<Proc>,
}

impl Process {
    /// Virtual time in microseconds.
    pub fn now(&self) -> u64 {
        self.kernel.now.get()
    }

    /// The wall clock in microseconds since 1970.
    pub fn wall_clock(&self) -> i64 {
        self.kernel.epoch.get().saturating_mul(1_000_000).saturating_add_unsigned(self.now())
    }

    /// The wall clock in whole seconds since 1970.
    pub fn unix_time(&self) -> i64 {
        self.wall_clock().div_euclid(calendar::micros::SECOND.cast_signed())
    }

    /// The calendar time at which the machine was set up, in seconds since 1970. `date --set` does not change it.
    pub fn first_epoch(&self) -> i64 {
        self.kernel.first_epoch.get()
    }

    /// Sleeps in virtual time.
    pub fn sleep(&self, micros: u64) -> impl Future<Output = ()> + 'static {
        self.kernel.sleep(micros)
    }

    /// Waits until code is loaded, and returns it. The world stops in the meantime.
    pub fn load<T: 'static>(&self, code: Lazy<T>) -> impl Future<Output = T> + 'static {
        let kernel = self.kernel.clone();
        async move {
            loop {
                kernel.loading.borrow_mut().push(Box::new(move || code.get().is_some()));
                // Also for code that is loaded, so that the order of tasks does not depend on when it arrives.
                super::future::yield_now().await;
                if let Some(code) = code.get() {
                    return code;
                }
            }
        }
    }

    /// Uses a CPU for this duration. This takes longer if CPU time is limited.
    pub fn work(&self, micros: u64) -> impl Future<Output = ()> + 'static {
        self.kernel.work(micros)
    }

    /// Spends the time to decode a server's response of this many bytes.
    pub async fn decode(&self, bytes: usize) {
        meter::count(Work::Decode, bytes);
        meter::pause().await;
    }

    /// Keeps CPUs busy until the returned value is dropped.
    pub fn occupy(&self, processors: u64) -> Busy {
        Busy::new(self.kernel.clone(), processors)
    }

    /// Allocates memory until the returned value is dropped. A process that exceeds its limit is killed.
    pub async fn allocate(&self, bytes: u64) -> Memory {
        self.kernel.allocate(bytes).await
    }

    /// A random number from the machine's seeded generator.
    pub fn random(&self) -> u64 {
        self.kernel.random()
    }

    /// The program's file, according to the name by which it was called.
    pub fn executable(&self) -> Option<String> {
        self.which(self.args.first()?)
    }

    /// The file that a command name refers to.
    pub fn which(&self, name: &str) -> Option<String> {
        let search = self.var("PATH").unwrap_or(super::loader::DEFAULT_PATH);
        super::loader::which(&self.fs(), name, search, &self.cwd).ok()
    }

    /// Whether the machine has code for a program with this name, which may not be installed yet.
    pub fn knows(&self, name: &str) -> bool {
        self.kernel.programs.borrow().contains_key(name)
    }

    pub fn pid(&self) -> u32 {
        self.record.pid
    }

    /// The id of the learner's command to which this process belongs. Child processes inherit it.
    pub fn command_id(&self) -> u64 {
        self.record.command.get()
    }

    /// The machine's files. Convert relative paths with [`Process::path`] first.
    pub fn fs(&self) -> Files {
        self.kernel.files_of(&self.record)
    }

    /// The user that runs it.
    pub fn user(&self) -> Rc<User> {
        self.record.user.borrow().clone().unwrap_or_default()
    }

    /// Changes the user of this process, and of the programs it starts.
    pub fn set_user(&self, user: User) {
        self.record.user.replace(Some(Rc::new(user)));
    }

    /// Its network namespace, which child processes inherit; empty for the default one.
    pub fn network(&self) -> Rc<str> {
        self.record.network.borrow().clone()
    }

    /// Converts a path relative to the working directory to an absolute one.
    pub fn path(&self, name: &str) -> String {
        path::resolve(&self.cwd, name)
    }

    pub fn var(&self, name: &str) -> Option<&str> {
        self.env.get(name).map(String::as_str)
    }

    pub fn stdin_is_terminal(&self) -> bool {
        self.stdin.is_terminal()
    }

    pub fn stdout_is_terminal(&self) -> bool {
        self.stdout.is_terminal()
    }

    /// Writes to standard output. If the reader is closed, SIGPIPE ends the process; other errors are ignored.
    pub async fn print(&self, text: impl AsRef<[u8]>) {
        let _ = self.stdout.write_all(text.as_ref()).await;
    }

    /// Writes a message to standard error without waiting for the reader: see [`Writer::put`].
    pub fn eprint(&self, text: impl AsRef<[u8]>) {
        let of_busybox = self
            .kernel
            .is_busybox
            .get()
            .then(|| crate::tools::busybox::complaint(self, &String::from_utf8_lossy(text.as_ref())));
        let text = of_busybox.as_ref().map_or(text.as_ref(), String::as_bytes);
        self.record_error(text);
        self.stderr.put(text);
    }

    /// Tells the learner, once, where the simulation differs from a real machine. Write one sentence: what is not
    /// simulated, what happens instead, and what to use.
    pub fn notice(&self, text: impl Into<String>) {
        self.kernel.notices.borrow().give(self.command_id(), text.into());
    }

    /// Starts a program from the `PATH` (or by its path), in the working directory of this process.
    ///
    /// # Errors
    /// If the program does not exist, or the process table is full.
    pub fn spawn(
        &self,
        argv: Vec<String>,
        env: SortedMap<String, String>,
        stdin: Reader,
        stdout: Writer,
        stderr: Writer,
    ) -> Result<Child, SpawnError> {
        let program = self.find(&argv, &env)?;
        let is_helper = !self.has_recorded(&argv);
        let spec = Spec {
            args: argv,
            env,
            cwd: self.cwd.clone(),
            stdio: Stdio { stdin, stdout, stderr },
            group: Some(self.record.group.get()),
            command: self.record.command.get(),
            parent: self.record.pid,
        };
        start(&self.kernel, program, spec).inspect(|child| child.record.activity.borrow_mut().is_helper |= is_helper)
    }

    fn find(&self, argv: &[String], env: &SortedMap<String, String>) -> Result<Rc<dyn Program>, SpawnError> {
        let name = argv.first().map_or("", String::as_str);
        let found = loader::find(&self.kernel, &self.fs(), argv, env, &self.cwd);
        let found = found.inspect_err(|error| self.record_fact_of(argv, || error.clone()));
        found.inspect_err(|error| loader::explain(&self.kernel, self.command_id(), name, error))
    }

    /// Ends this process as the signal would without a handler, for programs that have cleaned up after a signal.
    pub async fn die_of(&self, signal: Signal) {
        self.record.reset_signals();
        self.kernel.signal(&self.record, signal);
        std::future::pending::<()>().await;
    }

    /// Sends a signal to another process; `false` if there is none with this id.
    pub fn kill(&self, pid: u32, signal: Signal) -> bool {
        let record = self.kernel.processes.borrow().get(&pid).cloned();
        // A container's process 1 cannot be killed from inside the container.
        let is_immune = |record: &Rc<Proc>| record.is_init.get() && signal == Signal::Kill;
        record.filter(|record| !is_immune(record)).inspect(|record| self.kernel.kill(record, signal)).is_some()
    }

    /// Starts a daemon: in its own process group, and with the machine's first process as its parent.
    ///
    /// # Errors
    /// Like [`Process::spawn`].
    pub fn spawn_daemon(
        &self,
        argv: Vec<String>,
        env: SortedMap<String, String>,
        stdout: Writer,
        stderr: Writer,
    ) -> Result<Child, SpawnError> {
        let program = self.find(&argv, &env)?;
        let stdio = Stdio { stdin: Reader::null(), stdout, stderr };
        let cwd = self.cwd.clone();
        let spec = Spec { args: argv, env, cwd, stdio, group: None, command: self.record.command.get(), parent: 1 };
        start(&self.kernel, program, spec).inspect(|child| child.record.activity.borrow_mut().is_helper = true)
    }

    /// Completes at the next SIGINT, which does not end this process from now on.
    pub fn catch_interrupt(&self) -> impl Future<Output = ()> + 'static {
        let next = self.catch(&[Signal::Int]);
        async move {
            next.await;
        }
    }

    /// Completes at the next of these signals, which do not end this process from now on. SIGKILL cannot be caught.
    pub fn catch(&self, signals: &[Signal]) -> impl Future<Output = Signal> + 'static {
        for signal in signals {
            self.record.handle(*signal);
        }
        let record = self.record.clone();
        let signals = signals.to_vec();
        async move { record.next_signal(&signals).await }
    }
}

/// A started process, for its parent. Dropping it leaves the process running.
#[derive(Clone)]
pub struct Child {
    pub(crate) record: Rc<Proc>,
    pub(crate) kernel: Rc<Kernel>,
}

impl Child {
    /// Whether SIGSTOP has paused it or one of its descendants.
    pub(crate) fn is_paused(&self) -> bool {
        self.kernel.is_paused(&self.record)
    }

    pub fn pid(&self) -> u32 {
        self.record.pid
    }

    /// Sets the user, before the process has started to run.
    pub fn run_as(&self, user: User) {
        self.record.user.replace(Some(Rc::new(user)));
    }

    /// Moves the process to a network namespace. Call it before the process runs.
    pub fn enter_network(&self, name: &str) {
        self.record.network.replace(name.into());
    }

    pub async fn wait(&self) -> ExitStatus {
        self.record.wait().await
    }

    pub fn status(&self) -> Option<ExitStatus> {
        self.record.status.get()
    }

    /// Sends a signal to this process only.
    pub fn kill(&self, signal: Signal) {
        self.kernel.signal(&self.record, signal);
    }

    /// The next signal that a process of [`Os::start_mirror`](crate::Os::start_mirror) has got.
    pub fn take_signal(&self) -> Option<Signal> {
        self.record.pending(&Signal::ALL)
    }

    /// Sends a signal to its process group, as a terminal does with Ctrl-C.
    pub fn kill_group(&self, signal: Signal) {
        self.kernel.signal_group(self.record.group.get(), signal);
    }

    /// Sends a signal to this process and everything it started.
    pub fn kill_tree(&self, signal: Signal) {
        self.kernel.signal_tree(&self.record, signal);
    }
}

/// The parameters of a new process.
pub(crate) struct Spec {
    pub args: Vec<String>,
    pub env: SortedMap<String, String>,
    pub cwd: String,
    pub stdio: Stdio,
    /// The process group to join; `None` creates a new one with this process as its leader.
    pub group: Option<u32>,
    pub command: u64,
    pub parent: u32,
}

/// Creates the record and the interface of a process, and gives its future to the executor.
pub(crate) fn start_with(
    kernel: &Rc<Kernel>,
    spec: Spec,
    body: impl FnOnce(Process) -> LocalBoxFuture<'static, i32>,
) -> Result<Child, SpawnError> {
    if meter::is_exceeded() {
        return Err(SpawnError::TooMany);
    }
    if kernel.processes.borrow().len() >= super::kernel::MAX_PROCESSES {
        Limit::Processes.report();
        return Err(SpawnError::TooMany);
    }
    let pid = kernel.next_pid();
    // A program inherits ignored signals. In practice, only `nohup` ignores one for another program: SIGHUP.
    let parent = kernel.processes.borrow().get(&spec.parent).cloned();
    let ignores_hangup = parent.as_ref().is_some_and(|parent| parent.ignores(Signal::Hup));
    let network = parent.as_ref().map_or_else(|| "".into(), |parent| parent.network.borrow().clone());
    let user = parent.map_or_else(|| kernel.user.borrow().clone(), |parent| parent.user.borrow().clone());
    let record = Rc::new(Proc {
        pid,
        parent: spec.parent,
        group: Cell::new(spec.group.unwrap_or(pid)),
        task: kernel.sequence(),
        line: RefCell::new(spec.args.join(" ")),
        command: Cell::new(spec.command),
        origin: RefCell::new(crate::effects::current_line()),
        activity: RefCell::new(crate::effects::current_activity()),
        user: RefCell::new(user),
        network: RefCell::new(network),
        status: Cell::new(None),
        is_shell: Cell::new(false),
        caught: Cell::new(0),
        ignored: Cell::new(if ignores_hangup { Signal::Hup.bit() } else { 0 }),
        disowned: Cell::new(false),
        is_background: Cell::new(false),
        is_init: Cell::new(false),
        started: kernel.now.get(),
        elapsed: Cell::new(0),
        script: RefCell::default(),
        is_signalled: Cell::new(false),
        busybox_failure: Cell::new(None),
        pausing: Pausing::default(),
        pending: RefCell::default(),
        wakers: RefCell::default(),
    });
    kernel.processes.borrow_mut().insert(pid, record.clone());
    let process = Process {
        args: spec.args,
        env: spec.env,
        cwd: spec.cwd,
        stdin: spec.stdio.stdin,
        stdout: spec.stdio.stdout.owned_by(kernel, &record),
        stderr: spec.stdio.stderr.owned_by(kernel, &record),
        prefix: String::new(),
        kernel: kernel.clone(),
        record: record.clone(),
    };
    let future = body(process);
    let (ending, task) = (kernel.clone(), record.task);
    let finished = record.clone();
    let whole = Box::pin(async move {
        let code = meter::run(&ending, &finished, future).await;
        let code = crate::tools::busybox::exit_code(code, finished.busybox_failure.get());
        ending.finish(&finished, ExitStatus::exited(code));
    });
    kernel.spawned.borrow_mut().push((task, whole));
    Ok(Child { record, kernel: kernel.clone() })
}

/// Starts a program as a separate process.
pub(crate) fn start(kernel: &Rc<Kernel>, program: Rc<dyn Program>, spec: Spec) -> Result<Child, SpawnError> {
    let name = spec.args.first().map_or("", |path| crate::vfs::path::file_name(path));
    if let Some((_, text)) = kernel.caveat.get().filter(|(programs, _)| programs.contains(&name)) {
        kernel.notices.borrow().give(spec.command, text.to_owned());
    }
    let cost = program.start_cost().unwrap_or(kernel.costs.get().program);
    start_with(kernel, spec, move |process| {
        Box::pin(async move {
            process.kernel.pace().await;
            process.work(cost).await;
            program.run(process).await
        })
    })
}
