//! Pods that were removed while the kubelet was down. No event tells of them, so it compares the runtime with what it
//! should run (`pkg/kubelet/kubelet_pods.go`, `HandlePodCleanups`).

use super::actor::Kubelet;
use super::worker::{Lifecycle, PodWorker};
use json::json;
use kube_runtime::client::Out;
use sim::Time;

/// The grace period in seconds. The pod's own is gone with its specification.
const GRACE: i64 = 1;

impl Kubelet {
    /// Terminates the pods without a worker, once every source of pods has answered (`sourcesReady`).
    pub(super) fn stop_orphans(&mut self, now: Time, out: &mut Out) {
        if !self.may_have_orphans || !self.client.synced() || self.url_pods.is_awaited {
            return;
        }
        self.may_have_orphans = false;

        for (uid, sandbox) in &self.runtime.sandboxes {
            if self.workers.contains_key(uid) {
                continue;
            }

            let (namespace, name) = &sandbox.pod;
            let metadata = json!({ "namespace": namespace, "name": name, "uid": uid });
            let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": metadata });
            let worker = PodWorker {
                lifecycle: Lifecycle::Terminating,
                grace: GRACE,
                is_deleted: true,
                ..PodWorker::new(pod.into(), now, out.cause())
            };
            self.workers.insert(uid.clone(), worker);
        }
    }
}
