//! Sets up new machines: files, programs, and the logged-in user.

use crate::{Code, hosting::Hosting, net::Net, node::Node};
use cmd_kubeadm::{identity, pki};
use machine_api::{HOME, Setup};
use program::transport::Transport;
use program::{Environment, Machines};
use shell::{Files, Os, Session, Vfs};
use std::rc::Rc;

/// The size of the machine's disk, in bytes. Files are in the page's memory.
const DISK: u64 = 256 << 20;
/// The folder of kubeadm for etcd's certificates.
const PKI: &str = "/etc/kubernetes/pki/etcd";
/// The name of the learner's machine as a node.
const NAME: &str = "controlplane";
const ADDRESS: &str = "172.18.0.10";
/// The socket of containerd.
const SOCKET: &str = "/run/containerd/containerd.sock";
/// The administrator's kubeconfig from kubeadm.
const ADMIN: &str = "/etc/kubernetes/admin.conf";
/// The kubeconfig of the node's kubelet.
const KUBELET: &str = "/etc/kubernetes/kubelet.conf";
/// The folder of kubeadm for static pod manifests.
const MANIFESTS: &str = "/etc/kubernetes/manifests";
/// The usual data directory of etcd.
const ETCD_DATA: &str = "/var/lib/etcd";
/// etcd's manifest from kubeadm.
const ETCD_MANIFEST: &str = include_str!("etcd.yaml");

/// The tools that you have to download on a plain machine, and those that only work in kubeadm's layout.
const DOWNLOADED: [&str; 8] = ["containerd", "crictl", "ctr", "etcdctl", "etcdutl", "helm", "kubectl", "kubelet"];
const FOR_KUBEADM: [&str; 3] = ["kind", "kubeadm", "minikube"];

/// Creates a machine with the files for this setup, connected to `net`.
pub(crate) fn build(setup: &Setup, code: Code, net: &Net, hosting: &Hosting) -> Os {
    let os = Os::with_code(Vfs::new(DISK), setup.seed, code.shell);
    os.set_epoch(setup.epoch.cast_signed());
    let files = os.files();
    crate::system::lay_out(&files, setup.kubernetes, setup.revision);
    for directory in [HOME, "/mnt", "/opt", "/srv", "/tmp", "/etc/systemd/system"] {
        // A new file system has enough space for a few folders.
        let _ = files.mkdir_all(directory);
    }
    if !setup.nodes.is_plain() {
        let _ = files.mkdir_all(ETCD_DATA);
    }
    let _ = files.write("/etc/hostname", host_name(setup) + "\n");
    if !setup.neighbors.is_empty() {
        add_neighbors(&files, setup);
    }
    if setup.tls && !setup.bare {
        let _ = files.mkdir_all(PKI);
        for (path, content) in pki::of_node(NAME, ADDRESS, &setup.nodes.endpoint(), false, setup.revision) {
            if path.starts_with(PKI) {
                let _ = files.write(&path, content);
            }
        }
    }
    if setup.kubelet {
        for directory in [MANIFESTS, ETCD_DATA] {
            let _ = files.mkdir_all(directory);
        }
        let tag = setup.revision.etcd_tag(machine_api::release::KUBEADM_ETCD_TAG);
        let _ = files.write(&format!("{MANIFESTS}/etcd.yaml"), ETCD_MANIFEST.replace("ETCD_TAG", tag));
    }
    if setup.kubernetes {
        add_packages(&files, setup);
    }
    if setup.kubernetes && !setup.bare {
        set_up(&files, setup, NAME, ADDRESS);
    }
    if setup.bare && !setup.nodes.is_plain() {
        let _ = files.write(&format!("{HOME}/kube-flannel.yml"), internet::FLANNEL);
    }
    install_own_programs(&os, code, net, hosting, setup);
    os
}

/// Removes etcd's data directory from a machine that starts without etcd. It still counts among the initial files,
/// because it is part of the digest in stored disks, and a replay that changes the digest is not used.
pub(crate) fn remove_unused_data_dir(files: &Files, setup: &Setup) {
    if !setup.etcd && !setup.kubelet {
        // A plain machine never had it.
        let _ = files.remove_all(ETCD_DATA);
    }
}

/// The host name of the learner's machine.
pub(crate) fn host_name(setup: &Setup) -> String {
    if setup.kubernetes { setup.nodes.name(0) } else { "kubarium".to_owned() }
}

/// Makes the learner's machine and its neighbors known to one of them, which can then have units of its own.
pub(crate) fn add_neighbors(files: &Files, setup: &Setup) {
    let neighbors: String = setup.neighbors.iter().map(|(name, address)| format!("{address}\t{name}\n")).collect();
    // A new file system has enough space for both.
    let _ = files.write("/etc/hosts", format!("127.0.0.1\tlocalhost\n{ADDRESS}\t{}\n{neighbors}", host_name(setup)));
    let _ = files.mkdir_all("/etc/systemd/system");
}

/// Installs the file of the server `etcd`.
pub(crate) fn add_etcd(files: &Files) {
    let _ = files.mkdir_all("/usr/bin");
    let _ = files.write_executable("/usr/bin/etcd", &Os::executable_image("etcd"));
}

