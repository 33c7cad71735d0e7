//! local-path-provisioner, which creates volumes from directories on the node of a claim's first pod.

use json::json;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::{Client, EventSpec, Notification, Out, kinds};
use sim::{Input, Time};

const PROVISIONER: &str = "rancher.io/local-path";
const FOLDER: &str = "/opt/local-path-provisioner";

#[derive(Clone, Debug)]
pub(super) struct Provisioner {
    pub(super) client: Client,
}

impl Provisioner {
    pub(super) fn start(now: Time, mut client: Client, out: &mut Out) -> Self {
        for kind in [kinds::CLAIMS, kinds::VOLUMES, kinds::STORAGE_CLASSES] {
            client.watch(now, kind, "", out);
        }
        Self { client }
    }

    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) {
        // Objects that existed before the first sync also have to be handled.
        let was_synced = self.client.synced();
        let notifications = self.client.handle(now, input, out);
        if was_synced && !notifications.iter().any(|notification| matches!(notification, Notification::Changed(_)))
            || !self.client.synced()
        {
            return;
        }
        let classes = self.client.cache(&kinds::STORAGE_CLASSES);
        let is_ours =
            |class: &str| classes.get("", class).is_some_and(|class| class.text("/provisioner") == PROVISIONER);
        let claims = self.client.cache(&kinds::CLAIMS).all();
        let needs_volume = |claim: &&Object| {
            claim.text("/spec/volumeName").is_empty()
                && claim.annotation("volume.kubernetes.io/selected-node").is_some()
                && is_ours(claim.text("/spec/storageClassName"))
                && self.client.cache(&kinds::VOLUMES).get("", &name_of(claim)).is_none()
        };
        let claims: Vec<Object> = claims.filter(needs_volume).cloned().collect();
        // The directory is deleted with the released volume.
        let is_released = |volume: &&Object| {
            volume.text("/status/phase") == "Released"
                && volume.text("/spec/persistentVolumeReclaimPolicy") == "Delete"
                && volume.annotation("pv.kubernetes.io/provisioned-by") == Some(PROVISIONER)
                && !volume.is_terminating()
        };
        let released: Vec<Object> = self.client.cache(&kinds::VOLUMES).all().filter(is_released).cloned().collect();
        for claim in claims {
            self.create_volume(now, &claim, out);
        }
        for volume in released {
            self.client.call(now, kinds::VOLUMES.delete(&volume), out);
        }
    }

    fn create_volume(&mut self, now: Time, claim: &Object, out: &mut Out) {
        let name = name_of(claim);
        let class = claim.text("/spec/storageClassName");
        let policy =
            self.client.cache(&kinds::STORAGE_CLASSES).get("", class).map(|class| class.text("/reclaimPolicy"));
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
                "persistentVolumeReclaimPolicy": policy.filter(|policy| !policy.is_empty()).unwrap_or("Delete"),
                "storageClassName": class,
                "volumeMode": "Filesystem",
            },
        });
        let message = format!("Successfully provisioned volume {name}");
        self.client.call(now, kinds::VOLUMES.create(volume), out);
        self.client.record_event(now, EventSpec::normal(claim, PROVISIONER, "ProvisioningSucceeded", message), out);
    }
}

fn name_of(claim: &Object) -> String {
    format!("pvc-{}", claim.uid())
}
