//! Sets names, namespaces, labels, images and replicas (`api/internal/builtins`), and updates references to renamed
//! objects (`api/internal/accumulator/namereferencetransformer.go`).

use json::{Value, json};
use kube_api::schema::is_cluster_scoped;
use sha2::{Digest, Sha256};

use super::{Item, list, text};
use crate::change::pod_spec;
use crate::failure::Failure;

/// Kinds whose names are never changed.
const NAMED: [&str; 3] = ["Namespace", "CustomResourceDefinition", "APIService"];
const WITH_REPLICAS: [&str; 4] = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];

/// Fields that refer to other objects: the enclosing field, the field itself, and the kind of the referenced object.
const REFERENCES: [(&str, &str, &str); 13] = [
    ("configMap", "name", "ConfigMap"),
    ("configMapRef", "name", "ConfigMap"),
    ("configMapKeyRef", "name", "ConfigMap"),
    ("secret", "secretName", "Secret"),
    ("secret", "name", "Secret"),
    ("secretRef", "name", "Secret"),
    ("secretKeyRef", "name", "Secret"),
    ("imagePullSecrets", "name", "Secret"),
    ("tls", "secretName", "Secret"),
    ("persistentVolumeClaim", "claimName", "PersistentVolumeClaim"),
    ("service", "name", "Service"),
    ("", "serviceName", "Service"),
    ("", "serviceAccountName", "ServiceAccount"),
];

/// Applies all settings of a kustomization that affect every object.
pub(super) fn all(kustomization: &Value, items: &mut [Item]) -> Result<(), Failure> {
    let before: Vec<(String, String)> =
        items.iter().map(|item| (item.kind().to_owned(), item.name().to_owned())).collect();
    let namespace = text(kustomization, "namespace");
    let (prefix, suffix) = (text(kustomization, "namePrefix"), text(kustomization, "nameSuffix"));
    for item in items.iter_mut() {
        if !namespace.is_empty() && !is_cluster_scoped(item.kind()) {
            item.object["metadata"]["namespace"] = namespace.into();
        }
        if !namespace.is_empty() && item.kind() == "Namespace" {
            item.object["metadata"]["name"] = namespace.into();
        }
        if !namespace.is_empty() {
            for subject in item.object.get_mut("subjects").and_then(Value::as_array_mut).into_iter().flatten() {
                if subject["kind"] == "ServiceAccount" {
                    subject["namespace"] = namespace.into();
                }
            }
        }
        if !NAMED.contains(&item.kind()) {
            item.object["metadata"]["name"] = format!("{prefix}{}{suffix}", item.name()).into();
        }
    }
    labels(kustomization, items);
    for item in items.iter_mut() {
        for (key, value) in kustomization["commonAnnotations"].as_object().into_iter().flatten() {
            item.object["metadata"]["annotations"][key] = value.clone();
            if let Some(template) = template(item) {
                template["metadata"]["annotations"][key] = value.clone();
            }
        }
    }
    replicas(kustomization, items)?;
    for image in list(&kustomization["images"]) {
        items.iter_mut().for_each(|item| set_image(&mut item.object, image));
    }
    let renamed: Vec<(String, String, String)> = before
        .into_iter()
        .zip(items.iter())
        .map(|((kind, old), item)| (kind, old, item.name().to_owned()))
        .filter(|(_, old, new)| old != new)
        .collect();
    items.iter_mut().for_each(|item| follow(&mut item.object, "", &renamed));
    Ok(())
}

/// The pod template of an object, if it has one.
fn template(item: &mut Item) -> Option<&mut Value> {
    let pointer = pod_spec(item.kind()).filter(|pointer| pointer.contains("template"))?;
    item.object.pointer_mut(pointer.trim_end_matches("/spec"))
}

