//! The programs on the machines that own a process in the world, such as `etcd`, and receive its events.

use machine_api::{Event, MachineRequest, Names, Routes, is_own, node};
use program::Services;
use program::host::{Host, Launch, Listen, Member as Handle};
use program::transport::LocalBoxFuture;
use protocol::record::Effect;
use shell::Process;
use shell::effects::{self, ChangedProcess};
use sorted::SortedMap;
use std::{
    cell::RefCell,
    collections::VecDeque,
    future::poll_fn,
    rc::Rc,
    task::{Poll, Waker},
};

const LOOPBACK: &str = "127.0.0.1";

/// The events that a program has not received yet.
#[derive(Default)]
struct Link {
    events: VecDeque<Event>,
    waker: Option<Waker>,
}

#[derive(Default)]
struct State {
    last: u64,
    requests: Vec<MachineRequest>,
    links: SortedMap<u64, Link>,
    /// The addresses on which running members listen.
    names: Names,
    /// The data directories of running members.
    data_dirs: Vec<String>,
    /// How many containers were created.
    containers: u64,
}

/// The services of a machine, for the program `etcd` and for tools that send requests to them.
#[derive(Clone)]
pub(crate) struct Hosting {
    /// Shared by all machines.
    state: Rc<RefCell<State>>,
    /// The name of this machine's node.
    node: Rc<str>,
    /// Its address, unless it is the learner's machine.
    address: Option<Rc<str>>,
    is_plain: bool,
}

impl Hosting {
    /// The services of the first of these nodes, without running programs.
    pub fn new(nodes: protocol::Nodes) -> Self {
        Self { state: Rc::default(), node: nodes.name(0).into(), address: None, is_plain: nodes.is_plain() }
    }

    /// The name of this machine's node.
    pub fn node(&self) -> &str {
        &self.node
    }

    /// Sends a request for a new program, which then receives its events.
    fn link(&self, request: impl FnOnce(u64) -> MachineRequest) -> Launched {
        let mut state = self.state.borrow_mut();
        state.last += 1;
        let id = state.last;
        state.links.insert(id, Link::default());
        let request = request(id);
        note_effect(&request);
        state.requests.push(request);
        Launched { hosting: self.clone(), id }
    }

    /// The services of another node.
    pub fn at(&self, node: &str, address: &str) -> Self {
        Self { node: node.into(), address: Some(address.into()), ..self.clone() }
    }

    /// The services of a copy of the machine, without running programs.
    pub fn fork(&self) -> Self {
        let state = self.state.borrow();
        let (names, data_dirs) = (state.names.clone(), state.data_dirs.clone());
        Self {
            state: Rc::new(RefCell::new(State { names, data_dirs, containers: state.containers, ..State::default() })),
            ..self.clone()
        }
    }

    /// The client for these services.
    pub fn services(&self) -> Services {
        Services::new(Rc::new(self.clone()))
    }

    /// Sets the addresses and data directories of running members.
    pub fn set_taken(&self, names: Names, data_dirs: Vec<String>) {
        let mut state = self.state.borrow_mut();
        (state.names, state.data_dirs) = (names, data_dirs);
    }

    /// The data directories of running members. One on another machine than the learner's begins with `NAME:`.
    pub fn data_dirs(&self) -> Vec<String> {
        self.state.borrow().data_dirs.clone()
    }

    /// The path of such a directory on this machine, if it is here.
    pub fn local_path<'a>(&self, dir: &'a str) -> Option<&'a str> {
        if dir.starts_with('/') {
            return self.address.is_none().then_some(dir);
        }
        dir.strip_prefix(&*self.node)?.strip_prefix(':')
    }

    /// The reverse of [`Hosting::local_path`].
    pub fn path_in_world(&self, path: String) -> String {
        if self.address.is_some() { format!("{}:{path}", self.node) } else { path }
    }

    /// A number for a new container that no other one has.
    pub fn count_container(&self) -> u64 {
        let mut state = self.state.borrow_mut();
        state.containers += 1;
        state.containers
    }

    /// Converts a launch on this machine for the world.
    pub fn order(&self, launch: Launch) -> machine_api::Launch {
        let mut config = launch.config;
        config.hosts.push((LOOPBACK.into(), LOOPBACK.into()));
        config.hosts.iter_mut().for_each(|(_, address)| *address = self.in_world(address));

        let tls = |listens: &[Listen]| listens.iter().find_map(|listen| listen.tls.clone());
        let sockets = |listens: &[Listen]| listens.iter().map(|at| (self.in_world(&at.host), at.port)).collect();
        let is_local = |port: &u16| {
            let mut listens = launch.clients.iter().filter(|at| at.port == *port);
            self.address.is_some() && listens.all(|at| container_api::is_loopback(&at.host))
        };
        machine_api::Launch {
            config,
            local_ports: launch.clients.iter().map(|at| at.port).filter(is_local).collect(),
            data_dir: self.path_in_world(launch.data_dir),
            wal_dir: self.path_in_world(launch.wal_dir),
            clients: sockets(&launch.clients),
            tls: tls(&launch.clients),
            peers: sockets(&launch.peers),
            peer_tls: tls(&launch.peers),
            metrics: sockets(&launch.metrics),
            container: None,
        }
    }

    /// Starts a member.
    pub fn launch_ordered(&self, launch: machine_api::Launch) -> Launched {
        self.link(|program| MachineRequest::Launch { program, launch: Box::new(launch) })
    }

    /// What the world calls an address that is used here. Only the learner's machine has a separate loopback interface.
    pub fn in_world(&self, host: &str) -> String {
        let is_local = container_api::is_loopback(host) || matches!(host, "0.0.0.0" | "::");
        self.address.as_deref().filter(|_| is_local).unwrap_or(host).to_owned()
    }

    /// Takes the requests of the programs since the last call.
    pub fn take_requests(&self) -> Vec<MachineRequest> {
        std::mem::take(&mut self.state.borrow_mut().requests)
    }

    /// Sends a request to the world.
    pub fn request(&self, request: MachineRequest) {
        self.state.borrow_mut().requests.push(request);
    }

    /// Sends an event of a member to its program.
    pub fn push(&self, id: u64, event: Event) {
        let mut state = self.state.borrow_mut();
        let Some(link) = state.links.get_mut(&id) else { return };
        link.events.push_back(event);
        if let Some(waker) = link.waker.take() {
            waker.wake();
        }
    }
}

