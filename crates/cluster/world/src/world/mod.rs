//! The world: the cluster and the learner's machine with its terminals, on one clock.

mod terminals;

use crate::{
    cluster::Cluster, hosted::Links, inside::MessageFault, kubernetes::Kubernetes, messages, preparation::Preparation,
    setup::WorldSetup, supervised::Supervision, view, wire,
};
use calendar::micros::SECOND;
use etcd::rpc::KeyValue;
use kube_runtime::Msg;
use machine_api::{Job, Machine, MachineRequest, Maker, Network, SessionId};
use protocol::{Details, Input as Typed, LabSetup, MemberView, Nodes, TerminalId, WireMessage};
use sim::{Cause, Input, NodeId};
use std::sync::Arc;

/// Polls of the learner's programs between two budget checks.
const POLLS: u32 = 256;
/// Events of the simulation between two budget checks.
const EVENTS: u32 = 128;
/// The most commands of which the world remembers that they have sent a message.
const SENDERS_MAX: usize = 1_000;

/// A cluster and a learner's machine with a common clock.
pub struct World {
    pub(crate) cluster: Cluster,
    pub(crate) machine: Box<dyn Machine>,
    /// Programs on the machine that have a member in the cluster.
    pub(crate) links: Links,
    /// The units that run in the shells, each with its node. The one that has changed last is at the end.
    pub(crate) units: Vec<(String, machine_api::by_hand::OwnUnit)>,
    pub(crate) open_files: crate::data_dirs::OpenFiles,
    /// Podman's containers, as the machine last reported them.
    pub(crate) podman_containers: Vec<protocol::ContainerView>,
    /// The images from whose descriptions containers have started, named as in their pods.
    pub(crate) described_images: sorted::SortedSet<String>,
    /// When the machine's next timer expires.
    next_timer: Option<u64>,
    /// Whether time is stopped because the code of a program on the learner's machine is loading.
    pub(crate) fetching: bool,
    /// Tasks from the nodes' container runtimes for the machine, each with the command that has caused it.
    tasks: Vec<(NodeId, Arc<[u8]>, u64)>,
    cause: Cause,
    /// The supervisor of the nodes of a Kubernetes cluster.
    pub(crate) supervision: Option<Supervision>,
    /// The calls of programs that store an object and wait for the response.
    pub(crate) writes: Vec<u64>,
    /// When a program has last created an object whose controller creates pods.
    pub(crate) workload_created: Option<u64>,
    /// What was done to the world, for "Why?".
    pub(crate) journal: why::Journal,
    /// The questions of `why` that have no answer yet, each with its program. Meanwhile, no time passes.
    pub(crate) investigations: Vec<(u64, crate::inquest::Pending)>,
    /// The line that has last run `why`, and the slug of the note on its answer, until a driver has offered that note.
    pub(crate) note_of_answer: Option<(machine_api::tips::TypedLine, String)>,
    pub(crate) is_fork: bool,
    /// What the learner's programs have asked of etcd, for the picture of its store.
    pub(crate) etcd_calls: crate::inside::EtcdCalls,
    /// Every write to etcd, with its author and its cause. A fork records none.
    pub(crate) write_log: crate::writes::WriteLog,
    pub(crate) open_calls: crate::effects::OpenCalls,
    /// What the etcd members in static pods were started with.
    pub(crate) etcd_pods: sorted::SortedMap<sim::NodeId, std::sync::Arc<kube_runtime::Invocation>>,
    /// The members that have started from a restored or an empty directory.
    pub(crate) data_changes: sorted::SortedMap<sim::NodeId, crate::restores::DataChange>,
    /// The members that the machine knows to be stopped, and the number of those whose ports it knows to be taken.
    known_members: (Vec<NodeId>, usize),
    /// The data directories of members that ran when the disks were stored, until a volume is found for them. Earlier
    /// releases let a static pod use any directory of its node.
    pub(crate) unmounted_data: Vec<String>,
    /// Messages for real clients; `None` if nobody takes them.
    pub(crate) outbound: Option<Vec<crate::Outbound>>,
    /// The requests that go on for the whole of a lab.
    pub(crate) visitors: Option<crate::kubernetes::Visitors>,
    /// The record for the timeline; `None` unless a driver has begun one.
    pub(crate) history: Option<crate::history::History>,
    /// The latest commands that have sent a message, in ascending order.
    senders: Vec<u64>,
    pub(crate) key_pages: std::cell::RefCell<crate::disks::KeyPages>,
    now: u64,
}

