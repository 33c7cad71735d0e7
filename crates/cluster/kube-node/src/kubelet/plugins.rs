//! What a pod needs from other controllers and from drivers before it can start: bound claims, attached volumes and
//! prepared devices (`pkg/kubelet/volumemanager`, `pkg/volume/csi`, `pkg/kubelet/cm/dra`).

use super::actor::Kubelet;
use super::config::Source;
use super::worker::PodWorker;
use json::Value;
use kube_api::Object;
use kube_runtime::client::devices::{claim_name, is_reserved_for};
use kube_runtime::client::volumes::{ephemeral_claim, needs_attachment, unique_name};

/// The folder in which drivers register with the kubelet.
const REGISTRY: &str = "/var/lib/kubelet/plugins_registry";

fn read<'a>(worker: &'a PodWorker, sort: Source, name: &str) -> Option<&'a Object> {
    worker.read.get(&(sort, name.to_owned()))?.as_ref()
}

impl Kubelet {
    /// Whether drivers are registered, which is the case after a pod that mounts their folder has started.
    fn has_drivers(&self) -> bool {
        let is_registry =
            |volume: &Value| volume["hostPath"]["path"].as_str().is_some_and(|at| at.starts_with(REGISTRY));
        self.workers.iter().any(|(uid, worker)| {
            worker.pod.list("/spec/volumes").iter().any(is_registry)
                && self.runtime.sandbox(uid).is_some_and(|sandbox| sandbox.is_ready)
        })
    }

    /// Why the persistent and CSI volumes of a pod cannot be mounted, in the words of the events, and whether one of
    /// them is not attached to the node.
    pub(super) fn storage_errors(&self, uid: &str) -> (Vec<String>, bool) {
        let (mut errors, mut is_attaching) = (Vec::new(), false);
        let Some(worker) = self.workers.get(uid) else { return (errors, false) };
        let unknown = |driver: &str| format!("driver name {driver} not found in the list of registered CSI drivers");
        for source in worker.pod.list("/spec/volumes") {
            let name = source["name"].text();
            if let Some(driver) = source["csi"]["driver"].as_str().filter(|_| !self.has_drivers()) {
                let why = format!("kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: {}", unknown(driver));
                errors.push(format!("MountVolume.SetUp failed for volume {name:?} : {why}"));
            }
            let named = source["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned);
            let Some(claim) = named.or_else(|| ephemeral_claim(&worker.pod, source)) else { continue };
            let Some(claim) = read(worker, Source::Claim, &claim) else {
                // The claim of an ephemeral volume is created after its pod.
                is_attaching |= source["ephemeral"].is_object();
                continue;
            };
            if claim.text("/status/phase") != "Bound" {
                let lists =
                    format!("unmounted volumes=[{name}], unattached volumes=[], failed to process volumes=[{name}]");
                let why = format!("error processing PVC {}/{}: PVC is not bound", claim.namespace(), claim.name());
                errors.push(format!("Unable to attach or mount volumes: {lists}: {why}"));
                continue;
            }
            let volume = read(worker, Source::Volume, claim.text("/spec/volumeName"));
            let Some(volume) = volume.filter(|volume| volume["spec"]["csi"].is_object()) else { continue };
            let driver = volume.text("/spec/csi/driver");
            let mut attached = self.node.node().into_iter().flat_map(|node| node.list("/status/volumesAttached"));
            if needs_attachment(read(worker, Source::Driver, driver))
                && !attached.any(|one| one["name"] == unique_name(volume).as_str())
            {
                is_attaching = true;
            } else if !self.has_drivers() {
                let step = "kubernetes.io/csi: attacher.MountDevice failed to create newCsiDriverClient";
                errors.push(format!(
                    "MountVolume.MountDevice failed for volume {:?} : {step}: {}",
                    volume.name(),
                    unknown(driver)
                ));
            }
        }
        (errors, is_attaching)
    }

    /// Why the devices of a pod's ResourceClaims cannot be prepared, if they cannot.
    pub(super) fn device_error(&self, uid: &str) -> Option<String> {
        let worker = self.workers.get(uid)?;
        let pod = &worker.pod;
        pod.list("/spec/resourceClaims").iter().find_map(|entry| {
            let Some(name) = claim_name(pod, entry) else {
                return Some(format!("pod \"{}/{}\": ResourceClaim not created yet", pod.namespace(), pod.name()));
            };
            let Some(claim) = read(worker, Source::ResourceClaim, name) else {
                return Some(format!("fetch ResourceClaim {name}: resourceclaims.resource.k8s.io {name:?} not found"));
            };
            if !is_reserved_for(claim, pod) {
                let (who, id) = (pod.name(), claim.uid());
                return Some(format!("pod {who} ({uid}) is not allowed to use ResourceClaim {name} ({id})"));
            }
            let driver = claim.list("/status/allocation/devices/results").first()?["driver"].as_str()?;
            (!self.has_drivers()).then(|| format!("prepare dynamic resources: DRA driver {driver} is not registered"))
        })
    }
}
