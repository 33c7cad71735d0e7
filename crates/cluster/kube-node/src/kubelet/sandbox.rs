//! Prepares a pod for its containers: mounts its volumes, and creates its sandbox (`pkg/kubelet/kubelet.go`,
//! `SyncPod`).

use super::actor::Kubelet;
use super::config;
use super::node::NO_NETWORK;
use super::runtime::Sandbox;
use super::sync::{AGAIN, Action};
use super::volumes;
use super::worker::Stage;
use calendar::micros::SECOND;
use kube_api::Object;
use kube_runtime::client::{EventSpec, Out};
use protocol::Quirk;
use protocol::decisions::{Obstacle, PodStep};
use sha2::{Digest, Sha256};
use sim::{Micros, Time};

/// The interval at which the kubelet checks whether the volumes are mounted.
const VOLUMES: Micros = Micros::millis(300);
/// The delay after a failed mount. It doubles each time, up to two minutes and two seconds.
const MOUNT_AGAIN: u64 = 500_000;
const MOUNT_LONGEST: u64 = 122 * SECOND;

/// A pod that waits for an attachment has the delay after this number of failures.
const ATTACHING: u32 = 3;
/// The delay for a pod on a node without a network (`backOffOnTransientErrorPeriod`).
const NETWORK_AGAIN: Micros = Micros::secs(2);

impl Kubelet {
    /// Continues after the ConfigMaps and Secrets were read: mounts the volumes, or checks the containers.
    pub(super) fn mount_volumes(&mut self, now: Time, uid: &str, out: &mut Out) {
        // A pod that has ended does not get a new sandbox.
        let is_enough = |sandbox: &Sandbox| sandbox.is_ready || !matches!(self.next_action(now, uid), Action::Start(_));
        if self.runtime.sandbox(uid).is_some_and(is_enough) {
            return self.sync_containers(now, uid, out);
        }
        let needs_network = |pod: &&Object| !self.config.has_network && !pod.flag("/spec/hostNetwork");
        if let Some(pod) = self.workers.get(uid).map(|worker| &worker.pod).filter(needs_network) {
            let event = EventSpec::warning(pod, "", "NetworkNotReady", format!("network is not ready: {NO_NETWORK}"));
            return self.retry_sandbox(now, uid, NETWORK_AGAIN, event, out);
        }
        if self.check_paths(uid, out) {
            return;
        }
        let (mut errors, is_attaching) = self.storage_errors(uid);
        let Some(worker) = self.workers.get_mut(uid) else { return };
        errors.extend(config::volume_errors(&worker.read, &worker.pod));
        let wrong = worker.path_errors.take().unwrap_or_default();
        errors.extend(volumes::path_errors(worker, &wrong));
        if errors.is_empty() && !is_attaching {
            (worker.stage, worker.mount_failures) = (Stage::Volumes(now + VOLUMES), 0);
            worker.setback = None;
            return;
        }
        let pod = worker.pod.clone();
        worker.synced = Some(now);
        worker.retry_at = Some(now + Micros((MOUNT_AGAIN << worker.mount_failures.min(8)).min(MOUNT_LONGEST)));
        // The controller reports why a volume is not attached.
        worker.mount_failures = if is_attaching { ATTACHING } else { worker.mount_failures + 1 };
        let obstacle =
            errors.first().map(|message| Obstacle { reason: "FailedMount".into(), message: message.clone() });
        worker.setback = obstacle.map(|obstacle| Box::new((PodStep::Volumes, obstacle)));
        for message in errors {
            self.client.record_event(now, EventSpec::warning(&pod, "", "FailedMount", message), out);
        }
    }

