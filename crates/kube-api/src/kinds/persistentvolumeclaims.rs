//! PersistentVolumeClaims.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["pvc"],
    first_status: |_| json!({ "phase": "Pending" }),
    defaults: |value| claim_defaults(&mut value["spec"]),
    check_change,
    columns: &[
        NAME,
        PHASE,
        shown("Volume", text!("/spec/volumeName")),
        shown("Capacity", claim_capacity),
        shown("Access Modes", claim_modes),
        shown("StorageClass", text!("/spec/storageClassName")),
        shown("VolumeAttributesClass", text!("/spec/volumeAttributesClassName", "<unset>")),
        AGE,
        wide("VolumeMode", text!("/spec/volumeMode", "<unset>")),
    ],
    ..PLAIN
};

/// Sets the defaults of a claim, or of a StatefulSet's claim template.
pub(super) fn claim_defaults(spec: &mut Value) {
    set(spec, "volumeMode", || "Filesystem".into());
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let (spec, before) = (&new["spec"], &old["spec"]);
    let bound = old.text("/status/phase") == "Bound";
    let size = |spec: &Value| spec["resources"]["requests"]["storage"].as_str().and_then(quantity::milli);
    if bound && size(spec) < size(before) {
        let why = "field can not be less than status.capacity";
        faults.forbidden("spec.resources.requests.storage", why);
    }
    // A claim without a class can get the default class later.
    let free: &[&str] = match bound {
        true => &["resources", "volumeAttributesClassName"],
        false if before["storageClassName"].is_null() => {
            &["volumeName", "volumeAttributesClassName", "storageClassName"]
        }
        false => &["volumeName", "volumeAttributesClassName"],
    };
    if without(spec, free) != without(before, free) {
        let why =
            "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";
        let change = difference("PersistentVolumeClaimSpec", before, spec);
        faults.forbidden("spec", &format!("{why}\n{change}"));
    }
}

/// The access modes, once the claim has a volume.
fn claim_modes(object: &Object, _: i64) -> Value {
    if object.text("/spec/volumeName").is_empty() {
        return "".into();
    }
    access_modes(object.list("/status/accessModes")).into()
}

fn claim_capacity(object: &Object, _: i64) -> Value {
    if object.text("/spec/volumeName").is_empty() {
        return "".into();
    }
    text_or(object, "/status/capacity/storage", "0")
}
