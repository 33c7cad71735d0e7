//! Computes the usage of ResourceQuotas (`pkg/controller/resourcequota`). The API server enforces them.

use crate::controller::{Controller, Enqueued, Plan, View};
use crate::pods;
use json::{Value, json};
use kube_api::quota::{Measure, covers};
use kube_api::{Object, quantity};
use kube_runtime::client::{Change, key, kinds, split};
use kube_types::{ResourceQuotaSpec, ResourceQuotaStatus, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "resourcequota-controller", kind: "ResourceQuota", workers: 5, seeds: &[], enqueue, sync };

/// The fields of a quota that matter.
fn relevant_fields(quota: &Object) -> (ResourceQuotaSpec<'_>, ResourceQuotaStatus<'_>) {
    let quota = quota.as_resource_quota();
    (quota.spec(), quota.status())
}

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::QUOTAS {
        if change.old.as_ref().map(relevant_fields) != change.new.as_ref().map(relevant_fields) {
            enqueued.push((key(object), Micros::ZERO));
        }
        return;
    }
    let counts = match (&change.old, &change.new) {
        (Some(old), Some(new)) if *kind == kinds::PODS => !pods::is_done(old) && pods::is_done(new),
        // A claim can grow, and a Service can get node ports.
        (Some(old), Some(new)) if *kind == kinds::CLAIMS => {
            old.as_persistent_volume_claim().spec() != new.as_persistent_volume_claim().spec()
        }
        (Some(old), Some(new)) if *kind == kinds::SERVICES => old.as_service().spec() != new.as_service().spec(),
        (Some(_), Some(_)) => false,
        _ => kind.namespaced,
    };
    if counts {
        let quotas = view.client.cache(&kinds::QUOTAS).in_namespace(object.namespace());
        enqueued.extend(quotas.map(|quota| (key(quota), Micros::ZERO)));
    }
}

/// The usage of a resource in a quota.
fn used(view: &View, quota: &Object, what: &str) -> String {
    for (kind, cache) in view.client.kinds() {
        if let Some(measure) = Measure::of(what, &kind.group, &kind.plural) {
            let objects = cache.in_namespace(quota.namespace()).filter(|object| covers(quota, object));
            return measure.show(objects.map(|object| measure.amount(object)).sum());
        }
    }
    "0".to_owned()
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(quota) = view.client.cache(&kinds::QUOTAS).get(namespace, name) else { return plan };
    let hard = quota.as_resource_quota().spec().hard().as_map().map_or_else(|| json!({}), |hard| json!(hard));
    let mut counts = json!({});
    for (name, _) in hard.as_object().into_iter().flatten() {
        counts[name] = used(view, quota, name).into();
    }
    let milli = |amount: &Value| amount.as_str().and_then(quantity::milli);
    let old = quota.as_resource_quota().status().used().as_map();
    let is_same = *quota.as_resource_quota().status().hard().json() == hard
        && counts.as_object().is_some_and(|counts| {
            old.is_some_and(|old| {
                old.len() == counts.len()
                    && counts.iter().all(|(name, new)| old.get(name).is_some_and(|old| milli(old) == milli(new)))
            })
        });
    if !is_same {
        let status = json!({ "hard": hard, "used": counts });
        plan.then(kinds::QUOTAS.update_status(quota.edit(|quota| quota["status"] = status)));
    }
    plan
}
