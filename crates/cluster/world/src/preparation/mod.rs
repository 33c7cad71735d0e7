//! Prepares a world before the learner starts.

mod boot;
pub(crate) mod kubernetes;
mod switched_off;

use crate::processes::operations::TERMINATE_LIMIT;
use crate::{Components, Kubernetes, Operation, World, WorldSetup};
use boot::Boot;
use calendar::micros::SECOND;
use machine_api::{Job, Maker, SessionId};
use protocol::add_ons::{LOAD_BALANCER, STORAGE};
use protocol::{Fault, LabSetup, Preparation as Step, Session};
use std::collections::VecDeque;

/// How long members may take to agree on a leader.
const SETTLE_LIMIT: u64 = 30 * SECOND;
/// How long one script may take.
const SCRIPT_LIMIT: u64 = 120 * SECOND;
/// A Kubernetes cluster is idle when only leases were written for this long.
const REST: u64 = SECOND / 2;
/// How long it may take to become idle.
const REST_LIMIT: u64 = 300 * SECOND;
/// How often to check whether a step has finished.
const STRIDE: u64 = SECOND / 100;

/// The error of a driver without support for Kubernetes.
const NO_KUBERNETES: &str = "it needs a cluster with Kubernetes, which this program does not include";

/// A preparation in progress. Its result does not depend on where it is interrupted.
pub struct Preparation {
    /// The start from disks, which comes before the tasks.
    pub boot: Option<Box<Boot>>,
    remaining: VecDeque<Task>,
    /// The session that runs the scripts; created for the first one.
    session: Option<SessionId>,
    wait: Wait,
    /// When to check the current step again.
    at: u64,
    /// When the current step times out.
    limit: u64,
    failure: Option<String>,
    /// The number of scripts that have ended, and the position of the one that has failed.
    scripts: usize,
    pub failed_script: Option<usize>,
    /// Whether it needs the learner's machine.
    needs_machine: bool,
    is_incident: bool,
}

enum Task {
    Settle,
    Pass(u64),
    Script(String),
    Operate(Operation),
    Press(String, Fault),
    /// Adds components, or changes them.
    Place(Components),
    Rest(Kubernetes),
    /// Notes that the objects so far are those of the example application.
    NoteExample,
    /// Begins the requests to a Service, by namespace and name.
    Traffic(String, String),
    /// Switches the cash register on, with the microseconds between its writes.
    CashRegister(Option<u64>),
}

/// What the current step waits for.
enum Wait {
    Nothing,
    Leader,
    Job(Box<dyn Job>),
    /// The end of a process that received SIGTERM.
    End(String),
    /// The end of a cluster's activity.
    Work(Activity),
}

/// The observed activity of a cluster.
struct Activity {
    kubernetes: Kubernetes,
    /// The record up to which the trace was read.
    record: u64,
    /// When to check again whether everything is ready: after a write, since whatever is missing arrives with one.
    check_at: u64,
}

impl Preparation {
    /// The preparation that a lab requires.
    ///
    /// # Errors
    /// Describes what is not supported here.
    pub fn of(lab: &LabSetup, kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        let mut remaining = VecDeque::from([Task::Settle]);
        if lab.kubernetes.is_some_and(protocol::Nodes::is_plain) {
            remaining = Self::of_bare_nodes(kubernetes)?.remaining;
        } else if lab.is_switched_off() {
            remaining.extend(switching_off(kubernetes.ok_or(NO_KUBERNETES)?));
        } else if lab.kubernetes.is_some() {
            remaining.push_back(Task::Place(kubernetes.ok_or(NO_KUBERNETES)?.components));
        }
        for step in &lab.steps {
            match step {
                Step::Script(text) => remaining.push_back(Task::Script(text.clone())),
                Step::Servers(line) => remaining.push_back(task(line)?),
                Step::Values(_)
                | Step::Base
                | Step::Goal { .. }
                | Step::Stock(_)
                | Step::Etcd(_)
                | Step::SwitchedOff
                | Step::EtcdVariables => {}
            }
        }
        Ok(Self { is_incident: lab.is_incident(), ..Self::with_tasks(remaining, true) })
    }

    /// The components of Kubernetes start once etcd has elected a leader.
    ///
    /// # Errors
    /// If Kubernetes is not supported here.
    pub fn of_kubernetes(kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        let components = kubernetes.ok_or(NO_KUBERNETES)?.components;
        Ok(Self::with_tasks([Task::Settle, Task::Place(components)].into(), false))
    }

    /// The preparation of a Kubernetes cluster with a StorageClass and a load balancer.
    ///
    /// # Errors
    /// If Kubernetes is not supported here.
    pub fn of_add_ons(kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        let rest = || kubernetes.map(Task::Rest);
        let mut remaining = Self::of_kubernetes(kubernetes)?.remaining;
        remaining.extend(rest());
        remaining.extend([STORAGE, LOAD_BALANCER].map(|script| Task::Script(script.to_owned())));
        remaining.extend(rest());
        Ok(Self::with_tasks(remaining, true))
    }