impl World {
    /// Creates a world whose randomness comes from `seed`. Its servers have just started, and no terminal is open.
    /// `machines` creates the learner's machine.
    pub fn new(seed: u64, setup: &WorldSetup, machines: &Maker) -> Self {
        let machine = machines(&setup.machine(seed));
        let cluster = Cluster::new(seed, setup);
        let mut world = Self {
            cluster,
            machine,
            links: Links::new(),
            podman_containers: Vec::new(),
            described_images: Default::default(),
            next_timer: None,
            fetching: false,
            tasks: Vec::new(),
            cause: Cause::default(),
            supervision: None,
            writes: Vec::new(),
            workload_created: None,
            open_files: Vec::new(),
            units: Vec::new(),
            journal: why::Journal::default(),
            investigations: Vec::new(),
            note_of_answer: None,
            is_fork: false,
            open_calls: Default::default(),
            etcd_calls: Default::default(),
            write_log: Default::default(),
            etcd_pods: Default::default(),
            data_changes: Default::default(),
            known_members: Default::default(),
            unmounted_data: Vec::new(),
            outbound: None,
            visitors: None,
            history: None,
            senders: Vec::new(),
            key_pages: Default::default(),
            now: 0,
        };
        world.create_data_dirs();
        world.refresh_network();
        world
    }

    /// Creates the prepared world of a lab.
    ///
    /// # Errors
    /// If the lab requires something that is not supported here, or its preparation fails.
    pub fn of_lab(seed: u64, lab: &LabSetup, machines: &Maker, kubernetes: Option<Kubernetes>) -> Result<Self, String> {
        let world = Self::new(seed, &WorldSetup::of_lab(lab), machines);
        world.prepared(Preparation::of(lab, kubernetes)?)
    }

    /// Creates a running Kubernetes cluster with these nodes ([`protocol::Setup::AtWork`]), as the site does.
    ///
    /// # Errors
    /// If it does not become idle.
    pub fn at_work(seed: u64, nodes: Nodes, machines: &Maker, kubernetes: Kubernetes) -> Result<Self, String> {
        let setup = WorldSetup::of_nodes(nodes).with_etcd(Some(protocol::EtcdRelease::CURRENT));
        Self::new(seed, &setup, machines).put_to_work(kubernetes, false)
    }

    /// Like [`World::at_work`], with a Service ([`protocol::Setup::Serving`]).
    ///
    /// # Errors
    /// If it does not become idle.
    pub fn serving(seed: u64, nodes: Nodes, machines: &Maker, kubernetes: Kubernetes) -> Result<Self, String> {
        let setup = WorldSetup::of_nodes(nodes).with_etcd(Some(protocol::EtcdRelease::CURRENT));
        Self::new(seed, &setup, machines).put_to_work(kubernetes, true)
    }

    /// Starts Kubernetes and the Deployment `web` in a new world with nodes, and perhaps its Service.
    ///
    /// # Errors
    /// If it does not become idle.
    pub fn put_to_work(self, kubernetes: Kubernetes, has_service: bool) -> Result<Self, String> {
        self.prepared(Preparation::of_cluster_at_work(Some(kubernetes), has_service)?)
    }

    fn prepared(mut self, mut preparation: Preparation) -> Result<Self, String> {
        while !preparation.advance(&mut self, &mut || true) {}
        preparation.failure().map_or(Ok(self), |failure| Err(failure.to_owned()))
    }

    /// Adds and starts Kubernetes components.
    pub fn place(&mut self, placed: Vec<kube_runtime::Placed>) {
        for (path, content) in placed.iter().flat_map(|placed| &placed.files) {
            self.machine.write(path, content.as_bytes());
        }
        self.cluster.place(placed);
        self.supervision = Some(Supervision::NODES);
        self.refresh_network();
    }

    /// The addresses of the etcd members, for their clients.
    pub fn etcd(&self) -> Vec<sim::NodeId> {
        self.cluster.members().iter().map(|member| member.node).collect()
    }

    /// Updates the listeners known to the learner's machine after servers were started or stopped.
    pub(crate) fn refresh_network(&mut self) {
        let network = self.network();
        self.known_members = (network.stopped.clone(), network.held.len());
        self.machine.connect(network);
        self.cluster.connect_cash_register();
    }

