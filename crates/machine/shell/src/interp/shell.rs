//! A running shell: an interactive one, that of a script, or a subshell.

use super::Flow;
use super::builtins::{self, Builtin};
use super::io::Io;
use super::jobs::Jobs;
use super::script::{Script, Step};
use super::session::{Session, SessionHandle};
use crate::grammar::ast::{Kind, List};
use crate::grammar::{ParseError, Parser};
use crate::io::{Reader, Writer};
use crate::limits::Limit;
use crate::os::future::{Either, LocalBoxFuture, race};
use crate::os::kernel::Kernel;
use crate::os::meter::{self, Work};
use crate::os::process::{Child, ExitStatus, Process, Signal, SpawnError, Spec, Stdio, start_with};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The maximum nesting depth of functions, compound commands and substitutions at runtime.
pub(super) const MAX_NESTING: u32 = 100;

/// The shell whose error messages are used: `sh` is that of BusyBox or, on Debian, dash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dialect {
    Bash,
    Dash,
    Ash,
}

/// A running function, sourced file or script, for `FUNCNAME`, `BASH_SOURCE` and `BASH_LINENO`.
#[derive(Clone)]
pub(super) struct Called {
    /// The function's name, `source` or `main`.
    pub function: String,
    pub source: String,
    /// The line of the call.
    pub line: u32,
}

/// The file that a command opens for `<( )` or `>( )`.
pub(super) struct ProcessFile {
    pub path: String,
    /// The commands of `>( )`, which read the file afterwards.
    pub reader: Option<Rc<List>>,
}

pub struct Shell {
    pub(crate) process: Process,
    pub(crate) session: SessionHandle,
    pub(crate) jobs: Rc<RefCell<Jobs>>,
    /// The descriptors of the shell itself.
    pub(super) io: Io,
    pub(super) line: Cell<u32>,
    pub(super) nesting: Cell<u32>,
    /// The number of active functions and sourced files, in which `return` is allowed.
    pub(super) calls: Cell<u32>,
    pub(super) loops: Cell<u32>,
    /// If this is greater than 0, a failing command does not end a shell with `set -e`.
    pub(super) tested: Cell<u32>,
    /// The status of the last command substitution, for commands without a name.
    pub(super) substituted: Cell<i32>,
    /// The number of `$( )`, `eval`, sourced files and traps around the running command.
    pub(super) trace_level: Cell<u32>,
    /// `$BASH_SUBSHELL`.
    pub(super) subshells: Cell<u32>,
    /// The running functions and sourced files, the innermost last.
    pub(super) call_stack: RefCell<Vec<Called>>,
    /// The jobs of the parent, which `jobs` lists in a subshell without its own.
    pub(super) parent_jobs: RefCell<Jobs>,
    /// The files of `<( )` and `>( )` in the running commands.
    pub(super) process_files: RefCell<Vec<ProcessFile>>,
    /// The running commands of `> >( )`.
    pub(super) readers: RefCell<Vec<Child>>,
    pub(super) script: Rc<Script>,
    /// The path to the command at which the copy of a machine continues.
    pub(super) ahead: RefCell<Vec<Step>>,
    /// Whether this is a subshell, which never controls the terminal.
    pub(super) is_subshell: bool,
    /// The beginning of syntax errors, after the shell's name: `-c: ` for `bash -c`.
    pub(super) origin: Cell<&'static str>,
}

impl Shell {
    pub fn new(process: Process, session: SessionHandle) -> Self {
        {
            let mut session = session.borrow_mut();
            session.pid = process.pid();
            session.frames.clear();
        }
        let shell = Self::build(process, session, false);
        shell.start_jobs_again();
        shell
    }

