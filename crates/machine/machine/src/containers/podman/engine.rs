//! Podman's containers on the learner's machine, with their published ports and logs.

use super::image::Image;
use crate::containers::{Container, FIRST};
use crate::{Code, net::Net};
use container_api::{Answer, Channel, Event, PacketAnswer, PacketRequest, Task};
use machine_api::Setup;
use net::{HttpResponse, Request, Response};
use program::transport::{Call, CallError, Endpoint, LocalBoxFuture, Port, Transport};
use protocol::record::Effect;
use shell::{Files, Os, Process, Progress};
use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::task::{Context, Poll, Waker};

/// The maximum size of a container's log in bytes.
const LOG: usize = 1 << 20;
/// The network of the machine itself.
const HOST: &str = "host";
/// The most proxies that one request passes, which ends a loop.
const HOPS: u32 = 16;

/// Output of a program, or its end.
#[derive(Clone)]
pub(super) enum Piece {
    Wrote(Channel, String),
    Ended(Result<i64, String>),
}

/// The state of a container, with times in seconds of the wall clock.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Phase {
    Created,
    Running { since: i64 },
    Exited { code: i64, at: i64 },
}

pub(super) struct Record {
    pub(super) id: String,
    pub(super) name: String,
    /// The name and the ID of its image.
    pub(super) image: (String, String),
    pub(super) created: i64,
    pub(super) phase: Phase,
    /// The published ports: the machine's port, and the container's port.
    pub(super) ports: Vec<(u16, u16)>,
    pub(super) network: String,
    /// Whether it is removed when it exits (`--rm`).
    pub(super) is_passing: bool,
    pub(super) inner: Container,
    pub(super) log: VecDeque<(Channel, String)>,
    /// The size of the log in bytes.
    logged: usize,
    /// Unread output by program number.
    output: SortedMap<u64, VecDeque<Piece>>,
    last: u64,
    open: Vec<(u16, Box<dyn Port>)>,
    listens: Vec<u16>,
    /// The ports that are only open on its loopback address.
    local: Vec<u16>,
}

impl Record {
    pub(super) fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Running { .. })
    }

    /// Appends output of the first process to the log.
    fn keep(&mut self, channel: Channel, text: String) {
        self.logged += text.len();
        self.log.push_back((channel, text));
        while self.logged > LOG
            && let Some((_, oldest)) = self.log.pop_front()
        {
            self.logged -= oldest.len();
        }
    }

    fn listens_on(&self, port: u16) -> bool {
        let spec = &self.inner.spec;
        let command = container_api::Command { image: &spec.image, command: &spec.args, args: &[], env: &spec.env };
        self.is_running() && (self.listens.contains(&port) || spec.rests && command.ports().contains(&port))
    }
}

/// The sender of a request: a client of a published port, or a program in a container.
enum Origin {
    Port { id: String, port: u16, call: u64 },
    Inside { id: String, flow: u64 },
}

/// A request from a container to a server outside of podman's network.
struct Outside {
    id: String,
    flow: u64,
    answer: LocalBoxFuture<'static, Option<PacketAnswer>>,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) images: Vec<Image>,
    /// Images that were pushed to public registries, by full name.
    pub(super) public: SortedMap<String, Image>,
    pub(super) records: Vec<Record>,
    /// Named volumes.
    pub(super) volumes: SortedMap<String, Files>,
    flows: SortedMap<u64, Origin>,
    outside: Vec<Outside>,
    last: u64,
    /// The number of containers that handle the current request.
    hops: u32,
    wakers: Vec<Waker>,
}

pub(super) struct Engine {
    pub(super) setup: Setup,
    pub(super) code: Code,
    pub(super) net: Net,
    /// The files of the learner's machine.
    pub(super) files: Files,
    pub(super) state: RefCell<State>,
    /// The wall clock in seconds.
    now: Cell<i64>,
}

impl Engine {
    pub(super) fn new(setup: Setup, code: Code, net: Net, files: Files) -> Self {
        let now = Cell::new(setup.epoch.cast_signed());
        Self { setup, code, net, files, state: RefCell::default(), now }
    }

    pub(super) fn now(&self) -> i64 {
        self.now.get()
    }

    /// Sets the clock to the time of the calling process.
    pub(super) fn update_clock(&self, process: &Process) {
        self.now.set(process.unix_time());
    }

    /// A unique ID with 64 digits.
    pub(super) fn new_id(&self) -> String {
        let mut state = self.state.borrow_mut();
        state.last += 1;
        super::image::digest(&[&self.setup.seed.to_le_bytes(), &state.last.to_le_bytes()])
    }

