//! StatefulSets.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["sts"],
    categories: &["all"],
    has_generation: true,
    // The names of its pods are host names.
    name: names::label_1123,
    first_status: |_| json!({ "replicas": 0, "availableReplicas": 0 }),
    defaults,
    check,
    check_new: |set, faults| spec_fields("StatefulSetSpec/2", &set["spec"], faults),
    check_change,
    check_status: counts,
    columns: &[NAME, shown("Ready", ready_of_wanted), AGE, CONTAINERS, IMAGES],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    stateful_set_defaults(&mut value["spec"]);
    defaults::template(value);
}

fn stateful_set_defaults(spec: &mut Value) {
    set(spec, "replicas", || 1.into());
    set(spec, "podManagementPolicy", || "OrderedReady".into());
    set(spec, "updateStrategy", || json!({}));
    if spec["updateStrategy"]["type"].as_str().is_none_or(str::is_empty) {
        spec["updateStrategy"]["type"] = "RollingUpdate".into();
        set(&mut spec["updateStrategy"], "rollingUpdate", || json!({}));
    }
    if spec["updateStrategy"]["type"] == "RollingUpdate" && spec["updateStrategy"]["rollingUpdate"].is_object() {
        set(&mut spec["updateStrategy"]["rollingUpdate"], "partition", || 0.into());
    }
    set(spec, "revisionHistoryLimit", || 10.into());
    for field in ["whenDeleted", "whenScaled"] {
        set(&mut spec["persistentVolumeClaimRetentionPolicy"], field, || "Retain".into());
    }
    for template in items(spec, "volumeClaimTemplates") {
        set(template, "kind", || "PersistentVolumeClaim".into());
        set(template, "apiVersion", || "v1".into());
        super::persistentvolumeclaims::claim_defaults(&mut template["spec"]);
        set(template, "status", || json!({ "phase": "Pending" }));
    }
}

/// Its pods have a volume for each claim template.
fn check(value: &Value, faults: &mut Faults) {
    let given = &value["spec"];
    if !matches!(given["podManagementPolicy"].as_str(), Some("OrderedReady" | "Parallel")) {
        let why = "must be 'OrderedReady' or 'Parallel'";
        faults.invalid("spec.podManagementPolicy", given["podManagementPolicy"].clone(), why);
    }
    let update = &given["updateStrategy"];
    match update["type"].text() {
        "RollingUpdate" => {
            at_least_zero(&update["rollingUpdate"], "partition", "spec.updateStrategy.rollingUpdate", faults)
        }
        "OnDelete" if update["rollingUpdate"].is_object() => {
            let shown = internal("RollingUpdateStatefulSetStrategy", &update["rollingUpdate"]);
            let why = "only allowed for updateStrategy 'RollingUpdate'";
            faults.invalid("spec.updateStrategy.rollingUpdate", shown, why);
        }
        "OnDelete" => {}
        _ => {
            let shown = internal("StatefulSetUpdateStrategy", update);
            faults.invalid("spec.updateStrategy", shown, "must be 'RollingUpdate' or 'OnDelete'");
        }
    }
    spec_fields("StatefulSetSpec", given, faults);
    let mut spec = given.clone();
    let mut is_repeated = validate::repeats();
    let claims = given["volumeClaimTemplates"].items().iter().map(|claim| &claim["metadata"]["name"]);
    let claims = claims.filter(|name| !is_repeated(name));
    let mut volumes: Vec<Value> =
        claims.map(|name| json!({ "name": name, "persistentVolumeClaim": { "claimName": name } })).collect();
    if !volumes.is_empty() {
        // A claim replaces the volume of the same name.
        let own = given["template"]["spec"]["volumes"].items().iter();
        let own: Vec<Value> =
            own.filter(|own| volumes.iter().all(|claim| claim["name"] != own["name"])).cloned().collect();
        volumes.extend(own);
        spec["template"]["spec"]["volumes"] = volumes.into();
    }
    workload("statefulset", &spec, faults);
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    let free = [
        "replicas",
        "ordinals",
        "template",
        "updateStrategy",
        "revisionHistoryLimit",
        "persistentVolumeClaimRetentionPolicy",
        "minReadySeconds",
    ];
    if without(&new["spec"], &free) != without(&old["spec"], &free) {
        let why = "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
        faults.forbidden("spec", why);
    }
}
