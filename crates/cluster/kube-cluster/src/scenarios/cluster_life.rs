//! The lifecycle of namespaces, failures of nodes, and changes of leaders.

use super::cluster::{Cluster, KUBELETS, MANAGER, deployment, pod_spec};
use json::{Value, json};
use kube_api::{Object, Verb};
use kube_apiserver::testing::request;
use sim::{Fault, Micros};

fn names(objects: &[Object]) -> Vec<String> {
    objects.iter().map(|object| object.name().to_owned()).collect()
}

#[test]
fn new_namespace_gets_default_objects_and_a_deleted_one_is_emptied_first() {
    let mut cluster = Cluster::new();
    cluster.world.create("namespaces", "", json!({ "metadata": { "name": "dev" } }));
    cluster.run(1);
    assert_eq!(cluster.world.names("serviceaccounts", "dev"), ["default"]);
    assert_eq!(cluster.world.names("configmaps", "dev"), ["kube-root-ca.crt"]);
    cluster.world.create("deployments", "dev", deployment("web", 2));
    cluster.run(4);
    cluster.world.call(request(Verb::Delete, "namespaces", "", "dev", Value::Null)).expect("it can be deleted");
    cluster.run(3);
    assert_eq!(cluster.world.names("pods", "dev").len(), 2);
    cluster.run(12);
    assert!(cluster.world.get("namespaces", "", "dev").is_err());
    assert!(cluster.world.names("replicasets", "dev").is_empty());
    assert!(cluster.world.names("serviceaccounts", "dev").is_empty());
}

#[test]
fn each_node_gets_its_own_pod_cidr() {
    let mut cluster = Cluster::new();
    let nodes = cluster.list("nodes");
    assert_eq!(names(&nodes), ["controlplane", "worker1", "worker2"]);
    let mut ranges: Vec<&str> = nodes.iter().map(|node| node.text("/spec/podCIDR")).collect();
    ranges.sort_unstable();
    assert_eq!(ranges, ["10.244.0.0/24", "10.244.1.0/24", "10.244.2.0/24"]);
}

#[test]
fn pods_of_an_unreachable_node_are_replaced_after_five_minutes() {
    let mut cluster = Cluster::new();
    let mut web = deployment("web", 4);
    web["spec"]["template"]["spec"]["tolerations"] = ["not-ready", "unreachable"]
        .map(|name| {
            json!({ "key": format!("node.kubernetes.io/{name}"), "operator": "Exists", "effect": "NoExecute",
                "tolerationSeconds": 300 })
        })
        .to_vec()
        .into();
    cluster.world.create("deployments", "default", web);
    cluster.run(5);
    let on = |cluster: &mut Cluster, node: &str| {
        cluster.list("pods").iter().filter(|pod| pod.text("/spec/nodeName") == node && !pod.is_terminating()).count()
    };
    assert_eq!(on(&mut cluster, "worker2"), 2);
    cluster.world.fault(Fault::Crash { node: KUBELETS[2], lose_unsynced: false });
    cluster.run(60);
    let node = cluster.get("nodes", "worker2").expect("it exists");
    let taints: Vec<String> =
        node.list("/spec/taints").iter().map(|taint| format!("{}:{}", taint["key"], taint["effect"])).collect();
    let unreachable = "\"node.kubernetes.io/unreachable\"";
    assert_eq!(taints, [format!("{unreachable}:\"NoSchedule\""), format!("{unreachable}:\"NoExecute\"")]);
    assert_eq!(on(&mut cluster, "worker2"), 2);
    cluster.run(300);
    assert_eq!(on(&mut cluster, "worker2"), 0);
    assert_eq!(on(&mut cluster, "worker1"), 4);
    cluster.world.fault(Fault::Restart { node: KUBELETS[2], wipe: false });
    cluster.run(15);
    assert_eq!(cluster.list("pods").len(), 4);
    let node = cluster.get("nodes", "worker2").expect("it exists");
    assert!(node.list("/spec/taints").is_empty(), "{:?}", node.pointer("/spec/taints"));
}

#[test]
fn out_of_service_taint_removes_the_pods_of_a_failed_node() {
    let mut cluster = Cluster::new();
    cluster.world.create("deployments", "default", deployment("web", 4));
    cluster.run(5);
    let on_worker2 = |cluster: &mut Cluster| {
        cluster.list("pods").iter().filter(|pod| pod.text("/spec/nodeName") == "worker2").count()
    };
    let taint = json!({ "key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute" });
    cluster.world.fault(Fault::Crash { node: KUBELETS[2], lose_unsynced: false });
    cluster.run(60);
    assert_eq!(on_worker2(&mut cluster), 2);
    let mut taints = cluster.get("nodes", "worker2").expect("it exists").list("/spec/taints").to_vec();
    taints.push(taint);
    cluster.world.patch("nodes", "", "worker2", json!({ "spec": { "taints": taints } })).expect("it exists");
    cluster.run(25);
    assert_eq!((on_worker2(&mut cluster), cluster.list("pods").len()), (0, 4));
}

#[test]
fn deleted_pod_is_removed_after_a_crash_of_the_kubelet_or_api_server() {
    for failing in [KUBELETS[1], kube_apiserver::testing::API] {
        let mut cluster = Cluster::new();
        let mut spec = pod_spec("nginx", &[]);
        spec["nodeName"] = "worker1".into();
        cluster.world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": spec }));
        cluster.run(5);
        cluster.delete("pods", "one");
        let has_ended =
            |pod: Option<Object>| pod.is_some_and(|pod| ["Succeeded", "Failed"].contains(&pod.text("/status/phase")));
        let ended = (0..3_000).any(|_| {
            cluster.world.run(Micros::millis(1));
            has_ended(cluster.get("pods", "one"))
        });
        assert!(ended, "the kubelet says that it has ended before it is gone");
        cluster.world.fault(Fault::Crash { node: failing, lose_unsynced: false });
        cluster.run(5);
        cluster.world.fault(Fault::Restart { node: failing, wipe: false });
        cluster.run(40);
        assert_eq!(cluster.list("pods").len(), 0, "{failing:?} failed");
    }
}

