//! Supervised processes: the kubelet runs the components of a control plane from their manifests, and systemd keeps the
//! kubelets running. To take such a process down, its supervisor has to be stopped or told first.
//!
//! A world without Kubernetes has no supervisors, and a killed process stays down.

use crate::World;
use kube_runtime::Msg;
use kube_runtime::host::HostMsg;
use machine_api::node::UnitVerb;
use machine_api::{Event, MANIFESTS, MachineRequest, firewall};
use protocol::Nodes;
use sim::NodeId;

/// The directory for manifests that are disabled.
pub(crate) const PARKED: &str = "/etc/kubernetes";

/// Where a button moves a manifest, seen from the kubelet's folder.
#[derive(Clone, Copy)]
enum Move {
    Out,
    Back,
}
const KUBELET: &str = "kubelet controlplane";

/// Files of a machine: path and content.
type Files = [(String, Vec<u8>)];

/// Supervises the nodes of a Kubernetes cluster. Worlds without one do not refer to this module, so the wasm module for
/// etcd alone is linked without it.
#[derive(Clone, Copy)]
pub(crate) struct Supervision {
    /// Carries out a program's request to a node.
    pub execute_order: fn(&mut World, MachineRequest),
    /// Carries out a kubelet's request to its machine.
    pub execute_request: fn(&mut World, NodeId, &Msg),
    /// Gives the notices for an object that a program has stored.
    pub review: fn(&mut World, &machine_api::Arrival),
    /// Gives the notice for a program's change under `/registry`.
    pub review_registry: fn(&mut World, &machine_api::Message),
    /// Encodes the objects in a response of etcd.
    pub encode: fn(&mut machine_api::Arrival, &crate::WorldSetup),
    /// Makes the ports of a process known that has started.
    pub publish_ports: fn(&mut World, NodeId),
    /// Why `admin.conf` gets no connection.
    pub connection_error: fn(&World) -> Option<String>,
    /// Passes on the output of a component that you have started.
    pub forward_output: fn(&mut World, u64, &mut crate::hosted::Link) -> bool,
    /// Handles a button of such a component.
    pub press_by_hand: fn(&mut World, &str, protocol::Fault) -> bool,
    /// Switches a worker on or off.
    pub switch: fn(&mut World, &str, protocol::Fault),
    /// Answers "Why?".
    pub investigate: crate::inquest::Opener,
    /// See [`why::Scene::ways`] and [`why::Scene::failed_calls`].
    pub ways: fn(&World, u64) -> Vec<why::Way>,
    pub failed_calls: fn(&World, u64) -> Vec<why::FailedCall>,
    /// Finds the fault of an object, and that of a line's request, for a tip.
    pub explain_object: fn(&dyn why::Scene, &protocol::Subject) -> Option<why::Finding>,
    pub explain_request: fn(&dyn why::Scene, &machine_api::tips::TypedLine) -> Option<why::Finding>,
    /// What the repair of an incident has opened or removed.
    pub side_effects: fn(&dyn why::Scene) -> Vec<protocol::SideEffect>,
    /// Notes the manifests of a node after a button has moved one.
    note_manifests: fn(&mut World, &str, &Files),
    /// Starts or ends the traffic to a Service, by namespace and name.
    pub send_traffic: fn(&mut World, &str, &str, Option<u64>),
    pub visiting: crate::kubernetes::Visiting,
}

impl Supervision {
    pub const NODES: Self = Self {
        send_traffic: crate::kubernetes::send_traffic,
        visiting: crate::kubernetes::Visiting::SERVICES,
        execute_order: World::execute_on_node,
        execute_request: World::execute_request,
        switch: World::switch,
        forward_output: World::forward_output,
        press_by_hand: World::press_by_hand,
        review: World::review_write,
        review_registry: World::review_registry,
        encode: crate::deferred::encode,
        connection_error: World::admin_error,
        publish_ports: World::publish_ports,
        investigate: crate::inquest::open,
        ways: crate::kubernetes::ways,
        failed_calls: crate::kubernetes::failed_calls,
        explain_object: why::of_object,
        explain_request: why::of_line,
        side_effects: why::side_effects,
        note_manifests: |world, node, files| world.note_manifests(None, node, files),
    };
}

impl World {
    /// The path of a node's file on the learner's machine.
    pub(crate) fn on_node(&self, node: &str, path: &str) -> String {
        if node == self.cluster.setup().nodes.name(0) { path.to_owned() } else { format!("{node}:{path}") }
    }

    fn execute_on_node(&mut self, request: MachineRequest) {
        match request {
            MachineRequest::Ask { program, node, request } => {
                let answer = self.answer(&node, request);
                self.machine.notify(program, Event::Answer(answer));
            }
            MachineRequest::Manifests { node, folder, files } => {
                files
                    .iter()
                    .for_each(|(_, text)| self.give_notices(ledger::of_manifest(&String::from_utf8_lossy(text))));
                if folder == MANIFESTS {
                    self.note_manifests(Some(self.now()), &node, &files);
                }
                self.manifests_changed(&node, &folder, files);
            }
            MachineRequest::Disk { node, files } => {
                self.note_disk(&node, &files);
                self.disk_changed(&node, &files);
            }
            MachineRequest::Start { program, node, start } => self.start_by_hand(program, &node, start),
            MachineRequest::Kubelet { node, runs } => self.control_kubelet(&node, runs),
            MachineRequest::Launch { .. }
            | MachineRequest::Terminate { .. }
            | MachineRequest::Pause { .. }
            | MachineRequest::Abandon { .. }
            | MachineRequest::Exited { .. }
            | MachineRequest::Route { .. } => {}
        }
    }

