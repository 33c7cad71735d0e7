//! PersistentVolumes.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["pv"],
    defaults,
    first_status: |_| json!({ "phase": "Pending" }),
    prepare_create: |volume| {
        volume["status"]["lastPhaseTransitionTime"] = volume["metadata"]["creationTimestamp"].clone()
    },
    check_change,
    columns: &[
        NAME,
        shown("Capacity", text!("/spec/capacity/storage", "0")),
        shown("Access Modes", |object, _| access_modes(object.list("/spec/accessModes")).into()),
        shown("Reclaim Policy", text!("/spec/persistentVolumeReclaimPolicy")),
        PHASE,
        shown("Claim", claim_of),
        shown("StorageClass", text!("/spec/storageClassName")),
        shown("VolumeAttributesClass", text!("/spec/volumeAttributesClassName", "<unset>")),
        shown("Reason", text!("/status/reason")),
        AGE,
        wide("VolumeMode", text!("/spec/volumeMode", "<unset>")),
    ],
    ..PLAIN
};

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let (new, old) = (&new["spec"], &old["spec"]);
    // The table of internal types only lists the fields of the volume's source.
    let changes = if new == old { String::new() } else { difference("PersistentVolumeSpec", old, new) };
    if !changes.is_empty() {
        let field = "spec.persistentvolumesource";
        faults.forbidden(field, &format!("{field} is immutable after creation\n{changes}"));
    }
    validate::unchanged("volumeMode", &new["volumeMode"], &old["volumeMode"], faults);
    if !old["nodeAffinity"].is_null() && new["nodeAffinity"] != old["nodeAffinity"] {
        let why = format!("{IMMUTABLE}, except for updating from beta label to GA");
        let given = faults.as_given("spec.nodeAffinity", &new["nodeAffinity"]);
        faults.invalid(
            "nodeAffinity",
            if given.is_null() { given } else { internal("VolumeNodeAffinity", &given) },
            &why,
        );
    }
}

fn defaults(value: &mut Value) {
    set(&mut value["spec"], "persistentVolumeReclaimPolicy", || "Retain".into());
    set(&mut value["spec"], "volumeMode", || "Filesystem".into());
    defaults::pods::volume_source(&mut value["spec"]);
}

fn claim_of(object: &Object, _: i64) -> Value {
    match object.map("/spec/claimRef") {
        Some(_) => format!("{}/{}", object.text("/spec/claimRef/namespace"), object.text("/spec/claimRef/name")).into(),
        None => "".into(),
    }
}