    fn build(process: Process, session: SessionHandle, is_subshell: bool) -> Self {
        let past = process.kernel.past.borrow_mut().remove(&process.pid()).flatten();
        let script = Rc::new(past.unwrap_or_else(|| Script::new(session)));
        let ahead = RefCell::new(script.steps.take());
        script.signal_traps.borrow().iter().for_each(|(signal, _)| process.record.catch(*signal));
        process.record.become_shell(Rc::clone(&script));
        let session = Rc::clone(&script.session);
        let jobs = session.borrow().jobs.handle();
        Self {
            io: Io::of(&process),
            process,
            session,
            jobs,
            line: Cell::new(1),
            nesting: Cell::new(0),
            calls: Cell::new(0),
            loops: Cell::new(0),
            tested: Cell::new(0),
            substituted: Cell::new(0),
            trace_level: Cell::new(0),
            subshells: Cell::new(0),
            call_stack: RefCell::default(),
            parent_jobs: RefCell::default(),
            process_files: RefCell::default(),
            readers: RefCell::default(),
            script,
            ahead,
            is_subshell,
            origin: Cell::new(""),
        }
    }

    pub(crate) fn kernel(&self) -> &Rc<Kernel> {
        &self.process.kernel
    }

    pub(super) fn interactive(&self) -> bool {
        self.session.borrow().options.interactive
    }

    /// Marks syntax errors as coming from `-c`.
    pub fn with_command_string(self) -> Self {
        self.origin.set("-c: ");
        self
    }

    /// Names the file that contains the script.
    pub fn with_file(self, file: &str) -> Self {
        self.call_stack.borrow_mut().push(Called { function: "main".to_owned(), source: file.to_owned(), line: 0 });
        self
    }

    /// The file with the running commands; empty if they are not from a file.
    pub(super) fn source_file(&self) -> String {
        self.call_stack.borrow().last().map(|call| call.source.clone()).unwrap_or_default()
    }

    /// Runs a whole script, and returns its exit code. Ctrl-C ends it, unless the running program catches the signal.
    pub async fn run_script(&self, script: &str) -> i32 {
        self.run_to_exit(Box::pin(self.run_text(script))).await
    }

    pub(super) async fn run_to_exit(&self, script: LocalBoxFuture<'_, super::Ran>) -> i32 {
        let ends = [Signal::Int, Signal::Term, Signal::Hup];
        let ends = if self.process.record.is_init.get() { &[][..] } else { &ends };
        let ran = self.interruptible(ends, script).await;
        self.session.borrow_mut().options.has_exited = matches!(ran, Ok(Err(Flow::Exit(_))));
        let code = match ran {
            Ok(Ok(code) | Err(Flow::Exit(code) | Flow::Abort(code) | Flow::Return(code))) => code,
            Ok(Err(_)) => self.session.borrow().status,
            Err(signal) => ExitStatus::killed(signal).code,
        };
        self.session.borrow_mut().status = code;
        let code = self.run_exit_trap(code).await;
        // After `exec > >(tee log)`, the end of the script ends the input of `tee`.
        let readers = self.readers.take();
        if !readers.is_empty() {
            self.io.replace(Io::of(&self.process));
            for reader in readers {
                reader.wait().await;
            }
        }
        code
    }

    /// Runs the argument of `bash -c`. If it consists of a single program, that replaces the process.
    pub async fn run_command_string(&self, script: &str) -> i32 {
        self.catch_up(script).await;
        let mut parser = Parser::new(script, false);
        if let Ok(Some(list)) = parser.next_command()
            && let [item] = list.items.as_slice()
            && let [command] = item.first.commands.as_slice()
            && item.rest.is_empty()
            && !item.background
            && !item.first.negated
            && item.first.timed.is_none()
            && matches!(parser.next_command(), Ok(None))
            && parser.warnings.is_empty()
        {
            let code = match self.final_command(command, &self.io).await {
                Ok(code) | Err(Flow::Exit(code) | Flow::Abort(code) | Flow::Return(code)) => code,
                Err(_) => self.session.borrow().status,
            };
            return self.run_exit_trap(code).await;
        }
        self.run_script(script).await
    }

    /// Runs text in this shell, one complete command after another.
    pub(super) async fn run_text(&self, text: &str) -> super::Ran {
        self.run_lines(text, 1).await
    }

