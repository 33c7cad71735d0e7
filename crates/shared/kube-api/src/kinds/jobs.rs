//! Jobs.

use super::prelude::*;
use crate::selector::selects;
use crate::validate::jobs;

pub static STRATEGY: Strategy = Strategy {
    categories: &["all"],
    has_generation: true,
    defaults,
    prepare_create: generate_selector,
    check: |value, faults| {
        selected(value, faults);
        jobs::spec(&value["spec"], "spec", faults);
        jobs::host_names(value, faults);
        // Upstream copies the labels of the template after the validation.
        if value["metadata"]["labels"] == value["spec"]["template"]["metadata"]["labels"] {
            faults.forget("metadata.labels");
        }
    },
    check_change: |_, new, old, faults| jobs::change(new, old, faults),
    check_status: counts,
    columns: &[
        NAME,
        shown("Status", job_status),
        shown("Completions", completions),
        shown("Duration", job_duration),
        AGE,
        CONTAINERS,
        IMAGES,
        SELECTOR,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    job_defaults(&mut value["spec"]);
    defaults::pods::spec(&mut value["spec"]["template"]["spec"]);
}

fn job_defaults(spec: &mut Value) {
    if spec["completions"].is_null() && spec["parallelism"].is_null() {
        set(spec, "completions", || 1.into());
    }
    set(spec, "parallelism", || 1.into());
    let by_index = !spec["backoffLimitPerIndex"].is_null();
    set(spec, "backoffLimit", || if by_index { i32::MAX.into() } else { 6.into() });
    set(spec, "completionMode", || "NonIndexed".into());
    set(spec, "suspend", || false.into());
    set(spec, "manualSelector", || false.into());
    for rule in items(&mut spec["podFailurePolicy"], "rules") {
        items(rule, "onPodConditions").for_each(|pattern| defaults::text(pattern, "status", "True"));
    }
    let is_judged = spec["podFailurePolicy"].is_object();
    set(spec, "podReplacementPolicy", || if is_judged { "Failed" } else { "TerminatingOrFailed" }.into());
}

const UID_LABEL: &str = "batch.kubernetes.io/controller-uid";

/// The labels that only the pods of this Job have.
fn own_labels(job: &Value) -> json::Map {
    let (uid, name) = (&job["metadata"]["uid"], &job["metadata"]["name"]);
    let labels =
        [(UID_LABEL, uid), ("batch.kubernetes.io/job-name", name), ("controller-uid", uid), ("job-name", name)];
    labels.into_iter().map(|(label, value)| (label.to_owned(), value.clone())).collect()
}

/// A Job selects its pods by its own UID (`pkg/registry/batch/job/strategy.go`, `generateSelector`). Existing labels
/// stay, so the copy of another Job is rejected.
fn generate_selector(job: &mut Value) {
    if job["spec"]["manualSelector"] == true {
        return;
    }
    for (label, value) in own_labels(job) {
        set(&mut job["spec"]["template"]["metadata"]["labels"], &label, || value);
    }
    let uid = job["metadata"]["uid"].clone();
    set(&mut job["spec"]["selector"]["matchLabels"], UID_LABEL, || uid);
    // A Job without labels gets those of its template.
    if job["metadata"]["labels"].as_object().is_none_or(json::Map::is_empty) {
        job["metadata"]["labels"] = job["spec"]["template"]["metadata"]["labels"].clone();
    }
}

/// Checks that the selector matches the template and, unless it is manual, that both belong to this Job
/// (`validateGeneratedSelector`, `ValidateJobSpec`).
fn selected(job: &Value, faults: &mut Faults) {
    let spec = &job["spec"];
    let (selector, labels) = (&spec["selector"], &spec["template"]["metadata"]["labels"]);
    if selector.is_null() {
        faults.required("spec.selector", "");
    } else if spec["manualSelector"] != true {
        let own = own_labels(job);
        // The older labels come first.
        for (label, value) in own.iter().skip(2).chain(own.iter().take(2)) {
            let field = format!("spec.template.metadata.labels[{label}]");
            let why = format!("must be '{}'", value.text());
            match &labels[label] {
                Value::Null => faults.required(&field, &why),
                given if given != value => faults.invalid(&field, labels.clone(), &why),
                _ => {}
            }
        }
        if !selects(selector, Some(&own)) {
            faults.invalid("spec.selector", internal("LabelSelector", selector), "`selector` not auto-generated");
        }
    }
    if !selects(selector, labels.as_object()) {
        let why = "`selector` does not match template `labels`";
        faults.invalid("spec.template.metadata.labels", internal("", labels), why);
    }
}

fn job_status(object: &Object, _: i64) -> Value {
    let has = |kind: &str| object.list("/status/conditions").iter().any(|c| c["type"] == kind && c["status"] == "True");
    let word = if has("Complete") {
        "Complete"
    } else if has("Failed") {
        "Failed"
    } else if object.is_terminating() {
        "Terminating"
    } else if has("Suspended") {
        "Suspended"
    } else if has("FailureTarget") {
        "FailureTarget"
    } else if has("SuccessCriteriaMet") {
        "SuccessCriteriaMet"
    } else {
        "Running"
    };
    word.into()
}

fn completions(object: &Object, _: i64) -> Value {
    let succeeded = object.number("/status/succeeded").unwrap_or(0);
    match (object.number("/spec/completions"), object.number("/spec/parallelism").unwrap_or(0)) {
        (Some(wanted), _) => format!("{succeeded}/{wanted}"),
        (None, parallelism) if parallelism > 1 => format!("{succeeded}/1 of {parallelism}"),
        (None, _) => format!("{succeeded}/1"),
    }
    .into()
}

fn job_duration(object: &Object, unix: i64) -> Value {
    let Some(from) = rfc3339::parse(object.text("/status/startTime")) else { return "".into() };
    let until = rfc3339::parse(object.text("/status/completionTime")).unwrap_or(unix);
    human(until - from).into()
}
