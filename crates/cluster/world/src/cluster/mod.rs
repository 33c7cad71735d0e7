//! The cluster: the simulated processes by name, and their addresses.

pub mod cash_register;
pub mod condition;
pub mod contained;
pub mod decisions;
pub(crate) mod listeners;
mod member;
pub(crate) mod messages;
pub mod moment;
mod node;
mod peers;
mod pipe;
mod power;
pub mod quiet;
pub mod registry;
pub mod view;

pub use member::Member;

use crate::WorldSetup;
use condition::Condition;
use etcd::server::{Config, Server};
use etcd_api::flags::{self, Settings};
use etcd_api::{Feature, Release};
use kube_runtime::{Msg, Placed};
use machine_api::firewall::Firewall;
use machine_api::node::{Request, Response, RuntimeVerb};
use machine_api::{Certificate, Event, LEARNER, Listener, Names, OWN_ADDRESSES, Sending, ServerTls};
use node::Node;
use pipe::Pipe;
use protocol::Nodes;
use sim::{Cause, EventId, Fault, Kind, Mail, NodeId, Power, Sim, Time};
use sorted::SortedMap;

/// The name of the learner's machine on the diagram.
pub const LEARNER_NAME: &str = "learner";
/// The only member of the second cluster.
pub const MIRROR: &str = "mirror";

/// kubeadm's data directory for etcd.
const DATA_DIR: &str = "/var/lib/etcd";

/// A Kubernetes component in the cluster.
#[derive(Clone, Debug)]
pub struct Component {
    pub name: String,
    pub node: NodeId,
    /// Addresses and ports on which it serves clients.
    listens: Vec<(String, u16)>,
    tls: Option<ServerTls>,
    pub condition: Condition,
}

/// The members and the network between them. Cloning it forks the cluster.
#[derive(Clone)]
pub struct Cluster {
    pub sim: Sim<Node>,
    /// The moment that the readers for the views see instead of the present. Only set during a report.
    pub past: Option<std::sync::Arc<moment::Moment>>,
    members: Vec<Member>,
    /// The members in containers. They are workloads, so the views and "Why?" do not take them for the cluster's etcd.
    pub contained: Vec<Member>,
    /// The rules that you have added on each node, by its index.
    pub firewalls: SortedMap<u32, Firewall>,
    components: Vec<Component>,
    /// The API servers among them.
    pub api_servers: Vec<NodeId>,
    /// The components that you have started yourself at some time.
    pub by_hand: sorted::SortedSet<NodeId>,
    seed: u64,
    scheme: &'static str,
    setup: WorldSetup,
}

impl Cluster {
    /// Creates a cluster whose members have just started.
    pub fn new(seed: u64, setup: &WorldSetup) -> Self {
        let mut sim = Sim::drifting(seed, setup.drift);
        [LEARNER, kube_runtime::addresses::SHIMS].into_iter().for_each(|address| sim.add_outside(address));
        let scheme = if setup.tls { "https" } else { "http" };
        let mut cluster = Self {
            sim,
            past: None,
            members: Vec::new(),
            contained: Vec::new(),
            firewalls: SortedMap::new(),
            components: Vec::new(),
            api_servers: Vec::new(),
            by_hand: Default::default(),
            seed,
            scheme,
            setup: setup.clone(),
        };
        let names: Vec<String> = match (setup.members, setup.tls) {
            _ if setup.kubelet => Vec::new(),
            (n, true) if setup.kubernetes || n == 1 => (0..u32::from(n)).map(|node| setup.nodes.name(node)).collect(),
            (1, false) => vec!["default".into()],
            (n, _) => (0..n).map(|member| format!("etcd-{member}")).collect(),
        };
        // Members on the same machine need different ports.
        for (index, name) in names.iter().enumerate() {
            let (client_port, peer_port) = protocol::Setup::etcd_ports(if setup.kubernetes { 0 } else { index });
            cluster.add(name, client_port, peer_port);
        }
        let token = if names.len() > 1 { "etcd-cluster-1" } else { "etcd-cluster" };
        let initial = cluster.initial_cluster(names.iter().map(String::as_str));
        for (index, name) in names.iter().enumerate() {
            let mut config = cluster.config(name, initial.clone(), token);
            config.campaign_first = index == 0;
            cluster.set_config(name, config);
        }
        if setup.extra {
            cluster.add(MIRROR, 42379, 42380);
            let config = cluster.config(MIRROR, cluster.initial_cluster([MIRROR]), MIRROR);
            cluster.set_config(MIRROR, config);
        }
        cluster.share_addresses();
        if setup.bare {
            names.iter().for_each(|name| cluster.close_ports(name));
            return cluster;
        }
        for node in cluster.nodes() {
            cluster.fault(&Fault::Restart { node, wipe: false });
        }
        cluster
    }

