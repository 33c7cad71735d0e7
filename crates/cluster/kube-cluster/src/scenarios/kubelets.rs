//! The servers of kubelets, which clients reach through the API server.

use super::cluster::{Cluster, KUBELETS, pod_spec};
use json::{Value, json};
use sim::{Fault, Micros};

/// The status code and the body of the response of a node.
fn read(cluster: &mut Cluster, path: &str) -> (u16, String) {
    let parts = cluster.world.stream("GET", &format!("/api/v1/nodes/{path}"), Micros::secs(1));
    let body = parts.iter().map(|part| String::from_utf8_lossy(&part.body).into_owned()).collect();
    (parts.first().map_or(0, |part| part.status), body)
}

fn read_json(cluster: &mut Cluster, path: &str) -> Value {
    let (code, body) = read(cluster, path);
    assert_eq!(code, 200, "{path}: {body}");
    json::from_str(&body).expect("it is JSON")
}

#[test]
fn kubelet_serves_its_health_configuration_pods_metrics_and_logs() {
    let mut cluster = Cluster::with_network();
    let mut spec = pod_spec("busybox", &["sh", "-c", "echo hello; sleep 1000"]);
    spec["nodeName"] = "worker1".into();
    cluster.world.create("pods", "default", json!({ "metadata": { "name": "one" }, "spec": spec }));
    cluster.run(5);
    assert_eq!(read(&mut cluster, "worker1/proxy/healthz"), (200, "ok".to_owned()));
    assert_eq!(read(&mut cluster, "worker1:10250/proxy/containerLogs/default/one/c"), (200, "hello\n".to_owned()));
    let config = read_json(&mut cluster, "worker1/proxy/configz");
    let field = |name: &str| config["kubeletconfig"][name].clone();
    assert_eq!((field("maxPods"), field("clusterDNS")), (json!(110), json!(["10.96.0.10"])));
    let pods = read_json(&mut cluster, "worker1/proxy/pods");
    let all = pods["items"].as_array().expect("a list");
    let one = all.iter().find(|pod| pod["metadata"]["name"] == "one").expect("it runs there");
    assert_eq!(one["status"]["phase"], "Running");
    let summary = read_json(&mut cluster, "worker1/proxy/stats/summary");
    let one = summary["pods"].as_array().and_then(|pods| pods.iter().find(|pod| pod["podRef"]["name"] == "one"));
    let memory = one.and_then(|pod| pod["containers"][0]["memory"]["workingSetBytes"].as_u64());
    assert!(memory > Some(0) && memory < summary["node"]["memory"]["workingSetBytes"].as_u64(), "{summary}");
    let (_, metrics) = read(&mut cluster, "worker1/proxy/metrics/resource");
    assert!(metrics.contains("container_memory_working_set_bytes{container=\"c\",namespace=\"default\",pod=\"one\"}"));
    let (_, metrics) = read(&mut cluster, "worker1/proxy/metrics");
    assert!(metrics.contains("kubelet_node_name{node=\"worker1\"} 1\n"), "{metrics}");
    let (_, logs) = read(&mut cluster, "worker1/proxy/logs/containers/");
    let name = logs.split('"').find(|word| word.starts_with("one_default_c-")).expect("it has a log").to_owned();
    let (_, log) = read(&mut cluster, &format!("worker1/proxy/logs/containers/{name}"));
    assert!(log.ends_with(" stdout F hello\n"), "{log}");
}

#[test]
fn failed_request_to_a_node_returns_the_reason() {
    let mut cluster = Cluster::with_network();
    let (code, body) = read(&mut cluster, "nowhere/proxy/healthz");
    assert!(code == 404 && body.contains("nodes \\\"nowhere\\\" not found"), "{body}");
    assert_eq!(read(&mut cluster, "worker1/proxy/nothing").0, 404);
    let refused = "error trying to reach service: dial tcp 172.18.0.11:";
    let (code, body) = read(&mut cluster, "worker1:80/proxy/");
    assert!(code == 503 && body.contains(&format!("{refused}80: connect: connection refused")), "{body}");
    cluster.world.fault(Fault::Crash { node: KUBELETS[1], lose_unsynced: false });
    let (code, body) = read(&mut cluster, "worker1/proxy/healthz");
    assert!(code == 503 && body.contains(&format!("{refused}10250: connect: connection refused")), "{body}");
}
