//! The read-eval-print loop of an interactive shell.

use super::events::{self, Expanded};
use super::foreground::Cue;
use super::{Nested, Running, State, View, prompt};
use crate::effects::ChangedShell;
use crate::grammar::ast::List;
use crate::grammar::{Awaits, ParseError, Parser};
use crate::interp::Flow;
use crate::interp::session::Session;
use crate::interp::shell::Shell;
use crate::io::{Reader, Stream, Tty};
use crate::limits::Limit;
use crate::os::future::{Either, race};
use crate::os::process::{ExitStatus, Process, Signal};
use crate::record::{Line, Stage};
use std::cell::Cell;
use std::rc::Rc;

/// The maximum length of a command with all its lines.
pub(super) const COMMAND_LIMIT: usize = 4 << 20;
/// The maximum length of the echo of a line.
const ECHO_LIMIT: usize = 8192;

/// The result of reading a command.
enum Input {
    Command(String, Vec<List>),
    /// Nothing to run: a blank line, Ctrl-C, or a syntax error that was reported.
    Nothing,
    End,
}

struct Console {
    shell: Shell,
    stdin: Reader,
    tty: Tty,
    view: Rc<View>,
    /// Whether it runs as a program of another shell.
    is_nested: bool,
    /// The submission with the first row of the current command.
    submission: Cell<Option<usize>>,
}

/// Runs a shell that was started as a program at a terminal, for example `bash` or the login shell of `ssh`.
pub(crate) async fn run_nested(process: Process, tty: Tty, session: Session) -> i32 {
    let view = View::of(session);
    prompt::sit_down(&process, &tty, &view);
    let nested = Rc::new(Nested { kernel: process.kernel.clone(), view: view.clone() });
    tty.nest(&nested);
    let stdin = process.stdin.without_echo();
    let shell = Shell::new(process, view.session.clone());
    Console { shell, stdin, tty, view, is_nested: true, submission: Cell::default() }.serve().await
}

pub(crate) async fn run(process: Process, tty: Tty, view: Rc<View>) -> i32 {
    let stdin = process.stdin.without_echo();
    let shell = Shell::new(process, view.session.clone());
    let console = Console { shell, stdin, tty, view, is_nested: false, submission: Cell::default() };
    let code = console.serve().await;
    console.view.state.set(State::Closed);
    console.view.prompt.borrow_mut().clear();
    code
}

impl Drop for Console {
    fn drop(&mut self) {
        // A nested shell can be killed at its prompt, while the line that has started it goes on.
        self.tty.cue(Cue::Busy);
    }
}

impl Console {
    async fn serve(&self) -> i32 {
        self.start_up().await;
        loop {
            self.report_jobs();
            match self.read().await {
                Input::Nothing => {}
                Input::End => {
                    self.tty.write(Stream::Stderr, b"exit\n");
                    let code = self.view.session.borrow().status();
                    return self.shell.run_exit_trap(code).await;
                }
                Input::Command(text, lists) => {
                    if let Some(code) = self.execute(text, &lists).await {
                        self.tty.write(Stream::Stderr, b"exit\n");
                        return self.shell.run_exit_trap(code).await;
                    }
                }
            }
        }
    }

    /// Runs `~/.bashrc` before the first prompt of a new terminal or shell.
    async fn start_up(&self) {
        let file = prompt::startup_file(&self.shell.process, &self.view.session.borrow());
        self.view.session.borrow_mut().options.has_started = true;
        if let Some(file) = file {
            self.run_untyped(&format!(". '{file}'")).await;
        }
    }

    /// Runs commands that nobody typed.
    async fn run_untyped(&self, text: &str) {
        if let Ok(lists) = parse(text) {
            let _ = self.shell.interruptible(&[Signal::Int], self.shell.run_lists(&lists)).await;
            self.shell.reset();
        }
    }

    /// Runs `PROMPT_COMMAND`, which does not change `$?`.
    async fn run_prompt_command(&self) {
        let command = self.view.session.borrow().get("PROMPT_COMMAND").map(str::to_owned);
        if let Some(command) = command.filter(|_| self.shell.is_bash()) {
            let status = self.view.session.borrow().status;
            self.run_untyped(&command).await;
            self.view.session.borrow_mut().status = status;
        }
    }

    /// Shows the prompt, in which variables and commands are expanded.
    async fn show_prompt(&self, state: State) {
        self.view.show_prompt(self.shell.kernel(), state);
        let text = self.view.prompt.borrow().clone();
        if text.contains(['$', '`']) {
            let shown = self.shell.expand_prompt(&text).await;
            self.view.prompt.replace(shown);
        }
    }

    fn report_jobs(&self) {
        let text = self.shell.jobs.borrow_mut().report_finished();
        self.tty.write(Stream::Stderr, text.as_bytes());
    }

