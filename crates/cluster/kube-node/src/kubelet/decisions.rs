//! Reports the state of the pod workers and of the container runtime.

use super::actor::Kubelet;
use super::probes::{PROBES, title};
use super::runtime::{Container, Sandbox};
use super::status::{Place, status};
use super::worker::{Lifecycle, PodWorker, Stage};
use protocol::decisions::{
    ContainerState, ObjectName, Obstacle, PodProgress, PodStep, PodWorkers, ProbeResults, RuntimeState, SandboxState,
    WantedContainer,
};
use sim::Time;

/// The reasons of a container that waits for its image (`pkg/kubelet/images/types.go`).
const IMAGE_ERRORS: [&str; 4] = ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"];

impl Kubelet {
    pub(super) fn report_workers(&self, now: Time) -> PodWorkers {
        let mut workers: Vec<_> = self.workers.iter().collect();
        workers.sort_by_key(|(_, worker)| worker.started);

        PodWorkers {
            pods: workers
                .into_iter()
                .map(|(uid, worker)| self.progress(worker, self.runtime.sandbox(uid), now))
                .collect(),
            heartbeat_at: self.node.lease_confirmed.map(Time::as_micros),
            has_runtime: self.runtime.down.is_none(),
        }
    }

    fn progress(&self, worker: &PodWorker, sandbox: Option<&Sandbox>, now: Time) -> PodProgress {
        let status = status(&Place { now, clock: self.client.clock(), node_ip: &self.config.ip }, worker, sandbox);
        let containers = status["containerStatuses"].items();
        let is_ready = status["conditions"].items().iter().any(|it| it["type"] == "Ready" && it["status"] == "True");
        let waiting = worker.reasons.values().next();
        let setback = worker.setback.as_deref();

        let step = match (worker.lifecycle, &worker.stage) {
            (Lifecycle::Terminating, _) => PodStep::Stopping,
            (Lifecycle::Terminated | Lifecycle::Removed, _) => PodStep::Ended,
            (_, Stage::Pulling(..)) => PodStep::Image,
            _ if !sandbox.is_some_and(|sandbox| sandbox.is_ready) => {
                setback.map_or(PodStep::Volumes, |(step, _)| *step)
            }
            _ if is_ready => PodStep::Ready,
            _ if waiting.is_some_and(|(reason, _)| IMAGE_ERRORS.contains(&reason.as_str())) => PodStep::Image,
            _ if containers.iter().all(|container| container["state"]["running"].is_object()) => PodStep::Readiness,
            _ => PodStep::Start,
        };

        let exit = containers.iter().find_map(|container| {
            let ended = container["state"].get("terminated").filter(|_| step == PodStep::Start)?;
            let message = format!("container {} exited with code {}", container["name"].text(), ended["exitCode"]);
            Some(Obstacle { reason: ended["reason"].text().to_owned(), message })
        });
        let obstacle = match worker.failure.as_ref().or(waiting.filter(|_| step < PodStep::Ready)) {
            Some((reason, message)) => Some(Obstacle { reason: reason.clone(), message: message.clone() }),
            None => setback.filter(|(at, _)| *at == step).map(|(_, obstacle)| obstacle.clone()).or(exit),
        };

        let probes = worker.probes.iter().filter(|((_, field), _)| PROBES.contains(field));
        let probes = probes.map(|((_, field), probe)| ProbeResults {
            kind: title(field).to_owned(),
            streak: probe.passed.max(probe.failed),
            failure: (probe.failed > 0).then(|| probe.last_failure.clone()),
        });

        let wanted = worker.pod.list("/spec/containers").iter().map(|container| WantedContainer {
            name: container["name"].text().to_owned(),
            image: container["image"].text().to_owned(),
        });

        PodProgress {
            pod: ObjectName::new(worker.pod.namespace(), worker.pod.name()),
            // A sandbox outlives a restart of the kubelet.
            since: sandbox.map_or(worker.started, |sandbox| sandbox.made.min(worker.started)).as_micros(),
            is_static: worker.is_static,
            step,
            retry_at: worker.retry_at.filter(|_| obstacle.is_some() && step < PodStep::Ready).map(Time::as_micros),
            obstacle,
            restarts: containers.iter().filter_map(|container| container["restartCount"].as_i64()).sum(),
            probes: probes.collect(),
            volumes: worker.pod.list("/spec/volumes").iter().map(|volume| volume["name"].text().to_owned()).collect(),
            containers: wanted.collect(),
        }
    }

    pub(super) fn report_runtime(&self, now: Time) -> RuntimeState {
        let describe_container = |container: &Container| ContainerState {
            id: container.id.clone(),
            name: container.name.clone(),
            image: container.image.clone(),
            attempt: container.attempt,
            started_at: container.started.as_micros(),
            exit_code: container.exit(now).map(|(_, code)| code),
        };
        let describe_sandbox = |(uid, sandbox): (&String, &Sandbox)| SandboxState {
            id: super::cri::pod(uid, sandbox).sandbox_id(),
            pause_pid: sandbox.pid,
            pod: ObjectName::new(&sandbox.pod.0, &sandbox.pod.1),
            since: sandbox.made.as_micros(),
            address: (!sandbox.ip.is_empty()).then(|| sandbox.ip.clone()),
            is_ready: sandbox.is_ready,
            containers: sandbox.containers.iter().map(describe_container).collect(),
        };

        let mut sandboxes: Vec<(&String, &Sandbox)> = self.runtime.sandboxes.iter().collect();
        sandboxes.sort_by_key(|(_, sandbox)| sandbox.made);

        let pulling = self.workers.values().filter_map(|worker| match &worker.stage {
            Stage::Pulling(_, pull) => Some(pull.image.clone()),
            _ => None,
        });

        RuntimeState {
            images: self.runtime.images().cloned().collect(),
            pulling: pulling.collect(),
            sandboxes: sandboxes.into_iter().map(describe_sandbox).collect(),
        }
    }
}
