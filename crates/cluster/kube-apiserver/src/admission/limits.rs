//! LimitRanges: default requests and limits of containers, and bounds for containers, pods and claims
//! (`plugin/pkg/admission/limitranger`).

use json::{Value, json};

use super::forbidden;
use crate::context::Context;
use kube_api::{Resource, Status, quantity};

const ANNOTATION: &str = "kubernetes.io/limit-ranger";

/// Sets the defaults of a pod, and checks pods and claims.
pub(super) fn apply(context: &Context, resource: &Resource, value: &mut Value) -> Result<(), Status> {
    let namespace = value["metadata"]["namespace"].text().to_owned();
    let prefix = format!("/registry/limitranges/{namespace}/");
    let limits: Vec<Value> =
        context.cache.range(&prefix, "").flat_map(|(_, range)| range.list("/spec/limits").to_vec()).collect();
    if limits.is_empty() {
        return Ok(());
    }
    if resource.plural == "pods" {
        set_defaults(value, &limits);
    }
    let mut why = Vec::new();
    for limit in &limits {
        let kind = limit["type"].text();
        let containers = || value["spec"]["containers"].items().iter();
        match (kind, resource.plural.as_ref()) {
            ("Container", "pods") => {
                let first = value["spec"]["initContainers"].items().iter();
                containers().chain(first).for_each(|container| check(&container["resources"], limit, kind, &mut why));
            }
            ("Pod", "pods") => {
                let all = json!({ "requests": sum(containers(), "requests"), "limits": sum(containers(), "limits") });
                check(&all, limit, kind, &mut why);
            }
            ("PersistentVolumeClaim", "persistentvolumeclaims") => {
                check(&value["spec"]["resources"], limit, kind, &mut why);
            }
            _ => {}
        }
    }
    let why = match why.as_slice() {
        [] => return Ok(()),
        [one] => one.clone(),
        many => format!("[{}]", many.join(", ")),
    };
    Err(forbidden(&resource.plural, value["metadata"]["name"].text(), &why))
}

/// Sets missing requests and limits of containers, and records this in an annotation.
fn set_defaults(pod: &mut Value, limits: &[Value]) {
    let mut changes = Vec::new();
    for (list, word) in [("containers", "container"), ("initContainers", "init container")] {
        for container in pod["spec"].get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
            for (from, to, what) in [("defaultRequest", "requests", "request"), ("default", "limits", "limit")] {
                let mut set = Vec::new();
                for (name, amount) in limits.iter().filter_map(|limit| limit[from].as_object()).flatten() {
                    if container["resources"][to][name].is_null() {
                        container["resources"][to][name] = amount.clone();
                        set.push(name.as_str());
                    }
                }
                set.sort_unstable();
                if !set.is_empty() {
                    let name = container["name"].text();
                    changes.push(format!("{} {what} for {word} {name}", set.join(", ")));
                }
            }
        }
    }
    if !changes.is_empty() {
        pod["metadata"]["annotations"][ANNOTATION] = format!("LimitRanger plugin set: {}", changes.join("; ")).into();
    }
}

/// The total of the containers' requests or limits.
fn sum<'a>(containers: impl Iterator<Item = &'a Value>, which: &str) -> Value {
    let mut total: Vec<(&str, i128)> = Vec::new();
    for (name, amount) in containers.filter_map(|container| container["resources"][which].as_object()).flatten() {
        let amount = amount.as_str().and_then(quantity::milli).unwrap_or(0);
        match total.iter_mut().find(|(known, _)| known == name) {
            Some((_, sum)) => *sum += amount,
            None => total.push((name, amount)),
        }
    }
    total
        .into_iter()
        .map(|(name, sum)| (name.to_owned(), quantity::show(name, sum).into()))
        .collect::<json::Map>()
        .into()
}

/// Checks requests and limits against an item of a LimitRange for this type of object.
fn check(resources: &Value, limit: &Value, kind: &str, why: &mut Vec<String>) {
    let text = |which: &str, name: &str| resources[which][name].as_str();
    let milli = |text: &str| quantity::milli(text).unwrap_or(0);
    let bounds = |which: &str| limit[which].as_object().into_iter().flatten();
    for (name, least) in bounds("min") {
        let least = least.text();
        let head = format!("minimum {name} usage per {kind} is {least}");
        let low = |which: &str| text(which, name).filter(|has| milli(has) < milli(least));
        match (text("requests", name), low("requests"), low("limits")) {
            (None, ..) => why.push(format!("{head}.  No request is specified")),
            (_, Some(has), _) => why.push(format!("{head}, but request is {has}")),
            (_, _, Some(has)) => why.push(format!("{head}, but limit is {has}")),
            _ => {}
        }
    }
    for (name, most) in bounds("max") {
        let most = most.text();
        let head = format!("maximum {name} usage per {kind} is {most}");
        let high = |which: &str| text(which, name).filter(|has| milli(has) > milli(most));
        // Claims have requests, but no limits.
        let is_claim = kind == "PersistentVolumeClaim";
        match (text("limits", name), high("limits"), high("requests")) {
            (None, ..) if !is_claim => why.push(format!("{head}.  No limit is specified")),
            (_, Some(has), _) => why.push(format!("{head}, but limit is {has}")),
            (_, _, Some(has)) => why.push(format!("{head}, but request is {has}")),
            _ => {}
        }
    }
    for (name, most) in bounds("maxLimitRequestRatio") {
        let shown = most.text();
        let head = format!("{name} max limit to request ratio per {kind} is {shown}");
        let amount = |which: &str| text(which, name).map(milli).filter(|amount| *amount > 0);
        match (amount("requests"), amount("limits")) {
            (None, _) => why.push(format!("{head}, but no request is specified or request is 0")),
            (_, None) => why.push(format!("{head}, but no limit is specified or limit is 0")),
            (Some(request), Some(limit)) if limit * 1_000 > request * milli(shown) => {
                why.push(format!("{head}, but provided ratio is {:.6}", limit as f64 / request as f64));
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_one(resources: Value, limit: Value, kind: &str, expected: &[&str]) {
        let mut why = Vec::new();
        check(&resources, &limit, kind, &mut why);
        assert_eq!(why, expected);
    }

    #[test]
    fn limit_range_violations_are_reported() {
        let asks = json!({ "requests": { "cpu": "100m" }, "limits": { "cpu": "1" } });
        check_one(asks.clone(), json!({ "min": { "cpu": "50m" }, "max": { "cpu": "1" } }), "Container", &[]);
        check_one(
            asks,
            json!({ "min": { "cpu": "200m" }, "max": { "cpu": "500m" }, "maxLimitRequestRatio": { "cpu": "4" } }),
            "Pod",
            &[
                "minimum cpu usage per Pod is 200m, but request is 100m",
                "maximum cpu usage per Pod is 500m, but limit is 1",
                "cpu max limit to request ratio per Pod is 4, but provided ratio is 10.000000",
            ],
        );
        check_one(
            json!({ "requests": { "storage": "2Gi" } }),
            json!({ "max": { "storage": "1Gi" } }),
            "PersistentVolumeClaim",
            &["maximum storage usage per PersistentVolumeClaim is 1Gi, but request is 2Gi"],
        );
    }
}
