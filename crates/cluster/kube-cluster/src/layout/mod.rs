//! The layout of a cluster as `kubeadm init` and `kubeadm join` create it: control plane nodes with one etcd member
//! each, and workers.

mod bootstrap;
mod phases;

pub use phases::addons;
#[cfg(test)]
pub(crate) use phases::objects;

use crate::balancer::{Balancer, Server};
use json::json;
use kube_node::{Containerd, Systemd};
use kube_node::{host, kubelet, proxy};
use kube_runtime::addresses::HOST;
use kube_runtime::files;
use kube_runtime::process::Process;
use kube_runtime::{Component, Placed};
use protocol::Nodes;
use sim::NodeId;
use std::sync::Arc;

/// The ids of components on the simulated network. Members of etcd have the low numbers, and the learner's machine has
/// 1000. The ids of further control plane nodes follow those of the first one.
const API_SERVER: u32 = 100;
const CONTROLLER_MANAGER: u32 = 110;
const SCHEDULER: u32 = 120;
/// `kubeadm init` while it is running.
const KUBEADM: NodeId = NodeId(130);
/// `kubectl` while it creates the initial workload.
const KUBECTL: NodeId = NodeId(131);
/// The load balancer of several API servers.
const IN_FRONT: NodeId = NodeId(140);
/// The kubelet of the first node, followed by the others.
const KUBELET: u32 = 2_000;
/// The systemd and containerd of the first node, followed by the others.
const SYSTEMD: u32 = 20_000;
const CONTAINERD: u32 = 40_000;

/// The kube-proxy and operating system of the first node, followed by the others.
const PROXY: u32 = 60_000;
const SYSTEM: u32 = 80_000;
/// The process on the first node for a second scheduler that runs in a pod.
const ANOTHER_SCHEDULER: u32 = 100_000;
/// The processes of a control plane that you start on a worker. Each node has three ids.
const ON_WORKERS: u32 = 120_000;

/// The name prefix of a node's operating system, which is not a process that you can stop.
pub const MACHINE: &str = "machine ";
/// The name prefix of schedulers that run in pods, in addition to the cluster's own.
pub const SCHEDULERS: &str = "another kube-scheduler ";
/// The name prefix of a node's containerd.
pub const RUNTIME: &str = "container runtime ";
/// The name of the load balancer.
pub const BALANCER: &str = "load balancer";
/// Packets to unknown addresses go to this machine, which acts as the gateway.
const GATEWAY: (&str, u16) = ("*", 0);

/// The API server's port (`--secure-port`).
const SECURE_PORT: u16 = 6443;

/// The health ports of the other control plane components and of the kubelet.
const MANAGER_PORT: u16 = 10_257;
const SCHEDULER_PORT: u16 = 10_259;
const KUBELET_PORTS: [u16; 2] = [10_250, 10_248];

/// The rate limits of the controller manager and the scheduler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rates {
    /// 20 and 50 requests per second (`--kube-api-qps`).
    Usual,
    /// No limit, as in scalability tests of Kubernetes with thousands of nodes.
    Lifted,
}

/// The layout of a cluster.
#[derive(Clone, Copy, Debug)]
pub struct Layout {
    /// The number of control plane nodes, each with an etcd member.
    pub control_planes: u32,
    /// The number of workers, which join while the control plane starts.
    pub workers: u32,
    pub rates: Rates,
    /// Whether the cluster is set up. Otherwise the kubelets exit because they have no configuration, and no control
    /// plane component runs.
    pub set_up: bool,
    /// Whether kubeadm creates the [`addons`]. Their settings and permissions exist in any case.
    pub has_addons: bool,
    /// The names of plain machines, any of which can run any component.
    pub names: protocol::MachineNames,
    /// See [`protocol::Session::revision`].
    pub revision: protocol::Revision,
}

impl Layout {
    /// The cluster that kubeadm sets up on these nodes.
    pub fn of(nodes: Nodes) -> Self {
        let (control_planes, workers) = (u32::from(nodes.control_planes), u32::from(nodes.workers));
        Self {
            control_planes,
            workers,
            rates: Rates::Usual,
            set_up: true,
            has_addons: true,
            names: nodes.names,
            revision: protocol::Revision::CURRENT,
        }
    }

    fn nodes(self) -> u32 {
        self.control_planes + self.workers
    }

    /// The names of the nodes. There can be more workers than a session allows.
    fn named(self) -> Nodes {
        let control_planes = u8::try_from(self.control_planes).unwrap_or(u8::MAX);
        Nodes { control_planes, workers: u16::try_from(self.workers).unwrap_or(u16::MAX), names: self.names }
    }

