//! local-path-provisioner, which creates volumes from directories on the node of a claim's first pod.

use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use json::json;
use kube_api::Object;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("local-path-provisioner", |process, net| Box::pin(run(process, net)))], ..PLAIN };

const PROVISIONER: &str = "rancher.io/local-path";
const FOLDER: &str = "/opt/local-path-provisioner";
const CLAIMS: Kind = Kind::new("v1", "persistentvolumeclaims", "PersistentVolumeClaim");
const VOLUMES: Kind = Kind::new("v1", "persistentvolumes", "PersistentVolume");
const CLASSES: Kind = Kind::new("storage.k8s.io/v1", "storageclasses", "StorageClass");

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    api.run([CLAIMS, VOLUMES, CLASSES], async |[claims, volumes, classes]| {
        let needs_volume = |claim: &&Object| {
            claim.text("/spec/volumeName").is_empty()
                && claim.annotation("volume.kubernetes.io/selected-node").is_some()
                && !volumes.iter().any(|volume| volume.name() == name_of(claim))
        };
        for claim in claims.iter().filter(needs_volume) {
            let class = classes.iter().find(|class| class.name() == claim.text("/spec/storageClassName"));
            if let Some(class) = class.filter(|class| class.text("/provisioner") == PROVISIONER) {
                create_volume(&api, claim, class).await;
            }
        }
        // The directory is deleted with the released volume.
        let is_released = |volume: &&Object| {
            volume.text("/status/phase") == "Released"
                && volume.text("/spec/persistentVolumeReclaimPolicy") == "Delete"
                && volume.annotation("pv.kubernetes.io/provisioned-by") == Some(PROVISIONER)
                && !volume.is_terminating()
        };
        for volume in volumes.iter().filter(is_released) {
            api.send("DELETE", &VOLUMES.path_of(volume), &json!({ "preconditions": { "uid": volume.uid() } })).await;
        }
    })
    .await
}

async fn create_volume(api: &Api<'_>, claim: &Object, class: &Object) {
    let name = name_of(claim);
    let path = format!("{FOLDER}/{name}_{}_{}", claim.namespace(), claim.name());
    let volume = json!({
        "apiVersion": "v1", "kind": "PersistentVolume",
        "metadata": { "name": name, "annotations": { "pv.kubernetes.io/provisioned-by": PROVISIONER } },
        "spec": {
            "accessModes": claim.list("/spec/accessModes"),
            "capacity": { "storage": claim.pointer("/spec/resources/requests/storage") },
            "claimRef": { "apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": claim.namespace(), "name": claim.name(), "uid": claim.uid() },
            "hostPath": { "path": path, "type": "DirectoryOrCreate" },
            "nodeAffinity": { "required": { "nodeSelectorTerms": [{ "matchExpressions": [
                { "key": "kubernetes.io/hostname", "operator": "In", "values": [claim.annotation("volume.kubernetes.io/selected-node")] },
            ] }] } },
            "persistentVolumeReclaimPolicy": class["reclaimPolicy"].as_str().unwrap_or("Delete"),
            "storageClassName": class.name(),
            "volumeMode": "Filesystem",
        },
    });
    if api.send("POST", &VOLUMES.path(), &volume).await {
        let message = format!("Successfully provisioned volume {name}");
        api.record(claim, PROVISIONER, ("Normal", "ProvisioningSucceeded"), &message).await;
    }
}

fn name_of(claim: &Object) -> String {
    format!("pvc-{}", claim.uid())
}