    /// The components exist from the beginning, but are not started.
    ///
    /// # Errors
    /// If Kubernetes is not supported here.
    pub fn of_bare_nodes(kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        Ok(Self::with_tasks([Task::Place(kubernetes.ok_or(NO_KUBERNETES)?.bare)].into(), false))
    }

    /// Waits until the cluster is idle, and then creates its workload, with a Service if `is_exposed`.
    ///
    /// # Errors
    /// If Kubernetes is not supported here.
    pub fn of_cluster_at_work(kubernetes: Option<Kubernetes>, is_exposed: bool) -> Result<Self, String> {
        let kubernetes = kubernetes.ok_or(NO_KUBERNETES)?;
        let rest = || Task::Rest(kubernetes);
        let workload = if is_exposed { kubernetes.exposed_workload } else { kubernetes.workload };
        let (cluster, workload) = (Task::Place(kubernetes.components), Task::Place(workload));
        Ok(Self::with_tasks([Task::Settle, cluster, rest(), workload, rest(), Task::NoteExample].into(), false))
    }

    /// Starts the world of a session from an encoded archive. Of a lab's steps, only its clients are not on the disks.
    ///
    /// # Errors
    /// If the disks are damaged, or Kubernetes is not supported here.
    #[inline(never)] // It stays out of the first download.
    pub fn from_disks(session: &Session, archive: &[u8], kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        let kubernetes = session.nodes().map(|_| kubernetes.ok_or(NO_KUBERNETES)).transpose()?;
        let boot = Boot::new(archive, kubernetes).map_err(|error| error.to_string())?;

        let clients = session.lab.iter().flat_map(|lab| &lab.steps).filter_map(|step| match step {
            Step::Servers(line) => {
                task(line).ok().filter(|task| matches!(task, Task::Traffic(..) | Task::CashRegister(_)))
            }
            _ => None,
        });
        Ok(Self { boot: Some(Box::new(boot)), ..Self::with_tasks(clients.collect(), true) })
    }

    /// Creates the world that it prepares, with the first terminal. After a start from disks, that opens later.
    pub fn create_world(preparation: Option<&Self>, seed: u64, setup: &WorldSetup, machines: &Maker) -> World {
        if let Some(boot) = preparation.and_then(|preparation| preparation.boot.as_ref()) {
            return boot.create_world(seed, setup, machines);
        }

        let mut world = World::new(seed, setup, machines);
        world.open_terminal(protocol::TerminalId(0));
        world
    }

    fn with_tasks(remaining: VecDeque<Task>, needs_machine: bool) -> Self {
        Self {
            boot: None,
            remaining,
            session: None,
            wait: Wait::Nothing,
            at: 0,
            limit: 0,
            failure: None,
            scripts: 0,
            failed_script: None,
            needs_machine,
            is_incident: false,
        }
    }

    /// Whether the learner's machine is needed.
    pub fn needs_machine(&self) -> bool {
        self.needs_machine
    }

    /// Continues as long as `in_time` returns true. Returns whether everything is done.
    pub fn advance(&mut self, world: &mut World, in_time: &mut dyn FnMut() -> bool) -> bool {
        if let Some(boot) = &mut self.boot {
            if !boot.advance(world, in_time) {
                return false;
            }
            self.boot = None;
            self.at = world.now();
        }

        loop {
            if !world.advance(self.at, in_time) {
                return false;
            }
            self.at = self.at.max(world.now());
            if self.must_wait(world) && self.at < self.limit {
                self.at = (self.at + STRIDE).min(self.limit);
                continue;
            }
            self.finish_step(world);
            match self.remaining.pop_front() {
                Some(task) => self.start(task, world),
                None => {
                    world.records.journal.end_setup(world.now());
                    return true;
                }
            }
        }
    }

