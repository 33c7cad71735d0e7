//! Tools for administering machines and inspecting their networks. They are in a separate part, and read the machine's
//! files and the node's services.

mod accounts;
mod apparmor;
mod archive;
mod git;
mod hosts;
mod ip;
mod kernel;
mod lookup;
mod packages;
mod ping;
mod processes;
mod resources;
mod sockets;
mod wget;
mod yq;

use std::rc::Rc;

use shell::{LocalBoxFuture, Process};

use crate::apart::Environment;

/// The names under which they are installed.
pub const NAMES: [&str; 55] = [
    "aa-status",
    "apparmor_parser",
    "apt",
    "apt-cache",
    "apt-get",
    "apt-mark",
    "arp",
    "df",
    "dig",
    "dpkg",
    "du",
    "free",
    "getent",
    "git",
    "gpg",
    "groupadd",
    "groupdel",
    "host",
    "hostnamectl",
    "ifconfig",
    "install",
    "ip",
    "iptables",
    "iptables-save",
    "lsb_release",
    "lsblk",
    "lsmod",
    "modprobe",
    "mount",
    "nc",
    "ncat",
    "netstat",
    "nproc",
    "nslookup",
    "passwd",
    "ping",
    "ps",
    "route",
    "service",
    "ss",
    "su",
    "sudo",
    "swapoff",
    "swapon",
    "sysctl",
    "telnet",
    "top",
    "uptime",
    "useradd",
    "userdel",
    "usermod",
    "w",
    "wget",
    "who",
    "yq",
];

/// A tool that never waits: it prints its output and ends.
type AtOnce = fn(&Process) -> i32;

/// Runs the tool that was called.
pub(crate) fn run(process: Process, found: Rc<Environment>) -> LocalBoxFuture<'static, i32> {
    let name = shell::path::file_name(process.args.first().map_or("", String::as_str)).to_owned();
    let at_once: AtOnce = match name.as_str() {
        "apt" | "apt-get" | "apt-cache" | "apt-mark" | "dpkg" => packages::run,
        "apk" => packages::apk,
        "aa-status" => apparmor::status,
        "df" => resources::df,
        "du" => resources::du,
        "free" => resources::free,
        "groupadd" | "groupdel" | "useradd" | "userdel" | "usermod" | "passwd" => accounts::change,
        "hostnamectl" => hosts::hostnamectl,
        "lsb_release" => hosts::lsb_release,
        "install" => accounts::install,
        "lsblk" | "mount" | "nproc" | "swapoff" | "swapon" => resources::disks,
        "lsmod" | "modprobe" => kernel::modules,
        "sysctl" => kernel::sysctl,
        "uptime" | "w" | "who" => resources::uptime,
        _ => return Box::pin(async move { waiting(&name, process, &found).await }),
    };
    Box::pin(async move {
        let code = at_once(&process);
        process.stdout.flush().await;
        code
    })
}

/// Runs a tool that waits for other processes.
async fn waiting(name: &str, process: Process, found: &Rc<Environment>) -> i32 {
    match name {
        "dig" | "getent" | "host" | "nslookup" => lookup::run(&process, found).await,
        "apparmor_parser" => apparmor::parser(&process).await,
        "git" => git::run(&process).await,
        "gpg" => packages::gpg(&process).await,
        "arp" | "ifconfig" | "route" => ip::old::run(&process, found).await,
        "ip" => ip::run(&process, found).await,
        "iptables" | "iptables-save" => ip::firewall::run(&process, found).await,
        "nc" | "ncat" | "telnet" => sockets::nc(&process, found).await,
        "netstat" | "ss" => sockets::run(&process, found).await,
        "ping" => ping::run(&process, found).await,
        "ps" => processes::ps(&process, found).await,
        "service" => processes::service(&process).await,
        "su" | "sudo" => accounts::run_as(process).await,
        "top" => resources::top(&process).await,
        "wget" => wget::run(&process).await,
        "yq" => yq::run(&process).await,
        "cri-dockerd" if !process.args.iter().any(|word| word == "--version") => {
            // The kubelets use containerd, so this never receives a request.
            process.eprint("cri-dockerd: successfully notified init daemon\n");
            process.sleep(u64::MAX / 2).await;
            0
        }
        name if COMPONENTS.contains(&name) => component(&process),
        _ => 127,
    }
}

/// Control plane components and `cri-dockerd`, which are not installed on any machine but can be downloaded.
pub const COMPONENTS: [&str; 5] =
    ["cri-dockerd", "kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler"];

/// Prints the version of such a program, which otherwise only runs as a pod.
fn component(process: &Process) -> i32 {
    if process.args.iter().any(|word| word == "--version") {
        process.stdout.put(format!("Kubernetes {}\n", crate::kubeadm::VERSION));
        return 0;
    }
    let name = shell::path::file_name(&process.args[0]);
    process.eprint(format!("{name}: run it as a static pod: put its manifest into /etc/kubernetes/manifests\n"));
    1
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
