//! Programs that people add to a cluster, or configure: an ingress controller, and CoreDNS.

use super::cluster::{Cluster, deployment, pod_spec, service};
use json::{Value, json};

/// Checks the output of a script in the pod `tmp`.
#[track_caller]
fn says(cluster: &mut Cluster, script: &str, expected: &str) {
    let (out, err, end) = cluster.exec_for("tmp", &["sh", "-c", script], 200);
    assert_eq!(out + &err, expected, "{script} ({end})");
}

fn pod(cluster: &mut Cluster, name: &str, image: &str, command: &[&str]) {
    let pod =
        json!({ "kind": "Pod", "apiVersion": "v1", "metadata": { "name": name }, "spec": pod_spec(image, command) });
    cluster.world.create("pods", "default", pod);
}

#[test]
fn an_ingress_controller_routes_by_host_and_path() {
    let mut cluster = Cluster::with_network();
    cluster.world.create("services", "default", service("web"));
    cluster.world.create("deployments", "default", deployment("web", 2));
    pod(&mut cluster, "tmp", "curlimages/curl", &["sleep", "36000"]);
    let role = json!({ "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin" });
    let binding = json!({ "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
        "metadata": { "name": "door" }, "roleRef": role,
        "subjects": [{ "kind": "ServiceAccount", "namespace": "default", "name": "default" }] });
    cluster.world.create("clusterrolebindings", "", binding);
    pod(&mut cluster, "door", "registry.k8s.io/ingress-nginx/controller:v1.14.0", &["/nginx-ingress-controller"]);
    let networking = |kind: &str, name: &str, spec: Value| json!({ "apiVersion": "networking.k8s.io/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
    let class = networking("IngressClass", "nginx", json!({ "controller": "k8s.io/ingress-nginx" }));
    cluster.world.create("ingressclasses", "", class);
    let backend = json!({ "service": { "name": "web", "port": { "number": 80 } } });
    let paths = json!([{ "path": "/shop", "pathType": "Prefix", "backend": backend }]);
    let mut ingress = networking(
        "Ingress",
        "shop",
        json!({ "ingressClassName": "nginx", "rules": [{ "host": "a.example", "http": { "paths": paths } }] }),
    );
    ingress["metadata"]["annotations"]["nginx.ingress.kubernetes.io/rewrite-target"] = "/".into();
    cluster.world.create("ingresses", "default", ingress);
    cluster.run(10);
    let door = cluster.get("pods", "door").expect("it exists").text("/status/podIP").to_owned();
    let status =
        |host: &str, path: &str| format!("curl -s -o /dev/null -w '%{{http_code}}\\n' -H 'Host: {host}' {door}{path}");
    says(&mut cluster, &status("a.example", "/shop"), "200\n");
    says(&mut cluster, &status("a.example", "/shopping"), "404\n");
    says(&mut cluster, &status("b.example", "/shop"), "404\n");
    let told = cluster.get("ingresses", "shop").expect("it exists");
    assert!(told.list("/status/loadBalancer/ingress")[0]["ip"].as_str().is_some_and(|ip| ip.starts_with("172.18.0.1")));
    cluster.world.patch("deployments", "default", "web", json!({ "spec": { "replicas": 0 } })).expect("scaled");
    cluster.run(5);
    says(&mut cluster, &status("a.example", "/shop"), "503\n");
}

#[test]
fn coredns_reloads_its_corefile_and_ignores_an_invalid_one() {
    let mut cluster = Cluster::with_network();
    pod(&mut cluster, "tmp", "busybox", &["sleep", "36000"]);
    cluster.run(5);
    let names = cluster.world.get("configmaps", "kube-system", "coredns").expect("it exists");
    let text = names
        .text("/data/Corefile")
        .replace("    ready\n", "    ready\n    hosts {\n      10.7.0.5 light.example\n      fallthrough\n    }\n");
    let patch = |text: &str| json!({ "data": { "Corefile": text } });
    cluster.world.patch("configmaps", "kube-system", "coredns", patch(&text)).expect("patched");
    cluster.run(150);
    says(&mut cluster, "nslookup light.example | tail -n 2", "Address: 10.7.0.5\n\n");
    // Running servers keep their configuration if the new one is invalid, and new servers do not start.
    cluster
        .world
        .patch("configmaps", "kube-system", "coredns", patch(&text.replace("forward", "fordward")))
        .expect("patched");
    cluster.run(150);
    says(&mut cluster, "nslookup light.example | tail -n 2", "Address: 10.7.0.5\n\n");
}
