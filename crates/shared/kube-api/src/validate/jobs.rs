//! Validates Jobs, and the templates of CronJobs (`pkg/apis/batch/validation`).

use json::Value;

use super::workloads::{at_least_zero, template};
use super::{Faults, IMMUTABLE, immutable, internal, names, pod_updates, unchanged_as};
use crate::defaults::{items, tidy};

/// Validates the `spec` of a Job, which is in `field`.
pub(crate) fn spec(spec: &Value, field: &str, faults: &mut Faults) {
    let at = |name: &str| format!("{field}.{name}");
    let numbers = "parallelism completions activeDeadlineSeconds backoffLimit ttlSecondsAfterFinished \
                   backoffLimitPerIndex maxFailedIndexes";
    numbers.split(' ').for_each(|name| at_least_zero(spec, name, field, faults));
    if !spec["maxFailedIndexes"].is_null() && spec["backoffLimitPerIndex"].is_null() {
        faults.required(&at("backoffLimitPerIndex"), "when maxFailedIndexes is specified");
    }
    if let Some(controller) = spec["managedBy"].as_str() {
        names::domain_path(controller, &at("managedBy"), faults);
    }
    faults.one_of(&at("completionMode"), &spec["completionMode"], &["NonIndexed", "Indexed"]);
    let completions = spec["completions"].as_i64();
    if spec["completionMode"] == "Indexed" {
        if completions.is_none() {
            faults.required(&at("completions"), "when completion mode is Indexed");
        }
        if spec["parallelism"].as_i64().is_some_and(|pods| pods > 100_000) {
            let why = "must be less than or equal to 100000 when completion mode is Indexed";
            faults.invalid(&at("parallelism"), spec["parallelism"].clone(), why);
        }
        if completions.is_some() && spec["maxFailedIndexes"].as_i64().is_some_and(|most| Some(most) > completions) {
            let why = "must be less than or equal to completions";
            faults.invalid(&at("maxFailedIndexes"), spec["maxFailedIndexes"].clone(), why);
        }
        if spec["successPolicy"].is_object() {
            success_rules(spec, &at("successPolicy.rules"), faults);
        }
    } else {
        for name in ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"] {
            // The template of a CronJob has no default mode, and a mode can be invalid.
            if !spec[name].is_null() && (spec["completionMode"] == "NonIndexed" || name == "successPolicy") {
                let shown = internal::shown(if name == "successPolicy" { "SuccessPolicy" } else { "" }, &spec[name]);
                faults.invalid(&at(name), shown, "requires indexed completion mode");
            }
        }
    }
    for (number, rule) in spec["podFailurePolicy"]["rules"].items().iter().enumerate() {
        failure_rule(spec, rule, &format!("{field}.podFailurePolicy.rules[{number}]"), faults);
    }
    let has_policy = spec["podFailurePolicy"].is_object();
    let known = if has_policy { &["Failed"][..] } else { &["Failed", "TerminatingOrFailed"] };
    faults.one_of(&at("podReplacementPolicy"), &spec["podReplacementPolicy"], known);
    template(&spec["template"], &at("template"), faults);
    let place = at("template.spec.restartPolicy");
    match spec["template"]["spec"]["restartPolicy"].text() {
        // The default, `Always`, is not allowed here, so a Job has to set a policy.
        "Always" | "" => faults.required(&place, "valid values: \"OnFailure\", \"Never\""),
        "OnFailure" if has_policy => {
            faults.invalid(
                &place,
                "OnFailure".into(),
                "only \"Never\" is supported when podFailurePolicy is specified",
            );
        }
        policy => faults.one_of(&place, &policy.into(), &["OnFailure", "Never"]),
    }
}

/// The host name of a pod of an indexed Job is the Job's name with the index.
pub(crate) fn host_names(job: &Value, faults: &mut Faults) {
    let (name, count) = (job["metadata"]["name"].text(), job["spec"]["completions"].as_i64().unwrap_or(0));
    let last = format!("{name}-{}", count.saturating_sub(1));
    if job["spec"]["completionMode"] == "Indexed" && count > 0 && !names::label_1123(&last).is_empty() {
        let why = format!("will not able to create pod with invalid DNS label: {last}");
        faults.invalid("metadata.name", name.into(), &why);
    }
}

fn failure_rule(spec: &Value, rule: &Value, field: &str, faults: &mut Faults) {
    let action = format!("{field}.action");
    match rule["action"].text() {
        "" => faults.required(&action, "valid values: [\"Count\" \"FailIndex\" \"FailJob\" \"Ignore\"]"),
        "FailIndex" if spec["backoffLimitPerIndex"].is_null() => {
            faults.invalid(&action, "FailIndex".into(), "requires the backoffLimitPerIndex to be set");
        }
        _ => faults.one_of(&action, &rule["action"], &["Count", "FailIndex", "FailJob", "Ignore"]),
    }
    let (codes, patterns) = (&rule["onExitCodes"], rule["onPodConditions"].items());
    if codes.is_object() {
        exit_codes(&spec["template"]["spec"], codes, &format!("{field}.onExitCodes"), faults);
    }
    for (at, pattern) in patterns.iter().enumerate() {
        let field = format!("{field}.onPodConditions[{at}]");
        faults.name(&format!("{field}.type"), pattern["type"].text(), names::qualified);
        faults.one_of(&format!("{field}.status"), &pattern["status"], &["False", "True", "Unknown"]);
    }
    match (codes.is_object(), patterns.is_empty()) {
        (true, false) => {
            faults.invalid_unshown(field, "specifying both OnExitCodes and OnPodConditions is not supported")
        }
        (false, true) => faults.invalid_unshown(field, "specifying one of OnExitCodes and OnPodConditions is required"),
        _ => {}
    }
}