    /// Adds a container and returns its ID.
    pub(super) fn add(&self, record: Record) -> String {
        let id = record.id.clone();
        let ports = record.ports.iter().map(|(outside, _)| *outside).collect();
        shell::effects::note(Effect::NewContainer { name: record.name.clone(), ports });
        self.state.borrow_mut().records.push(record);
        id
    }

    /// Accesses a container by its name or a prefix of its ID.
    pub(super) fn with<T>(&self, name: &str, work: impl FnOnce(&mut Record) -> T) -> Option<T> {
        let mut state = self.state.borrow_mut();
        let by_name = state.records.iter().position(|record| record.name == name);
        let at = by_name
            .or_else(|| state.records.iter().position(|record| !name.is_empty() && record.id.starts_with(name)))?;
        Some(work(&mut state.records[at]))
    }

    /// Starts a container. The output of its first process is only kept for reading if `is_attached`.
    ///
    /// # Errors
    /// If one of its ports is in use.
    pub(super) fn start(&self, id: &str, is_attached: bool) -> Result<(), String> {
        let mut state = self.state.borrow_mut();
        let Some(at) = state.records.iter().position(|record| record.id == id) else { return Ok(()) };
        let record = &mut state.records[at];
        if record.is_running() {
            return Ok(());
        }
        for (outside, inside) in record.ports.clone() {
            let Some(port) = self.net.publish(outside) else {
                record.open.clear();
                return Err(format!(
                    "cannot listen on the TCP port: listen tcp4 :{outside}: bind: address already in use"
                ));
            };
            record.open.push((inside, port));
        }
        record.phase = Phase::Running { since: self.now() };
        record.output.clear();
        if is_attached {
            record.output.insert(FIRST, VecDeque::new());
        }
        self.share_ports(record);
        let events = record.inner.start_first();
        self.handle_events(&mut state, at, events);
        Ok(())
    }

    /// Opens the ports of a container in the machine's own network on the machine.
    fn share_ports(&self, record: &mut Record) {
        let spec = &record.inner.spec;
        let command = container_api::Command { image: &spec.image, command: &spec.args, args: &[], env: &spec.env };
        for port in [command.ports(), record.listens.clone()].concat() {
            if record.network == HOST && record.listens_on(port) {
                self.open_on_machine(record, port);
            }
        }
    }

    /// Opens a port of the machine for a container; `false` if another program has it.
    fn open_on_machine(&self, record: &mut Record, port: u16) -> bool {
        if record.open.iter().all(|(known, _)| *known != port) {
            let Some(open) = self.net.publish(port) else { return false };
            record.open.push((port, open));
        }
        true
    }

    /// Starts another program in a container and returns its number.
    pub(super) fn exec(&self, id: &str, args: Vec<String>, terminal: bool, stdin: bool) -> u64 {
        let mut state = self.state.borrow_mut();
        let Some(at) = state.records.iter().position(|record| record.id == id) else { return FIRST };
        let record = &mut state.records[at];
        record.last += 1;
        let number = record.last;
        record.output.insert(number, VecDeque::new());
        let events = record.inner.perform(Task::Exec { id: number, args, terminal, stdin });
        self.handle_events(&mut state, at, events);
        number
    }

    /// Passes a task to a container.
    pub(super) fn perform(&self, id: &str, task: Task) {
        let mut state = self.state.borrow_mut();
        let Some(at) = state.records.iter().position(|record| record.id == id) else { return };
        let events = state.records[at].inner.perform(task);
        self.handle_events(&mut state, at, events);
    }

    /// Removes a container, even if it is running.
    pub(super) fn remove(&self, id: &str) {
        self.state.borrow_mut().records.retain(|record| record.id != id);
    }

    /// Waits for the next output of a program, or for its end.
    pub(super) async fn next(&self, id: &str, program: u64) -> Piece {
        std::future::poll_fn(|context| {
            let mut state = self.state.borrow_mut();
            let record = state.records.iter_mut().find(|record| record.id == id);
            // The container has been removed.
            let Some(output) = record.and_then(|record| record.output.get_mut(&program)) else {
                return Poll::Ready(Piece::Ended(Ok(137)));
            };
            match output.pop_front() {
                Some(piece) => Poll::Ready(piece),
                None => {
                    state.wakers.push(context.waker().clone());
                    Poll::Pending
                }
            }
        })
        .await
    }

