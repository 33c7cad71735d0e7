//! A program of the control plane as a process: it is started with a command line, checks its flags first, and sends
//! its log to the process that started it.

use crate::Log;
use crate::flags::{self, Failure, Program};
use crate::{Component, Daemon, Summary};
use crate::{Invocation, health};
use crate::{Msg, Note};
use sim::{Input, NodeId, Out, Time};
use std::sync::Arc;

/// The process id on its node.
pub fn number(process: NodeId) -> u32 {
    600 + process.0 % 9_973
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Stage {
    Dead,
    /// It has started. The first message contains its command line, if there is one.
    Started(Time),
    Runs,
    /// Its flags prevent it from working. It tries until this time, and then ends.
    Fails(Time),
}

/// A component with its command line.
pub struct Process {
    program: &'static Program,
    component: Box<dyn Component>,
    stage: Stage,
    invocation: Arc<Invocation>,
    /// The process that started it, and the number of lines sent to it.
    starter: Option<NodeId>,
    lines_sent: u64,
}

impl Process {
    /// Creates the program with this name, whose function `component` provides; `None` if the name is unknown.
    pub fn of(name: &str, component: Box<dyn Component>) -> Option<Self> {
        let program = flags::program(name)?;
        Some(Self { program, component, stage: Stage::Dead, invocation: Arc::default(), starter: None, lines_sent: 0 })
    }

    fn run(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        match self.program.check(&self.invocation.arguments).and_then(|()| self.configure()) {
            Ok(()) => {
                self.stage = Stage::Runs;
                self.component.handle(now, Input::Start, out);
            }
            Err(failure) => {
                if let Some(log) = self.component.log() {
                    failure.log_start(now, log);
                }
                if failure.after.0 == 0 {
                    return out.exit(1);
                }
                self.stage = Stage::Fails(now + failure.after);
            }
        }
    }

    fn configure(&mut self) -> Result<(), Failure> {
        self.component.configure(&self.invocation).map_err(|why| Failure::command(&why))
    }

    fn fail(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        if let (Err(failure), Some(log)) = (self.program.check(&self.invocation.arguments), self.component.log()) {
            failure.log_exit(now, log);
        }
        out.exit(1);
    }

    /// Sends new lines of the log to the process that started it, like a pipe.
    fn forward_log(&mut self, out: &mut Out<Msg, Note>) {
        let (Some(starter), Some(log)) = (self.starter, self.component.log()) else { return };
        if log.count() > self.lines_sent {
            let lines = log.since(self.lines_sent);
            self.lines_sent = log.count();
            out.send(starter, Msg::Printed { lines: lines.into() });
        }
    }
}

impl Component for Process {
    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        match (&self.stage, input) {
            (_, Input::Start) => {
                self.stage = Stage::Started(now);
                self.lines_sent = self.component.log().map_or(0, |log| log.count());
            }
            (Stage::Started(_), Input::Message { from, msg: Msg::Exec { invocation } }) => {
                (self.invocation, self.starter) = (invocation, Some(from));
                self.run(now, out);
            }
            // After a start by hand, it has the previous flags.
            (Stage::Started(_), Input::Wakeup) => self.run(now, out),
            (Stage::Fails(until), Input::Wakeup) if *until <= now => self.fail(now, out),
            // The responses of these two over HTTP contain more.
            (Stage::Runs, input)
                if !["kube-apiserver", "kube-proxy"].contains(&self.program.name)
                    && health::answer(&input, "", out) => {}
            (Stage::Runs, input) => self.component.handle(now, input, out),
            (_, Input::Stop) => out.exit(0),
            _ => {}
        }
        self.forward_log(out);
    }

    fn next_wakeup(&self) -> Option<Time> {
        match self.stage {
            Stage::Dead => None,
            Stage::Started(at) | Stage::Fails(at) => Some(at),
            Stage::Runs => self.component.next_wakeup(),
        }
    }

    fn crash(&mut self, lose_unsynced: bool) {
        self.stage = Stage::Dead;
        self.component.crash(lose_unsynced);
    }

    fn wipe(&mut self) {
        self.component.wipe();
    }

    fn fork(&self) -> Box<dyn Component> {
        let Self { program, stage, invocation, starter, lines_sent, .. } = self;
        let component = self.component.fork();
        let (stage, invocation) = (stage.clone(), Arc::clone(invocation));
        Box::new(Self { program, component, stage, invocation, starter: *starter, lines_sent: *lines_sent })
    }
}

impl Daemon for Process {
    fn summary(&self) -> Summary {
        let summary = self.component.summary();
        match self.stage {
            Stage::Fails(_) => {
                Summary { facts: Vec::new(), ..summary }.with("Error", "its flags prevent it from working: see its log")
            }
            _ => summary,
        }
    }

    fn on_disk(&mut self, folder: &str, files: &[(String, Vec<u8>)]) {
        if folder != "/" {
            return self.component.on_disk(folder, files);
        }
        // The program sees the files of its node that are in its volumes.
        let mounted = self.invocation.mounts.iter().flat_map(|(inside, outside)| {
            files.iter().filter_map(move |(path, content)| {
                let rest =
                    path.strip_prefix(outside.as_str()).filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
                Some((format!("{inside}{rest}"), content.clone()))
            })
        });
        self.component.on_disk(folder, &mounted.collect::<Vec<_>>());
    }

    fn log(&mut self) -> Option<&mut Log> {
        self.component.log()
    }
}
