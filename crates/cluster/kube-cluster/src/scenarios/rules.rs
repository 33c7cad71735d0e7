//! Policies, classes, custom resources, and names that are used again.

use super::cluster::{Cluster, MANAGER, deployment, job, pod_spec};
use json::{Value, json};
use kube_api::Verb;
use kube_apiserver::testing::{API, request};
use sim::Fault;

#[test]
fn recreated_deployment_does_not_keep_the_pods_of_the_deleted_one() {
    let mut cluster = Cluster::new();
    cluster.world.create("deployments", "default", deployment("web", 1));
    cluster.run(4);
    let old = cluster.list("replicasets")[0].name().to_owned();
    // While the controller manager is paused, the API server loses its history, so the watch starts again with a list.
    cluster.world.fault(Fault::Pause { node: MANAGER });
    cluster.delete("deployments", "web");
    let mut again = deployment("web", 1);
    again["spec"]["template"]["spec"]["containers"][0]["image"] = "nginx:1.29".into();
    cluster.world.create("deployments", "default", again);
    cluster.world.fault(Fault::Crash { node: API, lose_unsynced: false });
    cluster.world.fault(Fault::Restart { node: API, wipe: false });
    cluster.run(2);
    cluster.world.fault(Fault::Resume { node: MANAGER });
    cluster.run(30);
    let sets: Vec<String> = cluster.list("replicasets").iter().map(|set| set.name().to_owned()).collect();
    assert!(sets.len() == 1 && sets[0] != old, "{sets:?}");
    assert_eq!(cluster.list("pods").len(), 1);
}

fn define_ships(cluster: &mut Cluster) {
    let schema = json!({ "type": "object", "x-kubernetes-preserve-unknown-fields": true });
    cluster.world.create(
        "customresourcedefinitions",
        "",
        json!({ "metadata": { "name": "ships.sea.test" }, "spec": {
        "group": "sea.test", "scope": "Namespaced", "names": { "plural": "ships", "kind": "Ship" },
        "versions": [{ "name": "v1", "served": true, "storage": true, "schema": { "openAPIV3Schema": schema } }] } }),
    );
    cluster.run(1);
}

#[test]
fn custom_resources_are_deleted_with_their_namespace_and_with_dependents() {
    let mut cluster = Cluster::new();
    define_ships(&mut cluster);
    cluster.world.create("namespaces", "", json!({ "metadata": { "name": "bay" } }));
    let ships = |namespace: &str| format!("/apis/sea.test/v1/namespaces/{namespace}/ships");
    let ship = json!({ "apiVersion": "sea.test/v1", "kind": "Ship", "metadata": { "name": "a" } }).to_string();
    let mut uids = Vec::new();
    for namespace in ["bay", "default"] {
        let made = cluster.world.http("POST", &ships(namespace), &[], &ship);
        let made: Value = json::from_slice(&made.body).expect("an object");
        uids.push(made["metadata"]["uid"].clone());
    }
    let owner = json!([{ "apiVersion": "sea.test/v1", "kind": "Ship", "name": "a", "uid": uids[1] }]);
    cluster.world.create("configmaps", "default", json!({ "metadata": { "name": "log", "ownerReferences": owner } }));
    cluster.world.call(request(Verb::Delete, "namespaces", "", "bay", Value::Null)).expect("it can be deleted");
    cluster.run(15);
    assert!(cluster.world.get("namespaces", "", "bay").is_err());
    assert_eq!(cluster.world.http("GET", &format!("{}/a", ships("bay")), &[], "").status, 404);
    assert!(cluster.get("configmaps", "log").is_some());
    cluster.world.http("DELETE", &format!("{}/a", ships("default")), &[], "");
    cluster.run(2);
    assert!(cluster.get("configmaps", "log").is_none());
}

#[test]
fn aggregated_cluster_role_contains_the_rules_of_selected_roles() {
    let mut cluster = Cluster::new();
    let selector = json!({ "clusterRoleSelectors": [{ "matchLabels": { "watch": "night" } }] });
    cluster.world.create("clusterroles", "", json!({ "metadata": { "name": "all" }, "aggregationRule": selector }));
    let rule = json!({ "apiGroups": [""], "resources": ["nodes"], "verbs": ["list"] });
    let one = json!({ "metadata": { "name": "one", "labels": { "watch": "night" } }, "rules": [rule] });
    cluster.world.create("clusterroles", "", one);
    cluster.run(1);
    assert_eq!(cluster.world.get("clusterroles", "", "all").expect("it exists").list("/rules"), [rule]);
}