    /// Frees the ports and the directory of a member that has ended by itself, and that no program or kubelet attends.
    /// The simulated network goes on refusing its clients, so that stored sessions keep their course.
    fn free_ports(&mut self) {
        let running = self.cluster.all_members().filter(|member| self.cluster.is_running(member.node)).count();
        if running < self.known_members.1 {
            self.known_members.1 = running;
            self.machine.connect(Network { stopped: self.known_members.0.clone(), ..self.network() });
            self.cluster.connect_cash_register();
        }
    }

    pub(crate) fn network(&self) -> Network {
        let mut network = Network { names: self.cluster.names(), ..Network::default() };
        network.tls.extend(self.cluster.tls());
        for member in self.cluster.all_members() {
            if self.cluster.is_running(member.node) {
                member.listen(&mut network.taken);
                network.held.push(member.data_dir.clone());
                let local = member.clients.iter().filter(|(_, port)| member.local_ports.contains(port));
                network.local_only.extend(local.cloned());
            } else {
                network.stopped.push(member.node);
            }

            let config = self.cluster.server(member.node).map(|server| server.config());
            if config.is_some_and(|config| !config.has(etcd_api::Feature::ClientsOnPeerPort)) {
                network.without_clients_on_peer_port.push(member.node);
            }
        }
        network
    }

    /// The world time in microseconds.
    pub fn now(&self) -> u64 {
        self.now
    }

    /// The hash of the cluster's trace since the beginning.
    pub fn trace_hash(&self) -> u64 {
        self.cluster.sim.trace().hash()
    }

    /// Stops updating [`World::trace_hash`], which saves time where nobody compares it.
    pub fn stop_hashing(&mut self) {
        self.cluster.sim.set_hashing(false);
    }

    /// Lets time pass until `until`, including all events at that time. Returns `false` if `in_time` interrupted it or
    /// the code of a program has to load first. The events do not depend on where it was interrupted.
    pub fn advance(&mut self, until: u64, in_time: &mut dyn FnMut() -> bool) -> bool {
        let mut events = 0;
        loop {
            if !self.investigations.is_empty() && !self.finish_investigations(in_time) {
                return false;
            }
            let Some(requests) = self.run_machine(in_time) else { return false };
            if !requests.is_empty() {
                self.execute_orders(requests);
                continue;
            }
            let event = self.cluster.next_event();
            let Some(next) = [event, self.next_timer].into_iter().flatten().min().filter(|next| *next <= until) else {
                self.move_to(until);
                self.cluster.run_until(self.now);
                return true;
            };
            if next > self.now {
                self.cause = Cause::default();
            }
            self.move_to(next);
            if event.is_some_and(|event| event <= self.now) {
                self.step_cluster();
            }
            events += 1;
            if events >= EVENTS {
                events = 0;
                if !in_time() {
                    return false;
                }
            }
        }
    }

    /// Sets the clock forward to a time before which nothing happens.
    fn move_to(&mut self, time: u64) {
        self.review_data_dirs(time);
        if let Some(history) = self.history.as_ref().filter(|history| history.due < time)
            && let Some(recorder) = &history.recorder
        {
            recorder.borrow_mut().sample(self, history.due);
        }
        if let Some(history) = self.history.as_mut().filter(|history| history.due < time) {
            history.sample(&self.cluster, time);
        }

        if time / SECOND > self.now / SECOND {
            self.review_ports();
        }
        self.now = self.now.max(time);
    }

