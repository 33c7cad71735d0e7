//! The etcd member that a kubelet runs in the static pod of a control plane.

use crate::World;
use crate::cluster::listeners::addresses;
use crate::cluster::listens;
use etcd_api::flags::{Settings, Side};
use kube_runtime::connection::{LOOPBACK, Listener, Port, Service};
use kube_runtime::{Invocation, etcd_ports};
use machine_api::{WAL_FILE, wal_dir};
use sim::NodeId;
use std::sync::Arc;

const OUTSIDE_OF_VOLUMES: &str = "This cluster is from an earlier release of Kubarium, so its etcd still reads --data-dir from \
    the node. A real etcd would start without data, because no volume of the pod contains that path; mount it with a hostPath volume.";

impl World {
    /// Starts the member of a node, or attaches the kubelet to it if it has run since the world began.
    pub(crate) fn start_etcd_pod(&mut self, node: &str, kubelet: NodeId, invocation: &Arc<Invocation>) {
        // The kubelet has checked the settings.
        let (Some(process), Ok(settings)) = (self.cluster.node(node), etcd_ports::settings(invocation)) else { return };
        let is_running = self.cluster.is_running(process);
        let configured = if is_running { Ok(()) } else { self.configure_member(node, invocation, &settings) };

        self.members.etcd_pods.insert(process, invocation.clone());
        self.publish_etcd(process, invocation, &settings);
        self.cluster.pipe(process, kubelet, &invocation.arguments, &settings);

        match configured {
            Ok(()) => self.start(node),
            Err(reason) => self.cluster.refuse_start(process, &reason),
        }
    }

    /// Gives a member that is about to start its directories and its configuration.
    #[inline(never)] // It stays out of the first download.
    fn configure_member(&mut self, node: &str, invocation: &Invocation, settings: &Settings) -> Result<(), String> {
        // The ledger has seen the command line.
        let is_on_command_line = |name: &str| invocation.arguments.iter().any(|word| word.contains(name));
        let notices = [settings.values.notice(&is_on_command_line), settings.values.release().notice()];
        self.give_notices(notices.into_iter().flatten().collect());

        let data = self.directory_on_node(node, invocation, &settings.data_dir);
        let wal =
            settings.wal_dir().map_or_else(|| wal_dir(&data), |dir| self.directory_on_node(node, invocation, dir));
        self.remove_unwritten_log(node);
        let has_log = self.machine.read(&format!("{wal}/{WAL_FILE}")).is_some();

        let Some(member) = self.cluster.find_mut(node) else { return Ok(()) };
        let process = member.node;
        member.data_dir = data;
        member.wal_dir = wal;
        if member.clients.is_empty() {
            member.clients = listens(&member.host, process, member.client_port);
        }

        let members = settings.members(has_log)?;
        if !has_log {
            settings.check_bootstrap(&members)?;
        }

        if let Some(server) = self.cluster.server_mut(process) {
            let mut config = settings.config(members, server.config().clone());
            config.hosts = hosts(invocation);
            server.set_config(config);
        }
        self.cluster.share_addresses();
        Ok(())
    }

    /// The path under which the world finds a directory of the container.
    fn directory_on_node(&mut self, node: &str, invocation: &Invocation, directory: &str) -> String {
        let directory = directory.trim_end_matches('/');
        let unmounted = self.on_node(node, directory);

        let path = match invocation.on_node(directory) {
            Some(path) => {
                let path = self.on_node(node, &path);
                self.members.unmounted_data.retain(|stored| *stored != path);
                return path;
            }
            None if self.members.unmounted_data.contains(&unmounted) => {
                self.machine.notice(OUTSIDE_OF_VOLUMES.to_owned());
                return unmounted;
            }
            // It is in the container's own files, and each container starts with those of the image.
            None => format!("/run/containerd/etcd-{}/{}", self.now(), directory.trim_start_matches('/')),
        };
        self.on_node(node, &path)
    }

    /// Makes the ports of such a member known to its clients and its peers.
    pub(crate) fn publish_etcd(&mut self, process: NodeId, invocation: &Invocation, settings: &Settings) {
        let machine = invocation.machine.address.clone();
        let name = self.cluster.name_of(process).to_owned();
        let (Ok(ports), Some(member)) = (etcd_ports::open(invocation, settings), self.cluster.find_mut(&name)) else {
            return;
        };
        // A member that `kubeadm reset` has removed has no ports.
        if member.clients.is_empty() {
            return;
        }

        let tls = |ports: &[Port]| ports.iter().find_map(|port| port.tls.clone());
        member.clients = ports.clients.iter().rev().flat_map(|port| addresses(&machine, port)).collect();
        member.clients.dedup();
        member.local_ports.clear();
        member.tls = tls(&ports.clients);

        // Only the first node has a loopback interface that others can see.
        let sockets = |ports: &[Port]| -> Vec<_> {
            let visible = ports.iter().filter(|port| machine_api::is_own(&machine) || port.accepts(&machine));
            visible.flat_map(|port| addresses(&machine, port)).collect()
        };
        member.metrics = sockets(&ports.metrics);

        let peers = sockets(&ports.peers);
        let peer_tls = tls(&ports.peers);
        if member.peers != peers || member.peer_tls != peer_tls {
            member.peers = peers;
            member.peer_tls = peer_tls;
            self.cluster.share_addresses();
        }

        self.cluster.share(process, Listener { machine, service: Service::Etcd, ports: ports.clients });
        self.refresh_network();
    }

    /// etcd reads its certificates and their keys for every handshake, but its CAs only once.
    pub(crate) fn reload_etcd(&mut self, node: &str, files: &[(String, Vec<u8>)]) -> Option<()> {
        let process = self.cluster.find(node)?.node;
        let invocation = Arc::make_mut(self.members.etcd_pods.get_mut(&process)?);
        let settings = etcd_ports::settings(invocation).ok()?;

        let paths = [Side::Clients, Side::Peers].into_iter().flat_map(|side| settings.identity(side));
        for path in paths.filter(|path| !path.is_empty()) {
            let outside = invocation.on_node(&path)?;
            let (_, content) = files.iter().find(|(known, _)| *known == outside)?;
            invocation.files.insert(path, content.as_slice().into());
        }

        let invocation = self.members.etcd_pods.get(&process)?.clone();
        self.publish_etcd(process, &invocation, &settings);
        Some(())
    }
}

/// The addresses of the names on a member's node. On all nodes but the first, loopback stands for the node itself.
fn hosts(invocation: &Invocation) -> Vec<(String, String)> {
    let machine = &invocation.machine;
    let mut hosts = machine.names();
    hosts.retain(|(_, address)| address.contains('.'));

    if !machine_api::is_own(&machine.address) {
        hosts.extend(["localhost", LOOPBACK].map(|name| (name.to_owned(), LOOPBACK.to_owned())));
        for (_, address) in hosts.iter_mut().filter(|(_, address)| address.starts_with("127.")) {
            address.clone_from(&machine.address);
        }
    }
    hosts
}
