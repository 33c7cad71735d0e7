//! ResourceClaims, and their templates.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    defaults,
    check_change: |_, new, old, faults| {
        validate::unchanged_as("ResourceClaimSpec", "spec", &new["spec"], &old["spec"], faults)
    },
    columns: &[NAME, shown("State", state), AGE],
    ..PLAIN
};

pub static TEMPLATE: Strategy =
    Strategy { defaults: |template| defaults(&mut template["spec"]), check_change, ..PLAIN };

/// A request is for one device, unless it says otherwise.
fn defaults(claim: &mut Value) {
    let count = |request: &mut Value| {
        set(request, "allocationMode", || "ExactCount".into());
        if request["allocationMode"] == "ExactCount" {
            set(request, "count", || 1.into());
        }
    };
    set(&mut claim["spec"], "devices", || json!({}));
    for request in items(&mut claim["spec"]["devices"], "requests") {
        request.get_mut("exactly").into_iter().for_each(count);
        items(request, "firstAvailable").for_each(count);
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    validate::unchanged("spec", &new["spec"], &old["spec"], faults);
}

fn state(claim: &Object, _: i64) -> Value {
    let is_allocated = claim.map("/status/allocation").is_some();
    let states = [
        (claim.is_terminating(), "deleted"),
        (!claim.is_terminating() && !is_allocated, "pending"),
        (is_allocated, "allocated"),
        (is_allocated && !claim.list("/status/reservedFor").is_empty(), "reserved"),
    ];
    states.into_iter().filter_map(|(holds, word)| holds.then_some(word)).collect::<Vec<_>>().join(",").into()
}
