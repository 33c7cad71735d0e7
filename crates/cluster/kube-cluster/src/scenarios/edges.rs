//! Edge cases of rules: rounding, effects, identities, and the last object in a quota.

use super::cluster::{Cluster, deployment, job, pod_spec, service};
use json::json;
use kube_api::{Object, Verb};
use kube_apiserver::testing::request;
use sim::Micros;

fn nodes_of_pods(cluster: &mut Cluster) -> Vec<String> {
    let pods = cluster.list("pods");
    pods.iter().filter(|pod| !pod.is_terminating()).map(|pod| pod.text("/spec/nodeName").to_owned()).collect()
}

fn taint(cluster: &mut Cluster, node: &str, effect: &str) {
    let taints = json!({ "spec": { "taints": [{ "key": "test", "effect": effect }] } });
    cluster.world.patch("nodes", "", node, taints).expect("it exists");
}

#[test]
fn rolling_update_with_default_limits_keeps_three_replicas_available() {
    let mut cluster = Cluster::new();
    cluster.world.create("deployments", "default", deployment("web", 3));
    cluster.run(4);
    let mut template = deployment("web", 3)["spec"]["template"].clone();
    template["spec"]["containers"][0]["image"] = "nginx:1.29".into();
    cluster.world.patch("deployments", "default", "web", json!({ "spec": { "template": template } })).expect("changed");
    for _ in 0..100 {
        cluster.world.run(Micros::millis(100));
        let web = cluster.get("deployments", "web").expect("it exists");
        assert!(web.number("/status/availableReplicas") >= Some(3), "{:?}", web.pointer("/status"));
    }
    let web = cluster.get("deployments", "web").expect("it exists");
    assert_eq!(web.number("/status/updatedReplicas"), Some(3), "{:?}", web.pointer("/status"));
}

#[test]
fn pods_avoid_a_node_with_the_taint_prefer_no_schedule() {
    let mut cluster = Cluster::new();
    taint(&mut cluster, "worker1", "PreferNoSchedule");
    cluster.world.create("deployments", "default", deployment("web", 2));
    cluster.run(4);
    assert_eq!(nodes_of_pods(&mut cluster), ["worker2", "worker2"]);
}

#[test]
fn pods_evicted_by_a_no_execute_taint_are_replaced_on_other_nodes() {
    let mut cluster = Cluster::new();
    cluster.world.create("deployments", "default", deployment("web", 2));
    cluster.run(4);
    taint(&mut cluster, "worker1", "NoExecute");
    cluster.run(1);
    for _ in 0..20 {
        cluster.world.run(Micros::millis(200));
        assert_eq!(nodes_of_pods(&mut cluster), ["worker2", "worker2"]);
    }
}

#[test]
fn endpoint_of_a_terminating_pod_is_serving_but_not_ready() {
    let mut cluster = Cluster::new();
    cluster.world.create("services", "default", service("web"));
    let spec = pod_spec("busybox", &["sleep", "1000"]);
    cluster.world.create(
        "pods",
        "default",
        json!({ "metadata": { "name": "one", "labels": { "app": "web" } }, "spec": spec }),
    );
    cluster.run(4);
    let conditions = |cluster: &mut Cluster| {
        let slices = cluster.list("endpointslices");
        let of_web = slices.iter().find(|slice| slice.name().starts_with("web-"));
        of_web.and_then(|slice| slice.pointer("/endpoints/0/conditions")).cloned().unwrap_or_default()
    };
    assert_eq!(conditions(&mut cluster), json!({ "ready": true, "serving": true, "terminating": false }));
    cluster.delete("pods", "one");
    cluster.run(1);
    assert_eq!(conditions(&mut cluster), json!({ "ready": false, "serving": true, "terminating": true }));
}

#[test]
fn garbage_collector_identifies_owners_by_their_uid() {
    let mut cluster = Cluster::new();
    let owner = cluster.world.create("deployments", "default", deployment("web", 0));
    let mut child = |name: &str, uid: &str| {
        let owner = json!([{ "apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": uid }]);
        let metadata = json!({ "name": name, "ownerReferences": owner });
        cluster.world.create("pods", "default", json!({ "metadata": metadata, "spec": pod_spec("nginx", &[]) }));
    };
    child("own", owner.uid());
    child("strange", "00000000-0000-0000-0000-000000000000");
    cluster.run(5);
    let names: Vec<String> = cluster.list("pods").iter().map(|pod| pod.name().to_owned()).collect();
    assert_eq!(names, ["own"]);
}

#[test]
fn quota_admits_exactly_as_many_pods_as_its_limit() {
    let mut cluster = Cluster::new();
    let quota = json!({ "metadata": { "name": "two" }, "spec": { "hard": { "pods": "2" } } });
    cluster.world.create("resourcequotas", "default", quota);
    let mut create = |name: &str| -> Result<Object, String> {
        let pod = json!({ "metadata": { "name": name }, "spec": pod_spec("nginx", &[]) });
        let made = cluster.world.call(request(Verb::Create, "pods", "default", "", pod));
        made.map_err(|status| status.message)
    };
    create("one").expect("the first");
    create("two").expect("the second");
    let words = create("three").expect_err("one too many");
    assert!(words.ends_with("exceeded quota: two, requested: pods=1, used: pods=2, limited: pods=2"), "{words}");
}

#[test]
fn job_replaces_a_deleted_pod_that_was_never_scheduled() {
    let mut cluster = Cluster::new();
    let mut waits = job("waits", &["true"], 1, 1, 6);
    waits["spec"]["template"]["spec"]["nodeSelector"] = json!({ "no": "where" });
    cluster.world.create("jobs", "default", waits);
    cluster.run(3);
    let name = cluster.list("pods")[0].name().to_owned();
    cluster.delete("pods", &name);
    cluster.run(40);
    let pods = cluster.list("pods");
    assert!(pods.len() == 1 && pods[0].name() != name && !pods[0].is_terminating(), "{pods:?}");
}
