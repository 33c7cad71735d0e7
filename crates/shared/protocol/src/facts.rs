//! What a [card](crate::objects::Card) knows about its object, as values that a picture can draw.

use crate::decisions::ObjectName;
use crate::{PodCause, Routing};
use serde::{Deserialize, Serialize};

/// Labels, or the requirements of a selector, each as `kubectl` prints it: `app=web`, `tier in (a,b)`.
pub type Labels = Vec<String>;

/// The facts of the kinds that a picture draws in detail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Facts {
    #[default]
    None,
    /// A Deployment, ReplicaSet, StatefulSet, DaemonSet or ReplicationController.
    Owner(OwnerFacts),
    Job(JobFacts),
    Pod(PodFacts),
    Service(ServiceFacts),
    /// A PersistentVolumeClaim or a PersistentVolume.
    Volume(VolumeFacts),
    /// An Ingress, HTTPRoute or GRPCRoute.
    Routes(Vec<RouteRule>),
    Policy(PolicyFacts),
    Autoscaler(AutoscalerFacts),
}

/// What an owner of pods wants, and what it has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnerFacts {
    pub wanted: u32,
    /// Its pods that exist and are neither finished nor being deleted, and those of them that are ready. They are counted
    /// among the stored pods, because the owner's status stands still while its controller is down.
    pub counted: u32,
    pub ready: u32,
    pub selector: Labels,
}

/// The progress of a Job, according to its status.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobFacts {
    /// How many pods have to succeed.
    pub completions: u32,
    pub succeeded: u32,
    pub active: u32,
    pub failed: u32,
}

/// How a pod is found, and where it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodFacts {
    /// `None` until it has a sandbox.
    pub address: Option<String>,
    /// Without those that controllers add, such as `pod-template-hash`.
    pub labels: Labels,
    pub node: Option<String>,
    pub cause: Option<PodCause>,
    /// The names of the PersistentVolumeClaims that it mounts.
    pub claims: Vec<String>,
}

/// How a Service is reached, and where it leads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceFacts {
    pub address: ServiceAddress,
    /// The address of its load balancer, or its first external IP.
    pub external_address: Option<String>,
    pub ports: Vec<PortMapping>,
    /// Empty if someone else manages its endpoints.
    pub selector: Labels,
    /// The first endpoints in its EndpointSlices, and the numbers of all and of the ready ones.
    pub endpoints: Vec<Endpoint>,
    pub endpoint_count: u32,
    pub ready_count: u32,
    /// As in [`crate::ServiceView::routing`].
    pub routing: Option<Routing>,
}

/// What the name of a Service resolves to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServiceAddress {
    ClusterIp(String),
    /// The addresses of its pods.
    #[default]
    Headless,
    /// Another name.
    Alias(String),
}

/// A port of a Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortMapping {
    pub port: u16,
    /// The port of the pods: a number or a name.
    pub target: String,
    pub node_port: Option<u16>,
}

/// An entry of an EndpointSlice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Endpoint {
    pub address: String,
    /// The name of its pod, in the namespace of the Service.
    pub pod: Option<String>,
    pub is_ready: bool,
}

/// A claim or a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VolumeFacts {
    /// What a claim requests, or a volume holds: `1Gi`.
    pub size: String,
    /// As in its status: `Pending`, `Bound`, `Released`.
    pub phase: String,
    /// The volume of a claim, or the claim of a volume.
    pub bound_to: Option<ObjectName>,
    pub class: Option<String>,
}

/// Where an Ingress or a route sends some requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RouteRule {
    /// Empty for all hosts.
    pub hosts: Vec<String>,
    /// Empty for all paths.
    pub path: String,
    pub service: String,
    /// A number or a name.
    pub port: String,
    /// Its part of the matching requests in percent, if several Services share them.
    pub share: Option<u32>,
}

/// What a NetworkPolicy allows the pods that it selects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyFacts {
    /// Empty for all pods of its namespace.
    pub selector: Labels,
    /// The names of the pods that it selects, among those of the workload that its card is with.
    pub pods: Vec<String>,
    /// `None` if it does not restrict this direction, and empty if it allows nothing.
    pub ingress: Option<Vec<Allowance>>,
    pub egress: Option<Vec<Allowance>>,
}

/// A rule of a NetworkPolicy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allowance {
    /// Each in a few words: `app=web`, `10.0.0.0/8`, `all pods in any namespace`. Empty for anywhere.
    pub peers: Vec<String>,
    /// Numbers, ranges or names; empty for all.
    pub ports: Vec<String>,
}

/// What a HorizontalPodAutoscaler measures, and what it concludes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AutoscalerFacts {
    /// The resource of its first metric: `cpu`.
    pub resource: String,
    /// The average use in percent of the pods' requests; `None` without metrics.
    pub reading: Option<u32>,
    /// In the same unit; `None` for another kind of target.
    pub target: Option<u32>,
    pub min_replicas: u32,
    pub max_replicas: u32,
    /// The number of pods that it has last asked for; 0 before its first decision.
    pub desired_replicas: u32,
}

/// The cluster's name server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameServer {
    /// The cluster IP of the Service `kube-dns`.
    pub address: String,
    /// The names of its pods in `kube-system`, and whether each is ready.
    pub pods: Vec<(String, bool)>,
    /// The latest lookup of each of the last few clients, oldest first; none while you look back.
    pub lookups: Vec<Lookup>,
}

/// A pod's question to the name server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lookup {
    pub client: ObjectName,
    /// Without the cluster's search domain: `website`.
    pub name: String,
    pub result: LookupResult,
}

/// The end of a [`Lookup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LookupResult {
    /// With the cluster IP, if the name is that of a Service that has one.
    Found(Option<String>),
    NoSuchName,
    /// No name server has answered.
    Unanswered,
}

impl RouteRule {
    /// The requests that it matches: `shop.example/cart`, `*/`.
    pub fn pattern(&self) -> String {
        let hosts = if self.hosts.is_empty() { "*".to_owned() } else { self.hosts.join(",") };
        format!("{hosts}{}", self.path)
    }
}
