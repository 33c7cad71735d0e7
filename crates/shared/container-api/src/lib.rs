//! Containers: what a node knows about their images, and the messages between a node's runtime and the programs in its
//! containers.
//!
//! The runtime is part of the simulation, the programs run on the shell's operating system. They only share this crate.

#![forbid(unsafe_code)]

pub mod addresses;
mod health;
mod image;
mod log;
pub mod nginx;
mod nginx_directives;
mod options;
mod packet;
mod registry;
mod shallow;
mod stand_in;
mod start;
mod table;
mod task;
pub mod wire;

pub use health::Health;
pub use image::{Base, BuiltIn, Command, Image, Rest, base_name, find, flag, handles_signals, images, rest, short};
pub use log::{HTTPD_RELEASE, error_line, first_lines, watch_failure};
pub use net::dns::{Answer, Query, QueryKind, Record, ServiceRecord};
pub use options::{has_simulated_command, ignored_options, subcommand};
pub use packet::{
    CERTIFICATE, CLIENT_CERTIFICATE, DESTINATION, Packet, PacketAnswer, PacketRequest, Reply, SECURED, SOURCE,
    TLS_ALERT, TLS_VERSIONS, is_internal_header,
};
pub use registry::{Missing, look_up, name_error, reference, release, repository, tag, version};
pub use shallow::{Runner, SHALLOW_SERVERS, shallow_notice};
pub use stand_in::{PEERS_MAX, STAND_IN, STAND_IN_TOOLS, StandIn, Traits, Wiring, named_peers};
pub use start::{file_server, has_settings, hides_server, is_loopback, is_settings};
pub use task::{COMPLETE, Channel, Completion, Event, File, Mount, Neighbour, Profiles, Spec, Task, User, Volume};

/// The file through which a node's machine reports the disk usage to the kubelet, in percent.
pub const DISK_USAGE: &str = "/dev/vda1";
/// The directory of network plugins, and those that the packages install there.
pub const PLUGIN_FOLDER: &str = "/opt/cni/bin";
pub const NETWORK_PLUGINS: [&str; 5] = ["bridge", "firewall", "host-local", "loopback", "portmap"];

/// The release of the nodes' kernel.
pub const KERNEL: &str = "6.12.48+deb13-amd64";
/// The admission plugins of `kube-apiserver`: those that are enabled by default, and the others.
pub const ADMISSION_PLUGINS: [&str; 2] = [
    "CertificateApproval CertificateSigning CertificateSubjectRestriction ClusterTrustBundleAttest \
    DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds LimitRanger MutatingAdmissionPolicy \
    MutatingAdmissionWebhook NamespaceLifecycle PersistentVolumeClaimResize PodSecurity PodTopologyLabels Priority \
    ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition \
    ValidatingAdmissionPolicy ValidatingAdmissionWebhook",
    "AlwaysAdmit AlwaysDeny AlwaysPullImages DenyServiceExternalIPs EventRateLimit \
    ExtendedResourceToleration ImagePolicyWebhook LimitPodHardAntiAffinityTopology NamespaceAutoProvision NamespaceExists \
    NodeRestriction OwnerReferencesPermissionEnforcement PodNodeSelector PodTolerationRestriction",
];
/// The folder of a node with the loaded AppArmor profiles and their rules.
pub const APPARMOR_PROFILES: &str = "/sys/kernel/security/apparmor/policy/profiles";

/// The file of a loaded AppArmor profile. Profiles can be named after a program's path, so `/` is written as `.`.
pub fn apparmor_profile(name: &str) -> String {
    format!("{APPARMOR_PROFILES}/{}", name.replace('/', "."))
}

/// The folder of a node with the seccomp profiles for pods.
pub const SECCOMP_PROFILES: &str = "/var/lib/kubelet/seccomp";
/// The system calls that containers are known to make. Each is followed by its other forms, which C libraries use.
pub const SYSTEM_CALLS: [&[&str]; 7] = [
    &["execve", "execveat"],
    &["mkdir", "mkdirat"],
    &["unlink", "unlinkat", "rmdir"],
    &["rename", "renameat", "renameat2"],
    &["chmod", "fchmod", "fchmodat"],
    &["chown", "fchown", "fchownat", "lchown"],
    &["symlink", "symlinkat"],
];

/// Encodes a message between runtime and programs.
pub fn encode<T: serde::Serialize>(message: &T) -> Vec<u8> {
    // Plain data can always be encoded.
    protocol::encode(message).unwrap_or_default()
}

/// Decodes a message; `None` if the bytes are invalid.
pub fn decode<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    protocol::decode(bytes).ok()
}
