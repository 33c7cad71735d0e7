//! Compares an object with the types of the API, to find out what a wrong field was meant to be.

use super::Problem;
use crate::finding::{closest, listed};
use base64::Engine;
use json::Value;
use kube_api::schema::types;
use kube_client::client::Resource;

pub const NO_QUANTITY: &str = "is not a quantity. Write memory like `128Mi` or `1Gi`, and CPU like `500m` or `2`.";
/// How many levels below its place a misplaced field is looked for.
const DEPTH_MAX: usize = 3;

/// The type of a built-in resource.
pub fn type_name(resource: &Resource) -> Option<&'static str> {
    types().name_of(&resource.group, &resource.kind).filter(|_| resource.merges_by_key())
}

pub fn field_names(owner: &str) -> Vec<&'static str> {
    types().get(owner).into_iter().flat_map(|owner| &owner.fields).map(|field| field.name()).collect()
}

/// The shortest paths from a type to the objects that have a field with this name.
pub fn places_of(owner: &'static str, name: &str) -> Vec<String> {
    let mut level = vec![(String::new(), owner)];
    for _ in 0..DEPTH_MAX {
        let mut next = Vec::new();
        for (path, owner) in &level {
            let fields = types().get(owner).into_iter().flat_map(|owner| &owner.fields);
            next.extend(fields.map(|field| (join(path, field.name()), field.kind().trim_start_matches('['))));
        }
        level = next;

        let places: Vec<String> = level
            .iter()
            .filter(|(_, owner)| field_names(owner).contains(&name))
            .map(|(path, _)| path.clone())
            .collect();
        if !places.is_empty() {
            return places;
        }
    }
    Vec::new()
}

fn join(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// The first field that the type `root` does not have, or has with another type.
pub fn check(root: &'static str, object: &Value) -> Option<Problem> {
    check_value(root, object, "", &[])
}

/// `kind` is in the notation of the schema. `outer` has the paths and types of the objects around the value.
fn check_value(kind: &'static str, value: &Value, path: &str, outer: &[(&str, &'static str)]) -> Option<Problem> {
    let name = path.rsplit('.').next()?.split('[').next()?;
    let is_map = kind.starts_with('{') || types().get(kind).is_some_and(|known| !known.fields.is_empty());

    let text = match (kind, value) {
        (_, Value::Null) => return None,
        (_, Value::Array(items)) if kind.starts_with('[') => {
            return items
                .iter()
                .enumerate()
                .find_map(|(index, item)| check_value(&kind[1..], item, &format!("{path}[{index}]"), outer));
        }
        _ if kind.starts_with('[') => {
            format!("`{name}` is a list, so each of its items begins with a hyphen and a space.")
        }
        (_, Value::Object(fields)) if kind.starts_with('{') => {
            return fields.iter().find_map(|(key, item)| check_value(&kind[1..], item, &join(path, key), outer));
        }
        (_, Value::Object(fields)) if is_map => {
            return fields.iter().find_map(|(key, item)| check_field(kind, key, item, path, outer));
        }
        (_, Value::Array(_)) if is_map => format!("`{name}` is a map, not a list. Write its entries without hyphens."),
        (_, Value::String(text)) if is_map && text.contains(':') && !path.ends_with(']') => {
            format!("YAML needs a space after the colon in `{text}`.")
        }
        _ if is_map && path.ends_with(']') => format!(
            "Each item of `{name}` is a map with fields such as {}, written as `key: value`.",
            listed(&main_fields(kind), "and")
        ),
        _ if is_map => format!("`{name}` needs indented lines of the form `key: value`, not a single value."),
        ("s", Value::Object(_)) if name == "matchLabels" => {
            "This selector needs the labels directly, without `matchLabels`.".to_owned()
        }
        ("s", Value::Object(_) | Value::Array(_)) => {
            format!("`{name}` needs a single text here. Check the indentation, and put a text with `: ` in quotes.")
        }
        ("s", Value::Number(_)) => {
            format!("`{name}` has to be text, but YAML reads a number here. Put it in quotes: `\"{value}\"`.")
        }
        ("s", Value::Bool(_)) => {
            format!("`{name}` has to be text, but YAML reads this word as a boolean. Put it in quotes.")
        }
        ("i" | "l", Value::String(_)) => format!("`{name}` has to be a plain number, without quotes or a unit."),
        ("b", Value::String(_)) => format!("`{name}` has to be `true` or `false`, without quotes."),
        ("q", Value::String(text)) if kube_api::quantity::parse(text).is_none() => format!("`{text}` {NO_QUANTITY}"),
        ("y", _)
            if value
                .as_str()
                .is_none_or(|text| base64::prelude::BASE64_STANDARD.decode(text.replace('\n', "")).is_err()) =>
        {
            format!("`{name}` has to be encoded in base64. A Secret accepts plain text under `stringData`.")
        }
        _ => return None,
    };
    Some((path.to_owned(), text))
}

