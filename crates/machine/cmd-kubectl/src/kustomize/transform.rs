//! Sets names, namespaces, labels, images and replicas (`api/internal/builtins`).

use json::{Value, json};
use kube_api::schema::is_cluster_scoped;
use sha2::{Digest, Sha256};

use super::fields::{self, Field};
use super::{Directory, Item, patch, replace};
use crate::failure::Failure;

/// Kinds whose names are never changed.
const NAMED: [&str; 3] = ["Namespace", "CustomResourceDefinition", "APIService"];

/// Runs the transformers that the fields of a kustomization stand for (`api/internal/target/kusttarget_configplugin.go`).
pub(super) fn all(at: &Directory, own: &Value, known: &[Field], items: &mut Vec<Item>) -> Result<(), Failure> {
    let of = |section: &str| known.iter().filter(|field| field.section == section).cloned().collect::<Vec<_>>();
    let mut step = |kind: &str, settings: &Value, fields: &[Field]| run(at, kind, settings, fields, items);
    step("PatchStrategicMergeTransformer", &json!({"paths": own["patchesStrategicMerge"]}), &[])?;
    own["patches"].items().iter().try_for_each(|entry| step("PatchTransformer", entry, &[]))?;
    step("NamespaceTransformer", &json!({"metadata": {"namespace": own["namespace"]}}), &of("namespace"))?;
    step("PrefixTransformer", &json!({"prefix": own["namePrefix"]}), &of("namePrefix"))?;
    step("SuffixTransformer", &json!({"suffix": own["nameSuffix"]}), &of("nameSuffix"))?;
    for set in own["labels"].items() {
        let more = match (set["includeSelectors"] == true, set["includeTemplates"] == true) {
            (true, _) => of("commonLabels"),
            (_, true) => of("templateLabels"),
            _ => fields::listed("", &json!([{"path": "metadata/labels", "create": true}])),
        };
        let fields = [fields::listed("", &set["fields"]), of("labels"), more].concat();
        step("LabelTransformer", &json!({"labels": set["pairs"]}), &fields)?;
    }
    step("LabelTransformer", &json!({"labels": own["commonLabels"]}), &of("commonLabels"))?;
    step("AnnotationsTransformer", &json!({"annotations": own["commonAnnotations"]}), &of("commonAnnotations"))?;
    own["patchesJson6902"].items().iter().try_for_each(|entry| step("PatchTransformer", entry, &[]))?;
    for (field, kind, key) in
        [("replicas", "ReplicaCountTransformer", "replica"), ("images", "ImageTagTransformer", "imageTag")]
    {
        for one in own[field].items() {
            step(kind, &Value::Object([(key, one.clone())].into_iter().collect()), &of(field))?;
        }
    }
    step("ReplacementTransformer", own, &[])
}

/// Runs a built-in transformer.
pub(super) fn run(
    at: &Directory,
    kind: &str,
    settings: &Value,
    fields: &[Field],
    items: &mut Vec<Item>,
) -> Result<(), Failure> {
    match kind {
        "PatchTransformer" | "PatchJson6902Transformer" => patch::entry(at, settings, items)?,
        "PatchStrategicMergeTransformer" => {
            settings["paths"].texts().try_for_each(|one| patch::named(at, one, items))?;
            patch::apply(settings["patches"].text(), &Value::Null, items)?;
        }
        "NamespaceTransformer" => items.iter_mut().for_each(|item| set_namespace(item, settings, fields)),
        "PrefixTransformer" | "SuffixTransformer" | "PrefixSuffixTransformer" => {
            items
                .iter_mut()
                .for_each(|item| rename(item, [settings["prefix"].text(), settings["suffix"].text()], fields));
        }
        "LabelTransformer" | "AnnotationsTransformer" => {
            let pairs = &settings[if kind == "LabelTransformer" { "labels" } else { "annotations" }];
            for (key, value) in pairs.as_object().into_iter().flatten() {
                let value = replace::scalar(value).unwrap_or_default();
                let mut add = |map: &mut Value| drop(map.make_object().insert(key, value.as_str().into()));
                items
                    .iter_mut()
                    .for_each(|item| fields.iter().for_each(|field| field.change(&mut item.object, &mut add)));
            }
        }
        "ReplicaCountTransformer" => set_replicas(&settings["replica"], fields, items)?,
        "ImageTagTransformer" => {
            for item in items.iter_mut().filter(|item| item.kind() != "CustomResourceDefinition") {
                let wanted = &settings["imageTag"];
                set_images(&mut item.object, wanted);
                for field in fields {
                    Field { creates: false, ..field.clone() }
                        .change(&mut item.object, &mut |one| set_image(one, wanted));
                }
            }
        }
        "ReplacementTransformer" => replace::all(at, settings, items)?,
        other => return Err(at.unsupported(other)),
    }
    Ok(())
}