    /// Removes the ports of a member that is down. It gets new ones when it is started with an address.
    pub fn close_ports(&mut self, name: &str) {
        if let Some(member) = self.find_mut(name) {
            (member.clients, member.peers, member.metrics) = Default::default();
        }
    }

    /// Whether the cluster has yet to be set up with kubeadm.
    pub fn is_bare(&self) -> bool {
        self.setup.bare
    }

    /// Adds a machine for a member that has not been started yet, or changes the ports of a known one.
    pub fn add(&mut self, name: &str, client_port: u16, peer_port: u16) {
        let node = NodeId(self.members.len() as u32);
        let node = self.find(name).map_or(node, |known| known.node);
        let data_dir = match (self.setup.kubernetes, node.0) {
            // kubeadm's manifest uses this path on every machine.
            (true, 0) => DATA_DIR.to_owned(),
            (true, _) => format!("{name}:{DATA_DIR}"),
            (false, _) => format!("/var/lib/etcd/{name}.etcd"),
        };
        let host = if self.setup.kubernetes { Nodes::address(node.0) } else { "127.0.0.1".to_owned() };
        let tls = server_tls(&self.setup, name, &host);
        self.put(Member {
            name: name.into(),
            node,
            clients: listens(&host, node, client_port),
            peers: listens(&host, node, peer_port),
            local_ports: Vec::new(),
            metrics: if self.setup.kubernetes && node.0 == 0 { vec![metrics()] } else { Vec::new() },
            host,
            client_port,
            peer_port,
            peer_tls: tls.clone(),
            tls,
            wal_dir: format!("{data_dir}/member/wal"),
            data_dir,
            lacks_files: false,
            container: None,
            condition: Condition::default(),
        });
    }

    /// Adds a member's machine, or replaces the data of the member with this name. Returns its address; the one in
    /// `member` is ignored.
    pub fn put(&mut self, mut member: Member) -> NodeId {
        let known = self.members.iter_mut().find(|known| known.name == member.name);
        match known {
            Some(known) => {
                (member.node, member.condition) = (known.node, known.condition);
                *known = member.clone();
            }
            None => {
                member.node = NodeId(self.members.len() as u32);
                self.members.push(member.clone());
                self.sim.add_node(member.node, Node::Member(Server::new(Config::default()), None));
            }
        }
        member.node
    }

    /// Adds and starts Kubernetes components.
    pub fn place(&mut self, placed: Vec<Placed>) {
        for Placed { name, node, component, listens, starts, .. } in placed {
            self.sim.add_node(node, Node::Component(component));
            let own = machine_api::of_kubeadm(&name, &name, "controlplane", OWN_ADDRESSES[1]);
            let mut certificate = Certificate { issuer: "kubernetes".into(), ..own };
            certificate.hosts.extend(listens.iter().map(|(host, _)| host.clone()));

            // A gateway forwards requests and has no TLS of its own; the ports of a kubelet and of kube-proxy are
            // simulated without TLS.
            let is_secure = listens.iter().any(|(_, port)| !matches!(*port, 0 | 10_248..=10_250 | 10_256));
            let tls = is_secure.then_some(ServerTls { certificate, client_authority: None });
            self.api_servers.extend(name.starts_with("kube-apiserver").then_some(node));
            self.components.push(Component { name, node, listens, tls, condition: Condition::default() });
            if starts {
                self.fault(&Fault::Restart { node, wipe: false });
            }
        }
    }

    /// Sets where a component listens, unless it is in the network of a pod.
    pub fn set_port(&mut self, node: NodeId, listens: Vec<(String, u16)>, tls: Option<ServerTls>) {
        if let Some(component) =
            self.components.iter_mut().find(|one| one.node == node && !one.name.starts_with(kube_cluster::SCHEDULERS))
        {
            (component.listens, component.tls) = (listens, tls);
        }
    }

