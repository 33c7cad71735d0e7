//! An interactive shell session at a terminal.

pub(crate) mod complete;
mod events;
pub(crate) mod foreground;
pub(crate) mod prompt;
pub(crate) mod session;

use crate::code::{Task, Unfinished, interpret};
use crate::interp::session::{Session, SessionHandle};
use crate::io::{CTRL_C, Reader, Sink, Source, Stream, Tty, Writer};
use crate::os::kernel::Kernel;
use crate::os::process::{Child, Signal, Spec, Stdio, start_with};
use crate::os::{Candidate, Os};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The state of a terminal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// The shell waits for a command.
    Prompt,
    /// The shell waits for the rest of a command, for example after an open quote or in a loop.
    Continuation,
    /// A command is running and reads typed lines from its standard input.
    Running,
    /// The shell has ended (`exit`, Ctrl-D).
    Closed,
}

/// A finished command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finished {
    pub run: Running,
    pub code: i32,
    /// In virtual microseconds.
    pub ended: u64,
    /// A hash of the output lines, without duplicates and without words that contain digits, such as ages, addresses
    /// and generated names. The output of a nested shell counts for the outermost command. `None` if a background job
    /// of another command has printed meanwhile.
    pub digest: Option<u32>,
}

/// A running command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Running {
    /// The id of its processes, see [`Process::command_id`](crate::Process::command_id).
    pub command: u64,
    /// The command as typed.
    pub text: String,
    /// In virtual microseconds.
    pub started: u64,
    /// Counts the commands of its machine that no other one runs; `None` in a nested shell.
    pub number: Option<u64>,
    /// The ID of the container in which it has sent a request.
    pub container: Option<String>,
}

/// A machine or a container on which a shell runs.
pub struct Host {
    pub name: String,
    pub is_container: bool,
}

/// An interactive shell. The owner passes in lines and keys, runs the [`Os`] and takes the output.
pub struct Terminal {
    os: Os,
    tty: Tty,
    view: Rc<View>,
    shell: Option<Child>,
}

/// The state that the shell's loop shares with the terminal.
pub(crate) struct View {
    pub session: SessionHandle,
    pub state: Cell<State>,
    pub prompt: RefCell<String>,
}

/// A shell that runs as a program at a terminal, perhaps on another machine.
pub(crate) struct Nested {
    kernel: Rc<Kernel>,
    view: Rc<View>,
}

impl Nested {
    pub fn is_busy(&self) -> bool {
        self.view.state.get() != State::Prompt
    }
}

impl View {
    fn of(session: Session) -> Rc<Self> {
        Rc::new(Self { session: session.into_handle(), state: Cell::new(State::Prompt), prompt: RefCell::default() })
    }
}

impl Terminal {
    /// Opens a terminal with the given session. The shell starts with the next [`Os::run`].
    pub fn new(os: &Os, session: Session) -> Self {
        let (tty, view) = (Tty::new(), View::of(session));
        let shell = start(os, &tty, &view);
        Self { os: os.clone(), tty, view, shell }
    }

    /// Gives aliases to each `bash` that starts here from now on, also through `ssh`. Unlike a startup file, this takes
    /// no time and leaves no file.
    pub fn set_aliases(&mut self, aliases: crate::Aliases) {
        self.tty.aliases().set(aliases);
    }

    /// Sets whether Ctrl-C and Ctrl-D are for the shell in a container, and not for the client that has opened it.
    pub fn set_passes_keys(&mut self, passes_keys: bool) {
        self.tty.passes_keys().set(passes_keys);
    }

    /// Sets whether `nano` has the [manner](editor::Manner::Indenting) of earlier releases.
    pub fn set_indenting_nano(&mut self, indents: bool) {
        self.tty.has_indenting_nano().set(indents);
    }

    /// Starts another shell after the last one has ended, with its history. Background jobs of the last shell continue
    /// and still print here.
    pub fn start_again(&mut self, mut session: Session) {
        self.history().iter().for_each(|line| session.remember(line));
        self.tty.flush_input();
        self.view = View::of(session);
        self.tty.foreground().running.clear();
        self.shell = start(&self.os, &self.tty, &self.view);
    }

