//! Events, in both API groups.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["ev"],
    name: names::any,
    nulls: &["firstTimestamp", "lastTimestamp", "eventTime"],
    check,
    columns: &[
        shown("Last Seen", event_last_seen),
        shown("Type", text!("/type")),
        shown("Reason", text!("/reason")),
        shown("Object", event_object),
        wide("Subobject", text!("/involvedObject/fieldPath")),
        wide("Source", event_source),
        shown("Message", |object, _| object.text("/message").trim().into()),
        wide("First Seen", event_first_seen),
        wide("Count", event_count),
        wide("Name", name),
    ],
    ..PLAIN
};

/// An event is in the namespace of its object (`pkg/apis/core/validation/events.go`).
fn check(event: &Value, faults: &mut Faults) {
    let namespace = &event["involvedObject"]["namespace"];
    if namespace.is_string() && *namespace != event["metadata"]["namespace"] && event["eventTime"].is_null() {
        faults.invalid("involvedObject.namespace", namespace.clone(), "does not match event.namespace");
    }
}

/// When an event was last seen. Events of the newer API use another field.
fn event_last_seen(object: &Object, unix: i64) -> Value {
    let series = object.text("/series/lastObservedTime");
    let times = [series, object.text("/lastTimestamp"), object.text("/eventTime")];
    let last = times.into_iter().find(|time| !time.is_empty()).unwrap_or_default();
    since(last, unix).into()
}

fn event_first_seen(object: &Object, unix: i64) -> Value {
    let times = [object.text("/firstTimestamp"), object.text("/eventTime")];
    since(times.into_iter().find(|time| !time.is_empty()).unwrap_or_default(), unix).into()
}

fn event_object(object: &Object, _: i64) -> Value {
    let kind = object.text("/involvedObject/kind").to_lowercase();
    match object.text("/involvedObject/name") {
        "" => kind.into(),
        name => format!("{kind}/{name}").into(),
    }
}

fn event_source(object: &Object, _: i64) -> Value {
    let either = |old: &str, new: &str| match object.text(old) {
        "" => object.text(new).to_owned(),
        text => text.to_owned(),
    };
    let component = either("/source/component", "/reportingComponent");
    let host = either("/source/host", "/reportingInstance");
    let host = if host.is_empty() { String::new() } else { format!(", {host}") };
    format!("{component}{host}").into()
}

fn event_count(object: &Object, _: i64) -> Value {
    let series = object.number("/series/count").unwrap_or(0);
    let count = object.number("/count").unwrap_or(0);
    match (series, count) {
        (0, 0) => 1.into(),
        (0, count) => count.into(),
        (series, _) => series.into(),
    }
}