#[test]
fn standby_controller_manager_takes_over_after_the_leader_has_crashed() {
    let mut cluster = Cluster::new();
    let other = sim::NodeId(103);
    let api = kube_apiserver::testing::API;
    let config = kube_controllers::Config::new(api, 1_767_225_600, "other");
    cluster.world.add(other, kube_controllers::ControllerManager::new(config));
    cluster.run(5);
    cluster.world.fault(Fault::Crash { node: MANAGER, lose_unsynced: false });
    cluster.world.create("deployments", "default", deployment("web", 1));
    cluster.run(10);
    assert!(cluster.list("replicasets").is_empty());
    cluster.run(15);
    assert_eq!(cluster.list("pods").len(), 1);
}

#[test]
fn controller_manager_and_scheduler_exit_without_the_api_server() {
    let mut cluster = Cluster::new();
    cluster.world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": pod_spec("nginx", &[]) }));
    cluster.run(3);
    let api = kube_apiserver::testing::API;
    cluster.world.fault(Fault::Crash { node: api, lose_unsynced: false });
    cluster.run(14);
    assert_eq!(cluster.world.sim.power(MANAGER), Some(sim::Power::Dead));
    assert_eq!(cluster.world.sim.power(super::cluster::SCHEDULER), Some(sim::Power::Dead));
    assert_eq!(cluster.world.sim.power(KUBELETS[1]), Some(sim::Power::Running));
    cluster.world.fault(Fault::Restart { node: api, wipe: false });
    cluster.run(40);
    assert_eq!(cluster.list("pods").len(), 1);
}

#[test]
fn components_have_permission_for_all_their_requests() {
    let mut cluster = Cluster::new();
    cluster.world.create("deployments", "default", deployment("web", 2));
    cluster.world.create(
        "pods",
        "default",
        json!({ "metadata": { "name": "one" }, "spec": pod_spec("nginx:nope", &[]) }),
    );
    cluster.world.create("jobs", "default", super::cluster::job("good", &["true"], 1, 1, 1));
    cluster.world.create("services", "default", super::cluster::service("web"));
    cluster.run(20);
    cluster.delete("deployments", "web");
    cluster.delete("pods", "one");
    cluster.run(10);
}

#[test]
fn controllers_update_claims_quotas_disruption_budgets_and_token_secrets() {
    let mut cluster = Cluster::new();
    let create = |cluster: &mut Cluster, resource: &str, namespace: &str, object: Value| {
        cluster.world.create(resource, namespace, object);
    };
    create(
        &mut cluster,
        "persistentvolumes",
        "",
        json!({ "metadata": { "name": "pv1" },
        "spec": { "capacity": { "storage": "1Gi" }, "accessModes": ["ReadWriteOnce"], "storageClassName": "manual",
            "hostPath": { "path": "/mnt/data" } } }),
    );
    create(
        &mut cluster,
        "persistentvolumeclaims",
        "default",
        json!({ "metadata": { "name": "claim" },
        "spec": { "storageClassName": "manual", "accessModes": ["ReadWriteOnce"],
            "resources": { "requests": { "storage": "500Mi" } } } }),
    );
    create(
        &mut cluster,
        "resourcequotas",
        "default",
        json!({ "metadata": { "name": "q" },
        "spec": { "hard": { "pods": "20", "requests.cpu": "1" } } }),
    );
    create(
        &mut cluster,
        "poddisruptionbudgets",
        "default",
        json!({ "metadata": { "name": "web" },
        "spec": { "minAvailable": 1, "selector": { "matchLabels": { "app": "web" } } } }),
    );
    create(&mut cluster, "serviceaccounts", "default", json!({ "metadata": { "name": "robot" } }));
    create(
        &mut cluster,
        "secrets",
        "default",
        json!({ "metadata": { "name": "robot-token",
        "annotations": { "kubernetes.io/service-account.name": "robot" } }, "type": "kubernetes.io/service-account-token" }),
    );
    let mut web = deployment("web", 2);
    web["spec"]["template"]["spec"]["containers"][0]["resources"] = json!({ "requests": { "cpu": "100m" } });
    create(&mut cluster, "deployments", "default", web);
    cluster.run(5);
    let claim = cluster.get("persistentvolumeclaims", "claim").expect("it exists");
    assert_eq!((claim.text("/status/phase"), claim.text("/spec/volumeName")), ("Bound", "pv1"));
    let quota = cluster.get("resourcequotas", "q").expect("it exists");
    assert_eq!(quota.pointer("/status/used"), Some(&json!({ "pods": "2", "requests.cpu": "200m" })));
    let budget = cluster.get("poddisruptionbudgets", "web").expect("it exists");
    assert_eq!(budget.number("/status/disruptionsAllowed"), Some(1));
    let secret = cluster.get("secrets", "robot-token").expect("it exists");
    assert_eq!(secret.map("/data").map(|data| data.len()), Some(3));
    cluster.delete("serviceaccounts", "robot");
    cluster.delete("persistentvolumeclaims", "claim");
    cluster.run(2);
    assert!(cluster.get("secrets", "robot-token").is_none());
    assert!(cluster.get("persistentvolumeclaims", "claim").is_none());
    let volume = cluster.world.get("persistentvolumes", "", "pv1").expect("it is kept");
    assert_eq!(volume.text("/status/phase"), "Released");
}
