//! Supervised processes: the kubelet runs the components of a control plane from their manifests, and systemd keeps the
//! kubelets running. To take such a process down, its supervisor has to be stopped or told first.
//!
//! A world without Kubernetes has no supervisors, and a killed process stays down.

use crate::World;
use kube_runtime::Msg;
use machine_api::MANIFESTS;
use machine_api::node::UnitVerb;
use protocol::Nodes;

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
pub(crate) type Files = [(String, Vec<u8>)];

impl World {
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
}