    /// Waits until a container has stopped. Returns its exit code.
    pub(super) async fn ended(&self, id: &str) -> i64 {
        std::future::poll_fn(|context| {
            let mut state = self.state.borrow_mut();
            match state.records.iter().find(|record| record.id == id).map(|record| record.phase) {
                Some(Phase::Running { .. }) => {
                    state.wakers.push(context.waker().clone());
                    Poll::Pending
                }
                Some(Phase::Exited { code, .. }) => Poll::Ready(code),
                Some(Phase::Created) | None => Poll::Ready(0),
            }
        })
        .await
    }

    /// Runs the containers: see [`crate::podman::Podman::run`].
    pub(super) fn run(&self, now: u64, polls: u32) -> (Progress, Option<u64>) {
        self.now.set(self.setup.epoch.cast_signed().saturating_add_unsigned(now / 1_000_000));
        let machines: Vec<(String, Os)> =
            self.state.borrow().records.iter().map(|record| (record.id.clone(), record.inner.os.clone())).collect();
        let mut next = None;
        for (id, os) in &machines {
            if os.next_timer().is_some_and(|timer| timer <= now) || os.is_stirred() {
                let progress = os.run(now, polls);
                if progress != Progress::Idle {
                    return (progress, None);
                }
                let mut state = self.state.borrow_mut();
                if let Some(at) = state.records.iter().position(|record| record.id == *id) {
                    let events = state.records[at].inner.take_events();
                    self.handle_events(&mut state, at, events);
                }
            }
            next = [next, os.next_timer()].into_iter().flatten().min();
        }
        if polls > 0 {
            let mut state = self.state.borrow_mut();
            self.accept_requests(&mut state);
            self.deliver_responses(&mut state);
            state.records.retain(|record| !(record.is_passing && matches!(record.phase, Phase::Exited { .. })));
        }
        (Progress::Idle, next)
    }

    /// Passes requests at published ports to their containers.
    fn accept_requests(&self, state: &mut State) {
        let mut context = Context::from_waker(Waker::noop());
        let mut found = Vec::new();
        for (at, record) in state.records.iter_mut().enumerate() {
            for (inside, port) in &mut record.open {
                while let Poll::Ready((call, request)) = port.next().as_mut().poll(&mut context) {
                    found.push((at, record.id.clone(), *inside, call, request));
                }
            }
        }
        for (at, id, port, call, request) in found {
            let request = match request.method.as_str() {
                "CONNECT" => PacketRequest::Text(String::from_utf8_lossy(&request.body).into_owned()),
                _ => PacketRequest::Http(request.into()),
            };
            self.serve(state, at, "10.88.0.1", port, request, Origin::Port { id, port, call });
        }
    }

    /// Passes responses from outside to the programs that wait for them.
    fn deliver_responses(&self, state: &mut State) {
        let mut context = Context::from_waker(Waker::noop());
        let mut waiting = std::mem::take(&mut state.outside);
        waiting.retain_mut(|Outside { id, flow, answer }| match answer.as_mut().poll(&mut context) {
            Poll::Ready(answer) => {
                self.answer(state, &Origin::Inside { id: id.clone(), flow: *flow }, answer);
                false
            }
            Poll::Pending => true,
        });
        state.outside.append(&mut waiting);
    }

    /// Passes a request to a container.
    fn serve(&self, state: &mut State, at: usize, source: &str, port: u16, request: PacketRequest, origin: Origin) {
        let record = &state.records[at];
        let is_hidden = record.local.contains(&port) && record.network != HOST && source != record.inner.spec.ip;
        if !record.listens_on(port) || is_hidden || state.hops >= HOPS {
            return self.answer(state, &origin, Some(PacketAnswer::Refused));
        }
        state.last += 1;
        let flow = state.last;
        state.flows.insert(flow, origin);
        let events = state.records[at].inner.perform(Task::Serve { flow, source: source.to_owned(), port, request });
        state.hops += 1;
        self.handle_events(state, at, events);
        state.hops -= 1;
    }

    fn answer(&self, state: &mut State, origin: &Origin, answer: Option<PacketAnswer>) {
        match origin {
            Origin::Port { id, port, call } => {
                let record = state.records.iter_mut().find(|record| record.id == *id);
                let open = record.and_then(|record| record.open.iter_mut().find(|(inside, _)| inside == port));
                let response = match answer {
                    Some(PacketAnswer::Http(response)) => Some((*response).clone()),
                    Some(PacketAnswer::Text(text)) => Some(HttpResponse::new(200, "text/plain", text)),
                    _ => None,
                };
                open.into_iter().for_each(|(_, open)| open.answer(*call, response.clone()));
            }
            Origin::Inside { id, flow } => {
                if let Some(at) = state.records.iter().position(|record| record.id == *id) {
                    let events = state.records[at].inner.perform(Task::Answer { flow: *flow, answer });
                    self.handle_events(state, at, events);
                }
            }
        }
    }