    /// Creates the pod's network after its volumes are mounted.
    pub(super) fn create_sandbox(&mut self, now: Time, uid: &str, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let pod = worker.pod.clone();
        if config::has_files(&pod) {
            worker.refresh_at = Some(now + config::REFRESH);
        }
        if self.runtime.sandbox(uid).is_some() {
            let message = "Pod sandbox changed, it will be killed and re-created.";
            self.client.record_event(now, EventSpec::normal(&pod, "", "SandboxChanged", message), out);
        }
        match self.prepare(uid, &pod, out) {
            Ok(ip) => {
                self.report_missing_dns(now, &pod, out);
                self.runtime.run_sandbox(now, &pod, self.sandbox_id(now, uid), ip);
                self.sync_status(now, uid, out);
                self.sync_containers(now, uid, out);
            }
            Err(event) => {
                let pause = AGAIN + Micros(out.random() % (AGAIN.0 / 2));
                self.retry_sandbox(now, uid, pause, *event, out);
            }
        }
    }

    /// The ID for a new sandbox of a pod. It differs from that of the one that it replaces.
    fn sandbox_id(&self, now: Time, uid: &str) -> String {
        if self.config.revision.keeps(Quirk::SandboxIdIsUid) {
            return uid.replace('-', "");
        }
        base16ct::lower::encode_string(&Sha256::digest(format!("{uid} {}", now.0)))
    }

    /// Checks that the pod's devices and its runtime are there, and returns its address.
    fn prepare(&mut self, uid: &str, pod: &Object, out: &mut Out) -> Result<String, Box<EventSpec>> {
        let failed = |reason, message| Box::new(EventSpec::warning(pod, "", reason, message));
        let no_sandbox = |why| failed("FailedCreatePodSandBox", format!("Failed to create pod sandbox: {why}"));
        if let Some(why) = self.device_error(uid) {
            return Err(failed("FailedPrepareDynamicResources", format!("Failed to prepare dynamic resources: {why}")));
        }
        if let Some(why) = self.setup.disk.resolver_error(&self.setup.settings).or_else(|| self.missing_helper()) {
            return Err(no_sandbox(why));
        }
        let worker = self.workers.get(uid);
        if let Some(why) = worker.and_then(|worker| config::runtime_error(&worker.read, pod, &self.runtime.settings)) {
            return Err(no_sandbox(why));
        }
        if let Some(why) = super::tiny_limits::sandbox_error(pod) {
            return Err(no_sandbox(why));
        }
        if pod.flag("/spec/hostNetwork") {
            return Ok(String::new());
        }
        self.assign_address(out).map_err(|why| {
            let id = uid.replace('-', "");
            no_sandbox(format!("rpc error: code = Unknown desc = failed to setup network for sandbox {id:?}: {why}"))
        })
    }

    /// Reports that a pod gets the name servers of the node (`pkg/kubelet/network/dns/dns.go`, `GetPodDNS`).
    fn report_missing_dns(&mut self, now: Time, pod: &Object, out: &mut Out) {
        let wants_it = match pod.text("/spec/dnsPolicy") {
            "ClusterFirst" | "" => !pod.flag("/spec/hostNetwork"),
            policy => policy == "ClusterFirstWithHostNet",
        };
        if wants_it && self.setup.settings.dns.is_empty() {
            let why = "kubelet does not have ClusterDNS IP configured and cannot create Pod using \"ClusterFirst\" policy. \
                Falling back to \"Default\" policy.";
            let message = format!("pod: \"{}_{}({})\". {why}", pod.name(), pod.namespace(), pod.uid());
            self.client.record_event(now, EventSpec::warning(pod, "", "MissingClusterDNS", message), out);
        }
    }

    fn retry_sandbox(&mut self, now: Time, uid: &str, pause: Micros, event: EventSpec, out: &mut Out) {
        if let Some(worker) = self.workers.get_mut(uid) {
            (worker.synced, worker.retry_at) = (Some(now), Some(now + pause));
            let obstacle = Obstacle { reason: event.reason.to_string(), message: event.message.clone() };
            worker.setback = Some(Box::new((PodStep::Sandbox, obstacle)));
        }
        self.client.record_event(now, event, out);
    }
}
