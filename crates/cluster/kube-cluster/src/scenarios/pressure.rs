//! Nodes that run out of memory, and pods that exceed their storage limits.

use super::cluster::{Cluster, pod_spec};
use json::{Value, json};

fn pod(cluster: &mut Cluster, name: &str, node: &str, resources: Value, words: &[&str]) {
    let image = if words[0] == "stress" { "polinux/stress" } else { "busybox" };
    let mut spec = pod_spec(image, words);
    spec["nodeName"] = node.into();
    spec["containers"][0]["resources"] = resources;
    spec["containers"][0]["volumeMounts"] = json!([{ "name": "cache", "mountPath": "/cache" }]);
    spec["volumes"] = json!([{ "name": "cache", "emptyDir": { "sizeLimit": "5Mi" } }]);
    let pod = json!({ "kind": "Pod", "apiVersion": "v1", "metadata": { "name": name }, "spec": spec });
    cluster.world.create("pods", "default", pod);
}

/// The phase, reason and message of a pod.
fn state(cluster: &mut Cluster, name: &str) -> [String; 3] {
    let pod = cluster.get("pods", name).expect("it exists");
    ["phase", "reason", "message"].map(|field| pod.text(&format!("/status/{field}")).to_owned())
}

fn has_pressure(cluster: &mut Cluster) -> (bool, bool) {
    let node = cluster.get("nodes", "worker1").expect("it exists");
    let is_true = |condition: &Value| condition["type"] == "MemoryPressure" && condition["status"] == "True";
    let taints = node.list("/spec/taints");
    let is_tainted = taints.iter().any(|taint| taint["key"] == "node.kubernetes.io/memory-pressure");
    (node.list("/status/conditions").iter().any(is_true), is_tainted)
}

#[test]
fn node_under_memory_pressure_evicts_the_pod_that_exceeds_its_request() {
    let mut cluster = Cluster::with_network();
    let words = ["stress", "--vm", "1", "--vm-bytes", "4000M"];
    pod(&mut cluster, "modest", "worker1", json!({ "requests": { "memory": "4100Mi" } }), &words);
    pod(&mut cluster, "greedy", "worker1", json!({ "requests": { "memory": "100Mi" } }), &words);
    cluster.run(30);
    assert_eq!(state(&mut cluster, "modest")[0], "Running");
    let [phase, reason, message] = state(&mut cluster, "greedy");
    assert_eq!((phase.as_str(), reason.as_str()), ("Failed", "Evicted"));
    let low = "The node was low on resource: memory. Threshold quantity: 100Mi, available: ";
    assert!(
        message.starts_with(low) && message.contains(" request is 100Mi, has larger consumption of memory. "),
        "{message}"
    );
    assert_eq!(has_pressure(&mut cluster), (true, true));
    // Meanwhile, a pod without requests is rejected.
    pod(&mut cluster, "late", "worker1", json!({}), &["sleep", "1000"]);
    cluster.run(5);
    assert_eq!(
        state(&mut cluster, "late")[1..],
        ["Evicted", "Pod was rejected: The node had condition: [MemoryPressure]. "]
    );
    cluster.run(330);
    assert_eq!(has_pressure(&mut cluster), (false, false));
}

#[test]
fn pod_that_exceeds_its_storage_limit_is_evicted() {
    let mut cluster = Cluster::with_network();
    let write = |path: &str, size: u64| format!("sleep 3; dd if=/dev/zero of={path} bs=1M count={size}; sleep 1000");
    let limit = json!({ "limits": { "ephemeral-storage": "8Mi" } });
    let cases = [
        ("volume", "/cache/x", 6, "Usage of EmptyDir volume \"cache\" exceeds the limit \"5Mi\". "),
        ("disk", "/x", 9, "Pod ephemeral local storage usage exceeds the total limit of containers 8Mi. "),
        ("little", "/cache/x", 4, ""),
    ];
    for (name, path, size, _) in cases {
        pod(&mut cluster, name, "worker2", limit.clone(), &["sh", "-c", &write(path, size)]);
    }
    cluster.run(30);
    for (name, .., why) in cases {
        let [phase, _, message] = state(&mut cluster, name);
        assert_eq!(
            (phase.as_str(), message.as_str()),
            (if why.is_empty() { "Running" } else { "Failed" }, why),
            "{name}"
        );
    }
}

#[test]
fn node_rejects_pods_with_unsafe_sysctls() {
    let mut cluster = Cluster::with_network();
    for (name, setting) in [("own", "net.ipv4.tcp_syncookies"), ("common", "kernel.msgmax")] {
        let mut spec = pod_spec("busybox", &["sleep", "1000"]);
        spec["securityContext"] = json!({ "sysctls": [{ "name": setting, "value": "1" }] });
        let pod = json!({ "kind": "Pod", "apiVersion": "v1", "metadata": { "name": name }, "spec": spec });
        cluster.world.create("pods", "default", pod);
    }
    cluster.run(10);
    assert_eq!(state(&mut cluster, "own")[0], "Running");
    let why = "Pod was rejected: forbidden sysctl: \"kernel.msgmax\" not allowlisted";
    assert_eq!(state(&mut cluster, "common"), ["Failed", "SysctlForbidden", why]);
}
