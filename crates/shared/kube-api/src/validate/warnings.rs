//! Warnings about valid objects that are probably not what their author meant (`warnings.go` in `pkg/api/pod` and
//! `pkg/api/service`).

use json::Value;
use std::collections::BTreeSet;

use crate::{Resource, quantity};

/// Labels of nodes that have a new name: the old one, the release that deprecated it, and the new one.
const OLD_LABELS: [(&str, &str, &str); 5] = [
    ("beta.kubernetes.io/arch", "1.14", "kubernetes.io/arch"),
    ("beta.kubernetes.io/instance-type", "1.17", "node.kubernetes.io/instance-type"),
    ("beta.kubernetes.io/os", "1.14", "kubernetes.io/os"),
    ("failure-domain.beta.kubernetes.io/region", "1.17", "topology.kubernetes.io/region"),
    ("failure-domain.beta.kubernetes.io/zone", "1.17", "topology.kubernetes.io/zone"),
];

/// The warnings for a Service, a pod, or an object with a template of pods.
pub fn warnings(resource: &Resource, object: &Value) -> Vec<String> {
    if resource.custom {
        return Vec::new();
    }
    if resource.plural == "services" && !object["spec"]["externalIPs"].items().is_empty() {
        return vec!["spec.externalIPs is deprecated and may no longer be implemented in some clusters".to_owned()];
    }
    let places = ["/spec", "/spec/template/spec", "/spec/jobTemplate/spec/template/spec"];
    let found =
        places.into_iter().find(|place| object.pointer(place).is_some_and(|spec| spec["containers"].is_array()));
    let Some((place, spec)) = found.and_then(|place| Some((place[1..].replace('/', "."), object.pointer(place)?)))
    else {
        return Vec::new();
    };
    let mut all = Vec::new();
    for (key, _) in spec["nodeSelector"].as_object().into_iter().flatten() {
        if let Some((_, since, new)) = OLD_LABELS.iter().find(|(old, ..)| old == key) {
            all.push(format!("{place}.nodeSelector[{key}]: deprecated since v{since}; use {new:?} instead"));
        }
    }
    for (at, one) in spec["topologySpreadConstraints"].items().iter().enumerate() {
        if one["labelSelector"].is_null() {
            let field = format!("{place}.topologySpreadConstraints[{at}].labelSelector");
            all.push(format!("{field}: a null labelSelector results in matching no pod"));
        }
    }
    if spec["terminationGracePeriodSeconds"].as_i64().is_some_and(|seconds| seconds < 0) {
        let why = "must be >= 0; negative values are invalid and will be treated as 1";
        all.push(format!("{place}.terminationGracePeriodSeconds: {why}"));
    }
    for kind in ["initContainers", "containers"] {
        for (at, one) in spec[kind].items().iter().enumerate() {
            container(one, &format!("{place}.{kind}[{at}]"), &mut all);
        }
    }
    all
}

fn container(container: &Value, place: &str, all: &mut Vec<String>) {
    for which in ["limits", "requests"] {
        for name in ["memory", "ephemeral-storage"] {
            let amount = container["resources"][which][name].text();
            if quantity::milli(amount).is_some_and(|amount| amount % 1_000 != 0) {
                let field = format!("{place}.resources.{which}[{name}]");
                all.push(format!("{field}: fractional byte value {amount:?} is invalid, must be an integer"));
            }
        }
    }
    let mut names = BTreeSet::new();
    for (at, variable) in container["env"].items().iter().enumerate() {
        if !names.insert(variable["name"].text()) {
            let why = "which may be dropped when using apply";
            all.push(format!("{place}.env[{at}]: hides previous definition of {}, {why}", variable["name"]));
        }
    }
    let ports = container["ports"].items();
    for (at, port) in ports.iter().enumerate() {
        let is_same = |other: &Value| {
            ["containerPort", "protocol", "hostIP", "hostPort"].iter().all(|key| other[*key] == port[*key])
        };
        if let Some(first) = ports[..at].iter().position(is_same) {
            all.push(format!("{place}.ports[{at}]: duplicate port definition with {place}.ports[{first}]"));
        }
    }
}
