//! What `kubeadm init` installs. The program and the worlds that start with a cluster use the same files.

pub mod kubeconfig;
pub mod pki;

use certificate::Certificate;

/// The manifests of the first node, as `kubeadm init` writes them. `RELEASE` and `ETCD_TAG` stand for the images' tags.
pub const MANIFESTS: [(&str, &str); 4] = [
    ("etcd.yaml", include_str!("manifests/etcd.yaml")),
    ("kube-apiserver.yaml", include_str!("manifests/kube-apiserver.yaml")),
    ("kube-controller-manager.yaml", include_str!("manifests/kube-controller-manager.yaml")),
    ("kube-scheduler.yaml", include_str!("manifests/kube-scheduler.yaml")),
];

/// The add-ons and their permissions as a JSON list, in the order of their creation.
pub const OBJECTS: &str = include_str!("objects.json");

/// Makes one of the [`OBJECTS`] what it was in a revision, so that a replay matches its stored disks.
pub fn backdate(object: &mut json::Value, revision: protocol::Revision) {
    if revision.keeps(protocol::Quirk::FirstFiles)
        && let Some(json::Value::String(text)) = object.pointer_mut("/data/Corefile")
    {
        let cache_options = " {\n       disable success cluster.local\n       disable denial cluster.local\n    }";
        *text = text.replace(cache_options, "").into();
    }

    if let Some(json::Value::String(image)) = object.pointer_mut("/spec/template/spec/containers/0/image")
        && let Some((repository, _)) = image.split_once("/coredns:")
    {
        *image = format!("{repository}/coredns:{}", revision.coredns_tag()).into();
    }
}

/// A CA certificate as PEM in the short form that new worlds use (`Certificate::short`).
pub fn authority(name: &str) -> String {
    Certificate { subject: name.into(), issuer: name.into(), key: format!("{name}-ca"), ..Certificate::default() }
        .short()
        .0
}

/// The ClusterRoleBinding that gives `admin.conf` its permissions. kubeadm creates it with `super-admin.conf`.
pub fn administrators() -> json::Value {
    let (name, group) = ("kubeadm:cluster-admins", "rbac.authorization.k8s.io");
    json::json!({
        "kind": "ClusterRoleBinding", "apiVersion": format!("{group}/v1"), "metadata": { "name": name },
        "subjects": [{ "kind": "Group", "apiGroup": group, "name": name }],
        "roleRef": { "apiGroup": group, "kind": "ClusterRole", "name": "cluster-admin" },
    })
}

/// The ClusterRoleBinding that lets the API server use the kubelets' API, as for `kubectl logs`
/// (`cmd/kubeadm/app/phases/bootstraptoken/node`, `AllowAPIServerToAccessKubeletAPI`). Earlier revisions have none.
pub fn kubelet_client(revision: protocol::Revision) -> Option<json::Value> {
    if revision.keeps(protocol::Quirk::OlderKubeadmDefaults) {
        return None;
    }

    let group = "rbac.authorization.k8s.io";
    Some(json::json!({
        "kind": "ClusterRoleBinding", "apiVersion": format!("{group}/v1"),
        "metadata": { "name": "kubeadm:apiserver-kubelet-client" },
        "subjects": [{ "kind": "User", "apiGroup": group, "name": "kube-apiserver-kubelet-client" }],
        "roleRef": { "apiGroup": group, "kind": "ClusterRole", "name": "system:kubelet-api-admin" },
    }))
}
