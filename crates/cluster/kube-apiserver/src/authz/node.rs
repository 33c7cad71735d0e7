//! The node authorizer, which limits kubelets to objects of their own nodes (`plugin/pkg/auth/authorizer/node`).

use super::Attributes;
use crate::cache::Cache;
use json::Value;

/// Decides about a kubelet's request. Returns `None` for other users. RBAC can still allow a request that is denied
/// here.
pub(super) fn decide(cache: &Cache, attributes: &Attributes) -> Option<Result<(), String>> {
    let node = attributes.user.name.strip_prefix("system:node:")?;
    if !attributes.user.groups.iter().any(|group| group == "system:nodes") || attributes.resource.is_empty() {
        return None;
    }
    let reads = matches!(attributes.verb, "get" | "list" | "watch");
    let refuse = |why: String| Some(Err(why));
    match (attributes.group, attributes.resource) {
        ("", "secrets" | "configmaps") => {
            if !reads {
                return refuse("can only read resources of this type".into());
            }
            if attributes.name.is_empty() {
                return refuse("No Object name found".into());
            }
            if is_used_on_node(cache, node, attributes) {
                return Some(Ok(()));
            }
            refuse(no_relationship(node))
        }
        ("", "nodes") => match (attributes.verb, attributes.name) {
            (_, name) if name == node => Some(Ok(())),
            ("create", "") => Some(Ok(())),
            ("list" | "watch", "") => refuse(format!("node '{node}' cannot read all nodes, only its own Node object")),
            ("get", name) => refuse(format!("node '{node}' cannot read '{name}', only its own Node object")),
            (verb, name) => refuse(format!("node '{node}' is not allowed to {verb} node '{name}'")),
        },
        ("", "pods") if attributes.verb == "get" && !attributes.name.is_empty() => {
            let key = format!("/registry/pods/{}/{}", attributes.namespace, attributes.name);
            match cache.get(&key) {
                Some(pod) if pod.text("/spec/nodeName") != node => refuse(no_relationship(node)),
                _ => Some(Ok(())),
            }
        }
        ("", "pods") if matches!(attributes.verb, "list" | "watch" | "create" | "delete" | "patch" | "update") => {
            Some(Ok(()))
        }
        ("coordination.k8s.io", "leases") if attributes.namespace == "kube-node-lease" => {
            if attributes.verb == "create" || attributes.name == node {
                return Some(Ok(()));
            }
            refuse("can only access node lease with the same name as the requesting node".into())
        }
        ("coordination.k8s.io", "leases") => {
            refuse("can only access leases in the \"kube-node-lease\" system namespace".into())
        }
        ("", "events") if matches!(attributes.verb, "create" | "patch" | "update") => Some(Ok(())),
        ("", "services" | "persistentvolumes" | "persistentvolumeclaims") if reads => Some(Ok(())),
        ("node.k8s.io" | "storage.k8s.io", _) => Some(Ok(())),
        ("resource.k8s.io", "resourceclaims") if attributes.verb == "get" => Some(Ok(())),
        ("", "serviceaccounts") if attributes.subresource == "token" => Some(Ok(())),
        ("authorization.k8s.io" | "authentication.k8s.io" | "certificates.k8s.io", _) => Some(Ok(())),
        _ => None,
    }
}

fn no_relationship(node: &str) -> String {
    format!("no relationship found between node '{node}' and this object")
}

/// Whether a pod on the node uses a Secret or ConfigMap.
fn is_used_on_node(cache: &Cache, node: &str, attributes: &Attributes) -> bool {
    let prefix = format!("/registry/pods/{}/", attributes.namespace);
    cache.range(&prefix, "").any(|(_, pod)| pod.text("/spec/nodeName") == node && names(&pod["spec"], attributes.name))
}

/// Whether a part of a pod refers to the object. Names occur in volumes, environment variables and pull secrets. Any
/// value in such a field counts.
fn names(part: &Value, object: &str) -> bool {
    match part {
        Value::Array(items) => items.iter().any(|item| names(item, object)),
        Value::Object(fields) => fields.iter().any(|(field, value)| match value {
            Value::String(text) => text == object && matches!(field.as_str(), "name" | "secretName"),
            value => names(value, object),
        }),
        _ => false,
    }
}
