//! Generates ConfigMaps and Secrets from literals and files (`api/internal/generators`).

use base64::Engine;
use json::{Map, Value, json};

use super::{Built, Directory, Item};
use crate::failure::Failure;

/// Adds the generated objects of a kustomization and of its `generators`.
pub(super) fn all(at: &Directory, kustomization: &Value, plugins: &[Value], built: &mut Built) -> Result<(), Failure> {
    for (field, kind) in [("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")] {
        for source in kustomization[field].items() {
            absorb(one(at, source, &kustomization["generatorOptions"], kind)?, source["behavior"].text(), built)?;
        }
    }
    for plugin in plugins {
        let kind =
            plugin["kind"].text().strip_suffix("Generator").filter(|kind| matches!(*kind, "ConfigMap" | "Secret"));
        let (kind, mut source) = (kind.ok_or_else(|| at.unsupported(plugin["kind"].text()))?, plugin.clone());
        for field in ["name", "namespace"].into_iter().filter(|field| plugin[*field].is_null()) {
            source[field] = plugin["metadata"][field].clone();
        }
        absorb(one(at, &source, &Value::Null, kind)?, plugin["behavior"].text(), built)?;
    }
    Ok(())
}

/// Adds a generated object, or puts its content into the one with the same id (`appendReplaceOrMerge`).
fn absorb(item: Item, behavior: &str, built: &mut Built) -> Result<(), Failure> {
    let changes = matches!(behavior, "merge" | "replace");
    let old = match built.items.iter_mut().find(|one| one.was(&item.object)) {
        Some(old) if changes => old,
        None if !changes => return built.add(item).map_err(Failure::plain),
        found => {
            let words = match found {
                Some(_) => "exists; behavior must be merge or replace",
                None => "does not exist; cannot merge or replace",
            };
            return Err(Failure::plain(format!("merging from generator: id resid.ResId {} {words}", item.id())));
        }
    };
    let mut new = item.object;
    new["metadata"].make_object().retain(|field, _| field == "labels" || field == "annotations");
    old.object.make_object().retain(|field, _| field == "metadata" || behavior == "merge");
    old.object = crate::merge::merge(old.object.take(), &new);
    Ok(())
}

/// Encodes data in base64, with line breaks if it is long.
fn encoded(content: &[u8]) -> String {
    const LINE: usize = 70;
    let text = base64::engine::general_purpose::STANDARD.encode(content);
    if text.len() < LINE {
        return text;
    }
    let mut lines = String::new();
    for (at, letter) in text.chars().enumerate() {
        if at > 0 && at % LINE == 0 {
            lines.push('\n');
        }
        lines.push(letter);
    }
    lines + "\n"
}

fn one(at: &Directory, source: &Value, common: &Value, kind: &str) -> Result<Item, Failure> {
    let name = source["name"].text();
    if name.is_empty() {
        let words = format!("generator of a {kind} without a name");
        return Err(Failure::plain(words));
    }
    let (mut data, mut binary): (Map, Map) = Default::default();
    let mut put = |key: &str, value: &[u8]| {
        if data.contains_key(key) || binary.contains_key(key) {
            let words = format!("cannot add key {key}, another key by that name already exists: {name}");
            return Err(Failure::plain(words));
        }
        match std::str::from_utf8(value) {
            Ok(text) if kind == "ConfigMap" => data.insert(key, text.into()),
            Err(_) if kind == "ConfigMap" => binary.insert(key, encoded(value).into()),
            _ => data.insert(key, encoded(value).into()),
        };
        Ok(())
    };
    let missing = |what: &str, files: &[&str], why: String| {
        Failure::plain(format!("loading KV pairs: {what}: [{}]: {why}", files.join(" ")))
    };
    let environments: Vec<&str> =
        source["envs"].items().iter().chain([&source["env"]]).filter_map(Value::as_str).collect();
    for file in &environments {
        let failed = |why| missing("env source files", &environments, why);
        let content = at.bytes(file).map_err(failed)?;
        let lines = crate::encoding::env_lines(&content)
            .map_err(|line| failed(format!("line {} has invalid utf8 bytes : {}", line.bytes, line.text)))?;
        for line in lines {
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            put(key, value.as_bytes())?;
        }
    }
    for pair in source["literals"].texts() {
        let Some((key, value)) = pair.split_once('=') else {
            let words = format!("loading KV pairs: literal sources: invalid literal source {pair}, expected key=value");
            return Err(Failure::plain(words));
        };
        let inner = ['"', '\''].into_iter().find_map(|mark| value.strip_prefix(mark)?.strip_suffix(mark));
        put(key, inner.unwrap_or(value).as_bytes())?;
    }
    let files: Vec<&str> = source["files"].texts().collect();
    for file in &files {
        let (key, path) = file.split_once('=').unwrap_or((file.rsplit('/').next().unwrap_or(file), file));
        put(key, &at.bytes(path).map_err(|why| missing("file sources", &files, why))?)?;
    }
    let mut object = json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}});
    for (field, mut content) in [("data", data), ("binaryData", binary)] {
        if !content.is_empty() || (kind, field) == ("Secret", "data") {
            content.sort_keys();
            object[field] = content.into();
        }
    }
    if kind == "Secret" {
        object["type"] = if source["type"].is_string() { source["type"].clone() } else { "Opaque".into() };
    }
    if source["namespace"].is_string() {
        object["metadata"]["namespace"] = source["namespace"].clone();
    }
    let own = &source["options"];
    for (field, from) in [("labels", "labels"), ("annotations", "annotations")] {
        for options in [common, own] {
            for (key, value) in options[from].as_object().into_iter().flatten() {
                object["metadata"][field][key] = value.clone();
            }
        }
    }
    if [common, own].iter().any(|options| options["immutable"] == true) {
        object["immutable"] = true.into();
    }
    let plain = [common, own].iter().any(|options| options["disableNameSuffixHash"] == true);
    Ok(Item { is_hashed: !plain, ..Item::new(object) })
}