fn labels(kustomization: &Value, items: &mut [Item]) {
    let mut sets: Vec<(&Value, bool, bool)> = list(&kustomization["labels"])
        .iter()
        .map(|set| (&set["pairs"], set["includeSelectors"] == true, set["includeTemplates"] == true))
        .collect();
    sets.push((&kustomization["commonLabels"], true, true));
    for (pairs, selectors, templates) in sets {
        for (key, value) in pairs.as_object().into_iter().flatten() {
            for item in items.iter_mut() {
                item.object["metadata"]["labels"][key] = value.clone();
                if selectors {
                    select(item, key, value);
                }
                if let (true, Some(template)) = (selectors || templates, template(item)) {
                    template["metadata"]["labels"][key] = value.clone();
                }
            }
        }
    }
}

fn select(item: &mut Item, key: &str, value: &Value) {
    match item.kind() {
        "Service" if item.object["spec"]["selector"].is_object() => {
            item.object["spec"]["selector"][key] = value.clone();
        }
        "ReplicationController" => item.object["spec"]["selector"][key] = value.clone(),
        "Deployment" | "ReplicaSet" | "DaemonSet" | "StatefulSet" => {
            item.object["spec"]["selector"]["matchLabels"][key] = value.clone();
        }
        "NetworkPolicy" => item.object["spec"]["podSelector"]["matchLabels"][key] = value.clone(),
        "PodDisruptionBudget" => item.object["spec"]["selector"]["matchLabels"][key] = value.clone(),
        _ => {}
    }
}

fn replicas(kustomization: &Value, items: &mut [Item]) -> Result<(), Failure> {
    for wanted in list(&kustomization["replicas"]) {
        let name = text(wanted, "name");
        let fits = |item: &&mut Item| item.first_name == name && WITH_REPLICAS.contains(&item.kind());
        let mut found = false;
        for item in items.iter_mut().filter(fits) {
            item.object["spec"]["replicas"] = wanted["count"].clone();
            found = true;
        }
        if !found {
            let words = format!("resource with name {name} does not match a config with the following GVK");
            return Err(Failure::plain(words));
        }
    }
    Ok(())
}

/// Sets the name, tag or digest of an image in all containers that use it.
fn set_image(value: &mut Value, wanted: &Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| set_image(item, wanted)),
        Value::Object(fields) => {
            for (field, inner) in fields.iter_mut() {
                if !matches!(field.as_str(), "containers" | "initContainers") {
                    set_image(inner, wanted);
                    continue;
                }
                for container in inner.as_array_mut().into_iter().flatten() {
                    if let Some(image) = container["image"].as_str().and_then(|image| other_image(image, wanted)) {
                        container["image"] = image.into();
                    }
                }
            }
        }
        _ => {}
    }
}

fn other_image(image: &str, wanted: &Value) -> Option<String> {
    let (bare, digest) = image.split_once('@').map_or((image, None), |(bare, digest)| (bare, Some(digest)));
    let folder = bare.rfind('/').map_or(0, |at| at + 1);
    let (name, tag) = match bare[folder..].find(':') {
        Some(at) => (&bare[..folder + at], Some(&bare[folder + at + 1..])),
        None => (bare, None),
    };
    if name != text(wanted, "name") {
        return None;
    }
    let given = |field: &str| Some(text(wanted, field)).filter(|value| !value.is_empty());
    let name = given("newName").unwrap_or(name);
    Some(match (given("digest"), given("newTag")) {
        (Some(digest), _) => format!("{name}@{digest}"),
        (_, Some(tag)) => format!("{name}:{tag}"),
        _ => match (digest, tag) {
            (Some(digest), _) => format!("{name}@{digest}"),
            (_, Some(tag)) => format!("{name}:{tag}"),
            _ => name.to_owned(),
        },
    })
}

/// Updates all references to renamed objects in a value.
fn follow(value: &mut Value, under: &str, renamed: &[(String, String, String)]) {
    let new = |kind: &str, old: &str| {
        renamed.iter().find(|(of, name, _)| of == kind && name == old).map(|(.., new)| Value::from(new.as_str()))
    };
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| follow(item, under, renamed)),
        Value::Object(fields) => {
            // These references contain the kind of the object.
            if matches!(under, "scaleTargetRef" | "roleRef" | "subjects") {
                let name = new(
                    fields.get("kind").and_then(Value::as_str).unwrap_or_default(),
                    fields.get("name").and_then(Value::as_str).unwrap_or_default(),
                );
                if let Some(name) = name {
                    fields.insert("name", name);
                }
            }
            for (field, inner) in fields.iter_mut() {
                let fits = |(before, named, _): &&(&str, &str, &str)| {
                    named == field && (before.is_empty() || *before == under)
                };
                let kind = REFERENCES.iter().find(fits).map(|(.., kind)| *kind);
                match (kind, inner.as_str()) {
                    (Some(kind), Some(old)) => {
                        if let Some(name) = new(kind, old) {
                            *inner = name;
                        }
                    }
                    _ => follow(inner, field, renamed),
                }
            }
        }
        _ => {}
    }
}