    /// Handles the events of a container.
    fn handle_events(&self, state: &mut State, at: usize, events: Vec<Event>) {
        for event in events {
            let record = &mut state.records[at];
            match event {
                Event::Wrote { id, channel, data } => {
                    let text = data.to_lossy();
                    if let Some(output) = record.output.get_mut(&id) {
                        output.push_back(Piece::Wrote(channel, text.clone()));
                    }
                    if id == FIRST {
                        record.keep(channel, text);
                    }
                }
                Event::Exited { id, result, .. } => {
                    if id == FIRST {
                        let code = result.clone().unwrap_or(127);
                        record.phase = Phase::Exited { code, at: self.now() };
                        record.open.clear();
                        record.listens.clear();
                    }
                    record.output.get_mut(&id).into_iter().for_each(|all| all.push_back(Piece::Ended(result.clone())));
                }
                Event::Listens(ports) => {
                    record.listens = ports;
                    self.share_ports(record);
                }
                Event::Served { flow, answer, line } => {
                    if let Some(line) = line {
                        record.keep(Channel::Out, format!("{line}\n"));
                    }
                    if let Some(origin) = state.flows.remove(&flow) {
                        self.answer(state, &origin, Some(answer));
                    }
                }
                Event::Sent { flow, to, port, request, .. } => {
                    self.forward_request(state, at, flow, &to, port, request)
                }
                Event::Binds { flow, port, is_local } => {
                    record.local.retain(|known| *known != port);
                    record.local.extend(is_local.then_some(port));
                    let is_free = record.network != HOST || self.open_on_machine(record, port);
                    let origin = Origin::Inside { id: record.id.clone(), flow };
                    self.answer(
                        state,
                        &origin,
                        Some(if is_free { PacketAnswer::Connected } else { PacketAnswer::Refused }),
                    );
                }
                Event::Delayed { flow, answer, .. } => {
                    self.handle_events(state, at, vec![Event::Served { flow, answer, line: None }]);
                }
                Event::Used { .. }
                | Event::Repeats(_)
                | Event::Signaled { .. }
                | Event::Checked(_)
                | Event::Read(_)
                | Event::Resolved(..)
                | Event::Calls(_) => {}
            }
        }
        state.wakers.drain(..).for_each(Waker::wake);
    }

    /// Sends a request of a program to another container or out of podman's network.
    fn forward_request(&self, state: &mut State, at: usize, flow: u64, to: &str, port: u16, request: PacketRequest) {
        let record = &state.records[at];
        let (source, network) = (record.inner.spec.ip.clone(), record.network.clone());
        let origin = Origin::Inside { id: record.id.clone(), flow };
        if let PacketRequest::Query(query) = &request {
            // DNS resolves container names only in networks that the user has created.
            let is_it =
                |record: &&Record| record.name == query.name && record.network == network && !network.is_empty();
            let found = state.records.iter().find(is_it).map(|record| record.inner.spec.ip.clone());
            let answer = found.map_or(Answer::NoSuchName, |ip| Answer::Addresses(vec![ip]));
            return self.answer(state, &origin, Some(PacketAnswer::Names(answer)));
        }
        let is_loopback = to.starts_with("127.");
        if network == "none" && !is_loopback {
            return self.answer(state, &origin, Some(PacketAnswer::Unreachable));
        }
        let target = match is_loopback {
            true if network == HOST => Some(at).filter(|at| state.records[*at].listens_on(port)),
            true => Some(at),
            false => state.records.iter().position(|record| record.inner.spec.ip == to),
        };
        if let Some(target) = target {
            return self.serve(state, target, &source, port, request, origin);
        }
        let id = state.records[at].id.clone();
        state.outside.push(Outside { id, flow, answer: outside(&self.net, to, port, request) });
    }

