//! Ingresses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["ing"],
    directory: "ingress",
    has_generation: true,
    first_status: |_| json!({ "loadBalancer": {} }),
    check: |value, faults| validate::networking::ingress(&value["spec"], faults),
    check_new: |ingress, faults| {
        let (old, new) =
            (&ingress["metadata"]["annotations"]["kubernetes.io/ingress.class"], &ingress["spec"]["ingressClassName"]);
        if old.is_string() && new.is_string() && old != new {
            let why = "must match `ingressClassName` when both are specified";
            faults.invalid("annotations.kubernetes.io/ingress.class", old.clone(), why);
        }
    },
    columns: &[
        NAME,
        shown("Class", text!("/spec/ingressClassName", "<none>")),
        shown("Hosts", hosts),
        shown("Address", |object, _| balancer(object).into()),
        shown("Ports", ingress_ports),
        AGE,
    ],
    ..PLAIN
};

fn hosts(object: &Object, _: i64) -> Value {
    let rules = object.list("/spec/rules");
    let all = texts(rules, "host");
    match (all.is_empty(), rules.len()) {
        (true, _) => "*".into(),
        (_, 0..=3) => all.join(",").into(),
        (_, more) => format!("{} + {} more...", all[..3.min(all.len())].join(","), more - 3).into(),
    }
}

fn ingress_ports(object: &Object, _: i64) -> Value {
    if object.list("/spec/tls").is_empty() { "80" } else { "80, 443" }.into()
}
