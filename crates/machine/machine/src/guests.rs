//! The other nodes of a cluster. Each is a machine with its own files and programs, which you reach from the learner's
//! machine with `ssh`. A machine is created on first use, so unused workers cost nothing.

use crate::{Code, hosting::Hosting, net::Net, node::Node, provision, ssh};
use machine_api::{HOME, Setup};
use net::Response;
use program::transport::{
    BindError, Binding, Call, CallError, CallStream, Endpoint, Forward, LocalBoxFuture, Port, Transport,
};
use program::web::Web;
use protocol::Nodes;
use shell::{Files, Os, Vfs};
use std::cell::{Cell, OnceCell};
use std::rc::{Rc, Weak};

/// The size of a node's disk in bytes.
const DISK: u64 = 64 << 20;

/// All machines of a cluster, including the learner's.
#[derive(Clone)]
pub(crate) struct Guests(Rc<Cluster>);

/// A weak reference to the machines for the programs that run on them, which avoids a reference cycle.
#[derive(Clone)]
pub(crate) struct MachinesHandle {
    cluster: Weak<Cluster>,
    /// The address for which `localhost` stands.
    own: String,
}

struct Cluster {
    setup: Setup,
    code: Code,
    net: Net,
    /// The learner's machine, which is the first node.
    first: Os,
    is_first_off: Cell<bool>,
    others: Vec<Guest>,
}

/// One of the other nodes.
struct Guest {
    node: Node,
    os: OnceCell<Os>,
    /// Whether the operating system's initial files have been created.
    has_disk: Cell<bool>,
    /// The files with which its machine was created.
    initial_files: OnceCell<Vfs>,
}

impl Guests {
    /// The nodes other than the learner's machine, or its neighbors.
    pub fn of(setup: &Setup, code: Code, net: &Net, hosting: &Hosting, first: &Os) -> Self {
        let count = if setup.kubernetes { setup.nodes.count() } else { 1 };
        let nodes = (1..count).map(|number| (setup.nodes.name(number), Nodes::address(number)));
        let guest = |((name, address), number): ((String, String), u32)| {
            let can_control = number < u32::from(setup.nodes.control_planes);
            let hosting = hosting.at(&name, &address);
            let node = Node { name, address, can_control, hosting };
            Guest { node, os: OnceCell::new(), has_disk: Cell::new(false), initial_files: OnceCell::new() }
        };
        Self::build(setup, code, net, first, nodes.chain(setup.neighbors.clone()).zip(1..).map(guest).collect())
    }

    fn build(setup: &Setup, code: Code, net: &Net, first: &Os, others: Vec<Guest>) -> Self {
        let (setup, net, first) = (setup.clone(), net.clone(), first.clone());
        let guests = Self(Rc::new(Cluster { setup, code, net, first, is_first_off: Cell::new(false), others }));
        if guests.0.setup.kubernetes || !guests.0.others.is_empty() {
            ssh::install(&guests.0.first, &guests.reach(), guests.0.code.containers);
        }
        guests
    }

    /// A copy in the current state for a fork of the learner's machine, without running programs.
    pub fn fork(&self, net: &Net, hosting: &Hosting, first: &Os) -> Self {
        let Cluster { setup, code, others, .. } = &*self.0;
        let guest = |guest: &Guest| {
            let node = Node { hosting: hosting.at(&guest.node.name, &guest.node.address), ..guest.node.clone() };
            let os = guest.os.get().map(Os::fork_idle).map_or_else(OnceCell::new, OnceCell::from);
            Guest { node, os, has_disk: guest.has_disk.clone(), initial_files: OnceCell::new() }
        };
        let fork = Self::build(setup, *code, net, first, others.iter().map(guest).collect());
        for guest in &fork.0.others {
            guest.os.get().into_iter().for_each(|os| fork.install(guest, os));
        }
        fork
    }

    /// Whether the learner's machine has no power.
    pub fn is_first_off(&self) -> bool {
        self.0.is_first_off.get()
    }

    pub fn set_first_off(&self, is_off: bool) {
        self.0.is_first_off.set(is_off);
    }

    pub fn reach(&self) -> MachinesHandle {
        MachinesHandle { cluster: Rc::downgrade(&self.0), own: Nodes::address(0) }
    }

