//! The learner's machine: shell, files, programs and terminals.
//!
//! It implements [`machine_api::Machine`] for the world. Programs reach the cluster only with messages, see [`net`].

#![forbid(unsafe_code)]

mod containers;
mod guests;
mod hosting;
mod local;
mod logs;
mod net;
mod node;
mod podman;
mod provision;
mod ssh;
mod terminal;
mod tls;
mod watch;

use containers::ContainerCode;
pub use local::{maker, maker_with};

/// The code that a machine needs only once you type a command. It is in the same module, or in separate modules that
/// are fetched on first use.
#[derive(Clone, Copy)]
pub struct Parts {
    /// The shell's language and tools, which every command needs.
    pub shell: shell::Code,
    /// `etcdctl`, the most common program.
    pub etcdctl: cli::Own,
    /// Tools that work on members' files, and other less common programs.
    pub programs: cli::Apart,
    /// `kubectl`, for worlds with Kubernetes.
    pub kubectl: cli::Own,
    /// The less common commands of `kubectl`.
    pub rare_commands: cli::RareCommands,
    /// `kubeadm`, in the same module as `rare_commands`.
    pub kubeadm: cli::Own,
    /// The programs in containers.
    pub containers: ContainerCode,
    /// Tools to manage machines and inspect their networks.
    pub system: cli::Own,
    /// `openssl`, in the same module as `kubeadm`.
    pub openssl: cli::Own,
    /// The simulated web servers outside of the cluster, with their files.
    pub web: cli::web::Web,
    /// `helm` and `kustomize`, in the same module as the web servers.
    pub helm: cli::Own,
}

impl Parts {
    /// All code in the same module.
    pub const HERE: Self = Self {
        shell: shell::Code::HERE,
        etcdctl: cli::Own::ETCDCTL,
        programs: cli::Apart::HERE,
        kubectl: cli::Own::KUBECTL,
        rare_commands: cli::RareCommands::HERE,
        kubeadm: cli::Own::KUBEADM,
        containers: ContainerCode::HERE,
        system: cli::Own::SYSTEM,
        openssl: cli::Own::OPENSSL,
        web: cli::web::Web::HERE,
        helm: cli::Own::HELM,
    };
}

/// The types of the parts.
pub mod parts {
    pub use crate::containers::ContainerCode;
    pub use cli::web::Web;
    pub use cli::{Apart, Own, RareCommands};
    pub use shell::{Candidate, Code, Interpreter, LocalBoxFuture, RareTools, Screens};
}
