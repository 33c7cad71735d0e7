//! Members that the learner starts with the program `etcd`. The program runs on the learner's machine, its member in
//! the simulation, and this module passes events between the two.

use crate::World;
use crate::cluster::Member;
use crate::cluster::contained::{self, is_contained};
use kube_runtime::connection::LOOPBACK;
use kube_runtime::process::number;
use machine_api::by_hand::OwnUnit;
use machine_api::node::{Process, Request, Response, Signal, Socket};
use machine_api::{Event, Launch};
use sim::NodeId;
use sorted::SortedMap;

/// The most members with different names that a learner can start.
const HAND_STARTED_MAX: usize = 16;
/// The most units of your own that the world remembers.
const UNITS_MAX: usize = 100;

const TOO_MANY: &str = "Kubarium runs at most 32 etcd members in containers: this one ends; remove another one first.";
const KILLED: &str = "Kubarium ends this member at once, whatever the signal, while a real leader hands over to another \
    member on SIGTERM. To start it again, select it in the picture.";

/// What a program has received from its member. The key is the program's number.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    pub node: NodeId,
    /// The position in the member's log up to which it was shown.
    pub cursor: u64,
    started: bool,
    ready: bool,
}

/// The programs and units of the learner that run processes of the cluster.
#[derive(Default)]
pub(crate) struct OwnPrograms {
    /// Programs on the machine that have a member in the cluster.
    links: SortedMap<u64, Link>,
    /// The units that run in the shells, each with its node. The one that has changed last is at the end.
    units: Vec<(String, OwnUnit)>,
}

impl OwnPrograms {
    /// A fork has the units, but not the programs.
    pub fn fork(&self) -> Self {
        Self { links: SortedMap::new(), units: self.units.clone() }
    }

    /// Subscribes a program to the events of a process, from a position in its log on.
    pub fn link(&mut self, program: u64, node: NodeId, cursor: u64) {
        self.links.insert(program, Link { node, cursor, started: false, ready: false });
    }

    pub fn unlink(&mut self, program: u64) {
        self.links.remove(&program);
    }

    pub fn linked(&self, program: u64) -> Option<NodeId> {
        self.links.get(&program).map(|link| link.node)
    }

    /// Whether a program runs this process.
    pub fn runs(&self, process: NodeId) -> bool {
        self.links.values().any(|link| link.node == process)
    }

    pub fn units(&self) -> &[(String, OwnUnit)] {
        &self.units
    }

    pub fn update_unit(&mut self, node: String, unit: OwnUnit) {
        self.units.retain(|(of, known)| *of != node || known.name != unit.name);
        self.units.push((node, unit));
        self.units.drain(..self.units.len().saturating_sub(UNITS_MAX));
    }
}

/// The sockets on which a member listens.
pub(crate) fn sockets(member: &Member) -> impl Iterator<Item = Socket> {
    let places = member.clients.iter().chain(&member.peers).chain(&member.metrics);
    let pid = number(member.node);
    places.map(move |(host, port)| Socket {
        address: if member.local_ports.contains(port) { LOOPBACK.into() } else { host.clone() },
        port: *port,
        program: "etcd".into(),
        pid,
        peer: None,
    })
}

fn process(member: &Member) -> Process {
    let urls = format!("--listen-client-urls http://127.0.0.1:{}", member.client_port);
    let command_line = format!("etcd --name {} --data-dir {} {urls}", member.name, member.data_dir);
    Process { pid: number(member.node), uid: 0, command_line }
}

impl World {
    /// The members that units of systemd run. A fork has those members, but not the programs that supervise them.
    pub fn unit_members(&self) -> Vec<String> {
        let has_etcd_units = self.programs.units.iter().any(|(_, unit)| unit.program == "etcd");
        let linked = self.cluster.members().iter().filter(|member| has_etcd_units && self.programs.runs(member.node));
        linked.map(|member| member.name.clone()).collect()
    }

    /// Lists the processes of a machine's members that were not started by hand, or the sockets of all its members;
    /// `None` for other requests.
    pub(crate) fn answer_of_members(&self, machine: &str, request: &Request) -> Option<Response> {
        let is_here = |member: &&Member| member.other_machine().unwrap_or(protocol::Nodes::FIRST) == machine;
        let running = self.cluster.members().iter().filter(is_here).filter(|it| self.cluster.is_running(it.node));
        match request {
            Request::Sockets => Some(Response::Sockets(running.flat_map(sockets).collect())),
            Request::Processes => Some(Response::Processes(
                running.filter(|member| !self.programs.runs(member.node)).map(process).collect(),
            )),
            _ => None,
        }
    }