fn main_fields(owner: &str) -> Vec<&'static str> {
    let fields = types().get(owner).into_iter().flat_map(|owner| &owner.fields);
    let required: Vec<&str> =
        fields.filter(|field| field.is_required() || field.name() == "value").map(|field| field.name()).collect();
    if required.is_empty() { field_names(owner) } else { required }
}

fn check_field(
    owner: &'static str,
    key: &str,
    value: &Value,
    path: &str,
    outer: &[(&str, &'static str)],
) -> Option<Problem> {
    let own_path = join(path, key);
    if let Some(field) = types().get(owner)?.field(key) {
        let allowed: Vec<&str> = field.values().into_iter().flatten().collect();
        return match value
            .as_str()
            .filter(|text| field.kind() == "s" && !text.is_empty() && !allowed.is_empty() && !allowed.contains(text))
        {
            Some(text) => {
                Some((own_path, format!("`{key}` has to be exactly {}, not `{text}`.", listed(&allowed, "or"))))
            }
            None => check_value(field.kind(), value, &own_path, &[outer, &[(path, owner)]].concat()),
        };
    }
    // Directives of a strategic merge patch.
    if key.starts_with('$') {
        return None;
    }

    let under = |path: &str| if path.is_empty() { "at the top level".to_owned() } else { format!("under `{path}`") };
    let names = field_names(owner);
    let above =
        outer.iter().rev().find(|(_, owner)| field_names(owner).contains(&key)).map(|(path, _)| (*path).to_owned());
    let below: Vec<String> = places_of(owner, key).into_iter().filter(|place| !place.starts_with("status")).collect();
    let ending = names.iter().find(|name| key.len() > 3 && name.to_lowercase().ends_with(key));

    let text = if let Some(name) = closest(key, &names) {
        format!("The field is spelled `{name}`, not `{key}`.")
    } else if owner == "LabelSelector" && above.is_none() {
        "The labels of this selector belong under `matchLabels`.".to_owned()
    } else if owner == "ResourceRequirements" && above.is_none() {
        format!("`{key}` belongs under `requests` or `limits`.")
    } else if let Some(place) = above.or_else(|| {
        below
            .first()
            .filter(|place| ending.is_none() && (below.len() == 1 || !place.contains('.')))
            .map(|place| join(path, place))
    }) {
        format!("`{key}` belongs {}, but here it is {}.", under(&place), under(path))
    } else if owner == "PodSecurityContext" && field_names("SecurityContext").contains(&key) {
        format!("`{key}` belongs in the `securityContext` of a container, not in that of the pod.")
    } else if owner == "SecurityContext" && field_names("PodSecurityContext").contains(&key) {
        format!("`{key}` belongs in the `securityContext` of the pod, not in that of a container.")
    } else if path == "spec" && field_names("DeploymentSpec").contains(&key) {
        format!("A Deployment has the field `{key}`, but a {} does not.", owner.trim_end_matches("Spec"))
    } else if names.len() <= 8 {
        format!("There is no field `{key}` {}, only {}.", under(path), listed(&names, "and"))
    } else {
        format!("There is no field `{key}` {}. Check its indentation; `kubectl explain` lists the fields.", under(path))
    };
    Some((own_path, text))
}