    /// The number of nodes, from the first one on, that have the processes of a control plane from the start.
    fn servers(self) -> u32 {
        if self.named().is_plain() { self.nodes() } else { self.control_planes }
    }

    fn is_control_plane(self, node: u32) -> bool {
        node < self.control_planes
    }

    /// The API server for programs in pods that have no kubeconfig.
    fn endpoint(self) -> (NodeId, String) {
        let node = if self.control_planes > 1 { IN_FRONT } else { NodeId(API_SERVER) };
        (node, format!("{}:{SECURE_PORT}", self.named().endpoint()))
    }

    fn local(self, node: u32) -> (NodeId, String) {
        (NodeId(API_SERVER + node), format!("{}:{SECURE_PORT}", Nodes::address(node)))
    }
}

/// The components of a cluster. `etcd` contains one member for each control plane node, and `epoch` is the Unix time in
/// seconds at which the world starts.
pub fn placed(etcd: &[NodeId], epoch: u64, layout: Layout) -> Vec<Placed> {
    let context = ClusterContext::new(etcd, epoch, layout);
    let mut all: Vec<Placed> = (0..layout.servers()).flat_map(|node| context.control_plane(node)).collect();
    all.extend(context.balancer());
    // In a world of bare nodes, the learner runs kubeadm.
    if layout.set_up {
        let phases =
            phases::Phases::of_kubeadm(NodeId(API_SERVER), epoch, layout.named(), layout.has_addons, layout.revision);
        all.push(placed_at("kubeadm", KUBEADM, Box::new(phases)));
    }
    all.extend((0..layout.nodes()).flat_map(|node| context.node(node)));
    all
}

/// The processes of a control plane for a worker, which only gets them once you start one there.
pub fn control_plane_on(worker: u32, epoch: u64, nodes: Nodes) -> Vec<Placed> {
    let placed = ClusterContext::new(&[], epoch, Layout::of(nodes)).control_plane(worker);
    (ON_WORKERS + 3 * worker..).zip(placed).map(|(id, placed)| Placed { node: NodeId(id), ..placed }).collect()
}

/// The program that creates the Deployment `web` in a ready cluster, and a Service for it if `is_exposed`.
pub fn workload(epoch: u64, nodes: Nodes, is_exposed: bool) -> Vec<Placed> {
    let program = phases::Phases::of_workload(NodeId(API_SERVER), epoch, nodes, is_exposed);
    vec![placed_at("kubectl", KUBECTL, Box::new(program))]
}

fn placed_at(name: &str, node: NodeId, component: Box<dyn Component>) -> Placed {
    Placed { name: name.into(), node, component, listens: Vec::new(), starts: true, files: Vec::new() }
}

/// What the components need to know about each other.
struct ClusterContext<'a> {
    etcd: &'a [NodeId],
    disks: files::Disks,
    epoch: u64,
    layout: Layout,
    routes: Arc<[host::Route]>,
    kubelets: Arc<[(String, NodeId)]>,
}

impl<'a> ClusterContext<'a> {
    fn new(etcd: &'a [NodeId], epoch: u64, layout: Layout) -> Self {
        // Each node has a network with 256 addresses for its pods.
        let route = |node: u32| {
            let network = 244 * 256 + node;
            let network = format!("10.{}.{}.", network / 256 % 256, network % 256);
            host::Route { ip: Nodes::address(node), network, host: NodeId(SYSTEM + node) }
        };
        let routes: Arc<[host::Route]> = (0..layout.nodes()).map(route).collect();
        let kubelets = (0..layout.nodes()).map(|node| (Nodes::address(node), NodeId(KUBELET + node))).collect();
        let disks = files::Disks::new(layout.named(), layout.set_up, layout.revision);
        Self { etcd, disks, epoch, layout, routes, kubelets }
    }