    /// A copy of the engine for a fork of the machine: see [`crate::podman::Podman::fork`].
    pub(super) fn fork(&self, setup: Setup, code: Code, net: Net, disk: (Files, Files)) -> Self {
        let fork = Self::new(setup, code, net, disk.1.clone());
        fork.now.set(self.now());
        let state = self.state.borrow();
        let mut copies = vec![disk];
        let copy = |record: &Record, copies: &mut Vec<(Files, Files)>| {
            let open = |&(outside, inside): &(u16, u16)| {
                let port = fork.net.publish(outside)?;
                Some((inside, port))
            };
            Record {
                id: record.id.clone(),
                name: record.name.clone(),
                image: record.image.clone(),
                ports: record.ports.clone(),
                network: record.network.clone(),
                inner: record.inner.copy(copies, &fork.setup, code, &fork.net),
                log: record.log.clone(),
                output: SortedMap::new(),
                open: if record.is_running() { record.ports.iter().filter_map(open).collect() } else { Vec::new() },
                listens: record.listens.clone(),
                local: record.local.clone(),
                ..*record
            }
        };
        let records = state.records.iter().map(|record| copy(record, &mut copies)).collect();
        let volume = |files: &Files| files.copy_among(&copies).unwrap_or_else(|| Files::of(files.snapshot()));
        let volumes = state.volumes.iter().map(|(name, files)| (name.clone(), volume(files))).collect();
        let (images, public, last) = (state.images.clone(), state.public.clone(), state.last);
        fork.state.replace(State { images, public, records, volumes, last, ..State::default() });
        fork
    }
}

/// Sends a request of a container through the machine's network.
fn outside(net: &Net, to: &str, port: u16, request: PacketRequest) -> LocalBoxFuture<'static, Option<PacketAnswer>> {
    let to = Endpoint { host: to.to_owned(), port, tls: None };
    let refused = |error: CallError| (error == CallError::Refused).then_some(PacketAnswer::Refused);
    match request {
        PacketRequest::Http(request) => {
            let request = Request::Http((*request).clone());
            let answer = Transport::call(net, Call { command: 0, to, token: None, request });
            Box::pin(async move {
                match answer.await {
                    Ok(Response::Http(response)) => Some(PacketAnswer::Http(response.into())),
                    Ok(_) | Err(CallError::Tls(_)) => Some(PacketAnswer::Connected),
                    Err(error) => refused(error),
                }
            })
        }
        PacketRequest::Text(text) => {
            let answer = Transport::talk(net, 0, &to, text);
            Box::pin(async move { answer.await.map_or_else(refused, |text| Some(PacketAnswer::Text(text))) })
        }
        _ => {
            let answer = Transport::dial(net, 0, &to);
            Box::pin(async move { answer.await.map_or_else(refused, |()| Some(PacketAnswer::Connected)) })
        }
    }
}

/// The settings of a new container.
pub(super) struct ContainerOptions {
    pub(super) name: String,
    pub(super) ports: Vec<(u16, u16)>,
    pub(super) network: String,
    pub(super) is_passing: bool,
}

impl Engine {
    /// Creates a container without starting it. Returns its ID.
    pub(super) fn create(
        &self,
        image: &Image,
        plan: ContainerOptions,
        mut spec: container_api::Spec,
        volumes: Vec<Files>,
    ) -> String {
        let id = self.new_id();
        spec.hostname = if spec.hostname.is_empty() { id[..12].to_owned() } else { spec.hostname };
        // Without `EXPOSE`, the published ports say where the program listens.
        if let Some(stand_in) = spec.stand_in.as_mut().filter(|stand_in| stand_in.wiring.ports.is_empty()) {
            stand_in.wiring.ports = plan.ports.iter().map(|(_, inside)| *inside).collect();
        }
        spec.ip = format!("10.88.0.{}", 2 + self.state.borrow().last % 250);
        spec.on_host_network = plan.network == HOST;
        spec.image.clone_from(&image.base);
        spec.rests = !container_api::has_settings(&image.base)
            && container_api::rest(&image.base, &spec.args, false) == Some(container_api::Rest::Forever);
        let os = image.os.fork_idle();
        os.reseed(self.setup.seed ^ u64::from_str_radix(&id[..15], 16).unwrap_or_default());
        let files = os.files();
        let hosts = format!("127.0.0.1\tlocalhost\n{}\t{} {}\n", spec.ip, spec.hostname, plan.name);
        for (path, text) in [("/etc/hosts", hosts.as_str()), ("/etc/resolv.conf", "nameserver 10.88.0.1\n")] {
            // The disk of an image always has enough space.
            let _ = files.mkdir_all("/etc").and_then(|()| files.write(path, text));
        }
        let inner = Container::new(os, spec, volumes, &[], (&self.setup, self.code, &self.net));
        let ContainerOptions { name, ports, network, is_passing } = plan;
        self.add(Record {
            id,
            name,
            image: (image.title().to_owned(), image.id.clone()),
            created: self.now(),
            phase: Phase::Created,
            ports,
            network,
            is_passing,
            inner,
            log: VecDeque::new(),
            logged: 0,
            output: SortedMap::new(),
            last: FIRST,
            open: Vec::new(),
            listens: Vec::new(),
            local: Vec::new(),
        })
    }
}
