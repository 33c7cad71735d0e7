//! The prompt, and a terminal without input: the only part of the shell that a machine needs at once.

use super::{State, View};
use crate::interp::session::Session;
use crate::io::Tty;
use crate::os::future::{Either, race};
use crate::os::kernel::Kernel;
use crate::os::process::{ExitStatus, Process, Signal};
use crate::vfs::path;

/// Makes a shell interactive: sets the prompts, the aliases, and the signals that do not end it.
pub(super) fn sit_down(process: &Process, tty: &Tty, view: &View) {
    process.record.catch(Signal::Int);
    for signal in [Signal::Term, Signal::Quit, Signal::Pipe] {
        process.record.ignore(signal);
    }
    let mut session = view.session.borrow_mut();
    session.options.interactive = true;
    for (name, value) in [("PS1", "\\u@\\h:\\w\\$ "), ("PS2", "> ")] {
        if session.get(name).is_none() {
            session.set(name, value);
        }
    }

    if session.name != "sh" {
        for (name, value) in tty.aliases().get() {
            session.aliases.insert((*name).to_owned(), (*value).to_owned());
        }
    }
}

/// The file `~/.bashrc`, if this session still has to read it.
pub(super) fn startup_file(process: &Process, session: &Session) -> Option<String> {
    // Other shells than `bash` do not read it.
    let is_due = !session.options.has_started && session.name != "sh";
    let file = path::join(session.get("HOME")?, ".bashrc");
    (is_due && process.fs().exists(&file)).then_some(file)
}

/// Shows the prompt until there is something for the shell to do: a typed line, or a startup file.
pub(super) async fn wait_for_work(process: &Process, tty: &Tty, view: &View) {
    sit_down(process, tty, view);
    if startup_file(process, &view.session.borrow()).is_some() {
        view.state.set(State::Running);
        return;
    }
    view.show_prompt(&process.kernel, State::Prompt);
    while let Either::First(signal) = race(process.record.next_signal(&[Signal::Int]), tty.typed()).await {
        view.session.borrow_mut().status = ExitStatus::killed(signal).code;
    }
}

impl View {
    /// Sets the state and shows its prompt.
    pub fn show_prompt(&self, kernel: &Kernel, state: State) {
        let name = if state == State::Continuation { "PS2" } else { "PS1" };
        self.state.set(state);
        let session = self.session.borrow();
        *self.prompt.borrow_mut() = expand_escapes(kernel, &session, session.get(name).unwrap_or("$ "));
    }
}

/// Expands the escapes of a prompt, such as `\w`.
pub(crate) fn expand_escapes(kernel: &Kernel, session: &Session, template: &str) -> String {
    let cwd = session.cwd();
    let home = session.get("HOME").unwrap_or_default();
    let short = match cwd.strip_prefix(home) {
        Some(rest) if !home.is_empty() && (rest.is_empty() || rest.starts_with('/')) => format!("~{rest}"),
        _ => cwd.to_owned(),
    };
    let host = kernel.hostname();
    let mut out = String::new();
    let mut chars = template.chars();
    while let Some(c) = chars.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        match chars.next() {
            Some('u') => out.push_str(session.get("USER").unwrap_or("root")),
            Some('h') => out.push_str(host.split('.').next().unwrap_or(&host)),
            Some('H') => out.push_str(&host),
            Some('w') => out.push_str(&short),
            Some('W') => out.push_str(if short == "~" { "~" } else { path::file_name(cwd) }),
            Some('$') if session.get("USER").is_some_and(|user| user != "root") => out.push('$'),
            Some('$') => out.push('#'),
            Some('n') => out.push('\n'),
            Some('\\') => out.push('\\'),
            Some('[' | ']') | None => {}
            Some('e') => out.push('\x1b'),
            Some('a') => out.push('\x07'),
            Some('s') => out.push_str("bash"),
            Some(c @ '0'..='7') => {
                // An octal number, as in `\\033`.
                let digits = chars.clone().take(2).take_while(|c| c.is_digit(8)).count();
                let number = chars.by_ref().take(digits).fold(c.to_digit(8), |sum, c| Some(sum? * 8 + c.to_digit(8)?));
                out.extend(number.and_then(char::from_u32));
            }
            Some(other) => out.extend(['\\', other]),
        }
    }
    out
}