    /// Types one or more lines and Enter. The shell reads them one by one as commands; a running command reads them
    /// from its standard input. Returns false if the input queue (4 MiB) is full.
    pub fn submit(&mut self, text: &str) -> bool {
        let newline = if text.ends_with('\n') { "" } else { "\n" };
        self.tty.begin_submission(self.os.kernel().notices.borrow().recorder().latest_submission());
        let typed = format!("{text}{newline}");

        let is_ignored = self.state() == State::Running && !self.tty.is_raw() && !self.tty.is_read_throughout();
        let is_taken = self.tty.type_in(typed.as_bytes());
        if is_taken && is_ignored {
            self.tty.echo_unread(typed.as_bytes());
        }
        is_taken
    }

    /// Whether a line that was typed during the running command waits for its end.
    pub fn has_unread_line(&self) -> bool {
        self.state() == State::Running && self.tty.has_unread_echo()
    }

    /// Sends keys to a full-screen program. At a prompt they are ignored, because the program has already ended.
    pub fn press(&mut self, keys: &str) -> bool {
        self.state() != State::Running || self.tty.type_in(keys.as_bytes())
    }

    /// Whether a full-screen program is running.
    pub fn takes_keys(&self) -> bool {
        self.tty.is_raw()
    }

    /// Sets the size of the terminal in characters.
    pub fn resize(&mut self, rows: u16, columns: u16) {
        self.tty.resize(rows, columns);
    }

    /// Handles Ctrl-C ([`Signal::Int`]) and Ctrl-\ ([`Signal::Quit`]): discards the input queue and signals the
    /// foreground processes.
    pub fn signal(&mut self, signal: Signal) {
        self.tty.flush_input();
        if let Some(shell) = &self.shell {
            if signal == Signal::Int {
                self.tty.count(b"^C\n");
                if !self.tty.is_raw() {
                    self.tty.show(Stream::Echo, b"^C\n");
                }
                if self.tty.outbound().is_some_and(|link| link.takes_interrupt()) {
                    self.tty.type_in(CTRL_C);
                    return;
                }
            }
            self.os.kernel().signal_group(shell.record.group.get(), signal);
        }
    }

    /// Handles Ctrl-D on an empty line.
    pub fn eof(&mut self) {
        self.tty.type_end();
    }

    /// Takes the output since the last call. When the shell reads a line, its echo is added as [`Stream::Echo`],
    /// together with the prompt.
    pub fn take_output(&mut self) -> Vec<(Stream, Vec<u8>)> {
        self.tty.take_output()
    }

    /// Takes the commands that finished since the last call.
    pub fn take_finished(&mut self) -> Vec<Finished> {
        self.tty.foreground().finished.drain(..).collect()
    }

    pub fn state(&self) -> State {
        match &self.shell {
            Some(shell) if shell.status().is_none() => self.view.state.get(),
            _ => State::Closed,
        }
    }

    /// The state and the prompt of a nested shell, such as that of `ssh`, while it waits for a line.
    pub fn nested_prompt(&self) -> Option<(State, String)> {
        let is_settled = !self.tty.has_input() && self.tty.outbound().is_none_or(|link| link.is_settled());
        self.tty.foreground().prompt.clone().filter(|_| is_settled && self.state() == State::Running)
    }

    /// The host of the shell that gets the next line, if that is not the terminal's own.
    pub fn other_host(&self) -> Option<Host> {
        let kernel = self.tty.innermost()?.kernel.clone();
        let name = kernel.hostname();
        let is_container = kernel.processes.borrow().values().any(|process| process.is_init.get());
        (is_container || name != self.os.kernel().hostname()).then_some(Host { name, is_container })
    }

    /// Like [`Self::ended`], without the commands of nested shells.
    pub fn ended_outermost(&self) -> (u32, u64) {
        self.tty.foreground().ended_outermost
    }

    /// The number of finished commands, and when the last one ended in virtual microseconds.
    pub fn ended(&self) -> (u32, u64) {
        self.tty.foreground().ended
    }

    /// Whether the running command waits for input.
    pub fn wants_input(&self) -> bool {
        self.tty.is_read()
    }

    /// Whether typed lines are still in the input queue.
    pub fn has_pending_input(&self) -> bool {
        self.tty.has_input()
    }

    /// The commands in the foreground. Each runs the shell of the next.
    pub fn running(&self) -> Vec<Running> {
        self.tty.foreground().running.clone()
    }

