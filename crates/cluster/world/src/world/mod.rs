//! The world: the cluster and the learner's machine with its terminals, on one clock.

mod handover;
mod orders;
mod supervision;
mod terminals;

use crate::cluster::{Cluster, messages, view};
use crate::disks::KeyPages;
use crate::explanations::inquest::Questions;
use crate::members::MemberData;
use crate::network::message_faults::MessageFault;
use crate::notices::AwaitedWrites;
use crate::preparation::Preparation;
use crate::processes::hosted::OwnPrograms;
use crate::records::Records;
use crate::traffic::visitors::Visitors;
use crate::{Kubernetes, Outbound, WorldSetup};
use calendar::micros::SECOND;
use etcd::rpc::KeyValue;
use handover::Handover;
use kube_runtime::Msg;
use machine_api::{Job, Machine, Maker, SessionId};
use protocol::files::FileNews;
use protocol::{Input as Typed, LabSetup, MemberView, Nodes, TerminalId};
use sim::{Cause, Input, NodeId};
use std::cell::RefCell;
use supervision::Supervision;

/// Events of the simulation between two budget checks.
const EVENTS: u32 = 128;

/// A cluster and a learner's machine with a common clock.
pub struct World {
    pub(crate) cluster: Cluster,
    pub(crate) machine: Box<dyn Machine>,
    pub(crate) handover: Handover,
    pub(crate) programs: OwnPrograms,
    pub(crate) members: MemberData,
    pub(crate) records: Records,
    pub(crate) questions: Questions,
    pub(crate) awaited: AwaitedWrites,
    /// The supervisor of the nodes of a Kubernetes cluster.
    pub(crate) supervision: Option<Supervision>,
    /// Messages for real clients; `None` if nobody takes them.
    pub(crate) outbound: Option<Vec<Outbound>>,
    /// The requests that go on for the whole of a lab.
    pub(crate) visitors: Option<Visitors>,
    pub(crate) key_pages: RefCell<KeyPages>,
    pub(crate) is_fork: bool,
    now: u64,
}

impl World {
    /// Creates a world whose randomness comes from `seed`. Its servers have just started, and no terminal is open.
    /// `machines` creates the learner's machine.
    pub fn new(seed: u64, setup: &WorldSetup, machines: &Maker) -> Self {
        let machine = machines(&setup.machine(seed));
        let mut world = Self::of_parts(Cluster::new(seed, setup), machine);
        world.create_data_dirs();
        world.refresh_network();
        world
    }

    /// A world at the beginning of its time, in which nothing has happened.
    fn of_parts(cluster: Cluster, machine: Box<dyn Machine>) -> Self {
        Self {
            cluster,
            machine,
            handover: Handover::default(),
            programs: OwnPrograms::default(),
            members: MemberData::default(),
            records: Records::default(),
            questions: Questions::default(),
            awaited: AwaitedWrites::default(),
            supervision: None,
            outbound: None,
            visitors: None,
            key_pages: RefCell::default(),
            is_fork: false,
            now: 0,
        }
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
            if !self.questions.are_answered() && !self.finish_investigations(in_time) {
                return false;
            }
            let Some(requests) = self.run_machine(in_time) else { return false };
            if !requests.is_empty() {
                self.execute_orders(requests);
                continue;
            }
            let event = self.cluster.next_event();
            let Some(next) =
                [event, self.handover.next_timer].into_iter().flatten().min().filter(|next| *next <= until)
            else {
                self.move_to(until);
                self.cluster.run_until(self.now);
                return true;
            };
            if next > self.now {
                self.handover.cause = Cause::default();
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
        self.sample_history(time);
        if time / SECOND > self.now / SECOND {
            self.review_ports();
        }
        self.now = self.now.max(time);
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
                self.handover.add_task(*from, task.clone(), mail.cause);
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
                    self.note_etcd_arrival(&arrival);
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

    /// Lets time pass until `until`, regardless of how long that takes. Returns earlier only if the code of a program
    /// has to load.
    pub fn run_until(&mut self, until: u64) {
        while !self.advance(until, &mut || true) && !self.handover.fetching {}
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
    pub fn next_event(&mut self) -> Option<u64> {
        [self.cluster.next_event(), self.handover.next_timer].into_iter().flatten().min()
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
            self.records.add_sender(sending.command);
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
        self.note_input(input);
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

    /// Applies an input with files, in a program that has all of its code.
    ///
    /// # Errors
    /// Why the machine has refused it.
    pub fn receive(&mut self, input: &Typed) -> Result<(), String> {
        self.apply(input);
        self.run_until(self.now());
        let refusal = |news| if let FileNews::Stored { refusal } = news { refusal } else { None };
        self.machine.take_file_news().into_iter().find_map(refusal).map_or(Ok(()), Err)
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

    pub fn machine_mut(&mut self) -> &mut dyn Machine {
        &mut *self.machine
    }

    /// The simulated processes and their network.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    pub fn cluster_mut(&mut self) -> &mut Cluster {
        &mut self.cluster
    }

    /// Forks the cluster and the files at the current time, without open terminals. Changes in the fork do not affect
    /// this world.
    pub fn fork(&self) -> Self {
        Self {
            handover: self.handover.fork(),
            programs: self.programs.fork(),
            members: self.members.clone(),
            records: self.records.fork(),
            supervision: self.supervision,
            visitors: self.visitors.clone(),
            is_fork: true,
            now: self.now,
            ..Self::of_parts(self.cluster.clone(), self.machine.fork())
        }
    }

    /// The members of the etcd cluster.
    pub fn members(&self) -> Vec<MemberView> {
        view::members(&self.cluster)
    }

    /// The keys and values with a prefix in the cluster's etcd, read from the memory of the most advanced member. This
    /// is for observers only and does not affect the world.
    pub fn stored(&self, folder: &str) -> Vec<KeyValue> {
        crate::cluster::registry::stored(&self.cluster, folder)
    }

    /// The revision of the store that [`World::stored`] reads; 0 while no member runs.
    pub fn stored_revision(&self) -> i64 {
        crate::cluster::registry::stored_revision(&self.cluster)
    }

    /// The path of a node's file on the learner's machine.
    pub fn on_node(&self, node: &str, path: &str) -> String {
        if node == self.cluster.setup().nodes.name(0) { path.to_owned() } else { format!("{node}:{path}") }
    }

    /// The process with this name, if it runs.
    pub(crate) fn running(&self, name: &str) -> Option<NodeId> {
        self.cluster.node(name).filter(|process| self.cluster.is_running(*process))
    }

    /// Whether a process with this name exists, running or not.
    pub fn has_process(&self, name: &str) -> bool {
        self.cluster.node(name).is_some()
    }
}
