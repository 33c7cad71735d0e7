//! What passes between the cluster and the learner's machine, besides messages.

use crate::World;
use kube_runtime::Msg;
use machine_api::{MachineRequest, Network};
use protocol::ContainerView;
use sim::{Cause, NodeId};
use sorted::SortedSet;
use std::sync::Arc;

/// Polls of the learner's programs between two budget checks.
const POLLS: u32 = 256;

/// What the cluster and the machine have last told each other.
#[derive(Default)]
pub(crate) struct Handover {
    /// Whether time is stopped because the code of a program on the learner's machine is loading.
    pub fetching: bool,
    /// When the machine's next timer expires.
    pub(super) next_timer: Option<u64>,
    pub(super) cause: Cause,
    /// Tasks from the nodes' container runtimes for the machine, each with the command that has caused it.
    tasks: Vec<(NodeId, Arc<[u8]>, u64)>,
    /// The members that the machine knows to be stopped, and the number of those whose ports it knows to be taken.
    known_members: (Vec<NodeId>, usize),
    podman_containers: Vec<ContainerView>,
    described_images: SortedSet<String>,
}

impl Handover {
    /// The machine of a fork reports its timers and containers again.
    pub fn fork(&self) -> Self {
        Self {
            tasks: self.tasks.clone(),
            known_members: self.known_members.clone(),
            described_images: self.described_images.clone(),
            ..Self::default()
        }
    }

    pub(super) fn add_task(&mut self, runtime: NodeId, task: Arc<[u8]>, cause: Cause) {
        (self.cause, self.fetching) = (cause, false);
        self.tasks.push((runtime, task, cause.root));
    }
}

impl World {
    /// Updates the listeners known to the learner's machine after servers were started or stopped.
    pub(crate) fn refresh_network(&mut self) {
        let network = self.network();
        self.handover.known_members = (network.stopped.clone(), network.held.len());
        self.machine.connect(network);
        self.cluster.connect_cash_register();
    }

    /// Frees the ports and the directory of a member that has ended by itself, and that no program or kubelet attends.
    /// The simulated network goes on refusing its clients, so that stored sessions keep their course.
    pub(super) fn free_ports(&mut self) {
        let running = self.cluster.all_members().filter(|member| self.cluster.is_running(member.node)).count();
        if running < self.handover.known_members.1 {
            self.handover.known_members.1 = running;
            self.machine.connect(Network { stopped: self.handover.known_members.0.clone(), ..self.network() });
            self.cluster.connect_cash_register();
        }
    }

    pub fn network(&self) -> Network {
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

    /// Runs the programs of the learner's machine until all of them wait, and sends their messages. Returns their
    /// requests to the world, or `None` if `in_time` interrupted them or code has to load first.
    pub(super) fn run_machine(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<Vec<MachineRequest>> {
        if !self.forward_tasks() {
            return None;
        }
        let mut turn = self.machine.run(self.now, POLLS);
        while turn.more {
            self.handover.fetching = turn.fetching;
            if turn.fetching || !in_time() {
                return None;
            }
            turn = self.machine.run(self.now, POLLS);
        }
        self.handover.fetching = false;
        self.handover.next_timer = turn.next_timer;
        if let Some(containers) = turn.podman_containers {
            self.handover.podman_containers = containers;
        }
        self.handover.described_images.extend(turn.described_images);
        self.send(turn.sendings);
        if !turn.container_events.is_empty() {
            self.cluster.run_until(self.now);
            for (node, events) in turn.container_events {
                self.cluster.sim.inject(
                    kube_runtime::addresses::SHIMS,
                    node,
                    Msg::Shim(events.into()),
                    self.handover.cause,
                );
            }
        }
        Some(turn.requests)
    }

    /// Passes the tasks from the nodes' container runtimes to the machine; `false` if the machine is still loading.
    /// Time is stopped until it has loaded.
    fn forward_tasks(&mut self) -> bool {
        if self.handover.tasks.is_empty() {
            return true;
        }
        if !self.machine.is_here() {
            self.handover.fetching = true;
            return false;
        }
        for (node, task, command) in std::mem::take(&mut self.handover.tasks) {
            self.machine.perform_task(node, &task, command);
        }
        true
    }

    /// Whether time is stopped because the code of a program on the learner's machine is loading.
    pub fn is_fetching(&self) -> bool {
        self.handover.fetching
    }

    /// Podman's containers, as the machine last reported them.
    pub fn podman_containers(&self) -> &[ContainerView] {
        &self.handover.podman_containers
    }

    /// The images from whose descriptions containers have started, named as in their pods.
    pub fn described_images(&self) -> &SortedSet<String> {
        &self.handover.described_images
    }
}