    /// The expanded `PS1` or `PS2`; empty while a command is running.
    pub fn prompt(&self) -> String {
        self.view.prompt.borrow().clone()
    }

    /// The id of the current or last command, see [`Process::command_id`](crate::Process::command_id).
    pub fn command_id(&self) -> u64 {
        self.tty.foreground().latest
    }

    /// A copy of the session: variables, functions, directory, history.
    pub fn session(&self) -> Session {
        self.view.session.borrow().clone()
    }

    /// The history, the oldest line first.
    pub fn history(&self) -> Vec<String> {
        self.view.session.borrow().history().map(|(_, line)| line.to_owned()).collect()
    }

    /// The candidates for the word that ends at byte `cursor` of `line`, and where that word begins. Returns `None`
    /// while the code for it is being fetched, which the first call starts. After `ssh` or `sudo -i`, they are
    /// those of the new shell.
    pub fn complete(&self, line: &str, cursor: usize) -> Option<(usize, Vec<Candidate>)> {
        let (nested, own) = (self.tty.innermost(), (self.os.kernel(), &self.view.session));
        let (kernel, session) = nested.as_ref().map_or(own, |shell| (&shell.kernel, &shell.view.session));
        let session = &*session.borrow();
        (kernel.code.interpreter.get()?.complete)(Unfinished { kernel, session, line, cursor })
    }

    /// Whether a line was typed here.
    pub fn has_read(&self, line: &crate::record::Line) -> bool {
        line.console.as_ref().is_some_and(|tty| tty.is(&self.tty))
    }

    /// After the shell was killed, prints a message and ends the command that it was running with `code`.
    pub fn abort(&mut self, message: &str, code: i32) {
        self.tty.leave_screen();
        self.announce(message);

        let digest = self.tty.take_digest();
        if let Some(outermost) = self.running().first() {
            self.tty.foreground().end(outermost.command, code, self.os.now(), digest);
        }
    }

    /// While there is no shell, lets a typed line fail with a message and `code`.
    pub fn refuse(&mut self, text: &str, message: &str, code: i32) {
        let (command, number) = self.os.kernel().next_command();
        let (number, started) = (Some(number), self.os.now());
        self.tty.foreground().start(Running { command, text: text.to_owned(), started, number, container: None });

        self.tty.write(Stream::Echo, format!("{}\n", text.trim_end()).as_bytes());
        self.abort(message, code);
    }

    /// Prints a message of the owner.
    pub fn announce(&mut self, text: &str) {
        self.tty.write(Stream::Stderr, text.as_bytes());
    }
}

impl Child {
    /// Like [`Terminal::complete`], at the end of a line for the newest process of its group; `None` unless that is an
    /// interactive shell.
    pub fn complete(&self, line: &str) -> Option<(usize, Vec<Candidate>)> {
        let (kernel, group) = (&self.kernel, self.record.group.get());
        let all =
            kernel.processes.borrow().values().filter(|one| one.group.get() == group).cloned().collect::<Vec<_>>();
        let script = all.last()?.script.borrow().clone()?;
        let session = &*script.session.borrow();
        let interpreter = kernel.code.interpreter.get().filter(|_| session.options.interactive)?;
        (interpreter.complete)(Unfinished { kernel, session, line, cursor: line.len() })
    }
}

/// Starts a shell at a terminal. Returns `None` if the process table is full.
fn start(os: &Os, tty: &Tty, view: &Rc<View>) -> Option<Child> {
    let spec = Spec {
        args: vec!["bash".to_owned()],
        env: Default::default(),
        cwd: view.session.borrow().cwd().to_owned(),
        stdio: Stdio {
            stdin: Reader::of(Source::Tty(tty.clone())),
            stdout: Writer::of(Sink::Tty(tty.clone(), Stream::Stdout)),
            stderr: Writer::of(Sink::Tty(tty.clone(), Stream::Stderr)),
        },
        group: None,
        command: 0,
        parent: 1,
    };
    let (tty, view) = (tty.clone(), view.clone());
    let shell = start_with(os.kernel(), spec, move |process| {
        Box::pin(async move {
            prompt::wait_for_work(&process, &tty, &view).await;
            interpret(process, |process| Task::Terminal(process, tty, view)).await
        })
    });
    shell.ok()
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if let Some(shell) = &self.shell {
            self.os.kernel().hang_up(&shell.record);
        }
    }
}
