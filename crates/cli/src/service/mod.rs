//! Programs that supervise others: `systemctl` with its journal, and the kubelet with static pods. A supervised program
//! is a process without a terminal. Its state is stored in files under `/run` and `/var/log`, as far as the tools
//! display it.

mod crictl;
mod ctr;
mod dmesg;
mod executor;
mod journalctl;
mod kubelet;
mod node;
mod systemctl;
mod unit;

use std::rc::Rc;

use shell::{LocalBoxFuture, Os, Process};

use crate::apart::{Apart, Service};
use crate::host::Host;
use node::Node;

/// The programs.
#[derive(Clone, Copy)]
pub enum Tool {
    Systemctl,
    Journalctl,
    Dmesg,
    Executor,
    Kubelet,
    Crictl,
    Ctr,
    Containerd,
    Reboot,
}

impl Tool {
    /// Runs the program, and returns its exit code.
    pub(crate) fn run(self, mut process: Process, node: Option<Rc<dyn Host>>) -> LocalBoxFuture<'static, i32> {
        match self {
            Self::Systemctl => Box::pin(systemctl::run(process, Node(node))),
            Self::Journalctl => Box::pin(journalctl::run(process, Node(node))),
            Self::Dmesg => Box::pin(dmesg::run(process, Node(node))),
            Self::Executor => Box::pin(executor::run(process)),
            Self::Kubelet => Box::pin(kubelet::run(process)),
            Self::Crictl => Box::pin(crictl::run(process, Node(node))),
            Self::Ctr => Box::pin(ctr::run(process, Node(node))),
            Self::Containerd => Box::pin(ctr::daemon(process)),
            Self::Reboot => {
                process.args = ["systemctl", "reboot"].map(str::to_owned).to_vec();
                Box::pin(systemctl::run(process, Node(node)))
            }
        }
    }
}

/// Installs the programs on a machine. `node` provides the services of a Kubernetes node, if the machine is one.
///
/// # Errors
/// If the disk is full.
pub fn install(os: &Os, apart: Apart, node: Option<Rc<dyn Host>>) -> Result<(), shell::FsError> {
    let programs = [
        ("systemctl", "/usr/bin/systemctl", Tool::Systemctl),
        ("journalctl", "/usr/bin/journalctl", Tool::Journalctl),
        ("systemd-executor", executor::PATH, Tool::Executor),
        ("kubelet", "/usr/bin/kubelet", Tool::Kubelet),
    ];
    let of_node = [
        ("crictl", "/usr/bin/crictl", Tool::Crictl),
        ("ctr", "/usr/bin/ctr", Tool::Ctr),
        ("containerd", "/usr/bin/containerd", Tool::Containerd),
        ("dmesg", "/usr/bin/dmesg", Tool::Dmesg),
        ("reboot", "/usr/sbin/reboot", Tool::Reboot),
    ];
    for (name, path, tool) in programs.into_iter().chain(of_node.into_iter().filter(|_| node.is_some())) {
        os.register(name, Rc::new(Service { apart, tool, node: node.clone() }));
        os.files().write_executable(path, &Os::executable_image(name))?;
    }
    Ok(())
}
