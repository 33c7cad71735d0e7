//! The console in a terminal: a shell on the learner's machine, in a world that runs in real time.

mod editor;
mod keyboard;
mod live;
mod screen;
mod tips;

pub use editor::without_escapes;
pub use screen::Screen;

use crate::{memory, options, run};
use editor::{Editor, Entered};
use lexopt::{Arg, Parser};
use live::Live;
use protocol::{Input, PromptState, Session, Setup, TerminalId};
use std::io::{IsTerminal, stdin, stdout};
use std::process::ExitCode;
use std::sync::Arc;

/// The terminal of the world that the console shows.
const TERMINAL: TerminalId = TerminalId(0);

/// Where the world of a console comes from.
pub enum Origin {
    /// A session without inputs, whose cluster has to start.
    New(Session),
    /// A session that is replayed on the screen first.
    Reported(Session),
}

/// `kubarium [CLUSTER] [--seed N]`: starts the console, or runs a script if standard input is not a terminal.
///
/// # Errors
/// If an option is invalid or the terminal cannot be used.
pub fn console(words: &[String]) -> Result<ExitCode, String> {
    let mut world = options::World::default();
    let mut parser = Parser::from_args(words);
    while let Some(arg) = parser.next().map_err(|error| error.to_string())? {
        let Arg::Long(name) = arg else {
            return Err(format!("{}; `kubarium --help` lists the options", arg.unexpected()));
        };
        let name = name.to_owned();
        if !world.take(&name, &mut parser)? {
            return Err(format!("there is no option --{name}; `kubarium --help` lists the options"));
        }
    }
    let session = world.session()?;
    if !stdin().is_terminal() {
        memory::limit(world.memory, || {});
        return run::script(&session, &world.exchange, stdin().lock(), false);
    }
    if !stdout().is_terminal() {
        return Err(
            "the console needs a terminal for its output; to keep the output of commands, put them into a file \
                    and use `kubarium run FILE`"
                .to_string(),
        );
    }
    talk(Origin::New(session), world)
}

/// Reads lines and sends them to the world until its shell ends. Returns the shell's exit code.
///
/// # Errors
/// If the world cannot start or has crashed, or the terminal cannot be used.
pub fn talk(origin: Origin, world: options::World) -> Result<ExitCode, String> {
    let screen = Arc::new(Screen::new());
    let greeting = match &origin {
        Origin::New(session) => greeting(session.setup),
        Origin::Reported(_) => "The session ends here, and its cluster keeps running. `exit` ends both.\n".to_owned(),
    };
    keyboard::restore_at_termination();
    memory::limit(world.memory, keyboard::restorer());
    let live = Live::begin(origin, world.exchange, &screen)?;
    let mut editor = Editor::new(&live, &screen)?;
    live.wait_until_begun(&screen)?;
    screen.end_line();
    screen.say(&greeting);
    let mut size = None;
    let mut resize = |editor: &mut Editor| {
        let now = editor.size();
        if let Some((rows, columns)) = now.filter(|_| std::mem::replace(&mut size, now) != now) {
            live.input(Input::Resize { terminal: TERMINAL, rows, columns });
        }
    };
    loop {
        let prompt = live.wait_for_prompt(&screen, &mut || resize(&mut editor))?;
        match prompt.state {
            PromptState::Closed => return Ok(ExitCode::from(live.exit_code())),
            PromptState::Running => continue,
            PromptState::Ready | PromptState::Continuation => {}
        }
        match editor.read(&prompt.text)? {
            Entered::Line(text) => {
                resize(&mut editor);
                screen.expect_echo(&prompt.text);
                live.input(Input::Submit { terminal: TERMINAL, text });
            }
            Entered::Interrupt => {
                screen.expect_echo("");
                live.input(Input::Interrupt { terminal: TERMINAL });
            }
            Entered::Nothing => {}
            Entered::End => live.input(Input::EndOfInput { terminal: TERMINAL }),
        }
    }
}

/// Describes the cluster, with a command to start with.
fn greeting(setup: Setup) -> String {
    let (what, command) = match setup {
        Setup::Etcd { members: 1 } => {
            ("An etcd cluster of one member is running.".to_owned(), "etcdctl put greeting hello")
        }
        Setup::Etcd { members } => {
            (format!("An etcd cluster of {members} members is running."), "etcdctl endpoint status --cluster -w table")
        }
        Setup::Bare => ("Nothing runs on this machine, and etcd is not installed.".to_owned(), "ls"),
        Setup::ControlPlane => ("A kubelet runs etcd as a static pod.".to_owned(), "ls /etc/kubernetes/manifests"),
        Setup::Kubernetes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes) => {
            (format!("A Kubernetes cluster of {} nodes is running.", nodes.count()), "kubectl get nodes")
        }
        Setup::BareNodes(nodes) if nodes.is_plain() => {
            ("Nothing of Kubernetes is installed on these machines.".to_owned(), "cat /etc/hosts")
        }
        Setup::BareNodes(nodes) => (format!("There are {} nodes, and no cluster.", nodes.count()), "kubeadm init"),
    };
    format!(
        "{what} Try `{command}`.\nTab completes, Ctrl-C stops a program, `exit` ends the console and the cluster.\n"
    )
}
