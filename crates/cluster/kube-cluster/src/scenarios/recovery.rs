//! What comes back after it was deleted, and what only a restart or an administrator brings back.

use super::cluster::{Cluster, KUBELETS, pod_spec};
use json::{Value, json};
use kube_api::{Object, Verb};
use kube_apiserver::testing::request;
use sim::Fault;

fn delete(cluster: &mut Cluster, resource: &str, namespace: &str, name: &str) -> Result<Object, String> {
    let result = cluster.world.call(request(Verb::Delete, resource, namespace, name, Value::Null));
    result.map_err(|status| status.message)
}

#[test]
fn api_server_recreates_deleted_system_objects() {
    let mut cluster = Cluster::new();
    let quickly = [
        ("services", "default", "kubernetes"),
        ("endpoints", "default", "kubernetes"),
        ("endpointslices", "default", "kubernetes"),
        ("configmaps", "kube-system", "extension-apiserver-authentication"),
    ];
    for (resource, namespace, name) in quickly {
        delete(&mut cluster, resource, namespace, name).expect("it can be deleted");
    }
    delete(&mut cluster, "flowschemas", "", "exempt").expect("it can be deleted");
    delete(&mut cluster, "namespaces", "", "kube-node-lease").expect("it can be deleted");
    cluster.run(12);
    for (resource, namespace, name) in quickly {
        assert!(cluster.world.get(resource, namespace, name).is_ok(), "{resource} {name}");
    }
    let service = cluster.get("services", "kubernetes").expect("it is back");
    assert_eq!(service.text("/spec/clusterIP"), "10.96.0.1");
    cluster.run(80);
    assert!(cluster.world.get("flowschemas", "", "exempt").is_ok());
    assert!(cluster.world.get("namespaces", "", "kube-node-lease").is_ok());
    assert_eq!(cluster.world.names("leases", "kube-node-lease"), ["controlplane", "worker1", "worker2"]);
}

#[test]
fn system_priority_classes_and_namespaces_cannot_be_deleted() {
    let mut cluster = Cluster::new();
    let mut refused = |resource, name| delete(&mut cluster, resource, "", name).expect_err("it is needed");
    assert_eq!(
        refused("priorityclasses", "system-node-critical"),
        "priorityclasses.scheduling.k8s.io \"system-node-critical\" is forbidden: this is a system priority class and \
         cannot be deleted"
    );
    assert_eq!(
        refused("namespaces", "kube-public"),
        "namespaces \"kube-public\" is forbidden: this namespace may not be deleted"
    );
}

#[test]
fn a_deleted_node_returns_when_its_kubelet_restarts() {
    let mut cluster = Cluster::new();
    let mut spec = pod_spec("nginx", &[]);
    spec["nodeName"] = "worker2".into();
    cluster.world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": spec }));
    cluster.run(5);
    delete(&mut cluster, "nodes", "", "worker2").expect("it can be deleted");
    cluster.run(100);
    assert_eq!(cluster.world.names("nodes", ""), ["controlplane", "worker1"]);
    assert_eq!(cluster.world.names("leases", "kube-node-lease"), ["controlplane", "worker1"]);
    assert!(cluster.get("pods", "one").is_none(), "its pods are deleted");
    let events = cluster.list("events");
    let has = |reason: &str| events.iter().any(|event| event.text("/reason") == reason);
    assert!(has("RegisteredNode") && has("RemovingNode"));
    cluster.world.fault(Fault::Crash { node: KUBELETS[2], lose_unsynced: false });
    cluster.world.fault(Fault::Restart { node: KUBELETS[2], wipe: false });
    cluster.run(15);
    assert_eq!(cluster.world.names("nodes", ""), ["controlplane", "worker1", "worker2"]);
    assert_eq!(cluster.world.names("leases", "kube-node-lease"), ["controlplane", "worker1", "worker2"]);
}
