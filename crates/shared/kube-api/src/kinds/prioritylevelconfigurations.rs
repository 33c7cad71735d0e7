//! PriorityLevelConfigurations.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults,
    check: |level, faults| {
        if level["spec"]["type"] == "Limited" && level["spec"]["limited"].is_null() {
            faults.required("spec.limited", "must not be empty when type is Limited");
        }
    },
    columns: &[
        NAME,
        shown("Type", text!("/spec/type")),
        shown("NominalConcurrencyShares", |object, _| number_or_none(object, "nominalConcurrencyShares")),
        shown("Queues", |object, _| number_or_none(object, "limitResponse/queuing/queues")),
        shown("HandSize", |object, _| number_or_none(object, "limitResponse/queuing/handSize")),
        shown("QueueLengthLimit", |object, _| number_or_none(object, "limitResponse/queuing/queueLengthLimit")),
        AGE,
    ],
    ..PLAIN
};

fn defaults(level: &mut Value) {
    let Some(limited) = level.pointer_mut("/spec/limited") else { return };
    set(limited, "nominalConcurrencyShares", || 30.into());
    set(limited, "lendablePercent", || 0.into());
    if let Some(queuing) = limited.pointer_mut("/limitResponse/queuing") {
        for (field, number) in [("queues", 64), ("handSize", 8), ("queueLengthLimit", 50)] {
            set(queuing, field, || number.into());
        }
    }
}

/// A number, or `<none>` if it does not apply to the type of the level.
fn number_or_none(object: &Object, field: &str) -> Value {
    object.number(&format!("/spec/limited/{field}")).map_or_else(|| "<none>".into(), Value::from)
}
