//! The components of a cluster, and the faults that are imposed on their processes from outside.

use crate::case::{Case, Visit};
use crate::etcdctl::Etcdctl;
use crate::{Member, Process};
use calendar::micros::SECOND;
use kube_runtime::files::machine_id;
use kube_types::Typed;
use machine_api::node::{ActiveState, Request, Response, Service};
use protocol::{Fault, Nodes, Power, Program};

/// For how long a kill explains that a supervised process is down, in microseconds.
const RESTART: u64 = 60 * SECOND;

/// What a component is.
#[derive(Clone, Copy, PartialEq)]
pub enum Role {
    Program(Program),
    Etcd,
    Machine,
    Balancer,
}

pub const API_SERVER: Role = Role::Program(Program::ApiServer);
pub const CONTROLLER_MANAGER: Role = Role::Program(Program::ControllerManager);
pub const SCHEDULER: Role = Role::Program(Program::Scheduler);
pub const KUBELET: Role = Role::Program(Program::Kubelet);
pub const KUBE_PROXY: Role = Role::Program(Program::KubeProxy);
pub const RUNTIME: Role = Role::Program(Program::Runtime);

impl Role {
    /// For a program, this is the name of its executable, and of its unit or container.
    pub fn name(self) -> &'static str {
        match self {
            Self::Program(program) => program.command(),
            Self::Etcd => "etcd",
            Self::Machine => "machine",
            Self::Balancer => "load balancer",
        }
    }
}

/// A component on a node, whether it runs or not.
#[derive(Clone, PartialEq)]
pub struct Component {
    pub role: Role,
    pub node: String,
    /// Its name in the scene and in the journal.
    pub process: String,
    /// Whether the cluster has one control plane node.
    pub is_single: bool,
    /// For etcd as a member, and not as a static pod: how a client reaches it.
    pub endpoint: Option<Etcdctl>,
}

impl Component {
    /// Its node, as an object.
    pub fn place(&self) -> protocol::Subject {
        protocol::Subject { kind: "Node".into(), namespace: String::new(), name: self.node.clone() }
    }

    pub fn member(member: &Member, etcdctl: &Etcdctl) -> Self {
        let endpoint = Some(etcdctl.at(&member.client_url));
        Self { role: Role::Etcd, node: member.node.clone(), process: member.name.clone(), is_single: false, endpoint }
    }
}

impl Case<'_> {
    pub fn layout(&self) -> Nodes {
        self.scene.nodes().unwrap_or(Nodes::FEW)
    }

    pub fn component(&self, role: Role, node: &str) -> Component {
        let layout = self.layout();
        let node = &self.machine(node);
        let process = match role {
            API_SERVER | CONTROLLER_MANAGER | SCHEDULER => layout.process(role.name(), node),
            Role::Program(program) => program.on(node).to_string(),
            Role::Etcd => node.to_owned(),
            Role::Machine => format!("{} {node}", role.name()),
            Role::Balancer => role.name().to_owned(),
        };
        Component { role, node: node.to_owned(), process, is_single: layout.control_planes == 1, endpoint: None }
    }

    /// The component whose process has this name.
    pub fn component_of(&self, process: &str) -> Option<Component> {
        let nodes = self.layout();
        let roles =
            [API_SERVER, CONTROLLER_MANAGER, SCHEDULER, KUBELET, KUBE_PROXY, RUNTIME, Role::Etcd, Role::Machine];
        let on_nodes = (0..nodes.count()).flat_map(|index| roles.map(|role| self.component(role, &nodes.name(index))));

        on_nodes.chain([self.component(Role::Balancer, Nodes::BALANCER)]).find(|it| it.process == process)
    }

    /// The machine of a node. It has another name if its kubelet has got one from a flag or a new host name.
    pub fn machine(&self, node: &str) -> String {
        let layout = self.layout();
        let renamed = || {
            let stored = self.get("Node", "", node)?;
            let id = stored.as_node().status().node_info().machine_id();
            (0..layout.count()).map(|index| layout.name(index)).find(|name| !id.is_empty() && machine_id(name) == id)
        };
        layout.index(node).is_none().then(renamed).flatten().unwrap_or_else(|| node.to_owned())
    }

    /// Sends a request to the services on the machine of a node.
    pub fn ask(&self, node: &str, request: &Request) -> Option<Response> {
        self.scene.ask(&self.machine(node), request)
    }

    /// Whether a machine has power, but has not started its services yet.
    pub fn is_booting(&self, machine: &str) -> bool {
        let status = self.scene.ask(machine, &Request::Status(Service::Kubelet));
        matches!(status, Some(Response::Status(unit)) if unit.state == ActiveState::Booting)
    }

    /// The process of a component; `None` if the world has no such component.
    pub fn process(&self, component: &Component) -> Option<Process> {
        self.scene.process(&component.process)
    }

    /// Whether a component runs and can talk to others.
    pub fn works(&self, component: &Component) -> bool {
        self.process(component).is_some_and(Process::works)
    }

    /// Whether the process of a component exists, even if it does nothing.
    pub fn is_alive(&self, component: &Component) -> bool {
        self.process(component).is_some_and(|process| process.power != Power::Stopped)
    }
}

