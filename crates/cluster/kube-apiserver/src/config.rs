//! The settings of a server.

use std::sync::Arc;

use sim::NodeId;
use sorted::SortedMap;

use crate::audit::Audit;
use crate::clients::KubeletClient;
use crate::encryption::Encryption;
use crate::modes::Modes;
use crate::plugins::Plugins;
use crate::{gates, offered, serving, tokens};
use kube_api::User;
use kube_runtime::connection::{Machine, Target};

/// The flags of kube-apiserver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The etcd members of a server that is created without a command line.
    pub etcd: Vec<NodeId>,
    /// `--etcd-servers` with `--etcd-cafile`, `--etcd-certfile` and `--etcd-keyfile`
    pub etcd_servers: Vec<Target>,
    pub kubelet_client: Option<KubeletClient>,
    pub machine: Machine,
    pub keys: tokens::Keys,
    /// `--advertise-address`: the address for other components.
    pub address: String,
    /// The name of the machine.
    pub hostname: String,
    /// `--service-cluster-ip-range`
    pub service_cidr: String,
    /// The kubelets by address.
    pub kubelets: Arc<[(String, NodeId)]>,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// See [`protocol::Session::revision`].
    pub revision: protocol::Revision,
    /// The version in `/version`: `v1.36.2`.
    pub version: String,
    /// `--service-node-port-range`: the first and the last port.
    pub node_ports: (i64, i64),
    /// `--authorization-mode`
    pub modes: Modes,
    /// `--allow-privileged`
    pub allows_privileged: bool,
    /// `--anonymous-auth`
    pub anonymous: bool,
    /// `--token-auth-file`: tokens with their users.
    pub tokens: Vec<(String, User)>,
    /// `--service-account-extend-token-expiration`
    pub extends_tokens: bool,
    /// `--service-account-max-token-expiration` in seconds
    pub max_token_seconds: Option<i64>,
    /// `--event-ttl` in seconds
    pub event_seconds: i64,
    /// `--default-not-ready-toleration-seconds`
    pub not_ready_seconds: i64,
    /// `--default-unreachable-toleration-seconds`
    pub unreachable_seconds: i64,
    /// `--kubernetes-service-node-port`
    pub own_node_port: Option<i64>,
    pub serving: serving::Serving,
    pub gates: gates::Gates,
    pub offered: offered::Offered,
    /// The firewalls of nodes by address. They are not a setting: the simulation has no connection on which they act.
    pub firewalls: SortedMap<String, machine_api::firewall::Firewall>,
    pub plugins: Plugins,
    pub audit: Arc<Audit>,
    pub encryption: Arc<Encryption>,
}

/// The settings of a server without a command line. A command line replaces all that have a flag.
impl Default for Config {
    fn default() -> Self {
        Self {
            etcd: Vec::new(),
            etcd_servers: Vec::new(),
            kubelet_client: None,
            machine: Machine::default(),
            keys: Default::default(),
            address: "172.18.0.10".into(),
            hostname: "controlplane".into(),
            service_cidr: "10.96.0.0/12".into(),
            kubelets: Arc::default(),
            epoch: 1_767_225_600,
            revision: protocol::Revision::CURRENT,
            version: kube_api::RELEASE.into(),
            node_ports: (30_000, 32_767),
            modes: Modes::default(),
            allows_privileged: true,
            anonymous: true,
            tokens: Vec::new(),
            extends_tokens: true,
            max_token_seconds: None,
            event_seconds: 3_600,
            not_ready_seconds: 300,
            unreachable_seconds: 300,
            own_node_port: None,
            serving: Default::default(),
            gates: Default::default(),
            offered: Default::default(),
            firewalls: SortedMap::new(),
            plugins: Plugins::default(),
            audit: Arc::default(),
            encryption: Arc::default(),
        }
    }
}
