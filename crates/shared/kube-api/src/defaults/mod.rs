//! Default values for fields that the author left out (`pkg/apis/*/v1/defaults.go`).

pub mod pods;

use json::Value;

use crate::Resource;

/// Sets the defaults of an object.
pub fn apply(resource: &Resource, value: &mut Value) {
    // The schema of a custom resource has its defaults, and can allow null.
    if resource.custom {
        return;
    }
    (resource.strategy.defaults)(value);
    if let Some(fields) = value.as_object_mut() {
        let kept = resource.strategy.nulls;
        fields.retain(|name, value| !value.is_null() || kept.contains(&name.as_str()));
        fields.values_mut().for_each(tidy);
        for name in kept {
            fields.get_or_insert(name, Value::Null);
        }
    }
}

/// Sets a field that is missing or null.
pub fn set(value: &mut Value, field: &str, default: impl FnOnce() -> Value) {
    if value.get(field).is_none_or(Value::is_null) {
        value[field] = default();
    }
}

/// Sets a text that is missing or empty. The decoder only drops empty texts that Go does not write.
pub(crate) fn text(value: &mut Value, field: &str, default: &str) {
    if value[field].as_str().is_none_or(str::is_empty) {
        value[field] = default.into();
    }
}

/// The items of a list; none if there is no list.
pub fn items<'a>(value: &'a mut Value, field: &str) -> impl Iterator<Item = &'a mut Value> + use<'a> {
    value.get_mut(field).and_then(Value::as_array_mut).into_iter().flatten()
}

/// The default protocol of a port is TCP.
pub fn protocol(port: &mut Value) {
    set(port, "protocol", || "TCP".into());
}

/// Sets the defaults of a workload's pod template.
pub fn template(value: &mut Value) {
    if value["spec"]["template"].is_object() {
        pods::spec(&mut value["spec"]["template"]["spec"]);
    }
}

/// Removes the null fields that indexing into a missing field has created.
pub fn tidy(value: &mut Value) {
    // Most parts have none, and stay shared.
    if !has_null_field(value) {
        return;
    }
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(tidy);
        }
        Value::Array(items) => items.iter_mut().for_each(tidy),
        _ => {}
    }
}

fn has_null_field(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.values().any(|value| value.is_null() || has_null_field(value)),
        Value::Array(items) => items.iter().any(has_null_field),
        _ => false,
    }
}
