//! ResourceQuotas, which limit the total resources of a namespace
//! (`staging/src/k8s.io/apiserver/pkg/admission/plugin/resourcequota`).

use json::Value;

use super::forbidden;
use crate::context::Context;
use kube_api::quota::{Measure, covers};
use kube_api::{Object, Resource, Status, quantity};

/// Checks the quotas of the namespace before an object is created or updated.
pub(super) fn check(context: &Context, resource: &Resource, old: Option<&Object>, value: &Value) -> Result<(), Status> {
    if !resource.is_namespaced() || !context.cache.may_have_quotas() {
        return Ok(());
    }
    let text = |field: &str| value["metadata"][field].text();
    let (namespace, name) = (text("namespace"), text("name"));
    let refused = |why: String| Err(forbidden(&resource.qualified(), name, &why));
    for (_, quota) in context.cache.range(&format!("/registry/resourcequotas/{namespace}/"), "") {
        if !covers(quota, value) {
            continue;
        }
        // A claim that gets another VolumeAttributesClass is new in the quota of that class.
        let old = old.filter(|old| covers(quota, old));
        // The requested, used and limited amounts of each exceeded resource.
        let mut over: Vec<[String; 4]> = Vec::new();
        let mut missing: Vec<String> = Vec::new();
        for (what, most) in quota.map("/spec/hard").into_iter().flatten() {
            let Some(measure) = Measure::of(what, &resource.group, &resource.plural) else { continue };
            let silent = measure.silent(value);
            if !silent.is_empty() {
                missing.push(format!("{what} for: {}", silent.join(",")));
                continue;
            }
            let wanted = measure.amount(value) - old.map_or(0, |old| measure.amount(old));
            if wanted <= 0 {
                continue;
            }
            let prefix = format!("{}/{namespace}/", resource.prefix);
            let known =
                context.cache.range(&prefix, "").map(|(_, other)| other).chain(context.cache.pending_objects(&prefix));
            let used: i128 = known.filter(|other| covers(quota, other)).map(|other| measure.amount(other)).sum();
            let most = most.text();
            if quantity::milli(most).is_some_and(|most| used + wanted > most) {
                over.push([what.to_string(), measure.show(wanted), measure.show(used), most.to_owned()]);
            }
        }
        missing.sort();
        over.sort();
        if !missing.is_empty() {
            return refused(format!("failed quota: {}: must specify {}", quota.name(), missing.join("; ")));
        }
        if !over.is_empty() {
            let list =
                |at: usize| over.iter().map(|row| format!("{}={}", row[0], row[at])).collect::<Vec<_>>().join(",");
            let (wanted, used, most) = (list(1), list(2), list(3));
            return refused(format!(
                "exceeded quota: {}, requested: {wanted}, used: {used}, limited: {most}",
                quota.name()
            ));
        }
    }
    Ok(())
}
