//! A program of the control plane as a process: it is started with a command line, checks its flags first, and sends
//! its log to the process that started it.

use crate::Invocation;
use crate::Log;
use crate::connection::{Listener, Port, Service};
use crate::decisions::Inquiry;
use crate::flags::{self, Program};
use crate::secure_port::{self, Guard};
use crate::{Component, Daemon, Summary};
use crate::{Msg, Note};
use protocol::decisions::Decisions;
use protocol::store::ObjectWrite;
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
    /// It is about to start with the command line from a shell or a unit.
    Prepared,
    /// It has started. The first message contains its command line, if there is one.
    Started(Time),
    Runs,
}

/// A component with its command line.
pub struct Process {
    program: &'static Program,
    component: Box<dyn Component>,
    stage: Stage,
    invocation: Arc<Invocation>,
    /// Its secure port, once it has started.
    port: Option<Port>,
    /// `None` for a program that answers HTTP itself.
    guard: Option<Box<Guard>>,
    /// The process that started it, and the number of lines sent to it.
    starter: Option<NodeId>,
    lines_sent: u64,
}

impl Process {
    /// Creates the program with this name, whose function `component` provides; `None` if the name is unknown.
    pub fn of(name: &str, component: Box<dyn Component>) -> Option<Self> {
        let program = flags::program(name)?;
        let guard =
            matches!(name, "kube-controller-manager" | "kube-scheduler").then(|| Box::new(Guard::new(program.name)));
        Some(Self {
            program,
            component,
            port: None,
            guard,
            stage: Stage::Dead,
            invocation: Arc::default(),
            starter: None,
            lines_sent: 0,
        })
    }

    fn run(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        let checked = self.program.check(&self.invocation.arguments);
        match (checked.map(|()| self.read_files()), self.component.log()) {
            (Ok(Ok(())), _) => {
                self.stage = Stage::Runs;
                return self.component.handle(now, Input::Start, out);
            }
            (Ok(Err(why)), Some(log)) => log.error(now, "run.go:72", &format!("\"command failed\" err={why:?}")),
            (Err(why), Some(log)) => log.raw(format!("Error: {why}")),
            (_, None) => {}
        }
        out.exit(1);
    }

    fn read_files(&mut self) -> Result<(), String> {
        self.component.configure(&self.invocation)?;
        self.guard.iter_mut().try_for_each(|guard| guard.configure(&self.invocation))?;
        self.open_port()
    }

    fn open_port(&mut self) -> Result<(), String> {
        self.port = self.program.port.map(|default| secure_port::open(&self.invocation, default)).transpose()?;
        Ok(())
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
            (Stage::Prepared, Input::Start) => self.run(now, out),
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
            (Stage::Runs, input) if self.guard.as_mut().is_some_and(|guard| guard.handle(now, &input, out)) => {}
            (Stage::Runs, input) => self.component.handle(now, input, out),
            (_, Input::Stop) => out.exit(0),
            _ => {}
        }
        self.forward_log(out);
    }

    fn next_wakeup(&self) -> Option<Time> {
        match self.stage {
            Stage::Dead | Stage::Prepared => None,
            Stage::Started(at) => Some(at),
            Stage::Runs => {
                let review = self.guard.as_ref().and_then(|guard| guard.client.next_wakeup());
                self.component.next_wakeup().into_iter().chain(review).min()
            }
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
        let (port, guard) = (self.port.clone(), self.guard.clone());
        Box::new(Self {
            program,
            port,
            guard,
            component,
            stage,
            invocation,
            starter: *starter,
            lines_sent: *lines_sent,
        })
    }
}

impl Daemon for Process {
    fn summary(&self) -> Summary {
        Summary { command_line: self.invocation.arguments.clone(), ..self.component.summary() }
    }

    fn decisions(&self, inquiry: &Inquiry) -> Option<Decisions> {
        self.component.decisions(inquiry)
    }

    fn access(&self, inquiry: &crate::decisions::AccessInquiry) -> Option<protocol::mechanisms::Access> {
        self.component.access(inquiry)
    }

    fn listed_at(&self) -> Option<Time> {
        self.component.listed_at()
    }

    fn object_writes(&self) -> Vec<&ObjectWrite> {
        self.component.object_writes()
    }

    fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        (self.invocation, self.starter, self.stage) = (Arc::new(invocation.clone()), None, Stage::Prepared);
        Ok(())
    }

    fn listener(&self) -> Option<Listener> {
        let service = if self.guard.is_some() { Service::Status } else { Service::Api };
        Some(Listener { machine: self.invocation.machine.address.clone(), service, ports: vec![self.port.clone()?] })
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.guard.iter_mut().for_each(|guard| guard.client.on_listener(process, listener));
        self.component.on_listener(process, listener);
    }

    fn on_disk(&mut self, folder: &str, files: &[(String, Vec<u8>)]) {
        if folder != "/" {
            return self.component.on_disk(folder, files);
        }
        Arc::make_mut(&mut self.invocation)
            .mount(&mut files.iter().map(|(path, content)| (path, content.as_slice().into())));
        if self.stage == Stage::Runs {
            // It keeps its certificate until the files are a valid pair again (`dynamiccertificates`).
            let _ = self.open_port();
            self.component.reload(&self.invocation);
        }
    }

    fn log(&mut self) -> Option<&mut Log> {
        self.component.log()
    }
}
