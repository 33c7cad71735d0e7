//! PersistentVolumeClaims.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["pvc"],
    first_status: |_| json!({ "phase": "Pending" }),
    defaults: |value| claim_defaults(&mut value["spec"]),
    prepare_create: |claim| data_sources(&mut claim["spec"]),
    prepare_update: |subresource, claim, _| {
        if subresource.is_empty()
            && claim["spec"]["dataSource"].is_object() != claim["spec"]["dataSourceRef"].is_object()
        {
            data_sources(&mut claim["spec"]);
        }
    },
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

/// Either field for the source of the data sets the other one. The older one only knows claims and snapshots
/// (`pkg/api/persistentvolumeclaim/util.go`).
fn data_sources(spec: &mut Value) {
    let (old, new) = (spec["dataSource"].clone(), spec["dataSourceRef"].clone());
    let source = (old["apiGroup"].text(), old["kind"].text());
    let is_known = matches!(source, ("", "PersistentVolumeClaim") | ("snapshot.storage.k8s.io", "VolumeSnapshot"));
    match (old.is_object(), new.is_object()) {
        (true, false) if is_known => spec["dataSourceRef"] = old.clone(),
        (true, false) => *spec = without(spec, &["dataSource"]),
        (false, true) if new["namespace"].is_null() => spec["dataSource"] = new,
        _ => {}
    }
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let (mut spec, mut before) = (new["spec"].clone(), old["spec"].clone());
    let size = |spec: &Value| quantity::milli_of(&spec["resources"]["requests"]["storage"]);
    let (asked, is_smaller) = (size(&spec), size(&spec) < size(&before));
    // A claim gets its volume later, and it can get the default class later.
    for field in ["volumeName", "storageClassName"] {
        if before[field].is_null() {
            before[field] = spec[field].clone();
        }
    }
    if old.text("/status/phase") == "Bound" {
        spec["volumeAttributesClassName"] = before["volumeAttributesClassName"].clone();
        if spec["resources"]["requests"].is_object() {
            spec["resources"]["requests"]["storage"] = before["resources"]["requests"]["storage"].clone();
        }
    }
    defaults::tidy(&mut spec);
    defaults::tidy(&mut before);
    if spec != before {
        let why =
            "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";
        let change = difference("PersistentVolumeClaimSpec", &before, &faults.as_given("spec", &spec));
        faults.forbidden("spec", &format!("{why}\n{change}"));
    }
    if is_smaller && asked <= quantity::milli_of(&old["status"]["capacity"]["storage"]) {
        faults.forbidden("spec.resources.requests.storage", "field can not be less than status.capacity");
    }
    validate::unchanged("volumeMode", &spec["volumeMode"], &before["volumeMode"], faults);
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