    /// The error that occurred, for the author of the lab.
    pub fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }

    fn start(&mut self, task: Task, world: &mut World) {
        if let Task::Operate(operation) = &task {
            world.note_operation(operation);
        }
        let (wait, limit) = match task {
            Task::Settle => (Wait::Leader, SETTLE_LIMIT),
            Task::Pass(time) => {
                self.at += time;
                (Wait::Nothing, 0)
            }
            Task::Script(text) => {
                if self.is_incident {
                    world.records.journal.stage(world.now());
                }
                let session = *self.session.get_or_insert_with(|| world.log_in());
                (Wait::Job(world.exec(&text, session)), SCRIPT_LIMIT)
            }
            // Time only passes here between two budget checks, never while a step starts: see [`World::run_until`].
            Task::Operate(Operation::Terminate(name)) => {
                world.send_sigterm(&name);
                (Wait::End(name), TERMINATE_LIMIT)
            }
            Task::Operate(operation) => {
                world.operate(&operation);
                (Wait::Nothing, 0)
            }
            Task::Press(component, fault) => {
                world.press(&component, fault);
                (Wait::Nothing, 0)
            }
            Task::Traffic(namespace, name) => {
                if !world.supervision.is_some_and(|it| (it.visiting.begin)(world, &namespace, &name)) {
                    self.failure.get_or_insert_with(|| format!("there is no Service {name} for its traffic"));
                }
                (Wait::Nothing, 0)
            }
            Task::CashRegister(write_interval) => {
                if !world.cluster.open_cash_register(write_interval) {
                    self.failure
                        .get_or_insert_with(|| "only etcd alone, without TLS, can have one cash register".into());
                }
                (Wait::Nothing, 0)
            }
            Task::Place(components) => {
                let nodes = world.cluster.setup().nodes;
                components(world, nodes);
                (Wait::Nothing, 0)
            }
            Task::NoteExample => {
                world.records.example_revision = Some(world.stored_revision());
                (Wait::Nothing, 0)
            }
            Task::Rest(kubernetes) => {
                let (record, now) = (world.cluster.sim.trace().last().0, world.now());
                (Wait::Work(Activity { kubernetes, record, check_at: now + REST }), REST_LIMIT)
            }
        };
        // An operation may itself let time pass.
        self.at = self.at.max(world.now());
        (self.wait, self.limit) = (wait, self.at + limit);
    }

    fn must_wait(&mut self, world: &World) -> bool {
        match &mut self.wait {
            Wait::Nothing => false,
            Wait::Leader => !world.cluster.is_settled(),
            Wait::Job(job) => job.code().is_none(),
            Wait::End(name) => world.cluster.node(name).is_some_and(|node| world.cluster.is_running(node)),
            Wait::Work(work) => work.is_active(world),
        }
    }

    fn finish_step(&mut self, world: &mut World) {
        let job = match std::mem::replace(&mut self.wait, Wait::Nothing) {
            Wait::Job(job) => job,
            Wait::End(name) => return world.operate(&Operation::Stop(name)),
            Wait::Work(work) => {
                if !(work.kubernetes.is_ready)(world) {
                    self.failure.get_or_insert_with(|| "its cluster was not ready within five minutes".into());
                }
                return;
            }
            Wait::Nothing | Wait::Leader => return,
        };
        if job.code() != Some(0) && self.failure.is_none() {
            let code = job.code().map_or("no end".into(), |code| format!("exit code {code}"));
            self.failure = Some(format!("{code}: {}", String::from_utf8_lossy(&job.stderr()).trim()));
            self.failed_script = Some(self.scripts);
        }
        self.scripts += 1;
    }
}

impl Activity {
    /// Whether the cluster is still active.
    fn is_active(&mut self, world: &World) -> bool {
        if let Some(written) = (self.kubernetes.last_write)(world, &mut self.record) {
            self.check_at = written + REST;
        }
        if world.now() < self.check_at {
            return true;
        }
        self.check_at = u64::MAX;
        !(self.kubernetes.is_ready)(world)
    }
}

/// Installs a cluster, and switches its components off.
fn switching_off(mut kubernetes: Kubernetes) -> Vec<Task> {
    let steps = kubernetes.switched_off;
    kubernetes.is_ready = steps.is_installed;

    let mut tasks = vec![Task::Place(steps.install), Task::Rest(kubernetes)];
    for (step, seconds) in steps.shutdown {
        tasks.extend([Task::Place(*step), Task::Pass(seconds * SECOND)]);
    }
    tasks
}

/// Parses a line such as `stop etcd-2`, `cut-off etcd-1`, `sleep 3` or `wait`.
fn task(line: &str) -> Result<Task, String> {
    let mut words = line.split_whitespace().map(String::from);
    let op = words.next().unwrap_or_default();
    let mut args: Vec<String> = words.collect();
    // The name of a process on a node has two words: `kubelet worker1`.
    if args.first().is_some_and(|word| word.starts_with("kube")) {
        args = vec![args.join(" ")];
    }
    let task = match (op.as_str(), args.as_slice()) {
        ("wait", []) => Some(Task::Settle),
        ("sleep", [seconds]) => seconds.parse::<u32>().ok().map(|seconds| Task::Pass(u64::from(seconds) * SECOND)),
        ("traffic", [service]) => {
            let (namespace, name) = service.split_once('/').unwrap_or(("default", service));
            Some(Task::Traffic(namespace.into(), name.into()))
        }
        ("cash-register", []) => Some(Task::CashRegister(None)),
        ("cash-register", [seconds]) => {
            seconds.parse::<u32>().ok().map(|seconds| Task::CashRegister(Some(u64::from(seconds) * SECOND)))
        }
        ("cut-off", [name]) => Some(Task::Press(name.clone(), Fault::CutOff)),
        ("slow-disk", [name]) => Some(Task::Press(name.clone(), Fault::SlowDisk)),
        _ => Operation::parse(&op, &args).map(Task::Operate),
    };
    task.ok_or_else(|| format!("its lab has an unknown step: {line:?}"))
}

impl World {
    /// Notes an operation of a lab's setup.
    fn note_operation(&mut self, operation: &Operation) {
        let now = self.now();
        match operation {
            Operation::Stop(name) | Operation::Terminate(name) => self.records.journal.press(now, name, Fault::Stop),
            Operation::Start(name) => self.records.journal.press(now, name, Fault::Restart),
            Operation::Pause(name) => self.records.journal.press(now, name, Fault::Pause),
            Operation::Wipe(name) => self.records.journal.wipe(now, name),
            _ => {}
        }
    }
}
