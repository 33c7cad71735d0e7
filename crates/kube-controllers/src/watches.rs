//! The kinds that the controller manager watches.

use kube_api::{Object, served};
use kube_runtime::client::{Kind, kinds};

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

/// The kinds that are only watched once there is such an object, because most clusters never need them.
pub(super) fn needed_for(kind: &Kind, object: Option<&Object>) -> Vec<Kind> {
    let Some(object) = object else {
        // A deleted node leaves its CSINode to the garbage collector.
        return if *kind == kinds::NODES { vec![kinds::CSI_NODES] } else { Vec::new() };
    };
    if *kind == kinds::NAMESPACES && object.is_terminating() {
        vec![kinds::API_SERVICES]
    } else if *kind == kinds::VOLUMES && object["spec"]["csi"].is_object() {
        vec![kinds::ATTACHMENTS, kinds::CSI_DRIVERS]
    } else if *kind == kinds::LEASES
        && object.name() == "kube-controller-manager"
        && object.number("/spec/leaseTransitions") > Some(0)
    {
        // A node may have been deleted while there was no leader.
        vec![kinds::CSI_NODES]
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