    /// Reads lines until they form a complete command.
    async fn read(&self) -> Input {
        let mut text = String::new();
        let mut awaits: Option<Awaits> = None;
        loop {
            let continued = !text.is_empty();
            if !continued {
                self.run_prompt_command().await;
            }
            self.show_prompt(if continued { State::Continuation } else { State::Prompt }).await;
            if self.is_nested {
                self.tty.cue(Cue::Prompt(self.view.state.get(), self.view.prompt.borrow().clone()));
            }
            let interrupt = self.shell.process.record.next_signal(&[Signal::Int]);
            let line = match race(interrupt, self.stdin.read_line(COMMAND_LIMIT)).await {
                Either::First(_) => {
                    self.view.session.borrow_mut().status = 130;
                    return Input::Nothing;
                }
                Either::Second(Ok(Some(line))) => String::from_utf8_lossy(&line).into_owned(),
                Either::Second(_) if continued => {
                    self.complain("syntax error: unexpected end of file");
                    return Input::Nothing;
                }
                Either::Second(_) => return Input::End,
            };
            if !continued {
                self.submission.set(self.tty.read_submission());
            }
            self.echo(&line);
            let recalled = if continued { Some(line) } else { self.recall(line) };
            let Some(line) = recalled else { return Input::Nothing };
            if text.len() + line.len() > COMMAND_LIMIT {
                Limit::Command.report();
                self.complain("the command is too long");
                return Input::Nothing;
            }
            text.push_str(&line);
            if awaits.as_ref().is_some_and(|awaited| !awaited.is_in(&line)) {
                // The end of a here-document with blanks around it is a mistake that a tip can explain.
                if awaits.as_ref().is_some_and(|awaited| awaited.is_in(line.trim())) {
                    self.record(&text, Stage::Incomplete);
                }
                continue;
            }
            match parse(&text) {
                Ok(lists) if lists.is_empty() => return Input::Nothing,
                Ok(lists) => {
                    self.view.session.borrow_mut().remember(&text);
                    return Input::Command(text, lists);
                }
                Err(error) if error.incomplete => {
                    self.record(&text, Stage::Incomplete);
                    awaits = error.awaits;
                }
                Err(error) => {
                    self.record(&text, Stage::Ended(2));
                    self.view.session.borrow_mut().remember(&text);
                    self.complain(&error.message);
                    return Input::Nothing;
                }
            }
        }
    }

    /// Replaces references to the history such as `!!`, and shows the result. Returns `None` if there is nothing to
    /// run. Other shells than `bash` keep exclamation marks.
    fn recall(&self, line: String) -> Option<String> {
        if !line.contains('!') && !line.starts_with('^') || !self.shell.is_bash() {
            return Some(line);
        }
        let history: Vec<_> = self.view.session.borrow().history().map(|(at, line)| (at, line.to_owned())).collect();
        match events::expand(&line, &history) {
            Ok(None) => Some(line),
            Ok(Some(Expanded { line, only_prints })) => {
                self.tty.write(Stream::Stdout, line.as_bytes());
                if only_prints {
                    self.view.session.borrow_mut().remember(&line);
                }
                (!only_prints).then_some(line)
            }
            Err(message) => {
                self.tty.write(Stream::Stderr, format!("bash: {message}\n").as_bytes());
                None
            }
        }
    }

    fn record(&self, text: &str, stage: Stage) -> Rc<Line> {
        self.shell.process.record_line(text, &self.view.session, stage, self.submission.get())
    }

    fn complain(&self, message: &str) {
        self.tty.write(Stream::Stderr, format!("bash: {message}\n").as_bytes());
        self.view.session.borrow_mut().status = 2;
    }

    fn echo(&self, line: &str) {
        if self.is_nested {
            return self.tty.echo(line.as_bytes());
        }
        let prompt = self.view.prompt.borrow();
        let text = if line.len() > ECHO_LIMIT {
            let cut = (0..=ECHO_LIMIT).rev().find(|at| line.is_char_boundary(*at)).unwrap_or(0);
            format!("{prompt}{}… ({} bytes)\n", &line[..cut], line.len())
        } else {
            format!("{prompt}{}\n", line.trim_end_matches('\n'))
        };
        self.tty.write(Stream::Echo, text.as_bytes());
    }

    /// The id and the number of the next command. The lines of a real client are not yours.
    fn next_command(&self) -> (u64, Option<u64>) {
        if !self.is_nested {
            let (command, number) = self.shell.kernel().next_command();
            return (command, Some(number));
        }

        match self.tty.console() {
            Some(_) => (self.shell.process.recorder().next_command(0), None),
            None => (0, None),
        }
    }

    /// Runs a command. Returns an exit code if the shell should end.
    async fn execute(&self, text: String, lists: &[List]) -> Option<i32> {
        let kernel = self.shell.kernel().clone();
        self.view.state.set(State::Running);
        self.view.prompt.borrow_mut().clear();
        let (command, number) = self.next_command();
        self.shell.process.record.command.set(command);
        let started = kernel.now.get();
        // The output of a nested shell belongs to the command that started it.
        let digest = || if self.is_nested { None } else { self.tty.take_digest() };
        digest();
        self.tty.cue(Cue::Started(Running { command, text: text.clone(), started, number, container: None }));
        let line = self.record(&text, Stage::Running);
        let settings = || {
            let session = self.view.session.borrow();
            (session.env(), session.cwd().to_owned(), session.aliases.clone())
        };
        let earlier_settings = settings();
        self.shell.catch_up(&text).await;
        let ran = self.shell.interruptible(&[Signal::Int], self.shell.run_lists(lists)).await;
        let mut ending = None;
        let code = match ran {
            Ok(Ok(code) | Err(Flow::Abort(code) | Flow::Return(code))) => code,
            Ok(Err(Flow::Exit(code))) => {
                ending = Some(code);
                code
            }
            Ok(Err(_)) => 0,
            Err(signal) => ExitStatus::killed(signal).code,
        };
        self.shell.reset();
        if settings() != earlier_settings {
            line.note(ChangedShell);
        }
        self.shell.process.record.origin.take();
        line.stage.set(Stage::Ended(code));
        self.tty.leave_screen();
        self.view.session.borrow_mut().status = code;
        self.tty.cue(Cue::Ended { command, code, at: kernel.now.get(), digest: digest() });
        ending
    }
}

fn parse(text: &str) -> Result<Vec<List>, ParseError> {
    let mut parser = Parser::new(text, true);
    let mut lists = Vec::new();
    while let Some(list) = parser.next_command()? {
        lists.push(list);
    }
    Ok(lists)
}
