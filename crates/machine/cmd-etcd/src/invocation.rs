//! The context of subcommands: their process, their exit codes, and the program that runs them.

use std::rc::Rc;

use shell::Process;

use crate::flags::{Command, Flags, Resolution, Tool, UsageError, UsageStyle};

use program::transport::{LocalBoxFuture, Transport};
use program::{Environment, Feature, Release};

/// A running subcommand.
pub type RunFuture = LocalBoxFuture<'static, Result<(), Exit>>;

/// The exit codes other than 0 (etcd: pkg/cobrautl/error.go).
pub mod code {
    /// The server returned an error, or the deadline has passed.
    pub const ERROR: i32 = 1;
    /// The connection failed; also used for some errors of leases.
    pub const BAD_CONNECTION: i32 = 2;
    /// Standard input contains an invalid transaction or watch request.
    pub const INVALID_INPUT: i32 = 3;
    /// A flag has an unknown value.
    pub const BAD_FEATURE: i32 = 4;
    /// The server has ended a watch or a snapshot.
    pub const INTERRUPTED: i32 = 5;
    /// Go ends a program that panics with this code.
    pub const PANIC: i32 = 2;
    /// The arguments are invalid.
    pub const BAD_ARGS: i32 = 128;
}

/// The error of a subcommand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exit {
    pub code: i32,
    /// Printed after `Error: ` on standard error; `None` if everything was already printed.
    pub message: Option<String>,
}

impl Exit {
    pub fn new(code: i32, message: impl std::fmt::Display) -> Self {
        Self { code, message: Some(message.to_string()) }
    }

    /// The arguments are invalid.
    pub fn bad_args(message: impl std::fmt::Display) -> Self {
        Self::new(code::BAD_ARGS, message)
    }

    /// The server returned an error, or the deadline has passed.
    pub fn error(message: impl std::fmt::Display) -> Self {
        Self::new(code::ERROR, message)
    }

    /// Exits with `code` without a message.
    pub fn silent(code: i32) -> Self {
        Self { code, message: None }
    }
}

/// A subcommand with its arguments and context.
pub struct Invocation {
    pub process: Rc<Process>,
    pub transport: Rc<dyn Transport>,
    pub flags: Flags,
    /// The release of the program.
    pub release: Release,
    /// See [`protocol::Session::revision`].
    pub revision: protocol::Revision,
    /// The path of the command, beginning with the program.
    pub chain: Vec<&'static Command>,
}

impl Invocation {
    /// The arguments without flags.
    pub fn args(&self) -> &[String] {
        &self.flags.args
    }

    pub fn print(&self, text: impl AsRef<[u8]>) {
        self.process.stdout.put(text);
    }

    pub fn eprint(&self, text: impl AsRef<[u8]>) {
        self.process.record_error(text.as_ref());
        self.process.stderr.put(text);
    }

    pub fn println(&self, text: impl std::fmt::Display) {
        self.print(format!("{text}\n"));
    }

    pub fn eprintln(&self, text: impl std::fmt::Display) {
        self.eprint(format!("{text}\n"));
    }
}

/// Parses the command line of `process`, runs the command, and returns the exit code.
pub async fn run_tool(tool: &Tool, process: Process, environment: &Environment) -> i32 {
    crate::facts::declare(&process, tool);
    let process = Rc::new(process);
    let words = process.args.get(1..).unwrap_or(&[]);
    match tool.resolve(words) {
        Resolution::Help { chain } => {
            process.stdout.put(tool.help_text(&chain));
            0
        }
        Resolution::UnknownHelpTopic(words) => {
            let topic = words.iter().map(|w| go_compat::raw_quote(w)).collect::<Vec<_>>().join(" ");
            process.eprint(format!("Unknown help topic [{topic}]\n"));
            let usage = tool.usage_of_root();
            match tool.style {
                UsageStyle::Etcdctl => process.print(usage).await,
                UsageStyle::Cobra | UsageStyle::Grouped(_) => process.eprint(usage),
            }
            0
        }
        Resolution::Error(error) => {
            report_usage_error(tool, &process, error);
            code::ERROR
        }
        Resolution::Run { chain, flags } => {
            let release = tool.release.clone();
            let (transport, revision) = (environment.transport.clone(), environment.revision);
            run_command(Invocation { process, transport, flags, release, revision, chain }).await
        }
    }
}

pub(crate) async fn run_command(invocation: Invocation) -> i32 {
    let Some((command, run)) = invocation.chain.last().and_then(|c| Some((*c, c.run?))) else { return code::ERROR };
    let process = invocation.process.clone();
    if !command.deprecated.is_empty() {
        let (name, instead) = (go_compat::quote(command.name), command.deprecated);
        process.eprint(format!("Command {name} is deprecated, {instead}\n"));
    }
    let result = run(invocation).await;
    conclude(&process, result)
}

/// Prints the error of a subcommand and returns its exit code.
fn conclude(process: &Process, result: Result<(), Exit>) -> i32 {
    let Err(exit) = result else { return 0 };
    if let Some(message) = exit.message {
        process.eprint(format!("Error: {message}\n"));
    }
    exit.code
}

/// Both cobra and the tool itself print the error, so it appears twice. etcdctl 3.6 prints it once.
fn report_usage_error(tool: &Tool, process: &Process, error: UsageError) {
    let says_twice = tool.style == UsageStyle::Cobra || !tool.release.has(Feature::SingleUsageError);
    let again = |message: &str| {
        if says_twice {
            process.eprint(format!("Error: {message}\n"));
        }
    };
    match error {
        UsageError::UnknownCommand { message } => {
            let name = tool.root.name;
            process.eprint(format!("Error: {message}\nRun '{name} --help' for usage.\n"));
            again(&message);
        }
        UsageError::Flags { message, usage } => {
            process.eprint(format!("Error: {message}\n"));
            match tool.style {
                UsageStyle::Etcdctl => process.stdout.put(usage),
                UsageStyle::Cobra | UsageStyle::Grouped(_) => process.eprint(usage),
            }
            process.eprint("\n");
            again(&message);
        }
    }
}
