//! Filters that exclude nodes for a pod, one plugin per file. They run in this order until one of them fails
//! (`pkg/scheduler/framework/plugins`).

mod affinity;
mod node_affinity;
mod node_name;
mod ports;
mod resources;
mod spread;
mod taints;
mod unschedulable;
mod volumes;

use crate::nodes::{Node, Nodes};
use crate::profiles::Profile;
use crate::resources::{Amounts, requests};
use kube_api::Object;
use kube_types::Typed;

pub(super) use affinity::Counts as AffinityCounts;
pub(super) use node_affinity::{node_names, term_matches};
pub(super) use spread::{Counts as SpreadCounts, by_default, selector};
pub(super) use taints::{is_tolerated, tolerates};
pub(super) use volumes::{UnboundClaim, Volumes};

/// A filter plugin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Plugin {
    NodeUnschedulable,
    NodeName,
    TaintToleration,
    NodeAffinity,
    NodePorts,
    NodeResourcesFit,
    PodTopologySpread,
    InterPodAffinity,
    VolumeBinding,
    DynamicResources,
    VolumeRestrictions,
}

const PLUGINS: [Plugin; 11] = [
    Plugin::NodeUnschedulable,
    Plugin::NodeName,
    Plugin::TaintToleration,
    Plugin::NodeAffinity,
    Plugin::NodePorts,
    Plugin::NodeResourcesFit,
    Plugin::PodTopologySpread,
    Plugin::InterPodAffinity,
    Plugin::VolumeBinding,
    Plugin::DynamicResources,
    Plugin::VolumeRestrictions,
];

/// A change in the cluster that can make pods schedulable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hint {
    NodeAdded,
    NodeLabels,
    NodeTaints,
    NodeResources,
    /// A scheduled pod was deleted or has ended.
    PodGone,
    /// A pod was scheduled, or the labels of a scheduled pod have changed.
    PodPlaced,
    Claim,
}

impl Plugin {
    /// Whether a pod that this plugin rejected can fit after a change.
    pub(super) fn queueing_hint(self, hint: Hint) -> bool {
        match hint {
            Hint::NodeAdded => true,
            Hint::NodeLabels => matches!(self, Self::NodeAffinity | Self::PodTopologySpread | Self::InterPodAffinity),
            Hint::NodeTaints => {
                matches!(self, Self::TaintToleration | Self::NodeUnschedulable | Self::PodTopologySpread)
            }
            Hint::NodeResources => self == Self::NodeResourcesFit,
            Hint::PodGone => matches!(
                self,
                Self::VolumeRestrictions
                    | Self::NodePorts
                    | Self::NodeResourcesFit
                    | Self::PodTopologySpread
                    | Self::InterPodAffinity
            ),
            Hint::PodPlaced => matches!(self, Self::PodTopologySpread | Self::InterPodAffinity),
            Hint::Claim => matches!(self, Self::VolumeBinding | Self::DynamicResources),
        }
    }
}

/// The reason why a node is not feasible.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Rejection {
    pub(super) plugin: Plugin,
    /// The reasons in the pod's event. There can be several if several resources are insufficient.
    pub(super) reasons: Vec<String>,
    /// Whether preemption can help.
    pub(super) may_preempt: bool,
}

impl Rejection {
    fn new(plugin: Plugin, reason: impl Into<String>) -> Self {
        Self { plugin, reasons: vec![reason.into()], may_preempt: false }
    }

    fn unless_preempted(plugin: Plugin, reason: impl Into<String>) -> Self {
        Self { may_preempt: true, ..Self::new(plugin, reason) }
    }
}

/// The state of a scheduling cycle, computed before the nodes are checked.
pub(super) struct PreFilterState {
    requests: Amounts,
    /// Whether the pod specifies the name of its node.
    names_node: bool,
    /// Whether the pod has a node selector or node affinity.
    chooses_node: bool,
    has_ports: bool,
    affinity: AffinityCounts,
    spread: SpreadCounts,
    volumes: Volumes,
    /// The plugins that the profile disables.
    off: Vec<Plugin>,
}

impl PreFilterState {
    pub(super) fn of(pod: &Object, nodes: &Nodes, volumes: &Volumes, profile: &Profile) -> Self {
        let (affinity, spread) = (AffinityCounts::of(pod, nodes), SpreadCounts::of(pod, nodes));
        Self::new(pod, affinity, spread, volumes, profile)
    }

    fn new(pod: &Object, affinity: AffinityCounts, spread: SpreadCounts, volumes: &Volumes, profile: &Profile) -> Self {
        let (chooses_node, has_ports) = (node_affinity::has_node_affinity(pod), ports::uses_host_ports(pod));
        let off = PLUGINS.into_iter().filter(|plugin| !profile.filters(&format!("{plugin:?}"))).collect();
        Self {
            requests: requests(pod),
            names_node: !pod.as_pod().spec().node_name().is_empty(),
            chooses_node,
            has_ports,
            affinity,
            spread,
            volumes: volumes.clone(),
            off,
        }
    }

    /// The state after pods of a node are removed for preemption.
    pub(super) fn without(pod: &Object, nodes: &Nodes, node: &Node, volumes: &Volumes, profile: &Profile) -> Self {
        let all = || nodes.all().map(|one| if one.name() == node.name() { node } else { one });
        let (affinity, spread) = (AffinityCounts::with(pod, all(), &nodes.namespaces), SpreadCounts::with(pod, all()));
        Self::new(pod, affinity, spread, volumes, profile)
    }
}

/// Whether a node is feasible for a pod.
pub(super) fn run_filters(pod: &Object, node: &Node, counted: &PreFilterState) -> Result<(), Rejection> {
    let on = |result: Result<(), Rejection>| {
        result.or_else(|no| if counted.off.contains(&no.plugin) { Ok(()) } else { Err(no) })
    };
    on(unschedulable::check(pod, node))?;
    if counted.names_node {
        on(node_name::check(pod, node))?;
    }
    on(taints::check(pod, node))?;
    if counted.chooses_node {
        on(node_affinity::check(pod, node))?;
    }
    if counted.has_ports {
        on(ports::check(pod, node))?;
    }
    on(resources::check(&counted.requests, node))?;
    on(counted.volumes.check_holders(node))?;
    on(counted.volumes.check(node))?;
    on(counted.spread.check(pod, node))?;
    on(counted.affinity.check(pod, node))?;
    let Some(devices) = &counted.volumes.devices else { return Ok(()) };
    on(devices.allocate(&node.object).map(drop).map_err(|why| Rejection::new(Plugin::DynamicResources, why)))
}