/// Writes the files that kubeadm has created on a node, and those that the administrator has copied.
pub(crate) fn set_up(files: &Files, setup: &Setup, name: &str, address: &str) {
    let is_worker = setup.nodes.index(name) >= Some(setup.nodes.control_planes.into());
    let _ = files.mkdir_all("/root/.kube");
    for (path, mut content) in pki::of_node(name, address, &setup.nodes.endpoint(), is_worker, setup.revision) {
        // Only the first node has the emergency account.
        if path == "/etc/kubernetes/super-admin.conf" && name != NAME {
            continue;
        }
        if path == KUBELET {
            identity::store(files, name, &content, setup.epoch.cast_signed());
            content = identity::referring(&content);
        }
        let _ = files.mkdir_all(shell::path::parent(&path));
        if path == ADMIN {
            let _ = files.write("/root/.kube/config", content.clone());
        }
        let _ = files.write(&path, content);
        if path.ends_with(".key") || path.ends_with(".conf") {
            let _ = files.with(|files| files.chmod(&path, 0o600));
        }
    }
}

/// Installs the programs of the learner's machine. A fork has to install them again, for its own network.
pub(crate) fn install_own_programs(os: &Os, code: Code, net: &Net, hosting: &Hosting, setup: &Setup) {
    let node =
        Node { name: hosting.node().into(), address: ADDRESS.into(), can_control: true, hosting: hosting.clone() };
    let net = if setup.kubernetes { net.with_kernel(hosting) } else { net.clone() };
    install_programs(os, code, Rc::new(net), &node, setup);
    // Otherwise, its file comes from an archive.
    if setup.etcd {
        add_etcd(&os.files());
    }
}

/// Installs the tools of a machine, which connect to the cluster through `transport`.
pub(crate) fn install_programs(os: &Os, code: Code, transport: Rc<dyn Transport>, node: &Node, setup: &Setup) {
    let environment = Environment {
        transport,
        release: program::Release::new(&setup.version),
        runs_moved_commands: setup.kubernetes && !setup.names_release,
        revision: setup.revision,
        node: setup.kubernetes.then(|| Rc::new(node.clone()) as Rc<dyn program::Node>),
        host: Some(Rc::new(node.hosting.clone())),
    };
    os.set_address(&node.address);

    let is_plain = setup.nodes.is_plain();
    let has_etcdutl = program::Release::new(&setup.version).has(program::Feature::Etcdutl)
        || setup.revision.keeps(protocol::Quirk::EarlyEtcdutl);
    let needs_download = |name: &str| is_plain && DOWNLOADED.contains(&name) || name == "etcdutl" && !has_etcdutl;
    for (name, listing, program) in code.programs(environment) {
        let has_it = match listing.machines {
            Machines::All => true,
            Machines::Nodes => setup.kubernetes,
            Machines::Learners => node.address == ADDRESS || is_plain || !setup.kubernetes,
            Machines::None => false,
        };
        if !has_it || is_plain && FOR_KUBEADM.contains(&name) {
            continue;
        }
        os.register(name, program);
        if let Some(directory) = listing.directory.filter(|_| !needs_download(name)) {
            // The disk of a new machine has enough space for its programs, and a fork replaces the existing ones.
            let _ = os.files().write_executable(&format!("{directory}/{name}"), &Os::executable_image(name));
        }
    }
    crate::system::reach_processes(os, &node.hosting);
    if setup.kubernetes {
        crate::logs::follow(os, &node.hosting);
        crate::system::follow(os, &node.hosting);
    }
}

/// Adds the files from a node's packages: Debian's, and unless it is a plain machine, those of Kubernetes and containerd.
pub(crate) fn add_packages(files: &Files, setup: &Setup) {
    for directory in [
        "/etc/modprobe.d",
        "/etc/modules-load.d",
        "/etc/sysctl.d",
        "/etc/systemd/system",
        "/run",
        "/usr/share/keyrings",
        "/var/lib",
    ] {
        let _ = files.mkdir_all(directory);
    }
    for directory in ["apt.conf.d", "keyrings", "preferences.d", "sources.list.d", "trusted.gpg.d"] {
        let _ = files.mkdir_all(&format!("/etc/apt/{directory}"));
    }
    let _ = files.with(|files| files.symlink("/run", "/var/run"));
    if setup.nodes.is_plain() {
        return;
    }
    let _ = files.mkdir_all(MANIFESTS);
    let _ = files.mkdir_all("/etc/cni/net.d");
    // Node agents mount these.
    for folder in [
        "kubelet/device-plugins",
        "kubelet/plugins",
        "kubelet/plugins_registry",
        "kubelet/pods",
        "containerd/io.containerd.content.v1.content",
    ] {
        let _ = files.mkdir_all(&format!("/var/lib/{folder}"));
    }
    for plugin in container_api::NETWORK_PLUGINS {
        let _ = files
            .write_executable(&format!("{}/{plugin}", container_api::PLUGIN_FOLDER), &Os::executable_image(plugin));
    }

    let _ = files.mkdir_all(shell::path::parent(SOCKET)).map(|()| files.with(|vfs| vfs.add_socket(SOCKET)));
}

/// Like [`login_session`], with the variables of a setup.
pub(crate) fn session_with(variables: &[(String, String)]) -> Session {
    let mut session = login_session();
    variables.iter().for_each(|(name, value)| session.set(name, value));
    session
}

/// The session of a new terminal.
pub(crate) fn login_session() -> Session {
    Session::new(HOME)
}
