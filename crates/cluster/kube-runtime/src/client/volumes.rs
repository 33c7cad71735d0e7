//! Matches PersistentVolumes with PersistentVolumeClaims (`component-helpers/storage/volume`, `FindMatchingVolume`).

use super::{selects, units};
use json::Value;
use kube_api::Object;

/// The annotation in which the scheduler names the node for which a claim's volume is provisioned.
pub const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

/// The claims that a pod uses.
pub fn claims(pod: &Object) -> impl Iterator<Item = String> {
    pod.list("/spec/volumes").iter().filter_map(move |volume| {
        let named = volume["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned);
        named.or_else(|| ephemeral_claim(pod, volume))
    })
}

/// The claim that belongs to a generic ephemeral volume; `None` for other volumes.
pub fn ephemeral_claim(pod: &Object, volume: &Value) -> Option<String> {
    let name = volume["name"].as_str().filter(|_| volume["ephemeral"].is_object())?;
    Some(format!("{}-{name}", pod.name()))
}

/// The class of a claim or volume; empty for none.
pub fn class(object: &Object) -> &str {
    object.text("/spec/storageClassName")
}

/// The name of a CSI volume in the status of a node.
pub fn unique_name(volume: &Object) -> String {
    format!("kubernetes.io/csi/{}^{}", volume.text("/spec/csi/driver"), volume.text("/spec/csi/volumeHandle"))
}

/// Whether the volumes of a driver are attached to a node before they are mounted. This is the default, also for a
/// driver without a CSIDriver.
pub fn needs_attachment(driver: Option<&Object>) -> bool {
    driver.is_none_or(|driver| driver["spec"]["attachRequired"] != false)
}

/// The capacity of a volume in bytes.
pub fn capacity(volume: &Object) -> i64 {
    units(volume.pointer("/spec/capacity/storage").unwrap_or(&Value::Null))
}

/// Whether a volume satisfies a claim, even if it is already bound.
pub fn fits(claim: &Object, volume: &Object) -> bool {
    let wanted = units(claim.pointer("/spec/resources/requests/storage").unwrap_or(&Value::Null));
    let modes = claim.list("/spec/accessModes").iter();
    let selector = claim.pointer("/spec/selector").filter(|selector| !selector.is_null());
    let mode = |object: &Object| match object.text("/spec/volumeMode") {
        "" => "Filesystem".to_owned(),
        mode => mode.to_owned(),
    };
    class(claim) == class(volume)
        && capacity(volume) >= wanted
        && modes.into_iter().all(|mode| volume.list("/spec/accessModes").contains(mode))
        && mode(claim) == mode(volume)
        && selector.is_none_or(|selector| selects(selector, volume.map("/metadata/labels")))
        && !volume.is_terminating()
}

/// Whether a volume is neither bound nor reserved for a claim.
pub fn is_free(volume: &Object) -> bool {
    volume.pointer("/spec/claimRef").is_none_or(Value::is_null)
}

/// Whether a volume is bound to this claim, or reserved for it (`IsVolumeBoundToClaim`).
pub fn is_for(volume: &Object, claim: &Object) -> bool {
    volume.text("/spec/claimRef/name") == claim.name()
        && volume.text("/spec/claimRef/namespace") == claim.namespace()
        && ["", claim.uid()].contains(&volume.text("/spec/claimRef/uid"))
}

/// Whether only one pod at a time may use a claim.
pub fn is_for_one_pod(claim: &Object) -> bool {
    claim.list("/spec/accessModes").iter().any(|mode| mode == "ReadWriteOncePod")
}

/// The volume with a reference to a claim.
pub fn taken(volume: &Object, claim: &Object) -> Object {
    let reference = json::json!({ "kind": "PersistentVolumeClaim", "namespace": claim.namespace(), "name": claim.name(),
        "uid": claim.uid(), "apiVersion": "v1", "resourceVersion": claim.resource_version() });
    let is_chosen = is_free(volume);
    volume.edit(|volume| {
        volume["spec"]["claimRef"] = reference;
        if is_chosen {
            volume["metadata"]["annotations"]["pv.kubernetes.io/bound-by-controller"] = "yes".into();
        }
    })
}
