//! The ResourceClaims of pods (`dynamic-resource-allocation/resourceclaim`).

use json::Value;
use kube_api::Object;

/// The finalizer of a claim that has devices.
pub const FINALIZER: &str = "resource.kubernetes.io/delete-protection";

/// The name of the claim for an entry of `spec.resourceClaims`; `None` until it was created from its template.
pub fn claim_name<'a>(pod: &'a Object, entry: &'a Value) -> Option<&'a str> {
    entry["resourceClaimName"].as_str().or_else(|| {
        let created = pod.list("/status/resourceClaimStatuses").iter().find(|one| one["name"] == entry["name"])?;
        created["resourceClaimName"].as_str()
    })
}

/// The known names of a pod's claims.
pub fn claim_names(pod: &Object) -> impl Iterator<Item = &str> {
    pod.list("/spec/resourceClaims").iter().filter_map(|entry| claim_name(pod, entry))
}

/// Whether a pod may use the devices of a claim.
pub fn is_reserved_for(claim: &Object, pod: &Object) -> bool {
    claim.list("/status/reservedFor").iter().any(|consumer| consumer["uid"] == pod.uid())
}

/// Whether a claim has the [`FINALIZER`].
pub fn is_protected(claim: &Object) -> bool {
    claim.list("/metadata/finalizers").iter().any(|finalizer| finalizer == FINALIZER)
}