    /// The same for a text whose first line has this number.
    pub(super) async fn run_lines(&self, text: &str, line: u32) -> super::Ran {
        self.catch_up(text).await;
        let mut parser = Parser::new(text, false);
        parser.line = line;
        let mut skipped = self.part_ahead().unwrap_or_default();
        let mut part = 0;
        loop {
            parser.extended = self.session.borrow().options.has_extended_patterns();
            let next = parser.next_command();
            for warning in parser.warnings.split_off(0) {
                self.line.set(parser.line.saturating_sub(1).max(1));
                self.complain(&self.io, &warning);
            }
            match next {
                Ok(Some(_)) if skipped > 0 => skipped -= 1,
                // `bash -n` only checks the syntax.
                Ok(Some(_)) if self.session.borrow().options.no_exec && !self.interactive() => {}
                Ok(Some(list)) => {
                    let _step = self.under(Step::Part(part));
                    self.list(&list, &self.io).await?;
                }
                Ok(None) => return Ok(self.session.borrow().status),
                Err(error) => {
                    self.report_syntax(&error, &parser);
                    self.session.borrow_mut().status = 2;
                    return Err(Flow::Abort(2));
                }
            }
            part += 1;
        }
    }

    /// Refreshes mirrored files, if the text that is about to run may use them.
    pub(crate) async fn catch_up(&self, text: &str) {
        self.catch_up_for(text.split([' ', '\t', '\n', ';', '&', '|', '<', '>', '(', ')', '"', '\''])).await;
    }

    /// The same for the words of commands.
    pub(super) async fn catch_up_for(&self, words: impl Iterator<Item = &str>) {
        let mirrors = self.kernel().mirrors.borrow().clone();
        let words: Vec<&str> = if mirrors.is_empty() { Vec::new() } else { words.collect() };
        for mirror in mirrors {
            let update = mirror(self.session.borrow().cwd(), &words);
            if let Some(update) = update {
                update.await;
            }
        }
    }

    /// Runs parsed commands.
    pub(crate) async fn run_lists(&self, lists: &[List]) -> super::Ran {
        let mut code = 0;
        for list in lists {
            code = self.list(list, &self.io).await?;
        }
        Ok(code)
    }

    pub(crate) fn report_syntax(&self, error: &ParseError, parser: &Parser) {
        let (interactive, name) = {
            let session = self.session.borrow();
            (session.options.interactive, session.name.clone())
        };
        let mut text = if interactive {
            format!("{name}: {}\n", error.message)
        } else {
            let prefix = format!("{name}: {}line {}: ", self.origin.get(), error.line);
            if error.message.contains("near unexpected token") {
                format!("{prefix}{}\n{prefix}`{}'\n", error.message, parser.line_text(error.line))
            } else {
                format!("{prefix}{}\n", error.message)
            }
        };
        text.truncate(text.floor_char_boundary(4096));
        self.io.stderr().put(text);
    }

    pub(crate) async fn run_exit_trap(&self, code: i32) -> i32 {
        let Some(trap) = self.script.exit_trap.borrow().clone() else { return code };
        // A copy only runs the trap, and nothing before it.
        let _step = (self.under(Step::Part(usize::MAX)), self.under(Step::Whole));
        self.session.borrow_mut().status = code;
        match self.run_text(&trap).await {
            Err(Flow::Exit(code)) => code,
            _ => code,
        }
    }

    /// Runs the commands of an ERR, DEBUG or RETURN trap, which do not change `$?`.
    pub(super) fn run_hook<'a>(&'a self, trap: &'a str, line: u32) -> LocalBoxFuture<'a, super::Ran> {
        Box::pin(async move {
            let _step = self.under(Step::Whole);
            let (status, pipe_status) = {
                let session = self.session.borrow();
                (session.status, session.pipe_status.clone())
            };
            // A failing command of the trap must not run it again.
            self.tested.set(self.tested.get() + 1);
            self.trace_level.set(self.trace_level.get() + 1);
            let ran = Box::pin(self.run_lines(trap, line)).await;
            self.trace_level.set(self.trace_level.get().saturating_sub(1));
            self.tested.set(self.tested.get().saturating_sub(1));
            self.line.set(line);
            let mut session = self.session.borrow_mut();
            (session.status, session.pipe_status) = (status, pipe_status);
            ran
        })
    }