#[test]
fn job_with_failed_indexes_fails_and_success_policy_completes_a_job_early() {
    let mut cluster = Cluster::with_network();
    let mut indexed = job("parts", &["sh", "-c", "exit 1"], 2, 2, 6);
    indexed["spec"]["completionMode"] = "Indexed".into();
    indexed["spec"]["backoffLimitPerIndex"] = 0.into();
    cluster.world.create("jobs", "default", indexed);
    let mut early = job("early", &["sh", "-c", "exit 0"], 3, 1, 6);
    early["spec"]["completionMode"] = "Indexed".into();
    early["spec"]["successPolicy"] = json!({ "rules": [{ "succeededIndexes": "0-1", "succeededCount": 1 }] });
    cluster.world.create("jobs", "default", early);
    cluster.run(50);
    let last = |cluster: &mut Cluster, name: &str| {
        let job = cluster.get("jobs", name).expect("it exists");
        let last = job.list("/status/conditions").last().cloned().unwrap_or_default();
        (job.clone(), format!("{} {}", last["type"].text(), last["reason"].text()))
    };
    let (parts, end) = last(&mut cluster, "parts");
    assert_eq!(end, "Failed FailedIndexes", "{:?}", parts.pointer("/status"));
    assert_eq!((parts.text("/status/completedIndexes"), parts.text("/status/failedIndexes")), ("", "0,1"));
    assert_eq!(last(&mut cluster, "early").1, "Complete SuccessPolicy");
}

#[test]
fn claim_with_delayed_binding_is_bound_when_its_pod_is_scheduled() {
    let mut cluster = Cluster::new();
    cluster.world.create(
        "storageclasses",
        "",
        json!({ "metadata": { "name": "local" },
        "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer" }),
    );
    let term = json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": ["worker2"] });
    cluster.world.create(
        "persistentvolumes",
        "",
        json!({ "metadata": { "name": "disk" }, "spec": {
        "capacity": { "storage": "1Gi" }, "accessModes": ["ReadWriteOnce"], "storageClassName": "local",
        "local": { "path": "/disk" },
        "nodeAffinity": { "required": { "nodeSelectorTerms": [{ "matchExpressions": [term] }] } } } }),
    );
    cluster.world.create("persistentvolumeclaims", "default", json!({ "metadata": { "name": "data" }, "spec": {
        "accessModes": ["ReadWriteOnce"], "storageClassName": "local", "resources": { "requests": { "storage": "1Gi" } } } }));
    cluster.run(2);
    assert_eq!(cluster.get("persistentvolumeclaims", "data").expect("it exists").text("/status/phase"), "Pending");
    let told = cluster.list("events").iter().any(|event| event.text("/reason") == "WaitForFirstConsumer");
    assert!(told);
    let mut spec = pod_spec("nginx", &[]);
    spec["volumes"] = json!([{ "name": "data", "persistentVolumeClaim": { "claimName": "data" } }]);
    cluster.world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": spec }));
    cluster.run(6);
    assert_eq!(cluster.get("persistentvolumeclaims", "data").expect("it exists").text("/status/phase"), "Bound");
    assert_eq!(cluster.get("pods", "one").expect("it exists").text("/spec/nodeName"), "worker2");
}

#[test]
fn space_freed_by_preemption_is_reserved_for_the_preempting_pod() {
    let mut cluster = Cluster::new();
    cluster.world.create("priorityclasses", "", json!({ "metadata": { "name": "high" }, "value": 1_000_000 }));
    let asking = |cpu: &str| {
        let mut spec = pod_spec("nginx", &[]);
        spec["containers"][0]["resources"] = json!({ "requests": { "cpu": cpu } });
        spec
    };
    // Otherwise their replacements would take the free space immediately.
    let mut low = deployment("low", 6);
    low["spec"]["template"]["spec"] = asking("1200m");
    low["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 8.into();
    cluster.world.create("deployments", "default", low);
    cluster.run(5);
    let mut vip = asking("2");
    vip["priorityClassName"] = "high".into();
    cluster.world.create("pods", "default", json!({ "metadata": { "name": "vip" }, "spec": vip }));
    cluster.run(40);
    assert_eq!(cluster.get("pods", "vip").expect("it exists").text("/status/phase"), "Running");
    let preempted = cluster.list("events").iter().filter(|event| event.text("/reason") == "Preempted").count();
    assert_eq!(preempted, 2, "nobody has to go twice");
}
