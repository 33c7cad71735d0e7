//! Finds what a pod needs from the API server, which a static pod has to do without (`pkg/api/pod/util.go`,
//! `HasAPIObjectReference`).

use super::config::{Source, required_objects};
use json::Value;
use kube_api::Object;

/// The types of volumes and of projected sources that need an object, with the kubelet's words for it.
const VOLUMES: [(&str, &str); 9] = [
    ("configMap", "configmaps"),
    ("azureFile", "secrets"),
    ("csi", "csidrivers (via CSI volumes)"),
    ("glusterfs", "endpoints (via glusterFS volumes)"),
    ("persistentVolumeClaim", "persistentvolumeclaims"),
    ("ephemeral", "persistentvolumeclaims (via ephemeral volumes)"),
    ("serviceAccountToken", "serviceaccounts (via projected volumes)"),
    ("clusterTrustBundle", "clustertrustbundles"),
    ("podCertificate", "podcertificates"),
];

/// The first resource that a pod refers to, even if the reference is optional.
pub(super) fn first(pod: &Object) -> Option<&'static str> {
    if ["/spec/serviceAccountName", "/spec/serviceAccount"].iter().any(|field| !pod.text(field).is_empty()) {
        return Some("serviceaccounts");
    }

    let required = required_objects(pod);
    let requires = |wanted: Source| required.iter().any(|(source, _)| *source == wanted);
    let volumes = pod.list("/spec/volumes");
    if requires(Source::Secret) || volumes.iter().any(has_credentials) {
        return Some("secrets");
    }
    if requires(Source::ConfigMap) {
        return Some("configmaps");
    }
    if !pod.list("/spec/resourceClaims").is_empty() {
        return Some("resourceclaims");
    }

    let mut sources = volumes.iter().flat_map(|volume| volume["projected"]["sources"].items().iter().chain([volume]));
    let (_, resource) = sources.find_map(|source| VOLUMES.into_iter().find(|(kind, _)| source[*kind].is_object()))?;
    Some(resource)
}

/// Whether the driver of a volume logs in with a Secret.
fn has_credentials(volume: &Value) -> bool {
    let mut drivers = volume.as_object().into_iter().flatten();
    drivers.any(|(_, driver)| driver["secretRef"].is_object() || driver["nodePublishSecretRef"].is_object())
}
