//! The phases that store settings in the cluster: `upload-config`, `upload-certs` and `mark-control-plane`.

use json::json;

use super::files::kubelet_config;
use super::{Init, Settings};
use crate::configuration::{Cluster, merge};
use crate::connection::put;
use crate::copycerts;
use kube_client::client::Body;
use kube_client::failure::Failure;

/// The path of kubeadm's ConfigMaps.
pub const CONFIG_MAPS: &str = "/api/v1/namespaces/kube-system/configmaps";
pub const ROLES: &str = "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/roles";
pub const BINDINGS: &str = "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/rolebindings";
const NODES_GROUP: &str = "system:nodes";
/// The group of clients with a bootstrap token of kubeadm.
pub const BOOTSTRAPPERS: &str = "system:bootstrappers:kubeadm:default-node-token";

const LABELS: [&str; 2] =
    ["node-role.kubernetes.io/control-plane", "node.kubernetes.io/exclude-from-external-load-balancers"];

pub async fn configuration(init: &Init) -> Result<(), Failure> {
    super::wait::bind_administrators(init).await?;
    if init.begin("upload-config", "kubeadm") {
        init.say("[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in the \"kube-system\" Namespace");
        if !init.settings.dry_run {
            config_map(init, "kubeadm-config", "ClusterConfiguration", &cluster_configuration(init)).await?;
        }
    }
    if init.begin("upload-config", "kubelet") {
        init.say("[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with the configuration for the kubelets in the cluster");
        if !init.settings.dry_run {
            config_map(init, "kubelet-config", "kubelet", &kubelet_config(init)).await?;
        }
    }
    Ok(())
}

fn cluster_configuration(init: &Init) -> String {
    let settings = &init.settings;
    let Settings { version, endpoint, pod_subnet, service_subnet, .. } = settings;
    let own = Cluster { version, endpoint, pod_subnet, service_subnet }.text();
    if settings.file.cluster.is_null() && settings.names.is_empty() {
        return own;
    }
    let mut config = yaml::documents(&own).unwrap_or_default().into_iter().next().unwrap_or_default();
    merge(&mut config, &settings.file.cluster);
    if !settings.names.is_empty() {
        config["apiServer"]["certSANs"] = json!(settings.names);
    }
    config["kubernetesVersion"] = version.as_str().into();
    yaml::write(&config)
}

/// Creates a ConfigMap that nodes and joining nodes can read.
async fn config_map(init: &Init, name: &str, key: &str, content: &str) -> Result<(), Failure> {
    let client = init.client()?;
    let metadata = json!({ "name": name, "namespace": "kube-system" });
    let object = json!({ "kind": "ConfigMap", "apiVersion": "v1", "metadata": metadata, "data": { key: content } });
    put(&client, CONFIG_MAPS, &object).await?;
    let role = format!("kubeadm:{}", if name == "kubeadm-config" { "nodes-kubeadm-config" } else { name });
    let metadata = json!({ "name": role, "namespace": "kube-system" });
    let rule = json!({ "verbs": ["get"], "apiGroups": [""], "resources": ["configmaps"], "resourceNames": [name] });
    let object =
        json!({ "kind": "Role", "apiVersion": "rbac.authorization.k8s.io/v1", "metadata": metadata, "rules": [rule] });
    put(&client, ROLES, &object).await?;
    let group = |name: &str| json!({ "kind": "Group", "apiGroup": "rbac.authorization.k8s.io", "name": name });
    let object = json!({
        "kind": "RoleBinding", "apiVersion": "rbac.authorization.k8s.io/v1", "metadata": metadata,
        "subjects": [group(BOOTSTRAPPERS), group(NODES_GROUP)],
        "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": role },
    });
    put(&client, BINDINGS, &object).await
}

pub async fn certificates(init: &Init) -> Result<(), Failure> {
    let flags = &init.cli.flags;
    if !flags.bool("upload-certs") {
        init.say("[upload-certs] Skipping phase. Please see --upload-certs");
        return Ok(());
    }
    init.say("[upload-certs] Storing the certificates in Secret \"kubeadm-certs\" in the \"kube-system\" Namespace");
    if !init.settings.dry_run {
        copycerts::upload(&init.cli, &*init.client()?, &init.certificate_key).await?;
    }
    if !flags.bool("skip-certificate-key-print") {
        init.say(format_args!("[upload-certs] Using certificate key:\n{}", init.certificate_key));
    }
    Ok(())
}

pub async fn mark(init: &Init) -> Result<(), Failure> {
    let name = &init.settings.name;
    init.say(format_args!(
        "[mark-control-plane] Marking the node {name} as control-plane by adding the labels: [{}]",
        LABELS.join(" ")
    ));
    init.say(format_args!(
        "[mark-control-plane] Marking the node {name} as control-plane by adding the taints [{}:NoSchedule]",
        LABELS[0]
    ));
    if init.settings.dry_run {
        return Ok(());
    }
    let client = init.client()?;
    let path = format!("/api/v1/nodes/{name}");
    // The kubelet registers the node once it reaches the API server.
    let mut node = client.get(&path).await;
    for _ in 0..120 {
        if node.is_ok() {
            break;
        }
        init.takes(500).await;
        node = client.get(&path).await;
    }
    let node = node.map_err(|failure| failure.because("timed out waiting for the node: "))?;
    let mut taints = node["spec"]["taints"].as_array().cloned().unwrap_or_default();
    if !taints.iter().any(|taint| taint["key"] == LABELS[0]) {
        taints.push(json!({ "key": LABELS[0], "effect": "NoSchedule" }));
    }
    let patch = json!({ "metadata": { "labels": { (LABELS[0]): "", (LABELS[1]): "" } }, "spec": { "taints": taints } });
    client.send("PATCH", &path, Body::Patch("application/merge-patch+json", patch.to_string())).await.map(|_| ())
}
