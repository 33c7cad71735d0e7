//! The order of the output (`api/internal/builtins/SortOrderTransformer.go`).

use json::Value;

use super::item::Item;

/// The kinds that come first and last.
const FIRST: &str = "Namespace ResourceQuota StorageClass CustomResourceDefinition ServiceAccount PodSecurityPolicy Role \
    ClusterRole RoleBinding ClusterRoleBinding ConfigMap Secret Endpoints Service LimitRange PriorityClass PersistentVolume \
    PersistentVolumeClaim Deployment StatefulSet CronJob PodDisruptionBudget";
const LAST: &str = "MutatingWebhookConfiguration ValidatingWebhookConfiguration";

/// Sorts the objects as `sortOptions` says.
pub(super) fn sort(options: &Value, items: &mut [Item]) {
    if options["order"] == "fifo" {
        return;
    }
    let kinds = |field: &str, usual: &'static str| -> Vec<&str> {
        match options.get("legacySortOptions") {
            Some(own) => own[field].texts().collect(),
            None => usual.split(' ').collect(),
        }
    };
    let order = [kinds("orderFirst", FIRST), vec![""], kinds("orderLast", LAST)].concat();
    let rank = |kind: &str| order.iter().position(|one| *one == kind);
    items.sort_by_cached_key(|item| {
        let (group, version) = item.api_version().split_once('/').unwrap_or(("~G", item.api_version()));
        let namespace = if item.namespace().is_empty() { "~X" } else { item.namespace() };
        let rank = rank(item.kind()).or(rank("")).unwrap_or(0);
        format!("{rank:05}{group}_{version}_{}\0{namespace}|{}", item.kind(), item.name())
    });
}
