//! The kinds that the controller manager watches.

use kube_api::served;
use kube_runtime::client::{Change, Client, Kind, kinds};
use kube_types::{OwnerReference, Typed};

/// The kinds that the controllers use.
const WATCHED: &[Kind] = &[
    kinds::NAMESPACES,
    kinds::NODES,
    kinds::PODS,
    kinds::REPLICA_SETS,
    kinds::DEPLOYMENTS,
    kinds::REPLICATION_CONTROLLERS,
    kinds::SERVICES,
    kinds::ENDPOINTS,
    kinds::ENDPOINT_SLICES,
    kinds::JOBS,
    kinds::CRON_JOBS,
    kinds::DAEMON_SETS,
    kinds::STATEFUL_SETS,
    kinds::REVISIONS,
    kinds::LEASES,
    kinds::CONFIG_MAPS,
    kinds::SECRETS,
    kinds::SERVICE_ACCOUNTS,
    kinds::CLAIMS,
    kinds::VOLUMES,
    kinds::DISRUPTION_BUDGETS,
    kinds::QUOTAS,
    kinds::LIMIT_RANGES,
    kinds::SCALERS,
    kinds::POD_TEMPLATES,
    kinds::INGRESSES,
    kinds::NETWORK_POLICIES,
    kinds::ROLES,
    kinds::ROLE_BINDINGS,
    kinds::PRIORITY_CLASSES,
    kinds::CRDS,
    kinds::SIGNING_REQUESTS,
    kinds::CLUSTER_ROLE_BINDINGS,
    kinds::CLUSTER_ROLES,
    kinds::STORAGE_CLASSES,
    kinds::SERVICE_CIDRS,
];

/// The watched kinds. This includes all others, because their objects are deleted with their namespaces and owners.
/// Events are last.
pub(super) fn watched(release: &str) -> Vec<Kind> {
    let mut kinds = WATCHED.to_vec();
    for resource in served(release)
        .iter()
        .filter(|resource| resource.is_namespaced() && resource.can("watch") && resource.plural != "events")
    {
        if !kinds.iter().any(|kind| kind.group == resource.group && kind.plural == resource.plural) {
            kinds.push(Kind::of(resource));
        }
    }
    kinds
}

/// The kinds that are only watched after such a change, because most clusters never need them.
pub(super) fn needed_for(client: &Client, change: &Change, release: &str) -> Vec<Kind> {
    let (kind, Some(object)) = (client.kind(change.kind), change.object()) else { return Vec::new() };
    // Only a cluster-scoped object can own another one.
    let leaves = !kind.namespaced && (change.new.is_none() || object.is_terminating());
    // It may also have been deleted while there was no leader.
    let is_successor = *kind == kinds::LEASES
        && object.name() == "kube-controller-manager"
        && object.as_lease().spec().lease_transitions() > Some(0);
    let is_unwatched = |owner: OwnerReference| client.kinds().all(|(kind, _)| owner.kind() != kind.kind.as_ref());
    if leaves || is_successor || object.object_meta().owner_references().iter().any(is_unwatched) {
        served(release)
            .iter()
            .filter(|resource| !resource.is_namespaced() && resource.can("watch"))
            .map(Kind::of)
            .collect()
    } else if *kind == kinds::VOLUMES && object.as_persistent_volume().spec().csi().is_set() {
        vec![kinds::ATTACHMENTS, kinds::CSI_DRIVERS]
    } else {
        Vec::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kube_api::RELEASE;

    #[test]
    fn controllers_watch_only_resources_that_the_api_serves() {
        let all = kube_api::built_in();
        for kind in WATCHED {
            assert!(all.iter().any(|resource| Kind::of(resource) == *kind), "{kind:?}");
        }
        let claims = watched(RELEASE).into_iter().filter(|kind| kind.plural == "resourceclaims").count();
        assert_eq!(claims, 1, "they go with their namespace although no controller looks at them");
    }
}