    /// The control plane components of a node, which the kubelet starts from their manifests.
    fn control_plane(&self, node: u32) -> Vec<Placed> {
        let Self { epoch, layout, .. } = *self;
        let (name, address) = (layout.named().name(node), Nodes::address(node));
        let (local, server) = layout.local(node);
        let config = kube_apiserver::Config {
            address: address.clone(),
            hostname: name.clone(),
            kubelets: Arc::clone(&self.kubelets),
            revision: layout.revision,
            epoch,
            ..Default::default()
        };
        let mut manager = kube_controllers::Config::new(local, epoch, &name);
        let mut scheduler = kube_scheduler::Config::new(local, epoch, &name);
        (manager.address, scheduler.address) = (server.clone(), server);
        if layout.rates == Rates::Lifted {
            (manager.rate, scheduler.rate) = (None, None);
        }
        let programs: [(&str, u32, u16, Box<dyn Component>); 3] = [
            ("kube-apiserver", API_SERVER, SECURE_PORT, Box::new(kube_apiserver::ApiServer::new(config))),
            (
                "kube-controller-manager",
                CONTROLLER_MANAGER,
                MANAGER_PORT,
                Box::new(kube_controllers::ControllerManager::new(manager)),
            ),
            ("kube-scheduler", SCHEDULER, SCHEDULER_PORT, Box::new(kube_scheduler::Scheduler::new(scheduler))),
        ];
        let place = |(program, id, port, component): (&str, u32, u16, Box<dyn Component>)| {
            let component = Box::new(Process::of(program, component)?);
            let hosts = match (node, port) {
                _ if !layout.is_control_plane(node) => Vec::new(),
                (0, SECURE_PORT) => vec![address.clone(), "127.0.0.1".to_owned()],
                (0, _) => vec!["127.0.0.1".to_owned()],
                // Programs on other nodes reach their own components by the node's address.
                _ => vec![address.clone()],
            };
            let listens = hosts.into_iter().map(|host| (host, port)).collect();
            let name = layout.named().process(program, &name);
            Some(Placed { listens, starts: false, ..placed_at(&name, NodeId(id + node), component) })
        };
        programs.into_iter().filter_map(place).collect()
    }

    /// The load balancer, if there are several API servers.
    fn balancer(&self) -> Option<Placed> {
        let layout = self.layout;
        let server = |node| Server {
            name: layout.named().name(node),
            address: Nodes::address(node),
            node: NodeId(API_SERVER + node),
        };
        let balancer = Balancer::new((0..layout.control_planes).map(server).collect(), self.epoch);
        let listens = vec![(Nodes::BALANCER.to_owned(), SECURE_PORT)];
        let placed = Placed { listens, ..placed_at(BALANCER, IN_FRONT, Box::new(balancer)) };
        (layout.control_planes > 1).then_some(placed)
    }

