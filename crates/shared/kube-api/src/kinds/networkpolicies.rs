//! NetworkPolicies.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["netpol"],
    has_generation: true,
    defaults: |value| network_policy(&mut value["spec"]),
    check: |value, faults| validate::networking::network_policy(&value["spec"], faults),
    columns: &[NAME, shown("Pod-Selector", |object, _| selector(object, "/spec/podSelector")), AGE],
    ..PLAIN
};

fn network_policy(spec: &mut Value) {
    let egress = spec["egress"].is_array();
    set(spec, "policyTypes", || if egress { json!(["Ingress", "Egress"]) } else { json!(["Ingress"]) });
    for direction in ["ingress", "egress"] {
        for rule in items(spec, direction) {
            items(rule, "ports").for_each(protocol);
        }
    }
}
