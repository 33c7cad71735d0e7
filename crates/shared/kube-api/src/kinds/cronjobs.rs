//! CronJobs.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["cj"],
    categories: &["all"],
    has_generation: true,
    defaults,
    check,
    columns: &[
        NAME,
        shown("Schedule", text!("/spec/schedule")),
        shown("Timezone", text!("/spec/timeZone", "<none>")),
        shown("Suspend", suspended),
        shown("Active", active),
        shown("Last Schedule", last_schedule),
        AGE,
        CONTAINERS,
        IMAGES,
        wide("Selector", |object, _| selector(object, "/spec/jobTemplate/spec/selector")),
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    let spec = &mut value["spec"];
    set(spec, "concurrencyPolicy", || "Allow".into());
    set(spec, "suspend", || false.into());
    set(spec, "successfulJobsHistoryLimit", || 3.into());
    set(spec, "failedJobsHistoryLimit", || 1.into());
    set(&mut spec["jobTemplate"], "metadata", || json!({}));
    set(&mut spec["jobTemplate"]["spec"]["template"], "metadata", || json!({}));
    defaults::pods::spec(&mut spec["jobTemplate"]["spec"]["template"]["spec"]);
}

fn check(value: &Value, faults: &mut Faults) {
    let spec = &value["spec"];
    if spec["schedule"].text().is_empty() {
        faults.required("spec.schedule", "");
    } else {
        schedule(spec, faults);
    }
    at_least_zero(spec, "startingDeadlineSeconds", "spec", faults);
    if let Some(zone) = spec["timeZone"].as_str() {
        let unknown = format!("unknown time zone {zone}");
        let why = match zone {
            "" => "timeZone must be nil or non-empty string",
            "Local" => "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones",
            _ if calendar::Zone::find(zone).is_none() => &unknown,
            _ => "",
        };
        if !why.is_empty() {
            faults.invalid("spec.timeZone", json!(zone), why);
        }
    }
    faults.one_of("spec.concurrencyPolicy", &spec["concurrencyPolicy"], &["Allow", "Forbid", "Replace"]);
    let job = &spec["jobTemplate"]["spec"];
    validate::jobs::spec(job, "spec.jobTemplate.spec", faults);
    if !job["selector"].is_null() {
        let shown = internal("LabelSelector", &job["selector"]);
        faults.invalid("spec.jobTemplate.spec.selector", shown, "`selector` will be auto-generated");
    }
    if job["manualSelector"] == true {
        faults.unsupported("spec.jobTemplate.spec.manualSelector", true.into(), &["nil", "false"]);
    }
    at_least_zero(spec, "successfulJobsHistoryLimit", "spec", faults);
    at_least_zero(spec, "failedJobsHistoryLimit", "spec", faults);
    let name = value["metadata"]["name"].text();
    if name.len() > 52 {
        // The name of a Job has 11 more characters.
        faults.invalid("metadata.name", json!(name), "must be no more than 52 characters");
    }
}

fn schedule(spec: &Value, faults: &mut Faults) {
    let text = spec["schedule"].text();
    let wrong = match text.contains("TZ") {
        true => Err("cannot use TZ or CRON_TZ in schedule, use timeZone field instead".to_owned()),
        false => crate::schedule::check(text),
    };
    if let Err(why) = wrong {
        faults.invalid("spec.schedule", json!(text), &why);
    }
}

fn suspended(object: &Object, _: i64) -> Value {
    match object.pointer("/spec/suspend").and_then(Value::as_bool) {
        Some(true) => "True",
        Some(false) => "False",
        None => "<unset>",
    }
    .into()
}

fn last_schedule(object: &Object, unix: i64) -> Value {
    match object.text("/status/lastScheduleTime") {
        "" => "<none>".into(),
        time => since(time, unix).into(),
    }
}

fn active(object: &Object, _: i64) -> Value {
    object.list("/status/active").len().into()
}
