//! The add-ons for the pod network, and the files that each installs on a node.

use json::Value;

/// The folder for the configuration of the pod network.
pub const CONFIG_FOLDER: &str = "/etc/cni/net.d";
/// The range that Flannel's agent has got for its node. It does not survive a reboot.
pub const FLANNEL_SUBNET: &str = "/run/flannel/subnet.env";
/// Exists while the module `br_netfilter` is loaded.
pub const BRIDGE_FILTER: &str = "/proc/sys/net/bridge/bridge-nf-call-iptables";
pub const IP_FORWARD: &str = "/proc/sys/net/ipv4/ip_forward";

/// An add-on with an agent on every node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NetworkPlugin {
    Calico,
    Flannel,
    Weave,
}

impl NetworkPlugin {
    const ALL: [Self; 3] = [Self::Calico, Self::Flannel, Self::Weave];

    /// The add-on whose agent a container runs.
    pub fn from_container(container: &Value) -> Option<Self> {
        match container_api::find(container["image"].text()).name {
            "calico/node" => Some(Self::Calico),
            "flannel" => Some(Self::Flannel),
            "weave-kube" => Some(Self::Weave),
            _ => None,
        }
    }

    /// The add-on whose agent is in a pod with this `spec`.
    pub fn from_pod_spec(spec: &Value) -> Option<Self> {
        spec["containers"].items().iter().find_map(Self::from_container)
    }

    /// The add-on for a `type` in a configuration.
    pub fn from_type(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|plugin| plugin.programs()[0] == name)
    }

    /// Whether an add-on writes this configuration or program.
    pub fn installs(path: &str) -> bool {
        let program = path.strip_prefix(container_api::PLUGIN_FOLDER).and_then(|rest| rest.strip_prefix('/'));
        let is_own = |plugin: &Self| program.is_some_and(|name| plugin.programs().contains(&name));
        Self::ALL.iter().any(|plugin| plugin.config_path() == path || is_own(plugin))
    }

    /// The programs that it copies to the node. The first one is its `type`.
    pub fn programs(self) -> &'static [&'static str] {
        match self {
            Self::Calico => &["calico", "calico-ipam", "host-local", "loopback", "portmap"],
            Self::Flannel => &["flannel"],
            Self::Weave => &["weave-net", "weave-ipam"],
        }
    }

    /// Its file in [`CONFIG_FOLDER`].
    pub fn config_path(self) -> &'static str {
        match self {
            Self::Calico => "/etc/cni/net.d/10-calico.conflist",
            Self::Flannel => "/etc/cni/net.d/10-flannel.conflist",
            Self::Weave => "/etc/cni/net.d/10-weave.conflist",
        }
    }
}

/// Whether a pod with this `spec` has [`CONFIG_FOLDER`] as a volume.
pub fn mounts_config_folder(spec: &Value) -> bool {
    spec["volumes"]
        .items()
        .iter()
        .any(|volume| volume["hostPath"]["path"].text().trim_end_matches('/') == CONFIG_FOLDER)
}