    /// Runs the programs of the learner's machine until all of them wait, and sends their messages. Returns their
    /// requests to the world, or `None` if `in_time` interrupted them or code has to load first.
    fn run_machine(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<Vec<MachineRequest>> {
        if !self.forward_tasks() {
            return None;
        }
        let mut turn = self.machine.run(self.now, POLLS);
        while turn.more {
            self.fetching = turn.fetching;
            if turn.fetching || !in_time() {
                return None;
            }
            turn = self.machine.run(self.now, POLLS);
        }
        self.fetching = false;
        self.next_timer = turn.next_timer;
        if let Some(containers) = turn.podman_containers {
            self.podman_containers = containers;
        }
        self.described_images.extend(turn.described_images);
        self.send(turn.sendings);
        if !turn.container_events.is_empty() {
            self.cluster.run_until(self.now);
            for (node, events) in turn.container_events {
                self.cluster.sim.inject(kube_runtime::addresses::SHIMS, node, Msg::Shim(events.into()), self.cause);
            }
        }
        Some(turn.requests)
    }

    /// Simulates the next event of the cluster, and delivers its messages to the learner's machine.
    fn step_cluster(&mut self) {
        self.cluster.step();
        self.record_writes();
        if let Some(supervision) = self.supervision {
            self.cluster.sim.take_started().into_iter().for_each(|process| (supervision.publish_ports)(self, process));
        }
        for mail in self.cluster.take_messages() {
            if let Input::Message { from, msg: Msg::Shim(task) } = &mail.input {
                (self.cause, self.fetching) = (mail.cause, false);
                self.tasks.push((*from, task.clone(), mail.cause.root));
                continue;
            }
            match messages::machine_request(&mail) {
                Some((kubelet, ordered)) => {
                    if let Some(supervision) = self.supervision {
                        (supervision.execute_request)(self, kubelet, &ordered);
                    }
                }
                None => {
                    self.call_webhook(&mail);
                    let sender = if let Input::Message { from, .. } = mail.input { Some(from) } else { None };
                    let Some(mut arrival) = messages::arrival(mail) else { continue };
                    if let Some(supervision) = self.supervision {
                        if sender.is_some_and(|from| self.cluster.server(from).is_some()) {
                            (supervision.encode)(&mut arrival, self.cluster.setup());
                        }
                        (supervision.review)(self, &arrival);
                    }
                    self.note_etcd_response(&arrival);
                    self.note_effects(sender, &arrival);
                    self.etcd_calls.receive(&self.cluster, &arrival);
                    self.review_refusal(&arrival);
                    self.deliver(arrival);
                }
            }
        }
        self.forward_member_events();
        if self.supervision.is_none() {
            self.free_ports();
        }
        if self.visitors.as_ref().is_some_and(|visitors| visitors.due <= self.now)
            && let Some(supervision) = self.supervision
        {
            (supervision.visiting.count)(self);
        }
    }

    /// Passes the tasks from the nodes' container runtimes to the machine; `false` if the machine is still loading.
    /// Time is stopped until it has loaded.
    fn forward_tasks(&mut self) -> bool {
        if self.tasks.is_empty() {
            return true;
        }
        if !self.machine.is_here() {
            self.fetching = true;
            return false;
        }
        for (node, task, command) in std::mem::take(&mut self.tasks) {
            self.machine.perform_task(node, &task, command);
        }
        true
    }

    /// Lets time pass until `until`, regardless of how long that takes. Returns earlier only if the code of a program
    /// has to load.
    pub fn run_until(&mut self, until: u64) {
        while !self.advance(until, &mut || true) && !self.fetching {}
    }

    /// Whether time is stopped because the code of a program on the learner's machine is loading.
    pub fn is_fetching(&self) -> bool {
        self.fetching
    }

    /// Lets time pass while `waiting` returns true, but at most until `limit`. Checks after every instant with an
    /// event.
    pub fn run_while(&mut self, limit: u64, waiting: &mut dyn FnMut() -> bool) {
        while self.now < limit && waiting() {
            let next = self.next_event().unwrap_or(limit);
            self.run_until(next.clamp(self.now, limit));
            if next >= limit {
                self.now = limit;
            }
        }
    }

    /// The time of the next event, as far as it is known.
    pub(crate) fn next_event(&mut self) -> Option<u64> {
        [self.cluster.next_event(), self.next_timer].into_iter().flatten().min()
    }

    /// Lets time pass until the running members agree on a leader and have applied everything it committed; `false` if
    /// that takes longer than `limit` microseconds.
    pub fn wait_until_settled(&mut self, limit: u64) -> bool {
        let until = self.now + limit;
        while self.now < until {
            if self.cluster.is_settled() {
                return true;
            }
            self.run_until(self.now + 10_000);
        }
        self.cluster.is_settled()
    }

    /// Sends the messages of programs.
    pub(crate) fn send(&mut self, sendings: Vec<machine_api::Sending>) {
        if sendings.is_empty() {
            return;
        }
        self.cluster.run_until(self.now);
        self.review_etcd_release();
        for sending in sendings {
            if let Err(at) = self.senders.binary_search(&sending.command) {
                self.senders.insert(at, sending.command);
                self.senders.drain(..self.senders.len().saturating_sub(SENDERS_MAX));
            }
            self.note_write(&sending.message);
            self.review_log_request(&sending.message);
            self.review_metrics_request(&sending.message);
            if let Some(supervision) = self.supervision {
                (supervision.review_registry)(self, &sending.message);
            }
            self.note_request(&sending);
            self.note_etcd_call(&sending);
            self.cluster.inject(sending);
        }
    }

    /// Applies an input of the learner.
    pub fn apply(&mut self, input: &Typed) {
        if let Some(history) = &mut self.history {
            history.note(&self.cluster, self.now, input);
        }
        match input {
            Typed::Fault { component, fault } => self.press(component, *fault),
            Typed::Drop { .. } | Typed::Delay { .. } => {
                if let Some(fault) = MessageFault::of(input) {
                    self.apply_message_fault(&fault);
                }
            }
            Typed::Traffic { namespace, service, is_on } => {
                self.send_traffic(namespace, service, is_on.then_some(protocol::objects::TRAFFIC_RATE));
            }
            Typed::TrafficRate { namespace, service, rate } => self.send_traffic(namespace, service, Some(*rate)),
            Typed::Link { one, other, is_cut } => self.press_link(one, other, *is_cut),
            Typed::Outside(message) => self.receive_from_outside(message),
            at_terminal => self.machine.input(at_terminal),
        }
    }

    fn send_traffic(&mut self, namespace: &str, service: &str, rate: Option<u64>) {
        if let Some(supervision) = self.supervision {
            (supervision.send_traffic)(self, namespace, service, rate);
        }
    }

    /// Opens a terminal before the first input, so that its prompt is visible.
    pub fn open_terminal(&mut self, terminal: TerminalId) {
        self.machine.input(&Typed::OpenTerminal { terminal });
    }

    /// Opens a session without a terminal, for scripts and checks.
    pub fn log_in(&mut self) -> SessionId {
        self.machine.log_in()
    }

    /// Opens a session with a copy of another one's state.
    pub fn copy_session(&mut self, session: SessionId) -> SessionId {
        self.machine.copy(session)
    }

    /// Runs a command line without a terminal.
    pub fn exec(&mut self, script: &str, session: SessionId) -> Box<dyn Job> {
        self.machine.exec(script, session)
    }

    /// Runs a command line in a new session.
    pub fn begin(&mut self, script: &str) -> Box<dyn Job> {
        let session = self.log_in();
        self.exec(script, session)
    }

    /// The learner's machine.
    pub fn machine(&self) -> &dyn Machine {
        &*self.machine
    }

    /// Forks the cluster and the files at the current time, without open terminals. Changes in the fork do not affect
    /// this world.
    pub fn fork(&self) -> Self {
        let machine = self.machine.fork();
        Self {
            cluster: self.cluster.clone(),
            machine,
            links: Links::new(),
            podman_containers: Vec::new(),
            described_images: self.described_images.clone(),
            next_timer: None,
            fetching: false,
            tasks: self.tasks.clone(),
            cause: Cause::default(),
            supervision: self.supervision,
            writes: Vec::new(),
            workload_created: None,
            open_files: self.open_files.clone(),
            units: self.units.clone(),
            journal: self.journal.clone(),
            investigations: Vec::new(),
            note_of_answer: None,
            is_fork: true,
            open_calls: Default::default(),
            etcd_calls: Default::default(),
            write_log: Default::default(),
            etcd_pods: self.etcd_pods.clone(),
            data_changes: self.data_changes.clone(),
            known_members: self.known_members.clone(),
            unmounted_data: self.unmounted_data.clone(),
            outbound: None,
            visitors: self.visitors.clone(),
            history: None,
            senders: Vec::new(),
            key_pages: Default::default(),
            now: self.now,
        }
    }

    /// The members of the etcd cluster.
    pub fn members(&self) -> Vec<MemberView> {
        view::members(&self.cluster)
    }

    /// The keys and values with a prefix in the cluster's etcd, read from the memory of the most advanced member. This
    /// is for observers only and does not affect the world.
    pub fn stored(&self, folder: &str) -> Vec<KeyValue> {
        crate::kubernetes::stored(&self.cluster, folder)
    }

    /// The revision of the store that [`World::stored`] reads; 0 while no member runs.
    pub fn stored_revision(&self) -> i64 {
        crate::kubernetes::stored_revision(&self.cluster)
    }

    /// Whether a process with this name exists, running or not.
    pub fn has_process(&self, name: &str) -> bool {
        self.cluster.node(name).is_some()
    }

    /// The panel of a component; `None` if the simulation has no such component.
    pub fn details(&self, component: &str) -> Option<Details> {
        view::details(self, component)
    }

    /// The latest `limit` messages sent after the record `cursor`, and the number of further ones. Advances the cursor.
    pub fn wire_since(&self, cursor: &mut u64, limit: usize) -> (Vec<WireMessage>, u64) {
        wire::since(&self.cluster, cursor, limit)
    }
}