    /// Ends a process and prevents its restart.
    pub(crate) fn stop_process(&mut self, name: &str) {
        self.systemctl(name, UnitVerb::Stop);
        self.move_manifest(name, Move::Out);
        self.kill(name);
    }

    /// Allows a stopped process to run again.
    pub(crate) fn allow_start(&mut self, name: &str) {
        if self.systemctl(name, UnitVerb::Start) {
            return;
        }
        self.move_manifest(name, Move::Back);
        self.start(name);
    }

    /// Sends a command to systemd on a process's node, if the process is a service there. Returns whether it is.
    pub(crate) fn systemctl(&mut self, name: &str, verb: UnitVerb) -> bool {
        let host = ["kubelet ", "container runtime "].iter().find_map(|unit| name.strip_prefix(unit));
        let systemd = host.and_then(|host| self.cluster.node(&format!("systemd {host}")));
        let (Some(systemd), Some(process)) = (systemd, self.cluster.node(name)) else { return false };
        self.cluster.send_to(systemd, Msg::Unit { process, verb });
        true
    }

    /// The node and file name of the manifest from which a process runs, if it has one. An etcd member has the name of
    /// its node. With several control plane nodes, the names of the other processes contain the node, too.
    fn manifest_of(&self, name: &str) -> Option<(String, String)> {
        self.cluster.node(KUBELET).filter(|_| !self.cluster.setup().nodes.is_plain())?;
        if let Some(member) = self.cluster.find(name) {
            return member.container.is_none().then(|| (name.to_owned(), "etcd.yaml".to_owned()));
        }
        let (program, node) = name.split_once(' ').unwrap_or((name, Nodes::FIRST));
        let is_program = program.starts_with("kube-") && program != "kube-proxy";
        is_program.then(|| (node.to_owned(), format!("{program}.yaml")))
    }

    /// Moves the manifest of a process, unless it was already moved.
    fn move_manifest(&mut self, name: &str, direction: Move) {
        let Some((node, file)) = self.manifest_of(name) else { return };
        let folder = match self.cluster.answer(&format!("kubelet {node}"), &machine_api::node::Request::ManifestFolder)
        {
            Some(machine_api::node::Response::Folder(folder)) => folder,
            _ => MANIFESTS.to_owned(),
        };
        let (from, to) = match direction {
            Move::Out => (folder.as_str(), PARKED),
            Move::Back => (PARKED, folder.as_str()),
        };
        let (from, to) = (self.on_node(&node, &format!("{from}/{file}")), self.on_node(&node, &format!("{to}/{file}")));
        if self.move_file(&from, &to) {
            let files = self.manifests(&node, &folder);
            if let Some(supervision) = self.supervision.filter(|_| folder == MANIFESTS) {
                (supervision.note_manifests)(self, &node, &files);
            }
            self.manifests_changed(&node, &folder, files);
        }
    }

    /// Returns whether the file existed and was moved.
    pub(crate) fn move_file(&mut self, from: &str, to: &str) -> bool {
        let is_copied = self.machine.read(from).is_some_and(|content| self.machine.write(to, &content));
        if is_copied {
            self.machine.remove(from);
        }
        is_copied
    }

    /// The names and contents of the files in a node's directory of manifests.
    pub(crate) fn manifests(&self, node: &str, folder: &str) -> Vec<(String, Vec<u8>)> {
        let folder = self.on_node(node, folder);
        let read = |name: String| Some((name.clone(), self.machine.read(&format!("{folder}/{name}"))?));
        self.machine.list(&folder).into_iter().filter_map(|entry| read(entry.name)).collect()
    }

    /// Handles a change in a node's directory of manifests.
    pub(crate) fn manifests_changed(&mut self, node: &str, folder: &str, files: Vec<(String, Vec<u8>)>) {
        let Some(kubelet) = self.cluster.node(&format!("kubelet {node}")) else { return };
        // The kubelet ignores manifests whose name begins with a dot.
        let files: Vec<_> = files.into_iter().filter(|(name, _)| !name.starts_with('.')).collect();
        if let Some(component) = self.cluster.component_mut(kubelet) {
            component.on_disk(folder, &files);
        }
        self.cluster.send_to(kubelet, Msg::Manifests);
    }

    /// Handles a change in the files that determine how a node's kubelet starts. The kubelet reads them at its next
    /// start. The API server watches its certificate at all times (`dynamiccertificates`).
    fn disk_changed(&mut self, node: &str, files: &[(String, Vec<u8>)]) {
        self.reload_etcd(node, files);
        self.reload_files(node, files);
        self.review_files(node, files);
        let Some(kubelet) = self.cluster.node(&format!("kubelet {node}")) else { return };

        for process in [Some(kubelet), self.cluster.node(&format!("container runtime {node}"))].into_iter().flatten() {
            if let Some(component) = self.cluster.component_mut(process) {
                component.on_disk("/", files);
            }
        }
    }

