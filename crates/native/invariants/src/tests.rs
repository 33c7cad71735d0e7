//! Each invariant notices one wrong field in a sound cluster.

use json::{Value, json};

use crate::Objects;

fn cluster() -> Value {
    let meta = |name: &str| json!({ "name": name, "namespace": "n", "uid": name, "labels": { "app": name } });
    let pod = |name: &str, claim: &str| {
        json!({ "kind": "Pod", "metadata": meta(name),
            "spec": { "nodeName": "node", "containers": [{ "resources": { "requests": { "cpu": "1" } } }],
                "volumes": [{ "persistentVolumeClaim": { "claimName": claim } }] },
            "status": { "phase": "Running", "podIP": name, "conditions": [{ "type": "Ready", "status": "True" }] } })
    };
    let volume = |name: &str, claim: &str| json!({ "kind": "PersistentVolume", "metadata": meta(name), "spec": { "claimRef": { "uid": claim } } });
    let mut owned = meta("slice");
    owned["ownerReferences"] = json!([{ "apiVersion": "v1", "kind": "Service", "uid": "service", "controller": true }]);
    json!({
        "a": pod("a", "claim"), "b": pod("b", "other"), "taken": volume("taken", "claim"), "free": volume("free", ""),
        "claim": { "kind": "PersistentVolumeClaim", "metadata": meta("claim"),
            "spec": { "volumeName": "taken", "accessModes": ["ReadWriteOncePod"] }, "status": { "phase": "Bound" } },
        "node": { "kind": "Node", "metadata": meta("node"), "status": { "allocatable": { "cpu": "2", "pods": "2" } } },
        "service": { "kind": "Service", "metadata": meta("service"), "spec": { "selector": { "app": "a" } } },
        "slice": { "kind": "EndpointSlice", "metadata": owned,
            "endpoints": [{ "addresses": ["a"], "conditions": { "ready": true } }] },
        "quota": { "kind": "ResourceQuota", "metadata": meta("quota"),
            "spec": { "hard": { "pods": "1" } }, "status": { "used": { "pods": "2" } } },
    })
}

fn check(cluster: &Value) -> Result<(), String> {
    cluster.as_object().unwrap().values().cloned().collect::<Objects>().check_at_rest()
}

#[test]
fn one_wrong_field_is_a_violation() {
    assert_eq!(check(&cluster()), Ok(()));
    for (field, value, words) in [
        ("/free/spec/claimRef/uid", "claim", "name it"),
        ("/taken/spec/claimRef/uid", "other", "name it"),
        ("/b/spec/volumes/0/persistentVolumeClaim/claimName", "claim", "is ReadWriteOncePod"),
        ("/node/status/allocatable/cpu", "1999m", "of cpu"),
        ("/node/status/allocatable/pods", "1", "of pods"),
        ("/service/metadata/uid", "new", "outlives its owner"),
        ("/a/status/conditions/0/status", "False", "leads to"),
        ("/b/metadata/labels/app", "a", "leads to"),
        ("/quota/status/used/pods", "1", "instead of 2"),
    ] {
        let mut cluster = cluster();
        *cluster.pointer_mut(field).unwrap() = value.into();
        let found = check(&cluster);
        assert!(found.as_ref().is_err_and(|found| found.contains(words)), "{field}: {found:?}");
    }
}