    /// Runs the RETURN trap after a function or a sourced file, unless the whole shell ends.
    pub(super) async fn run_return_trap(&self, ran: super::Ran, line: u32) -> super::Ran {
        match ran {
            Ok(_) | Err(Flow::Return(_)) => self.run_trap("RETURN", line).await,
            _ => Ok(0),
        }
    }

    /// The commands of the DEBUG or the RETURN trap, unless they are running.
    pub(super) fn trap(&self, name: &str) -> Option<String> {
        if !self.ahead.borrow().is_empty() {
            // The original has already run it for the command at which this copy continues.
            return None;
        }
        self.script.other_traps.borrow().get(name).filter(|trap| !trap.is_empty()).cloned()
    }

    /// Runs the DEBUG or the RETURN trap, if it is set.
    pub(super) fn run_trap(&self, name: &'static str, line: u32) -> LocalBoxFuture<'_, super::Ran> {
        let Some(trap) = self.trap(name) else { return Box::pin(std::future::ready(Ok(0))) };
        Box::pin(async move {
            // It is empty while it runs. Otherwise, its own commands would run it again.
            self.script.other_traps.borrow_mut().insert(name, String::new());
            let ended = self.run_hook(&trap, line).await;
            let mut traps = self.script.other_traps.borrow_mut();
            if traps.get(name).is_some_and(String::is_empty) {
                traps.insert(name, trap);
            }
            ended
        })
    }

    /// Runs the DEBUG trap before a command with this text.
    pub(super) fn run_debug_trap(&self, line: u32, text: &dyn Fn() -> String) -> LocalBoxFuture<'_, super::Ran> {
        if self.trap("DEBUG").is_some() {
            self.session.borrow_mut().set("BASH_COMMAND", &text());
        }
        self.run_trap("DEBUG", line)
    }

    /// Runs the traps of received signals.
    pub(super) async fn run_signal_traps(&self) -> super::Ran {
        let signals: Vec<Signal> = self.script.signal_traps.borrow().iter().map(|(signal, _)| *signal).collect();
        while let Some(signal) = self.process.record.pending(&signals) {
            let _step = self.under(Step::Whole);
            let trap =
                self.script.signal_traps.borrow().iter().find(|(of, _)| *of == signal).map(|(_, trap)| trap.clone());
            if self.nesting.get() >= MAX_NESTING {
                Limit::Nesting.report();
                self.complain(&self.io, &format!("maximum nesting level exceeded ({MAX_NESTING})"));
                return Err(Flow::Abort(1));
            }
            self.nesting.set(self.nesting.get() + 1);
            self.trace_level.set(self.trace_level.get() + 1);
            let ran = Box::pin(self.run_text(&trap.unwrap_or_default())).await;
            self.nesting.set(self.nesting.get().saturating_sub(1));
            self.trace_level.set(self.trace_level.get().saturating_sub(1));
            ran?;
        }
        Ok(0)
    }

