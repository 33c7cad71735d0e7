//! CSIDrivers.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    defaults,
    check_change: |_, new, old, faults| {
        // Upstream misspells the field.
        validate::unchanged(
            "spec.attachedRequired",
            &new["spec"]["attachRequired"],
            &old["spec"]["attachRequired"],
            faults,
        );
        immutable(&["volumeLifecycleModes"], new, old, faults);
    },
    columns: &[
        NAME,
        shown("AttachRequired", |object, _| object.flag("/spec/attachRequired").into()),
        shown("PodInfoOnMount", |object, _| object.flag("/spec/podInfoOnMount").into()),
        shown("StorageCapacity", |object, _| object.flag("/spec/storageCapacity").into()),
        shown("TokenRequests", |object, _| match object.list("/spec/tokenRequests") {
            [] => "<unset>".into(),
            requests => texts(requests, "audience").join(",").into(),
        }),
        shown("RequiresRepublish", |object, _| object.flag("/spec/requiresRepublish").into()),
        shown("Modes", |object, _| {
            object
                .list("/spec/volumeLifecycleModes")
                .iter()
                .filter_map(Value::as_str)
                .collect::<Vec<_>>()
                .join(",")
                .into()
        }),
        AGE,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    let spec = &mut value["spec"];
    set(spec, "attachRequired", || true.into());
    set(spec, "podInfoOnMount", || false.into());
    set(spec, "volumeLifecycleModes", || json!(["Persistent"]));
    set(spec, "storageCapacity", || false.into());
    set(spec, "fsGroupPolicy", || "ReadWriteOnceWithFSType".into());
    set(spec, "requiresRepublish", || false.into());
    set(spec, "seLinuxMount", || false.into());
}