    /// Sends a signal to a member that was there from the start; `None` if none has this process id.
    pub(crate) fn signal_member(&mut self, pid: u32, signal: Signal) -> Option<Response> {
        let member = self.cluster.members().iter().find(|member| number(member.node) == pid)?;
        let (node, name) = (member.node, member.name.clone());

        match signal {
            Signal::Pause | Signal::Resume => self.pause_by_signal(node, signal == Signal::Pause),
            Signal::Terminate | Signal::Kill => {
                self.records.journal.control(self.now(), &name, protocol::Fault::Kill);
                self.kill(&name);
                self.machine.notice(KILLED.to_owned());
            }
        }
        Some(Response::Done)
    }

    /// Carries out SIGSTOP or SIGCONT, which do what the buttons Pause and Resume do.
    pub(crate) fn pause_by_signal(&mut self, process: NodeId, is_paused: bool) {
        let name = self.cluster.name_of(process).to_owned();
        if is_paused {
            self.records.journal.control(self.now(), &name, protocol::Fault::Pause);
            self.operate(&crate::Operation::Pause(name));
        } else {
            self.records.journal.control(self.now(), &name, protocol::Fault::Resume);
            self.operate(&crate::Operation::Resume(name));
        }
    }

    pub(crate) fn launch(&mut self, program: u64, launch: Launch) {
        if launch.container.is_some() {
            return self.launch_in_container(program, launch);
        }
        let Some(name) = self.component_name(&launch) else {
            self.machine.notify(program, Event::Ended { code: 1 });
            return;
        };
        self.records.journal.forget_exits(&launch.config.name);
        let node = self.cluster.put(Member::launched(&name, &launch));
        self.start_for(program, node, launch);
    }

    fn launch_in_container(&mut self, program: u64, launch: Launch) {
        // In a fork, the program starts again while its member still runs.
        let is_orphan = |member: &&Member| {
            member.data_dir == launch.data_dir
                && self.cluster.is_running(member.node)
                && !self.programs.runs(member.node)
        };
        if let Some(node) = self.cluster.contained.iter().find(is_orphan).map(|member| member.node) {
            return self.link(program, node);
        }

        match self.cluster.put_contained(&launch) {
            Some(node) => self.start_for(program, node, launch),
            None => {
                self.machine.notice(TOO_MANY.to_owned());
                self.machine.notify(program, Event::Ended { code: 1 });
            }
        }
    }

    fn start_for(&mut self, program: u64, node: NodeId, launch: Launch) {
        let name = self.cluster.name_of(node).to_owned();
        self.cluster.set_config(&name, launch.config);
        self.cluster.share_addresses();
        self.link(program, node);
        self.operate(&crate::Operation::Start(name));

        // The ports of a container only count while its member runs.
        if is_contained(node) {
            self.cluster.share_addresses();
        }
    }

    /// Subscribes a program to the events of a member.
    fn link(&mut self, program: u64, node: NodeId) {
        let cursor = self.cluster.server(node).map_or(0, |server| server.log_since(u64::MAX).1);
        self.programs.link(program, node, cursor);
    }

    /// The name of a member on the diagram: its own name, unless another running member has it.
    fn component_name(&self, launch: &Launch) -> Option<String> {
        let own = &launch.config.name;
        let numbered = (2..=HAND_STARTED_MAX).map(|number| format!("{own}-{number}"));
        let mut names = std::iter::once(own.clone()).chain(numbered);
        let free = |name: &String| match self.cluster.find(name) {
            Some(member) => !self.cluster.is_running(member.node),
            None => self.cluster.members().len() < HAND_STARTED_MAX,
        };
        names.find(free)
    }

    /// Sends the events of members to their programs.
    pub(crate) fn forward_member_events(&mut self) {
        if self.programs.links.is_empty() {
            return;
        }
        let mut links = std::mem::take(&mut self.programs.links);
        links.retain(|program, link| {
            let node = link.node;
            let Some(server) = self.cluster.server(node) else {
                return self.supervision.is_some_and(|supervision| (supervision.forward_output)(self, *program, link));
            };
            let (lines, cursor) = server.log_since(link.cursor);
            let (member, published) = (server.member_id(), server.is_published());
            let ended = !self.cluster.is_running(node);
            let mut events: Vec<Event> = lines.into_iter().map(Event::Line).collect();
            events.extend(member.filter(|_| !link.started).map(|id| Event::Started { id }));
            events.extend((published && !link.ready).then_some(Event::Ready));
            // Every change of the membership is in the log.
            if is_contained(node) && !ended && !events.is_empty() {
                events.push(Event::Peers(contained::peer_urls(server)));
            }
            // A member whose disk is unusable never ran, so the trace does not have its end.
            let refusal = server.failure().map(|_| Event::Ended { code: 1 });
            events.extend(ended.then(|| refusal.unwrap_or_else(|| self.cluster.exit_event(node))));
            events.into_iter().for_each(|event| self.machine.notify(*program, event));
            link.cursor = cursor;
            link.started |= member.is_some();
            link.ready |= published;
            if ended {
                let name = self.cluster.name_of(node).to_owned();
                self.save_disk(&name);
                self.refresh_network();
            }
            !ended
        });
        self.programs.links = links;
    }
}