    /// Runs `work` until a trapped signal arrives; `None` if it was interrupted.
    pub(super) async fn until_trapped<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let signals: Vec<Signal> = self.script.signal_traps.borrow().iter().map(|(signal, _)| *signal).collect();
        if signals.is_empty() {
            return Some(work.await);
        }
        match race(self.process.record.next_signal(&signals), work).await {
            Either::First(signal) => {
                self.process.record.notify(signal);
                None
            }
            Either::Second(value) => Some(value),
        }
    }

    /// Runs something until it is finished, or until a signal arrives that no foreground process catches. In that case,
    /// it is dropped.
    pub(crate) async fn interruptible<T>(
        &self,
        signals: &[Signal],
        work: impl Future<Output = T>,
    ) -> Result<T, Signal> {
        for signal in signals {
            self.process.record.catch(*signal);
        }
        let abandoned = async {
            loop {
                let signal = self.process.record.next_signal(signals).await;
                if self.script.signal_traps.borrow().iter().any(|(trapped, _)| *trapped == signal) {
                    self.process.record.notify(signal);
                    // The script checks for the signal between its commands.
                    std::future::pending::<()>().await;
                }
                // A script waits for its program after Ctrl-C, but not after SIGTERM.
                let is_fatal = signal == Signal::Term && !self.interactive();
                if is_fatal || !self.kernel().has_foreground_children(self.process.pid()) {
                    return signal;
                }
            }
        };
        // The signal is checked first. Otherwise, the work could start another program before the signal is noticed.
        match race(abandoned, work).await {
            Either::First(signal) => Err(signal),
            Either::Second(value) => Ok(value),
        }
    }

    /// Resets the state after a command was dropped while it was running.
    pub(crate) fn reset(&self) {
        self.nesting.set(0);
        self.calls.set(0);
        self.loops.set(0);
        self.tested.set(0);
        self.trace_level.set(0);
        self.call_stack.borrow_mut().clear();
        self.process_files.borrow_mut().clear();
        let mut session = self.session.borrow_mut();
        while session.pop_frame() {}
    }

    /// Starts a subshell: a process with a copy of the session, which runs `body` and ends with its exit code.
    pub(super) fn fork(
        &self,
        io: &Io,
        group: Option<u32>,
        body: impl FnOnce(Rc<Shell>, Io) -> LocalBoxFuture<'static, super::Ran> + 'static,
    ) -> Result<Child, SpawnError> {
        let size = self.session.borrow().size();
        meter::count(Work::Transfer, size);
        let copied =
            self.kernel().usage.copy(size).ok_or(SpawnError::NoMemory).inspect_err(|_| Limit::Variables.report())?;
        let session = Rc::new(RefCell::new(self.session.borrow().clone()));
        let spec = Spec {
            args: vec!["bash".to_owned()],
            env: Default::default(),
            cwd: session.borrow().cwd().to_owned(),
            stdio: Stdio { stdin: io.stdin(), stdout: io.stdout(), stderr: io.stderr() },
            group,
            command: self.process.command_id(),
            parent: self.process.pid(),
        };
        let (line, nesting, loops, calls, tested) =
            (self.line.get(), self.nesting.get(), self.loops.get(), self.calls.get(), self.tested.get());
        let origin = self.origin.get();
        let (trace_level, subshells) = (self.trace_level.get(), self.subshells.get() + 1);
        let (call_stack, jobs) = (self.call_stack.clone(), self.jobs.borrow().clone());
        let (mut traps, options) = (self.script.other_traps.borrow().clone(), self.session.borrow().options);
        traps.retain(|name, _| options.inherits(name));
        let io = io.clone();
        start_with(self.kernel(), spec, move |process| {
            Box::pin(async move {
                let _copied = copied;
                // The standard streams now belong to the new process, which a broken pipe should kill.
                let own = Io::of(&process);
                for fd in [0, 1, 2] {
                    if let (Some(_), Some(stream)) = (io.get(fd), own.get(fd)) {
                        io.set(fd, stream);
                    }
                }
                drop(own);
                process.work(process.kernel.costs.get().builtin * 10).await;
                let shell = Shell::build(process, session, true);
                shell.io.replace(io.clone());
                shell.line.set(line);
                shell.nesting.set(nesting);
                shell.loops.set(loops);
                shell.calls.set(calls);
                shell.tested.set(tested);
                shell.origin.set(origin);
                shell.trace_level.set(trace_level);
                shell.subshells.set(subshells);
                shell.call_stack.replace(call_stack.into_inner());
                shell.parent_jobs.replace(jobs);
                if !traps.is_empty() {
                    shell.script.other_traps.replace(traps);
                }
                shell.start_jobs_again();
                let shell = Rc::new(shell);
                let code = match body(shell.clone(), io).await {
                    Ok(code) | Err(Flow::Exit(code) | Flow::Abort(code) | Flow::Return(code)) => code,
                    Err(_) => shell.session.borrow().status,
                };
                shell.run_exit_trap(code).await
            })
        })
    }

    /// Advances virtual time for a command.
    pub(super) fn charge(&self) -> impl Future<Output = ()> + 'static {
        self.kernel().work(self.kernel().costs.get().builtin)
    }

    /// The shell whose error messages it uses.
    pub(super) fn dialect(&self) -> Dialect {
        match self.session.borrow().name == "sh" {
            true if self.kernel().is_busybox.get() => Dialect::Ash,
            true => Dialect::Dash,
            false => Dialect::Bash,
        }
    }

    /// Whether this is `bash` and not the `sh` of an image.
    pub(crate) fn is_bash(&self) -> bool {
        self.dialect() == Dialect::Bash
    }

    /// The implementation of a builtin in this shell.
    pub(super) fn builtin(&self, name: &str) -> Option<Builtin> {
        let is_other = name == "echo" && self.dialect() == Dialect::Dash;
        if is_other { Some(Builtin::Tool(crate::tools::echo_of_dash)) } else { builtins::find(name) }
    }

    /// Prints an error with the prefix of this shell.
    pub(super) fn complain(&self, io: &Io, message: &str) {
        let text = format!("{}{message}\n", self.prefix());
        match self.dialect() {
            Dialect::Ash => io.stderr().put(crate::tools::busybox::complaint(&self.process, &text)),
            _ => io.stderr().put(text),
        }
    }

    pub(super) fn prefix(&self) -> String {
        let session = self.session.borrow();
        match self.dialect() {
            Dialect::Ash => return "sh: ".to_owned(),
            Dialect::Dash if !session.options.interactive => return format!("sh: {}: ", self.line.get()),
            _ => {}
        }
        if session.options.interactive {
            format!("{}: ", session.name)
        } else {
            format!("{}: line {}: ", session.name, self.line.get())
        }
    }

    /// Creates a process for a builtin that reads and writes like a program.
    pub(super) fn as_process(&self, args: Vec<String>, io: &Io) -> Process {
        let prefix = self.prefix();
        let session = self.session.borrow();
        Process {
            prefix,
            args,
            env: session.env(),
            cwd: session.cwd().to_owned(),
            stdin: io.stdin(),
            stdout: self.own(io.stdout()),
            stderr: self.own(io.stderr()),
            kernel: self.process.kernel.clone(),
            record: self.process.record.clone(),
        }
    }

    pub(super) fn own(&self, writer: Writer) -> Writer {
        writer.owned_by(&self.process.kernel, &self.process.record)
    }
}

/// A session for a shell that was started as a program, with the environment and directory of the process.
pub fn session_of(process: &Process) -> Session {
    let mut session = Session::bare(&process.cwd);
    for (name, value) in &process.env {
        session.set_env(name, value);
        // A function that the parent exported (`export -f`).
        if let Some(name) = name.strip_prefix("BASH_FUNC_").and_then(|name| name.strip_suffix("%%"))
            && let Ok(Some(list)) = Parser::new(&format!("{name} {value}"), false).next_command()
            && let Some(Kind::Function(function)) = list.items.first().map(|item| &item.first.commands[0].kind)
        {
            session.functions.insert(name.to_owned(), function.clone());
        }
    }
    session.set_env("PWD", &process.cwd);
    let depth: u32 = session.get("SHLVL").and_then(|v| v.parse().ok()).unwrap_or(0);
    session.set_env("SHLVL", &(depth + 1).to_string());
    session
}

/// Standard input without content.
pub fn no_input() -> Reader {
    Reader::null()
}
