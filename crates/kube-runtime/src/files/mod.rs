//! The files on the disks of nodes.

use kube_api::kubeadm::MANIFESTS;
use kube_api::{RELEASE, minor_release};
use protocol::Nodes;

pub use kube_api::kubeadm::authority;

/// The manifests of a node's static pods by file name.
pub fn manifests(nodes: Nodes, node: u32) -> [(&'static str, String); 4] {
    let (first, address, name) = (Nodes::address(0), Nodes::address(node), nodes.name(node));
    MANIFESTS.map(|(file, text)| {
        let text = text
            .replace("RELEASE", RELEASE)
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
pub fn of_control_plane(nodes: Nodes, node: u32) -> Vec<(String, String)> {
    let machine = if node == 0 { String::new() } else { format!("{}:", nodes.name(node)) };
    let manifests = manifests(nodes, node).map(|(file, text)| (format!("/etc/kubernetes/manifests/{file}"), text));
    let all = manifests.into_iter().chain(of(nodes, node, true));
    all.map(|(path, text)| (format!("{machine}{path}"), text)).collect()
}

/// The files of the operating system, its packages and, if the node `is_set_up`, kubeadm.
pub fn of(nodes: Nodes, node: u32, is_set_up: bool) -> Vec<(String, String)> {
    let (name, address) = (nodes.name(node), Nodes::address(node));
    let every = |line: &dyn Fn(u32) -> String| (0..nodes.count()).map(line).collect::<String>();
    let hosts = every(&|index| format!("{}\t{}\n", Nodes::address(index), nodes.name(index)));
    let interface = mac_address(&address);
    let own = [
        ("/etc/hosts", format!("127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n{hosts}")),
        ("/etc/machine-id", machine_id(&name) + "\n"),
        ("/sys/class/net/eth0/address", interface + "\n"),
    ];
    // Parses a list of files, each preceded by a line with its path.
    let listed = |text: &str| {
        let files = text.split("\n==> ").filter_map(|file| {
            let (path, content) = file.trim_start_matches("==> ").split_once('\n')?;
            Some((path.to_owned(), format!("{}\n", content.trim_end())))
        });
        files.collect::<Vec<_>>()
    };
    let own = own.into_iter().map(|(path, text)| (path.to_owned(), text));
    let of_kubeadm = if is_set_up { listed(include_str!("of-kubeadm.txt")) } else { Vec::new() };
    let network = format!("10.{}.{}", (244 * 256 + node) / 256 % 256, node % 256);
    let of_kubeadm = of_kubeadm.into_iter().map(|(path, text)| (path, text.replace("POD_NETWORK", &network)));
    let of_packages = include_str!("of-packages.txt").replace("MINOR_RELEASE", minor_release());
    own.chain(listed(&of_packages)).chain(of_kubeadm).collect()
}

/// The content of `/etc/machine-id`.
pub fn machine_id(name: &str) -> String {
    use sha2::Digest;
    let mut id = format!("{:x}", sha2::Sha256::digest(name.as_bytes()));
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
        let [(_, etcd), (_, server), ..] = manifests(Nodes::HIGHLY_AVAILABLE, node);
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
