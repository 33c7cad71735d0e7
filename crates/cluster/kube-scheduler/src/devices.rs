//! Dynamic resource allocation: finds the ResourceClaims of a pod, and reserves them before the pod is bound
//! (`pkg/scheduler/framework/plugins/dynamicresources`).

use crate::actor::{Call, Scheduler};
use crate::allocator::Devices;
use crate::filters::{Hint, Plugin};
use json::json;
use kube_api::{Object, Status};
use kube_runtime::client::devices::{FINALIZER, claim_name, is_protected, is_reserved_for};
use kube_runtime::client::{Change, Out, key, kinds};
use kube_types::{PodResourceClaim, Typed};
use sim::Time;
use sorted::SortedSet;

/// A pod that has its node, but whose claims are not all written.
#[derive(Clone, Debug)]
pub(super) struct Allocating {
    pod: Object,
    node: String,
    /// The claims that are left, with their new status. The last one is being written.
    claims: Vec<Object>,
}

impl Scheduler {
    /// Handles the change of a pod without a node. The watches for devices start with the first pod that has a claim.
    pub(super) fn claims_changed(&mut self, now: Time, change: &Change, pod: &Object, out: &mut Out) {
        if pod.as_pod().spec().resource_claims().is_empty() {
            return;
        }
        if !self.client.watches(&kinds::RESOURCE_CLAIMS) {
            for kind in [kinds::RESOURCE_CLAIMS, kinds::RESOURCE_SLICES, kinds::DEVICE_CLASSES] {
                self.client.watch(now, kind, "", out);
            }
        }
        let names = pod.as_pod().status().resource_claim_statuses();
        if change.old.as_ref().is_some_and(|old| old.as_pod().status().resource_claim_statuses() != names) {
            self.queue.retry_pods(now, Hint::Claim);
        }
    }

    /// The claims of a pod with the devices that they can get; `None` if the pod has to wait.
    pub(super) fn devices(&mut self, now: Time, pod: &Object, out: &mut Out) -> Option<Devices> {
        let (cache, by) = (self.client.cache(&kinds::RESOURCE_CLAIMS), SortedSet::from([Plugin::DynamicResources]));
        let in_progress = || self.allocating.values().flat_map(|one| &one.claims);
        let find = |entry: PodResourceClaim| {
            let claim = cache.get(pod.namespace(), claim_name(pod, entry.json())?)?;
            (!claim.is_terminating() && !in_progress().any(|other| other.uid() == claim.uid())).then(|| claim.clone())
        };
        let Some(claims) = pod.as_pod().spec().resource_claims().iter().map(find).collect::<Option<Vec<Object>>>()
        else {
            // Such a pod is not even tried, so it gets no event (`PreEnqueue`).
            self.queue.add_unschedulable(now, key(pod), by);
            return None;
        };
        let (classes, slices) = (self.client.cache(&kinds::DEVICE_CLASSES), self.client.cache(&kinds::RESOURCE_SLICES));
        let found = Devices::new(claims, classes, slices, cache.all().chain(in_progress()));
        let message = |why| format!("0/{} nodes are available: {why}. not found", self.nodes.len());
        let found = found.map_err(message).inspect_err(|message| self.cycles.add_blocked(now, pod, message));
        found.map_err(|message| self.handle_failure(now, pod, message, by, None, out)).ok()
    }

    /// Gives the claims of a pod their devices on a node, and reserves them for the pod, which is bound afterwards.
    pub(super) fn reserve_devices(&mut self, now: Time, pod: &Object, node: String, devices: &Devices, out: &mut Out) {
        let claims = self.nodes.get(&node).and_then(|node| devices.allocate(&node.object).ok()).unwrap_or_default();
        let reserve = |claim: Object| {
            let mut consumers = claim.as_resource_claim().status().reserved_for().to_vec();
            consumers.push(json!({ "resource": "pods", "name": pod.name(), "uid": pod.uid() }));
            claim.edit(|claim| claim["status"]["reservedFor"] = consumers.into())
        };
        let claims = claims.into_iter().filter(|claim| !is_reserved_for(claim, pod)).map(reserve).collect();
        self.nodes.place(&pod.edit(|pod| pod["spec"]["nodeName"] = node.as_str().into()), &node);
        self.assumed.insert(pod.uid().to_owned());
        self.write_claim(now, Allocating { pod: pod.clone(), node, claims }, out);
    }

    /// Writes the next claim: first its finalizer, then its status.
    fn write_claim(&mut self, now: Time, work: Allocating, out: &mut Out) {
        let request = match work.claims.last() {
            None => {
                self.queue.retry_pods(now, Hint::Claim);
                return self.bind(now, &work.pod, work.node, out);
            }
            Some(claim) if is_protected(claim) => kinds::RESOURCE_CLAIMS.update_status(claim.clone()),
            Some(claim) => {
                let mut finalizers = claim.object_meta().finalizers().to_vec();
                finalizers.push(FINALIZER.into());
                kinds::RESOURCE_CLAIMS.update(claim.edit(|claim| claim["metadata"]["finalizers"] = finalizers.into()))
            }
        };
        let (id, uid) = (self.client.call(now, request, out), work.pod.uid().to_owned());
        self.calls.insert(id, Call::Claim(uid.clone()));
        self.allocating.insert(uid, work);
    }

    /// Continues with a pod after the response for one of its claims.
    pub(super) fn claim_written(&mut self, now: Time, uid: &str, result: Result<Object, Status>, out: &mut Out) {
        let Some(mut work) = self.allocating.remove(uid) else { return };
        let Ok(stored) = result else {
            self.assumed.remove(uid);
            self.nodes.remove(&key(&work.pod));
            self.queue.retry_pods(now, Hint::Claim);
            return self.queue.add_backoff(now, key(&work.pod));
        };
        if let Some(claim) = work.claims.pop().filter(|claim| !is_protected(claim)) {
            work.claims.push(stored.with("status", claim.as_resource_claim().status().json().clone()));
        }
        self.write_claim(now, work, out);
    }
}
