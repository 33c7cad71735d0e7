//! The volumes of a pod's claims (`volumebinding`, `volumerestrictions`).

use super::{Plugin, Rejection, term_matches};
use crate::allocator::Devices;
use crate::nodes::Node;
use kube_api::Object;
use kube_runtime::client::Key;
use kube_runtime::client::volumes::{SELECTED_NODE, capacity};
use kube_types::Typed;
use std::sync::Arc;

/// The volumes of a pod.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct Volumes {
    /// The volumes of bound claims.
    pub(in super::super) bound: Vec<Object>,
    pub(in super::super) waiting: Vec<UnboundClaim>,
    /// The other pods that use one of its `ReadWriteOncePod` claims, each after its node.
    pub(in super::super) holders: Vec<(String, Key)>,
    /// Its claims for devices, if it has any.
    pub(in super::super) devices: Option<Arc<Devices>>,
}

/// A claim that is bound when its first pod is scheduled.
#[derive(Clone, Debug)]
pub(in super::super) struct UnboundClaim {
    pub(in super::super) claim: Object,
    /// The matching free volumes.
    pub(in super::super) volumes: Vec<Object>,
    /// Whether a provisioner can create a volume.
    pub(in super::super) is_provisioned: bool,
}

/// Whether a volume is available on a node.
fn is_available_on(node: &Object, volume: &Object) -> bool {
    let terms = volume.as_persistent_volume().spec().node_affinity().required().node_selector_terms();
    terms.is_empty() || terms.iter().any(|term| term_matches(term, node))
}

impl Volumes {
    /// A holder rules out every node. A preemption can only remove one from the node that it considers.
    pub(super) fn check_holders(&self, node: &Node) -> Result<(), Rejection> {
        if self.holders.iter().any(|(place, pod)| place != node.name() || node.pods.contains_key(pod)) {
            let why = "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";
            return Err(Rejection::unless_preempted(Plugin::VolumeRestrictions, why));
        }
        Ok(())
    }

    pub(super) fn check(&self, node: &Node) -> Result<(), Rejection> {
        if !self.bound.iter().all(|volume| is_available_on(&node.object, volume)) {
            return Err(Rejection::new(Plugin::VolumeBinding, "node(s) didn't match PersistentVolume's node affinity"));
        }
        if !self.waiting.is_empty() && self.choose(&node.object).is_none() {
            let why = "node(s) didn't find available persistent volumes to bind";
            return Err(Rejection::new(Plugin::VolumeBinding, why));
        }
        Ok(())
    }

    /// The smallest matching volume for each waiting claim on a node, or none for a claim whose volume will be
    /// provisioned. Returns `None` if there are not enough volumes.
    pub(in super::super) fn choose(&self, node: &Object) -> Option<Vec<(&Object, Option<&Object>)>> {
        let mut chosen: Vec<(&Object, Option<&Object>)> = Vec::new();
        for UnboundClaim { claim, volumes, is_provisioned } in &self.waiting {
            // A provisioner is at work for another node (`FindPodVolumes`).
            if claim.annotation(SELECTED_NODE).is_some_and(|selected| selected != node.name()) {
                return None;
            }
            let is_left = |volume: &&Object| {
                is_available_on(node, volume)
                    && !chosen.iter().any(|(_, taken)| taken.is_some_and(|taken| taken.is(volume)))
            };
            let found = volumes.iter().filter(is_left).min_by_key(|volume| capacity(volume));
            if found.is_none() && !is_provisioned {
                return None;
            }
            chosen.push((claim, found));
        }
        Some(chosen)
    }
}