/// `api/filters/namespace`. A subject other than `default` follows its ServiceAccount later, as a reference.
fn set_namespace(item: &mut Item, settings: &Value, fields: &[Field]) {
    let namespace = settings["metadata"]["namespace"].text();
    if namespace.is_empty() {
        return;
    }
    let mut set = |value: &mut Value| {
        if settings["unsetOnly"] != true || value.as_str().is_none_or(str::is_empty) {
            *value = namespace.into();
        }
    };
    item.remember();
    if !is_cluster_scoped(item.kind()) {
        set(&mut item.object["metadata"]["namespace"]);
    }
    let is_binding = matches!(item.kind(), "RoleBinding" | "ClusterRoleBinding");
    for subject in
        item.object.get_mut("subjects").filter(|_| is_binding).and_then(Value::as_array_mut).into_iter().flatten()
    {
        let is_meant = match settings["setRoleBindingSubjects"].text() {
            "none" => false,
            "allServiceAccounts" => subject["kind"] == "ServiceAccount",
            _ => subject["name"] == "default",
        };
        if is_meant {
            set(&mut subject["namespace"]);
        }
    }
    let is_core = item.api_version() == "v1";
    let is_done = |path: &str| {
        path == "metadata/namespace"
            || is_binding && path == "subjects/namespace"
            || !is_core && path == "metadata/name"
    };
    fields.iter().filter(|field| !is_done(&field.path)).for_each(|field| field.change(&mut item.object, &mut set));
}

fn rename(item: &mut Item, affixes: [&str; 2], fields: &[Field]) {
    let [prefix, suffix] = affixes;
    if affixes == ["", ""] || NAMED.contains(&item.kind()) {
        return;
    }
    for field in fields {
        if field.path == "metadata/name" && field.is_of(&item.object) {
            item.remember();
            let added = item.affixes.iter_mut().zip(affixes).filter(|(_, text)| !text.is_empty());
            added.for_each(|(all, text)| all.push(text.to_owned()));
        }
        field.change(&mut item.object, &mut |name| {
            *name = format!("{prefix}{}{suffix}", name.text()).into();
        });
    }
}

fn set_replicas(wanted: &Value, fields: &[Field], items: &mut [Item]) -> Result<(), Failure> {
    let (name, mut is_found) = (wanted["name"].text(), false);
    for item in items.iter_mut().filter(|item| item.ids().any(|id| id.name == name)) {
        for field in fields {
            is_found |= field.is_of(&item.object);
            field.change(&mut item.object, &mut |count| *count = wanted["count"].as_i64().unwrap_or(0).into());
        }
    }
    let words = || format!("resource with name {name} does not match a config with the following GVK");
    if is_found { Ok(()) } else { Err(Failure::plain(words())) }
}

/// Sets the name, tag or digest of an image in all containers that use it.
fn set_images(value: &mut Value, wanted: &Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| set_images(item, wanted)),
        Value::Object(fields) => {
            for (field, inner) in fields.iter_mut() {
                if !matches!(field.as_str(), "containers" | "initContainers") {
                    set_images(inner, wanted);
                    continue;
                }
                for container in inner.as_array_mut().into_iter().flatten() {
                    container.get_mut("image").into_iter().for_each(|image| set_image(image, wanted));
                }
            }
        }
        _ => {}
    }
}

fn set_image(image: &mut Value, wanted: &Value) {
    if let Some(other) = image.as_str().and_then(|image| other_image(image, wanted)) {
        *image = other.into();
    }
}

fn other_image(image: &str, wanted: &Value) -> Option<String> {
    let (bare, digest) = image.split_once('@').map_or((image, None), |(bare, digest)| (bare, Some(digest)));
    let folder = bare.rfind('/').map_or(0, |at| at + 1);
    let (name, tag) = match bare[folder..].find(':') {
        Some(at) => (&bare[..folder + at], Some(&bare[folder + at + 1..])),
        None => (bare, None),
    };
    if !patch::fits(wanted["name"].text(), name) {
        return None;
    }
    let given = |field: &str| Some(wanted[field].text()).filter(|value| !value.is_empty());
    let name = given("newName").unwrap_or(name);
    let (tag, digest) = match (given("newTag"), given("digest")) {
        (None, None) => (tag, digest),
        new => new,
    };
    let part = |sign: char, text: Option<&str>| text.map_or(String::new(), |text| format!("{sign}{text}"));
    Some(format!("{name}{}{}", part(':', tag), part('@', digest)))
}

/// Appends a hash of the content to generated names, so that workloads restart when it changes
/// (`api/hasher/hasher.go`).
pub(super) fn hash_names(items: &mut [Item]) {
    for item in items.iter_mut().filter(|item| item.is_hashed) {
        // This hash does not include the name.
        let new = format!("{}-{}", item.name(), hash(&item.object, ""));
        item.remember();
        item.object["metadata"]["name"] = new.into();
    }
}

/// The name of an object with a hash of its name and content (`kubectl create --append-hash`).
pub fn hashed_name(object: &Value) -> String {
    let name = object["metadata"]["name"].text();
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
    let hex = base16ct::lower::encode_string(&Sha256::digest(text.as_bytes()));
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
