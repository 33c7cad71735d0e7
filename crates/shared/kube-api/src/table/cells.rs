//! Cells that several kinds share. Each function computes one from an object, and most also get the current Unix time
//! in seconds.

use calendar::rfc3339;
use json::Value;

use super::human;
use crate::{Object, selector as selectors};

pub fn name(object: &Object, _: i64) -> Value {
    object.name().into()
}

pub fn age(object: &Object, unix: i64) -> Value {
    since(object.text("/metadata/creationTimestamp"), unix).into()
}

/// The creation time as a timestamp.
pub fn created(object: &Object, _: i64) -> Value {
    let at = object.text("/metadata/creationTimestamp");
    if rfc3339::parse(at).is_some() { at.into() } else { "<unknown>".into() }
}

/// The time since a timestamp, in short form.
pub fn since(timestamp: &str, unix: i64) -> String {
    match rfc3339::parse(timestamp) {
        Some(then) => human(unix - then),
        None => "<unknown>".into(),
    }
}

pub fn phase(object: &Object, _: i64) -> Value {
    if object.is_terminating() { "Terminating".into() } else { object.text("/status/phase").into() }
}

/// A string, or `none` if it is missing.
pub fn text_or(object: &Object, pointer: &str, none: &str) -> Value {
    match object.text(pointer) {
        "" => none.into(),
        text => text.into(),
    }
}

pub fn number(object: &Object, pointer: &str) -> Value {
    object.number(pointer).unwrap_or(0).into()
}

/// A value, by default `false`; booleans become strings.
pub fn word(object: &Object, pointer: &str) -> Value {
    match object.pointer(pointer) {
        Some(Value::Bool(true)) => "true".into(),
        Some(Value::Bool(false)) | None => "false".into(),
        Some(other) => other.clone(),
    }
}

/// Labels as `a=b,c=d`, sorted.
pub fn labels(object: &Object, pointer: &str) -> Value {
    selectors::show_labels(object.pointer(pointer).unwrap_or(&Value::Null)).into()
}

/// A label selector in its short form.
pub fn selector(object: &Object, pointer: &str) -> Value {
    selectors::show(object.pointer(pointer).unwrap_or(&Value::Null)).into()
}

/// One field of each item of a list.
pub fn texts(items: &[Value], field: &str) -> Vec<String> {
    items.iter().filter_map(|item| item[field].as_str().map(str::to_owned)).collect()
}

pub fn containers(object: &Object, _: i64) -> Value {
    texts(template(object), "name").join(",").into()
}

pub fn images(object: &Object, _: i64) -> Value {
    texts(template(object), "image").join(",").into()
}

/// The containers in a workload's pod template.
fn template(object: &Object) -> &[Value] {
    let places = [
        "/spec/jobTemplate/spec/template/spec/containers",
        "/spec/template/spec/containers",
        "/template/spec/containers",
    ];
    places.into_iter().map(|place| object.list(place)).find(|list| !list.is_empty()).unwrap_or_default()
}

/// `2/3`: ready and desired replicas.
pub fn ready_of_wanted(object: &Object, _: i64) -> Value {
    let wanted = object.number("/spec/replicas").unwrap_or(1);
    format!("{}/{wanted}", object.number("/status/readyReplicas").unwrap_or(0)).into()
}

pub fn wanted(object: &Object, _: i64) -> Value {
    object.number("/spec/replicas").unwrap_or(1).into()
}

/// The addresses of a load balancer.
pub fn balancer(object: &Object) -> String {
    let ingress = object.list("/status/loadBalancer/ingress");
    let mut all: Vec<String> = ingress
        .iter()
        .filter_map(|point| point["ip"].as_str().or_else(|| point["hostname"].as_str()).map(str::to_owned))
        .collect();
    all.sort();
    all.dedup();
    all.join(",")
}

/// `RWO,ROX`
pub fn access_modes(modes: &[Value]) -> String {
    let short =
        [("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"), ("ReadWriteOncePod", "RWOP")];
    let has = |(long, _): &&(&str, &str)| modes.iter().any(|mode| mode == long);
    let names: Vec<&str> = short.iter().filter(has).map(|(_, short)| *short).collect();
    names.join(",")
}
