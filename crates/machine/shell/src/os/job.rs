//! Command lines that run without a terminal, with captured output.

use super::Os;
use super::process::{Child, Signal, Spec, Stdio, start_with};
use crate::code::{Task, interpret};
use crate::interp::session::SessionHandle;
use crate::io::{Capture, Reader};

/// The maximum size of a captured stream. Further writes fail.
pub(crate) const CAPTURE_LIMIT: usize = 16 << 20;

/// A running or finished command line with its output so far.
#[derive(Clone)]
pub struct JobHandle {
    stdout: Capture,
    stderr: Capture,
    child: Option<Child>,
    os: Os,
    session: SessionHandle,
}

pub(super) fn start(os: &Os, script: &str, session: &SessionHandle, stdin: Reader) -> JobHandle {
    let kernel = os.kernel();
    let (out, stdout) = Capture::new(CAPTURE_LIMIT);
    let (err, stderr) = Capture::new(CAPTURE_LIMIT);
    session.borrow_mut().options.interactive = false;
    let (command, _) = kernel.next_command();
    let spec = Spec {
        args: vec!["bash".to_owned()],
        env: Default::default(),
        cwd: session.borrow().cwd().to_owned(),
        stdio: Stdio { stdin, stdout: out, stderr: err },
        group: None,
        command,
        parent: 1,
    };
    let (script, own) = (script.to_owned(), session.clone());
    let child = start_with(kernel, spec, move |process| {
        Box::pin(interpret(process, |process| Task::Script(process, own, script)))
    });
    JobHandle { stdout, stderr, child: child.ok(), os: os.clone(), session: session.clone() }
}

impl JobHandle {
    /// Sets the user, before the line has started to run.
    pub fn run_as(&self, user: crate::User) {
        if let Some(child) = &self.child {
            child.run_as(user);
        }
    }

    /// The standard output so far.
    pub fn stdout(&self) -> Vec<u8> {
        self.stdout.bytes()
    }

    /// The standard error so far.
    pub fn stderr(&self) -> Vec<u8> {
        self.stderr.bytes()
    }

    /// The exit code, once the command line has ended.
    pub fn code(&self) -> Option<i32> {
        match &self.child {
            Some(child) => child.status().map(|status| status.code),
            None => Some(254),
        }
    }

    /// Whether it has ended by `exit`, or by a failure after `set -e`. Only valid until the session's next command line.
    pub fn has_exited(&self) -> bool {
        self.code().is_some() && self.session.borrow().options.has_exited
    }

    /// Whether any of its processes still runs, such as one in the background.
    pub fn is_busy(&self) -> bool {
        let command = self.command_id();
        self.os.kernel().processes.borrow().values().any(|process| process.command.get() == command)
    }

    /// The number of this command, see [`Process::command_id`](crate::Process::command_id).
    pub fn command_id(&self) -> u64 {
        self.child.as_ref().map_or(0, |child| child.record.command.get())
    }

    /// Signals all processes of the command line, as Ctrl-C at a terminal does. The shell itself waits for its program
    /// and ends with it.
    pub fn signal(&self, signal: Signal) {
        if let Some(child) = &self.child {
            self.os.kernel().signal_group(child.record.group.get(), signal);
        }
    }
}
