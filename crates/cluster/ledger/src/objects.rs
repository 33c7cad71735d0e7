//! The notices for an object of the API.

use json::Value;
use kube_api::schema::types;

use crate::marks::{Mark, Marks};
use crate::{annotations, cases, components, fields, images, settings};

/// The notices for an object that the API server has stored, without repetitions.
pub fn of_object(object: &Value) -> Vec<String> {
    let mut found = Vec::new();
    let group =
        object["apiVersion"].as_str().and_then(|version| version.split_once('/')).map_or("", |(group, _)| group);
    let kind = object["kind"].text();
    let is_built_in = kube_api::built_in().iter().any(|resource| *resource.group == *group && *resource.kind == *kind);
    match types().name_of(group, kind).filter(|_| is_built_in) {
        Some(name) => walk(name, object, &mut found),
        None => found.extend(annotations::of_custom_kind(group, kind)),
    }
    for metadata in [&object["metadata"], &object["spec"]["template"]["metadata"]] {
        found.extend(annotations::of_metadata(metadata));
    }
    found.extend(annotations::of_workload(object));
    found.extend(components::of_workload(object));
    if kind == "ConfigMap" && object["metadata"]["namespace"] == "kube-system" {
        found.extend(settings::of_config_map(object));
    }
    if kind == "ConfigMap" {
        found.extend(images::of_config_map(object));
    }
    found.extend(cases::of_object(object));
    let mut unique = Vec::new();
    for notice in found {
        if !unique.contains(&notice) && !cases::is_generated(object, &notice) {
            unique.push(notice);
        }
    }
    unique
}

/// The notices for the manifest of a static pod: for its fields, and for the flags of a component.
pub fn of_manifest(text: &str) -> Vec<String> {
    let Some(pod) = yaml::documents(text).ok().and_then(|documents| documents.into_iter().next()) else {
        return Vec::new();
    };
    let mut found = of_object(&pod);
    let resource = kube_api::built_in().into_iter().find(|resource| resource.is("", "pods") && pod["kind"] == "Pod");
    let decoded =
        resource.and_then(|resource| kube_api::schema::decode("Warn", &resource, pod.clone(), &Value::Null).ok());
    let unknown = decoded.iter().flat_map(|(_, warnings)| warnings).filter_map(|warning| warning.split('"').nth(1));
    found.extend(unknown.map(|field| crate::spelling::misspelt("a Pod", field, "")));
    for container in pod["spec"]["containers"].items() {
        let lists = ["command", "args"].into_iter().filter_map(|field| container[field].as_array());
        let words: Vec<&str> = lists.flatten().filter_map(Value::as_str).collect();
        if !has_flag_of_other_etcd(container["image"].text(), &words) {
            found.extend(settings::of_command_line(&words));
        }
    }
    found
}

/// Whether a command line gives etcd a flag that the release in its image lacks, so that it ends at once.
fn has_flag_of_other_etcd(image: &str, words: &[&str]) -> bool {
    let (_, tag) = image.rsplit_once(':').unwrap_or_default();
    let release = kube_runtime::etcd_ports::release(tag);

    let mut flags = words.iter().filter_map(|word| word.strip_prefix("--")?.split('=').next());
    words.first().is_some_and(|program| container_api::base_name(program) == "etcd")
        && flags.any(|name| !release.has_server_flag(name))
}

/// Adds the notices for a value of a type, or for a list of such values.
fn walk(name: &str, value: &Value, found: &mut Vec<String>) {
    let (Some(known), Some(marks)) = (types().get(name), marks_of(name)) else { return };
    if let Some(items) = value.as_array() {
        return items.iter().for_each(|item| walk(name, item, found));
    }
    if name == "Container" {
        found.extend(value["image"].as_str().and_then(images::of_image));
        found.extend(images::of_arguments(value));
        found.extend(cases::of_container(value));
    }
    for field in known.fields.iter().filter(|field| !fields::is_common(field.name())) {
        let Some(inside) = value.get(field.name()) else { continue };
        let short = name.rsplit('.').next().unwrap_or(name);
        found.extend(marks.notice(field.name(), inside, &|| format!("the field {} of {short}", field.name())));
        if let Mark::Simulated = marks.of(field.name()) {
            walk(field.kind().trim_start_matches('['), inside, found);
        }
    }
}

pub(crate) fn marks_of(name: &str) -> Option<&'static Marks> {
    // An ephemeral container has the fields of any other, and one more.
    let name = if name == "EphemeralContainer" { "Container" } else { name };
    fields::fields().find(|marks| marks.subject == name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn pod(spec: Value) -> Vec<String> {
        of_object(&json!({ "apiVersion": "v1", "kind": "Pod", "spec": spec }))
    }

    #[test]
    fn only_a_field_that_is_set_gives_a_notice() {
        assert_eq!(pod(json!({ "hostIPC": false, "containers": [{ "image": "nginx" }] })), [""; 0]);
        let volumes = json!([{ "name": "a", "nfs": { "path": "/" } }, { "name": "b", "nfs": { "path": "/b" } }]);
        let found = pod(json!({ "volumes": volumes }));
        assert!(matches!(&found[..], [one] if one.contains("the field nfs of Volume")), "{found:?}");
    }

    #[test]
    fn a_gap_can_concern_single_values() {
        let claim = |mode: &str| {
            of_object(&json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": { "volumeMode": mode } }))
        };
        assert_eq!([claim("Filesystem").len(), claim("Block").len()], [0, 1]);
    }

    #[test]
    fn a_custom_kind_with_the_name_of_a_built_in_one_has_no_marks() {
        let spec = json!({ "trafficDistribution": "PreferClose" });
        assert_eq!(of_object(&json!({ "apiVersion": "serving.example/v1", "kind": "Service", "spec": spec })), [""; 0]);
    }

    #[test]
    fn a_manifest_is_checked_with_its_flags() {
        let text = "{apiVersion: v1, kind: Pod, spec: {containers: [{command: [kube-apiserver, --goaway-chance=1]}]}}";
        assert!(of_manifest(text)[0].contains("the flag --goaway-chance of kube-apiserver"));
        assert_eq!(of_manifest("{"), [""; 0]);
    }
}
