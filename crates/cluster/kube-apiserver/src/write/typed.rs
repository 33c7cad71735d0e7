//! Checks a configuration for server-side apply against the schema of its kind, in the words of
//! `sigs.k8s.io/structured-merge-diff` (`typed/validate.go`).

use json::Value;

use crate::context::Context;
use crate::custom;
use kube_api::schema::{self, List, Place, Rules, key_of, types};
use kube_api::{Reason, Request, Resource, Status, patch};

/// Checks that a configuration names its kind, and only has fields of that kind with values of their types.
pub(super) fn check(context: &Context, request: &Request, resource: &Resource) -> Result<(), Status> {
    let config = super::body(request)?;
    if config.kind() != resource.kind || config.text("/apiVersion").is_empty() {
        let (group, version) = config.text("/apiVersion").rsplit_once('/').unwrap_or(("", config.text("/apiVersion")));
        let message = format!("invalid object type: {group}/{version}, Kind={}", config.kind());
        return Err(Status::new(Reason::BadRequest, message));
    }
    let mut lines = Vec::new();
    if let Some(kind) = types().name_of(&resource.group, &resource.kind).filter(|_| !resource.custom) {
        mistyped(config, kind, List::Atomic, "", &mut |path, why| {
            lines.push(format!("{}: {why}", keyed(config, path)))
        });
    }
    if let Ok((mut value, words)) = schema::decode("Warn", resource, (**config).clone(), &Value::Null) {
        let mut unknown: Vec<String> =
            words.iter().filter_map(|word| Some(word.split('"').nth(1)?.to_owned())).collect();
        if resource.custom {
            unknown.extend(custom::remove_unknown(context.cache, resource, &mut value));
        }
        lines.extend(unknown.iter().map(|path| format!("{}: field not declared in schema", keyed(config, path))));
    }
    lines.sort();
    let why = match lines.as_slice() {
        [] => return Ok(()),
        [one] => one.clone(),
        many => format!("errors:\n  {}", many.join("\n  ")),
    };
    let (place, kind) = (format!("{}/{}", request.namespace, request.name), &resource.kind);
    let (group, version) = (&resource.group, &resource.version);
    let what = format!("failed to create typed patch object ({place}; {group}/{version}, Kind={kind})");
    Err(Status::new(Reason::Unknown, format!("{what}: {why}")))
}

/// Reports the parts of a value that do not fit its `kind`, and the items of a `list` that have the same key.
fn mistyped(value: &Value, kind: &'static str, list: List, path: &str, report: &mut dyn FnMut(&str, String)) {
    let (inner, known) = (kind.get(1..).unwrap_or_default(), types().get(kind));
    let got = || patch::go_map(value);
    match (kind, value) {
        (_, Value::Null) | ("s" | "t" | "y", Value::String(_)) | ("b", Value::Bool(_)) => {}
        ("i" | "l" | "n", Value::Number(_)) => {}
        ("s" | "t" | "y", _) => {
            report(path, format!("expected string, got &value.valueUnstructured{{Value:{}}}", got()))
        }
        ("b", _) => report(path, format!("expected boolean, got &{{{}}}", got())),
        ("i" | "l" | "n", _) => {
            report(path, format!("expected numeric (int or float), got {}", kube_api::json_words::kind_of(value)));
        }
        (_, Value::Array(items)) if kind.starts_with('[') => {
            let mut seen = json::Map::new();
            for (at, item) in items.iter().enumerate() {
                let key = if list == List::Set { format!("={item}") } else { keys(list, item) };
                if !key.is_empty() && seen.insert(&key, Value::Null).is_some() {
                    report(path, format!("duplicate entries for key [{key}]"));
                }
                mistyped(item, inner, List::Atomic, &format!("{path}[{at}]"), report);
            }
        }
        _ if kind.starts_with('[') => report(path, format!("expected list, got &{{{}}}", got())),
        (_, Value::Object(fields)) => {
            let place = Place::new(types(), Rules::Apply, kind);
            for (name, part) in fields {
                let field = known.and_then(|known| known.field(name)).map(|field| field.kind());
                let path = if path.is_empty() { name.to_string() } else { format!("{path}.{name}") };
                if let Some(kind) = field.or(kind.strip_prefix('{')) {
                    mistyped(part, kind, place.list(name), &path, report);
                }
            }
        }
        _ if known.is_some() || kind.starts_with('{') => report(path, format!("expected map, got &{{{}}}", got())),
        _ => {}
    }
}

/// The key of an item, such as `name="web"`; empty if its list has no keys.
fn keys(list: List, item: &Value) -> String {
    let mut keys: Vec<String> = list.keys().map(|key| format!("{key}={}", key_of(item, key))).collect();
    keys.sort_unstable();
    keys.join(",")
}

/// A path with the keys of list items instead of their positions: `.spec.containers[name="web"].image`.
fn keyed(config: &Value, path: &str) -> String {
    let (mut place, mut value, mut shown) = (Place::of_object(types(), Rules::Apply, config), config, String::new());
    for part in path.split('.') {
        let (field, at) = part.split_once('[').unwrap_or((part, ""));
        let list = place.list(field);
        place = place.field(field);
        value = &value[field];
        shown = format!("{shown}.{field}");
        if let Ok(at) = at.trim_end_matches(']').parse::<usize>() {
            value = &value[at];
            let key = Some(keys(list, value)).filter(|key| !key.is_empty()).unwrap_or_else(|| at.to_string());
            shown = format!("{shown}[{key}]");
        }
    }
    shown
}
