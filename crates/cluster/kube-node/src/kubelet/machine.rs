//! What a kubelet knows about its machine.

use super::reserved::Resources;
use super::statics::Program;
use json::Value;
use net::Bytes;
use sim::NodeId;
use sorted::SortedMap;

/// The configuration of a kubelet.
#[derive(Clone, Debug)]
pub struct Config {
    /// The files of its node in a new world, by path.
    pub files: SortedMap<String, Bytes>,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// The node's name, which the kubelet chooses when it starts.
    pub name: String,
    /// The name with which its machine was created.
    pub(super) machine: String,
    pub ip: String,
    /// The first three numbers of its pods' addresses unless the cluster assigns others, with the dot: `10.244.1.`
    pub network: String,
    pub cpu: String,
    pub memory: String,
    /// What the node has and keeps from its pods, according to its files when the kubelet started.
    pub(super) resources: Resources,
    /// The maximum number of pods.
    pub max_pods: u64,
    /// The version that its node reports: `v1.36.2`.
    pub version: String,
    pub labels: Vec<(String, String)>,
    pub taints: Vec<Value>,
    /// The manifests in each folder that may be its `staticPodPath`, by file name.
    pub manifests: SortedMap<String, SortedMap<String, Vec<u8>>>,
    /// The images that the node has initially.
    pub images: Vec<String>,
    /// The programs that are separate processes when a static pod runs them.
    pub processes: Vec<Program>,
    /// The process of the container runtime, if it can stop.
    pub containerd: Option<NodeId>,
    /// The process of the node's operating system, if it has one.
    pub host: Option<NodeId>,

    /// Whether the node has belonged to the cluster from the beginning, so that other nodes have routes to its pods.
    pub is_set_up: bool,
    /// Whether it is a plain machine, on which you install the container runtime yourself.
    pub is_plain: bool,
    /// See [`protocol::Session::revision`].
    pub revision: protocol::Revision,
    /// Whether there is a network for pods.
    pub has_network: bool,
    /// The number of reboots of its machine.
    pub boots: u32,
    /// Whether the node has too little memory, disk space or process ids.
    pub pressure: [bool; 3],
}

impl Config {
    /// A node with 4 CPUs and 8 GiB of memory.
    pub fn new(files: SortedMap<String, Bytes>, epoch: u64, name: &str, ip: &str, network: &str) -> Self {
        Self {
            files,
            epoch,
            name: name.into(),
            machine: name.into(),
            ip: ip.into(),
            network: network.into(),
            cpu: "4".into(),
            memory: "8Gi".into(),
            resources: Resources::default(),
            max_pods: 110,
            version: kube_api::RELEASE.into(),
            labels: Vec::new(),
            taints: Vec::new(),
            manifests: SortedMap::new(),
            images: Vec::new(),
            processes: Vec::new(),
            containerd: None,
            host: None,

            is_set_up: true,
            is_plain: false,
            revision: protocol::Revision::CURRENT,
            has_network: true,
            boots: 0,
            pressure: [false; 3],
        }
    }
}