/// Appends a hash of the content to generated names, so that workloads restart when it changes
/// (`api/hasher/hasher.go`).
pub(super) fn hash_names(items: &mut [Item]) {
    let mut renamed = Vec::new();
    for item in items.iter_mut().filter(|item| item.is_hashed) {
        // This hash does not include the name.
        let new = format!("{}-{}", item.name(), hash(&item.object, ""));
        renamed.push((item.kind().to_owned(), item.name().to_owned(), new.clone()));
        item.object["metadata"]["name"] = new.into();
    }
    items.iter_mut().for_each(|item| follow(&mut item.object, "", &renamed));
}

/// The name of an object with a hash of its name and content (`kubectl create --append-hash`).
pub fn hashed_name(object: &Value) -> String {
    let name = object["metadata"]["name"].as_str().unwrap_or_default();
    format!("{name}-{}", hash(object, name))
}

/// The hash of a ConfigMap or Secret with this name (`kyaml/hasher`, `k8s.io/kubectl/pkg/util/hash`).
fn hash(object: &Value, name: &str) -> String {
    let mut hashed = json!({});
    if let Some(data) = object.get("binaryData") {
        hashed["binaryData"] = data.clone();
    }
    hashed["data"] = object.get("data").cloned().unwrap_or_else(|| "".into());
    hashed["kind"] = object["kind"].clone();
    hashed["name"] = name.into();
    if object["kind"] == "Secret" {
        hashed["type"] = object["type"].clone();
    }
    let text = go_compat::go_json::compact(&hashed);
    let hex = format!("{:x}", Sha256::digest(text.as_bytes()));
    // Replaces characters that could form words.
    let letter = |c: char| match c {
        '0' => 'g',
        '1' => 'h',
        '3' => 'k',
        'a' => 'm',
        'e' => 't',
        other => other,
    };
    hex.chars().take(10).map(letter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(image: &str, wanted: Value, expected: Option<&str>) {
        assert_eq!(other_image(image, &wanted).as_deref(), expected, "{image}");
    }

    #[test]
    fn image_transformer_changes_only_the_given_parts() {
        check("nginx", json!({"name": "nginx", "newTag": "1.29"}), Some("nginx:1.29"));
        check("nginx:1.27", json!({"name": "nginx", "newName": "my/nginx"}), Some("my/nginx:1.27"));
        check("reg:5000/a/b:1", json!({"name": "reg:5000/a/b", "digest": "sha256:x"}), Some("reg:5000/a/b@sha256:x"));
        check("nginx", json!({"name": "other", "newTag": "1"}), None);
    }

    #[test]
    fn generated_names_end_in_the_same_hash_as_in_kustomize() {
        let check = |fields: Value, expected: &str| {
            let mut object = json!({"apiVersion": "v1", "metadata": {"name": ""}});
            fields.as_object().into_iter().flatten().for_each(|(field, value)| object[field] = value.clone());
            let mut items = [Item { is_hashed: true, ..Item::new(object) }];
            hash_names(&mut items);
            assert_eq!(items[0].name(), expected, "{fields}");
        };
        check(json!({"kind": "ConfigMap"}), "-6ct58987ht");
        check(json!({"kind": "ConfigMap", "data": {"one": ""}}), "-9g67k2htb6");
        check(json!({"kind": "Secret", "type": "my-type", "data": {"one": ""}}), "-74bd68bm66");
        check(json!({"kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"a": "b"}}), "a-4h2mbtbbt6");
    }
}