    fn install(&self, guest: &Guest, os: &Os) {
        let Cluster { setup, code, net, .. } = &*self.0;
        os.set_notices(net.notices());
        crate::data_dirs::follow(os, &guest.node.hosting, net.notices());
        let net = net.at(&guest.node.address);
        let net = if setup.kubernetes { net.with_kernel(&guest.node.hosting) } else { net };
        let transport = Rc::new(FromNode { net, address: guest.node.address.clone() });
        provision::install_programs(os, *code, transport, &guest.node, setup);
        ssh::install(os, &MachinesHandle { own: guest.node.address.clone(), ..self.reach() }, self.0.code.containers);
    }

    /// The machine of a node, which is created on first use.
    fn machine<'a>(&self, guest: &'a Guest) -> &'a Os {
        guest.os.get_or_init(|| {
            let Cluster { setup, code, first, others, .. } = &*self.0;
            let (Node { name, address, .. }, seed) = (&guest.node, setup.seed);
            let number = 1 + others.iter().take_while(|other| other.node.name != *name).count() as u64;
            let os = Os::with_code(Vfs::new(DISK), seed.wrapping_add(number), code.shell);
            os.set_epoch(setup.epoch.cast_signed());
            let files = os.files();
            crate::system::lay_out(&files, true, setup.revision);
            for directory in [HOME, "/mnt", "/opt", "/srv", "/tmp"] {
                // A new file system has enough space for these directories.
                let _ = files.mkdir_all(directory);
            }
            let _ = files.write("/etc/hostname", format!("{name}\n"));
            if setup.kubernetes {
                provision::add_packages(&files, setup);
            } else {
                provision::add_neighbors(&files, setup);
                provision::add_etcd(&files);
            }
            if setup.kubernetes && !setup.bare {
                provision::set_up(&files, setup, name, address);
            }
            self.install(guest, &os);
            guest.initial_files.get_or_init(|| files.snapshot());
            // Sets its clock to the time of the other machines.
            os.run(first.now(), 0);
            os
        })
    }

    /// The machines that have been used, with the names of their nodes.
    pub fn nodes(&self) -> impl Iterator<Item = (&str, &Os)> {
        self.0.others.iter().filter_map(|guest| Some((guest.node.name.as_str(), guest.os.get()?)))
    }

    /// The machine of a node, except for the learner's.
    pub fn os(&self, name: &str) -> Option<Os> {
        let guest = self.0.others.iter().find(|guest| guest.node.name == name)?;
        Some(self.machine(guest).clone())
    }

    /// The files with which the machine of such a node was created.
    pub fn initial_files(&self, name: &str) -> Option<&Vfs> {
        self.0.others.iter().find(|guest| guest.node.name == name)?.initial_files.get()
    }

    /// Keeps the first login to a restored machine from bringing back files that were removed.
    pub fn keep_disk(&self, name: &str) {
        if let Some(guest) = self.0.others.iter().find(|guest| guest.node.name == name) {
            guest.has_disk.set(self.machine(guest).files().exists("/etc/machine-id"));
        }
    }

    /// The files of such a node.
    pub fn files(&self, name: &str) -> Option<Files> {
        self.os(name).map(|os| os.files())
    }
}

impl MachinesHandle {
    /// Finds a machine by host name or address.
    pub async fn find(&self, host: &str) -> Option<Os> {
        let guests = Guests(self.cluster.upgrade()?);
        let cluster = &*guests.0;
        let host = if matches!(host, "localhost" | "127.0.0.1") { &self.own } else { host };
        if host == provision::host_name(&cluster.setup) || host == Nodes::address(0) {
            return Some(cluster.first.clone());
        }
        let is_it = |guest: &&Guest| guest.node.name == host || guest.node.address == host;
        let guest = cluster.others.iter().find(is_it)?;
        let os = guests.machine(guest).clone();
        if !guest.has_disk.replace(true) {
            let services = guest.node.hosting.services();
            drop(guests);
            lay_out(&os.files(), services.disk().await.unwrap_or_default());
        }
        Some(os)
    }

