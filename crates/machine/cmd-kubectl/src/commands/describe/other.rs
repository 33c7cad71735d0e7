//! Namespaces, ResourceQuotas, LimitRanges, PodDisruptionBudgets and PriorityClasses.

use json::Value;

use super::writer::{Writer, keys, number, plain, selector, string};
use super::{Context, head, listed, marks};
use crate::failure::Failure;
use crate::generate::known;
use crate::quantity::Amount;

/// What `describe` prints for the scopes of a quota.
const SCOPES: [(&str, &str); 4] = [
    (
        "Terminating",
        "have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system",
    ),
    (
        "NotTerminating",
        "do not have an active deadline. These pods usually include long running pods whose container command is not \
         expected to terminate",
    ),
    ("BestEffort", "do not have resource requirements set. These pods have a best effort quality of service"),
    (
        "NotBestEffort",
        "have at least one resource requirement set. These pods have a burstable or guaranteed quality of service",
    ),
];

pub async fn namespace(context: &Context<'_>, w: &mut Writer, object: &Value) -> Result<(), Failure> {
    let name = string(&object["metadata"]["name"]);
    w.field(0, "Name", &name);
    marks(w, object);
    w.field(0, "Status", string(&object["status"]["phase"]));
    w.conditions(&object["status"]["conditions"], &["type", "status", "lastTransitionTime", "reason", "message"], "");
    let quotas = listed(context, known("", "v1", "resourcequotas", "ResourceQuota", true), &name, "", "").await;
    let quotas = quotas?;
    w.line(0, "");
    if quotas.is_empty() {
        w.line(0, "No resource quota.");
    } else {
        w.line(0, "Resource Quotas");
        for quota in &quotas {
            w.line(1, format_args!("Name:\t{}", string(&quota["metadata"]["name"])));
            scopes(w, quota, 1);
            let names = keys(&quota["status"]["hard"]);
            w.line(1, "Resource\tUsed\tHard");
            w.line(1, "--------\t---\t---");
            for name in names {
                let [used, hard] = used_and_hard(quota, &name);
                w.line(1, format_args!("{name}\t{used}\t{hard}"));
            }
        }
    }
    let limits = listed(context, known("", "v1", "limitranges", "LimitRange", true), &name, "", "").await;
    let limits = limits?;
    w.line(0, "");
    if limits.is_empty() {
        w.line(0, "No LimitRange resource.");
    } else {
        w.line(0, "Resource Limits");
        limit_rows(w, limits.iter().collect());
    }
    Ok(())
}

pub fn quota(w: &mut Writer, object: &Value) {
    head(w, object);
    scopes(w, object, 0);
    w.line(0, "Resource\tUsed\tHard");
    w.line(0, "--------\t----\t----");
    for name in keys(&object["status"]["hard"]) {
        let [used, hard] = used_and_hard(object, &name);
        w.line(0, format_args!("{name}\t{}\t{hard}", used.in_format_of(hard)));
    }
}

fn used_and_hard(quota: &Value, name: &str) -> [Amount; 2] {
    ["used", "hard"].map(|field| Amount::of(&plain(&quota["status"][field][name])))
}

fn scopes(w: &mut Writer, quota: &Value, level: usize) {
    let mut scopes: Vec<&str> = quota["spec"]["scopes"].texts().collect();
    scopes.sort_unstable();
    w.some(level, "Scopes", &scopes.join(", "));

    let indent = if level == 0 { " " } else { "" };
    for (_, text) in scopes.iter().filter_map(|scope| SCOPES.iter().find(|(name, _)| name == scope)) {
        w.line(level, format_args!("{indent}* Matches all pods that {text}."));
    }
}

pub fn limit_range(w: &mut Writer, object: &Value) {
    head(w, object);
    w.line(0, "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio");
    w.line(0, "----\t--------\t---\t---\t---------------\t-------------\t-----------------------");
    limits(w, object, "");
}

fn limit_rows(w: &mut Writer, all: Vec<&Value>) {
    w.line(0, " Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio");
    w.line(0, " ----\t--------\t---\t---\t---------------\t-------------\t-----------------------");
    all.into_iter().for_each(|object| limits(w, object, " "));
}

fn limits(w: &mut Writer, object: &Value, indent: &str) {
    const FIELDS: [&str; 5] = ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"];
    for limit in object["spec"]["limits"].items() {
        let mut names: Vec<String> = FIELDS.iter().flat_map(|field| keys(&limit[*field])).collect();
        names.sort_unstable();
        names.dedup();
        for name in names {
            let cells: Vec<String> = FIELDS
                .iter()
                .map(|field| match plain(&limit[*field][&name]) {
                    text if text.is_empty() => "-".to_owned(),
                    text => text,
                })
                .collect();
            w.line(0, format_args!("{indent}{}\t{name}\t{}", string(&limit["type"]), cells.join("\t")));
        }
    }
}

pub fn budget(w: &mut Writer, object: &Value) {
    let (spec, status) = (&object["spec"], &object["status"]);
    head(w, object);
    match spec["minAvailable"].is_null() {
        false => w.field(0, "Min available", plain(&spec["minAvailable"])),
        true if !spec["maxUnavailable"].is_null() => w.field(0, "Max unavailable", plain(&spec["maxUnavailable"])),
        true => {}
    }
    match spec["selector"].is_object() {
        true => w.field(0, "Selector", selector(&spec["selector"])),
        false => w.field(0, "Selector", "<unset>"),
    }
    w.line(0, "Status:");
    for (title, field) in [
        ("Allowed disruptions", "disruptionsAllowed"),
        ("Current", "currentHealthy"),
        ("Desired", "desiredHealthy"),
        ("Total", "expectedPods"),
    ] {
        w.field(2, title, number(&status[field]));
    }
}

pub fn priority_class(w: &mut Writer, object: &Value) {
    w.field(0, "Name", string(&object["metadata"]["name"]));
    w.field(0, "Value", number(&object["value"]));
    w.field(0, "GlobalDefault", object["globalDefault"] == true);
    w.field(0, "PreemptionPolicy", string(&object["preemptionPolicy"]));
    w.field(0, "Description", string(&object["description"]));
    w.field(0, "Annotations", super::writer::formatted(&object["metadata"]["annotations"]));
}
