//! The order and timing of controllers' actions.

use super::cluster::{Cluster, job, pod_spec, service};
use calendar::rfc3339;
use json::{Value, json};
use kube_api::{Object, Verb};
use kube_apiserver::testing::request;

#[test]
fn stateful_set_updates_its_pods_from_the_last_down_to_the_partition() {
    let mut cluster = Cluster::with_network();
    let template = |image: &str| json!({ "metadata": { "labels": { "app": "db" } }, "spec": pod_spec(image, &[]) });
    let set = json!({ "metadata": { "name": "db" }, "spec": { "replicas": 3, "template": template("nginx"),
        "selector": { "matchLabels": { "app": "db" } } } });
    cluster.world.create("statefulsets", "default", set);
    cluster.run(10);
    let images = |cluster: &mut Cluster| -> Vec<String> {
        cluster.list("pods").iter().map(|pod| pod.text("/spec/containers/0/image").to_owned()).collect()
    };
    let strategy = |partition: i64| json!({ "type": "RollingUpdate", "rollingUpdate": { "partition": partition } });
    let change = json!({ "spec": { "template": template("nginx:1.29"), "updateStrategy": strategy(1) } });
    cluster.world.patch("statefulsets", "default", "db", change).expect("changed");
    cluster.world.run(sim::Micros::millis(100));
    assert!(cluster.get("pods", "db-2").expect("it ends").is_terminating());
    assert!(!cluster.get("pods", "db-1").expect("it waits").is_terminating());
    cluster.run(20);
    assert_eq!(images(&mut cluster), ["nginx", "nginx:1.29", "nginx:1.29"]);
    let change = json!({ "spec": { "updateStrategy": strategy(0) } });
    cluster.world.patch("statefulsets", "default", "db", change).expect("changed");
    cluster.run(10);
    assert_eq!(images(&mut cluster), ["nginx:1.29"; 3]);
}

/// The seconds between the creations of pods.
fn pauses(pods: &[Object]) -> Vec<i64> {
    let mut times: Vec<i64> =
        pods.iter().filter_map(|pod| rfc3339::parse(pod.text("/metadata/creationTimestamp"))).collect();
    times.sort_unstable();
    times.windows(2).map(|pair| pair[1] - pair[0]).collect()
}

#[test]
fn job_replaces_failed_pods_with_an_exponential_back_off() {
    let mut cluster = Cluster::with_network();
    cluster.world.create("jobs", "default", job("bad", &["false"], 1, 1, 3));
    cluster.run(95);
    // The delay is ten seconds after the first failure and then doubles. Starting a pod adds some time.
    let pauses = pauses(&cluster.list("pods"));
    assert!(
        pauses.len() == 3 && pauses.iter().zip([10, 20, 40]).all(|(pause, least)| (least..least + 6).contains(pause)),
        "{pauses:?}"
    );
}

#[test]
fn index_of_a_job_fails_at_its_back_off_limit() {
    let mut cluster = Cluster::with_network();
    let mut job = job("indexed", &["sh", "-c", "[ $JOB_COMPLETION_INDEX = 1 ]"], 2, 2, 6);
    job["spec"]["completionMode"] = "Indexed".into();
    job["spec"]["backoffLimitPerIndex"] = 1.into();
    cluster.world.create("jobs", "default", job);
    cluster.run(40);
    let job = cluster.get("jobs", "indexed").expect("it exists");
    let status = ["failedIndexes", "completedIndexes"].map(|field| job.text(&format!("/status/{field}")).to_owned());
    assert_eq!(status, ["0", "1"], "{:?}", job.pointer("/status"));
    assert_eq!(job.number("/status/failed"), Some(2));
    let reasons: Vec<_> = job.list("/status/conditions").iter().map(|condition| condition["reason"].clone()).collect();
    assert_eq!(reasons, ["FailedIndexes"; 2]);
}

#[test]
fn endpoints_have_the_labels_managed_by_and_headless() {
    let mut cluster = Cluster::new();
    let mut headless = service("headless");
    headless["spec"]["clusterIP"] = "None".into();
    cluster.world.create("services", "default", service("web"));
    cluster.world.create("services", "default", headless);
    cluster.run(2);
    let managed = json!({ "endpoints.kubernetes.io/managed-by": "endpoint-controller" });
    assert_eq!(cluster.get("endpoints", "web").expect("they exist").pointer("/metadata/labels"), Some(&managed));
    let mut labels = managed;
    labels["service.kubernetes.io/headless"] = "".into();
    assert_eq!(cluster.get("endpoints", "headless").expect("they exist").pointer("/metadata/labels"), Some(&labels));
}

#[test]
fn pending_claim_is_bound_to_a_new_volume_that_is_large_enough() {
    let mut cluster = Cluster::new();
    let spec = |size: &str| {
        json!({ "storageClassName": "manual", "accessModes": ["ReadWriteOnce"],
            "resources": { "requests": { "storage": size } } })
    };
    cluster.world.create(
        "persistentvolumeclaims",
        "default",
        json!({ "metadata": { "name": "data" }, "spec": spec("1Gi") }),
    );
    cluster.run(2);
    assert_eq!(cluster.get("persistentvolumeclaims", "data").expect("it exists").text("/status/phase"), "Pending");
    for (name, size) in [("small", "500Mi"), ("large", "2Gi")] {
        let spec = json!({ "storageClassName": "manual", "accessModes": ["ReadWriteOnce"],
            "capacity": { "storage": size }, "hostPath": { "path": "/mnt" } });
        cluster.world.create("persistentvolumes", "", json!({ "metadata": { "name": name }, "spec": spec }));
    }
    cluster.run(2);
    let claim = cluster.get("persistentvolumeclaims", "data").expect("it exists");
    assert_eq!((claim.text("/status/phase"), claim.text("/spec/volumeName")), ("Bound", "large"));
}

#[test]
fn terminating_namespace_reports_remaining_resources_and_finalizers() {
    let mut cluster = Cluster::new();
    cluster.world.create(
        "namespaces",
        "",
        json!({ "metadata": { "name": "old" }, "spec": { "finalizers": ["kubernetes"] } }),
    );
    let finalizers = json!(["example.com/operator"]);
    for name in ["plan", "notes"] {
        let object = json!({ "metadata": { "name": name, "finalizers": finalizers } });
        cluster.world.create("configmaps", "old", object);
    }
    cluster.world.create("secrets", "old", json!({ "metadata": { "name": "key" } }));
    cluster.world.call(request(Verb::Delete, "namespaces", "", "old", Value::Null)).expect("it is marked");
    cluster.run(10);
    let old = cluster.world.get("namespaces", "", "old").expect("it waits");
    let said = |kind: &str| {
        let condition =
            old.list("/status/conditions").iter().find(|condition| condition["type"] == kind).expect("it is there");
        format!("{} {}", condition["status"].text(), condition["message"].text())
    };
    assert_eq!(
        said("NamespaceContentRemaining"),
        "True Some resources are remaining: configmaps. has 2 resource instances"
    );
    assert_eq!(
        said("NamespaceFinalizersRemaining"),
        "True Some content in the namespace has finalizers remaining: example.com/operator in 2 resource instances"
    );
    for name in ["plan", "notes"] {
        cluster.world.patch("configmaps", "old", name, json!({ "metadata": { "finalizers": null } })).expect("changed");
    }
    cluster.run(10);
    assert!(cluster.world.get("namespaces", "", "old").is_err());
}