/// Adds what a request changes to the effects of the running line.
fn note_effect(request: &MachineRequest) {
    use node::{Cri, Request, RuntimeVerb};

    match request {
        MachineRequest::Launch { .. } | MachineRequest::Start { .. } => effects::note(ChangedProcess),
        MachineRequest::Ask { node, request, .. } => match request {
            Request::Control(..) | Request::Signal { .. } => effects::note(ChangedProcess),
            Request::Reboot | Request::PowerOff => effects::note(Effect::Power(node.clone())),
            Request::Cri(Cri::Change(RuntimeVerb::PullImage | RuntimeVerb::RemoveImage, _)) => {
                effects::note(Effect::Images)
            }
            Request::Cri(Cri::Change(_, id)) => effects::note(Effect::Container(id.clone())),
            _ => {}
        },
        _ => {}
    }
}

impl Host for Hosting {
    fn can_listen(&self, at: &Listen) -> Result<(), String> {
        let Listen { host, port, .. } = at;
        let address = self.in_world(host);
        if !self.address.as_deref().map_or(is_own(host), |own| own == address) {
            return Err(format!("listen tcp {host}:{port}: bind: cannot assign requested address"));
        }
        match self.state.borrow().names.is_taken(&address, *port) {
            true => Err(format!("listen tcp {host}:{port}: bind: address already in use")),
            false => Ok(()),
        }
    }

    fn holds(&self, data_dir: &str) -> bool {
        self.state.borrow().data_dirs.iter().any(|taken| self.local_path(taken) == Some(data_dir))
    }

    fn ask(&self, request: node::Request) -> LocalBoxFuture<'static, Option<node::Response>> {
        // The answer does not come from a member, but arrives as an event in the same way.
        let mut asked = self.link(|program| MachineRequest::Ask { program, node: self.node.to_string(), request });
        Box::pin(async move {
            match asked.next().await {
                Event::Answer(answer) => answer,
                _ => None,
            }
        })
    }

    fn launch(&self, process: &Process, launch: Launch) -> Box<dyn Handle> {
        Box::new(self.launch_ordered(self.order(launch)).paused_with(process))
    }

    fn start(&self, process: &Process, start: machine_api::by_hand::Start) -> Box<dyn Handle> {
        let started = self.link(|program| MachineRequest::Start { program, node: self.node.to_string(), start });
        Box::new(started.paused_with(process))
    }

    fn report_exit(&self, exit: machine_api::by_hand::Exit) {
        self.state.borrow_mut().requests.push(MachineRequest::Exited { node: self.node.to_string(), exit });
    }

    fn is_plain(&self) -> bool {
        self.is_plain
    }
}

/// The handle of a program to its member.
pub(crate) struct Launched {
    hosting: Hosting,
    id: u64,
}

impl Launched {
    /// Lets the SIGSTOP and SIGCONT of a process pause and resume the member.
    fn paused_with(self, process: &Process) -> Self {
        let (hosting, program) = (self.hosting.clone(), self.id);
        process.pause_with(move |signal| {
            hosting.request(MachineRequest::Pause { program, is_paused: signal == shell::Signal::Stop });
        });
        self
    }

    /// Replaces the routes of a member in a container.
    pub fn route(&self, routes: Routes) {
        self.hosting.request(MachineRequest::Route { program: self.id, routes });
    }
}

impl Handle for Launched {
    fn next(&mut self) -> LocalBoxFuture<'_, Event> {
        Box::pin(poll_fn(|context| {
            let mut state = self.hosting.state.borrow_mut();
            let Some(link) = state.links.get_mut(&self.id) else { return Poll::Ready(Event::Killed) };
            match link.events.pop_front() {
                Some(event) => Poll::Ready(event),
                None => {
                    link.waker = Some(context.waker().clone());
                    Poll::Pending
                }
            }
        }))
    }

    fn terminate(&self) {
        self.hosting.state.borrow_mut().requests.push(MachineRequest::Terminate { program: self.id });
    }
}

impl Drop for Launched {
    fn drop(&mut self) {
        let mut state = self.hosting.state.borrow_mut();
        state.links.remove(&self.id);
        state.requests.push(MachineRequest::Abandon { program: self.id });
    }
}
