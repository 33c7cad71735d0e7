//! The files on the disks of nodes.

use crate::network_plugins::BRIDGE_FILTER;
use kube_api::kubeadm::{MANIFESTS, pki};
use kube_api::{RELEASE, minor_release};
use net::Bytes;
use protocol::{Nodes, Revision};
use sorted::SortedMap;

pub use kube_api::kubeadm::authority;

/// The manifests of a node's static pods by file name.
pub fn manifests(nodes: Nodes, node: u32, revision: Revision) -> [(&'static str, String); 4] {
    let (first, address, name) = (Nodes::address(0), Nodes::address(node), nodes.name(node));
    MANIFESTS.map(|(file, text)| {
        let text = text
            .replace("RELEASE", RELEASE)
            .replace("ETCD_TAG", revision.etcd_tag(machine_api::release::KUBEADM_ETCD_TAG))
            .replace(&first, &address)
            .replace("--name=controlplane", &format!("--name={name}"));
        let cluster = format!("--initial-cluster=controlplane=https://{address}:2380");
        (file, text.replace(&cluster, &initial_cluster(nodes, node)))
    })
}

/// The flags with which an etcd member joins the cluster at its first start: the first member is the whole cluster, and
/// each further one knows its predecessors (`cmd/kubeadm/app/phases/etcd/local.go`).
fn initial_cluster(nodes: Nodes, node: u32) -> String {
    let member = |index: u32| format!("{}=https://{}:2380", nodes.name(index), Nodes::address(index));
    let members: Vec<String> = (0..=node).map(member).collect();
    let joins = if node > 0 { "\n    - --initial-cluster-state=existing" } else { "" };
    format!("--initial-cluster={}{joins}", members.join(","))
}

/// The name of the cluster's CA in kubeadm.
pub const AUTHORITY: &str = "kubernetes";

/// All files of a control plane node with their contents. Paths on nodes other than the learner's machine begin with
/// the node's name, as in `scp`.
pub fn of_control_plane(nodes: Nodes, node: u32, revision: Revision) -> Vec<(String, String)> {
    let machine = if node == 0 { String::new() } else { format!("{}:", nodes.name(node)) };
    let manifests =
        manifests(nodes, node, revision).map(|(file, text)| (format!("/etc/kubernetes/manifests/{file}"), text));
    let all = manifests.into_iter().chain(of(nodes, node, true, revision));
    all.map(|(path, text)| (format!("{machine}{path}"), text)).collect()
}

/// The files of the operating system, its packages and, if the node `is_set_up`, kubeadm.
pub fn of(nodes: Nodes, node: u32, is_set_up: bool, revision: Revision) -> Vec<(String, String)> {
    let (name, address) = (nodes.name(node), Nodes::address(node));
    let every = |line: &dyn Fn(u32) -> String| (0..nodes.count()).map(line).collect::<String>();
    let hosts = every(&|index| format!("{}\t{}\n", Nodes::address(index), nodes.name(index)));
    let hosts = if nodes.is_plain() { format!("127.0.1.1\t{name}\n{hosts}") } else { hosts };
    let interface = mac_address(&address);
    let own = [
        ("/etc/hosts", format!("127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n{hosts}")),
        ("/etc/machine-id", machine_id(&name) + "\n"),
        ("/sys/class/net/eth0/address", interface + "\n"),
    ];

    let own = own.into_iter().map(|(path, text)| (path.to_owned(), text));
    let of_kubeadm = if is_set_up { of_kubeadm(node, revision) } else { Vec::new() };
    let of_packages = if nodes.is_plain() { Vec::new() } else { of_packages() };
    own.chain(listed(include_str!("of-debian.txt"))).chain(of_packages).chain(of_kubeadm).collect()
}

/// The files from the packages of Kubernetes and containerd, whose units systemd has loaded.
fn of_packages() -> Vec<(String, String)> {
    let files = listed(&include_str!("of-packages.txt").replace("MINOR_RELEASE", minor_release()));
    let loaded = |(path, text): &(String, String)| {
        let (name, _) = path.strip_prefix("/lib/systemd/system/")?.split_once('.')?;
        Some((format!("{}/{name}.service{path}", machine_api::LOADED_UNITS), text.clone()))
    };
    let loaded: Vec<_> = files.iter().filter_map(loaded).collect();
    files.into_iter().chain(loaded).collect()
}

/// Parses a list of files, each preceded by a line with its path.
fn listed(text: &str) -> Vec<(String, String)> {
    let files = text.split("\n==> ").filter_map(|file| {
        let (path, content) = file.trim_start_matches("==> ").split_once('\n')?;
        Some((path.to_owned(), format!("{}\n", content.trim_end())))
    });
    files.collect()
}

fn of_kubeadm(node: u32, revision: Revision) -> Vec<(String, String)> {
    let network = format!("10.{}.{}", (244 * 256 + node) / 256 % 256, node % 256);
    let text = include_str!("of-kubeadm.txt").replace("POD_NETWORK", &network);
    listed(&text.replace("NODE_FLAGS", revision.kubelet_flags()))
}

/// The files that components read on the nodes of a new world. The machine of a node is only created when you use it,
/// and reports its files from then on.
pub struct Disks {
    nodes: Nodes,
    is_set_up: bool,
    revision: Revision,
    /// The files that are the same on all nodes.
    shared: SortedMap<String, Bytes>,
}

impl Disks {
    /// The disks of these nodes, with kubeadm's files if the cluster `is_set_up`.
    pub fn new(nodes: Nodes, is_set_up: bool, revision: Revision) -> Self {
        let read = ["/etc/hosts", "/etc/resolv.conf", "/etc/default/", "/lib/systemd/system/kubelet", BRIDGE_FILTER];
        let texts = of(nodes, 0, false, revision)
            .into_iter()
            .filter(|(path, _)| read.iter().any(|start| path.starts_with(start)));
        let plugins = container_api::NETWORK_PLUGINS.map(|name| format!("{}/{name}", container_api::PLUGIN_FOLDER));
        let programs = plugins.into_iter().chain(["/usr/bin/kubelet".to_owned()]).map(|path| (path, String::new()));
        Self {
            nodes,
            is_set_up,
            revision,
            shared: texts.chain(programs).map(|(path, text)| (path, text.into())).collect(),
        }
    }

    /// The files of a node by path.
    pub fn of(&self, node: u32) -> SortedMap<String, Bytes> {
        let (nodes, mut files) = (self.nodes, self.shared.clone());
        if self.is_set_up {
            let is_worker = node >= u32::from(nodes.control_planes);
            let credentials =
                pki::of_node(&nodes.name(node), &Nodes::address(node), &nodes.endpoint(), is_worker, self.revision);
            for (path, text) in credentials.into_iter().chain(of_kubeadm(node, self.revision)) {
                files.insert(path, text.into());
            }
        }
        files
    }
}

/// The content of `/etc/machine-id`.
pub fn machine_id(name: &str) -> String {
    use sha2::Digest;
    let mut id = base16ct::lower::encode_string(&sha2::Sha256::digest(name.as_bytes()));
    id.truncate(32);
    id
}

/// The MAC address that Docker derives from an IP address.
fn mac_address(address: &str) -> String {
    let parts = address.split('.').map(|part| format!(":{:02x}", part.parse::<u8>().unwrap_or(0)));
    format!("02:42{}", parts.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(node: u32, expected: &[&str]) {
        let [(_, etcd), (_, server), ..] = manifests(Nodes::HIGHLY_AVAILABLE, node, Revision::CURRENT);
        for flag in expected {
            assert!(etcd.contains(flag) || server.contains(flag), "{flag} is not in\n{etcd}{server}");
        }
    }

    #[test]
    fn each_control_plane_node_has_its_own_static_pod_manifests() {
        let first = "--initial-cluster=controlplane=https://172.18.0.10:2380\n";
        let image = format!("image: registry.k8s.io/kube-apiserver:{RELEASE}\n");
        check(0, &["--name=controlplane\n", first, "--advertise-address=172.18.0.10", &image]);
        let joined = "--initial-cluster=controlplane=https://172.18.0.10:2380,controlplane2=https://172.18.0.11:2380\n";
        check(
            1,
            &["--name=controlplane2\n", joined, "--initial-cluster-state=existing", "--advertise-address=172.18.0.11"],
        );
    }
}
