//! Computes the usage of a ResourceQuota. The API server rejects requests that exceed the quota, and a controller
//! reports the usage (`pkg/quota/v1/evaluator/core`).

use super::{Object, pods::has_resources, quantity, selector::set_based};
use json::Value;

/// What a quota measures for objects of a kind.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Measure<'a> {
    /// The number of objects. Pods that have ended count only for `count/pods`.
    Objects {
        ended: bool,
    },
    /// The requests or limits of a pod's containers.
    Containers {
        which: &'static str,
        resource: &'a str,
    },
    /// The requested storage of a claim, of any storage class or of this one.
    Storage(Option<&'a str>),
    Claims(&'a str),
    NodePorts,
    LoadBalancers,
}

impl<'a> Measure<'a> {
    /// Returns the measure for a resource name of a quota; `None` if it does not apply to this kind.
    pub fn of(what: &'a str, group: &str, plural: &str) -> Option<Self> {
        if let Some(of) = what.strip_prefix("count/") {
            let (name, of_group) = of.split_once('.').unwrap_or((of, ""));
            return (name == plural && of_group == group).then_some(Self::Objects { ended: true });
        }
        if !group.is_empty() {
            return None;
        }
        const COUNTED: [&str; 7] = [
            "pods",
            "services",
            "configmaps",
            "secrets",
            "persistentvolumeclaims",
            "replicationcontrollers",
            "resourcequotas",
        ];
        if what == plural && COUNTED.contains(&what) {
            return Some(Self::Objects { ended: false });
        }
        Some(match plural {
            "pods" => match what.split_once('.') {
                None if matches!(what, "cpu" | "memory" | "ephemeral-storage") => {
                    Self::Containers { which: "requests", resource: what }
                }
                Some(("requests", resource)) if resource != "storage" => {
                    Self::Containers { which: "requests", resource }
                }
                Some(("limits", resource)) => Self::Containers { which: "limits", resource },
                _ => return None,
            },
            "persistentvolumeclaims" => match what.split_once(".storageclass.storage.k8s.io/") {
                Some((class, "requests.storage")) => Self::Storage(Some(class)),
                Some((class, "persistentvolumeclaims")) => Self::Claims(class),
                None if what == "requests.storage" => Self::Storage(None),
                _ => return None,
            },
            "services" => match what {
                "services.nodeports" => Self::NodePorts,
                "services.loadbalancers" => Self::LoadBalancers,
                _ => return None,
            },
            _ => return None,
        })
    }

    /// The usage of an object, in thousandths.
    pub fn amount(self, object: &Value) -> i128 {
        let has_ended = matches!(object["status"]["phase"].as_str(), Some("Succeeded" | "Failed"));
        if has_ended && !matches!(self, Self::Objects { ended: true }) {
            return 0;
        }
        let spec = &object["spec"];
        let is_of = |class: &str| spec["storageClassName"] == class;
        let count = |fits: bool| if fits { 1_000 } else { 0 };
        let of = |text: &Value| text.as_str().and_then(quantity::milli).unwrap_or(0);
        match self {
            Self::Objects { .. } => 1_000,
            Self::Containers { which, resource } => {
                let of_list = |list: &str| spec[list].items().iter();
                let amount = |container: &Value| of(&container["resources"][which][resource]);
                let first = of_list("initContainers").map(amount).max().unwrap_or(0);
                match &spec["resources"][which][resource] {
                    Value::Null => of_list("containers").map(amount).sum::<i128>().max(first),
                    whole => of(whole),
                }
            }
            Self::Storage(class) if class.is_none_or(is_of) => of(&spec["resources"]["requests"]["storage"]),
            Self::Storage(_) => 0,
            Self::Claims(class) => count(is_of(class)),
            Self::NodePorts if matches!(spec["type"].as_str(), Some("NodePort" | "LoadBalancer")) => {
                spec["ports"].as_array().map_or(0, |ports| ports.len() as i128 * 1_000)
            }
            Self::NodePorts => 0,
            Self::LoadBalancers => count(spec["type"] == "LoadBalancer"),
        }
    }

    /// Formats an amount as in a quota.
    pub fn show(self, amount: i128) -> String {
        match self {
            Self::Containers { resource, .. } => quantity::show(resource, amount),
            Self::Storage(_) => quantity::show("storage", amount),
            _ => (amount / 1_000).to_string(),
        }
    }

    /// The containers without a value that the quota requires.
    pub fn silent(self, pod: &Value) -> Vec<&str> {
        let Self::Containers { which, resource: resource @ ("cpu" | "memory") } = self else { return Vec::new() };
        if has_resources(&pod["spec"]["resources"]) {
            return Vec::new();
        }
        let containers =
            ["containers", "initContainers"].into_iter().flat_map(|list| pod["spec"][list].as_array()).flatten();
        let silent = containers.filter(|container| container["resources"][which][resource].is_null());
        silent.filter_map(|container| container["name"].as_str()).collect()
    }
}

/// Whether an object matches the scopes of a quota. A quota with scopes only applies to pods and claims.
pub fn covers(quota: &Object, object: &Value) -> bool {
    let exists = |scope: &Value| matches_scope(scope, "Exists", &[], object);
    quota.list("/spec/scopes").iter().all(exists)
        && quota.list("/spec/scopeSelector/matchExpressions").iter().all(|one| {
            let values = one["values"].items();
            matches_scope(&one["scopeName"], one["operator"].text(), values, object)
        })
}

/// Whether an object matches a scope (`podMatchesScopeFunc`, `pvcMatchesScopeFunc`). Only scopes for classes have other
/// operators than `Exists`.
fn matches_scope(scope: &Value, operator: &str, values: &[Value], object: &Value) -> bool {
    let (spec, status) = (&object["spec"], &object["status"]);
    let has_class = |class: &Value| {
        let class = class.as_str().filter(|class| !class.is_empty());
        set_based(operator, class, values)
    };
    let scope = scope.text();
    if spec["accessModes"].is_array() {
        // While a volume is changed, its claim has two classes.
        let classes = [
            &spec["volumeAttributesClassName"],
            &status["currentVolumeAttributesClassName"],
            &status["modifyVolumeStatus"]["targetVolumeAttributesClassName"],
        ];
        let mut classes: Vec<&Value> = classes.into_iter().filter(|class| class.is_string()).collect();
        if classes.is_empty() {
            classes.push(&Value::Null);
        }
        return scope == "VolumeAttributesClass" && classes.into_iter().any(has_class);
    }
    match scope {
        _ if !spec["containers"].is_array() => false,
        "Terminating" => !spec["activeDeadlineSeconds"].is_null(),
        "NotTerminating" => spec["activeDeadlineSeconds"].is_null(),
        "BestEffort" => is_best_effort(spec),
        "NotBestEffort" => !is_best_effort(spec),
        "PriorityClass" => has_class(&spec["priorityClassName"]),
        "CrossNamespacePodAffinity" => has_foreign_affinity(&spec["affinity"]),
        _ => false,
    }
}

/// Whether one of a pod's affinity terms selects pods in other namespaces.
fn has_foreign_affinity(affinity: &Value) -> bool {
    let mut terms = ["podAffinity", "podAntiAffinity"].into_iter().flat_map(|kind| {
        let list = |list: &str| affinity[kind][list].items().iter();
        let preferred = list("preferredDuringSchedulingIgnoredDuringExecution").map(|term| &term["podAffinityTerm"]);
        list("requiredDuringSchedulingIgnoredDuringExecution").chain(preferred)
    });
    terms.any(|term| {
        term["namespaces"].as_array().is_some_and(|names| !names.is_empty()) || term["namespaceSelector"].is_object()
    })
}

fn is_best_effort(spec: &Value) -> bool {
    let containers = ["containers", "initContainers"].into_iter().flat_map(|list| spec[list].as_array()).flatten();
    let mut amounts =
        containers.flat_map(|container| ["requests", "limits"].map(|which| &container["resources"][which]));
    amounts.all(|amounts| amounts["cpu"].is_null() && amounts["memory"].is_null())
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(what: &str, plural: &str, object: Value, expected: Option<&str>) {
        let measure = Measure::of(what, if plural == "deployments" { "apps" } else { "" }, plural);
        assert_eq!(measure.map(|measure| measure.show(measure.amount(&object))).as_deref(), expected, "{what}");
    }

    #[test]
    fn objects_are_counted_by_what_a_quota_limits() {
        let pod = |phase: &str| {
            let container = json!({ "resources": { "requests": { "cpu": "250m", "memory": "64Mi" } } });
            json!({ "spec": { "containers": [container, container] }, "status": { "phase": phase } })
        };
        check("pods", "pods", pod("Running"), Some("1"));
        check("pods", "pods", pod("Failed"), Some("0"));
        check("count/pods", "pods", pod("Failed"), Some("1"));
        check("cpu", "pods", pod("Running"), Some("500m"));
        check("requests.memory", "pods", pod("Running"), Some("128Mi"));
        check("count/deployments.apps", "deployments", json!({}), Some("1"));
        check("services", "pods", pod("Running"), None);
        let claim =
            json!({ "spec": { "storageClassName": "fast", "resources": { "requests": { "storage": "2Gi" } } } });
        check("requests.storage", "persistentvolumeclaims", claim.clone(), Some("2Gi"));
        check("slow.storageclass.storage.k8s.io/requests.storage", "persistentvolumeclaims", claim, Some("0"));
        let service = json!({ "spec": { "type": "NodePort", "ports": [{}, {}] } });
        check("services.nodeports", "services", service, Some("2"));
    }

    #[test]
    fn scopes_choose_pods() {
        let check = |spec: Value, pod: Value, expected: bool| {
            let quota: Object = json!({ "spec": spec }).into();
            assert_eq!(covers(&quota, &json!({ "spec": pod })), expected, "{spec} of {pod}", spec = quota["spec"]);
        };
        let pod = json!({ "containers": [{}], "priorityClassName": "high" });
        check(json!({}), json!({}), true);
        check(json!({ "scopes": ["BestEffort"] }), pod.clone(), true);
        check(json!({ "scopes": ["BestEffort", "Terminating"] }), pod.clone(), false);
        check(json!({ "scopes": ["BestEffort"] }), json!({ "type": "ClusterIP" }), false);
        let select = |operator: &str, value: &str| {
            let one = json!({ "scopeName": "PriorityClass", "operator": operator, "values": [value] });
            json!({ "scopeSelector": { "matchExpressions": [one] } })
        };
        check(select("In", "high"), pod.clone(), true);
        check(select("In", "low"), pod.clone(), false);
        check(select("NotIn", "low"), pod, true);
        let claim = |class: Value| json!({ "accessModes": ["ReadWriteOnce"], "volumeAttributesClassName": class });
        check(json!({ "scopes": ["VolumeAttributesClass"] }), claim(json!("gold")), true);
        check(json!({ "scopes": ["VolumeAttributesClass"] }), claim(Value::Null), false);
        let class = |operator: &str| {
            json!({ "scopeSelector": { "matchExpressions": [
            { "scopeName": "VolumeAttributesClass", "operator": operator, "values": ["gold"] }] } })
        };
        check(class("In"), claim(json!("gold")), true);
        check(class("In"), claim(json!("silver")), false);
        check(class("NotIn"), claim(Value::Null), true);
        check(class("NotIn"), json!({ "type": "ClusterIP" }), false);
    }
}
