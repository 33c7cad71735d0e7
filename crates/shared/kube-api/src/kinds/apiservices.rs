//! APIServices.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    categories: &["api-extensions"],
    directory: "apiregistration.k8s.io/apiservices",
    // The APIService of the core group is named `v1.`.
    name: names::path_segment,
    defaults: |service| service.pointer_mut("/spec/service").into_iter().for_each(|to| set(to, "port", || 443.into())),
    // The API server creates them with their status.
    first_status: Value::clone,
    check,
    columns: &[NAME, shown("Service", served_by), shown("Available", available), AGE],
    ..PLAIN
};

/// `staging/src/k8s.io/kube-aggregator/pkg/apis/apiregistration/validation`
fn check(service: &Value, faults: &mut Faults) {
    let spec = &service["spec"];
    let name = ["version", "group"].map(|part| spec[part].text()).join(".");
    if service["metadata"]["name"] != name {
        let why = format!("must be `spec.version+\".\"+spec.group`: {name:?}");
        faults.invalid("metadata.name", service["metadata"]["name"].clone(), &why);
    }
    for (field, most) in [("groupPriorityMinimum", 20_000), ("versionPriority", 1_000)] {
        let priority = spec[field].as_i64().unwrap_or(0);
        if !(1..=most).contains(&priority) {
            faults.invalid(
                &format!("spec.{field}"),
                priority.into(),
                &format!("must be positive and less than {most}"),
            );
        }
    }
}

fn served_by(object: &Object, _: i64) -> Value {
    match object.map("/spec/service") {
        Some(_) => format!("{}/{}", object.text("/spec/service/namespace"), object.text("/spec/service/name")).into(),
        None => "Local".into(),
    }
}

fn available(object: &Object, _: i64) -> Value {
    let found = object.list("/status/conditions").iter().find(|condition| condition["type"] == "Available");
    let Some(condition) = found else { return "Unknown".into() };
    let reason = condition["reason"].text();
    match condition["status"].text() {
        "True" => "True".into(),
        other => format!("{other} ({reason})").into(),
    }
}