    /// The components of every node.
    fn node(&self, node: u32) -> Vec<Placed> {
        let Self { epoch, layout, .. } = *self;
        let name = layout.named().name(node);
        let host::Route { ip: address, network, host: system } = self.routes[node as usize].clone();
        let is_control_plane = layout.is_control_plane(node);
        let (server, endpoint) = layout.endpoint();
        let proxied = proxy::Config {
            server,
            address: endpoint.clone(),
            epoch,
            node: name.clone(),
            ip: address.clone(),
            host: system,
        };
        let disk = (layout.named(), node, layout.set_up, layout.revision);
        let kernel = host::Config {
            name: name.clone(),
            ip: address.clone(),
            network: network.clone(),
            server,
            servers: (0..layout.servers()).map(|node| (Nodes::address(node), layout.local(node).0)).collect(),
            kubelet: NodeId(KUBELET + node),
            proxy: NodeId(PROXY + node),
            routes: Arc::clone(&self.routes),
            has_plugin: layout.set_up,
            epoch,
            disk: Some(disk),
        };
        let mut scheduler = kube_scheduler::Config::new(server, epoch, &name);
        scheduler.address = endpoint;
        let scheduler = Process::of("kube-scheduler", Box::new(kube_scheduler::Scheduler::new(scheduler)));
        let scheduler = scheduler.map(|process| {
            let name = format!("{SCHEDULERS}{name}");
            Placed { starts: false, ..placed_at(&name, NodeId(ANOTHER_SCHEDULER + node), Box::new(process)) }
        });
        let mut config = kubelet::Config::new(self.disks.of(node), epoch, &name, &address, &network);
        let is_plain = layout.named().is_plain();
        config.is_plain = is_plain;
        config.revision = layout.revision;
        if node < layout.servers() {
            config.processes = self.processes(node);
        }
        let (of_daemon, process) = ("kube-proxy".to_owned(), NodeId(PROXY + node));
        config.processes.push(kubelet::Program { name: of_daemon, process, is_static: false, host: None });
        let (another, process) = ("kube-scheduler".to_owned(), NodeId(ANOTHER_SCHEDULER + node));
        config.processes.push(kubelet::Program { name: another, process, is_static: false, host: None });
        if is_control_plane {
            config.taints.push(json!({ "effect": "NoSchedule", "key": "node-role.kubernetes.io/control-plane" }));
        }
        if is_control_plane && layout.set_up {
            let manifests = files::manifests(layout.named(), node, layout.revision);
            // `kubeadm init` pulls these images first.
            let images = manifests.iter().flat_map(|(_, text)| text.lines());
            let images = images.filter_map(|line| line.trim().strip_prefix("image: "));
            config.images = images.map(str::to_owned).collect();
            let files = manifests.into_iter().map(|(file, text)| (file.to_owned(), text.into())).collect();
            config.manifests.insert(kubelet::MANIFESTS.to_owned(), files);
        }
        config.host = Some(system);
        let (kubelet, runtime) = (NodeId(KUBELET + node), NodeId(CONTAINERD + node));
        config.containerd = Some(runtime);
        (config.is_set_up, config.has_network) = (layout.set_up, layout.set_up);
        // Other nodes do not register their health ports, because there can be thousands of them.
        let hosts = match (node, layout.set_up) {
            (0, _) => vec![address, "127.0.0.1".to_owned()],
            (_, true) => Vec::new(),
            (_, false) => vec![address],
        };
        let listens = hosts.iter().flat_map(|host| KUBELET_PORTS.map(|port| (host.clone(), port))).collect();
        let service = placed_at(&format!("kubelet {name}"), kubelet, Box::new(kubelet::Kubelet::new(config)));
        let containerd = placed_at(&format!("{RUNTIME}{name}"), runtime, Box::new(Containerd::new(epoch)));
        let kernel = placed_at(&format!("{MACHINE}{name}"), system, Box::new(host::Host::new(kernel)));
        let gateway = (node == 0).then(|| (GATEWAY.0.to_owned(), GATEWAY.1));
        // Machines differ in their routes and rules, so each sends its own packets.
        let gateway = gateway.into_iter().chain([(Nodes::address(node), GATEWAY.1)]).collect();
        let systemd =
            || placed_at(&format!("systemd {name}"), NodeId(SYSTEMD + node), Box::new(Systemd::new(kubelet, runtime)));
        // The kubelet starts it with its pod.
        let proxy = Process::of("kube-proxy", Box::new(proxy::Proxy::new(proxied)));
        let proxy = proxy.map(|process| {
            let own = ["127.0.0.1".to_owned(), Nodes::address(node)];
            let ports = own.iter().flat_map(|host| [(host.clone(), 10_249), (host.clone(), 10_256)]);
            // The metrics are only available on the node itself. Other nodes do not register their ports, because there
            // can be thousands of them.
            let is_open = |(host, port): &(String, u16)| match node {
                0 => *port == 10_256 || host == "127.0.0.1",
                _ => is_plain && host != "127.0.0.1",
            };
            let listens = ports.filter(is_open).collect();
            let placed = placed_at(&format!("kube-proxy {name}"), NodeId(PROXY + node), Box::new(process));
            Placed { starts: false, listens, ..placed }
        });
        // The disks of other nodes are created on first use.
        let mut files = match (is_control_plane, layout.set_up) {
            (true, true) => files::of_control_plane(layout.named(), node, layout.revision),
            (_, false) if node == 0 => files::of(layout.named(), node, false, layout.revision),
            _ => Vec::new(),
        };
        // A machine compares its files after each write once it has an id, so that comes last.
        files.sort_by_key(|(path, _)| path.ends_with("/etc/machine-id"));
        let placed = [
            Placed { listens: gateway, ..kernel },
            Placed { starts: false, files, listens, ..service },
            Placed { starts: false, ..containerd },
        ];
        placed.into_iter().chain((!is_plain).then(systemd)).chain(proxy).chain(scheduler).collect()
    }

    /// The components in the static pods of a control plane node.
    fn processes(&self, node: u32) -> Vec<kubelet::Program> {
        let known = [
            ("kube-apiserver", API_SERVER),
            ("kube-controller-manager", CONTROLLER_MANAGER),
            ("kube-scheduler", SCHEDULER),
        ];
        let program = |(name, process): (&str, u32)| kubelet::Program {
            name: name.into(),
            process: NodeId(process + node),
            is_static: true,
            host: None,
        };
        // The data directory of etcd is on the learner's machine, so etcd needs the machine's host.
        let etcd = self.etcd.get(node as usize);
        let etcd = etcd.map(|process| kubelet::Program {
            name: "etcd".into(),
            process: *process,
            is_static: true,
            host: Some(HOST),
        });
        known.map(program).into_iter().chain(etcd).collect()
    }
}