    /// Whether a host is a node without power.
    pub async fn is_off(&self, host: &str) -> bool {
        let is_first = |cluster: &Rc<Cluster>| host == cluster.setup.nodes.name(0) || host == Nodes::address(0);
        if let Some(cluster) = self.cluster.upgrade().filter(is_first) {
            return cluster.is_first_off.get();
        }

        let services = self.cluster.upgrade().and_then(|cluster| {
            let guest = cluster.others.iter().find(|guest| guest.node.name == host || guest.node.address == host)?;
            Some(guest.node.hosting.services())
        });
        let Some(services) = services else { return false };
        services.processes().await.is_none()
    }
}

/// Writes the initial files of a disk, except for those that exist already.
fn lay_out(files: &Files, initial: Vec<(String, String)>) {
    for (path, content) in initial.into_iter().filter(|(path, _)| !files.exists(path)) {
        let _ = files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.write(&path, content));
    }
}

/// The ports of the kubelet and of kube-proxy. The node's host knows whether they are open.
const DAEMON_PORTS: std::ops::RangeInclusive<u16> = 10_248..=10_256;

/// The network from another node's view, where `localhost` is not the learner's machine.
struct FromNode {
    net: Net,
    address: String,
}

impl FromNode {
    /// Whether an endpoint is on this node, and belongs to a process in the world.
    fn is_own(&self, to: &Endpoint) -> bool {
        let is_local = crate::net::is_loopback(to) || matches!(to.host.as_str(), "0.0.0.0" | "::" | "::1");
        is_local && !self.net.has_socket(to) && self.net.forwarded(to).is_none()
    }

    fn resolve(&self, to: &Endpoint) -> Endpoint {
        if self.is_own(to) { self.net.at_own_address(to) } else { to.clone() }
    }
}

impl Transport for FromNode {
    fn connect(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        if self.is_own(to) && DAEMON_PORTS.contains(&to.port) && !self.net.listens(&self.address, to.port) {
            return self.dial(command, to);
        }
        // Another node would forward the packet to the gateway. Node ports answer on every node.
        if self.is_own(to) && !self.net.listens(&self.address, to.port) && !self.net.is_beyond(to) {
            let net = self.net.clone();
            let to = to.clone();
            return Box::pin(async move {
                if net.is_open_on_node(&to).await {
                    return Ok(());
                }
                net.record_failure(command, &to, &CallError::Refused);
                Err(CallError::Refused)
            });
        }
        Transport::connect(&self.net.toward(to), command, &self.resolve(to))
    }

    fn connect_grpc(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<Endpoint, CallError>> {
        if !self.is_own(to) || self.net.listens(&self.address, to.port) {
            return self.net.toward(to).connect_grpc(command, &self.resolve(to));
        }

        // A closed port refuses the connection without a packet.
        let connected = self.connect(command, to);
        let in_pod = self.net.connect_grpc(command, &self.resolve(to));
        Box::pin(async move {
            connected.await?;
            in_pod.await
        })
    }

    fn dial(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        self.net.toward(to).dial(command, &self.resolve(to))
    }

    fn talk(&self, command: u64, to: &Endpoint, text: String) -> LocalBoxFuture<'static, Result<String, CallError>> {
        self.net.toward(to).talk(command, &self.resolve(to), text)
    }

    fn key_pair(&self, certificate: &[u8], key: &[u8]) -> Result<(), String> {
        self.net.key_pair(certificate, key)
    }

    fn web(&self) -> Option<Web> {
        self.net.web()
    }

    fn downloads(&self) -> Option<program::downloads::Downloads> {
        self.net.downloads()
    }

    fn listen(&self, binding: Binding) -> Result<Box<dyn Port>, BindError> {
        self.net.listen(binding)
    }

    fn forward(&self, port: u16, forward: Forward) -> Option<Box<dyn std::any::Any>> {
        let to = forward.to.iter().map(|end| self.resolve(end)).collect();
        self.net.forward(port, Forward { to, ..forward })
    }

    fn sockets(&self) -> Vec<machine_api::node::Socket> {
        self.net.sockets()
    }

    fn call(&self, call: Call) -> LocalBoxFuture<'static, Result<Response, CallError>> {
        let to = self.resolve(&call.to);
        self.net.call(Call { to, ..call })
    }

    fn stream(&self, call: Call) -> Box<dyn CallStream> {
        let to = self.resolve(&call.to);
        self.net.stream(Call { to, ..call })
    }
}