fn exit_codes(pod: &Value, codes: &Value, field: &str, faults: &mut Faults) {
    match codes["operator"].text() {
        "" => faults.required(&format!("{field}.operator"), "valid values: [\"In\" \"NotIn\"]"),
        _ => faults.one_of(&format!("{field}.operator"), &codes["operator"], &["In", "NotIn"]),
    }
    let mut containers = pod["containers"].items().iter().chain(pod["initContainers"].items());
    if let Some(name) = codes["containerName"].as_str().filter(|name| containers.all(|one| one["name"].text() != *name))
    {
        let why = "must be one of the container or initContainer names in the pod template";
        faults.invalid(&format!("{field}.containerName"), name.into(), why);
    }
    let (values, field) = (codes["values"].items(), format!("{field}.values"));
    if values.is_empty() {
        faults.invalid(&field, codes["values"].clone(), "at least one value is required");
    }
    let mut is_repeated = super::repeats();
    for (at, value) in values.iter().enumerate() {
        if codes["operator"] == "In" && *value == 0 {
            faults.invalid(&format!("{field}[{at}]"), value.clone(), "must not be 0 for the In operator");
        }
        if is_repeated(value) {
            faults.duplicate(&format!("{field}[{at}]"), value.clone());
        }
    }
    if !values.iter().map(Value::as_i64).is_sorted() {
        faults.invalid(&field, codes["values"].clone(), "must be ordered");
    }
}

fn success_rules(spec: &Value, field: &str, faults: &mut Faults) {
    let rules = spec["successPolicy"]["rules"].items();
    if rules.is_empty() {
        faults.required(field, "at least one rules must be specified when the successPolicy is specified");
    }
    let Some(completions) = spec["completions"].as_i64() else { return };
    for (at, rule) in rules.iter().enumerate() {
        let (field, count) = (format!("{field}[{at}]"), rule["succeededCount"].as_i64());
        let indexes = rule["succeededIndexes"].as_str().map(|text| {
            count_indexes(text, completions).unwrap_or_else(|why| {
                let why = format!("error parsing succeededIndexes: {why}");
                faults.invalid(&format!("{field}.succeededIndexes"), text.into(), &why);
                0
            })
        });
        if count.is_none() && indexes.is_none() {
            faults.required(&field, "at least one of succeededCount or succeededIndexes must be specified");
        }
        at_least_zero(rule, "succeededCount", &field, faults);
        let bounds = [
            (Some(completions), "specified completions"),
            (indexes, "indexes in the specified succeededIndexes field"),
        ];
        for (most, what) in bounds {
            if let Some((count, most)) = count.zip(most).filter(|(count, most)| count > most) {
                let why = format!("must be less than or equal to {most} (the number of {what})");
                faults.invalid(&format!("{field}.succeededCount"), count.into(), &why);
            }
        }
    }
}

/// The number of indexes in a text such as `1,3-5` (`validateIndexesFormat`).
fn count_indexes(text: &str, completions: i64) -> Result<i64, String> {
    let (mut count, mut last) = (0, -1);
    for range in text.split(',').filter(|_| !text.is_empty()) {
        if range.matches('-').count() > 1 {
            return Err(format!(
                "the fragment {range:?} violates the requirement that an index interval can have at most two parts separated by '-'"
            ));
        }
        for (at, end) in range.split('-').enumerate() {
            let index: i64 = end.parse().map_err(|_| format!("cannot convert string to integer for index: {end:?}"))?;
            if index >= completions {
                return Err(format!("too large index: {end:?}"));
            }
            if index <= last {
                return Err(format!("non-increasing order, previous: {last}, current: {index}"));
            }
            count += if at == 0 { 1 } else { index - last };
            last = index;
        }
    }
    Ok(count)
}

/// Validates an update of a Job.
pub(crate) fn change(new: &Value, old: &Value, faults: &mut Faults) {
    let (spec, before) = (&new["spec"], &old["spec"]);
    let completions = &spec["completions"];
    if spec["completionMode"] != "Indexed" {
        immutable(&["completions"], new, old, faults);
    } else if !completions.is_null() && *completions != before["completions"] && *completions != spec["parallelism"] {
        // An indexed Job is scaled by changing both numbers.
        faults.invalid("spec.completions", completions.clone(), "can only be modified in tandem with spec.parallelism");
    }
    unchanged_as("LabelSelector", "spec.selector", &spec["selector"], &before["selector"], faults);
    let template = &spec["template"];
    if *template != before["template"] && (before["suspend"] != true || !is_moved(template, &before["template"])) {
        let shown = internal::shown("PodTemplateSpec", &faults.as_given("spec.template", template));
        faults.invalid("spec.template", shown, IMMUTABLE);
    }
    immutable(&["completionMode", "backoffLimitPerIndex", "managedBy"], new, old, faults);
    for (kind, name) in [("PodFailurePolicy", "podFailurePolicy"), ("SuccessPolicy", "successPolicy")] {
        unchanged_as(kind, &format!("spec.{name}"), &spec[name], &before[name], faults);
    }
}

/// Whether two templates only differ in their metadata and in what decides about the nodes of their pods. That much can
/// change while a Job is suspended.
fn is_moved(template: &Value, before: &Value) -> bool {
    let (mut spec, before) = (template["spec"].clone(), &before["spec"]);
    pod_updates::keep_nodes(&mut spec, before);
    for field in ["tolerations", "schedulingGates"] {
        spec[field] = before[field].clone();
    }
    for name in ["containers", "initContainers"] {
        for (at, container) in items(&mut spec, name).enumerate() {
            container["resources"] = before[name][at]["resources"].clone();
        }
    }
    tidy(&mut spec);
    spec == *before
}
