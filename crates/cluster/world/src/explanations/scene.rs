//! Connects the rules of "Why?" to the world: shows them the scene.

use crate::World;
use crate::cluster::{MIRROR, registry, view};
use etcd::store::Store;
use kube_api::kubeadm::kubeconfig::ADMIN;
use kube_runtime::Invocation;
use kube_runtime::connection::Network;
use kube_runtime::kubeconfig::Kubeconfig;
use machine_api::node::{Request, Response};
use machine_api::tips::{FailedLine, TypedLine};
use protocol::{CommandView, Nodes, Subject};
use why::{Finding, Journal, Member, Process, Scene};

impl World {
    /// The fault of an object, or the first one in the cluster for the default subject. `None` if there is none, or if
    /// it ends by itself. It runs no experiment.
    pub fn explain_object(&self, subject: &Subject) -> Option<Finding> {
        match self.supervision {
            Some(supervision) => (supervision.explain_object)(self, subject),
            None => why::of_members(self, subject),
        }
    }

    /// Like [`World::explain_object`], for a request of this line that has failed or hangs.
    pub fn explain_request(&self, line: &TypedLine) -> Option<Finding> {
        why::of_etcdctl(self, line).or_else(|| (self.supervision?.explain_request)(self, line))
    }

    /// See [`Scene::connection_error`].
    pub(crate) fn admin_error(&self) -> Option<String> {
        let server = self.cluster.node("kube-apiserver")?;
        let (listener, mut network, mut client) =
            (self.cluster.listener(server)?, Network::default(), Invocation::default());
        (client.machine.address, client.machine.hosts) =
            (listener.machine.clone(), self.machine.read("/etc/hosts")?.into());
        client.files.insert(ADMIN.into(), self.machine.read(ADMIN)?.into());
        network.add(server, &listener.into());
        let target = Kubeconfig::load(&client, ADMIN).ok()?.target;
        Some(
            network
                .connect(
                    kube_runtime::Clock { epoch: self.cluster.epoch() }.seconds(self.cluster.sim.now()),
                    &client.machine,
                    &target,
                )
                .err()?
                .to_string(),
        )
    }
}

impl Scene for World {
    fn now(&self) -> u64 {
        World::now(self)
    }

    fn epoch(&self) -> u64 {
        self.cluster.epoch()
    }

    fn nodes(&self) -> Option<Nodes> {
        self.supervision.map(|_| self.cluster.setup().nodes)
    }

    fn store(&self) -> Option<&Store> {
        registry::store(&self.cluster)
    }

    fn etcd(&self) -> Option<etcd::server::Inside<'_>> {
        let members = self.cluster.members().iter().filter(|member| member.name != MIRROR);
        let all = members.filter_map(|member| self.cluster.server(member.node)?.inside());
        all.max_by_key(|inside| (inside.auth.revision(), inside.store.revision()))
    }

    fn server_asked_by(&self, line: &TypedLine) -> Option<&etcd::server::Server> {
        self.cluster.server(self.etcd_calls().asked_by(line.command)?)
    }

    fn members(&self) -> Vec<Member> {
        let members = self.cluster.members().iter().filter(|member| member.name != MIRROR);
        let member = |member: &crate::cluster::Member| Member {
            name: member.name.clone(),
            view: view::server_view(&self.cluster, member),
            client_url: self.cluster.url(&member.host, member.client_port),
            peer_port: member.peer_port,
            unused_peer_url: self.cluster.unused_peer_url(member).cloned(),
            data_dir: member.data_dir.clone(),
            initial_cluster: self
                .cluster
                .server(member.node)
                .map_or_else(Vec::new, |it| it.config().initial_cluster.clone()),
            node: self.cluster.setup().nodes.name(self.cluster.machine_of(member)),
            quota: self.cluster.server(member.node).map_or(0, |server| server.config().quota()),
            requires_login: self
                .cluster
                .server(member.node)
                .and_then(|it| it.inside())
                .is_some_and(|it| it.auth.is_enabled()),
        };
        members.map(member).collect()
    }

    fn cut_links(&self) -> Vec<why::CutLink> {
        self.cluster.cut_links()
    }

    fn refused_peers(&self, member: &str) -> Vec<why::Refusal> {
        self.cluster.find(member).map_or_else(Vec::new, |member| self.cluster.refused_peers(member.node))
    }

    fn hash_of_keys(&self, member: &str) -> Option<u32> {
        let server = self.cluster.server(self.cluster.find(member)?.node)?;
        Some(server.inside()?.store.hash_kv(0).ok()?.hash)
    }

    fn restore_chains(&self) -> Vec<protocol::restore::RestoreChain> {
        World::restore_chains(self)
    }

    fn last_failure(&self) -> Option<FailedLine> {
        self.machine.last_failure()
    }

    fn lines_after(&self, id: u64) -> Vec<TypedLine> {
        self.typed_lines(id)
    }

    fn process(&self, name: &str) -> Option<Process> {
        let node = self.cluster.node(name)?;
        let (_, condition) = self.cluster.conditions().find(|(of, _)| *of == node)?;
        Some(Process {
            power: view::power(&self.cluster, node),
            cut_outgoing: condition.cut_outgoing,
            cut_incoming: condition.cut_incoming,
            slow_disk: condition.slow_disk,
            stopped_clock: condition.stopped_clock,
        })
    }

    fn ask(&self, node: &str, request: &Request) -> Option<Response> {
        if matches!(request, Request::Sockets) {
            return Some(Response::Sockets(self.sockets(node)));
        }
        let components = ["systemd", "kubelet", "machine", "container runtime"];
        components.iter().find_map(|name| self.cluster.answer(&format!("{name} {node}"), request))
    }

    fn units(&self) -> Vec<(String, machine_api::by_hand::OwnUnit)> {
        self.programs
            .units()
            .iter()
            .filter(|(node, unit)| self.machine.read(&self.on_node(node, &unit.path)).is_some())
            .cloned()
            .collect()
    }

    fn own_log(&self, process: &str) -> Option<Vec<String>> {
        let process = self.cluster.node(process).filter(|process| self.cluster.by_hand.contains(process))?;
        Some(self.cluster.component_summary(process)?.log)
    }

    fn connection_error(&self) -> Option<String> {
        (self.supervision?.connection_error)(self)
    }

    fn commands(&self) -> Vec<CommandView> {
        World::commands(self)
    }

    fn ways(&self, since: u64) -> Vec<why::Way> {
        self.supervision.map_or_else(Vec::new, |supervision| (supervision.ways)(self, since))
    }

    fn failed_calls(&self, since: u64) -> Vec<why::FailedCall> {
        self.supervision.map_or_else(Vec::new, |supervision| (supervision.failed_calls)(self, since))
    }

    fn file(&self, node: &str, path: &str) -> Option<Vec<u8>> {
        self.machine.read(&self.on_node(node, path))
    }

    fn has_files(&self, node: &str, directory: &str) -> bool {
        !self.machine.list(&self.on_node(node, directory)).is_empty()
    }

    fn journal(&self) -> &Journal {
        &self.records.journal
    }
}
