//! Tools for administering machines and inspecting their networks. They read the machine's
//! files and the node's services.

pub(crate) mod accounts;
pub(crate) mod apparmor;
pub(crate) mod archive;
mod catalog;
pub(crate) mod conntrack;
pub(crate) mod df;
pub(crate) mod edit_yaml;
pub(crate) mod envsubst;
pub(crate) mod git;
pub(crate) mod hosts;
pub(crate) mod ip;
pub(crate) mod kernel;
pub(crate) mod lookup;
pub(crate) mod lsof;
mod mounts;
mod node_packages;
pub(crate) mod nsenter;
pub(crate) mod packages;
pub(crate) mod ping;
pub(crate) mod processes;
pub(crate) mod resources;
pub(crate) mod sockets;
pub(crate) mod ssh_copy_id;
pub(crate) mod swap;
pub(crate) mod trust;
pub(crate) mod users;
pub(crate) mod wget;
pub(crate) mod yq;

use shell::Process;

/// `cri-dockerd`. The kubelets use containerd, so it never receives a request.
pub(crate) async fn cri_dockerd(process: Process) -> i32 {
    if process.args.iter().any(|word| word == "--version") {
        process.print(format!("cri-dockerd {}\n", program::installed::own(&process).unwrap_or_default())).await;
        return 0;
    }
    process.notice("Kubarium's cri-dockerd only starts: it has no socket and no unit cri-docker.socket, and a kubelet that you point at it fails; keep containerd.");
    process.eprint("cri-dockerd: successfully notified init daemon\n");
    process.sleep(u64::MAX / 2).await;
    0
}

/// The content of a file; empty if it does not exist.
fn text(process: &Process, path: &str) -> String {
    process.fs().read(path).map_or_else(|_| String::new(), |content| String::from_utf8_lossy(&content).into_owned())
}

/// Writes a file, and creates its folders. Prints an error if that fails.
fn write(process: &Process, path: &str, content: &str) -> bool {
    let files = process.fs();
    let written = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.write(path, content));
    if let Err(why) = &written {
        process.eprint(format!("{}: {path}: {why}\n", process.args[0]));
    }
    written.is_ok()
}

/// The name of this machine.
fn hostname(process: &Process) -> String {
    let name = text(process, "/etc/hostname");
    if name.trim().is_empty() { "localhost".to_owned() } else { name.trim().to_owned() }
}

#[cfg(test)]
mod tests;

/// Gives the notice for a package that cannot be installed.
fn missing_package(process: &Process, name: &str) {
    if matches!(name, "haproxy" | "keepalived") {
        return process.notice(format!(
            "Kubarium has no package {name}, so you cannot set up a load balancer; give clients the address of one server instead."
        ));
    }
    if matches!(name, "etcd" | "etcd-server") {
        return process.notice(format!(
            "Kubarium has no package {name}; download the archive of a release from github.com/etcd-io/etcd, as the note \"How etcd works\" does."
        ));
    }
    process.notice(format!(
        "Kubarium has no package {name}, even if the distribution has one; the note \"What is simulated\" lists the programs."
    ));
}
