//! Collects the rules of aggregated ClusterRoles (`pkg/controller/clusterroleaggregation`).

use crate::controller::{Controller, Enqueued, Plan, View};
use json::json;
use kube_api::Object;
use kube_runtime::client::{Change, key, kinds, selects};
use kube_types::{LabelSelector, List, PolicyRule, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller = Controller {
    account: "clusterrole-aggregation-controller",
    kind: "ClusterRole",
    workers: 5,
    seeds: &[],
    enqueue,
    sync,
};

fn selectors(role: &Object) -> List<'_, LabelSelector<'_>> {
    role.as_cluster_role().aggregation_rule().cluster_role_selectors()
}

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    if *view.client.kind(change.kind) == kinds::CLUSTER_ROLES {
        let roles = view.client.cache(&kinds::CLUSTER_ROLES).all();
        enqueued.extend(roles.filter(|role| !selectors(role).is_empty()).map(|role| (key(role), Micros::ZERO)));
    }
}

fn sync(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let roles = view.client.cache(&kinds::CLUSTER_ROLES);
    let Some(role) = roles.get("", name).filter(|role| !selectors(role).is_empty()) else { return plan };
    let mut rules: Vec<PolicyRule> = Vec::new();
    for selector in selectors(role) {
        let fits = |other: &&Object| other.name() != name && selects(selector.json(), other.label_map());
        for rule in roles.all().filter(fits).flat_map(|other| other.as_cluster_role().rules()) {
            if !rules.contains(&rule) {
                rules.push(rule);
            }
        }
    }
    let old = role.as_cluster_role().rules();
    // The order of the rules does not matter.
    if rules.len() != old.len() || !old.iter().all(|rule| rules.contains(&rule)) {
        plan.then(kinds::CLUSTER_ROLES.update(role.edit(|role| role["rules"] = json!(rules))));
    }
    plan
}