    /// The TLS settings of the ports of running processes.
    pub fn tls(&self) -> impl Iterator<Item = (NodeId, ServerTls)> {
        let members = self.all_members().map(|member| (member.node, &member.tls));
        let components = self.components.iter().map(|component| (component.node, &component.tls));
        members.chain(components).filter_map(|(node, tls)| Some((node, tls.clone()?)))
    }

    /// How a process that is gone ended.
    pub fn exit_event(&self, node: NodeId) -> Event {
        let ended = self.sim.trace().since(EventId(0)).filter(|record| record.node == node);
        let code = ended.filter_map(|record| if let Kind::Ended { code } = record.kind { Some(code) } else { None });
        code.last().flatten().map_or(Event::Killed, |code| Event::Ended { code })
    }

    /// The value of `--initial-cluster` for these members.
    pub fn initial_cluster<'a>(&self, names: impl IntoIterator<Item = &'a str>) -> Vec<(String, String)> {
        let known = names.into_iter().filter_map(|name| self.find(name));
        known.map(|member| (member.name.clone(), self.url(&member.host, member.peer_port))).collect()
    }

    pub fn url(&self, host: &str, port: u16) -> String {
        format!("{}://{host}:{port}", self.scheme)
    }

    /// The configuration of an added member, based on the flags in this world's setup.
    pub fn config(&self, name: &str, initial_cluster: Vec<(String, String)>, token: &str) -> Config {
        let known = self.find(name).map(|member| (member.host.as_str(), member.client_port, member.peer_port));
        let (host, client_port, peer_port) = known.unwrap_or(("127.0.0.1", 2379, 2380));
        let mut config = Config {
            name: name.into(),
            advertise_peer_urls: vec![self.url(host, peer_port)],
            advertise_client_urls: vec![self.url(host, client_port)],
            initial_cluster,
            data_dir: if self.setup.kubernetes { DATA_DIR.into() } else { format!("{name}.etcd") },
            initial_cluster_token: token.into(),
            version: self.setup.version.clone(),
            seed: self.seed ^ self.setup.drift.chance,
            epoch: self.setup.epoch,
            ..Config::default()
        };
        // Version 2 of the API is the reason to choose a release from before its deprecation.
        config.enable_v2 = config.has(Feature::ApiV2) && !config.has(Feature::ApiV2Deprecated);
        config.pre_vote = Release::new(&config.version).server_default("pre-vote") != Some("false");
        if self.setup.kubernetes {
            // As in kubeadm's manifest. With the default, the log would grow to a hundred megabytes.
            config.snapshot_count = 10_000;
        }
        if !self.setup.flags.is_empty() {
            flags::change(&mut config, &self.setup.flags);
        }
        config
    }

    pub fn set_config(&mut self, name: &str, config: Config) {
        if let Some(server) = self.node(name).and_then(|node| self.server_mut(node)) {
            server.set_config(config);
        }
    }

    /// The members that have ports, the running ones last. A container's ports close with it.
    pub fn by_precedence(&self) -> Vec<&Member> {
        let stopped = self.members.iter().filter(|member| !self.is_running(member.node));
        stopped.chain(self.all_members().filter(|member| self.is_running(member.node))).collect()
    }

    /// All listeners. If two members have the same port, it belongs to the running one.
    pub fn names(&self) -> Names {
        let mut names = Names::default();
        for member in self.by_precedence() {
            match self.is_peer_port_filtered(member) {
                // Connections then go to the node's kernel, which applies the rule.
                true => Member { peers: Vec::new(), ..member.clone() }.listen(&mut names),
                false => member.listen(&mut names),
            }
        }
        for component in &self.components {
            for (host, port) in &component.listens {
                names.listen(host, *port, Listener::Client(component.node));
            }
        }
        names
    }

    /// The index of the node on which a member runs.
    pub fn machine_of(&self, member: &Member) -> u32 {
        let node = match &member.container {
            Some(container) => Some(container.node.as_str()),
            None => member.other_machine(),
        };
        node.and_then(|node| self.setup.nodes.index(node)).unwrap_or(0)
    }

    pub fn members(&self) -> &[Member] {
        &self.members
    }

    /// The members, followed by those in containers.
    pub fn all_members(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().chain(&self.contained)
    }

    /// The processes with the same cluster ID as this one, including itself.
    pub fn peers_of(&self, node: NodeId) -> Vec<&Member> {
        let id = |node| self.server(node).and_then(Server::cluster_id);
        let own = id(node);
        self.all_members().filter(|member| member.node == node || own.is_some() && id(member.node) == own).collect()
    }

    /// The members that listen on the addresses of nodes.
    pub fn on_nodes(&self) -> impl Iterator<Item = &Member> {
        self.all_members().filter(|member| !member.has_own_network())
    }

    pub fn components(&self) -> &[Component] {
        &self.components
    }

    /// The setup of the world.
    pub fn setup(&self) -> &WorldSetup {
        &self.setup
    }

    /// The calendar time when the world began, in seconds since 1970.
    pub fn epoch(&self) -> u64 {
        self.setup.epoch
    }

    /// The conditions imposed on a process.
    pub fn condition_mut(&mut self, node: NodeId) -> Option<&mut Condition> {
        let members = self.members.iter_mut().map(|member| (member.node, &mut member.condition));
        let components = self.components.iter_mut().map(|component| (component.node, &mut component.condition));
        members.chain(components).find(|(of, _)| *of == node).map(|(_, condition)| condition)
    }

    /// Every process, with the conditions imposed on it.
    pub fn conditions(&self) -> impl Iterator<Item = (NodeId, Condition)> {
        let members = self.members.iter().map(|member| (member.node, member.condition));
        members.chain(self.components.iter().map(|component| (component.node, component.condition)))
    }

    pub fn find(&self, name: &str) -> Option<&Member> {
        self.all_members().find(|member| member.name == name)
    }

    pub fn find_mut(&mut self, name: &str) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.name == name)
    }

    pub fn node(&self, name: &str) -> Option<NodeId> {
        let component = || self.components.iter().find(|component| component.name == name);
        self.find(name).map(|member| member.node).or_else(|| component().map(|component| component.node))
    }

    fn nodes(&self) -> Vec<NodeId> {
        self.members.iter().map(|member| member.node).collect()
    }

    /// Whether the process at a node is alive, even if paused.
    pub fn is_running(&self, node: NodeId) -> bool {
        matches!(self.sim.power(node), Some(Power::Running | Power::Paused))
    }

    /// The name of the component at an address.
    pub fn name_of(&self, node: NodeId) -> &str {
        if node == LEARNER {
            return LEARNER_NAME;
        }
        let component = || self.components.iter().find(|component| component.node == node).map(|found| &found.name);
        let member = self.all_members().find(|member| member.node == node).map(|member| &member.name);
        member.or_else(component).map_or("?", String::as_str)
    }

    /// Whether the running members agree on a leader, have applied everything it committed, and know each other.
    pub fn is_settled(&self) -> bool {
        let running: Vec<_> = self
            .members
            .iter()
            .filter(|member| self.sim.power(member.node) == Some(Power::Running) && member.name != MIRROR)
            .filter_map(|member| self.server(member.node).map(Server::view))
            .collect();
        let Some(leader) = running.iter().find(|view| view.role == "leader") else { return false };
        leader
            .members
            .iter()
            .filter(|member| running.iter().any(|view| view.id == member.id))
            .all(|m| !m.name.is_empty())
            && running.iter().all(|view| view.leader == leader.id && view.applied == leader.commit)
    }

    /// Reports in the log why a process whose disk is unusable does not start.
    pub fn refuse_start(&mut self, node: NodeId, reason: &str) {
        let now = self.sim.now();
        if let Some(server) = self.server_mut(node) {
            server.refuse_start(now, reason);
        }
        if let Some((reader, printed)) = self.sim.actor_mut(node).and_then(Node::printed) {
            self.sim.inject(node, reader, printed, Cause::default());
        }
    }

    pub fn fault(&mut self, fault: &Fault) {
        // Only faults of unknown nodes are refused, and members are known.
        let _ = self.sim.apply(fault.clone());
    }

    /// The etcd process at a node.
    pub fn server(&self, node: NodeId) -> Option<&Server> {
        self.sim.actor(node).and_then(Node::member)
    }

    /// The status of a Kubernetes component.
    pub fn component_summary(&self, node: NodeId) -> Option<kube_runtime::Summary> {
        self.sim.actor(node).and_then(Node::component).map(|component| component.summary())
    }

    pub fn component_mut(&mut self, node: NodeId) -> Option<&mut dyn kube_runtime::Component> {
        self.sim.actor_mut(node).and_then(Node::component_mut)
    }

    /// Describes the supervisor of a process that is down, and what the supervisor will do about it.
    pub fn restart_plan(&self, node: NodeId) -> Option<String> {
        let now = self.sim.now();
        let running = self.components.iter().filter(|component| self.is_running(component.node));
        let mut running = running.filter_map(|component| self.sim.actor(component.node).and_then(Node::component));
        running.find_map(|component| component.restart_plan(node, now))
    }

    /// A component's answer to a tool on its own node.
    pub fn answer(&self, name: &str, request: &Request) -> Option<Response> {
        let component = self.node(name).and_then(|node| self.sim.actor(node)).and_then(Node::component)?;
        component.answer(request, self.sim.now())
    }

    /// Has a component that is not running handle a request to the process whose state it manages. Returns the processes
    /// to kill.
    pub fn control(&mut self, node: NodeId, verb: RuntimeVerb, name: &str) -> Vec<NodeId> {
        let now = self.sim.now();
        let Some(component) = self.component_mut(node) else { return Vec::new() };
        let (messages, killed) = component.control(verb, name, now);
        messages.into_iter().for_each(|(to, msg)| self.send_to(to, msg));
        killed
    }

    /// Sends a message to a component on behalf of its machine.
    pub fn send_to(&mut self, node: NodeId, msg: Msg) {
        self.sim.inject(LEARNER, node, msg, Cause::default());
    }

    /// Sends a member's output from now on to the kubelet that runs it with this command line.
    pub fn pipe(&mut self, node: NodeId, reader: NodeId, arguments: &[String], settings: &Settings) {
        let Some(member) = self.members.iter().find(|member| member.node == node) else { return };
        let serves = member.clients.iter().map(|(host, port)| format!("{host}:{port}")).collect();
        let (now, is_new) = (self.sim.now(), !self.is_running(node));
        if let Some(Node::Member(server, pipe)) = self.sim.actor_mut(node) {
            *pipe = Some(Pipe::new(reader, server, now, is_new, (arguments, settings), serves));
        }
    }

    pub fn server_mut(&mut self, node: NodeId) -> Option<&mut Server> {
        self.sim.actor_mut(node).and_then(Node::member_mut)
    }

    pub fn next_event(&mut self) -> Option<u64> {
        self.sim.next_event_time().map(Time::as_micros)
    }

    pub fn run_until(&mut self, until: u64) {
        self.sim.run_until(Time(until));
    }

    pub fn step(&mut self) {
        self.sim.step();
    }

    /// Takes the messages that arrived at the learner's machine.
    pub fn take_messages(&mut self) -> Vec<Mail<Msg>> {
        self.sim.take_mail()
    }

    /// Sends a message from the learner's machine.
    pub fn inject(&mut self, sending: Sending) {
        let cause = Cause { event: EventId::NONE, root: sending.command };
        self.sim.inject(LEARNER, sending.to, messages::for_member(sending.message).into(), cause);
    }
}

/// The TLS settings of a member's ports in a world with this setup.
fn server_tls(setup: &WorldSetup, name: &str, host: &str) -> Option<ServerTls> {
    let (node, address) = if setup.kubernetes { (name, host) } else { ("controlplane", OWN_ADDRESSES[1]) };
    let certificate = || machine_api::of_kubeadm("server", node, node, address);
    setup.tls.then(|| ServerTls {
        certificate: certificate(),
        client_authority: Some(vec![Certificate::authority("etcd-ca")]),
    })
}

/// The address at which a member set up by kubeadm serves metrics.
fn metrics() -> (String, u16) {
    ("127.0.0.1".to_owned(), 2381)
}

/// The addresses on which a member listens with this port. Loopback addresses belong to the learner's machine.
pub(crate) fn listens(host: &str, node: NodeId, port: u16) -> Vec<(String, u16)> {
    let mut hosts = vec![host.to_owned()];
    if node.0 == 0 && host != "127.0.0.1" {
        hosts.push("127.0.0.1".to_owned());
    }
    hosts.into_iter().map(|host| (host, port)).collect()
}
