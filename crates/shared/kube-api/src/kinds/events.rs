//! Events, in both API groups.

use super::Conversion;
use super::prelude::*;

/// The longest message of an event with `eventTime`, in bytes.
pub const NOTE_LIMIT: usize = 1_024;

pub static STRATEGY: Strategy = CORE;

/// The events of `events.k8s.io` are those of the core group, with other names for some fields and stricter rules.
pub static NEWER: Strategy = Strategy {
    name: names::subdomain_1123,
    defaults: |event| ["regarding", "deprecatedSource"].into_iter().for_each(|field| set(event, field, || json!({}))),
    nulls: &["deprecatedFirstTimestamp", "deprecatedLastTimestamp", "eventTime"],
    check: |event, faults| check(&to_core(event), "reportingController", faults),
    check_new: |event, faults| check_newer(&to_core(event), faults),
    check_change: |_, new, old, faults| check_newer_change(&to_core(new), &to_core(old), faults),
    conversion: Some(Conversion { to_stored: to_core, from_stored: from_core }),
    ..CORE
};

const CORE: Strategy = Strategy {
    short_names: &["ev"],
    name: names::any,
    defaults,
    nulls: &["firstTimestamp", "lastTimestamp", "eventTime"],
    check: |event, faults| check(event, "reportingComponent", faults),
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

/// The fields with other names in the core group and in `events.k8s.io` (`pkg/apis/events/v1/conversion.go`).
const RENAMED: [[&str; 2]; 7] = [
    ["involvedObject", "regarding"],
    ["message", "note"],
    ["reportingComponent", "reportingController"],
    ["source", "deprecatedSource"],
    ["firstTimestamp", "deprecatedFirstTimestamp"],
    ["lastTimestamp", "deprecatedLastTimestamp"],
    ["count", "deprecatedCount"],
];

/// An event with the names in the column `to` of [`RENAMED`]. Go omits empty texts.
fn renamed(event: &Value, to: usize, version: &str) -> Value {
    let fields = event.as_object().into_iter().flatten().filter(|(_, value)| *value != "").map(|(name, value)| {
        let names = RENAMED.iter().find(|names| names[1 - to] == name);
        (names.map_or(name.as_str(), |names| names[to]), value.clone())
    });
    let mut event = Value::Object(fields.collect());
    event["apiVersion"] = version.into();
    event
}

fn to_core(event: &Value) -> Value {
    let mut event = renamed(event, 0, "v1");
    defaults(&mut event);
    event
}

/// The fields that Go also writes if they are empty.
fn defaults(event: &mut Value) {
    ["involvedObject", "source"].into_iter().for_each(|field| set(event, field, || json!({})));
    ["reportingComponent", "reportingInstance"].into_iter().for_each(|field| set(event, field, || "".into()));
}

fn from_core(event: &Value) -> Value {
    renamed(event, 1, "events.k8s.io/v1")
}

/// The rules for both groups (`pkg/apis/core/validation/events.go`, `legacyValidateEvent`). `name` is the
/// client's name for `reportingComponent`.
fn check(event: &Value, name: &str, faults: &mut Faults) {
    let text = |field: &str| event[field].text();
    let (own, other) = (&event["metadata"]["namespace"], event["involvedObject"]["namespace"].as_str());
    let is_old = event["eventTime"].is_null();
    let fits = match other.unwrap_or_default() {
        "" => own == "default" || !is_old && own == "kube-system",
        other => own == other || !is_old,
    };
    if !fits {
        faults.invalid("involvedObject.namespace", other.unwrap_or_default().into(), "does not match event.namespace");
    }
    if is_old {
        return;
    }
    let component = text("reportingComponent");
    if component.is_empty() {
        faults.required(name, "");
    }
    names::qualified(component).iter().for_each(|why| faults.invalid(name, component.into(), why));
    for (field, most) in [("reportingInstance", 128), ("action", 128), ("reason", 128), ("message", NOTE_LIMIT)] {
        match text(field).len() {
            0 if field != "message" => faults.required(field, ""),
            length if length > most => faults.invalid(field, "".into(), &format!("can have at most {most} characters")),
            _ => {}
        }
    }
}

/// The rules for a new event of `events.k8s.io` (`ValidateEventCreate`).
fn check_newer(event: &Value, faults: &mut Faults) {
    check_series(&event["series"], faults);
    if event["eventTime"].is_null() {
        faults.required("eventTime", "");
    }
    let kind = event["type"].text();
    if !matches!(kind, "Normal" | "Warning") {
        faults.invalid("type", "".into(), &format!("has invalid value: {kind}"));
    }
    let is_set = |value: &Value| !value.is_null() && *value != 0 && *value != json!({});
    for field in
        ["firstTimestamp", "lastTimestamp", "count", "source"].into_iter().filter(|field| is_set(&event[field]))
    {
        faults.invalid(field, "".into(), "needs to be unset");
    }
}

fn check_series(series: &Value, faults: &mut Faults) {
    if series.is_object() && series["count"].as_i64().unwrap_or(0) < 2 {
        faults.invalid("series.count", "".into(), "should be at least 2");
    }
    if series.is_object() && series["lastObservedTime"].is_null() {
        faults.required("series.lastObservedTime", "");
    }
}

/// Through `events.k8s.io`, only the metadata and the series can change (`ValidateEventUpdate`).
fn check_newer_change(new: &Value, old: &Value, faults: &mut Faults) {
    if new["series"] != old["series"] {
        check_series(&new["series"], faults);
    }
    let fields = "involvedObject reason message source firstTimestamp lastTimestamp count type eventTime action related \
                  reportingComponent reportingInstance";
    for field in fields.split(' ') {
        let name = if field == "reportingComponent" { "reportingController" } else { field };
        match field {
            "involvedObject" | "related" => {
                validate::unchanged_as("ObjectReference", name, &new[field], &old[field], faults)
            }
            _ => validate::unchanged(name, &new[field], &old[field], faults),
        }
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