/// About a [`Component`] of any role.
pub enum Cause {
    Paused,
    CutOff,
    CutOutgoing,
    CutIncoming,
    StoppedClock,
    SlowDisk,
    NoPower,
    Booting,
    NotRunning,
    Ended { error: String },
    NoRecordOfEnd,
    LostNode,
    OldAuthority,
    ExplainedAbove,
    // Under systemd.
    Killed,
    KeepsExiting { code: i32 },
    Stopped,
    // Started by hand.
    NotServing,
    EndedWithoutUnit,
    NotStarted,
    Unregistered,
    NoKubeconfig,
}

/// Explains that the machine of a component is booting, and returns whether that is so.
pub fn booting(case: &mut Case, component: &Component) -> bool {
    let is_booting = case.is_booting(&component.node);
    if is_booting {
        case.about(component, Cause::Booting);
    }
    is_booting
}

/// Explains that a process is held up from outside, by a fault or by its machine's boot. Returns whether that is so.
pub fn imposed(case: &mut Case, component: &Component) -> bool {
    let Some(process) = case.process(component).filter(|process| process.power != Power::Stopped) else {
        return booting(case, component);
    };
    let (outgoing, incoming) = (process.cut_outgoing, process.cut_incoming);
    let conditions: [(bool, Cause, &[Fault]); 6] = [
        (process.power == Power::Paused, Cause::Paused, &[Fault::Pause]),
        (outgoing && incoming, Cause::CutOff, &[Fault::CutOff, Fault::CutIncoming, Fault::CutOutgoing]),
        (outgoing && !incoming, Cause::CutOutgoing, &[Fault::CutOutgoing]),
        (incoming && !outgoing, Cause::CutIncoming, &[Fault::CutIncoming]),
        (process.stopped_clock, Cause::StoppedClock, &[Fault::StopClock]),
        (process.slow_disk, Cause::SlowDisk, &[Fault::SlowDisk]),
    ];

    let length = case.length();
    for (_, cause, faults) in conditions.into_iter().filter(|(holds, ..)| *holds) {
        case.about(component, cause);
        case.blame_fault(component, faults);
    }
    case.length() > length
}

/// Explains the fault that a button has imposed on a process, if the process still has it.
pub fn pressed(case: &mut Case, component: &Component) -> bool {
    if case.process(component).is_none_or(|process| process.power != Power::Stopped) {
        return imposed(case, component);
    }
    // A process can also have ended for another reason, which the rules that have examined it know better.
    if !case.enter(Visit::Process(component.process.clone())) {
        return false;
    }
    case.about(component, if component.role == Role::Machine { Cause::NoPower } else { Cause::NotRunning });
    let has_just_ended =
        case.scene.journal().ended_at(&component.process).is_some_and(|at| case.scene.now() < at + RESTART);
    case.blame_fault(component, if has_just_ended { &[Fault::Stop, Fault::Kill] } else { &[Fault::Stop] })
}
