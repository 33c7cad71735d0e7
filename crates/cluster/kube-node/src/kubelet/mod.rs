//! The kubelet: registers its node, renews its lease, and runs the pods of the node in a container runtime.

/// The file whose content changes when a machine reboots.
pub const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
/// Instead of a folder for `Daemon::on_disk`: files by path that a network plugin has installed.
pub const INSTALLED_FILES: &str = "installed files";

mod actor;
mod admission;
mod api_references;
mod backoff;
mod by_hand;
mod cni;
mod config;
mod cri;
mod daemon;
mod decisions;
mod env_files;
mod environment;
mod etcd;
mod eviction;
mod hooks;
mod host;
mod identity;
mod invocation;
mod local_probes;
mod logs;
mod machine;
mod mounting;
mod network;
mod network_plugins;
mod node;
mod options;
mod orphans;
mod output;
mod plugins;
mod probes;
mod profiles;
mod refresh;
mod reserved;
mod resize;
mod runtime;
mod sandbox;
mod security;
mod server;
mod servers;
mod serving;
mod setup;
mod stand_in;
mod startup;
mod statics;
mod status;
mod sync;
mod tiny_limits;
mod url_pods;
mod visitors;
mod volumes;
mod wiring;
mod worker;

pub use actor::Kubelet;
pub use by_hand::RUNTIME_SOCKET;
pub use local_probes::is_local_probe;
pub use machine::Config;
pub use statics::{MANIFESTS, Program};
