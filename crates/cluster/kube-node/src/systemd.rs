//! The parts of systemd that a node requires to run kubelet and containerd. Both units have `Restart=always`, the
//! kubelet's with `RestartSec=10` (`kubernetes/release`, `kubelet.service`), containerd's with `RestartSec=5`. A killed
//! process is therefore restarted, but not a stopped one.

use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use machine_api::node::{ActiveState, Request, Response, Service, Status, UnitVerb};

use sim::{Actor, Input, Micros, NodeId, Out, Time};

/// A unit and its state.
#[derive(Clone, Debug)]
struct Unit {
    name: &'static str,
    process: NodeId,
    /// The delay before a restart.
    restart_delay: Micros,
    /// Whether it should run.
    should_run: bool,
    is_running: bool,
    restart_at: Option<Time>,
    /// The number of restarts after it had ended by itself.
    restarts: u32,
    /// Whether the machine is booting.
    is_booting: bool,
    /// Whether it was stopped for a restart.
    is_restarting: bool,
    /// The time of its last start or end.
    since: Time,
    /// The process id.
    pid: u32,
    /// The last exit code; `None` after a signal.
    code: Option<i32>,
}

/// The exit code of a killed process, as in a shell.
const KILLED: i32 = 137;
/// The duration of a reboot.
const BOOT: Micros = Micros::secs(20);
/// The id of the first process that it starts.
const FIRST_PID: u32 = 641;

impl Unit {
    fn new(name: &'static str, process: NodeId, restart_delay: Micros) -> Self {
        let (since, pid) = (Time::ZERO, FIRST_PID + process.0 % 97);
        let (should_run, is_running, is_restarting, is_booting) = (true, false, false, false);
        Self {
            name,
            process,
            restart_delay,
            should_run,
            is_running,
            restart_at: None,
            restarts: 0,
            is_booting,
            is_restarting,
            since,
            pid,
            code: Some(0),
        }
    }

    fn start(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        if !self.is_running {
            (self.since, self.pid) = (now, self.pid + 13);
        }
        (self.should_run, self.is_running, self.restart_at, self.is_restarting) = (true, true, None, false);
        self.is_booting = false;
        out.start(self.process, Msg::Exec { invocation: Default::default() });
        out.wait(self.process);
    }

    fn handle_verb(&mut self, now: Time, verb: UnitVerb, out: &mut Out<Msg, Note>) {
        if verb == UnitVerb::Start {
            return self.start(now, out);
        }
        (self.should_run, self.restart_at, self.is_restarting) =
            (verb == UnitVerb::Restart, None, verb == UnitVerb::Restart);
        match self.is_running {
            true => out.signal(self.process, false),
            false if self.should_run => self.start(now, out),
            false => {}
        }
    }

    fn handle_exit(&mut self, now: Time, code: Option<i32>, out: &mut Out<Msg, Note>) {
        (self.is_running, self.since, self.code) = (false, now, code);
        let how = code.map_or("code=killed, status=9/KILL".to_owned(), |code| format!("code=exited, status={code}"));
        out.note(Note::Decision(format!("{}: Main process exited, {how}", self.name)));
        match self.is_restarting {
            true => self.start(now, out),
            false => self.restart_at = self.should_run.then(|| now + self.restart_delay),
        }
    }

    fn restart_if_due(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        if self.restart_at.is_none_or(|at| at > now) {
            return;
        }
        if !self.is_booting {
            self.restarts += 1;
            let text = format!("{}: Scheduled restart job, restart counter is at {}.", self.name, self.restarts);
            out.note(Note::Decision(text));
        }
        self.start(now, out);
    }

    fn status(&self) -> Status {
        let state = match (self.is_running, self.restart_at) {
            (true, _) => ActiveState::Active { pid: self.pid },
            (false, Some(_)) if self.is_booting => ActiveState::Booting,
            (false, Some(_)) => ActiveState::Activating,
            (false, None) => ActiveState::Inactive,
        };
        Status { state, since: self.since.0, code: self.code.unwrap_or(KILLED), last_pid: self.pid }
    }

    fn state(&self, now: Time) -> String {
        match (self.is_running, self.restart_at) {
            (true, _) => "active (running)".to_owned(),
            (false, Some(at)) => format!("activating (auto-restart) in {} s", at.since(now).0.div_ceil(1_000_000)),
            (false, None) => "inactive (dead)".to_owned(),
        }
    }
}

/// The service manager of a node.
#[derive(Clone, Debug)]
pub struct Systemd {
    units: [Unit; 2],
    now: Time,
}

impl Systemd {
    /// Creates a service manager for these two processes.
    pub fn new(kubelet: NodeId, containerd: NodeId) -> Self {
        let units = [
            Unit::new(Service::Containerd.unit(), containerd, Micros::secs(5)),
            Unit::new(Service::Kubelet.unit(), kubelet, Micros::secs(10)),
        ];
        Self { units, now: Time::ZERO }
    }
}

impl Actor for Systemd {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        self.now = now;
        for unit in &mut self.units {
            match &input {
                Input::Start if unit.is_booting => unit.restart_at = Some(now + BOOT),
                Input::Start => unit.start(now, out),
                Input::Message { msg: Msg::Unit { process, verb }, .. } if *process == unit.process => {
                    unit.handle_verb(now, *verb, out)
                }
                Input::Ended { node, code } if *node == unit.process => unit.handle_exit(now, *code, out),
                Input::Wakeup => unit.restart_if_due(now, out),
                _ => {}
            }
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        self.units.iter().filter_map(|unit| unit.restart_at).min()
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        let [containerd, kubelet] = &self.units;
        *self = Self::new(kubelet.process, containerd.process);
        self.units.iter_mut().for_each(|unit| unit.is_booting = true);
    }

    fn wipe(&mut self) {}
}

impl Daemon for Systemd {
    fn summary(&self) -> Summary {
        self.units.iter().fold(Summary::default(), |summary, unit| summary.with(unit.name, unit.state(self.now)))
    }

    fn answer(&self, request: &Request, _now: Time) -> Option<Response> {
        match request {
            Request::Status(service) => {
                let unit = self.units.iter().find(|unit| unit.name == service.unit())?;
                Some(Response::Status(unit.status()))
            }
            _ => None,
        }
    }

    fn restart_plan(&self, process: NodeId, now: Time) -> Option<String> {
        let unit = self.units.iter().find(|unit| unit.process == process)?;
        Some(match unit.restart_at {
            Some(at) => format!("systemd starts it again in {} s", at.since(now).0.div_ceil(1_000_000)),
            None => format!("not by itself: systemctl start {}", unit.name.trim_end_matches(".service")),
        })
    }
}
