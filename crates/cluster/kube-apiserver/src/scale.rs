//! The `Scale` of an object: its desired and current number of replicas.

use json::{Value, json};

use crate::cache::Cache;
use crate::custom;
use kube_api::{Object, Resource, strategy};

/// JSON pointers to the desired replicas, the current replicas and the selector.
#[derive(Clone, Debug)]
pub(crate) struct Paths {
    pub(super) replicas: String,
    status: String,
    selector: String,
}

impl Paths {
    /// The paths of a resource; `None` if it cannot be scaled. The paths of a custom resource are in its definition.
    pub(crate) fn of(cache: &Cache, resource: &Resource) -> Option<Self> {
        let (replicas, status) = ("/spec/replicas", "/status/replicas");
        if strategy::has_scale(resource) {
            return Some(Self { replicas: replicas.into(), status: status.into(), selector: "/spec/selector".into() });
        }
        let paths = custom::subresource(cache, resource, "scale")?;
        let pointer = |field: &str| paths[field].text().replace('.', "/");
        let selector = pointer("labelSelectorPath");
        Some(Self { replicas: pointer("specReplicasPath"), status: pointer("statusReplicasPath"), selector })
    }
}

/// The `Scale` of an object.
pub(crate) fn scale_of(object: &Object, paths: &Paths) -> Object {
    let selector = object.pointer(&paths.selector).filter(|_| !paths.selector.is_empty());
    let labels = match selector.map(|selector| selector.get("matchLabels").unwrap_or(selector)) {
        Some(Value::String(text)) => text.to_string(),
        Some(Value::Object(labels)) => {
            let pairs: Vec<_> = labels.iter().map(|(key, value)| format!("{key}={}", value.text())).collect();
            pairs.join(",")
        }
        _ => String::new(),
    };
    let mut metadata = json!({
        "name": object.name(), "namespace": object.namespace(), "uid": object.uid(),
        "resourceVersion": object.resource_version(),
    });
    metadata["creationTimestamp"] = object.text("/metadata/creationTimestamp").into();
    json!({
        "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": metadata,
        "spec": { "replicas": object.number(&paths.replicas).unwrap_or(0) },
        "status": { "replicas": object.number(&paths.status).unwrap_or(0), "selector": labels },
    })
    .into()
}
