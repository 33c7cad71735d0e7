//! Defaults of pods and pod templates (`pkg/apis/core/v1/defaults.go`).

use json::{Value, json};

use super::{items, protocol, set};
use crate::pods::has_resources;
use crate::quantity::Amount;

/// Sets the defaults in the `spec` of a pod.
pub fn spec(spec: &mut Value) {
    items(spec, "volumes").for_each(volume);
    for list in ["initContainers", "containers", "ephemeralContainers"] {
        items(spec, list).for_each(container);
    }
    set(spec, "restartPolicy", || "Always".into());
    set(spec, "terminationGracePeriodSeconds", || 30.into());
    set(spec, "dnsPolicy", || "ClusterFirst".into());
    set(spec, "securityContext", || json!({}));
    set(spec, "schedulerName", || "default-scheduler".into());
    let account = spec["serviceAccountName"].clone();
    if account.is_string() {
        set(spec, "serviceAccount", || account);
    } else if spec["serviceAccount"].is_string() {
        let account = spec["serviceAccount"].clone();
        set(spec, "serviceAccountName", || account);
    }
}

/// Sets the host ports of a pod in the host's network. Templates are not changed.
pub fn host_ports(spec: &mut Value) {
    if spec["hostNetwork"] != true {
        return;
    }
    for list in ["initContainers", "containers"] {
        for port in items(spec, list).flat_map(|container| items(container, "ports")) {
            let number = port["containerPort"].clone();
            set(port, "hostPort", || number);
        }
    }
}

/// Sets the requests of a pod's containers that only have limits. Templates are not changed.
pub fn requests(spec: &mut Value) {
    for list in ["initContainers", "containers"] {
        for container in items(spec, list) {
            let limits = container["resources"]["limits"].clone();
            for (resource, amount) in limits.as_object().into_iter().flatten() {
                set(&mut container["resources"]["requests"], resource, || amount.clone());
            }
        }
    }
    if has_resources(&spec["resources"]) {
        whole_requests(spec);
    }
}

/// Sets the default for the pod-level requests: the sum of the containers' requests, or else the pod-level limits
/// (`setDefaultPodRequests`).
fn whole_requests(spec: &mut Value) {
    for resource in ["cpu", "memory"] {
        let asked = spec["containers"].items().iter();
        let asked = asked.filter_map(|container| container["resources"]["requests"][resource].as_str());
        let sum = asked.map(Amount::of).reduce(Amount::plus).map(|sum| sum.to_string().into());
        let limit = spec["resources"]["limits"].get(resource).cloned();
        if let Some(amount) = sum.or(limit) {
            set(&mut spec["resources"]["requests"], resource, || amount);
        }
    }
}

/// Sets the defaults of containers that were added to a running pod.
pub fn ephemeral_containers(spec: &mut Value) {
    items(spec, "ephemeralContainers").for_each(container);
}

fn container(container: &mut Value) {
    items(container, "ports").for_each(protocol);
    for variable in items(container, "env") {
        if variable["valueFrom"]["fieldRef"].is_object() {
            set(&mut variable["valueFrom"]["fieldRef"], "apiVersion", || "v1".into());
        }
    }
    set(container, "resources", || json!({}));
    for name in ["livenessProbe", "readinessProbe", "startupProbe"] {
        if container[name].is_object() {
            probe(&mut container[name]);
        }
    }
    for hook in ["postStart", "preStop"] {
        if container["lifecycle"][hook]["httpGet"].is_object() {
            http(&mut container["lifecycle"][hook]["httpGet"]);
        }
    }
    set(container, "terminationMessagePath", || "/dev/termination-log".into());
    set(container, "terminationMessagePolicy", || "File".into());
    let image = container["image"].text().to_owned();
    set(container, "imagePullPolicy", || pull_policy(&image).into());
}

/// The default policy for an image, which is different if it has no tag, or the tag `latest`.
fn pull_policy(image: &str) -> &'static str {
    let name = image.rsplit('/').next().unwrap_or_default();
    let is_latest = !image.contains('@') && name.split_once(':').is_none_or(|(_, tag)| tag == "latest");
    // A name that cannot be parsed has no tag, not even `latest`.
    let repository = name.split(':').next().unwrap_or_default();
    let is_part = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    let is_valid = repository.starts_with(is_part)
        && repository.ends_with(is_part)
        && repository.chars().all(|c| is_part(c) || "._-".contains(c))
        && image.len() <= 255
        && !image.starts_with(['.', '/']);
    if is_latest && is_valid { "Always" } else { "IfNotPresent" }
}

fn probe(probe: &mut Value) {
    if probe["httpGet"].is_object() {
        http(&mut probe["httpGet"]);
    }
    if probe["grpc"].is_object() {
        set(&mut probe["grpc"], "service", || "".into());
    }
    for (field, number) in
        [("timeoutSeconds", 1), ("periodSeconds", 10), ("successThreshold", 1), ("failureThreshold", 3)]
    {
        set(probe, field, || number.into());
    }
}

fn http(get: &mut Value) {
    set(get, "path", || "/".into());
    set(get, "scheme", || "HTTP".into());
}

fn volume(volume: &mut Value) {
    // `emptyDir:` without a value is null, which is no source.
    let has_source = volume.as_object().into_iter().flatten().any(|(name, value)| name != "name" && !value.is_null());
    if !has_source {
        volume["emptyDir"] = json!({});
    }
    volume_source(volume);
    if volume["downwardAPI"].is_object() {
        field_versions(&mut volume["downwardAPI"]);
    }
    if volume["ephemeral"]["volumeClaimTemplate"].is_object() {
        set(&mut volume["ephemeral"]["volumeClaimTemplate"]["spec"], "volumeMode", || "Filesystem".into());
    }
    if let Some(image) = volume["image"]["reference"].as_str().map(str::to_owned) {
        set(&mut volume["image"], "pullPolicy", || pull_policy(&image).into());
    }
}

/// Sets the defaults of a volume's source, such as file modes.
pub fn volume_source(volume: &mut Value) {
    for source in ["secret", "configMap", "projected", "downwardAPI"] {
        if volume.get(source).is_some_and(Value::is_object) {
            set(&mut volume[source], "defaultMode", || 420.into());
        }
    }
    if volume.get("hostPath").is_some_and(Value::is_object) {
        set(&mut volume["hostPath"], "type", || "".into());
    }
    if volume.get("projected").is_some_and(Value::is_object) {
        for source in items(&mut volume["projected"], "sources") {
            if source["serviceAccountToken"].is_object() {
                set(&mut source["serviceAccountToken"], "expirationSeconds", || 3_600.into());
            }
            field_versions(&mut source["downwardAPI"]);
        }
    }
}

/// Sets the API version of the fields that the files of a `downwardAPI` source show.
fn field_versions(source: &mut Value) {
    for item in items(source, "items").filter(|item| item["fieldRef"].is_object()) {
        set(&mut item["fieldRef"], "apiVersion", || "v1".into());
    }
}

#[cfg(test)]
mod tests {
    use json::json;

    #[test]
    fn volume_without_a_source_is_an_empty_directory() {
        let volumes = json!([{ "name": "a" }, { "name": "b", "emptyDir": null }, { "name": "c", "rbd": {} }]);
        let mut pod = json!({ "volumes": volumes });
        super::spec(&mut pod);
        let sources = [0, 1, 2].map(|at: usize| pod["volumes"][at]["emptyDir"].clone());
        assert_eq!(sources, [json!({}), json!({}), json!(null)]);
    }
}