    /// Passes the files of a node to its API server, its routes to its kernel, and its firewall to all that enforce it.
    fn reload_files(&mut self, node: &str, files: &[(String, Vec<u8>)]) {
        let nodes = self.cluster.setup().nodes;
        let Some(index) = nodes.index(node) else { return };
        self.set_firewall(index, files);

        let (kernel, server) =
            (self.cluster.node(&format!("machine {node}")), self.cluster.node(&nodes.process("kube-apiserver", node)));
        let enforcers = [kernel.as_slice(), &self.cluster.api_servers].concat();
        let mut pass = |processes: &[NodeId], folder: &str, files: &Files| {
            for process in processes {
                self.cluster.component_mut(*process).into_iter().for_each(|component| component.on_disk(folder, files));
            }
        };
        for (processes, path) in
            [(&enforcers[..], firewall::PATH), (kernel.as_slice(), machine_api::by_hand::ADDED_NETWORK)]
        {
            let content = files.iter().find(|(known, _)| known == path).map(|(_, content)| content.clone());
            pass(processes, path, &[(Nodes::address(index), content.unwrap_or_default())]);
        }
        pass(server.as_slice(), "/", files);
        server.into_iter().for_each(|server| self.publish_ports(server));
    }

    /// Restarts a node's kubelet, whose configuration a program has written, or stops it with everything it runs.
    fn control_kubelet(&mut self, node: &str, runs: bool) {
        let name = format!("kubelet {node}");
        let Some(kubelet) = self.cluster.node(&name) else { return };
        self.cluster.run_until(self.now());
        match runs {
            true => self.allow_start(&name),
            false => {
                self.stop_process(&name);
                self.end_control_plane(node);
                if let Some(host) = self.cluster.node(&format!("machine {node}")) {
                    self.cluster.send_to(host, Msg::from(HostMsg::RemovePods));
                }
                if let Some(component) = self.cluster.component_mut(kubelet) {
                    component.wipe();
                    component.on_disk("/", &[]);
                }
            }
        }
        self.refresh_network();
    }

    /// Reboots a node's machine. After the boot, its systemd starts its services.
    pub(crate) fn reboot(&mut self, node: &str) {
        self.cluster.run_until(self.now());
        for service in crate::power::SERVICES {
            self.kill(&format!("{service} {node}"));
        }
        self.end_control_plane(node);
        if let Some(kubelet) = self.cluster.node(&format!("kubelet {node}"))
            && let Some(component) = self.cluster.component_mut(kubelet)
        {
            component.on_disk(kube_node::kubelet::BOOT_ID, &[]);
        }
        for part in ["machine", "systemd"] {
            self.kill(&format!("{part} {node}"));
            self.start(&format!("{part} {node}"));
        }
        self.refresh_network();
    }

    /// Removes the containers of a control plane node, like `kubeadm reset`.
    fn end_control_plane(&mut self, node: &str) {
        let nodes = self.cluster.setup().nodes;
        let programs = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        programs.iter().for_each(|program| self.kill(&nodes.process(program, node)));
        if self.cluster.find(node).is_some() {
            self.kill(node);
            self.cluster.close_ports(node);
        }
    }

    /// Writes a file on a node, or removes it without `content`.
    fn write_for_kubelet(&mut self, kubelet: NodeId, node: &str, path: &str, content: Option<&str>) {
        let Some(content) = content else { return self.machine.remove(&self.on_node(node, path)) };
        self.machine.write(&self.on_node(node, path), content.as_bytes());

        // The machine does not report this change, and may have just reported its files without it.
        if let Some(component) = self.cluster.component_mut(kubelet) {
            component.on_disk(kube_node::kubelet::INSTALLED_FILES, &[(path.to_owned(), content.into())]);
        }
    }

    /// Carries out a kubelet's request to its machine: etcd's data is in the machine's file system.
    fn execute_request(&mut self, kubelet: NodeId, ordered: &Msg) {
        if let Msg::Append { path, text } = ordered {
            let name = self.cluster.name_of(kubelet);
            let node = name.split_once(' ').map_or(Nodes::FIRST, |(_, node)| node).to_owned();
            let path = self.on_node(&node, path);
            return self.machine.append(&path, text.as_bytes());
        }
        let node = self.cluster.name_of(kubelet).strip_prefix("kubelet ").unwrap_or_default().to_owned();
        self.cluster.run_until(self.now());
        match ordered {
            Msg::Write { path, content } => return self.write_for_kubelet(kubelet, &node, path, content.as_deref()),
            Msg::Listening => return self.publish_ports(kubelet),
            Msg::Exec { invocation } => {
                self.start_etcd_pod(&node, kubelet, invocation);
                self.cluster.send_to(kubelet, Msg::Launched);
            }
            _ => self.kill(&node),
        }
        self.refresh_network();
    }
}
