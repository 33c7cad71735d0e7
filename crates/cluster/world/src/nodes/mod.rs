//! What happens on the nodes of a Kubernetes cluster: the requests of programs and kubelets to their machines.

mod by_hand;
mod etcd_pod;
pub mod node_requests;
mod ports;
mod power;

use crate::World;
use crate::processes::supervised::Files;
use kube_runtime::Msg;
use kube_runtime::host::HostMsg;
use machine_api::{Event, MANIFESTS, MachineRequest, firewall};
use protocol::Nodes;
use sim::NodeId;

impl World {
    pub(crate) fn execute_on_node(&mut self, request: MachineRequest) {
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
        for service in power::SERVICES {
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
    pub(crate) fn execute_request(&mut self, kubelet: NodeId, ordered: &Msg) {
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
            Msg::StoreCertificates { client } => {
                return self.machine.store_kubelet_certificates(&node, client.as_deref());
            }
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
