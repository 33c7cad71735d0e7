//! Prepares objects for creation and updates (`staging/src/k8s.io/apiserver/pkg/registry/rest`): which parts of an
//! object a request may set, and when the generation increases.

use json::{Value, json};

use crate::Resource;

/// Whether the status only changes through the subresource `status`.
pub fn has_status(resource: &Resource) -> bool {
    resource.has_part("status")
}

pub fn has_generation(resource: &Resource) -> bool {
    resource.strategy.has_generation
}

pub fn has_scale(resource: &Resource) -> bool {
    resource.has_part("scale")
}

/// Prepares an object that a client creates.
pub fn prepare_create(resource: &Resource, value: &mut Value) {
    if has_status(resource)
        && let Some(fields) = value.as_object_mut()
    {
        // The status is the last field of an object.
        let asked = fields.remove("status").unwrap_or_else(|| json!({}));
        fields.insert("status", (resource.strategy.first_status)(&asked));
    }
    (resource.strategy.prepare_create)(value);
}

/// Prepares an update: fields that the subresource cannot change keep their values.
pub fn prepare_update(resource: &Resource, subresource: &str, with_status: bool, new: &mut Value, old: &Value) {
    let keep = |new: &mut Value, field: &str| match (new.as_object_mut(), old.get(field)) {
        (Some(fields), Some(value)) => {
            fields.insert(field, value.clone());
        }
        (Some(fields), None) => {
            fields.remove(field);
        }
        _ => {}
    };
    match subresource {
        "" if with_status => keep(new, "status"),
        "status" => {
            let is_given = |field: &str| matches!(field, "status" | "metadata");
            let fields = new.make_object();
            fields.retain(|field, _| is_given(field) || old.get(field).is_some());
            let kept = old.as_object().into_iter().flatten().filter(|(field, _)| !is_given(field));
            fields.extend(kept.map(|(field, value)| (field, value.clone())));
        }
        _ => {}
    }
    (resource.strategy.prepare_update)(subresource, new, old);
    if has_generation(resource) || resource.custom {
        let before = old["metadata"]["generation"].as_i64().unwrap_or(0);
        // Without the subresource, the status of a custom resource is a field like any other.
        let has_new_status = resource.custom && !with_status && new.get("status") != old.get("status");
        let changed = matches!(subresource, "" | "ephemeralcontainers" | "resize")
            && (has_new_status || wanted(new) != wanted(old));
        if before > 0 || changed {
            new["metadata"]["generation"] = (before + i64::from(changed)).into();
        }
    }
}

/// Everything in an object except its metadata and status.
fn wanted(value: &Value) -> Vec<(&json::Key, &Value)> {
    let fields = value.as_object().into_iter().flatten();
    let mut fields: Vec<_> = fields
        .filter(|(name, value)| {
            !matches!(name.as_str(), "metadata" | "status" | "kind" | "apiVersion") && !value.is_null()
        })
        .collect();
    fields.sort_by_key(|(name, _)| *name);
    fields
}
